"""The endpoints that read and verify the audit log."""

from __future__ import annotations

import re
from collections.abc import Mapping
from datetime import datetime
from typing import Annotated, Final, cast, get_args

import msgspec

from themis_server._generated import models
from themis_server._generated.operations import OPERATIONS
from themis_server.admin.audit.chain import Head
from themis_server.admin.audit.cluster import ClusterAudit, Event, Heads, Positions
from themis_server.admin.audit.reading import Filter
from themis_server.admin.audit.records import LOGS, LogName
from themis_server.admin.users import RESET_ADMIN
from themis_server.api.calls.call import Call, QueryValue
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_cursor, encode_cursor
from themis_server.api.messages.response import Response
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.security.rights import ALL

_SCOPE: Final = "audit"
_OPERATION_IDS: Final = frozenset([operation.operation_id for operation in OPERATIONS]) | {RESET_ADMIN}
_KINDS: Final = get_args(models.AuditKind)
_HEAD: Final = re.compile(rf"([A-Za-z0-9_.-]{{1,63}}):({'|'.join(LOGS)}):([1-9][0-9]{{0,14}}):([0-9a-f]{{64}})")
_OPTIONAL: Final = frozenset(models.AuditEvent.__struct_fields__) - {"node_id", "log"}
_Sequence = Annotated[int, msgspec.Meta(ge=0, le=1 << 53)]
_decode_positions: Final = msgspec.json.Decoder(dict[str, tuple[_Sequence, _Sequence, _Sequence, _Sequence]]).decode
_encode: Final = msgspec.json.Encoder().encode


class AuditHandlers:
    """Serves the audit log."""

    def __init__(self, gateway: Gateway, audit: ClusterAudit) -> None:
        self._access = gateway.access
        self._audit = audit

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"listAuditEvents": self.list_events, "verifyAuditLog": self.verify}

    async def list_events(self, call: Call) -> Response:
        """Return a page of the events that the caller may see."""
        query = call.query()
        operations = _operations(str(query["operation"])) if "operation" in query else None
        kind = str(query.get("kind", ""))
        if kind and kind not in _KINDS:
            raise _invalid("kind", f"{kind!r} is none of {', '.join(_KINDS)}")
        namespaces = await self._namespaces(call, query.get("namespace"))
        wanted = Filter(
            namespaces,
            user=str(query.get("user", "")),
            kind=kind,
            operations=operations,
            collection=str(query.get("collection", "")),
            since=_time(query, "since"),
            until=_time(query, "until"),
            created_ms={} if self._sees_all(call) else dict(map(self._access.namespace_id, namespaces or ())),
        )
        positions = _positions(str(query["page"])) if "page" in query else {}
        page = await self._audit.search(wanted, int(query["limit"]), positions)
        cursor = None if page.positions is None else encode_cursor(_SCOPE, _encode(page.positions).decode())
        items = [_event(event) for event in page.events]
        return Response(
            200, _encode(models.AuditPage(items=items, next_page=cursor, missing=page.missing, warnings=page.warnings))
        )

    async def _namespaces(self, call: Call, named: QueryValue | None) -> frozenset[str] | None:
        """Return the namespaces whose events to list; None for all events."""
        if named is not None:
            await self._access.require(call.principal, "admin", str(named))
            return frozenset([str(named)])
        if self._sees_all(call):
            return None
        return self._access.records.rights(call.principal).namespaces["admin"]

    def _sees_all(self, call: Call) -> bool:
        return self._access.allows(call.principal, "admin", ALL)

    async def verify(self, call: Call) -> Response:
        """Verify the chains of all nodes."""
        heads = _heads(str(call.query().get("heads", "")))
        verdicts, missing = await self._audit.verify(heads)
        items = [
            models.AuditChain(
                node_id=node_id,
                log=log,
                events=verdict.events,
                head=f"{node_id}:{log}:{verdict.head.sequence}:{verdict.head.hash}" if verdict.events else None,
                problems=verdict.problems,
                notes=verdict.notes,
            )
            for node_id, by_log in verdicts.items()
            for log, verdict in by_log.items()
        ]
        intact = not missing and not any([item.problems for item in items])
        return Response(200, _encode(models.AuditVerification(intact=intact, items=items, missing=missing)))


def _operations(text: str) -> frozenset[str]:
    """Return the operation with an id, or else those whose ids contain all words of the text."""
    if text in _OPERATION_IDS:
        return frozenset([text])
    words = text.lower().split()
    if found := frozenset([name for name in _OPERATION_IDS if all([word in name.lower() for word in words])]):
        return found
    raise _invalid(
        "operation", f"no operation's id contains {text!r}; give an id such as dropCollection, or a part of one"
    )


def _event(event: Event) -> models.AuditEvent:
    fields = {name: value for name in _OPTIONAL if (value := getattr(event.record, name))}
    return models.AuditEvent(node_id=event.node_id, log=event.log, **fields)


def _time(query: Mapping[str, QueryValue], name: str) -> datetime | None:
    if name not in query:
        return None
    try:
        return cast(datetime, msgspec.convert(query[name], Annotated[datetime, msgspec.Meta(tz=True)]))
    except msgspec.ValidationError:
        raise _invalid(name, f"{query[name]!r} is not a time with a zone, such as 2026-11-23T08:00:00Z") from None


def _positions(cursor: str) -> Positions:
    try:
        return _decode_positions(decode_cursor(cursor, _SCOPE))
    except (msgspec.MsgspecError, ThemisServerError):
        detail = "page is not the next_page of an earlier listing of the audit log"
        raise ThemisServerError(ErrorCode.INVALID_CURSOR, detail, parameter="page") from None


def _heads(text: str) -> dict[str, Heads]:
    heads: dict[str, Heads] = {}
    for one in text.split(",") if text else ():
        if (found := _HEAD.fullmatch(one)) is None:
            raise _invalid("heads", f"{one[:200]!r} is not NODE:LOG:SEQUENCE:HASH, as a verification returns it")
        heads.setdefault(found[1], {}).setdefault(cast(LogName, found[2]), []).append(Head(int(found[3]), found[4]))
    return heads


def _invalid(parameter: str, detail: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_PARAMETER, f"{parameter}: {detail}", parameter=parameter)
