"""The items of a batch: encodes them, tracks their outcomes, and assembles the result in input order."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from copy import copy
from typing import Any, Final, Never, TypeAlias, cast

import msgspec

from themis._core.core import Reply, resolves_doubt
from themis._flows.batch_result import BatchFailure, BatchGetResult, BatchResult
from themis._flows.entities import VERSION_MAX, Entity, WriteResult, parse_etag
from themis._flows.keys import Address
from themis._generated.models import BatchItem
from themis.errors import ApiError, ConfigurationError, EncodingError, ThemisError, api_error
from themis.urn import InvalidUrn, Urn

__all__: list[str] = []

# As in get(), a missing collection or namespace means a missing entity.
_ABSENT_CODES: Final = frozenset({"entity_not_found", "collection_not_found", "namespace_not_found"})

Outcome: TypeAlias = BatchItem | BatchFailure
ItemEncoder: TypeAlias = Callable[[int, str, Address], bytes]
"""Encodes one request item from its index, its URN and its address."""


class Item(msgspec.Struct, frozen=True, gc=False):
    """One item of a batch: its input index, the two parts of its URN, and its JSON."""

    index: int
    prefix: str
    uuid: str
    encoded: bytes

    @property
    def urn(self) -> str:
        """Its URN."""
        return self.prefix + self.uuid


class OutcomeTracker:
    """The latest outcome of each item, and the response that reported it."""

    def __init__(self, keys: Sequence[Any]) -> None:
        self.keys = keys
        self.urns: list[Urn | None] = [None] * len(keys)
        """With `names`, the addresses of the items that `encode_items` has accepted."""
        self.names = [""] * len(keys)
        self.outcomes: list[Outcome | None] = [None] * len(keys)
        self.replies: list[Reply | None] = [None] * len(keys)
        self.in_doubt: set[int] = set()
        """The items that some attempt may have written."""
        self.reported: set[str] = set()
        """The ids of the writes that `on_write` has been told of."""
        self.errors: list[ThemisError] = []
        """Of whole requests."""
        self.has_response = False
        self.unordered: set[str] = set()
        """The collections that, by the latest response, can be written in any order."""

    def code(self, item: Item) -> str:
        """The error code of an item; empty if the server has reported none."""
        return code_of(self.outcomes[item.index])

    def retry_after_s(self, items: list[Item]) -> float | None:
        """The longest retry delay that the server has requested for these items."""
        delays = [
            outcome.error.retry_after_s
            for outcome in (self.outcomes[item.index] for item in items)
            if isinstance(outcome, BatchItem) and outcome.error is not None and outcome.error.retry_after_s is not None
        ]
        return float(max(delays)) if delays else None

    def read_result(self) -> BatchGetResult:
        """The result of a read."""
        slots: list[Entity | Urn | BatchFailure] = []
        missing_keys: list[str] = []
        for index, (urn, name, outcome) in enumerate(zip(self.urns, self.names, self.outcomes, strict=True)):
            if urn is None:
                slots.append(self._keyed_failure(index, None))
            elif isinstance(outcome, BatchItem) and outcome.version is not None and outcome.doc is not None:
                slots.append(Entity(urn, outcome.version, outcome.doc, name=outcome.name))
            elif code_of(outcome) in _ABSENT_CODES:
                slots.append(urn)
                missing_keys.append(name or urn.uuid)
            else:
                slots.append(self._keyed_failure(index, urn))
        return BatchGetResult(slots, missing_keys)

    def write_result(self, *, may_be_missing: bool) -> BatchResult[WriteResult]:
        """The result of a write."""
        result: BatchResult[WriteResult] = BatchResult([], [], [], len(self.keys), ordered=not self.unordered)
        for index, (urn, name, version) in enumerate(zip(self.urns, self.names, self._written_versions(), strict=True)):
            if urn is None:
                result.failed.append(self._keyed_failure(index, None))
            elif version is not None and (reply := self.replies[index]) is not None:
                result.ok.append(WriteResult(urn, version, None, False, name or None, reply.write_id, reply.undoable))
            elif may_be_missing and code_of(self.outcomes[index]) in _ABSENT_CODES:
                result.missing.append(urn)
                result.missing_keys.append(name or urn.uuid)
            else:
                result.failed.append(self._keyed_failure(index, urn))
        return result

    def failures(self, items: list[Item]) -> BatchResult[Never]:
        """The result of a write, without the items that succeeded."""
        versions = self._written_versions()
        failed = [self._keyed_failure(item.index, item.urn) for item in items if versions[item.index] is None]
        return BatchResult([], [], failed, len(items), ordered=not self.unordered)

    def _written_versions(self) -> list[int | None]:
        return [
            outcome.version if isinstance(outcome, BatchItem) and outcome.error is None else None
            for outcome in self.outcomes
        ]

    def _keyed_failure(self, index: int, urn: Urn | str | None) -> BatchFailure:
        failure = self._failure(index, urn)
        error = _in_doubt(failure.error) if index in self.in_doubt else failure.error
        return BatchFailure(failure.index, failure.urn, error, str(self.keys[index]))

    def _failure(self, index: int, urn: Urn | str | None) -> BatchFailure:
        outcome, reply = self.outcomes[index], self.replies[index]
        if isinstance(outcome, BatchFailure):
            return outcome
        # Any other outcome comes from a sent item, which has a URN.
        name = str(urn)
        attempts, request_id = (reply.attempts, reply.request_id) if reply is not None else (0, "-")
        if outcome is None or outcome.error is None:
            problem: dict[str, Any] = {
                "title": "Malformed item",
                "detail": "the item has neither a result nor an error",
            }
            return BatchFailure(index, name, api_error(200, problem, attempts=attempts, request_id=request_id))
        problem = msgspec.to_builtins(outcome.error)
        error = api_error(outcome.error.status, problem, attempts=attempts, request_id=request_id)
        return BatchFailure(index, name, error)


def _in_doubt(error: ThemisError) -> ThemisError:
    """The last error of an item that an earlier attempt may have written. Other items may share the original."""
    is_resolved = isinstance(error, ApiError) and not error.retryable and resolves_doubt(error.status, error.code)
    if is_resolved or getattr(error, "outcome_unknown", False):
        return error
    doubtful: Any = copy(error)
    doubtful.outcome_unknown = True
    return cast("ThemisError", doubtful)


def encode_items(resolve: Callable[[Any], Address], encode: ItemEncoder, tracker: OutcomeTracker) -> list[Item]:
    """Resolve and encode each item, recording a failure for those that are invalid."""
    items: list[Item] = []
    for index, key in enumerate(tracker.keys):
        urn = ""
        try:
            where = resolve(key)
            urn, uuid = str(where.urn), where.urn.uuid
            items.append(Item(index, urn.removesuffix(uuid), uuid, encode(index, urn, where)))
            tracker.urns[index], tracker.names[index] = where
        except (InvalidUrn, EncodingError, ConfigurationError) as error:
            tracker.outcomes[index] = BatchFailure(index, urn or str(key), error)
    return items


def put_item(urn: str, name: str, document: bytes, if_match: int | str | None) -> bytes:
    """The JSON of a put. Raises ConfigurationError."""
    named = b',"name":' + msgspec.json.encode(name) if name else b""
    return b"".join((b'{"urn":"', urn.encode(), b'","doc":', document, named, _condition(if_match), b"}"))


def delete_item(urn: str, if_match: int | str | None) -> bytes:
    """The JSON of a delete. Raises ConfigurationError."""
    return b'{"urn":"%b"%b}' % (urn.encode(), _condition(if_match))


def are_distinct(items: list[Item]) -> bool:
    """Whether no URN occurs twice. The UUIDs alone usually decide."""
    return len({item.uuid for item in items}) == len(items) or len({item.urn for item in items}) == len(items)


def code_of(outcome: Outcome | None) -> str:
    """The error code that the server has reported; empty if none."""
    return outcome.error.code if isinstance(outcome, BatchItem) and outcome.error is not None else ""


def _condition(if_match: int | str | None) -> bytes:
    if if_match is None:
        return b""
    version = parse_etag(f'"{if_match}"') if isinstance(if_match, str) else if_match
    if version is None or not 0 <= version <= VERSION_MAX:
        raise ConfigurationError(f"if_match must be a version, or 0 for 'must not exist', not {if_match!r}")
    return b',"if_match":%d' % version
