export interface ErrorDetails {
  status?: number;
  field?: string;
  requestId?: string;
  cause?: unknown;
}

/** Why a call has failed. Only after the code `outcome_unknown` may a write have been applied. */
export class VecraftError extends Error {
  override readonly name = "VecraftError";
  /** An error code of the server, `http_STATUS` of a proxy, `unreachable` or `unexpected_answer`. */
  readonly code: string;
  /** The HTTP status; 0 if no answer came. */
  readonly status: number;
  readonly field: string | undefined;
  readonly requestId: string | undefined;

  constructor(code: string, message: string, details: ErrorDetails = {}) {
    super(message, details.cause === undefined ? {} : { cause: details.cause });
    this.code = code;
    this.status = details.status ?? 0;
    this.field = details.field;
    this.requestId = details.requestId;
  }
}

export function invalid(field: string, message: string): VecraftError {
  return new VecraftError("invalid_argument", `${field}: ${message}`, { field });
}

const PASSING =
  /^(unreachable|not_ready|outcome_unknown|deadline_exceeded|rate_limited|back_pressure|(\w+_)?unavailable|http_(429|50[234]))$/;

/** Whether another attempt may succeed. */
export function mayPass(error: VecraftError): boolean {
  return PASSING.test(error.code);
}

/** Whether the server may have carried out the request. The error of a proxy does not say. */
export function leavesOpen(error: VecraftError): boolean {
  if (error.code === "unreachable") {
    // Node names the step that has failed. A browser does not.
    const code = (error.cause as { cause?: { code?: string } }).cause?.code ?? "";
    return !/^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UND_ERR_CONNECT_TIMEOUT)$|CERT/.test(code);
  }
  return /^(outcome_unknown|deadline_exceeded|http_5\d\d)$/.test(error.code);
}

/** What a write reports whose last attempt has ended so, if any attempt may have been applied. */
export function afterOpenAttempt(last: VecraftError): VecraftError {
  // The journal has the last two as the outcome of the first attempt.
  if (["outcome_unknown", "conflict", "record_not_found"].includes(last.code)) {
    return last;
  }
  const message = `the write may have been applied; its last attempt ended with ${last.code}`;
  return new VecraftError("outcome_unknown", `${message}: ${last.message}`, {
    ...last,
    cause: last,
  });
}
