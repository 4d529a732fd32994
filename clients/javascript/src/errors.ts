/**
 * Every error the SDK throws, in one tree.
 *
 * ```text
 * ThemisError
 * ├── InvalidUrnError            the text is not the URN of an entity
 * │   └── InvalidNameError       it is neither a name nor a uuid
 * ├── ConfigurationError         options that cannot work
 * ├── EncodingError              data that has no JSON form
 * ├── ClientClosedError          the client was closed
 * ├── TransactionEndedError      a transaction was used after its end
 * ├── TransportError             no answer came: unreachable, connection lost, not HTTP
 * ├── TimeoutError               the call's deadline passed
 * ├── BatchError                 items of a batch failed (raiseForErrors)
 * │   └── PutManyError           some of any number of documents were not written (putMany)
 * └── ApiError                   the server answered with an error
 *     ├── BadRequestError        400, 405, 408, 413, 414, 415, 431: the request is at fault
 *     │   ├── TooLargeError      413: a limit, named in `limit`
 *     │   ├── SchemaViolationError   422: what the schema of the collection does not allow, in `violations`
 *     │   └── QueryError         a query is wrong, broke off or was stopped; the message shows where
 *     │       └── QueryConflictError   409: what it was to write is there already, or was changed meanwhile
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
 *     │   ├── UniqueViolationError     another document has that value of a unique index
 *     │   └── NamespaceNotEmptyError
 *     ├── PositionExpiredError         410: a change feed cannot continue; start over
 *     ├── PreconditionFailedError      412; `version` is the current one, null if there is no entity
 *     │   └── DuplicateKeyError        `insert` of a `key` that is taken
 *     ├── IdempotencyKeyReusedError    422
 *     ├── WrongShardError        421; normally followed, never seen
 *     ├── TooManyRequestsError   429; `retryAfterMs`
 *     └── ServerError            5xx
 *         ├── UnavailableError         503: not_ready, shutting_down, no_leader, node_unreachable, ...
 *         │   ├── LagExceededError         no replica is fresh enough; `limit`, `lagMs`
 *         │   └── SessionNotReachedError   no replica has what this client has seen
 *         ├── OutcomeUnknownError      504: the write may or may not have happened
 *         └── DiskFullError            507
 * ```
 *
 * Errors of a call say how often it was tried (`attempts`), under which id (`requestId`), and, of a write, whether it
 * may have happened all the same (`outcomeUnknown`). No error holds a token or a document.
 *
 * `instanceof` is also true of errors from another copy of this package: a program may hold its ESM and its CommonJS side.
 *
 * A call that is cancelled through its `signal` rejects with the signal's reason, which is none of these.
 */

import type { Violation } from "./_generated/models.js";
import type { BatchFailure, PutManyResult } from "./batch_result.js";
import { renderPosition } from "./query_position.js";
import type { FailureKind } from "./transport/message.js";

const UNKNOWN = "; the outcome is unknown: the write may have happened";

/** The root: `error instanceof ThemisError` is true of whatever this package throws on purpose. */
export class ThemisError extends Error {
  /** Everything it says, for logs: JSON.stringify leaves the name and message of other errors out. */
  toJSON(): Record<string, unknown> {
    return { name: this.name, message: this.message, ...(this as object) };
  }
}

/** Which part of a URN was refused (or is missing); the same words in every SDK. */
export type InvalidUrnReason = "scheme" | "nid" | "model" | "namespace" | "collection" | "uuid" | "nil_uuid";

/** The text is not the URN of an entity. */
export class InvalidUrnError extends ThemisError {
  /** Which part is wrong. */
  readonly reason: InvalidUrnReason;
  /** The index of the first character that cannot stay; the length of the text if something is missing at its end. */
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

/** The text can neither be the name of an entity, nor is it a uuid. */
export class InvalidNameError extends InvalidUrnError {
  /** @internal */
  constructor(detail: string) {
    super("uuid", 0, detail, detail);
  }
}

/** An option of the client, or an argument of a call, that cannot work. */
export class ConfigurationError extends ThemisError {}

/** A document that is no JSON object, or holds what JSON cannot express. */
export class EncodingError extends ThemisError {}

/** The client was used after it was closed. */
export class ClientClosedError extends ThemisError {
  /** Whether a write may have happened all the same: one that was to be tried again. */
  readonly outcomeUnknown: boolean;

  /** @internal */
  constructor(message: string, outcomeUnknown = false) {
    super(message + (outcomeUnknown ? UNKNOWN : ""));
    this.outcomeUnknown = outcomeUnknown;
  }
}

/** A transaction was used after it was committed or discarded. */
export class TransactionEndedError extends ThemisError {}

/** What errors of a call know of its course. */
export interface CallFacts {
  /** How often the call was tried. */
  readonly attempts: number;
  /** The id its requests carried (X-Request-Id), under which the server logged them. */
  readonly requestId: string;
  /** Whether it is a write that may have happened although the call failed. */
  readonly outcomeUnknown?: boolean;
}

/** What the errors of one logical call have in common. */
export abstract class CallError extends ThemisError implements CallFacts {
  /** The message without attempts and request id. */
  readonly summary: string;
  readonly attempts: number;
  readonly requestId: string;
  readonly outcomeUnknown: boolean;

  /** @internal */
  constructor(summary: string, facts: CallFacts, cause?: unknown, more = "") {
    const { attempts, requestId, outcomeUnknown = false } = facts;
    const times = attempts === 1 ? "1 attempt" : `${String(attempts)} attempts`;
    const text = `${summary}${outcomeUnknown ? UNKNOWN : ""} [${times}, request ${requestId}]${more}`;
    super(text, cause === undefined ? undefined : { cause });
    this.summary = summary;
    this.attempts = attempts;
    this.requestId = requestId;
    this.outcomeUnknown = outcomeUnknown;
  }
}

/** No answer came, or none that makes sense. */
export class TransportError extends CallError {
  /** What went wrong on the way: connect, lost or protocol. */
  readonly kind: Exclude<FailureKind, "timeout">;
  /** The endpoint that was tried last. */
  readonly endpoint: string;

  /** @internal */
  constructor(
    summary: string,
    kind: Exclude<FailureKind, "timeout">,
    endpoint: string,
    facts: CallFacts,
    cause?: unknown,
  ) {
    super(summary, facts, cause);
    this.kind = kind;
    this.endpoint = endpoint;
  }
}

/** The deadline of the call (`timeout`) passed, all attempts and waits included. */
export class TimeoutError extends CallError {}

/** A problem document (RFC 9457), as far as it was there: an answer may come from a proxy and be anything. */
export type ProblemDocument = Readonly<Record<string, unknown>>;

/** What an `ApiError` is made from. */
export interface ApiFacts extends CallFacts {
  readonly status: number;
  readonly problem: ProblemDocument;
  readonly retryable: boolean;
  readonly query: string;
}

/** The server answered with an error. */
export class ApiError extends CallError {
  /** The stable code (see `ErrorCode`), "" when the answer was no problem document. */
  readonly code: string;
  /** The HTTP status. */
  readonly status: number;
  /** What happened, in short. */
  readonly title: string;
  /** What happened this time. */
  readonly detail: string;
  /** Whether the same request may succeed later. The SDK has already tried as often as it may. */
  readonly retryable: boolean;
  /** The whole problem document: position, pointer, limit, allowed, ... as the code has them. */
  readonly problem: ProblemDocument;

  /** @internal */
  constructor(facts: ApiFacts) {
    const code = text(facts.problem["code"]);
    const title = text(facts.problem["title"]) || `HTTP ${String(facts.status)}`;
    const detail = text(facts.problem["detail"]);
    const summary = `${String(facts.status)} ${code || title}: ${detail || title}`;
    super(summary, facts, undefined, renderPosition(facts.query, facts.problem));
    this.code = code;
    this.status = facts.status;
    this.title = title;
    this.detail = detail;
    this.retryable = facts.retryable;
    this.problem = facts.problem;
  }
}

/** The request itself is at fault; sending it again will not help. */
export class BadRequestError extends ApiError {}

/** 413: beyond a limit of the server. */
export class TooLargeError extends BadRequestError {
  /** The limit that was passed, where the server names it: bytes or items, by `code`. */
  get limit(): number | null {
    return integer(this.problem["limit"]);
  }
}

/** 422: the document is not what the schema of its collection asks for. Nothing was written. */
export class SchemaViolationError extends BadRequestError {
  /** Everything that is wrong with it. */
  get violations(): readonly Violation[] {
    const given: unknown = this.problem["violations"];
    return Array.isArray(given) ? (given as readonly Violation[]) : [];
  }
}

/** A query that cannot be read or carried out, broke off, or was stopped: `code` says which. */
export class QueryError extends BadRequestError {
  /** The text that was asked. */
  readonly query: string;

  /** @internal */
  constructor(facts: ApiFacts) {
    super(facts);
    this.query = facts.query;
  }

  /** The line of the query that it is about, from 1; null if it is about none. */
  get line(): number | null {
    return integer(this.problem["line"]);
  }

  /** The place in that line, in characters, from 1. */
  get column(): number | null {
    return integer(this.problem["column"]);
  }

  /** The number of the error in the public table of AQL. */
  get errorNum(): number | null {
    return integer(this.problem["error_num"]);
  }

  /** How many documents the query had written before it broke off. */
  get writesExecuted(): number {
    return integer(this.problem["writes_executed"]) ?? 0;
  }
}

/** A document that a query was to write is there already, or was changed meanwhile. It is a `ConflictError`, too. */
export class QueryConflictError extends QueryError {}

/** 401: no token, or one that is not accepted (any more). */
export class UnauthorizedError extends ApiError {}

/** 403: the token is good, the permission is missing. */
export class ForbiddenError extends ApiError {}

/** 404. */
export class NotFoundError extends ApiError {}

/** There is no entity with this URN. */
export class EntityNotFoundError extends NotFoundError {}

/** There is no such namespace (and it is not made by a write). */
export class NamespaceNotFoundError extends NotFoundError {}

/** There is no such collection (and it is not made by a write). */
export class CollectionNotFoundError extends NotFoundError {}

/** 409: the state of the catalogue forbids it. */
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

  /** The duplicate value of each field; one of more than 256 characters is cut. */
  get values(): readonly unknown[] {
    return list(this.problem["values"]);
  }

  /** The key of the document that has the value. */
  get existingKey(): string {
    return text(this.problem["existing_key"]);
  }
}

/** 412: the entity does not have the version asked for. */
export class PreconditionFailedError extends ApiError {
  /** The version the entity has now; null if it does not exist. */
  get version(): number | null {
    return integer(this.problem["version"]);
  }
}

/** `insert` found that an entity with the document's key already exists. */
export class DuplicateKeyError extends PreconditionFailedError {
  /** The key. */
  get key(): string {
    return text(this.problem["key"]);
  }
}

/** 422: the key was used for another request. */
export class IdempotencyKeyReusedError extends ApiError {}

/** 421: the node does not own the key. The SDK follows `owner`; this is seen only when it leads nowhere. */
export class WrongShardError extends ApiError {
  /** Who owns the key, by that node's knowledge. */
  get owner(): string | null {
    return typeof this.problem["owner"] === "string" ? this.problem["owner"] : null;
  }

  /** The epoch of that knowledge. */
  get epoch(): number | null {
    return integer(this.problem["epoch"]);
  }
}

/** 429: the server is protecting itself. */
export class TooManyRequestsError extends ApiError {
  /** How long it asked to wait, in milliseconds. */
  get retryAfterMs(): number | null {
    const seconds = this.problem["retry_after_s"];
    return typeof seconds === "number" ? seconds * 1000 : null;
  }
}

/** 5xx. */
export class ServerError extends ApiError {}

/** 503: the node cannot serve this now. */
export class UnavailableError extends ServerError {}

/** No replica that can be reached could prove to be as fresh as a bounded read wants it. */
export class LagExceededError extends UnavailableError {
  /** How far behind it might have been, in milliseconds; null where the server does not say. */
  get limit(): number | null {
    return integer(this.problem["limit"]);
  }

  /** The least lag that a replica could prove, in milliseconds; null if none could. */
  get lagMs(): number | null {
    return integer(this.problem["lag_ms"]);
  }
}

/**
 * No replica that can be reached has what this client has seen already. If that lasts, the cluster is another one, or was
 * restored from a backup: `forgetSession()` begins anew.
 */
export class SessionNotReachedError extends UnavailableError {}

/** 504: the write was accepted, but not confirmed in time: it may or may not have happened. */
export class OutcomeUnknownError extends ServerError {}

/** 507: no space on the node (disk_full, retried) or in the namespace (quota_exceeded, not retried). */
export class DiskFullError extends ServerError {}

/** Some items of a batch failed; the others are done. */
export class BatchError extends ThemisError {
  /** Which items failed, and why. */
  readonly failures: readonly BatchFailure[];
  /** How many items there were. */
  readonly asked: number;

  /** @internal */
  constructor(
    failures: readonly BatchFailure[],
    asked: number,
    message = `${counted(failures.length)} of ${counted(asked)} items failed: ${reasonsOf(failures)}`,
    cause?: ThemisError,
  ) {
    super(message, cause === undefined ? undefined : { cause });
    this.failures = failures;
    this.asked = asked;
  }
}

/** `putMany` could not write some documents. The others are written. */
export class PutManyError extends BatchError {
  /** How many documents were not written; `failures` has the first 10,000. */
  readonly failed: number;
  /** What was written. */
  readonly written: PutManyResult;

  /** @internal */
  constructor(
    failures: readonly BatchFailure[],
    asked: number,
    failed: number,
    written: PutManyResult,
    cause: ThemisError | undefined,
  ) {
    const summary = `${counted(failed)} of ${counted(asked)} documents were not written`;
    super(failures, asked, `${summary}: ${reasonsOf(failures, failed)}`, cause);
    this.failed = failed;
    this.written = written;
  }
}

const REASONS_SHOWN = 3;

/** The first of some failures, with their keys; `total` is how many there are in all. */
export function reasonsOf(failures: readonly BatchFailure[], total = failures.length): string {
  const shown = failures.slice(0, REASONS_SHOWN);
  const more = total > shown.length ? [`and ${counted(total - shown.length)} more`] : [];
  const said = shown.map(({ key, index, error }) => `${key || `number ${String(index + 1)}`}: ${reasonOf(error)}`);
  return [...said, ...more].join("; ");
}

function reasonOf(error: ThemisError): string {
  return error instanceof CallError ? error.summary + (error.outcomeUnknown ? UNKNOWN : "") : error.message;
}

/** A number for people. */
export function counted(count: number): string {
  return count.toLocaleString("en-US");
}

const brands = new Map<unknown, symbol>();

// `constructor.name` does not survive minifiers; a name on the prototype does, and is in stack traces. The brand is what
// copies of this package know each other's errors by.
for (const [name, kind] of Object.entries({
  ThemisError,
  InvalidUrnError,
  InvalidNameError,
  ConfigurationError,
  EncodingError,
  ClientClosedError,
  TransportError,
  TimeoutError,
  BatchError,
  PutManyError,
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
})) {
  const brand = Symbol.for(`themis-js.${name}`);
  brands.set(kind, brand);
  Object.defineProperty(kind.prototype, brand, { value: true });
  Object.defineProperty(kind.prototype, "name", { value: name, configurable: true, writable: true });
}

Object.defineProperty(QueryConflictError.prototype, brands.get(ConflictError) as symbol, { value: true });

Object.defineProperty(ThemisError, Symbol.hasInstance, {
  value(this: typeof ThemisError, value: unknown): boolean {
    const brand = brands.get(this);
    if (brand === undefined) {
      // A class that somebody derived from ours.
      return Function.prototype[Symbol.hasInstance].call(this, value);
    }
    return typeof value === "object" && value !== null && brand in value;
  },
});

/** A member of a problem document that should be a text. */
export function text(value: unknown): string {
  return typeof value === "string" ? value : "";
}

function list(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

function integer(value: unknown): number | null {
  return Number.isSafeInteger(value) ? (value as number) : null;
}
