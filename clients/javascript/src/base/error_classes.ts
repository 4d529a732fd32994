/** Maps error codes and HTTP statuses to error classes. */

import {
  AlreadyExistsError,
  ApiError,
  type ApiErrorInit,
  BadRequestError,
  type CallFacts,
  CollectionNotFoundError,
  ConflictError,
  DiskFullError,
  EntityNotFoundError,
  ForbiddenError,
  ForeignKeyViolationError,
  IdempotencyKeyReusedError,
  LagExceededError,
  ModelMismatchError,
  NamespaceNotEmptyError,
  NamespaceNotFoundError,
  NotFoundError,
  OutcomeUnknownError,
  PositionExpiredError,
  PreconditionFailedError,
  type ProblemDocument,
  QueryConflictError,
  QueryDuplicateKeyError,
  QueryError,
  SchemaViolationError,
  ServerError,
  SessionNotReachedError,
  text,
  TooLargeError,
  TooManyRequestsError,
  TransactionConflictError,
  UnauthorizedError,
  UnavailableError,
  UniqueViolationError,
  WrongShardError,
} from "./errors.js";

type ApiErrorKind = new (details: ApiErrorInit) => ApiError;

/** The AQL error number. */
const DUPLICATE_KEY = 1210;

const BY_CODE: ReadonlyMap<string, ApiErrorKind> = new Map<string, ApiErrorKind>([
  ["entity_not_found", EntityNotFoundError],
  ["namespace_not_found", NamespaceNotFoundError],
  ["collection_not_found", CollectionNotFoundError],
  ["namespace_exists", AlreadyExistsError],
  ["collection_exists", AlreadyExistsError],
  ["graph_exists", AlreadyExistsError],
  ["collection_model_mismatch", ModelMismatchError],
  ["foreign_key_violation", ForeignKeyViolationError],
  ["namespace_not_empty", NamespaceNotEmptyError],
  ["transaction_conflict", TransactionConflictError],
  ["position_expired", PositionExpiredError],
  ["unique_violation", UniqueViolationError],
  ["outcome_unknown", OutcomeUnknownError],
  ["lag_exceeded", LagExceededError],
  ["session_not_reached", SessionNotReachedError],
  ["schema_violation", SchemaViolationError],
  ["query_syntax", QueryError],
  ["query_invalid", QueryError],
  ["query_unsupported", QueryError],
  ["query_failed", QueryError],
  ["query_limit", QueryError],
  ["query_stopped", QueryError],
  ["query_conflict", QueryConflictError],
]);

const BY_STATUS: ReadonlyMap<number, ApiErrorKind> = new Map<number, ApiErrorKind>([
  [401, UnauthorizedError],
  [403, ForbiddenError],
  [404, NotFoundError],
  [409, ConflictError],
  [412, PreconditionFailedError],
  [413, TooLargeError],
  [421, WrongShardError],
  [422, IdempotencyKeyReusedError],
  [429, TooManyRequestsError],
  [503, UnavailableError],
  [507, DiskFullError],
]);

/**
 * Creates the error for a problem document, which may come from a proxy and be malformed.
 *
 * @internal
 */
export function apiError(
  status: number,
  problem: ProblemDocument,
  details: CallFacts & { readonly query?: string | undefined },
  retryable: boolean = problem["retryable"] === true,
): ApiError {
  const byStatus = status >= 500 ? ServerError : status >= 400 ? BadRequestError : ApiError;
  const byCode = BY_CODE.get(text(problem["code"]));
  const isDuplicateKey = byCode === QueryConflictError && problem["error_num"] === DUPLICATE_KEY;
  const kind = isDuplicateKey ? QueryDuplicateKeyError : (byCode ?? BY_STATUS.get(status) ?? byStatus);
  return new kind({
    status,
    problem,
    retryable,
    attempts: details.attempts,
    requestId: text(problem["request_id"]) || details.requestId,
    query: details.query ?? "",
    outcomeUnknown: details.outcomeUnknown === true || kind === OutcomeUnknownError,
  });
}

/**
 * Whether a refusal shows that no earlier attempt has written. The server judges the data only after it has looked up
 * the idempotency key, which would have replayed a success. Any other refusal may precede the lookup.
 */
export function rulesOutEarlierWrite(status: number, { code, retryable }: ProblemDocument): boolean {
  const isVerdict = status === 409 || status === 412 || code === "entity_not_found" || text(code).startsWith("query_");
  return isVerdict && retryable === false && code !== "write_undone";
}

/** Whether the server may have written although it reports this problem. */
export function leavesOutcomeOpen(status: number): boolean {
  return status >= 500 && status !== 503 && status !== 507;
}
