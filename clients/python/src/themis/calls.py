"""Calls that need nothing but their operation: arguments into a request, an answer into a value.

The generated methods consist of these, and so does much of what is written by hand. Whether a call may be repeated, and
whom it is asked of, is in the operation table.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final, Protocol, TypeAlias, TypeVar
from urllib.parse import quote

import msgspec

from themis.core import OPERATION, Answer, Call, Core, perform
from themis.flow import Flow
from themis.json_codec import encode_request
from themis.options import STRONG, IdempotencyKey, ReadOptions, check_idempotency_key, check_timeout
from themis.placement import key_hash
from themis.urn import Urn

__all__ = ["ask", "ask_all"]

_T = TypeVar("_T")

Value: TypeAlias = str | int | bool | Urn | None
"""What stands in a path or a query; None is left out."""

_PAGE_SIZE: Final = 1000


class Page(Protocol[_T]):
    """A part of a listing, and where the next one begins."""

    @property
    def items(self) -> list[_T]:
        """What it lists."""
        ...

    @property
    def cursor(self) -> str | None:
        """Where the next page begins; None after the last."""
        ...


def ask(
    core: Core,
    operation_id: str,
    kind: type[_T],
    timeout_s: float | None,
    *,
    path: Mapping[str, Value] | None = None,
    query: Mapping[str, Value] | None = None,
    body: msgspec.Struct | None = None,
    read: ReadOptions = STRONG,
    key: IdempotencyKey = False,
    began: float | None = None,
) -> Flow[_T]:
    """Carry out an operation and decode its answer. One that takes an idempotency key is given `key`, others False."""
    operation = OPERATION[operation_id]
    headers = key_header(core, key)
    repeatable = operation.idempotent or bool(headers)
    if body is not None:
        headers["Content-Type"] = "application/json"
    urn = (path or {}).get("urn")
    is_of_one = operation.routing == "urn" and isinstance(urn, Urn)
    call = Call(
        operation,
        target_of(operation_id, path or {}, query or {}, read),
        timeout_of(core, timeout_s),
        headers,
        b"" if body is None else encode_request(body),
        key_hash(urn.uuid) if isinstance(urn, Urn) else None,
        repeatable=repeatable,
        read=read,
        one_entity=is_of_one,
        began=began,
    )
    answer = yield from perform(core, call)
    return decoded(answer, kind)


def ask_all(
    core: Core,
    operation_id: str,
    kind: type[Page[_T]],
    timeout_s: float | None,
    *,
    path: Mapping[str, Value] | None = None,
    query: Mapping[str, Value] | None = None,
    read: ReadOptions = STRONG,
) -> Flow[list[_T]]:
    """Ask for all pages of a listing; the timeout is that of the whole."""
    began = core.clock()
    found: list[_T] = []
    cursor: str | None = None
    while True:
        paging: dict[str, Value] = {**(query or {}), "limit": _PAGE_SIZE, "cursor": cursor}
        page = yield from ask(core, operation_id, kind, timeout_s, path=path, query=paging, read=read, began=began)
        found += page.items
        cursor = page.cursor
        if cursor is None:
            return found


def target_of(
    operation_id: str, path: Mapping[str, Value], query: Mapping[str, Value], read: ReadOptions = STRONG
) -> str:
    """Path and query of a request, percent-encoded, with the parameters of `read` at the end."""
    target = OPERATION[operation_id].path
    for name, value in path.items():
        target = target.replace(f"{{{name}}}", quote(str(value), safe=""))
    given = [f"{name}={_written(value)}" for name, value in query.items() if value is not None]
    return with_query(target, given + read.parameters())


def with_query(target: str, parameters: list[str]) -> str:
    """A path with its query, if any."""
    return f"{target}?{'&'.join(parameters)}" if parameters else target


def _written(value: Value) -> str:
    return str(value).lower() if isinstance(value, bool) else quote(str(value), safe="")


def decoded(answer: Answer, kind: type[_T]) -> _T:
    """The body of an answer as a model."""
    try:
        return _decoder(kind).decode(answer.response.body)
    except msgspec.DecodeError as error:
        raise answer.malformed(f"its body is no {kind.__name__}: {error}") from error


_decoders: dict[type, msgspec.json.Decoder[Any]] = {}


def _decoder(kind: type[_T]) -> msgspec.json.Decoder[_T]:
    found = _decoders.get(kind)
    if found is None:
        found = _decoders[kind] = msgspec.json.Decoder(kind)
    return found


def timeout_of(core: Core, timeout_s: float | None) -> float:
    """The call's own time limit, or the client's."""
    return core.options.timeout_s if timeout_s is None else check_timeout(timeout_s)


def key_header(core: Core, key: IdempotencyKey) -> dict[str, str]:
    """The Idempotency-Key of one logical write: the caller's, a new one, or none."""
    if key is None:
        return {"Idempotency-Key": core.new_id()} if core.options.idempotency_keys else {}
    if key is False:
        return {}
    return {"Idempotency-Key": check_idempotency_key(key)}
