"""An index has the entries of exactly the documents below its cursor, whatever happens while it is built."""

from __future__ import annotations

from random import Random
from typing import Any

import orjson
import pytest
from hypothesis import given
from hypothesis import strategies as st
from msgspec.structs import replace

from server.tests.unit.statemachine.harness import DOCUMENT_BYTES_MAX, SHARD, MachineHarness, delete, patch, put
from themis_server.indexes.secondary import layouts
from themis_server.indexes.secondary.entries import OVERFLOW_ENTRY, Index
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.statemachine.commands.command import (
    BackfillIndex,
    Command,
    DropCollection,
    Mutate,
    SetIndexes,
    Write,
)
from themis_server.statemachine.data import DataMachine
from themis_server.storage import keys, values

BY_A = Index(1, ("a",))
BY_TAG = Index(2, ("tags[*]", "a"), True)


def layout(fed: MachineHarness, collection: int = 1) -> layouts.IndexLayout:
    return layouts.decode(fed.engine.get(keys.indexes(SHARD, collection)))


def entries(fed: MachineHarness, index: int, collection: int = 1) -> list[bytes]:
    prefix = keys.index_prefix(SHARD, collection, index)
    return [key[len(prefix) :] for key, _ in fed.engine.scan(prefix, keys.after_prefix(prefix))]


def is_exact(fed: MachineHarness) -> None:
    """Compare every index with what the documents say."""
    found = dict(fed.engine.scan(*keys.entries_range(SHARD, 1)))
    wanted = set()
    for built in layout(fed).built:
        prefix = keys.index_prefix(SHARD, 1, built.index.number)
        for key, stored in fed.engine.scan(*keys.entity_range(SHARD, 1)):
            if key[-16:] < built.cursor:
                document = orjson.loads(values.document_of(stored))
                wanted |= {prefix + entry + key[-16:] for entry in EntryExtractor(built.index, "app").entries(document)}
    assert found.keys() == wanted


def test_what_is_written_has_its_entries_at_once() -> None:
    fed = MachineHarness()
    fed.entry(SetIndexes(1, 5, "app", (BY_A,)))
    assert layout(fed).built[0].is_complete, "there was nothing to build"

    fed.mutate(put(1, b'{"a":2}'), put(2, b'{"a":1}'), put(3, b"{}"))

    assert [entry[-1] for entry in entries(fed, 1)] == [3, 2, 1]
    fed.mutate(patch(1, b'{"a":0}'), delete(2))
    assert [entry[-1] for entry in entries(fed, 1)] == [3, 1]
    is_exact(fed)


_SPELLED = (
    st.sampled_from(
        ["null", "true", "false", "-0", "-0.0", "1.0", "1", "1E2", "5e-324", "[1]", "{}", '"\\u0000"', '""']
    )
    | st.integers(-(2**63), 2**63 - 1).map(str)
    | st.integers(2**53, 2**53 + 4).map(str)
    | st.floats(allow_nan=False, allow_infinity=False).map(repr)
    | st.text().map(lambda text: orjson.dumps(text).decode())
    | st.builds(lambda count, end: f'"{"x" * count}{end}"', st.integers(1019, 1025), st.sampled_from(["", "é€"]))
)
_MEMBERS = st.lists(st.tuples(st.sampled_from(["a", "b", "\\u0061", "_from"]), _SPELLED), max_size=3)


@pytest.mark.medium
@given(st.lists(st.tuples(st.integers(1, 3), st.none() | _MEMBERS), min_size=2, max_size=8))
def test_entries_are_the_same_however_values_are_spelled(writes: list[tuple[int, Any]]) -> None:
    """Simple values are written by compiled code and the others by Python, also one over the other."""
    indexes = (BY_A, Index(2, ("b",), True), Index(3, ("b", "a")), Index(4, ("a", "b"), True), Index(5, ("_from",)))
    fed = MachineHarness()
    for turn, (number, members) in enumerate(writes):
        text = ", ".join([f'"{name}": {value}' for name, value in members or ()])
        fed.entry(Mutate((delete(number) if members is None else put(number, f"{{{text}}}".encode()),), 1 << 20))
        if turn == 0:
            fed.entry(SetIndexes(1, 5, "app", indexes))
        elif turn == 1:
            for index in indexes:
                fed.entry(BackfillIndex(1, index.number, 10))
        is_exact(fed)
    assert all(built.is_complete for built in layout(fed).built)


def test_stored_values_distinguish_null_from_missing() -> None:
    fed = MachineHarness()
    fed.entry(SetIndexes(1, 5, "app", (Index(1, ("a",), stored=("b",)),)))

    for document in (b'{"a":1,"b":null}', b'{"a":1}', b'{"a":1,"b":2}'):
        fed.mutate(put(1, document))

        ((_, excerpt),) = fed.engine.scan(*keys.entries_range(SHARD, 1))
        assert values.document_of(excerpt) == document


def test_a_failed_atomic_command_leaves_no_entries() -> None:
    fed = MachineHarness()
    fed.entry(SetIndexes(1, 5, "app", (BY_A,)))
    fed.mutate(put(1, b'{"a":1}'))

    fed.entry(Mutate((put(1, b'{"a":2}'), put(2, b'{"a":3}', expect=(7,))), DOCUMENT_BYTES_MAX, atomic=True))

    assert len(entries(fed, 1)) == 1
    is_exact(fed)


def test_an_older_revision_changes_nothing_and_a_dropped_index_leaves_nothing() -> None:
    fed = MachineHarness()
    fed.entry(SetIndexes(1, 5, "app", (BY_A,)))
    fed.mutate(put(1, b'{"a":1,"tags":["x","y"]}'))
    fed.entry(SetIndexes(1, 4, "app", ()))
    assert len(entries(fed, 1)) == 1

    fed.entry(SetIndexes(1, 6, "app", (BY_TAG,)))

    assert entries(fed, 1) == []
    assert [built.cursor for built in layout(fed).built] == [b""]
    fed.entry(BackfillIndex(1, 2, 10))
    assert len(entries(fed, 2)) == 2
    fed.entry(DropCollection(1))
    assert entries(fed, 2) == []
    assert layout(fed) == layouts.IndexLayout()
    fed.entry(SetIndexes(1, 7, "app", (BY_TAG,)), BackfillIndex(1, 2, 10))
    assert layout(fed) == layouts.IndexLayout(), "a collection that is gone has no indexes any more"


def test_a_document_with_too_many_members_has_one_entry() -> None:
    fed = MachineHarness()
    fed.entry(SetIndexes(1, 5, "app", (BY_TAG,)))

    fed.mutate(put(1, b'{"a":1,"tags":[%b]}' % b",".join([b"%d" % number for number in range(2000)])))

    assert entries(fed, 2) == [OVERFLOW_ENTRY + (1).to_bytes(16)]


@pytest.mark.parametrize(
    "document",
    [
        b' { "a" : 1.50 , "tags" : [ 1, [2], {"b": null} ] } ',
        b'{"\\u0061":"\\u00e9\\n","tags":["\\""]}',
        b'{"a":1,"b":{"a":2},"a":3,"tags":["a"]}',
        b'{"b":{"a":2,"tags":[1]},"c":"a"}',
        b'{"a":9007199254740993,"tags":[-0.0,1e300,18446744073709551615]}',
    ],
)
def test_a_build_makes_the_entries_that_a_write_removes(document: bytes) -> None:
    fed = MachineHarness()
    fed.mutate(put(1, document))
    fed.entry(SetIndexes(1, 5, "app", (BY_A, BY_TAG)), BackfillIndex(1, 1, 10), BackfillIndex(1, 2, 10))
    assert entries(fed, 1)
    is_exact(fed)

    fed.mutate(delete(1))

    assert entries(fed, 1) == entries(fed, 2) == []


@pytest.mark.medium
@pytest.mark.parametrize("seed", range(40))
def test_it_is_exact_after_every_step_of_a_build(seed: int) -> None:
    random = Random(seed)
    fed = MachineHarness()
    revision = 0

    def write() -> Write:
        uuid = random.randrange(60)
        document = b'{"a":%d,"tags":%s}' % (random.randrange(4), random.choice((b"[1,2]", b"[2,null]", b"[]", b"7")))
        return random.choice((put(uuid, document), put(uuid, document), patch(uuid, b'{"a":null}'), delete(uuid)))

    fed.mutate(*[put(uuid, b'{"a":%d,"tags":[%d]}' % (uuid % 3, uuid)) for uuid in range(0, 60, 2)])
    for _ in range(80):
        commands: list[Command] = []
        for _ in range(random.randrange(1, 4)):
            what = random.random()
            if what < 0.1:
                revision += 1
                commands.append(SetIndexes(1, revision, "app", random.choice(((BY_A,), (BY_TAG,), (BY_A, BY_TAG)))))
            elif what < 0.5:
                commands.append(BackfillIndex(1, random.choice((1, 2)), random.randrange(1, 12)))
            else:
                commands.append(Mutate((write(), write()), DOCUMENT_BYTES_MAX, atomic=random.random() < 0.5))
        fed.entry(*commands)
        is_exact(fed)
        if random.random() < 0.2:
            fed.machine = DataMachine(SHARD, fed.engine)  # as after a start, or a snapshot


def test_entries_follow_expressions_predicates_and_names() -> None:
    fed = MachineHarness()
    fed.mutate(put(1, b'{"a":"C"}'), put(2, b'{"a":"b"}'), put(3, b'{"gone":1}'))
    partial = Index(1, (".LOWER(a)",), where="!gone", inputs=("a", "gone"))
    fed.entry(SetIndexes(1, 5, "app", (partial, Index(2, ("_key",)))))
    for number in (1, 2):
        fed.entry(BackfillIndex(1, number, 10))
    assert [[entry[-1] for entry in entries(fed, number)] for number in (1, 2)] == [[2, 1], [1, 2, 3]]

    fed.mutate(replace(put(1, b'{"a":"C"}'), name="z"), patch(2, b'{"gone":true}'), patch(3, b'{"gone":null}'))

    assert [[entry[-1] for entry in entries(fed, number)] for number in (1, 2)] == [[3, 1], [2, 3, 1]]
    assert layout(fed).built[0].index == partial
