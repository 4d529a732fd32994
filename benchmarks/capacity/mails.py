"""The large collection: documents of 1 kB that compress poorly, and their verification."""

from __future__ import annotations

import random
from base64 import b64encode
from collections.abc import Set
from functools import cache
from typing import Any, Final

from benchmarks.servers import ServerError
from themis import ThemisClient

NAME: Final = "mails"
DOCUMENT_BYTES: Final = 1000
KINDS: Final = 10
REMOVED_KIND: Final = 3
GROUP: Final = "FOR m IN mails COLLECT kind = m.kind WITH COUNT INTO n RETURN [kind, n]"
REMOVE: Final = f"FOR m IN mails FILTER m.kind == {REMOVED_KIND} REMOVE m IN mails"
_BODY_BYTES: Final = DOCUMENT_BYTES - 32
_STRIDE: Final = 1_000_003
_SAMPLE: Final = 5000


@cache
def _text() -> str:
    return b64encode(random.Random(1).randbytes(24 << 20)).decode()


def key(number: int) -> str:
    """Return the key of a document."""
    return f"m{number}"


def document(number: int) -> dict[str, Any]:
    """Return a document."""
    start = number * _STRIDE % (len(_text()) - _BODY_BYTES)
    return {"n": number, "kind": number % KINDS, "body": _text()[start : start + _BODY_BYTES]}


def groups(count: int, kinds: Set[int]) -> list[list[int]]:
    """Return the result of `GROUP` if, of `count` documents, those of some kinds exist."""
    return [[kind, len(range(kind, count, KINDS))] for kind in sorted(kinds)]


def verify(db: ThemisClient, count: int, kinds: Set[int]) -> None:
    """Compare the collection's count and a new random sample with what it should hold; raises `ServerError`."""
    expected = sum(size for _, size in groups(count, kinds))
    if (found := db.collection(NAME).count()) != expected:
        raise ServerError(f"{NAME} has {found:,} documents instead of {expected:,}")
    numbers = random.sample(range(count), min(count, _SAMPLE))
    for number, stored in zip(numbers, db.batch_get("document", NAME, map(key, numbers)), strict=True):
        if stored != (document(number) if number % KINDS in kinds else None):
            raise ServerError(f"{NAME}/{key(number)} is wrong: {str(stored)[:80]}")
