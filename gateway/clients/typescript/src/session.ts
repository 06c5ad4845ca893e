import type { VecraftError } from "./errors.js";

/** The token that makes a call see what earlier calls have written or read. */
export class Session {
  token: string | undefined;
  #stamp = 0n;
  readonly #isExplicit: boolean;

  /** An explicit session also follows reads, and keeps a token that the server refuses. */
  constructor(isExplicit: boolean, token?: string) {
    this.#isExplicit = isExplicit;
    this.token = token;
  }

  /**
   * A token includes the one that was sent with its request. Of calls that have run at the same
   * time, the later timestamp decides.
   */
  note(writes: boolean, sent: string | undefined, received: string | null, stamp = "0"): void {
    if (received === null || !(writes || this.#isExplicit)) return;
    const isLater = BigInt(stamp) > this.#stamp;
    if (isLater || this.token === sent) this.token = received;
    if (isLater) this.#stamp = BigInt(stamp);
  }

  /** Whether it has dropped a token of another history, such as that before a restore. */
  forgets(sent: string | undefined, error: VecraftError): boolean {
    const isRefused =
      ["incarnation_changed", "invalid_token"].includes(error.code) ||
      (error.code === "stamp_in_future" && error.field === "session_token");
    if (!isRefused || sent === undefined || this.#isExplicit) return false;
    if (this.token === sent) {
      this.token = undefined;
      this.#stamp = 0n;
    }
    return true;
  }
}
