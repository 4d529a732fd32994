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

export { connect, type ConnectOptions } from "./api/connect.js";
export { Database, type DatabaseOptions } from "./api/database.js";
export type { EndUser } from "./core/acting.js";
export {
  DatabaseTransaction,
  type NoCallOptions,
  type TransactionDocuments,
  type TransactionQueryOptions,
} from "./api/database_transaction.js";
export { DocumentCollection } from "./api/document_collection.js";
export type { DocumentOperations } from "./api/document_operations.js";
export type * from "./api/types.js";
export { ExactNumber } from "./values/exact_number.js";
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
  type Generators,
  ImportDuplicates,
  ImportFormat,
  IndexScope,
  IndexType,
  Model,
  type Node,
  OnDelete,
  type PackedTokenTable,
  Placement,
  type Policy,
  QueryView,
  QuotaLimitName,
  ReadLevel,
  RolePrivilege,
  SavedQueryLanguage,
  SearchOperator,
  type SeriesFound,
  type Shard,
  TimeUnit,
  type Topology,
  VectorMetric,
  type Violation,
} from "./_generated/models.js";
export { API_VERSION } from "./_generated/operations.js";
export type { DeleteItem, PutItem, PutItems } from "./operations/batch.js";
export {
  BatchError,
  BatchFailure,
  BatchGetResult,
  type BatchPlace,
  BatchResult,
  PutManyError,
  PutManyResult,
} from "./operations/batch_result.js";
export { type CollectionHandleOptions, ThemisClient } from "./api/client.js";
export {
  readAs,
  type Schema,
  type SchemaIssue,
  type SchemaPathPart,
  type SchemaResult,
  type TypeOption,
} from "./values/schema.js";
export { ignoreOptions } from "./base/option_names.js";
export type { DocumentKey } from "./operations/addresses.js";
export type {
  DocumentPage,
  DocumentUpdate,
  KeyedUpdate,
  Updates,
  FieldsOption,
  ProjectionOption,
  FindOneOptions,
  FindOptions,
  PageInfo,
} from "./operations/document_queries.js";
export type * from "./values/document_types.js";
export type { DecimalParser } from "./values/exact_json_reader.js";
export type { HealthOptions, NodeHealth } from "./operations/cluster.js";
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
} from "./operations/entities.js";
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
  type EncodingFacts,
  EntityNotFoundError,
  type FailureKind,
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
  UndoFailedError,
  UniqueViolationError,
  WrongShardError,
} from "./base/errors.js";
export type { Consistency } from "./routing/consistency.js";
export type { Hooks, RequestEnd, RequestRetry, RequestStart } from "./base/hooks.js";
export type { BatchesOption } from "./operations/document_queries.js";
export type { ArrayMatchingOption } from "./values/filters.js";
export type { AppendPointsOptions, PointColumns, PointValue, SeriesPoint, Time } from "./operations/points.js";
export {
  type Change,
  type ChangeFacts,
  ChangeFeed,
  type ChangeFeedOptions,
  type PutChange,
  type RemovalChange,
} from "./operations/changes.js";
export { EntityIterator, type ListedEntity, type ListOptions } from "./operations/listing.js";
export type {
  BatchPutOptions,
  CallOptions,
  ClientOptions,
  DataWriteOptions,
  IdempotencyKey,
  NamespaceOption,
  OnWriteOption,
  ReadOptions,
  ThemisConfig,
  Token,
  WriteInfo,
  WriteOptions,
} from "./core/options.js";
export { HASH_MAX, keyHash, ringTokens, type TokenEntry, TokenTable, VIRTUAL_NODES } from "./keys/placement.js";
export { RetryBudget, type RetryBudgetOptions, type RetryOptions, RetryPolicy } from "./core/retry.js";
export { FetchTransport, type FetchTransportOptions } from "./transport/fetch.js";
export {
  Endpoint,
  type SendOptions,
  type Transport,
  TransportFailure,
  type TransportFailureOptions,
  TransportRequest,
  type TransportResponse,
} from "./transport/message.js";
export type { TlsOptions } from "./transport/options.js";
export { type Key, keyOf, NAME_BYTES_MAX } from "./keys/names.js";
export type { PageOptions, QueryOptions, QueryParams, QueryResult, ScriptOptions } from "./operations/queries.js";
export type { SqlOptions, SqlParams, SqlStreamOptions } from "./operations/sql.js";
export type { Documents, GivenDocument } from "./operations/put_many.js";
export { RowIterator } from "./operations/row_iterator.js";
export type { RunTransactionOptions, TransactionOptions } from "./transactions/transaction.js";
export { MODELS, NIL_UUID, Urn } from "./keys/urn.js";
export { VERSION } from "./base/version.js";
export { xxh64 } from "./keys/xxh64.js";
