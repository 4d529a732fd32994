/// <reference lib="esnext.disposable" preserve="true" />
/**
 * The JavaScript SDK of ThemisDB.
 *
 * ```ts
 * import { connect } from "themis-js";
 *
 * const users = connect("http://127.0.0.1:8080/shop").collection("users");
 * await users.put("alice", { name: "Alice" });
 * await users.get("alice"); // { _key: "alice", _rev: "1", name: "Alice" }
 * ```
 *
 * @module
 */

export { connect, type ConnectOptions } from "./database/connect.js";
export { Database, type DatabaseOptions } from "./database/database.js";
export {
  DatabaseTransaction,
  type NoCallOptions,
  type TransactionDocuments,
  type TransactionQueryOptions,
} from "./database/database_transaction.js";
export { DocumentCollection } from "./database/document_collection.js";
export type { DocumentOperations } from "./database/document_operations.js";
export type * from "./database/types.js";
export { ExactNumber } from "./exact_number.js";
export { ERRORS, ErrorCode, type ErrorInfo } from "./_generated/errors.js";
export { Admin, AdministrativeMethods, OperationMethods } from "./_generated/methods.js";
export type * from "./_generated/methods.js";
export {
  AccessMode,
  ArrayMatching,
  ChangeType,
  EdgeDirection,
  ExportFormat,
  type ForeignKey,
  type ForeignKeyDefinition,
  ImportDuplicates,
  ImportFormat,
  IndexScope,
  IndexType,
  Model,
  type Node,
  OnDelete,
  type PackedTokenTable,
  Placement,
  QueryConsistency,
  QueryView,
  ReadLevel,
  SearchOperator,
  type SeriesFound,
  type Shard,
  TimeUnit,
  type Topology,
  VectorMetric,
  type Violation,
} from "./_generated/models.js";
export { API_VERSION } from "./_generated/operations.js";
export type { DeleteItem, PutItem, PutItems } from "./batch.js";
export {
  BatchError,
  BatchFailure,
  BatchGetResult,
  type BatchPlace,
  BatchResult,
  PutManyError,
  PutManyResult,
} from "./batch_result.js";
export { type CollectionHandleOptions, ThemisClient } from "./client.js";
export {
  readAs,
  type Schema,
  type SchemaIssue,
  type SchemaPathPart,
  type SchemaResult,
  type TypeOption,
} from "./schema.js";
export { ignoreOptions } from "./option_names.js";
export type { DocumentKey } from "./addresses.js";
export type {
  DocumentPage,
  DocumentUpdate,
  FieldsOption,
  ProjectionOption,
  FindOneOptions,
  FindOptions,
  PageInfo,
} from "./document_queries.js";
export type * from "./document_types.js";
export type { DecimalParser } from "./exact_json_reader.js";
export type { HealthOptions, NodeHealth } from "./cluster.js";
export {
  type ChangeOptions,
  type Document,
  type Entity,
  formatEtags,
  type GetEntityOptions,
  NOT_MODIFIED,
  type NotModified,
  parseEtag,
  type PutOptions,
  VERSION_MAX,
  type Version,
  type VersionMatch,
  type WriteResult,
} from "./entities.js";
export {
  AlreadyExistsError,
  ApiError,
  BadRequestError,
  CallError,
  type CallFacts,
  ClientClosedError,
  CollectionNotFoundError,
  ConfigurationError,
  ConflictError,
  DiskFullError,
  EncodingError,
  EntityNotFoundError,
  ForbiddenError,
  ForeignKeyViolationError,
  IdempotencyKeyReusedError,
  InvalidNameError,
  InvalidUrnError,
  type InvalidUrnReason,
  LagExceededError,
  ModelMismatchError,
  NamespaceNotEmptyError,
  NamespaceNotFoundError,
  NotFoundError,
  OutcomeUnknownError,
  PositionExpiredError,
  PreconditionFailedError,
  DuplicateKeyError,
  type ProblemDocument,
  QueryConflictError,
  QueryError,
  SchemaViolationError,
  ServerError,
  SessionNotReachedError,
  ThemisError,
  TimeoutError,
  TooLargeError,
  TooManyRequestsError,
  TransactionConflictError,
  TransactionEndedError,
  TransportError,
  UnauthorizedError,
  UnavailableError,
  UniqueViolationError,
  WrongShardError,
} from "./errors.js";
export type { Consistency } from "./consistency.js";
export type { Hooks, RequestEnd, RequestRetry, RequestStart } from "./hooks.js";
export type { ArrayMatchingOption } from "./filters.js";
export type { AppendPointsOptions, PointColumns, PointValue, SeriesPoint, Time } from "./points.js";
export { type Change, ChangeFeed, type ChangeFeedOptions } from "./changes.js";
export { EntityIterator, type ListedEntity, type ListOptions } from "./listing.js";
export type {
  BatchPutOptions,
  CallOptions,
  ClientOptions,
  IdempotencyKey,
  NamespaceOption,
  ReadOptions,
  ThemisConfig,
  TlsOptions,
  Token,
  WriteOptions,
} from "./options.js";
export { HASH_MAX, keyHash, ringTokens, type TokenEntry, TokenTable, VIRTUAL_NODES } from "./placement.js";
export { RetryBudget, type RetryBudgetOptions, type RetryOptions, RetryPolicy } from "./retry.js";
export { FetchTransport, type FetchTransportOptions } from "./transport/fetch.js";
export {
  Endpoint,
  type FailureKind,
  type SendOptions,
  type Transport,
  TransportFailure,
  type TransportFailureOptions,
  TransportRequest,
  type TransportResponse,
} from "./transport/message.js";
export { type Key, keyOf, NAME_BYTES_MAX } from "./names.js";
export type { PageOptions, QueryOptions, QueryParams, QueryResult, ScriptOptions } from "./queries.js";
export type { Documents, GivenDocument } from "./put_many.js";
export { RowIterator } from "./row_iterator.js";
export type { RunTransactionOptions, TransactionOptions } from "./transaction.js";
export { MODELS, NIL_UUID, Urn } from "./urn.js";
export { VERSION } from "./version.js";
export { xxh64 } from "./xxh64.js";
