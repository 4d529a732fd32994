"""The functions for whole batches agree with those for one item."""

import json
from itertools import product
from random import Random
from types import SimpleNamespace
from uuid import uuid5

import pytest

from themis_server._generated.placement import TokenTable, build_token_table
from themis_server._generated.urn import NIL_UUID, InvalidUrn, split_urn, uuid_to_bytes
from themis_server.api.parsers.names import unusual_names, validate_name
from themis_server.errors import ThemisServerError
from themis_server.gateway.documents.commands import WriteLimits
from themis_server.gateway.entities.urn_columns import UrnColumns
from themis_server.gateway.pacer import Pacer, paced_slices
from themis_server.gateway.routing.router import Router
from themis_server.gateway.writes.waves import WriteColumns, into_waves
from themis_server.schema.keys import UUID_NAMESPACE
from themis_server.storage.placement import colocated_id, prefix_placed
from themis_server.storage.writes import Write, WriteOp

PREFIX, UUID = "urn:themis:document:app:users:", "0a1b2c3d-4e5f-6789-abcd-ef0123456789"
URNS = [
    *[PREFIX + end for end in (UUID, UUID.upper(), NIL_UUID, UUID[:-1], UUID + "0", UUID[:-1] + "٣", UUID[::-1])],
    *[start + UUID for start in ("", "URN" + PREFIX[3:], PREFIX.upper(), PREFIX + "x:", PREFIX.replace("app", "App"))],
    "",
    UUID[:9],
    UUID[9:],
]
LIMITS = WriteLimits(1000, 1, 1, command_bytes_max=300, atomic_bytes_max=1000)


def router(count=3):
    groups = {f"shard_{number:03}": number for number in range(1, count + 1)}
    return Router(SimpleNamespace(table=TokenTable(build_token_table(list(groups))), groups=groups))


@pytest.mark.parametrize("shards", [1, 3])
def test_many_keys_are_routed_and_counted_as_each_is_alone(shards):
    keys, together, alone = [bytes([n]) * 16 for n in range(50)], router(shards), router(shards)
    owners = list(map(alone.owner, keys))

    assert (together.owners(keys), together.routed) == (owners, alone.routed)
    assert {at: owner for owner, indexes in together.by_owner(keys).items() for at in indexes} == dict(
        enumerate(owners)
    )


def test_a_urn_is_parsed_as_it_is_alone_whatever_its_neighbor():
    columns, pairs = UrnColumns(), list(product(URNS, repeat=2))
    for pair in pairs:
        columns.extend(pair)

    for at, urn in enumerate([urn for pair in pairs for urn in pair]):
        try:
            prefix, uuid = split_urn(urn)
            expected = prefix + uuid, prefix, uuid_to_bytes(uuid), "None"
        except InvalidUrn as error:
            expected = urn, "", bytes(16), str(error)
        assert (columns.texts[at], columns.prefixes[at], columns.uuids[at], str(columns.errors.get(at))) == expected


@pytest.mark.parametrize("spell", [lambda name: f'["{name}"]', lambda name: json.dumps([name], ensure_ascii=False)])
def test_only_valid_names_pass_as_ordinary(spell):
    ordinary = ["m1", "ada.lovelace@analytical-engine.example.org", "München", "f" * 33, "f" * 39, "ü" * 127]
    names = [*ordinary, ".", "..", UUID, "f" * 34, "f" * 38, "x" * 255, "ü" * 128, "Mu\u0308nchen", "\u212b"]
    names += [f"a{chr(code)}" for code in range(0x400)]
    uuids = [str(uuid5(UUID_NAMESPACE, spell(name))) for name in names]

    unusual = unusual_names(names, [PREFIX + uuid for uuid in uuids])

    assert min(unusual) == len(ordinary)
    for at in set(range(len(names))) - set(unusual):
        assert validate_name(names[at], uuids[at]) == names[at]
    assert unusual_names(["", "m1", "m2"], [PREFIX + uuids[0]] * 3) == [2]


def test_slices_end_where_a_pacer_is_due():
    pacer, sizes = Pacer(), [*[0] * 300, *Random(1).choices([0, 1000, 50_000, 300_000], k=60), 1]

    due = [end for end, size in enumerate(sizes, 1) if pacer.is_due(range(size))]

    assert [min(part.stop, len(sizes)) for part in paced_slices(sizes)] == sorted({*due, len(sizes)})


@pytest.mark.parametrize("collection", [1, prefix_placed(1), colocated_id(5, 1)])
def test_each_shard_gets_its_writes_in_order_in_full_commands(collection):
    random, whole, single = Random(1), router(), router()
    sizes = random.choices([100, 100, 101, 200, 301], k=200)
    writes = [Write(WriteOp.PUT, collection, random.randbytes(16), bytes(size - 64)) for size in sizes]
    expected = {}
    for at, write in enumerate(writes):
        chunks = expected.setdefault(single.owner(write.placement), [])
        if not chunks or sum(sizes[one] for one in [*chunks[-1], at]) > LIMITS.command_bytes_max:
            chunks.append([])
        chunks[-1].append(at)

    waves = into_waves(WriteColumns(range(len(writes)), writes, writes), whole, LIMITS, atomic=False)

    assert {shard: [wave[shard].positions for wave in waves if shard in wave] for shard in waves[0]} == expected
    assert whole.routed == single.routed


def test_atomic_writes_are_one_command_up_to_their_limit():
    writes = [Write(WriteOp.PUT, 1, bytes(16), bytes(36))] * 11

    assert len(into_waves(WriteColumns(range(10), writes[:10], writes[:10]), router(), LIMITS, atomic=True)) == 1
    with pytest.raises(ThemisServerError, match="exceed 1000 bytes"):
        into_waves(WriteColumns(range(11), writes, writes), router(), LIMITS, atomic=True)
