"""The progress and the outcomes of a node's exports. A download cannot carry an error, so its creator asks here."""

from __future__ import annotations

import secrets
from collections import deque
from collections.abc import Callable, Set
from dataclasses import dataclass, field
from typing import Final, Literal

from themis_server.coordinator.endpoints.saved_queries import Warnings
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.access import AccessControl
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.security.rights import Principal

_FINISHED_MAX: Final = 1000


@dataclass
class ExportStatus:
    """One export, as its creator sees it."""

    creator: Principal
    namespaces: Set[NamespaceId]
    """The namespaces that its rows may come from; the creator must be able to read them until the download ends."""
    rights_digest: str
    """What the creator could see when the rows began to be read."""
    export_id: str = field(default_factory=lambda: f"export-{secrets.token_hex(8)}")
    state: Literal["waiting", "running", "succeeded", "failed", "canceled"] = "waiting"
    bytes_sent: int = 0
    error: str | None = None
    extra: Warnings = field(default_factory=Warnings)
    cancel: Callable[[], None] | None = None
    """Ends the export; None once it has ended."""


class ExportStatuses:
    """Those of the unfinished exports, and of the last finished ones. Event loop only."""

    def __init__(self, access: AccessControl) -> None:
        self._access = access
        self._by_id: dict[str, ExportStatus] = {}
        self._finished = deque[str]()

    def add(self, status: ExportStatus) -> None:
        """Register a new export."""
        self._by_id[status.export_id] = status

    def finish(self, status: ExportStatus) -> None:
        """Note the end of an export. It was canceled, unless it has an outcome."""
        if status.state in ("waiting", "running"):
            status.state = "canceled"
        status.cancel = None
        self._finished.append(status.export_id)
        if len(self._finished) > _FINISHED_MAX:
            del self._by_id[self._finished.popleft()]

    def get(self, export_id: str, principal: Principal) -> ExportStatus:
        """Return a status, or raise export_not_found. Errors can quote documents, so it takes the right to the rows."""
        status, access = self._by_id.get(export_id), self._access
        is_own = status is not None and access.owns(principal, status.creator)
        if status and is_own and access.still_reads(principal, status.namespaces, status.rights_digest):
            return status
        detail = f"this node has no such export; it remembers the last {_FINISHED_MAX:,} that it has served"
        raise ThemisServerError(ErrorCode.EXPORT_NOT_FOUND, detail)
