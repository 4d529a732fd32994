"""The previous release applies the same log to the same bytes, until a newer rules version is activated.

Its state machine runs in a process of its own, from the sources that upgrades are tested with.
"""

from __future__ import annotations

import subprocess
import sys
from itertools import product
from pathlib import Path
from random import Random

import msgspec
import pytest

from server.tests.memory_engine import MemoryEngine
from server.tests.unit.statemachine.contents.test_indexes import entries, is_exact, layout
from server.tests.unit.statemachine.contents.test_points import DAY, rows
from server.tests.unit.statemachine.harness import NOW_MS, SHARD, MachineHarness, delete, put
from themis_server.gateway.request.idempotency_keys import pool_id
from themis_server.indexes.secondary.entries import Index
from themis_server.statemachine import rules, version
from themis_server.statemachine.commands.command import (
    ActivateRules,
    BackfillIndex,
    BatchPart,
    CollectionDescriptor,
    Command,
    DropCollection,
    ExpirePoints,
    Mutate,
    RegisterCollections,
    SetIndexes,
    SetInitialSize,
    SetOwnership,
    SetSchema,
    TrimEvents,
    Write,
    WriteOp,
    encode_command,
    encode_entry,
)
from themis_server.statemachine.commands.history import CloseSegment, EraseHistory, TrimHistory, WriteLabel
from themis_server.statemachine.commands.pools import KeyOrigin, Pool
from themis_server.statemachine.data import DataMachine
from themis_server.storage.engine import Overlay
from themis_server.storage.ownership import Ownership
from tools import previous, tree

pytestmark = pytest.mark.medium

_ENTRIES = 400
_RING = [[7, 50], [8, 50], [8, 51], [7, 50]]
_CLOCKWISE = {"type": "Polygon", "coordinates": [_RING[::-1]]}
_SHAPES = (
    [7, 50],
    {"type": "Polygon", "coordinates": [_RING]},
    _CLOCKWISE,
    {**_CLOCKWISE, "oriented": True},
    {"type": "MultiPolygon", "coordinates": [[_RING], [_RING[::-1]]]},
    {"type": "GeometryCollection", "geometries": [{"type": "LineString", "coordinates": _RING}]},
    {"type": "Feature", "geometry": {"type": "Point", "coordinates": [7, 50]}},
    "nowhere",
)
_INDEXES = (
    Index(1, ("at",), is_geo=True),
    Index(2, ("a", "b"), is_geo=True),
    Index(3, ("a",)),
    Index(4, ("b",), sparse=True, stored=("a",)),
    Index(5, ("at.coordinates[*]",)),
)
_APPLY = """
import sys, types, msgspec, themis_native
sys.modules["themis_raft"] = themis_native  # its name up to release 0.3
# Its native module is not built here. This one has the same entries, and a parser that keeps every text.
if sys.argv[1].startswith(("0.3.", "0.7.")):
    writer = themis_native.EntryWriter
    themis_native.EntryWriter = lambda reader, indexes: writer(reader, [(*index, True) for index in indexes])
    themis_native.FloatParser = lambda exact: types.SimpleNamespace(parse=exact)
import themis_server
from themis_server.statemachine.data import DataMachine
from themis_server.storage.engine import Overlay
if sys.argv[1].startswith("0.3."):
    from themis_server.storage.memory import MemoryEngine
else:
    from themis_server.storage import engine, pages  # the tests' engine imports these names from where they are now
    sys.modules["themis_server.storage.errors"], pages.Row = engine, tuple
    from server.tests.memory_engine import MemoryEngine

assert themis_server.__version__ == sys.argv[1]
shard, payloads = msgspec.msgpack.decode(sys.stdin.buffer.read())
engine = MemoryEngine()
machine = DataMachine(shard, engine)
for index, payload in enumerate(payloads, 1):
    overlay = Overlay(engine)
    machine.apply(index, 1, payload, overlay)
    engine.write(overlay)
sys.stdout.buffer.write(msgspec.msgpack.encode(list(engine.scan(b"", b"\\xff" * 8))))
"""


@pytest.mark.parametrize(
    ("by_rules", "kinds"),
    [
        (rules.FIRST, {b"C", b"D", b"E", b"F", b"I", b"J", b"M"}),
        (1, {b"B", b"C", b"D", b"E", b"F", b"G", b"I", b"J", b"M"}),
        (2, {b"A", b"B", b"C", b"D", b"E", b"F", b"G", b"I", b"J", b"M", b"O", b"U", b"W"}),
        (3, {b"A", b"B", b"C", b"D", b"E", b"F", b"G", b"I", b"J", b"M", b"O", b"U", b"W"}),
        (4, {b"A", b"B", b"C", b"D", b"E", b"F", b"G", b"I", b"J", b"M", b"O", b"U", b"W"}),
        (5, {b"A", b"B", b"C", b"D", b"E", b"F", b"G", b"I", b"J", b"M", b"O", b"U", b"W"}),
        (6, {b"A", b"B", b"C", b"D", b"E", b"F", b"G", b"H", b"I", b"J", b"M", b"O", b"U", b"W"}),
    ],
)
def test_replicas_of_both_releases_end_up_with_the_same_bytes(tmp_path: Path, by_rules: int, kinds: set[bytes]) -> None:
    payloads = _log(Random(7), by_rules)

    before = _applied_before(payloads, tmp_path)

    assert {key[:1] for key, _ in before} == kinds
    assert _applied(payloads, by_rules) == before


@pytest.mark.parametrize("records_max", [1, 5, 150])
def test_both_releases_keep_and_evict_the_same_idempotency_records(tmp_path: Path, records_max: int) -> None:
    random, now_ms = Random(records_max), NOW_MS
    payloads = [encode_entry(version.from_unix_ms(now_ms), [encode_command(ActivateRules(rules.ELAPSED_TIME))])]

    def command(number: int) -> bytes:
        """Each writes an entity of its own, which shows at the end whether the command was applied."""
        origin = random.choice([KeyOrigin.GENERATED] * 8 + list(KeyOrigin))
        pool = Pool(pool_id(origin, random.choice("aaab")), records_max + (random.random() < 0.03))
        digest, kept_ms = random.randrange(8 * records_max + 40).to_bytes(16), random.choice((40, 3000, 3000, 9000))
        ages = kept_ms * (random.random() < 0.7)
        return encode_command(Mutate((put(number),), 100, digest, b"f", now_ms + kept_ms, pool=pool, retention_ms=ages))

    for number in range(0, 6 * _ENTRIES, 3):
        now_ms += random.randrange(-5, 15)
        payloads.append(encode_entry(version.from_unix_ms(now_ms), [command(number + at) for at in range(3)]))

    assert _applied(payloads, rules.ELAPSED_TIME) == _applied_before(payloads, tmp_path)


def test_legacy_indexes_get_the_entries_of_release_0_7(tmp_path: Path) -> None:
    values = [b"0.1", b"0.20", b"1", b"1.000000000000000001", b"9007199254740993.0", b'"0.99999999999999999999"']
    values += [b"[7.0999999999999996,50.5]", b"[180.000000000000000001,0]", b'"2026-03-01T12:00:00.000500+02:00"']
    texts = ["a + b", "a * b", "a % b", "-a", "a < b", "SUM([a, b])", "FLOOR(a)", "ROUND(a)", "CONCAT(a, b)"]
    indexes = [Index(1, ("a", "b")), Index(2, ("a",), is_geo=True), Index(3, ("b",), where="a > 1", inputs=("a",))]
    indexes += [Index(number, (f".{text}",), inputs=("a", "b")) for number, text in enumerate(texts, 4)]
    writes = [put(n, b'{"a":%b,"b":%b}' % pair) for n, pair in enumerate(product(values, values))]
    commands = [ActivateRules(rules.SORTED_RUNS), SetIndexes(1, 2, "app", tuple(indexes)), Mutate(tuple(writes), 1000)]
    payloads = [encode_entry(version.from_unix_ms(NOW_MS), [encode_command(one)]) for one in commands]

    before = _applied_before(payloads, tmp_path, "0.7")

    assert len(before) > len(writes) * len(texts)
    assert _applied(payloads, rules.SORTED_RUNS) == before


def test_new_rules_rebuild_the_geo_indexes_of_release_0_3_and_no_others(tmp_path: Path) -> None:
    engine, written = MemoryEngine(), Overlay(MemoryEngine())
    written.pending.update(_applied_before(_log(Random(7), 2), tmp_path, "0.3"))
    engine.write(written)
    fed = MachineHarness(engine, by_rules=2)
    fed.entry(*[BackfillIndex(1, index.number, 100) for index in _INDEXES])
    before = [entries(fed, index.number) for index in _INDEXES]

    fed.entry(ActivateRules(rules.GEO_SHAPES))

    assert [built.is_complete for built in layout(fed).built] == [False, True, True, True, True]
    assert [entries(fed, index.number) for index in _INDEXES] == [[], *before[1:]]
    for number in range(40):
        fed.entry(BackfillIndex(1, 1, 2), ActivateRules(rules.GEO_SHAPES))
        fed.mutate(put(number, msgspec.json.encode({"at": _CLOCKWISE})), delete(39 - number), schema=3)
        is_exact(fed)
        fed = MachineHarness(engine) if number % 7 == 3 else fed  # a restart
    assert layout(fed).built[0].is_complete
    levels_before, levels = ({entry[0] for entry in found} for found in (before[0], entries(fed, 1)))
    assert 1 in levels_before, "clockwise polygons were read by every lookup"
    assert levels == {2}


def _applied_before(payloads: list[bytes], tmp_path: Path, which: str = previous.PREVIOUS) -> list[tuple[bytes, bytes]]:
    release = previous.known(which)
    previous.unpack(release, tmp_path)
    found = subprocess.run(
        [sys.executable, "-c", _APPLY, release.version],
        input=msgspec.msgpack.encode((SHARD, payloads)),
        env={"PYTHONPATH": f"{tmp_path}/server/src:{tmp_path}/clients/python/src:{tree.ROOT}"},
        capture_output=True,
        check=True,
    )
    return msgspec.msgpack.decode(found.stdout, type=list[tuple[bytes, bytes]])


def _applied(payloads: list[bytes], by_rules: int) -> list[tuple[bytes, bytes]]:
    engine = MemoryEngine()
    machine = DataMachine(SHARD, engine)
    for index, payload in enumerate(payloads, 1):
        overlay = Overlay(engine)
        machine.apply(index, 1, payload, overlay)
        engine.write(overlay)
    assert machine.state.rules == by_rules
    return list(engine.scan(b"", b"\xff" * 8))


def _log(random: Random, by_rules: int) -> list[bytes]:
    """Return entries with everything in them that the rules know."""

    def write() -> Write:
        op = random.choice((WriteOp.PUT, WriteOp.PUT, WriteOp.PATCH, WriteOp.DELETE))
        if by_rules and random.random() < 0.1:
            op = WriteOp.CHECK
        document = b"" if op is WriteOp.DELETE else b'{"%c":%d}' % (random.choice(b"ab"), random.randrange(99))
        if by_rules >= rules.INDEXES and op is WriteOp.PUT:
            document = b'%b,"at":%b}' % (document[:-1], msgspec.json.encode(random.choice(_SHAPES)))
        expect = random.choice((None, None, None, (0,), (-1,), (5,)))
        return Write(
            op,
            random.randrange(1, 4),
            random.randrange(40).to_bytes(16),
            document,
            expect,
            random.random() < 0.5,
            random.choice(("", "alice", "München")) if by_rules else "",
        )

    def command(now_ms: int) -> Command:
        if random.random() < 0.01:
            return DropCollection(3)
        if by_rules >= rules.INDEXES and random.random() < 0.15:
            number, revision = random.randrange(1, 4), now_ms - NOW_MS
            return random.choice(
                (
                    SetIndexes(number, revision, "app", _INDEXES[random.randrange(number) :]),
                    BackfillIndex(number, random.choice(_INDEXES).number, 30),
                    BackfillIndex(number, 1, 30),
                    SetSchema(number, random.randrange(1, 4)),
                    Mutate((), 100, points=rows(random.randrange(40), bucket=DAY + random.randrange(3))),
                    ExpirePoints(1, DAY + 1),
                )
            )
        if by_rules and random.random() < 0.1:
            number = random.randrange(1, 5)
            return random.choice(
                (
                    RegisterCollections((CollectionDescriptor(number, "app", "x"),)),
                    SetInitialSize(number, 7),
                    TrimEvents(version.from_unix_ms(now_ms - 9000)),
                )
            )
        if by_rules >= rules.HISTORY and random.random() < 0.1:
            segment = (now_ms - NOW_MS) // 3000
            erase = EraseHistory(random.randrange(1, 4), random.randrange(40).to_bytes(16))
            return random.choice((CloseSegment(segment, now_ms), TrimHistory(max(segment - 3, 0)), erase))
        digest = random.randrange(99).to_bytes(16) if random.random() < 0.5 else b""
        writes = tuple([write() for _ in range(random.randrange(1, 4))])
        atomic = bool(by_rules) and random.random() < 0.3
        schema = random.choice((2, 3, 3, 3)) if by_rules >= rules.SCHEMAS else 0
        part = None
        if by_rules >= rules.BATCH_RECORDS and digest and random.random() < 0.3:
            writes = tuple([write() for _ in range(30)])
            part = BatchPart(digest, b"b", tuple(sorted(random.sample(range(40), len(writes)))))
        expires_ms, label = now_ms + random.randrange(9000), None
        if by_rules >= rules.HISTORY and random.random() < 0.9:
            recorded, unrecorded = random.choice((((1, 2, 3), ()), ((1, 2), (3,))))
            label = WriteLabel(random.randrange(200).to_bytes(8), now_ms, "ann", len(writes), recorded, unrecorded)
        return Mutate(writes, 100, digest, b"f", expires_ms, 20, atomic, schema=schema, part=part, label=label)

    payloads = []
    now_ms = NOW_MS
    if by_rules:
        begun: tuple[Command, ...] = ActivateRules(by_rules), SetOwnership(Ownership(1, 3, ((0, (1 << 64) - 1),)))
        payloads.append(encode_entry(version.from_unix_ms(now_ms), list(map(encode_command, begun))))
    for _ in range(_ENTRIES):
        now_ms += random.randrange(-50, 200)
        commands = [encode_command(command(now_ms)) for _ in range(random.randrange(1, 4))]
        payloads.append(encode_entry(version.from_unix_ms(now_ms), commands))
    return payloads
