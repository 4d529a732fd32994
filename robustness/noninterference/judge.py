"""Compares answers and stored documents. Each function yields what is wrong."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from http import HTTPStatus
from typing import Any, Final
from uuid import UUID

from robustness.noninterference.client import Answer, Case, decoded_tokens
from robustness.noninterference.data import MARKER, State
from robustness.noninterference.policies import Document, Roles
from themis.names import uuid_of_name

Change = tuple[str, str, Document | None, Document | None]
"""The collection, the key, and the document before and after."""

_ROWS: Final = ("results", "hits", "nodes")
_SHARED_STATISTICS: Final = ("full_count", "writes_executed", "writes_ignored")
"""The others are omitted under a restriction."""
_CONTEXT: Final = 200


def differences(case: Case, ours: Sequence[Answer], theirs: Sequence[Answer], *, is_twin: bool) -> Iterator[str]:
    """Compare the answers of A with those of B or of the twin."""
    other = "the twin" if is_twin else "B"
    for mine, its in zip(ours, theirs, strict=False):
        left, right = _shown(mine, case, is_twin=is_twin), _shown(its, case, is_twin=is_twin)
        if left != right:
            at = next((at for at, pair in enumerate(zip(left, right, strict=False)) if len(set(pair)) > 1), 0)
            near = slice(max(0, at - _CONTEXT // 2), at + _CONTEXT)
            yield f"A and {other} answer differently: {mine.request}\n    A: {left[near]}\n    {other}: {right[near]}"
            return
    if len(ours) != len(theirs):
        yield f"A needed {len(ours)} requests, and {other} {len(theirs)}: {ours[0].request}"


def leaks(roles: Roles, state: State, answers: Sequence[Answer]) -> Iterator[str]:
    """Search answers for the marker, and their tokens also for the keys of hidden rows."""
    hidden = {key for name, rows in state.items() for key, row in rows.items() if not roles.admitting(name, row)}
    hidden -= {key for name, rows in state.items() for key, row in rows.items() if roles.admitting(name, row)}
    uuids = {key: uuid_of_name(key) for key in hidden}
    for answer in answers:
        if answer.status == HTTPStatus.INTERNAL_SERVER_ERROR:
            yield f"an internal error: {answer.request}"
        if (at := answer.raw.find(MARKER.encode())) >= 0:
            near = answer.raw[max(0, at - _CONTEXT) : at + _CONTEXT]
            yield f"an answer has hidden text: {answer.request}\n    {near!r}"
            return
        tokens = b" ".join(decoded_tokens(answer.raw))
        unasked = [uuid for key, uuid in uuids.items() if key not in answer.request and uuid not in answer.request]
        if MARKER.encode() in tokens or any(UUID(one).bytes in tokens or one.encode() in tokens for one in unasked):
            yield f"a token has hidden data: {answer.request}"


def is_forbidden(answers: Sequence[Answer]) -> bool:
    """Whether a request, or an item of a batch, was refused."""
    return any(b'"code":"forbidden"' in answer.raw for answer in answers)


def changes(before: State, after: State) -> Iterator[Change]:
    """Yield the documents that differ."""
    for name, old in before.items():
        for key in sorted(old.keys() | after[name].keys()):
            if old.get(key) != after[name].get(key):
                yield name, key, old.get(key), after[name].get(key)


def is_cascade(change: Change, after: State) -> bool:
    """Whether an order went with its customer."""
    name, _, old, new = change
    return name == "orders" and new is None and (old or {}).get("customer") not in (None, *after["customers"])


def trespasses(roles: Roles, before: State, after: State) -> Iterator[str]:
    """Check that the caller's roles allow each change, and that hidden fields have kept their values."""
    for change in changes(before, after):
        name, key, old, new = change
        if is_cascade(change, after):
            continue
        if not roles.permits(name, old, new):
            yield f"no role allows the change of {name}/{key} from {old} to {new}"
        elif new is not None:
            for field in roles.hidden_fields(name, new if old is None else old) or ():
                if (old or {}).get(field, ...) != new.get(field, ...):
                    yield f"the hidden field {field} of {name}/{key} changed from {old} to {new}"


def _shown(answer: Answer, case: Case, *, is_twin: bool) -> str:
    body = _for_twin(answer.body) if is_twin else answer.body
    if case.is_unordered and isinstance(body, dict):
        body = body | {key: sorted(body[key], key=_text) for key in _ROWS if key in body}
    return _text([answer.status, body, [] if is_twin else answer.headers])


def _for_twin(value: Any) -> Any:
    if not isinstance(value, dict):
        return value
    return {
        key: {name: member.get(name) for name in _SHARED_STATISTICS} if key == "stats" else _for_twin(member)
        for key, member in value.items()
    }


def _text(value: Any) -> str:
    return json.dumps(value, sort_keys=True, ensure_ascii=False)
