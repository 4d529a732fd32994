/** Client and call options, and their validation. */

import { ConfigurationError } from "../base/errors.js";
import type { Hooks } from "../base/hooks.js";
import {
  checkCount,
  checkName,
  checkObject,
  checkOptionNames,
  checkTimeout,
  invalidArgument,
  VISIBLE,
} from "../base/validation.js";
import { VERSION } from "../base/version.js";
import { type Consistency, ReadConsistency } from "../routing/consistency.js";
import { Endpoint, type Transport } from "../transport/message.js";
import type { TlsOptions } from "../transport/options.js";
import type { DecimalParser } from "../values/exact_json_reader.js";
import { parseExactly } from "../values/exact_number.js";
import { RetryBudget, type RetryBudgetOptions, type RetryOptions, RetryPolicy } from "./retry.js";

/** A bearer token, or a callback that returns one. The callback is called on first use and after a 401. */
export type Token = string | (() => string | Promise<string>);

/** An explicit idempotency key, or false for none. By default the client generates one per write. */
export type IdempotencyKey = string | false;

/** Options of `new ThemisClient(...)`. All are optional. Durations are in milliseconds. */
export interface ClientOptions {
  /**
   * URLs of one or more nodes; the rest are discovered. Default: the comma-separated THEMIS_URL environment variable,
   * or http://127.0.0.1:8080.
   */
  readonly endpoints: readonly string[];
  /** Whether to connect to nodes discovered from the topology. Disable it behind a gateway. Default: true. */
  readonly discover?: boolean;
  /** Default namespace of calls. Default: "default". */
  readonly namespace?: string;
  /** Timeout of a call, including retries and backoff. Default: 30,000, but a day for a statement that writes in bulk. */
  readonly timeout?: number;
  /** Maximum number of retries per call. Default: 3, not counting failover, which only the timeout ends. */
  readonly maxRetries?: number;
  /** A bearer token, or a callback that returns one. Default: THEMIS_TOKEN, unless `user` is set. */
  readonly token?: Token;
  /** Instead of a token: the user to log in as. The client renews its session, and `close` ends it. */
  readonly user?: string;
  /** The password of `user`. */
  readonly password?: string;
  /** Server verification and client certificates. Node only. */
  readonly tls?: TlsOptions;
  /** Request lifecycle callbacks, for logging, metrics and tracing. */
  readonly hooks?: readonly Hooks[];
  /** A custom transport, replacing the platform's default. */
  readonly transport?: Transport;
  /** Maximum number of connections per node, not counting change feeds. Default: 32. Node only. */
  readonly poolSize?: number;
  /** Timeout of one connection attempt. Default: 5,000. Node only. */
  readonly connectTimeout?: number;
  /** The full retry policy. Its `retriesMax` overrides `maxRetries`. */
  readonly retry?: RetryOptions;
  /** Limits the retries of all calls together; clients may share a RetryBudget. If set, failover spends it too. */
  readonly retryBudget?: RetryBudget | RetryBudgetOptions;
  /**
   * Whether to generate an idempotency key for each write, which makes it safe to retry. Without one, a write that may
   * have reached a server is never resent. Default: true.
   */
  readonly idempotencyKeys?: boolean;
  /** Interval between background topology refreshes. Default: 30,000. */
  readonly refreshInterval?: number;
  /** Appended to the SDK's User-Agent header. Node only. */
  readonly userAgent?: string;
  /** Maximum number of concurrent requests per batch. Default: 4. */
  readonly parallel?: number;
  /**
   * Converts every number in a document or row that has a fraction or an exponent: `(text) => new Decimal(text)`. By
   * default it is a `number`, or an ExactNumber if a double would round it.
   */
  readonly parseDecimal?: DecimalParser;
  /** Default read consistency. Default: "strong", or for a query the default of its namespace. */
  readonly consistency?: Consistency;
  /** Maximum replica lag for `consistency: "bounded"`. */
  readonly maxLagMs?: number;
  /** The client's datacenter. Follower reads go to the nearest replica. */
  readonly datacenter?: string;
  /** The client's rack within `datacenter`. */
  readonly rack?: string;
  /** Whether follower reads guarantee read-your-writes and monotonic reads. Default: true. */
  readonly sessions?: boolean;
}

/** The options of `new ThemisClient(...)`, by the name that the SDK's specification gives them. */
export type ThemisConfig = ClientOptions;

/** Options accepted by every call. */
export interface CallOptions {
  /** Cancels the call, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** Timeout in milliseconds. Overrides the client's. */
  readonly timeout?: number;
}

/** Option of calls that operate within a namespace. */
export interface NamespaceOption {
  /** Overrides the client's namespace. */
  readonly namespace?: string;
}

/** Options accepted by reads. */
export interface ReadOptions extends CallOptions {
  /** Read consistency. Overrides the client's. */
  readonly consistency?: Consistency;
  /** Maximum replica lag for `consistency: "bounded"`, up to one hour. */
  readonly maxLagMs?: number;
}

/** Options accepted by writes. */
export interface WriteOptions extends CallOptions {
  /** An explicit idempotency key, or false for none. */
  readonly idempotencyKey?: IdempotencyKey;
}

/** A write that the server has acknowledged. */
export interface WriteInfo {
  /** Its id in the history, which `undo` takes. */
  readonly writeId: string;
  /** False if it has given up its history, because a disk is short. */
  readonly undoable: boolean;
}

/** Option of the calls that write documents. */
export interface OnWriteOption {
  /** Called for each write that the server acknowledges, before the call ends. What it throws, the call throws. */
  readonly onWrite?: (write: WriteInfo) => void;
}

/** Options of the writes that the history records. */
export interface DataWriteOptions extends WriteOptions, OnWriteOption {}

/** Options of `batchPut`. */
export interface BatchPutOptions extends DataWriteOptions {
  /**
   * With false the items go straight to their leaders, which is faster in a cluster, and constraints see them in any
   * order. It has no effect with an `idempotencyKey`.
   */
  readonly ordered?: boolean;
}

/** Validated client options with defaults applied. Credentials are stored separately. */
export interface ResolvedOptions {
  readonly endpoints: readonly Endpoint[];
  readonly discovers: boolean;
  readonly namespace: string;
  readonly timeoutMs: number;
  readonly hasDefaultTimeout: boolean;
  readonly retry: RetryPolicy;
  /** Whether the retry count includes failover, because it or the backoff was set. */
  readonly limitsFailover: boolean;
  readonly budget: RetryBudget;
  readonly hasDefaultBudget: boolean;
  readonly hooks: readonly Hooks[];
  readonly idempotencyKeys: boolean;
  readonly refreshIntervalMs: number;
  readonly userAgent: string;
  readonly parallel: number;
  readonly parseDecimal: DecimalParser;
  readonly read: ReadConsistency;
  readonly datacenter: string | undefined;
  readonly rack: string | undefined;
  readonly sessions: boolean;
  /** The header that names the end user for whom a view acts. */
  readonly acting?: string;
}

/** Browsers have no `process`. */
interface Environment {
  readonly process?: { readonly env?: Readonly<Record<string, string | undefined>> };
}

const CLIENT_OPTIONS = Object.keys({
  endpoints: true,
  discover: true,
  namespace: true,
  timeout: true,
  maxRetries: true,
  token: true,
  user: true,
  password: true,
  tls: true,
  hooks: true,
  transport: true,
  poolSize: true,
  connectTimeout: true,
  retry: true,
  retryBudget: true,
  idempotencyKeys: true,
  refreshInterval: true,
  userAgent: true,
  parallel: true,
  parseDecimal: true,
  consistency: true,
  maxLagMs: true,
  datacenter: true,
  rack: true,
  sessions: true,
} satisfies Record<keyof ClientOptions, true>);
const DEFAULT_ENDPOINT = "http://127.0.0.1:8080";
// Sources of the default endpoints, in order of precedence.
const URL_VARIABLES = ["THEMIS_URL", "THEMIS_ENDPOINT"];
const PRINTABLE = /^[ -~]+$/;

/** Merges the constructor's arguments into one options object. Throws ConfigurationError. */
export function mergeClientArguments(
  first: string | readonly string[] | Partial<ClientOptions>,
  extraOptions: Partial<ClientOptions>,
): Partial<ClientOptions> {
  const isAddress = typeof first === "string" || Array.isArray(first);
  const options = isAddress ? { endpoints: first as readonly string[] } : (first as Partial<ClientOptions>);
  checkOptionNames(options, CLIENT_OPTIONS);
  checkOptionNames(extraOptions, CLIENT_OPTIONS);
  // Copying would lose the getters of a configuration class.
  return Object.keys(extraOptions).length === 0 ? options : { ...extraOptions, ...options };
}

/** Validates client options and applies defaults. Throws ConfigurationError. */
export function checkOptions(options: Partial<ClientOptions>): ResolvedOptions {
  const {
    endpoints,
    discover = true,
    namespace = "default",
    timeout = 30_000,
    maxRetries = 3,
    hooks = [],
    retry = {},
    retryBudget = {},
    idempotencyKeys = true,
    refreshInterval = 30_000,
    userAgent,
    parallel = 4,
    parseDecimal = parseExactly,
    datacenter,
    rack,
    sessions = true,
  } = options;
  checkCount(parallel, "parallel");
  checkObject(retry, "retry", "{ retriesMax: 3 }");
  checkObject(retryBudget, "retryBudget", "{ ratio: 0.2 }");
  if (typeof refreshInterval !== "number" || !(refreshInterval > 0)) {
    throw invalidArgument("refreshInterval", "positive", refreshInterval);
  }
  if (typeof idempotencyKeys !== "boolean") {
    throw invalidArgument("idempotencyKeys", "a boolean", idempotencyKeys);
  }
  if (!Array.isArray(hooks) || !hooks.every((hook: unknown) => typeof hook === "object" && hook !== null)) {
    throw new ConfigurationError("hooks must be an array of objects such as { onRequestEnd(event) {} }");
  }
  if (options.transport !== undefined && typeof (options.transport as Partial<Transport> | null)?.send !== "function") {
    throw new ConfigurationError("transport must be an object with send() and close()");
  }
  if (userAgent !== undefined && (typeof userAgent !== "string" || !PRINTABLE.test(userAgent))) {
    throw invalidArgument("userAgent", "printable ASCII", userAgent);
  }
  if (typeof parseDecimal !== "function") {
    throw invalidArgument("parseDecimal", "a function", parseDecimal);
  }
  if (typeof discover !== "boolean") {
    throw invalidArgument("discover", "a boolean", discover);
  }
  if (typeof sessions !== "boolean") {
    throw invalidArgument("sessions", "a boolean", sessions);
  }
  if (rack !== undefined && datacenter === undefined) {
    throw new ConfigurationError("rack requires datacenter");
  }
  return {
    endpoints: endpoints === undefined ? defaultEndpoints() : parseEndpoints(endpoints),
    discovers: discover,
    namespace: checkName(namespace, "namespace"),
    timeoutMs: checkTimeout(timeout),
    hasDefaultTimeout: options.timeout === undefined,
    retry: new RetryPolicy({ ...retry, retriesMax: retry.retriesMax ?? maxRetries }),
    budget: isBudget(retryBudget) ? retryBudget : new RetryBudget(retryBudget),
    hasDefaultBudget: options.retryBudget === undefined,
    limitsFailover: (options.maxRetries ?? retry.retriesMax ?? retry.backoffBaseMs ?? retry.backoffMaxMs) !== undefined,
    hooks: [...(hooks as readonly Hooks[])],
    idempotencyKeys,
    refreshIntervalMs: refreshInterval,
    userAgent: `themis-js/${VERSION}${userAgent === undefined ? "" : ` ${userAgent}`}`,
    parallel,
    parseDecimal,
    read: new ReadConsistency(options),
    datacenter: datacenter === undefined ? undefined : checkName(datacenter, "datacenter"),
    rack: rack === undefined ? undefined : checkName(rack, "rack"),
    sessions,
  };
}

/** Not `instanceof`: it may come from another copy of this package (ESM and CommonJS in one program). */
function isBudget(value: RetryBudget | RetryBudgetOptions): value is RetryBudget {
  return "spend" in value;
}

/** The token in THEMIS_TOKEN, if any; throws ConfigurationError. */
export function defaultToken(): string | undefined {
  const { process } = globalThis as Environment;
  const token = process?.env?.["THEMIS_TOKEN"]?.trim() ?? "";
  if (token !== "" && !VISIBLE.test(token)) {
    throw new ConfigurationError("THEMIS_TOKEN must be a single token, without spaces or line breaks");
  }
  return token === "" ? undefined : token;
}

/** The URLs from the environment, or the local default, and the variable that they come from. */
export function defaultUrls(): { readonly urls: string; readonly variable: string } {
  const { env = {} } = (globalThis as Environment).process ?? {};
  const variable = URL_VARIABLES.find((name) => (env[name] ?? "").trim() !== "");
  return variable === undefined ? { urls: DEFAULT_ENDPOINT, variable: "" } : { urls: env[variable] ?? "", variable };
}

function defaultEndpoints(): Endpoint[] {
  const { urls, variable } = defaultUrls();
  try {
    return parseEndpoints(urls);
  } catch (error) {
    throw new ConfigurationError(`${variable}: ${(error as ConfigurationError).message}`);
  }
}

function parseEndpoints(input: unknown): Endpoint[] {
  // Some .env loaders keep the quotes around a value.
  const endpoints: unknown =
    typeof input === "string" ? input.split(",").flatMap((url) => url.replace(/^[\s"']+|[\s"']+$/g, "") || []) : input;
  if (!Array.isArray(endpoints) || endpoints.length === 0) {
    throw new ConfigurationError(
      'endpoints must be a URL or a non-empty array of URLs, such as ["http://127.0.0.1:8080"]',
    );
  }
  return endpoints.map((endpoint: unknown) => parseEndpoint(String(endpoint)));
}

/** Parses an endpoint URL. Throws ConfigurationError. */
export function parseEndpoint(text: string): Endpoint {
  try {
    return Endpoint.parse(text);
  } catch (error) {
    throw new ConfigurationError((error as RangeError).message);
  }
}
