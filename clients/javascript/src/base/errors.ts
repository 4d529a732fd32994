/**
 * The SDK's error hierarchy.
 *
 * ```text
 * ThemisError
 * ├── InvalidUrnError            malformed entity URN
 * │   └── InvalidNameError       a key is neither a valid name nor a UUID
 * ├── ConfigurationError         invalid option or argument
 * ├── EncodingError              a value cannot be encoded or decoded
 * ├── ClientClosedError          the client was closed
 * ├── TransactionEndedError      a transaction was used after its end
 * ├── TransportError             no valid response: unreachable, connection lost, not HTTP
 * ├── TimeoutError               the call's deadline passed
 * ├── BatchError                 items of a batch failed (raiseForErrors)
 * │   └── PutManyError           putMany could not write some documents
 * └── ApiError                   the server returned an error
 *     ├── BadRequestError        400, 405, 408, 413, 414, 415, 431: invalid request
 *     │   ├── TooLargeError      413: the request exceeds `limit`
 *     │   ├── SchemaViolationError   422: the document violates the schema; see `violations`
 *     │   └── QueryError         a query is invalid, failed or was canceled
 *     │       └── QueryConflictError   409: concurrent modification
 *     ├── UnauthorizedError      401
 *     ├── ForbiddenError         403
 *     ├── NotFoundError          404
 *     │   ├── EntityNotFoundError
 *     │   ├── NamespaceNotFoundError
 *     │   └── CollectionNotFoundError
 *     ├── ConflictError          409
 *     │   ├── AlreadyExistsError       namespace_exists, collection_exists, graph_exists
 *     │   ├── ForeignKeyViolationError the write would leave a `child` without its `parent`
 *     │   ├── ModelMismatchError       collection_model_mismatch
 *     │   ├── TransactionConflictError something that a transaction read has changed
 *     │   ├── UndoFailedError          `undo` has failed or found conflicts; see `undo`
 *     │   ├── UniqueViolationError     another document has that value of a unique index
 *     │   └── NamespaceNotEmptyError
 *     ├── PositionExpiredError         410: a change feed cannot continue; start over
 *     ├── PreconditionFailedError      412; `version` is the current one, null if there is no entity
 *     │   └── DuplicateKeyError        `insert` of a `key` that is taken
 *     ├── IdempotencyKeyReusedError    422
 *     ├── WrongShardError        421; normally handled by the SDK
 *     ├── TooManyRequestsError   429; `retryAfterMs`
 *     └── ServerError            5xx
 *         ├── UnavailableError         503: not_ready, shutting_down, no_leader, node_unreachable, ...
 *         │   ├── LagExceededError         no replica is fresh enough; `limit`, `lagMs`
 *         │   └── SessionNotReachedError   no replica has caught up with the session
 *         ├── OutcomeUnknownError      504: the write may or may not have happened
 *         └── DiskFullError            507
 * ```
 *
 * Call errors carry `attempts`, `requestId` and `outcomeUnknown` (whether a failed write may have been applied). No
 * error contains a token or a document.
 *
 * `instanceof` also works across copies of this package, such as its ESM and CommonJS builds.
 *
 * A call that is canceled through its `signal` rejects with the signal's reason instead.
 */

import type { Undo, Violation } from "../_generated/models.js";
import { renderPosition } from "./query_position.js";

/**
 * The kind of a transport failure.
 *
 * - `connect`: connection refused, host unreachable, DNS or TLS failure
 * - `lost`: the connection closed before the response was complete
 * - `protocol`: the response is not HTTP, or exceeds a size limit
 * - `timeout`: the request timed out
 */
export type FailureKind = "connect" | "lost" | "protocol" | "timeout";

/** Appended to the message of a failed write that may have been applied. */
export const OUTCOME_UNKNOWN_NOTE = "; the outcome is unknown: the write may have happened";

/** Base class for all errors thrown by the SDK. */
export class ThemisError extends Error {
  /** Serialize for logging, including `name` and `message`, which JSON.stringify would omit. */
  toJSON(): Record<string, unknown> {
    return { name: this.name, message: this.message, ...(this as object) };
  }
}

/** The invalid or missing part of a URN. The values are the same in every SDK. */
export type InvalidUrnReason = "scheme" | "nid" | "model" | "namespace" | "collection" | "uuid" | "nil_uuid";

/** The string is not a valid entity URN. */
export class InvalidUrnError extends ThemisError {
  /** The invalid part. */
  readonly reason: InvalidUrnReason;
  /** The index of the first invalid character, or the string's length if it is incomplete. */
  readonly position: number;

  /** @internal */
  constructor(
    reason: InvalidUrnReason,
    position: number,
    detail: string,
    message = `${detail} (at character ${String(position)})`,
  ) {
    super(message);
    this.reason = reason;
    this.position = position;
  }
}

/** The key is neither a valid entity name nor a UUID. */
export class InvalidNameError extends InvalidUrnError {
  /** @internal */
  constructor(detail: string) {
    super("uuid", 0, detail, detail);
  }
}

/** A client option or a call argument is invalid. */
export class ConfigurationError extends ThemisError {}

/** What is known of a value that does not fit. */
export interface EncodingFacts {
  /** The key of the document that was read. */
  readonly key?: string;
  /** The dotted path of the first field that does not fit. */
  readonly field?: string;
  /** True if the call's write was applied, and only its result does not fit. */
  readonly applied?: boolean;
  /** The id of that write. */
  readonly writeId?: string;
  /** In a change feed, the position after the change. */
  readonly position?: string;
}

/** A value cannot be encoded as JSON, or does not match the schema that it is read with. */
export class EncodingError extends ThemisError implements EncodingFacts {
  declare readonly key?: string;
  declare readonly field?: string;
  declare readonly applied?: boolean;
  declare readonly writeId?: string;
  declare readonly position?: string;

  /** @internal */
  constructor(message: string, { cause, ...facts }: EncodingFacts & ErrorOptions = {}) {
    super(message, cause === undefined ? undefined : { cause });
    Object.assign(this, facts);
  }
}

/** Adds a note and facts to an EncodingError. Any other error stays as it is. */
export function withFacts(error: unknown, note: string, facts: EncodingFacts): unknown {
  return error instanceof EncodingError
    ? new EncodingError(error.message + note, { ...(error as EncodingFacts), cause: error.cause, ...facts })
    : error;
}

/** Makes the failure to fetch or decode a result say that its write was applied, if there was one. */
export function afterWrite(error: unknown, writeId: string | undefined, isApplied = writeId !== undefined): unknown {
  if (!isApplied) {
    return error;
  }
  const note = `; the write was applied${writeId === undefined ? "" : ` (id ${writeId})`}, so do not repeat it`;
  if (error instanceof CallError || error instanceof ClientClosedError) {
    return Object.assign(error, { message: error.message + note, outcomeUnknown: true });
  }
  return withFacts(error, note, { applied: true, ...(writeId !== undefined && { writeId }) });
}

/** The client was used after it was closed. */
export class ClientClosedError extends ThemisError {
  /** Whether an earlier attempt of the write may have been applied. */
  readonly outcomeUnknown: boolean;

  /** @internal */
  constructor(message: string, outcomeUnknown = false) {
    super(message + (outcomeUnknown ? OUTCOME_UNKNOWN_NOTE : ""));
    this.outcomeUnknown = outcomeUnknown;
  }
}

/** A transaction was used after it was committed or discarded. */
export class TransactionEndedError extends ThemisError {}

/** Diagnostic details of a failed call. */
export interface CallFacts {
  /** The number of attempts made. */
  readonly attempts: number;
  /** The X-Request-Id of the call, which also appears in the server's log. */
  readonly requestId: string;
  /** Whether the failed write may have been applied. */
  readonly outcomeUnknown?: boolean;
}

/** Base class for errors of a request. */
export abstract class CallError extends ThemisError implements CallFacts {
  /** The message without attempts and request id. */
  readonly summary: string;
  readonly attempts: number;
  readonly requestId: string;
  readonly outcomeUnknown: boolean;

  /** @internal */
  constructor(summary: string, details: CallFacts, cause?: unknown, suffix = "") {
    const { attempts, requestId, outcomeUnknown = false } = details;
    const times = attempts === 1 ? "1 attempt" : `${String(attempts)} attempts`;
    const text = `${summary}${outcomeUnknown ? OUTCOME_UNKNOWN_NOTE : ""} [${times}, request ${requestId}]${suffix}`;
    super(text, cause === undefined ? undefined : { cause });
    this.summary = summary;
    this.attempts = attempts;
    this.requestId = requestId;
    this.outcomeUnknown = outcomeUnknown;
  }
}

/** No valid response was received. */
export class TransportError extends CallError {
  /** The kind of failure: connect, lost or protocol. */
  readonly kind: Exclude<FailureKind, "timeout">;
  /** The endpoint that was tried last. */
  readonly endpoint: string;

  /** @internal */
  constructor(
    summary: string,
    kind: Exclude<FailureKind, "timeout">,
    endpoint: string,
    details: CallFacts,
    cause?: unknown,
  ) {
    super(summary, details, cause);
    this.kind = kind;
    this.endpoint = endpoint;
  }
}

/** The call's `timeout` expired. It covers all attempts and backoff. */
export class TimeoutError extends CallError {}

/** A problem document (RFC 9457). Any field may be missing, since the response may come from a proxy. */
export type ProblemDocument = Readonly<Record<string, unknown>>;

/** Constructor arguments of `ApiError`. */
export interface ApiErrorInit extends CallFacts {
  readonly status: number;
  readonly problem: ProblemDocument;
  readonly retryable: boolean;
  readonly query: string;
}

/** The server returned an error response. */
export class ApiError extends CallError {
  /** The stable error code (see `ErrorCode`); empty if the response had no problem document. */
  readonly code: string;
  /** The HTTP status. */
  readonly status: number;
  /** A short summary of the error type. */
  readonly title: string;
  /** An explanation of this occurrence. */
  readonly detail: string;
  /** Whether the same request may succeed later. The SDK has already exhausted its retries. */
  readonly retryable: boolean;
  /** The full problem document, with code-specific fields such as `pointer` and `limit`. */
  readonly problem: ProblemDocument;

  /** @internal */
  constructor(details: ApiErrorInit) {
    const code = text(details.problem["code"]);
    const title = text(details.problem["title"]) || `HTTP ${String(details.status)}`;
    const detail = text(details.problem["detail"]);
    const summary = `${String(details.status)} ${code || title}: ${detail || title}`;
    super(summary, details, undefined, renderPosition(details.query, details.problem));
    this.code = code;
    this.status = details.status;
    this.title = title;
    this.detail = detail;
    this.retryable = details.retryable;
    this.problem = details.problem;
  }
}

/** The request is invalid; retrying will not help. */
export class BadRequestError extends ApiError {}

/** 413: the request exceeds a server limit. */
export class TooLargeError extends BadRequestError {
  /** The exceeded limit, if reported: bytes or items, depending on `code`. */
  get limit(): number | null {
    return integer(this.problem["limit"]);
  }
}

/** 422: the document violates the collection's schema. Nothing was written. */
export class SchemaViolationError extends BadRequestError {
  /** All violations found. */
  get violations(): readonly Violation[] {
    const input: unknown = this.problem["violations"];
    return Array.isArray(input) ? (input as readonly Violation[]) : [];
  }
}

/** A query is invalid, failed or was canceled; see `code`. */
export class QueryError extends BadRequestError {
  /** The query text. */
  readonly query: string;

  /** @internal */
  constructor(details: ApiErrorInit) {
    super(details);
    this.query = details.query;
  }

  /** The 1-based line of the error; null if it has no position. */
  get line(): number | null {
    return integer(this.problem["line"]);
  }

  /** The 1-based column of the error, in characters. */
  get column(): number | null {
    return integer(this.problem["column"]);
  }

  /** The AQL error number. */
  get errorNum(): number | null {
    return integer(this.problem["error_num"]);
  }

  /** The number of documents written before the query failed. */
  get writesExecuted(): number {
    return integer(this.problem["writes_executed"]) ?? 0;
  }
}

/** A query hit a concurrent modification. Also an instance of `ConflictError`. */
export class QueryConflictError extends QueryError {}

/** 401: the token is missing, invalid or expired. */
export class UnauthorizedError extends ApiError {}

/** 403: the token is valid but lacks the required permission. */
export class ForbiddenError extends ApiError {}

/** 404: the resource does not exist. */
export class NotFoundError extends ApiError {}

/** The entity does not exist. */
export class EntityNotFoundError extends NotFoundError {}

/** The namespace does not exist, and was not created implicitly. */
export class NamespaceNotFoundError extends NotFoundError {}

/** The collection does not exist, and was not created implicitly. */
export class CollectionNotFoundError extends NotFoundError {}

/** 409: the request conflicts with the current state. */
export class ConflictError extends ApiError {}

/** A namespace or collection of this name exists. */
export class AlreadyExistsError extends ConflictError {}

/** The collection exists with another model. */
export class ModelMismatchError extends ConflictError {}

/** The write would leave a document that refers to a missing one. Nothing was written. */
export class ForeignKeyViolationError extends ConflictError {
  /** The name of the foreign key, or of the graph with integrity. */
  get constraint(): string {
    return text(this.problem["constraint"]);
  }

  /** The `_id` of the referring document. */
  get child(): string {
    return text(this.problem["child"]);
  }

  /** The `_id` that it refers to; null if its value cannot be a key. */
  get parent(): string | null {
    return text(this.problem["parent"]) || null;
  }
}

/** The namespace has collections; `force: true` drops them with it. */
export class NamespaceNotEmptyError extends ConflictError {}

/** A transaction read something that has changed since, or lost against another one. Nothing was written. */
export class TransactionConflictError extends ConflictError {}

/** The job of `undo` has failed, was canceled, or was refused because of conflicts. */
export class UndoFailedError extends ConflictError {
  /** How it ended, with its conflicts. */
  get undo(): Undo {
    return this.problem["undo"] as Undo;
  }
}

/** 410: a change feed cannot continue from its position without a gap. Start over with `since: "start"`. */
export class PositionExpiredError extends ApiError {}

/** Another document has the same value in a unique index, or such an index was created over duplicates. */
export class UniqueViolationError extends ConflictError {
  /** The name of the index. */
  get index(): string {
    return text(this.problem["index"]);
  }

  /** The fields of the index. */
  get fields(): readonly string[] {
    return list(this.problem["fields"]).map(text);
  }

  /** The duplicate value of each field, truncated to 256 characters. */
  get values(): readonly unknown[] {
    return list(this.problem["values"]);
  }

  /** The key of the document that has the value. */
  get existingKey(): string {
    return text(this.problem["existing_key"]);
  }
}

/** 412: the entity does not have the expected version. */
export class PreconditionFailedError extends ApiError {
  /** The version the entity has now; null if it does not exist. */
  get version(): number | null {
    return integer(this.problem["version"]);
  }
}

/**
 * `insert`, or a query's INSERT, found that an entity with the document's key already exists. That of a query is also a
 * `QueryConflictError`.
 */
export class DuplicateKeyError extends PreconditionFailedError {
  /** The key. */
  get key(): string {
    return text(this.problem["key"]);
  }
}

/**
 * The `DuplicateKeyError` of a query, which also has a position and `writesExecuted`.
 *
 * @internal
 */
export class QueryDuplicateKeyError extends QueryConflictError {
  get key(): string {
    return text(this.problem["key"]);
  }

  readonly version = null;
}

/** 422: the idempotency key was already used for a different request. */
export class IdempotencyKeyReusedError extends ApiError {}

/** 421: the node does not own the key. Thrown only if the SDK cannot follow the redirect. */
export class WrongShardError extends ApiError {
  /** The endpoint that owns the key, according to the responding node. */
  get owner(): string | null {
    return typeof this.problem["owner"] === "string" ? this.problem["owner"] : null;
  }

  /** The topology epoch of the responding node. */
  get epoch(): number | null {
    return integer(this.problem["epoch"]);
  }
}

/** 429: the server is overloaded or a rate limit was reached. */
export class TooManyRequestsError extends ApiError {
  /** The requested retry delay in milliseconds. */
  get retryAfterMs(): number | null {
    const seconds = this.problem["retry_after_s"];
    return typeof seconds === "number" ? seconds * 1000 : null;
  }
}

/** 5xx: the server failed to handle the request. */
export class ServerError extends ApiError {}

/** 503: the node is temporarily unavailable. */
export class UnavailableError extends ServerError {}

/** No reachable replica is within the `maxLagMs` of a bounded read. */
export class LagExceededError extends UnavailableError {
  /** The allowed lag in milliseconds; null if not reported. */
  get limit(): number | null {
    return integer(this.problem["limit"]);
  }

  /** The smallest replica lag in milliseconds; null if unknown. */
  get lagMs(): number | null {
    return integer(this.problem["lag_ms"]);
  }
}

/**
 * No reachable replica has caught up with this client's session. If this persists, the cluster was replaced or restored
 * from a backup: call `forgetSession()`.
 */
export class SessionNotReachedError extends UnavailableError {}

/** 504: the write was accepted, but not confirmed in time: it may or may not have happened. */
export class OutcomeUnknownError extends ServerError {}

/** 507: no space on the node (disk_full, retried) or in the namespace (quota_exceeded, not retried). */
export class DiskFullError extends ServerError {}

/** Formats a count with thousands separators. */
export function formatCount(count: number): string {
  return count.toLocaleString("en-US");
}

const brands = new Map<unknown, symbol>();

/**
 * Names and brands error classes. Minifiers change `constructor.name`, and the brand symbol makes `instanceof` work
 * across copies of this package.
 */
export function registerErrors(classes: Readonly<Record<string, { readonly prototype: ThemisError }>>): void {
  for (const [name, kind] of Object.entries(classes)) {
    const brand = Symbol.for(`themis-js.${name}`);
    brands.set(kind, brand);
    Object.defineProperty(kind.prototype, brand, { value: true });
    Object.defineProperty(kind.prototype, "name", { value: name, configurable: true, writable: true });
  }
}

registerErrors({
  ThemisError,
  InvalidUrnError,
  InvalidNameError,
  ConfigurationError,
  EncodingError,
  ClientClosedError,
  TransportError,
  TimeoutError,
  ApiError,
  BadRequestError,
  TooLargeError,
  SchemaViolationError,
  QueryError,
  QueryConflictError,
  UnauthorizedError,
  ForbiddenError,
  NotFoundError,
  EntityNotFoundError,
  NamespaceNotFoundError,
  CollectionNotFoundError,
  ConflictError,
  AlreadyExistsError,
  ForeignKeyViolationError,
  ModelMismatchError,
  NamespaceNotEmptyError,
  TransactionConflictError,
  UndoFailedError,
  UniqueViolationError,
  TransactionEndedError,
  PositionExpiredError,
  PreconditionFailedError,
  DuplicateKeyError,
  IdempotencyKeyReusedError,
  WrongShardError,
  TooManyRequestsError,
  ServerError,
  UnavailableError,
  LagExceededError,
  SessionNotReachedError,
  OutcomeUnknownError,
  DiskFullError,
  CallError,
});

Object.defineProperty(QueryConflictError.prototype, brands.get(ConflictError) as symbol, { value: true });
for (const kind of [PreconditionFailedError, DuplicateKeyError]) {
  Object.defineProperty(QueryDuplicateKeyError.prototype, brands.get(kind) as symbol, { value: true });
}
QueryDuplicateKeyError.prototype.name = DuplicateKeyError.prototype.name;

Object.defineProperty(ThemisError, Symbol.hasInstance, {
  value(this: typeof ThemisError, value: unknown): boolean {
    const brand = brands.get(this);
    if (brand === undefined) {
      // A user-defined subclass.
      return Function.prototype[Symbol.hasInstance].call(this, value);
    }
    return typeof value === "object" && value !== null && brand in value;
  },
});

/** A string field of a problem document; empty if it has another type. */
export function text(value: unknown): string {
  return typeof value === "string" ? value : "";
}

function list(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

function integer(value: unknown): number | null {
  return Number.isSafeInteger(value) ? (value as number) : null;
}
