"""The indexed mails of the `growth` scenario: their load, and a client that changes them and remembers how."""

from __future__ import annotations

import random
from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any, Final

import msgspec

from benchmarks.capacity import mails
from benchmarks.capacity.steady_client import WrongReadError
from benchmarks.servers import ServerError
from themis import CollectionChange, IndexCreate, ThemisClient
from themis.placement import TokenTable
from themis_cli.files.pieces import load_entities
from themis_cli.schema import staged_change

_FIRST_DOCUMENTS: Final = 1000
_PIECE_DOCUMENTS: Final = 7500
"""They fit into a request of 8 MiB."""
_RECENT: Final = 100
_SAMPLE: Final = 2000
_LOOKUPS: Final = 100
_RANGES: Final = 10
_BY_NUMBER: Final = "FOR m IN mails FILTER m.n == @n RETURN UNSET(m, '_key', '_id', '_rev')"
_BY_KIND: Final = "FOR m IN mails FILTER m.kind == @kind LIMIT 3 RETURN m.n"
_COUNT_KIND: Final = "FOR m IN mails FILTER m.kind == @kind COLLECT WITH COUNT INTO n RETURN n"
_COUNT_RANGE: Final = "FOR m IN mails FILTER m.n >= @start && m.n < @end COLLECT WITH COUNT INTO n RETURN n"


def key(number: int) -> str:
    """Return the key of a document. The keys ascend, as time-ordered UUIDs do, so that a load needs few compactions."""
    return f"00000000-0000-7000-8000-{number:012x}"


def load(db: ThemisClient, count: int, token_table: Callable[[], TokenTable]) -> int:
    """Store and index the documents as sorted runs, by the requests of `themis import`; return their bytes.

    Unlike that command, it gives each shard pieces of its own, so that their files are larger and they load at once.
    """
    indexes = [IndexCreate(fields=["n"]), IndexCreate(fields=["kind"])]
    wanted = [CollectionChange(name=mails.NAME, model="document", load=True, indexes=indexes)]
    change = staged_change.start(db, "growth", wanted)
    staging = change.staging[0].name

    def store(numbers: Sequence[int], expected_bytes: int = 0) -> None:
        rows = [(key(number), msgspec.json.encode(mails.document(number))) for number in numbers]
        left = [numbers[at] for at in load_entities(db, staging, rows, expected_bytes)]
        db.collection(staging).put_many((key(number), mails.document(number)) for number in left)

    store(range(min(count, _FIRST_DOCUMENTS)), count * mails.DOCUMENT_BYTES)  # the cluster splits for what is to come
    table = token_table()
    shards, pieces = table.shard_ids(), defaultdict[str, list[int]](list)
    with ThreadPoolExecutor(len(shards)) as threads:
        in_flight: dict[str, Future[None]] = {}

        def send(shard: str) -> None:
            if shard in in_flight:
                in_flight[shard].result()  # a shard takes one run at a time
            in_flight[shard] = threads.submit(store, pieces.pop(shard))

        for number in range(_FIRST_DOCUMENTS, count):
            pieces[shard := table.shard_for_uuid(key(number))].append(number)
            if len(pieces[shard]) == _PIECE_DOCUMENTS:
                send(shard)
        for shard in list(pieces):
            send(shard)
        for piece in in_flight.values():
            piece.result()
    staged_change.commit(db, change, wanted)
    if (ended := staged_change.wait_for_end(db, change)).state != "done":
        raise ServerError(f"the schema change is {ended.state}: {ended.error}")
    return count * mails.DOCUMENT_BYTES


class Ledger:
    """A `Mix` that inserts, changes and deletes mails, and reads them by key and by both indexes."""

    def __init__(self, count: int) -> None:
        self._loaded = self._end = count
        self._written: dict[int, dict[str, Any] | None] = {}
        """The last write to each number; None for a delete."""
        self._recent = [0]
        self._unconfirmed: int | None = None
        """The number whose write has failed, and is repeated until it succeeds."""

    @property
    def writes(self) -> int:
        """How many documents it has written or deleted."""
        return len(self._written)

    def prepare(self, db: ThemisClient) -> None:
        """Open the connections."""
        db.collection(mails.NAME).count()

    def write(self, db: ThemisClient, turn: int) -> None:
        """Insert a mail, give one another kind, or delete one."""
        if self._unconfirmed is None:
            (action,) = random.choices(("insert", "change", "delete"), (1, 2, 1))
            number = self._end if action == "insert" else self._choose()
            changed = mails.document(number) | {"kind": random.randrange(mails.KINDS), "turn": turn}
            self._written[number] = None if action == "delete" else changed
            self._end, self._recent = max(self._end, number + 1), [*self._recent[-_RECENT:], number]
            self._unconfirmed = number
        self._confirm(db)

    def read(self, db: ThemisClient) -> None:
        """Get a mail, or one time in ten look up an index."""
        number = self._choose()
        (read,) = random.choices((self._get, self._look_up_number, self._look_up_kind), (18, 1, 1))
        read(db, number)

    def verify(self, db: ThemisClient) -> None:
        """Check the count, every write, and a new sample by key and by index; raises `WrongReadError`."""
        self._confirm(db)
        _require("the count", db.collection(mails.NAME).count(), self._kinds().total())
        numbers = [*self._written, *random.sample(range(self._loaded), min(self._loaded, _SAMPLE))]
        for number, stored in zip(numbers, db.batch_get("document", mails.NAME, map(key, numbers)), strict=True):
            self._require_mail("the key", number, [] if stored is None else [stored])
        for number in random.sample(numbers, min(len(numbers), _LOOKUPS)):
            self._look_up_number(db, number)

    def verify_indexes(self, db: ThemisClient) -> None:
        """Count all entries of both indexes; raises `WrongReadError`."""
        self._confirm(db)
        for kind, expected in self._kinds().items():
            _require(f"the index entries of kind {kind}", _count_by_index(db, _COUNT_KIND, kind=kind), expected)
        step = self._end // _RANGES + 1
        for start in range(0, self._end, step):
            numbers = range(start, min(start + step, self._end))
            deleted = sum(number in numbers for number, document in self._written.items() if document is None)
            found = _count_by_index(db, _COUNT_RANGE, start=start, end=start + step)
            _require(f"the index entries from number {start:,}", found, len(numbers) - deleted)

    def _confirm(self, db: ThemisClient) -> None:
        if (number := self._unconfirmed) is None:
            return
        if (document := self._written[number]) is None:
            db.collection(mails.NAME).delete(key(number))
        else:
            db.collection(mails.NAME).put(key(number), document)
        self._unconfirmed = None

    def _choose(self) -> int:
        return random.choice(self._recent) if random.randrange(4) == 0 else random.randrange(self._end)

    def _expected(self, number: int) -> dict[str, Any] | None:
        return self._written[number] if number in self._written else mails.document(number)

    def _kinds(self) -> Counter[int]:
        kinds = Counter({kind: len(range(kind, self._loaded, mails.KINDS)) for kind in range(mails.KINDS)})
        kinds.subtract(number % mails.KINDS for number in self._written if number < self._loaded)
        kinds.update(document["kind"] for document in self._written.values() if document)
        return kinds

    def _get(self, db: ThemisClient, number: int) -> None:
        stored = db.get("document", mails.NAME, key(number))
        self._require_mail("the key", number, [] if stored is None else [stored])

    def _look_up_number(self, db: ThemisClient, number: int) -> None:
        self._require_mail("the index", number, list(db.query(_BY_NUMBER, {"n": number})))

    def _look_up_kind(self, db: ThemisClient, number: int) -> None:
        kind = number % mails.KINDS
        found = list(db.query(_BY_KIND, {"kind": kind}))
        if self._unconfirmed not in found:
            _require(f"the kinds of {found}", [(self._expected(one) or {}).get("kind") for one in found], [kind] * 3)

    def _require_mail(self, by: str, number: int, found: Sequence[object]) -> None:
        if number != self._unconfirmed:
            expected = self._expected(number)
            _require(f"mail {number} by {by}", found, [] if expected is None else [expected])


def _count_by_index(db: ThemisClient, query: str, **parameters: int) -> object:
    if "index-only count" not in (plan := db.explain(query, parameters).text):
        raise ServerError(f"the index is not what answers this query:\n{plan}")
    (count,) = db.with_options(max_runtime_ms=3_600_000).query(query, parameters)
    return count


def _require(what: str, found: object, expected: object) -> None:
    if found != expected:
        raise WrongReadError(f"{what}: {_abridged(found)} instead of {_abridged(expected)}")


def _abridged(value: object) -> str:
    text = str(value)
    return text if len(text) < 100 else f"{text[:60]}...{text[-30:]}"
