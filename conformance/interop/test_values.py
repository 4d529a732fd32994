"""Each SDK writes its native values, and all three read them back, also after a query has copied them.

A sample travels as a `Description`, whose strings do not depend on the encoding under test.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta, timezone
from decimal import Decimal
from functools import partial
from typing import Any
from uuid import UUID, uuid4

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from themis import ThemisClient
from tools import matrices

Description = dict[str, Any]
Peer = Callable[[str, str, Description | None], Description | None]
"""Executes `put`, `bind`, `get` or `find` for a key."""

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_ZONE = timezone(timedelta(hours=5, minutes=45))
_MILLISECOND = timedelta(milliseconds=1)
_INSERT = "INSERT MERGE(@sample, {_key: @key}) INTO samples"
_COPY = "INSERT MERGE(DOCUMENT(samples, @key), {_key: @copy}) INTO samples"


@dataclass
class Sample:
    """One value of each type."""

    at: datetime
    amount: Decimal
    ratio: float
    count: int
    blob: bytes
    id: UUID
    text: str | None
    children: list[Sample]


def _describe(sample: Sample) -> Description:
    return {
        "at": str((sample.at - _EPOCH) // _MILLISECOND),
        "amount": f"{sample.amount:f}",
        "ratio": repr(sample.ratio + 0.0),  # JavaScript writes -0 as 0
        "count": str(sample.count),
        "blob": sample.blob.hex(),
        "id": str(sample.id),
        "text": None if sample.text is None else sample.text.encode().hex(),
        "children": list(map(_describe, sample.children)),
    }


def _build(described: Description) -> Sample:
    return Sample(
        (_EPOCH + int(described["at"]) * _MILLISECOND).astimezone(_ZONE),
        Decimal(described["amount"]),
        float(described["ratio"]),
        int(described["count"]),
        bytes.fromhex(described["blob"]),
        UUID(described["id"]),
        None if described["text"] is None else bytes.fromhex(described["text"]).decode(),
        list(map(_build, described["children"])),
    )


def _python(db: ThemisClient, op: str, key: str, described: Description | None) -> Description | None:
    samples = db.collection("samples", type=Sample)
    if described is None:
        found = samples.get(key) if op == "get" else samples.find_one({"_key": key})
        return None if found is None else _describe(found)
    if op == "put":
        samples.put(key, _build(described))
    else:
        db.query(_INSERT, key=key, sample=_build(described))
    return None


def _remote(process: Callable[..., Any], op: str, key: str, described: Description | None) -> Description | None:
    found = process(op, key=key, sample=described, query=_INSERT)
    return None if found is None else _describe(_build(found))


@pytest.fixture(scope="module")
def db(url: str) -> Iterator[ThemisClient]:
    with ThemisClient(url, timeout=60) as client:
        client.create_collection("samples", "document")
        yield client


@pytest.fixture(scope="module")
def peers(processes: dict[str, Callable[..., Any]], db: ThemisClient) -> dict[str, Peer]:
    return {"python": partial(_python, db), **{name: partial(_remote, process) for name, process in processes.items()}}


_AWKWARD_TEXTS = [
    '"\\\0\u2028\ufeff😀e\u0301',
    "2026-05-04T02:00:00+02:00",
    "null",
    ":12345678901234567890123,",
    "1.50",
]


def _samples(children: st.SearchStrategy[list[Sample]]) -> st.SearchStrategy[Sample]:
    return st.builds(
        Sample,
        at=st.datetimes(datetime(1, 1, 2), datetime(9999, 12, 30), timezones=st.just(UTC)),
        amount=st.builds("{}e-{}".format, st.integers(-(10**40), 10**40), st.integers(0, 30)).map(Decimal),
        ratio=st.floats(allow_nan=False, allow_infinity=False),
        count=st.integers(-(2**63), 2**64 - 1),
        blob=st.binary(),
        id=st.uuids(),
        text=st.none() | st.text() | st.sampled_from(_AWKWARD_TEXTS),
        children=children,
    )


_SAMPLES = st.recursive(_samples(st.builds(list)), lambda inner: _samples(st.lists(inner, max_size=2)), max_leaves=4)
_EXTREME = Sample(_EPOCH, Decimal(10**25 + 1), 1e20, 2**64 - 1, b"\xfb\xff", UUID(int=2**127), None, [])
_SMALL = replace(_EXTREME, amount=Decimal("0.0001"), text="😀" * 3000)
_NESTED = Sample(
    _EPOCH, Decimal("19.90"), 5e-324, 2**53 + 1, b"", UUID(int=10), "".join(_AWKWARD_TEXTS), [_EXTREME, _SMALL]
)


@pytest.mark.parametrize("writer", ["python", "javascript", "java"])
@settings(max_examples=10 if matrices.is_sampled() else 100)
@given(sample=_SAMPLES, write=st.sampled_from(["put", "bind"]))
@example(sample=_NESTED, write="put")
@example(sample=_NESTED, write="bind")
def test_every_sdk_reads_what_one_has_written(
    db: ThemisClient, peers: dict[str, Peer], writer: str, sample: Sample, write: str
) -> None:
    key, copy, described = str(uuid4()), str(uuid4()), _describe(sample)

    peers[writer](write, key, described)
    db.query(_COPY, key=key, copy=copy)

    for reader, peer in peers.items():
        assert peer("get", key, None) == described, reader
        assert peer("find", copy, None) == described, reader
    # A filter matches only if the stored form is the same too.
    written = _build(described)  # in whole milliseconds, which is all that JavaScript's Date holds
    same = {name: getattr(written, name) for name in ("at", "amount", "count", "blob", "id", "text")}
    assert db.collection("samples").count({"_key": key, **same}) == 1
