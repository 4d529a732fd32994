"""themis: the Python SDK of ThemisDB.

    import themis

    with themis.connect("http://127.0.0.1:8080/shop") as db:
        users = db.collection("users")
        users.put("alice", {"name": "Alice"})
        users.get("alice")

`connect` is for threads and `connect_async` for asyncio. `ThemisClient` and `AsyncThemisClient` are the clients
underneath. `__all__` lists the rest of the public API.

Names are imported lazily (PEP 562), so importing only `themis.urn` does not load the client.
"""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from themis._api._generated.async_admin import AsyncAdmin as AsyncAdmin
    from themis._api._generated.async_client import AsyncThemisClient as AsyncThemisClient
    from themis._api._generated.async_database import AsyncDatabase as AsyncDatabase
    from themis._api._generated.async_database_transaction import AsyncDatabaseTransaction as AsyncDatabaseTransaction
    from themis._api._generated.async_database_transaction import (
        AsyncTransactionDocumentCollection as AsyncTransactionDocumentCollection,
    )
    from themis._api._generated.async_document_collection import AsyncDocumentCollection as AsyncDocumentCollection
    from themis._api.admin import Admin as Admin
    from themis._api.client import ThemisClient as ThemisClient
    from themis._api.connection import ConnectOptions as ConnectOptions
    from themis._api.connection import connect as connect
    from themis._api.connection import connect_async as connect_async
    from themis._api.database import Database as Database
    from themis._api.database_transaction import DatabaseTransaction as DatabaseTransaction
    from themis._api.database_transaction import TransactionDocumentCollection as TransactionDocumentCollection
    from themis._api.document_collection import DocumentCollection as DocumentCollection
    from themis._base.write_info import WriteInfo as WriteInfo
    from themis._codec.json_codec import read_as as read_as
    from themis._flows.batch_result import BatchFailure as BatchFailure
    from themis._flows.batch_result import BatchGetResult as BatchGetResult
    from themis._flows.batch_result import BatchResult as BatchResult
    from themis._flows.batch_result import PutManyResult as PutManyResult
    from themis._flows.call_options import DocumentMatch as DocumentMatch
    from themis._flows.call_options import DocumentPath as DocumentPath
    from themis._flows.call_options import FeedSettings as FeedSettings
    from themis._flows.call_options import IndexSettings as IndexSettings
    from themis._flows.call_options import PathSettings as PathSettings
    from themis._flows.call_options import PendingWrite as PendingWrite
    from themis._flows.call_options import PointSettings as PointSettings
    from themis._flows.call_options import QuerySettings as QuerySettings
    from themis._flows.call_options import ReadSettings as ReadSettings
    from themis._flows.call_options import TraversalSettings as TraversalSettings
    from themis._flows.call_options import VectorSettings as VectorSettings
    from themis._flows.call_options import WriteReceipt as WriteReceipt
    from themis._flows.changes import AsyncChangeFeed as AsyncChangeFeed
    from themis._flows.changes import Change as Change
    from themis._flows.changes import ChangeFeed as ChangeFeed
    from themis._flows.cluster import NodeHealth as NodeHealth
    from themis._flows.document_queries import UpdateOperators as UpdateOperators
    from themis._flows.entities import NOT_MODIFIED as NOT_MODIFIED
    from themis._flows.entities import Entity as Entity
    from themis._flows.entities import WriteResult as WriteResult
    from themis._flows.listing import AsyncEntityIterator as AsyncEntityIterator
    from themis._flows.listing import EntityIterator as EntityIterator
    from themis._flows.listing import ListedEntity as ListedEntity
    from themis._flows.page import Page as Page
    from themis._flows.query_result import Plan as Plan
    from themis._flows.query_result import QueryWarning as QueryWarning
    from themis._flows.query_result import Rows as Rows
    from themis._flows.row_stream import AsyncRowStream as AsyncRowStream
    from themis._flows.row_stream import RowStream as RowStream
    from themis._flows.search import FacetCount as FacetCount
    from themis._flows.search import SearchHit as SearchHit
    from themis._flows.search import SearchResult as SearchResult
    from themis._flows.search import SearchSettings as SearchSettings
    from themis._generated.errors import ErrorCode as ErrorCode
    from themis._generated.models import AdminMetrics as AdminMetrics
    from themis._generated.models import AdminTopology as AdminTopology
    from themis._generated.models import ClusterNode as ClusterNode
    from themis._generated.models import ClusterNodeDetail as ClusterNodeDetail
    from themis._generated.models import ClusterNodeList as ClusterNodeList
    from themis._generated.models import ClusterShard as ClusterShard
    from themis._generated.models import ClusterShardList as ClusterShardList
    from themis._generated.models import ClusterStatus as ClusterStatus
    from themis._generated.models import Collection as Collection
    from themis._generated.models import CollectionChange as CollectionChange
    from themis._generated.models import CollectionCount as CollectionCount
    from themis._generated.models import CollectionOptionsChange as CollectionOptionsChange
    from themis._generated.models import CollectionSchemaChange as CollectionSchemaChange
    from themis._generated.models import EdgeDefinition as EdgeDefinition
    from themis._generated.models import ForeignKey as ForeignKey
    from themis._generated.models import ForeignKeyDefinition as ForeignKeyDefinition
    from themis._generated.models import Graph as Graph
    from themis._generated.models import GraphCreate as GraphCreate
    from themis._generated.models import GraphEdges as GraphEdges
    from themis._generated.models import GraphPath as GraphPath
    from themis._generated.models import IndexCreate as IndexCreate
    from themis._generated.models import JoinToken as JoinToken
    from themis._generated.models import JoinTokenCreated as JoinTokenCreated
    from themis._generated.models import LeaderTransferred as LeaderTransferred
    from themis._generated.models import Namespace as Namespace
    from themis._generated.models import NodeChanged as NodeChanged
    from themis._generated.models import NodeRemoved as NodeRemoved
    from themis._generated.models import QueryLanguage as QueryLanguage
    from themis._generated.models import QueryList as QueryList
    from themis._generated.models import QueryStats as QueryStats
    from themis._generated.models import QueryStopped as QueryStopped
    from themis._generated.models import ReplicasSet as ReplicasSet
    from themis._generated.models import ReplicaStatus as ReplicaStatus
    from themis._generated.models import SchemaChange as SchemaChange
    from themis._generated.models import ShardChanged as ShardChanged
    from themis._generated.models import SqlColumn as SqlColumn
    from themis._generated.models import Topology as Topology
    from themis._generated.models import UnreachableNode as UnreachableNode
    from themis._generated.models import VersionInfo as VersionInfo
    from themis.errors import AlreadyExists as AlreadyExists
    from themis.errors import ApiError as ApiError
    from themis.errors import BadRequest as BadRequest
    from themis.errors import BatchError as BatchError
    from themis.errors import ClientClosed as ClientClosed
    from themis.errors import CollectionNotFound as CollectionNotFound
    from themis.errors import ConfigurationError as ConfigurationError
    from themis.errors import Conflict as Conflict
    from themis.errors import DiskFull as DiskFull
    from themis.errors import DuplicateKey as DuplicateKey
    from themis.errors import EncodingError as EncodingError
    from themis.errors import EntityNotFound as EntityNotFound
    from themis.errors import Forbidden as Forbidden
    from themis.errors import ForeignKeyViolation as ForeignKeyViolation
    from themis.errors import IdempotencyKeyReused as IdempotencyKeyReused
    from themis.errors import IncompleteListing as IncompleteListing
    from themis.errors import LagExceeded as LagExceeded
    from themis.errors import ModelMismatch as ModelMismatch
    from themis.errors import NamespaceNotEmpty as NamespaceNotEmpty
    from themis.errors import NamespaceNotFound as NamespaceNotFound
    from themis.errors import NotFound as NotFound
    from themis.errors import OutcomeUnknown as OutcomeUnknown
    from themis.errors import PositionExpired as PositionExpired
    from themis.errors import PreconditionFailed as PreconditionFailed
    from themis.errors import PutManyError as PutManyError
    from themis.errors import QueryConflict as QueryConflict
    from themis.errors import QueryError as QueryError
    from themis.errors import SchemaViolation as SchemaViolation
    from themis.errors import ServerError as ServerError
    from themis.errors import SessionNotReached as SessionNotReached
    from themis.errors import ThemisError as ThemisError
    from themis.errors import TimeoutError as TimeoutError
    from themis.errors import TooLarge as TooLarge
    from themis.errors import TooManyRequests as TooManyRequests
    from themis.errors import TransactionConflict as TransactionConflict
    from themis.errors import TransactionEnded as TransactionEnded
    from themis.errors import TransportError as TransportError
    from themis.errors import Unauthorized as Unauthorized
    from themis.errors import Unavailable as Unavailable
    from themis.errors import UndoFailed as UndoFailed
    from themis.errors import UniqueViolation as UniqueViolation
    from themis.errors import WrongShard as WrongShard
    from themis.hooks import Hooks as Hooks
    from themis.hooks import RequestEnd as RequestEnd
    from themis.hooks import RequestRetry as RequestRetry
    from themis.hooks import RequestStart as RequestStart
    from themis.names import InvalidName as InvalidName
    from themis.placement import TokenTable as TokenTable
    from themis.placement import key_hash as key_hash
    from themis.retry import RetryBudget as RetryBudget
    from themis.retry import RetryPolicy as RetryPolicy
    from themis.transport import TlsOptions as TlsOptions
    from themis.urn import InvalidUrn as InvalidUrn
    from themis.urn import Urn as Urn

__all__ = [
    "NOT_MODIFIED",
    "Admin",
    "AdminMetrics",
    "AdminTopology",
    "AlreadyExists",
    "ApiError",
    "AsyncAdmin",
    "AsyncChangeFeed",
    "AsyncDatabase",
    "AsyncDatabaseTransaction",
    "AsyncDocumentCollection",
    "AsyncEntityIterator",
    "AsyncRowStream",
    "AsyncThemisClient",
    "AsyncTransactionDocumentCollection",
    "BadRequest",
    "BatchError",
    "BatchFailure",
    "BatchGetResult",
    "BatchResult",
    "Change",
    "ChangeFeed",
    "ClientClosed",
    "ClusterNode",
    "ClusterNodeDetail",
    "ClusterNodeList",
    "ClusterShard",
    "ClusterShardList",
    "ClusterStatus",
    "Collection",
    "CollectionChange",
    "CollectionCount",
    "CollectionNotFound",
    "CollectionOptionsChange",
    "CollectionSchemaChange",
    "ConfigurationError",
    "Conflict",
    "ConnectOptions",
    "Database",
    "DatabaseTransaction",
    "DiskFull",
    "DocumentCollection",
    "DocumentMatch",
    "DocumentPath",
    "DuplicateKey",
    "EdgeDefinition",
    "EncodingError",
    "Entity",
    "EntityIterator",
    "EntityNotFound",
    "ErrorCode",
    "FacetCount",
    "FeedSettings",
    "Forbidden",
    "ForeignKey",
    "ForeignKeyDefinition",
    "ForeignKeyViolation",
    "Graph",
    "GraphCreate",
    "GraphEdges",
    "GraphPath",
    "Hooks",
    "IdempotencyKeyReused",
    "IncompleteListing",
    "IndexCreate",
    "IndexSettings",
    "InvalidName",
    "InvalidUrn",
    "JoinToken",
    "JoinTokenCreated",
    "LagExceeded",
    "LeaderTransferred",
    "ListedEntity",
    "ModelMismatch",
    "Namespace",
    "NamespaceNotEmpty",
    "NamespaceNotFound",
    "NodeChanged",
    "NodeHealth",
    "NodeRemoved",
    "NotFound",
    "OutcomeUnknown",
    "Page",
    "PathSettings",
    "PendingWrite",
    "Plan",
    "PointSettings",
    "PositionExpired",
    "PreconditionFailed",
    "PutManyError",
    "PutManyResult",
    "QueryConflict",
    "QueryError",
    "QueryLanguage",
    "QueryList",
    "QuerySettings",
    "QueryStats",
    "QueryStopped",
    "QueryWarning",
    "ReadSettings",
    "ReplicaStatus",
    "ReplicasSet",
    "RequestEnd",
    "RequestRetry",
    "RequestStart",
    "RetryBudget",
    "RetryPolicy",
    "RowStream",
    "Rows",
    "SchemaChange",
    "SchemaViolation",
    "SearchHit",
    "SearchResult",
    "SearchSettings",
    "ServerError",
    "SessionNotReached",
    "ShardChanged",
    "SqlColumn",
    "ThemisClient",
    "ThemisError",
    "TimeoutError",
    "TlsOptions",
    "TokenTable",
    "TooLarge",
    "TooManyRequests",
    "Topology",
    "TransactionConflict",
    "TransactionDocumentCollection",
    "TransactionEnded",
    "TransportError",
    "TraversalSettings",
    "Unauthorized",
    "Unavailable",
    "UndoFailed",
    "UniqueViolation",
    "UnreachableNode",
    "UpdateOperators",
    "Urn",
    "VectorSettings",
    "VersionInfo",
    "WriteInfo",
    "WriteReceipt",
    "WriteResult",
    "WrongShard",
    "connect",
    "connect_async",
    "key_hash",
    "read_as",
]

__version__ = "0.9.0"

_MODULES = {
    "_api.admin": ["Admin"],
    "_api._generated.async_admin": ["AsyncAdmin"],
    "_api._generated.async_database": ["AsyncDatabase"],
    "_api._generated.async_database_transaction": ["AsyncDatabaseTransaction", "AsyncTransactionDocumentCollection"],
    "_api._generated.async_document_collection": ["AsyncDocumentCollection"],
    "_generated.errors": ["ErrorCode"],
    "_generated.models": [
        "AdminMetrics", "AdminTopology", "ClusterNode", "ClusterNodeDetail", "ClusterNodeList", "ClusterShard",
        "ClusterShardList", "ClusterStatus", "Collection", "CollectionCount", "EdgeDefinition", "Graph", "GraphPath",
        "ForeignKey", "ForeignKeyDefinition", "CollectionChange", "CollectionOptionsChange", "CollectionSchemaChange",
        "GraphCreate", "GraphEdges", "IndexCreate", "SchemaChange",
        "JoinToken", "JoinTokenCreated", "LeaderTransferred", "Namespace", "NodeChanged", "NodeRemoved",
        "QueryLanguage", "QueryList", "QueryStats", "QueryStopped", "ReplicaStatus", "ReplicasSet", "ShardChanged",
        "SqlColumn", "Topology", "UnreachableNode", "VersionInfo",
    ],
    "_api._generated.async_client": ["AsyncThemisClient"],
    "_flows.batch_result": ["BatchFailure", "BatchGetResult", "BatchResult", "PutManyResult"],
    "_flows.changes": ["AsyncChangeFeed", "Change", "ChangeFeed"],
    "_base.write_info": ["WriteInfo"],
    "_api.client": ["ThemisClient"],
    "_flows.cluster": ["NodeHealth"],
    "_flows.call_options": [
        "DocumentMatch", "DocumentPath", "PendingWrite", "WriteReceipt", "FeedSettings", "IndexSettings",
        "PathSettings", "PointSettings", "QuerySettings", "ReadSettings", "TraversalSettings", "VectorSettings",
    ],
    "_api.connection": ["ConnectOptions", "connect", "connect_async"],
    "_api.database": ["Database"],
    "_api.database_transaction": ["DatabaseTransaction", "TransactionDocumentCollection"],
    "_api.document_collection": ["DocumentCollection"],
    "_flows.document_queries": ["UpdateOperators"],
    "_flows.entities": ["NOT_MODIFIED", "Entity", "WriteResult"],
    "errors": [
        "AlreadyExists", "ApiError", "BadRequest", "BatchError", "ClientClosed", "CollectionNotFound",
        "ConfigurationError", "Conflict", "DiskFull", "EncodingError", "EntityNotFound", "Forbidden",
        "IdempotencyKeyReused", "LagExceeded", "ModelMismatch", "NamespaceNotEmpty", "NamespaceNotFound",
        "DuplicateKey", "ForeignKeyViolation", "PositionExpired",
        "NotFound", "OutcomeUnknown", "PreconditionFailed", "PutManyError", "QueryConflict", "QueryError",
        "SchemaViolation", "ServerError", "SessionNotReached", "ThemisError", "TimeoutError", "TooLarge",
        "TransactionConflict", "TransactionEnded", "UniqueViolation", "IncompleteListing", "UndoFailed",
        "TooManyRequests", "TransportError", "Unauthorized", "Unavailable", "WrongShard",
    ],
    "hooks": ["Hooks", "RequestEnd", "RequestRetry", "RequestStart"],
    "_codec.json_codec": ["read_as"],
    "_flows.listing": ["AsyncEntityIterator", "EntityIterator", "ListedEntity"],
    "names": ["InvalidName"],
    "_flows.page": ["Page"],
    "placement": ["TokenTable", "key_hash"],
    "_flows.query_result": ["Plan", "QueryWarning", "Rows"],
    "retry": ["RetryBudget", "RetryPolicy"],
    "_flows.row_stream": ["AsyncRowStream", "RowStream"],
    "_flows.search": ["FacetCount", "SearchHit", "SearchResult", "SearchSettings"],
    "transport": ["TlsOptions"],
    "urn": ["InvalidUrn", "Urn"],
}  # fmt: skip
_HOME = {name: module for module, names in _MODULES.items() for name in names}


def __getattr__(name: str) -> Any:
    """Load a public name from its module, once."""
    module = _HOME.get(name)
    if module is None:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    value = getattr(import_module(f"{__name__}.{module}"), name)
    globals()[name] = value
    return value


def __dir__() -> list[str]:
    return sorted({*globals(), *_HOME})
