"""Turns requests and access events into audit records. No document, query text or secret gets into one."""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from http import HTTPStatus
from itertools import zip_longest
from typing import Any, Final

import msgspec
import orjson

from themis_server._generated.operations import OPERATIONS
from themis_server._generated.urn import InvalidUrn, split_urn
from themis_server.admin.audit.recorder import Recorder
from themis_server.admin.audit.records import Record, time_of
from themis_server.api.access.gate import ADMINISTRATION, event_of
from themis_server.api.access.named_namespaces import members_of, named_namespaces
from themis_server.api.calls.call import Call
from themis_server.api.calls.metering import namespace_of
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.response import JSON, Response
from themis_server.clock import Clock
from themis_server.config import Audit
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.access import AccessControl, AccessEvent, CollectionUse
from themis_server.gateway.request.collection_usage import CollectionUsage, tracking
from themis_server.observability.redaction import HIDDEN, redact_fields, redact_text
from themis_server.security.rights import ALL, Acting

_DATA: Final = [one for one in OPERATIONS if one.access[1] == "namespace" and one.operation_id not in ADMINISTRATION]
_DATA_ACCESS: Final = {
    "none": [],
    "writes": [one.operation_id for one in _DATA if one.method != "GET" and one.access[0] == "writer"]
    + ["queryAql", "runScript", "startQuery"],
    "all": [one.operation_id for one in _DATA],
}
_LOGIN_FAILURES: Final = (ErrorCode.LOGIN_FAILED, ErrorCode.PASSWORD_CHANGE_REQUIRED, ErrorCode.FORBIDDEN)
_NAMES_MAX: Final = 20
"""The URNs of one record, and likewise the collections that it lists as read and as written."""
_USER_MAX: Final = 254
_ATTRIBUTES_MAX: Final = 600
_DETAILS_MAX: Final = 16
_TEXT_MAX: Final = 200
_TARGET_MAX: Final = 600


class Auditor:
    """Records what the edge and access control report. Event loop only."""

    def __init__(self, recorder: Recorder, access: AccessControl, config: Audit, clock: Clock) -> None:
        self._recorder = recorder
        self._access = access
        self._now_ms = clock.unix_ms
        self._held: Record | None = None
        """An event from below the HTTP layer, until its request has had the chance to say more about it."""
        self.data_operations = frozenset(_DATA_ACCESS[config.data_access])
        """Those whose handlers must be run by `track`."""
        self.operations = ADMINISTRATION | {"logIn", *self.data_operations}
        """Those that must be passed to `conclude` even if they succeed."""
        access.listeners.append(self._on_event)

    def _on_event(self, event: AccessEvent) -> None:
        if event.kind == "administration" and event.request_id:
            return  # `conclude` records it, with its details
        record = Record(
            time_of(self._now_ms()),
            "administration" if event.kind == "view" else event.kind,
            user=_text(event.user, _USER_MAX),
            token_id=event.token_id,
            address=event.address,
            request_id=event.request_id,
            operation=event.operation,
            namespace=_text(event.namespace),
            target=_text(event.target, _TARGET_MAX),
            status=event.status,
            role=event.role,
            **_end_user(event.acting),
        )
        self._release()
        if event.kind == "data":
            self._record_data(record, {}, event.collections)
        elif event.named or event.kind in ("administration", "would_refuse", "view"):
            self._record_in(event.named, record)
        else:
            self._held = record
            asyncio.get_running_loop().call_soon(self._release)

    def _record_in(self, named: Sequence[str], record: Record) -> None:
        """Record an event in its own namespace, or else in each that its request names.

        The admin of one namespace must not learn of the others.
        """
        if record.namespace not in ("", ALL) or not named:
            self._record(record)
            return
        details = {name: text for name, text in record.details.items() if name != "namespaces" or len(named) == 1}
        if record.namespace == ALL:
            details["needed_in"] = ALL
        for namespace in named:
            self._record(msgspec.structs.replace(record, namespace=_text(namespace), details=details))

    def _record(self, record: Record) -> None:
        if record.namespace:
            # A drop answers when the data is gone, and by then the name may have its next tenant.
            is_gone = record.operation == "dropNamespace" and record.status == HTTPStatus.OK
            created_ms = 0 if is_gone else self._access.namespace_id(record.namespace).created_ms
            record = msgspec.structs.replace(record, namespace_created_ms=created_ms)
        self._recorder.record(record)

    def _record_data(self, record: Record, urns: Mapping[str, list[str]], uses: Iterable[CollectionUse]) -> None:
        """Record an access to data in each namespace, since an admin of one must not learn of the others."""
        may_write = record.operation in _DATA_ACCESS["writes"]  # EXPLAIN and a transaction's statements only prepare
        used: dict[str, dict[str, bool]] = {namespace: {} for namespace in urns}
        for use in sorted(uses):  # a write replaces the read of its collection
            used.setdefault(use.namespace, {})[use.collection] = use.is_write and may_write
        for namespace, collections in used.items():
            all_read = [name for name, is_write in collections.items() if not is_write]
            all_written = [name for name, is_write in collections.items() if is_write]
            chunks = _chunks(urns.get(namespace, ())), _chunks(all_read), _chunks(all_written)
            for named, read, written in zip_longest(*chunks, fillvalue=()):
                lists = {key: ", ".join(names) for key, names in (("read", read), ("written", written)) if names}
                details = record.details | lists
                self._record(msgspec.structs.replace(record, namespace=_text(namespace), urns=named, details=details))

    def _release(self) -> None:
        held, self._held = self._held, None
        if held is not None:
            self._record(held)

    async def track(self, call: Call, handler: Handler) -> Response:
        """Run a handler, and collect the collections that it uses."""
        call.usage = CollectionUsage(call.principal, event_of(call)._replace(kind="data"), self._on_event)
        try:
            with tracking(call.usage):
                return await handler(call)
        except asyncio.CancelledError:
            call.usage.detach()
            raise

    def conclude(self, call: Call, response: Response, error: ErrorCode | None) -> None:
        """Record the outcome of an admitted call that has failed, or is one of `operations`."""
        operation = call.operation.operation_id
        held = self._held if self._has_caused_held(call, error) else None
        if held is None and operation not in self.operations:
            return
        record = Record(
            time_of(self._now_ms()),
            "administration",
            user=call.principal.user,
            token_id=call.principal.token_id,
            address=call.request.origin.address,
            request_id=call.request_id,
            operation=operation,
            target=_text(call.redacted_target(), _TARGET_MAX),
            status=response.status,
            details={} if error is None else {"error": error},
            **_end_user(call.principal.acting),
        )
        replace = msgspec.structs.replace
        if held is not None:
            self._held = None
            about = {name: getattr(held, name) for name in ("kind", "user", "token_id", "role", "namespace")}
            self._record_in(named_namespaces(call), replace(record, **about))
        elif operation in ADMINISTRATION:
            # A rejected body may hold anything, such as a password under a misspelled name.
            details = _details(call, response) if response.status < HTTPStatus.BAD_REQUEST else record.details
            self._record_in(named_namespaces(call), replace(record, details=details))
        elif operation == "logIn":
            self._record(replace(record, kind="login_failed" if error else "login"))
        else:
            record = replace(record, kind="data", details={**call.details, **record.details})
            self._record_data(record, _accessed(call), () if call.usage is None else call.usage.take())
        if call.usage is not None:
            call.usage.detach()

    def _has_caused_held(self, call: Call, error: ErrorCode | None) -> bool:
        """Whether the held event is that of a call, which then has ended without waiting since."""
        held = self._held
        if held is None:
            return False
        if held.kind == "login":
            return error is None and call.operation.operation_id == "logIn"
        if held.kind == "login_failed":
            return error in _LOGIN_FAILURES and held.address == call.request.origin.address
        return error is not None and (held.request_id, held.token_id) == (call.request_id, call.principal.token_id)


def _text(text: str, length_max: int = _TEXT_MAX) -> str:
    return redact_text(text, length_max).encode("utf-8", "backslashreplace").decode()


def _end_user(acting: Acting | None) -> dict[str, Any]:
    if acting is None:
        return {}
    attributes = "" if acting.attributes == "{}" else _text(acting.attributes, _ATTRIBUTES_MAX)
    return {
        "acting_for": _text(acting.user, 2 * _USER_MAX),
        "acting_roles": acting.roles,
        "acting_attributes": attributes,
    }


def _details(call: Call, response: Response) -> dict[str, str]:
    """Return the names and settings of a successful call: the plain members of its body, and the token that it made."""
    members = members_of(call.received) if JSON in call.operation.request_media_types else {}
    if isinstance(options := members.get("options"), dict):
        members |= options
    if "token_id" in (made := members_of(response.body)):
        members["token_id"] = made["token_id"]
    details = {}
    for name, value in redact_fields({**members, **call.details}).items():
        values = value if isinstance(value, list) else [value]
        if value != HIDDEN and not any([isinstance(one, dict | list) for one in values]):
            text = ", ".join([one if isinstance(one, str) else orjson.dumps(one).decode() for one in values])
            details[_text(name)] = _text(text)
    return dict(list(details.items())[:_DETAILS_MAX])


def _accessed(call: Call) -> dict[str, list[str]]:
    """Return each namespace that a call has named, with its URNs in it."""
    urns = call.urns
    if call.operation.path.startswith("/entity/"):
        with suppress(ThemisServerError):
            urns = ["".join(call.urn())]
    by_namespace: dict[str, list[str]] = {name: [] for name in (call.namespaces if urns else named_namespaces(call))}
    for urn in urns:
        with suppress(InvalidUrn):  # such a text could be anything
            by_namespace.setdefault(namespace_of(valid := "".join(split_urn(urn))), []).append(valid)
    return by_namespace


def _chunks(names: Sequence[str]) -> list[tuple[str, ...]]:
    return [tuple(names[start : start + _NAMES_MAX]) for start in range(0, len(names) or 1, _NAMES_MAX)]
