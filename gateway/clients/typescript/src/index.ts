import createClient, { type Client } from "openapi-fetch";
import type { paths } from "./api.js";
import { Collection } from "./collection.js";
import { invalid } from "./errors.js";
import { encode } from "./json.js";
import { Session } from "./session.js";
import { Transport } from "./transport.js";
import type { Metadata, Options, Warning } from "./types.js";

export type { Collection, NewRecord, StoredRecord } from "./collection.js";
export { VecraftError } from "./errors.js";
export type {
  CallOptions,
  Change,
  Condition,
  Filter,
  Options,
  Schemas,
  Warning,
  WriteOptions,
} from "./types.js";
export type { UploadOptions, UploadReport } from "./upload.js";

const WARNINGS_MAX = 100;

/** A client of one server or cluster. Its reads see its own writes. */
export class Vecraft {
  /** Every route of the REST API, with the retries, the session and the errors of this client. */
  readonly api: Client<paths>;
  readonly #options: Options;
  readonly #session: Session;
  readonly #transport: Transport;

  /** The second parameter is for {@link session}. */
  constructor(options: Options = {}, session = new Session(false)) {
    this.#options = { ...options, onWarning: options.onWarning ?? warnOnce() };
    this.#session = session;
    this.#transport = new Transport(this.#options, session);
    this.api = createClient<paths>({
      baseUrl: this.#transport.url,
      bodySerializer: (body) => encode(body),
      fetch: (request) => this.#transport.send(request),
    });
  }

  /** The calls for a collection, or for the records of one tenant in it. It sends no request. */
  collection<T extends object = Metadata>(
    name: string,
    options: { tenant?: string } = {},
  ): Collection<T> {
    if ("tenant" in options && !options.tenant) throw invalid("tenant", "a name is needed");
    return new Collection(this.#transport, name, options.tenant);
  }

  /** A client whose reads never go back in time. It continues the session of a {@link token}. */
  session(token = this.token): Vecraft {
    return new Vecraft(this.#options, new Session(true, token));
  }

  /** Lets another client or process see all that this one has written, or read in a session. */
  get token(): string | undefined {
    return this.#session.token;
  }
}

function warnOnce(): (warning: Warning) => void {
  const shown = new Set<string>();
  return ({ message }) => {
    if (shown.size < WARNINGS_MAX && !shown.has(message)) {
      shown.add(message);
      console.warn(`Vecraft: ${message}`);
    }
  };
}
