"""The privilege that admits a request to its operation.

`x-themis-access` names the least predefined role. An operation stays closed to custom roles until it is listed here.
"""

from __future__ import annotations

from typing import Final

from themis_server._generated.operations import Operation
from themis_server.security.roles import NamespacePrivilege

_OF_ROLE: Final[dict[str, NamespacePrivilege]] = {
    "reader": "read_all",
    "writer": "write_all",
    "admin": "admin",
    "operator": "operator",
}

_LESS: Final[dict[NamespacePrivilege, str]] = {
    # These learn of collections only from the resolver, or filter with `AccessControl.sees`.
    "use": """
        getEntity headEntity getByKey headByKey batchGet readDocuments search listEntities countCollection
        listCollections getCollection getSchema listIndexes getIndex listGraphs getGraph listDownsamplingRules
        listSavedQueries listJobs getJob pauseJob resumeJob cancelJob
        getNamespace sampleFields previewDelete checkSchema checkIndex getCollectionSize
        readChanges pollChanges streamChanges graphTraverse graphPaths vectorSearch queryPoints prometheusRead
        queryInTransaction runScript beginTransaction renewTransaction rollbackTransaction
        queryAql querySql queryNext queryClose queryExplain queryRunning queryStop querySlow
        getSavedQueryJson getSavedQueryCsv
        startQuery listDetachedQueries getDetachedQuery listDetachedQueryRows
        createExport exportCollection exportDetachedQuery getExport cancelExport nextValue
    """,
    "write_some": """
        putEntity patchEntity deleteEntity insertEntity putByKey patchByKey deleteByKey batchPut batchDelete
        writeDocuments commitTransaction settleQuery appendPoints writeLines writeLinesV1 prometheusWrite
    """,
    "save_queries": "saveQuery dropSavedQuery",
    "write_all": "createCollection",  # its handler requires an admin for what a first write would not create
}
_OF_OPERATION: Final = {name: privilege for privilege, names in _LESS.items() for name in names.split()}


def privilege_for(operation: Operation) -> NamespacePrivilege | None:
    """Return the privilege that an operation needs; None if any user, or anybody, may call it."""
    role, scope = operation.access
    return None if scope is None else _OF_OPERATION.get(operation.operation_id, _OF_ROLE[role])
