"""The error codes, as spec/errors.yaml lists them. Generated: do not edit."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from typing import Final, Literal

__all__ = ["ERRORS", "ErrorCode", "ErrorInfo"]


class ErrorCode(StrEnum):
    """The stable codes; docs/reference/errors.md explains each."""

    BAD_REQUEST = "bad_request"
    """400: Bad request"""

    INVALID_URN = "invalid_urn"
    """400: Invalid URN"""

    INVALID_NAME = "invalid_name"
    """400: Invalid name"""

    INVALID_JSON = "invalid_json"
    """400: Invalid JSON"""

    INVALID_BODY = "invalid_body"
    """400: Invalid body"""

    INVALID_PARAMETER = "invalid_parameter"
    """400: Invalid parameter"""

    INVALID_HEADER = "invalid_header"
    """400: Invalid header"""

    INVALID_CURSOR = "invalid_cursor"
    """400: Invalid cursor"""

    INVALID_POSITION = "invalid_position"
    """400: Invalid position"""

    DOCUMENT_NOT_OBJECT = "document_not_object"
    """400: Document is not an object"""

    RESERVED_ATTRIBUTE = "reserved_attribute"
    """400: Reserved attribute"""

    INTEGER_OUT_OF_RANGE = "integer_out_of_range"
    """400: Integer out of range"""

    JSON_TOO_DEEP = "json_too_deep"
    """400: JSON nested too deeply"""

    DUPLICATE_KEY = "duplicate_key"
    """400: Duplicate key"""

    UNREADABLE_POINTS = "unreadable_points"
    """400: Unreadable points"""

    QUERY_SYNTAX = "query_syntax"
    """400: Query syntax error"""

    QUERY_INVALID = "query_invalid"
    """400: Invalid query"""

    QUERY_UNSUPPORTED = "query_unsupported"
    """400: Not supported"""

    QUERY_FAILED = "query_failed"
    """400: Query failed"""

    QUERY_LIMIT = "query_limit"
    """400: Query limit exceeded"""

    UNAUTHENTICATED = "unauthenticated"
    """401: Not authenticated"""

    LOGIN_FAILED = "login_failed"
    """401: Login failed"""

    FORBIDDEN = "forbidden"
    """403: Forbidden"""

    PASSWORD_CHANGE_REQUIRED = "password_change_required"
    """403: Password must be changed"""

    JOIN_TOKEN_INVALID = "join_token_invalid"
    """403: Join token not valid"""

    NODE_REMOVED = "node_removed"
    """403: Node was removed"""

    ROUTE_NOT_FOUND = "route_not_found"
    """404: Route not found"""

    ENTITY_NOT_FOUND = "entity_not_found"
    """404: Entity not found"""

    NAMESPACE_NOT_FOUND = "namespace_not_found"
    """404: Namespace not found"""

    COLLECTION_NOT_FOUND = "collection_not_found"
    """404: Collection not found"""

    UNKNOWN_COLLECTION = "unknown_collection"
    """404: Unknown collection"""

    INDEX_NOT_FOUND = "index_not_found"
    """404: Index not found"""

    SCHEMA_NOT_FOUND = "schema_not_found"
    """404: Schema not found"""

    NODE_NOT_FOUND = "node_not_found"
    """404: Node not found"""

    SHARD_NOT_FOUND = "shard_not_found"
    """404: Shard not found"""

    JOIN_TOKEN_NOT_FOUND = "join_token_not_found"
    """404: Join token not found"""

    USER_NOT_FOUND = "user_not_found"
    """404: User not found"""

    GRANT_NOT_FOUND = "grant_not_found"
    """404: Grant not found"""

    ROLE_NOT_FOUND = "role_not_found"
    """404: Role not found"""

    TOKEN_NOT_FOUND = "token_not_found"
    """404: Token not found"""

    GRAPH_NOT_FOUND = "graph_not_found"
    """404: Graph not found"""

    DOWNSAMPLING_RULE_NOT_FOUND = "downsampling_rule_not_found"
    """404: Downsampling rule not found"""

    DOWNSAMPLING_RULE_EXISTS = "downsampling_rule_exists"
    """409: Downsampling rule exists"""

    SAVED_QUERY_NOT_FOUND = "saved_query_not_found"
    """404: Saved query not found"""

    SAVED_QUERY_LIMIT = "saved_query_limit"
    """409: Too many saved queries"""

    CURSOR_NOT_FOUND = "cursor_not_found"
    """404: Cursor not found"""

    QUERY_NOT_FOUND = "query_not_found"
    """404: Query not found"""

    QUERY_ROWS_UNAVAILABLE = "query_rows_unavailable"
    """409: Query rows unavailable"""

    EXPORT_NOT_FOUND = "export_not_found"
    """404: Export not found"""

    IMPORT_NOT_FOUND = "import_not_found"
    """404: Import not found"""

    METHOD_NOT_ALLOWED = "method_not_allowed"
    """405: Method not allowed"""

    REQUEST_TIMEOUT = "request_timeout"
    """408: Request timed out"""

    NAMESPACE_EXISTS = "namespace_exists"
    """409: Namespace exists"""

    COLLECTION_EXISTS = "collection_exists"
    """409: Collection exists"""

    USER_EXISTS = "user_exists"
    """409: User exists"""

    ACCESS_LIMIT = "access_limit"
    """409: Too many users, grants or tokens"""

    ADMIN_REQUIRED = "admin_required"
    """409: An admin is required"""

    BACKUP_NOT_CONFIGURED = "backup_not_configured"
    """409: Backup not configured"""

    BACKUP_KEY_REQUIRED = "backup_key_required"
    """409: Backup key required"""

    RESTORE_CONFLICT = "restore_conflict"
    """409: Restore conflict"""

    INDEX_EXISTS = "index_exists"
    """409: Index exists"""

    INDEX_LIMIT = "index_limit"
    """409: Too many indexes"""

    GRAPH_EXISTS = "graph_exists"
    """409: Graph exists"""

    COLLECTION_MODEL_MISMATCH = "collection_model_mismatch"
    """409: Collection has another model"""

    FOREIGN_KEY_VIOLATION = "foreign_key_violation"
    """409: Foreign key violation"""

    REQUIRED_BY_CONSTRAINT = "required_by_constraint"
    """409: Required by a constraint"""

    NAMESPACE_NOT_EMPTY = "namespace_not_empty"
    """409: Namespace is not empty"""

    METADATA_CONFLICT = "metadata_conflict"
    """409: Concurrent change of the catalogue"""

    TOPOLOGY_CONFLICT = "topology_conflict"
    """409: Concurrent change of the topology"""

    PLACEMENT_REFUSED = "placement_refused"
    """409: Placement refused"""

    REBALANCE_CONFLICT = "rebalance_conflict"
    """409: Rebalance conflict"""

    JOB_NOT_FOUND = "job_not_found"
    """404: Job not found"""

    JOB_CONFLICT = "job_conflict"
    """409: Job conflict"""

    CONVERSION_CONFLICT = "conversion_conflict"
    """409: Conversion conflict"""

    SCHEMA_CHANGE_CONFLICT = "schema_change_conflict"
    """409: Schema change conflict"""

    NODE_IN_USE = "node_in_use"
    """409: Node is in use"""

    TRANSFER_REFUSED = "transfer_refused"
    """409: Transfer of the leader refused"""

    DUPLICATE_NODE = "duplicate_node"
    """409: Node id is taken"""

    WRONG_CLUSTER = "wrong_cluster"
    """409: Wrong cluster"""

    VERSION_UNSUPPORTED = "version_unsupported"
    """409: Version not supported"""

    IMPORT_CONFLICT = "import_conflict"
    """409: Import conflict"""

    IMPORT_LIMIT = "import_limit"
    """409: Import limit exceeded"""

    QUERY_CONFLICT = "query_conflict"
    """409: Query conflict"""

    CHANGE_FEED_UNAVAILABLE = "change_feed_unavailable"
    """409: Change feed unavailable"""

    HISTORY_UNAVAILABLE = "history_unavailable"
    """410: History unavailable"""

    POSITION_EXPIRED = "position_expired"
    """410: Position expired"""

    TRANSACTION_CONFLICT = "transaction_conflict"
    """409: Transaction conflict"""

    WRITE_SET_UNKNOWN = "write_set_unknown"
    """409: Write set not cached"""

    WRITE_UNDONE = "write_undone"
    """409: Write was taken back"""

    UNIQUE_VIOLATION = "unique_violation"
    """409: Duplicate value in a unique index"""

    QUERY_STOPPED = "query_stopped"
    """410: Query stopped"""

    PRECONDITION_FAILED = "precondition_failed"
    """412: Precondition failed"""

    BODY_TOO_LARGE = "body_too_large"
    """413: Body too large"""

    TOO_MANY_ITEMS = "too_many_items"
    """413: Too many items"""

    TRANSACTION_TOO_LARGE = "transaction_too_large"
    """413: Transaction too large"""

    DOCUMENT_TOO_LARGE = "document_too_large"
    """413: Document too large"""

    BATCH_RESPONSE_LIMIT = "batch_response_limit"
    """413: Response too large"""

    URI_TOO_LONG = "uri_too_long"
    """414: URI too long"""

    UNSUPPORTED_MEDIA_TYPE = "unsupported_media_type"
    """415: Unsupported media type"""

    CONTENT_ENCODING_UNSUPPORTED = "content_encoding_unsupported"
    """415: Content encoding not supported"""

    WRONG_SHARD = "wrong_shard"
    """421: Wrong shard"""

    IDEMPOTENCY_KEY_REUSED = "idempotency_key_reused"
    """422: Idempotency key reused"""

    SCHEMA_VIOLATION = "schema_violation"
    """422: Document violates the schema"""

    TOO_MANY_REQUESTS = "too_many_requests"
    """429: Too many requests"""

    TOO_MANY_CONNECTIONS = "too_many_connections"
    """429: Too many connections"""

    RATE_LIMITED = "rate_limited"
    """429: Rate limited"""

    HEADERS_TOO_LARGE = "headers_too_large"
    """431: Headers too large"""

    INTERNAL = "internal"
    """500: Internal error"""

    DATA_DAMAGED = "data_damaged"
    """503: Data damaged"""

    NOT_READY = "not_ready"
    """503: Not ready"""

    NAMESPACE_CONVERTING = "namespace_converting"
    """503: Namespace is being converted"""

    SHUTTING_DOWN = "shutting_down"
    """503: Shutting down"""

    NO_LEADER = "no_leader"
    """503: No leader"""

    NODE_UNREACHABLE = "node_unreachable"
    """503: Node unreachable"""

    LAG_EXCEEDED = "lag_exceeded"
    """503: No replica is fresh enough"""

    SESSION_NOT_REACHED = "session_not_reached"
    """503: Session not reached"""

    SNAPSHOT_LOST = "snapshot_lost"
    """503: Snapshot lost"""

    STALE_EPOCH = "stale_epoch"
    """503: Stale topology epoch"""

    SCHEMA_CHANGED = "schema_changed"
    """503: Schema has just changed"""

    LOCK_TIMEOUT = "lock_timeout"
    """503: Lock timeout"""

    METADATA_OUTDATED = "metadata_outdated"
    """503: Metadata store is outdated"""

    OIDC_UNAVAILABLE = "oidc_unavailable"
    """503: OIDC provider unavailable"""

    METADATA_UNAVAILABLE = "metadata_unavailable"
    """503: Metadata unavailable"""

    OUTCOME_UNKNOWN = "outcome_unknown"
    """504: Outcome unknown"""

    DISK_FULL = "disk_full"
    """507: Disk full"""

    QUOTA_EXCEEDED = "quota_exceeded"
    """507: Quota exceeded"""


@dataclass(frozen=True, slots=True)
class ErrorInfo:
    """What is known of a code. `item_only`: it occurs only inside the items of a batch answer."""

    code: ErrorCode
    status: int
    title: str
    meaning: str
    cause: str
    remedy: str
    retryable: Literal["yes", "no", "with_key"]
    item_only: bool = False


ERRORS: Final[dict[ErrorCode, ErrorInfo]] = {
    ErrorCode.BAD_REQUEST: ErrorInfo(
        code=ErrorCode.BAD_REQUEST,
        status=400,
        title="Bad request",
        meaning="The request is not valid HTTP.",
        cause="A malformed request line or header, both Transfer-Encoding and Content-Length, a path with NUL bytes or broken percent-encoding.",
        remedy="Fix the client or proxy. The server closes the connection after this response.",
        retryable="no",
    ),
    ErrorCode.INVALID_URN: ErrorInfo(
        code=ErrorCode.INVALID_URN,
        status=400,
        title="Invalid URN",
        meaning="The string is not a ThemisDB URN. `position` is the offset of the first invalid character.",
        cause="An unknown model, a name with a character outside the grammar, a uuid of the wrong length, the nil uuid, or a URN percent-encoded twice.",
        remedy="Build URNs with the SDK's Urn type; the form is urn:themis:{model}:{namespace}:{collection}:{uuid}.",
        retryable="no",
    ),
    ErrorCode.INVALID_NAME: ErrorInfo(
        code=ErrorCode.INVALID_NAME,
        status=400,
        title="Invalid name",
        meaning="The string is not a valid entity name, or does not map to the uuid in the URN.",
        cause="A slash or a control character, more than 254 bytes, or a mistyped uuid.",
        remedy="Correct the name. The SDKs check names before they send them.",
        retryable="no",
    ),
    ErrorCode.INVALID_JSON: ErrorInfo(
        code=ErrorCode.INVALID_JSON,
        status=400,
        title="Invalid JSON",
        meaning="The body is not JSON (RFC 8259) in UTF-8. `position` is the byte offset where parsing stopped.",
        cause="A truncated body, a trailing comma, NaN or Infinity, a lone surrogate, a byte that is not UTF-8, or an empty body.",
        remedy="Serialize with a JSON library, with allow_nan or its equivalent disabled.",
        retryable="no",
    ),
    ErrorCode.INVALID_BODY: ErrorInfo(
        code=ErrorCode.INVALID_BODY,
        status=400,
        title="Invalid body",
        meaning="The body is JSON, but does not match the operation's schema. `pointer` locates the problem (RFC 6901).",
        cause="A missing or unknown member, a value of the wrong type or outside its limits, both `urns` and `items` in one batch delete.",
        remedy="Compare the body with the operation's request schema.",
        retryable="no",
    ),
    ErrorCode.INVALID_PARAMETER: ErrorInfo(
        code=ErrorCode.INVALID_PARAMETER,
        status=400,
        title="Invalid parameter",
        meaning="A path or query parameter has a value outside its type, range or set. `parameter` names it.",
        cause="limit=0, consistency=strict, a parameter given twice, or one that the operation does not know.",
        remedy="Correct the parameter; `allowed` lists the values where there is a closed set.",
        retryable="no",
    ),
    ErrorCode.INVALID_HEADER: ErrorInfo(
        code=ErrorCode.INVALID_HEADER,
        status=400,
        title="Invalid header",
        meaning="A request header has an invalid value. `parameter` names the header.",
        cause="An If-Match that is not a list of quoted versions, a weak tag in If-Match, an Idempotency-Key of more than 255 characters or with invisible ones.",
        remedy="Send the ETag exactly as it was received, quotes included.",
        retryable="no",
    ),
    ErrorCode.INVALID_CURSOR: ErrorInfo(
        code=ErrorCode.INVALID_CURSOR,
        status=400,
        title="Invalid cursor",
        meaning="The cursor was not issued by this cluster for this listing, or was altered.",
        cause="A cursor used with another collection or other parameters, truncated in transit, or made up.",
        remedy="Restart the listing without a cursor. Listing cursors never expire.",
        retryable="no",
    ),
    ErrorCode.INVALID_POSITION: ErrorInfo(
        code=ErrorCode.INVALID_POSITION,
        status=400,
        title="Invalid position",
        meaning="The text is not a position in this collection's change feed.",
        cause="A position of another collection, or one that was truncated or altered.",
        remedy="Pass a position exactly as this feed returned it, or `start` or `now`.",
        retryable="no",
    ),
    ErrorCode.DOCUMENT_NOT_OBJECT: ErrorInfo(
        code=ErrorCode.DOCUMENT_NOT_OBJECT,
        status=400,
        title="Document is not an object",
        meaning="A document or a merge patch must be a JSON object at its top level.",
        cause="An array, a string, a number or null was sent as the document.",
        remedy='Wrap the value: {"value": [1, 2, 3]}.',
        retryable="no",
    ),
    ErrorCode.RESERVED_ATTRIBUTE: ErrorInfo(
        code=ErrorCode.RESERVED_ATTRIBUTE,
        status=400,
        title="Reserved attribute",
        meaning="The top-level names `_key`, `_id` and `_rev` are reserved and cannot be stored. `pointer` names the one found.",
        cause="A document from a query or another database was written back unchanged.",
        remedy="Drop these members before writing; the key is in the URN and the revision in the ETag.",
        retryable="no",
    ),
    ErrorCode.INTEGER_OUT_OF_RANGE: ErrorInfo(
        code=ErrorCode.INTEGER_OUT_OF_RANGE,
        status=400,
        title="Integer out of range",
        meaning="An integer in the document fits neither int64 nor uint64 (-2^63 .. 2^64-1) and would lose digits.",
        cause="A large identifier or a big decimal sent as a JSON number.",
        remedy="Send it as a string.",
        retryable="no",
    ),
    ErrorCode.JSON_TOO_DEEP: ErrorInfo(
        code=ErrorCode.JSON_TOO_DEEP,
        status=400,
        title="JSON nested too deeply",
        meaning="Objects and arrays are nested deeper than `limit` levels (64 by default).",
        cause="A serialised tree or linked list, or an attack on the parser.",
        remedy="Flatten the document, or store the tree as a graph.",
        retryable="no",
    ),
    ErrorCode.DUPLICATE_KEY: ErrorInfo(
        code=ErrorCode.DUPLICATE_KEY,
        status=400,
        title="Duplicate key",
        meaning="An object has the same member twice, and the server runs with limits.strict_json.",
        cause="A hand-written serialiser. Outside strict mode the last member wins, as in most parsers.",
        remedy="Send each member once.",
        retryable="no",
    ),
    ErrorCode.UNREADABLE_POINTS: ErrorInfo(
        code=ErrorCode.UNREADABLE_POINTS,
        status=400,
        title="Unreadable points",
        meaning="Some points could not be parsed or stored; `detail` says which and why. The rest of the request was written.",
        cause="Invalid line protocol, a measurement that is not a valid collection name, a field that changes from number to string, an invalid Prometheus message, a native histogram, or a point older than the collection's retention.",
        remedy="Correct the points; retrying them unchanged fails again.",
        retryable="no",
    ),
    ErrorCode.QUERY_SYNTAX: ErrorInfo(
        code=ErrorCode.QUERY_SYNTAX,
        status=400,
        title="Query syntax error",
        meaning="The query cannot be parsed. `line` and `column` locate the error, and `error_num` is the AQL error number.",
        cause="A misspelled keyword, a missing bracket or quote, `=` instead of `==`, or an empty query.",
        remedy="Correct the query at that position.",
        retryable="no",
    ),
    ErrorCode.QUERY_INVALID: ErrorInfo(
        code=ErrorCode.QUERY_INVALID,
        status=400,
        title="Invalid query",
        meaning="The query parses but is semantically invalid. `line` and `column` locate the error, and `error_num` is the AQL error number.",
        cause="An unknown variable or function, a wrong number of arguments, or a missing or unused bind parameter.",
        remedy="Correct the query or its parameters.",
        retryable="no",
    ),
    ErrorCode.QUERY_UNSUPPORTED: ErrorInfo(
        code=ErrorCode.QUERY_UNSUPPORTED,
        status=400,
        title="Not supported",
        meaning="The query uses an AQL feature that this server does not support. `detail` names it.",
        cause="A view, or a function that needs an unsupported index type.",
        remedy="Rewrite the query; the AQL reference lists the supported features.",
        retryable="no",
    ),
    ErrorCode.QUERY_FAILED: ErrorInfo(
        code=ErrorCode.QUERY_FAILED,
        status=400,
        title="Query failed",
        meaning="The query failed during execution. `writes_executed` counts the documents already written, if any.",
        cause="FAIL or ASSERT, a FOR over a non-array, an invalid value in a query that writes, a warning with `fail_on_warning`, or a temporary failure after some writes.",
        remedy="Correct the query, or guard it against such data.",
        retryable="no",
    ),
    ErrorCode.QUERY_LIMIT: ErrorInfo(
        code=ErrorCode.QUERY_LIMIT,
        status=400,
        title="Query limit exceeded",
        meaning="The query exceeded a time, memory or length limit. `detail` names the limit and `limit` is its value.",
        cause="Sorting or grouping very many documents without a FILTER, a subquery per row over many rows, or a runaway regular expression.",
        remedy="Process less data per query, or raise `options.max_runtime_ms`, `options.memory_limit` or the setting that the error names.",
        retryable="no",
    ),
    ErrorCode.UNAUTHENTICATED: ErrorInfo(
        code=ErrorCode.UNAUTHENTICATED,
        status=401,
        title="Not authenticated",
        meaning="The request has no valid credentials, and the cluster enforces access control or the caller is not the user of a node on loopback.",
        cause="No token, one that has expired or was revoked, or a client certificate whose name is not that of a user.",
        remedy="Set THEMIS_TOKEN, or send the token in the Authorization header. Log in again if a session has ended.",
        retryable="no",
    ),
    ErrorCode.LOGIN_FAILED: ErrorInfo(
        code=ErrorCode.LOGIN_FAILED,
        status=401,
        title="Login failed",
        meaning="The user name or the password is wrong, or the code of an OIDC login is not accepted.",
        cause="A typo, a removed user, or a user without a password.",
        remedy="Try again, or have an admin set the password with `themis-admin user passwd`.",
        retryable="no",
    ),
    ErrorCode.FORBIDDEN: ErrorInfo(
        code=ErrorCode.FORBIDDEN,
        status=403,
        title="Forbidden",
        meaning="The caller lacks the role that the request needs.",
        cause="A missing or revoked grant, or a token that is limited to reading or to other namespaces.",
        remedy="Ask an admin for the role; `themis-admin whoami` shows what you have.",
        retryable="no",
    ),
    ErrorCode.PASSWORD_CHANGE_REQUIRED: ErrorInfo(
        code=ErrorCode.PASSWORD_CHANGE_REQUIRED,
        status=403,
        title="Password must be changed",
        meaning="The password is right, but it is a one-time password. No session was opened.",
        cause="The first login of `admin` in a new cluster, or after `themis-server reset-admin`.",
        remedy="Log in again with a different `new_password`; `themis-admin login` asks for one.",
        retryable="no",
    ),
    ErrorCode.JOIN_TOKEN_INVALID: ErrorInfo(
        code=ErrorCode.JOIN_TOKEN_INVALID,
        status=403,
        title="Join token not valid",
        meaning="The join token is not valid for this cluster. The node was not admitted.",
        cause="An expired or revoked token, another cluster's token, or a truncated token file.",
        remedy="Create a new token with `themis-admin join-token create` and restart the node with it.",
        retryable="no",
    ),
    ErrorCode.NODE_REMOVED: ErrorInfo(
        code=ErrorCode.NODE_REMOVED,
        status=403,
        title="Node was removed",
        meaning="The node with this data directory was removed from the cluster and cannot rejoin.",
        cause="A node that was removed while it was down has been restarted.",
        remedy="To reuse the machine, start it with an empty data directory and a join token.",
        retryable="no",
    ),
    ErrorCode.ROUTE_NOT_FOUND: ErrorInfo(
        code=ErrorCode.ROUTE_NOT_FOUND,
        status=404,
        title="Route not found",
        meaning="No operation has this path.",
        cause="A typo, a URN whose reserved characters were not percent-encoded, or an operation of a newer server.",
        remedy="Compare the path with /openapi.json of this server.",
        retryable="no",
    ),
    ErrorCode.ENTITY_NOT_FOUND: ErrorInfo(
        code=ErrorCode.ENTITY_NOT_FOUND,
        status=404,
        title="Entity not found",
        meaning="No entity has this URN.",
        cause="It was never written, or it was deleted.",
        remedy="None, if absence is expected; the SDKs return an empty value.",
        retryable="no",
    ),
    ErrorCode.NAMESPACE_NOT_FOUND: ErrorInfo(
        code=ErrorCode.NAMESPACE_NOT_FOUND,
        status=404,
        title="Namespace not found",
        meaning="There is no namespace of this name.",
        cause="It was never created or was dropped, and catalog.auto_create_namespaces is off.",
        remedy="Create it with createNamespace.",
        retryable="no",
    ),
    ErrorCode.COLLECTION_NOT_FOUND: ErrorInfo(
        code=ErrorCode.COLLECTION_NOT_FOUND,
        status=404,
        title="Collection not found",
        meaning="There is no collection of this name in the namespace.",
        cause="It was never created or was dropped, and automatic creation is disabled for the namespace or the server.",
        remedy="Create it with createCollection, or enable auto_create_collections.",
        retryable="no",
    ),
    ErrorCode.UNKNOWN_COLLECTION: ErrorInfo(
        code=ErrorCode.UNKNOWN_COLLECTION,
        status=404,
        title="Unknown collection",
        meaning="A managed namespace has no collection of this name. Unlike `collection_not_found`, it never stands for an empty collection.",
        cause="The name is misspelled, the collection was dropped, or the migration that declares it has not run.",
        remedy="Correct the name, or declare the collection in a schema file or with createCollection.",
        retryable="no",
    ),
    ErrorCode.INDEX_NOT_FOUND: ErrorInfo(
        code=ErrorCode.INDEX_NOT_FOUND,
        status=404,
        title="Index not found",
        meaning="The collection has no index of this name.",
        cause="It was never created, or was dropped.",
        remedy="Check the name with listIndexes.",
        retryable="no",
    ),
    ErrorCode.SCHEMA_NOT_FOUND: ErrorInfo(
        code=ErrorCode.SCHEMA_NOT_FOUND,
        status=404,
        title="Schema not found",
        meaning="The collection has no schema.",
        cause="No schema was set, or it was dropped.",
        remedy="None, if the collection should be schemaless; otherwise call setSchema.",
        retryable="no",
    ),
    ErrorCode.NODE_NOT_FOUND: ErrorInfo(
        code=ErrorCode.NODE_NOT_FOUND,
        status=404,
        title="Node not found",
        meaning="The cluster has no node of this id.",
        cause="A typo, or a node that was removed.",
        remedy="Compare with adminNodes (`themis-admin nodes`).",
        retryable="no",
    ),
    ErrorCode.SHARD_NOT_FOUND: ErrorInfo(
        code=ErrorCode.SHARD_NOT_FOUND,
        status=404,
        title="Shard not found",
        meaning="The topology has no shard of this id.",
        cause="A typo, or `metadata` on a cluster whose metadata is in etcd.",
        remedy="Compare with adminShards (`themis-admin shards`).",
        retryable="no",
    ),
    ErrorCode.JOIN_TOKEN_NOT_FOUND: ErrorInfo(
        code=ErrorCode.JOIN_TOKEN_NOT_FOUND,
        status=404,
        title="Join token not found",
        meaning="No join token has this id.",
        cause="It expired or was revoked, or the token itself was given instead of its id.",
        remedy="None, if it was to be revoked; adminJoinTokens lists the valid tokens.",
        retryable="no",
    ),
    ErrorCode.USER_NOT_FOUND: ErrorInfo(
        code=ErrorCode.USER_NOT_FOUND,
        status=404,
        title="User not found",
        meaning="There is no user of this name.",
        cause="A typo, or the user was removed.",
        remedy="List the users with `themis-admin user list`.",
        retryable="no",
    ),
    ErrorCode.GRANT_NOT_FOUND: ErrorInfo(
        code=ErrorCode.GRANT_NOT_FOUND,
        status=404,
        title="Grant not found",
        meaning="The user has no grant of exactly this role in this namespace.",
        cause="It was revoked already, or the user holds the role through a higher one or through `*`.",
        remedy="List the grants with `themis-admin grants`, and revoke the one that is there.",
        retryable="no",
    ),
    ErrorCode.ROLE_NOT_FOUND: ErrorInfo(
        code=ErrorCode.ROLE_NOT_FOUND,
        status=404,
        title="Role not found",
        meaning="The namespace has no role of this name.",
        cause="It is misspelled, was removed, or belongs to another namespace.",
        remedy="List the roles with `themis-admin role list`, or create it with `themis-admin role set`.",
        retryable="no",
    ),
    ErrorCode.TOKEN_NOT_FOUND: ErrorInfo(
        code=ErrorCode.TOKEN_NOT_FOUND,
        status=404,
        title="Token not found",
        meaning="The caller manages no valid session or API token with this id.",
        cause="It has expired, was revoked, or is another user's.",
        remedy="List the tokens with `themis-admin token list`.",
        retryable="no",
    ),
    ErrorCode.GRAPH_NOT_FOUND: ErrorInfo(
        code=ErrorCode.GRAPH_NOT_FOUND,
        status=404,
        title="Graph not found",
        meaning="There is no graph of this name in the namespace.",
        cause="It was never created or has been dropped, or its name is misspelt.",
        remedy="Create it, or check the name with listGraphs.",
        retryable="no",
    ),
    ErrorCode.DOWNSAMPLING_RULE_NOT_FOUND: ErrorInfo(
        code=ErrorCode.DOWNSAMPLING_RULE_NOT_FOUND,
        status=404,
        title="Downsampling rule not found",
        meaning="No downsampling rule writes to this collection.",
        cause="The rule or its target has been dropped, or the name is that of the source.",
        remedy="Name the target of the rule, as listDownsamplingRules shows it.",
        retryable="no",
    ),
    ErrorCode.DOWNSAMPLING_RULE_EXISTS: ErrorInfo(
        code=ErrorCode.DOWNSAMPLING_RULE_EXISTS,
        status=409,
        title="Downsampling rule exists",
        meaning="A different downsampling rule already writes to this collection.",
        cause="Two rules would overwrite each other's windows.",
        remedy="Choose another target, or drop that rule first.",
        retryable="no",
    ),
    ErrorCode.SAVED_QUERY_NOT_FOUND: ErrorInfo(
        code=ErrorCode.SAVED_QUERY_NOT_FOUND,
        status=404,
        title="Saved query not found",
        meaning="There is no saved query of this name in the namespace.",
        cause="It was never saved or has been dropped, or its name is misspelt.",
        remedy="Save it, or check the name with listSavedQueries.",
        retryable="no",
    ),
    ErrorCode.SAVED_QUERY_LIMIT: ErrorInfo(
        code=ErrorCode.SAVED_QUERY_LIMIT,
        status=409,
        title="Too many saved queries",
        meaning="The namespace has reached its limit of saved queries.",
        cause="A namespace holds at most 1,000.",
        remedy="Drop some with dropSavedQuery.",
        retryable="no",
    ),
    ErrorCode.CURSOR_NOT_FOUND: ErrorInfo(
        code=ErrorCode.CURSOR_NOT_FOUND,
        status=404,
        title="Cursor not found",
        meaning="The cursor does not exist or has expired.",
        cause="It was exhausted, closed or idle for too long, or its node restarted.",
        remedy="Run the query again.",
        retryable="no",
    ),
    ErrorCode.QUERY_NOT_FOUND: ErrorInfo(
        code=ErrorCode.QUERY_NOT_FOUND,
        status=404,
        title="Query not found",
        meaning="There is no detached query with this id.",
        cause="Its status has expired, or it belongs to another user.",
        remedy="Check the id with listDetachedQueries.",
        retryable="no",
    ),
    ErrorCode.QUERY_ROWS_UNAVAILABLE: ErrorInfo(
        code=ErrorCode.QUERY_ROWS_UNAVAILABLE,
        status=409,
        title="Query rows unavailable",
        meaning="The detached query has no rows to return.",
        cause="It has not succeeded, its rows have expired, or its node restarted.",
        remedy="Check its status with getDetachedQuery.",
        retryable="no",
    ),
    ErrorCode.EXPORT_NOT_FOUND: ErrorInfo(
        code=ErrorCode.EXPORT_NOT_FOUND,
        status=404,
        title="Export not found",
        meaning="The export URL does not exist or has expired.",
        cause="It was already downloaded, expired unused or belongs to another node, or the node restarted.",
        remedy="Create a new export with createExport and fetch its `url`.",
        retryable="no",
    ),
    ErrorCode.IMPORT_NOT_FOUND: ErrorInfo(
        code=ErrorCode.IMPORT_NOT_FOUND,
        status=404,
        title="Import not found",
        meaning="The import does not exist or has expired.",
        cause="It was deleted, was idle for too long, finished and was evicted, or its node restarted.",
        remedy="Import the file again; rows already stored are not duplicated.",
        retryable="no",
    ),
    ErrorCode.METHOD_NOT_ALLOWED: ErrorInfo(
        code=ErrorCode.METHOD_NOT_ALLOWED,
        status=405,
        title="Method not allowed",
        meaning="The path does not support this method. `allowed` and the Allow header list the supported ones.",
        cause="POST instead of PUT, or a method that no operation uses.",
        remedy="Use one of the allowed methods.",
        retryable="no",
    ),
    ErrorCode.REQUEST_TIMEOUT: ErrorInfo(
        code=ErrorCode.REQUEST_TIMEOUT,
        status=408,
        title="Request timed out",
        meaning="The request was not received completely in time and was not executed.",
        cause="A slow or stalled sender, a broken network, a body shorter than its Content-Length.",
        remedy="Retry on a new connection; the server closes this one.",
        retryable="yes",
    ),
    ErrorCode.NAMESPACE_EXISTS: ErrorInfo(
        code=ErrorCode.NAMESPACE_EXISTS,
        status=409,
        title="Namespace exists",
        meaning="A namespace of this name exists already.",
        cause="It was created before, perhaps by the first write into it.",
        remedy="Use it as it is, or change its options with alterNamespace.",
        retryable="no",
    ),
    ErrorCode.COLLECTION_EXISTS: ErrorInfo(
        code=ErrorCode.COLLECTION_EXISTS,
        status=409,
        title="Collection exists",
        meaning="A collection of this name and this model exists already in the namespace.",
        cause="It was created before, perhaps by the first write into it.",
        remedy="Use it as it is, or change its options with alterCollection.",
        retryable="no",
    ),
    ErrorCode.USER_EXISTS: ErrorInfo(
        code=ErrorCode.USER_EXISTS,
        status=409,
        title="User exists",
        meaning="A user of this name exists already.",
        cause="It was created before, perhaps by an earlier attempt of this request.",
        remedy="Choose another name, or set the password of the existing user.",
        retryable="no",
    ),
    ErrorCode.ACCESS_LIMIT: ErrorInfo(
        code=ErrorCode.ACCESS_LIMIT,
        status=409,
        title="Too many users, grants or tokens",
        meaning="The cluster has `limit` users, or the user has `limit` grants or API tokens.",
        cause="Old ones were never removed.",
        remedy="Remove some.",
        retryable="no",
    ),
    ErrorCode.ADMIN_REQUIRED: ErrorInfo(
        code=ErrorCode.ADMIN_REQUIRED,
        status=409,
        title="An admin is required",
        meaning="The change would leave an enforcing cluster without an admin of all namespaces who can get in.",
        cause="Enforcing before there is such an admin, or removing the last one or its only credential.",
        remedy="First run `themis-admin grant USER admin --namespace '*'` for a user with a password or a token, or create another token.",
        retryable="no",
    ),
    ErrorCode.BACKUP_NOT_CONFIGURED: ErrorInfo(
        code=ErrorCode.BACKUP_NOT_CONFIGURED,
        status=409,
        title="Backup not configured",
        meaning="The node has no destination for backups.",
        cause="The setting backup.destination is empty.",
        remedy="Set it on every node, or let an admin of all namespaces take a backup with a destination.",
        retryable="no",
    ),
    ErrorCode.BACKUP_KEY_REQUIRED: ErrorInfo(
        code=ErrorCode.BACKUP_KEY_REQUIRED,
        status=409,
        title="Backup key required",
        meaning="The node allows only encrypted backups.",
        cause="The node has a master key or a backup key, and the backup was asked for without a key.",
        remedy="Create a key with `themis-server keys new`, and pass it to `themis-admin backup create` with --backup-key-file.",
        retryable="no",
    ),
    ErrorCode.RESTORE_CONFLICT: ErrorInfo(
        code=ErrorCode.RESTORE_CONFLICT,
        status=409,
        title="Restore conflict",
        meaning="A restore cannot go on with the cluster as it is.",
        cause="A name is taken, a foreign key needs a collection that would be replaced, or a staging collection was changed.",
        remedy="Follow the detail. Usually pass --overwrite, or restore one collection under another name.",
        retryable="no",
    ),
    ErrorCode.INDEX_EXISTS: ErrorInfo(
        code=ErrorCode.INDEX_EXISTS,
        status=409,
        title="Index exists",
        meaning="The collection has an index with this name and a different definition.",
        cause="Indexes cannot be changed.",
        remedy="Choose another name, or drop the existing index first.",
        retryable="no",
    ),
    ErrorCode.INDEX_LIMIT: ErrorInfo(
        code=ErrorCode.INDEX_LIMIT,
        status=409,
        title="Too many indexes",
        meaning="The collection has reached its limit of `limit` indexes.",
        cause="The number is limited because every index slows writes.",
        remedy="Drop an unused index. A compound index also serves queries on its first field.",
        retryable="no",
    ),
    ErrorCode.GRAPH_EXISTS: ErrorInfo(
        code=ErrorCode.GRAPH_EXISTS,
        status=409,
        title="Graph exists",
        meaning="A graph of this name exists already in the namespace.",
        cause="It was created before.",
        remedy="Use it as it is, or drop it first; its collections stay.",
        retryable="no",
    ),
    ErrorCode.COLLECTION_MODEL_MISMATCH: ErrorInfo(
        code=ErrorCode.COLLECTION_MODEL_MISMATCH,
        status=409,
        title="Collection has another model",
        meaning="The collection's model differs from the one in the URN or request; `expected` is its actual model.",
        cause="A collection's name is unique in its namespace across models, and its model is fixed at creation.",
        remedy="Use the model that `expected` names, or another collection.",
        retryable="no",
    ),
    ErrorCode.FOREIGN_KEY_VIOLATION: ErrorInfo(
        code=ErrorCode.FOREIGN_KEY_VIOLATION,
        status=409,
        title="Foreign key violation",
        meaning="The write would leave `child` referring to a `parent` that does not exist. `constraint` is the foreign key, or the graph with integrity. Nothing was written.",
        cause="A reference to a missing document, a value that cannot be a key, or the delete of a parent whose children restrict it.",
        remedy="Write the parent first, or delete its children first; or do both in one transaction.",
        retryable="no",
    ),
    ErrorCode.REQUIRED_BY_CONSTRAINT: ErrorInfo(
        code=ErrorCode.REQUIRED_BY_CONSTRAINT,
        status=409,
        title="Required by a constraint",
        meaning="A foreign key, or a graph with integrity, depends on the collection, index or primary key, or `oidc.grants` on the namespace; `detail` names it. Nothing was changed.",
        cause="Dropping, truncating or renaming a referenced collection, dropping the index of a foreign key, changing a referenced primary key, or dropping a namespace that `oidc.grants` names.",
        remedy="First remove the foreign key from its schema, drop the referring collection or the graph, or edit `oidc.grants`.",
        retryable="no",
    ),
    ErrorCode.NAMESPACE_NOT_EMPTY: ErrorInfo(
        code=ErrorCode.NAMESPACE_NOT_EMPTY,
        status=409,
        title="Namespace is not empty",
        meaning="The namespace still has collections, and force=true was not given.",
        cause="This guards against dropping data by mistake.",
        remedy="Drop its collections first, or repeat the request with force=true.",
        retryable="no",
    ),
    ErrorCode.METADATA_CONFLICT: ErrorInfo(
        code=ErrorCode.METADATA_CONFLICT,
        status=409,
        title="Concurrent change of the catalogue",
        meaning="Other changes kept overtaking this one for 20 seconds.",
        cause="Clients alter the same namespace or collection without a pause.",
        remedy="Retry the request.",
        retryable="yes",
    ),
    ErrorCode.TOPOLOGY_CONFLICT: ErrorInfo(
        code=ErrorCode.TOPOLOGY_CONFLICT,
        status=409,
        title="Concurrent change of the topology",
        meaning="Concurrent topology changes exhausted the server's retries. Nothing was changed.",
        cause="Several operators, or an operator and the cluster's own repairs, change it at once.",
        remedy="Check the topology, and retry if the change is still needed.",
        retryable="yes",
    ),
    ErrorCode.PLACEMENT_REFUSED: ErrorInfo(
        code=ErrorCode.PLACEMENT_REFUSED,
        status=409,
        title="Placement refused",
        meaning="The requested replica placement is not possible; `detail` says why. Nothing was changed.",
        cause="The target already has a replica of the shard, or is leaving, down or a read replica; the source has none; the shard has no leader; or too many replicas were requested.",
        remedy="Choose another node, or add one first; adminShard shows where the replicas are.",
        retryable="no",
    ),
    ErrorCode.REBALANCE_CONFLICT: ErrorInfo(
        code=ErrorCode.REBALANCE_CONFLICT,
        status=409,
        title="Rebalance conflict",
        meaning="The request does not fit the state of the rebalance. Nothing was changed.",
        cause="Another rebalance has not ended, or there is none to pause, resume, cancel or roll back.",
        remedy="Check adminRebalanceStatus (`themis-admin rebalance-status`); wait for the rebalance, or cancel it.",
        retryable="no",
    ),
    ErrorCode.JOB_NOT_FOUND: ErrorInfo(
        code=ErrorCode.JOB_NOT_FOUND,
        status=404,
        title="Job not found",
        meaning="There is no job with this id.",
        cause="The id is wrong, the job belongs to another tenant, or it has ended and its record has expired.",
        remedy="List the jobs (`themis-admin jobs`).",
        retryable="no",
    ),
    ErrorCode.JOB_CONFLICT: ErrorInfo(
        code=ErrorCode.JOB_CONFLICT,
        status=409,
        title="Job conflict",
        meaning="The request does not fit the state of the job. Nothing was changed.",
        cause="The job has ended, or it cannot be paused or canceled at this point.",
        remedy="Follow `detail`, or wait for the job to end.",
        retryable="no",
    ),
    ErrorCode.CONVERSION_CONFLICT: ErrorInfo(
        code=ErrorCode.CONVERSION_CONFLICT,
        status=409,
        title="Conversion conflict",
        meaning="The request does not fit the state of the namespace. Nothing was changed.",
        cause="Another conversion has not ended or is too far to cancel, or a restore or an index build is unfinished.",
        remedy="Check getPlacement (`themis-admin namespace placement`), and wait for what `detail` names.",
        retryable="no",
    ),
    ErrorCode.SCHEMA_CHANGE_CONFLICT: ErrorInfo(
        code=ErrorCode.SCHEMA_CHANGE_CONFLICT,
        status=409,
        title="Schema change conflict",
        meaning="The request does not fit an unfinished schema change, or other work on its collections. Nothing was changed.",
        cause="A schema change holds the collection or graph, or is past the step that was asked for, such as the loading of a staging collection; or a restore or a large delete is unfinished.",
        remedy="Wait for the job that `detail` names, or cancel it.",
        retryable="no",
    ),
    ErrorCode.NODE_IN_USE: ErrorInfo(
        code=ErrorCode.NODE_IN_USE,
        status=409,
        title="Node is in use",
        meaning="The node cannot be drained or removed because it holds data that no other node would have; `detail` says which. Nothing was changed.",
        cause="The node still has replicas and force=true was not given, it is the only node that can hold data, or it has a shard's only voter.",
        remedy="Add a node, drain this one, and remove it when it has no replicas. Use force=true only for a permanently lost node.",
        retryable="no",
    ),
    ErrorCode.TRANSFER_REFUSED: ErrorInfo(
        code=ErrorCode.TRANSFER_REFUSED,
        status=409,
        title="Transfer of the leader refused",
        meaning="Leadership cannot be transferred to this node, or the transfer timed out; `detail` says why. The leader is unchanged unless the shard has since elected another.",
        cause="The node is not a voter of the shard, does not respond or lags too far, or another change of the shard is in progress.",
        remedy="Choose another voter from adminShard, or wait for the change to finish.",
        retryable="no",
    ),
    ErrorCode.DUPLICATE_NODE: ErrorInfo(
        code=ErrorCode.DUPLICATE_NODE,
        status=409,
        title="Node id is taken",
        meaning="Another node with a different data directory has this id.",
        cause="Two machines with the same node.id, or a node that lost its data directory and restarted under its old id.",
        remedy="Give the node another id, or remove a permanently lost predecessor with force=true.",
        retryable="no",
    ),
    ErrorCode.WRONG_CLUSTER: ErrorInfo(
        code=ErrorCode.WRONG_CLUSTER,
        status=409,
        title="Wrong cluster",
        meaning="The connecting node belongs to, or is joining, another cluster.",
        cause="cluster.join or a certificate names a different cluster than node.cluster; or the cluster is encrypted, and the node has no master key.",
        remedy="Correct cluster.join, or issue the node a certificate from this cluster's CA, or give it a master key.",
        retryable="no",
    ),
    ErrorCode.VERSION_UNSUPPORTED: ErrorInfo(
        code=ErrorCode.VERSION_UNSUPPORTED,
        status=409,
        title="Version not supported",
        meaning="The two nodes have no version of the peer protocol, or of the formats on disk, in common.",
        cause="A node more than one release older or newer than the cluster.",
        remedy="Bring the node to the release of the cluster; upgrade a cluster one release at a time.",
        retryable="no",
    ),
    ErrorCode.IMPORT_CONFLICT: ErrorInfo(
        code=ErrorCode.IMPORT_CONFLICT,
        status=409,
        title="Import conflict",
        meaning="The import's state does not allow this operation.",
        cause="File parts are missing, the rows are being loaded, or a part of a complete file was resent with different bytes.",
        remedy="Upload the missing parts, or wait for or cancel the import. Create a new import for another file.",
        retryable="no",
    ),
    ErrorCode.IMPORT_LIMIT: ErrorInfo(
        code=ErrorCode.IMPORT_LIMIT,
        status=409,
        title="Import limit exceeded",
        meaning="The node cannot accept this file.",
        cause="The file is too large, the node has too many imports, or its disk is too full.",
        remedy="Compress the file, delete other imports, or use `themis import`, which has no such limits.",
        retryable="no",
    ),
    ErrorCode.QUERY_CONFLICT: ErrorInfo(
        code=ErrorCode.QUERY_CONFLICT,
        status=409,
        title="Query conflict",
        meaning="A document that the query writes already exists, or was changed concurrently and the query could not be re-evaluated.",
        cause="INSERT with an existing key, a stale `_rev`, or concurrent writes that outlasted the query's time limit or invalidated its earlier writes.",
        remedy="Use UPSERT or `overwriteMode`. Retry if `writes_executed` is absent; otherwise those writes remain.",
        retryable="no",
    ),
    ErrorCode.CHANGE_FEED_UNAVAILABLE: ErrorInfo(
        code=ErrorCode.CHANGE_FEED_UNAVAILABLE,
        status=409,
        title="Change feed unavailable",
        meaning="The collection has no change feed.",
        cause="Its option `change_feed` is false, it holds time series, or it lacks `change_images` in a feed of several collections.",
        remedy="Set the option to true. Query the points of time series by time.",
        retryable="no",
    ),
    ErrorCode.HISTORY_UNAVAILABLE: ErrorInfo(
        code=ErrorCode.HISTORY_UNAVAILABLE,
        status=410,
        title="History unavailable",
        meaning="The history lacks some of the changes that the request needs, so nothing was changed.",
        cause="They are older than `history.retention_s` or were trimmed for space, the collection has no history or was loaded in bulk, or its drop is not retained.",
        remedy="Restore a backup. To drop what cannot be retained, leave out `undoable`.",
        retryable="no",
    ),
    ErrorCode.POSITION_EXPIRED: ErrorInfo(
        code=ErrorCode.POSITION_EXPIRED,
        status=410,
        title="Position expired",
        meaning="The change feed cannot continue from this position without a gap.",
        cause="The position is older than `storage.change_feed_retention_s`, the collection was dropped and created again, `change_images` was turned off, or a recovery lost writes.",
        remedy="Discard what was built from the feed, and read it again with `since=start`.",
        retryable="no",
    ),
    ErrorCode.TRANSACTION_CONFLICT: ErrorInfo(
        code=ErrorCode.TRANSACTION_CONFLICT,
        status=409,
        title="Transaction conflict",
        meaning="An entity does not have the version that the transaction expects. `urn` names it, and `version` is its current version, or null if there is no entity. Without `urn`, the data of one of its queries has changed. Nothing was written.",
        cause="Another client changed the data after the transaction read it.",
        remedy="Run the whole transaction again, reads included, with a new Idempotency-Key. `run_transaction` in the SDKs does so.",
        retryable="no",
    ),
    ErrorCode.WRITE_SET_UNKNOWN: ErrorInfo(
        code=ErrorCode.WRITE_SET_UNKNOWN,
        status=409,
        title="Write set not cached",
        meaning="This node lacks the earlier writes that a statement of a transaction refers to. The statement did not run.",
        cause="Another node served the previous statement, a response was lost, the node needed the memory, or a collection was altered.",
        remedy="Send the statement again without `write_set`, and with all writes in `operations`. The SDKs do so.",
        retryable="no",
    ),
    ErrorCode.WRITE_UNDONE: ErrorInfo(
        code=ErrorCode.WRITE_UNDONE,
        status=409,
        title="Write was taken back",
        meaning="The write with this Idempotency-Key was applied, but an undo or a revert has taken back all or some of it. It was not applied again.",
        cause="A message was delivered again after an admin took back its write. If the history is too short to tell, it may only have been taken back.",
        remedy="Read the data. Drop the request if the undo was meant for it, and otherwise send it with a new key.",
        retryable="no",
    ),
    ErrorCode.UNIQUE_VIOLATION: ErrorInfo(
        code=ErrorCode.UNIQUE_VIOLATION,
        status=409,
        title="Duplicate value in a unique index",
        meaning="Another document has the same `values` in the `fields` of the unique `index`; `existing_key` is its key. Nothing was written.",
        cause="The value is taken. Unless the index is sparse, null or a missing field is a value too. A failed build reports its first duplicate this way.",
        remedy="Use another value, or change or delete the other document, in the same transaction if need be.",
        retryable="no",
    ),
    ErrorCode.QUERY_STOPPED: ErrorInfo(
        code=ErrorCode.QUERY_STOPPED,
        status=410,
        title="Query stopped",
        meaning="The query was cancelled.",
        cause="DELETE /query/running/{query_id}, or the node was shut down.",
        remedy="Run it again if needed.",
        retryable="no",
    ),
    ErrorCode.PRECONDITION_FAILED: ErrorInfo(
        code=ErrorCode.PRECONDITION_FAILED,
        status=412,
        title="Precondition failed",
        meaning="If-Match or If-None-Match failed when the write was applied, or If-Match failed on a read. `version` is the current version, or null if there is no entity.",
        cause="The entity was changed since it was read, or it exists and must not.",
        remedy="Reread the entity and write with the new version.",
        retryable="no",
    ),
    ErrorCode.BODY_TOO_LARGE: ErrorInfo(
        code=ErrorCode.BODY_TOO_LARGE,
        status=413,
        title="Body too large",
        meaning="The body is larger than `limit` bytes. The server stopped reading it and closes the connection.",
        cause="A document over 1 MiB, a batch over 8 MiB, or a query with over 16 MiB of parameters (the defaults).",
        remedy="Split the batch or the parameters; move large content out of the document.",
        retryable="no",
    ),
    ErrorCode.TOO_MANY_ITEMS: ErrorInfo(
        code=ErrorCode.TOO_MANY_ITEMS,
        status=413,
        title="Too many items",
        meaning="The batch has more than `limit` items (10,000 by default). None was executed.",
        cause="A batch that was not split.",
        remedy="Split it; the SDKs do so automatically.",
        retryable="no",
    ),
    ErrorCode.TRANSACTION_TOO_LARGE: ErrorInfo(
        code=ErrorCode.TRANSACTION_TOO_LARGE,
        status=413,
        title="Transaction too large",
        meaning="The transaction exceeds `limit`, which is 10,000 writes, 10,000 checks, or 8 MiB of documents (limits.batch_bytes_max); for a statement or a delete by itself, 1,000,000 documents or 512 MiB. Nothing was written.",
        cause="Too much work in one transaction. Writes that constraints add, such as cascading deletes, count too.",
        remedy="Split the work into several transactions. Delete a parent with many children outside a transaction. Give a larger statement a `LIMIT`, or the option `in_batches` if its writes are independent.",
        retryable="no",
    ),
    ErrorCode.DOCUMENT_TOO_LARGE: ErrorInfo(
        code=ErrorCode.DOCUMENT_TOO_LARGE,
        status=413,
        title="Document too large",
        meaning="The document, or the document that a merge patch would result in, is larger than `limit` bytes.",
        cause="Growth by patches, or one large document within an otherwise acceptable batch.",
        remedy="Split the document into several entities.",
        retryable="no",
    ),
    ErrorCode.BATCH_RESPONSE_LIMIT: ErrorInfo(
        code=ErrorCode.BATCH_RESPONSE_LIMIT,
        status=413,
        title="Response too large",
        meaning="The response reached its size limit (32 MiB by default) before this item, which was not read.",
        cause="Many large documents in one request.",
        remedy="Request the affected items in another batch.",
        retryable="yes",
        item_only=True,
    ),
    ErrorCode.URI_TOO_LONG: ErrorInfo(
        code=ErrorCode.URI_TOO_LONG,
        status=414,
        title="URI too long",
        meaning="The request target is longer than `limit` bytes.",
        cause="A cursor or parameter that was appended repeatedly.",
        remedy="Correct the client.",
        retryable="no",
    ),
    ErrorCode.UNSUPPORTED_MEDIA_TYPE: ErrorInfo(
        code=ErrorCode.UNSUPPORTED_MEDIA_TYPE,
        status=415,
        title="Unsupported media type",
        meaning="The operation does not accept this Content-Type; `allowed` lists the accepted ones.",
        cause="A form encoding, text/plain, no Content-Type at all, or a charset other than UTF-8.",
        remedy="Send Content-Type: application/json.",
        retryable="no",
    ),
    ErrorCode.CONTENT_ENCODING_UNSUPPORTED: ErrorInfo(
        code=ErrorCode.CONTENT_ENCODING_UNSUPPORTED,
        status=415,
        title="Content encoding not supported",
        meaning="Request bodies must not be compressed.",
        cause="A client or proxy that compresses bodies automatically.",
        remedy="Send the body uncompressed, without Content-Encoding.",
        retryable="no",
    ),
    ErrorCode.WRONG_SHARD: ErrorInfo(
        code=ErrorCode.WRONG_SHARD,
        status=421,
        title="Wrong shard",
        meaning="The node does not own the key and may not forward the request again. `owner` is the endpoint to use, according to topology `epoch`.",
        cause="The sender routed by an older topology than the node's.",
        remedy="Resend the request to `owner` at once, then refresh the topology, as the SDKs do.",
        retryable="yes",
    ),
    ErrorCode.IDEMPOTENCY_KEY_REUSED: ErrorInfo(
        code=ErrorCode.IDEMPOTENCY_KEY_REUSED,
        status=422,
        title="Idempotency key reused",
        meaning="The Idempotency-Key was already used for a different request.",
        cause="A key that is constant or drawn from too small a set.",
        remedy="Use a new random key for each logical write, and reuse it only for identical retries.",
        retryable="no",
    ),
    ErrorCode.SCHEMA_VIOLATION: ErrorInfo(
        code=ErrorCode.SCHEMA_VIOLATION,
        status=422,
        title="Document violates the schema",
        meaning="The document violates its collection's schema, or does not fit its vector index or its writer schema; `violations` lists every problem. Nothing was written.",
        cause="A missing or misspelled attribute, a value of the wrong type or out of range, a failed check constraint, a key that does not match the primary key, a vector of another length, or a typed put whose array elements cannot be paired with the stored ones.",
        remedy="Correct the document; getSchema returns the schema.",
        retryable="no",
    ),
    ErrorCode.TOO_MANY_REQUESTS: ErrorInfo(
        code=ErrorCode.TOO_MANY_REQUESTS,
        status=429,
        title="Too many requests",
        meaning="A queue of the node or of a shard is full, and the request was not executed. `retry_after_s` says when to retry.",
        cause="More requests than the CPU, the disk or the followers can sustain.",
        remedy="Wait and retry with backoff; write in batches.",
        retryable="yes",
    ),
    ErrorCode.TOO_MANY_CONNECTIONS: ErrorInfo(
        code=ErrorCode.TOO_MANY_CONNECTIONS,
        status=429,
        title="Too many connections",
        meaning="The client's address, or the node, has `limit` connections open already.",
        cause="A client without a connection pool, many clients behind one address, or too few file descriptors on the node.",
        remedy="Reuse connections; raise limits.connections_per_address_max if the address is shared, or the node's limit of open files.",
        retryable="yes",
    ),
    ErrorCode.RATE_LIMITED: ErrorInfo(
        code=ErrorCode.RATE_LIMITED,
        status=429,
        title="Rate limited",
        meaning="The namespace is at its quota of requests per second or of concurrent queries. The request was not executed.",
        cause="A burst of requests, slow queries, or cursors that were left open.",
        remedy="Retry after `retry_after_s`; send batches, close cursors, or ask an operator to raise the quota.",
        retryable="yes",
    ),
    ErrorCode.HEADERS_TOO_LARGE: ErrorInfo(
        code=ErrorCode.HEADERS_TOO_LARGE,
        status=431,
        title="Headers too large",
        meaning="The request has too many header fields, or one that is too long; `limit` is the exceeded limit.",
        cause="Oversized cookies or tokens, or a proxy in a loop.",
        remedy="Send fewer and shorter headers.",
        retryable="no",
    ),
    ErrorCode.INTERNAL: ErrorInfo(
        code=ErrorCode.INTERNAL,
        status=500,
        title="Internal error",
        meaning="The server hit an unexpected condition. This is a bug in ThemisDB.",
        cause="A bug; the node's log has details under the request_id.",
        remedy="Report it with the request_id. A write may or may not have been applied.",
        retryable="no",
    ),
    ErrorCode.DATA_DAMAGED: ErrorInfo(
        code=ErrorCode.DATA_DAMAGED,
        status=503,
        title="Data damaged",
        meaning="The request needs stored data that fails its checksum, and no intact replica could serve it.",
        cause="A failing disk, or a changed file in the data directory.",
        remedy="Retry; the replica is rebuilt from its peers. If it has none, `themis-admin status` says so; restore a backup.",
        retryable="yes",
    ),
    ErrorCode.NOT_READY: ErrorInfo(
        code=ErrorCode.NOT_READY,
        status=503,
        title="Not ready",
        meaning="The node is up, but cannot serve yet.",
        cause="It is replaying its log or has no metadata yet, or the request needs a release that some nodes do not run yet.",
        remedy="Wait for /health/ready, use another node, or finish the cluster upgrade.",
        retryable="yes",
    ),
    ErrorCode.NAMESPACE_CONVERTING: ErrorInfo(
        code=ErrorCode.NAMESPACE_CONVERTING,
        status=503,
        title="Namespace is being converted",
        meaning="The namespace takes no writes or definition changes while its placement changes.",
        cause="An operator has started a conversion. A read gets this only if the conversion finished while it ran.",
        remedy="Retry; getPlacement shows the progress.",
        retryable="yes",
    ),
    ErrorCode.SHUTTING_DOWN: ErrorInfo(
        code=ErrorCode.SHUTTING_DOWN,
        status=503,
        title="Shutting down",
        meaning="The node is finishing accepted requests and rejects new ones.",
        cause="It received SIGTERM, for an upgrade or a move. Or its site was down, and the standby site may have replaced it.",
        remedy="Use another node, or wait for a single node to restart.",
        retryable="yes",
    ),
    ErrorCode.NO_LEADER: ErrorInfo(
        code=ErrorCode.NO_LEADER,
        status=503,
        title="No leader",
        meaning="The shard currently has no leader. The request was not executed.",
        cause="An election is in progress, or a majority of the replicas is down.",
        remedy="Retry with backoff; an election takes about a second.",
        retryable="yes",
    ),
    ErrorCode.NODE_UNREACHABLE: ErrorInfo(
        code=ErrorCode.NODE_UNREACHABLE,
        status=503,
        title="Node unreachable",
        meaning="A node needed for the request is unreachable. The request was not executed.",
        cause="The node is down or partitioned from the receiving node, and its lease has not expired yet.",
        remedy="Retry with backoff, or use another node; adminNodes shows how long it has been unreachable.",
        retryable="yes",
    ),
    ErrorCode.LAG_EXCEEDED: ErrorInfo(
        code=ErrorCode.LAG_EXCEEDED,
        status=503,
        title="No replica is fresh enough",
        meaning="No reachable replica could confirm a lag of at most `limit` milliseconds; `lag_ms` is the lowest confirmed lag.",
        cause="The leader has just failed, the replicas are partitioned from it, or max_lag_ms is below the network latency.",
        remedy="Retry with backoff, raise max_lag_ms, or read with consistency=eventual.",
        retryable="yes",
    ),
    ErrorCode.SESSION_NOT_REACHED: ErrorInfo(
        code=ErrorCode.SESSION_NOT_REACHED,
        status=503,
        title="Session not reached",
        meaning="No reachable replica caught up with Themis-Session in time.",
        cause="The leader has just failed and the replicas lag, or the token is from another cluster or from before a restore.",
        remedy="Retry with backoff. If it persists, the token is not from this cluster's history; start a new session.",
        retryable="yes",
    ),
    ErrorCode.SNAPSHOT_LOST: ErrorInfo(
        code=ErrorCode.SNAPSHOT_LOST,
        status=503,
        title="Snapshot lost",
        meaning="The snapshot that a request or a cursor was reading no longer exists. Rows already returned belong to it.",
        cause="A node that kept part of the snapshot restarted or is unreachable, or a large transaction was being applied to the collection when the snapshot was taken.",
        remedy="Run the query or the read again, which takes a new snapshot. A cursor cannot continue. A read-only transaction must start over, so there the error is not retryable.",
        retryable="yes",
    ),
    ErrorCode.STALE_EPOCH: ErrorInfo(
        code=ErrorCode.STALE_EPOCH,
        status=503,
        title="Stale topology epoch",
        meaning="The node acted on an outdated topology and the request was not executed. `epoch` is the newer epoch.",
        cause="The node was paused or partitioned while the topology changed.",
        remedy="Retry; the node refreshes its topology at once.",
        retryable="yes",
    ),
    ErrorCode.SCHEMA_CHANGED: ErrorInfo(
        code=ErrorCode.SCHEMA_CHANGED,
        status=503,
        title="Schema has just changed",
        meaning="The document was validated against a replaced schema, or a patch against a replaced version, on every internal retry. Nothing was written.",
        cause="Very many writers of one document, or a node with stale metadata.",
        remedy="Retry.",
        retryable="yes",
    ),
    ErrorCode.LOCK_TIMEOUT: ErrorInfo(
        code=ErrorCode.LOCK_TIMEOUT,
        status=503,
        title="Lock timeout",
        meaning="The request gave up waiting for a transaction that has locked one of its entities. Nothing was written.",
        cause="Heavy contention on a few entities, or a transaction whose home shard has no leader.",
        remedy="Retry. Locks of failed transactions are released automatically.",
        retryable="yes",
    ),
    ErrorCode.METADATA_OUTDATED: ErrorInfo(
        code=ErrorCode.METADATA_OUTDATED,
        status=503,
        title="Metadata store is outdated",
        meaning="The metadata store has an older topology epoch than this node has seen, or a different topology with the same epoch. Topology changes are rejected; data is still served.",
        cause="etcd was restored from an old backup, or the node was pointed at another cluster's store.",
        remedy="Restore the current store, or write the metadata back as docs/operate/etcd.md describes.",
        retryable="no",
    ),
    ErrorCode.OIDC_UNAVAILABLE: ErrorInfo(
        code=ErrorCode.OIDC_UNAVAILABLE,
        status=503,
        title="OIDC provider unavailable",
        meaning="The node could not complete a login at the OpenID Connect provider.",
        cause="The provider is down or unreachable from the node, or the node's `[oidc]` settings do not match it.",
        remedy="Check the provider and the settings, then log in again. Local users are not affected.",
        retryable="no",
    ),
    ErrorCode.METADATA_UNAVAILABLE: ErrorInfo(
        code=ErrorCode.METADATA_UNAVAILABLE,
        status=503,
        title="Metadata unavailable",
        meaning="The metadata store is unreachable or has no quorum. Nothing was changed. Reads, and writes to existing collections, continue.",
        cause="etcd is down or unreachable, or a majority of the embedded metadata's voters is.",
        remedy="Restore the store, then retry.",
        retryable="yes",
    ),
    ErrorCode.OUTCOME_UNKNOWN: ErrorInfo(
        code=ErrorCode.OUTCOME_UNKNOWN,
        status=504,
        title="Outcome unknown",
        meaning="The write was accepted but not confirmed in time. It may have been applied, may be applied later, or never.",
        cause="A leader failure during the write, a stalled disk, an unresponsive majority, or a large cascading delete that is still running.",
        remedy="Retry with the same Idempotency-Key; without a key, read the entity to find out.",
        retryable="with_key",
    ),
    ErrorCode.DISK_FULL: ErrorInfo(
        code=ErrorCode.DISK_FULL,
        status=507,
        title="Disk full",
        meaning="The node has no disk space for writes; reads continue. The request was not executed.",
        cause="The free space fell below storage.disk_reserve_bytes.",
        remedy="Delete or drop data, or add space; writes resume automatically.",
        retryable="yes",
    ),
    ErrorCode.QUOTA_EXCEEDED: ErrorInfo(
        code=ErrorCode.QUOTA_EXCEEDED,
        status=507,
        title="Quota exceeded",
        meaning="The write would take the namespace over its quota of stored bytes or of collections. Reads and deletes continue.",
        cause="The namespace is full, its quota was lowered, or it has no room for another idempotency key (`idempotency.records_max`).",
        remedy="Delete data or drop a collection, or ask an operator to raise the quota; `themis-admin quota show` has the usage.",
        retryable="no",
    ),
}
