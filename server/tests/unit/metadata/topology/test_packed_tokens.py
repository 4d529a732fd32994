"""The packed token table: what is stored, who can read it, and what clients are sent."""

import asyncio
import json
import random

import msgspec
import pytest
from msgspec.structs import replace

from server.tests.unit.api.calls.test_call import call
from server.tests.unit.clustered import Clustered
from server.tests.unit.metadata.topology.test_moves import NODE, random_ranges
from themis.placement import HASH_MAX, TokenTable
from themis_server.api.handlers.system import SystemHandlers
from themis_server.metadata.recovery import writeback
from themis_server.metadata.stores.local_cache import InMemoryCache
from themis_server.metadata.topology import fencing, packed_tokens
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.model import Topology
from themis_server.observability.instruments import Instruments
from themis_server.storage.hash_ranges import HashRanges
from tools import tree

TOPOLOGY = topologies.initial(NODE, 4, 8)


def unpacked_elsewhere(packed):
    """Unpack as another node does, which has not just packed it."""
    packed_tokens._recent.clear()
    return packed_tokens.unpack(packed)


def as_release_0_3_copies(data):
    return msgspec.json.encode(msgspec.json.decode(data, type=Topology))


def test_the_vectors_are_read_and_written():
    vectors = json.loads((tree.ROOT / "spec" / "vectors" / "ring.json").read_text())["vectors"]
    valid = [vector for vector in vectors if vector["op"] == "from_packed" and "expect" in vector]
    assert valid
    for vector in valid:
        tokens = tuple(map(tuple, vector["expect"]["tokens"]))
        assert unpacked_elsewhere(vector["input"]["packed"]) == tokens
        assert unpacked_elsewhere(packed_tokens.pack(tokens)) == tokens


@pytest.mark.medium
def test_nodes_and_clients_read_the_same_table_after_any_moves():
    rng, tokens = random.Random(3), TOPOLOGY.tokens
    for _ in range(300):
        edges = [0, HASH_MAX, rng.getrandbits(64), *[int(token, 16) for token, _ in rng.sample(tokens, 3)]]
        owner = topologies.shard_id(rng.choice([1, 2, 63, 64, 1000, 65535]))
        tokens = packed_tokens.reassigned(tokens, random_ranges(rng, edges), owner)
        packed = packed_tokens.pack(tokens)
        assert unpacked_elsewhere(packed) == tokens
        assert TokenTable.from_packed(packed).to_wire() == list(map(list, tokens))


def test_a_table_that_lacks_a_ring_token_is_kept_exactly():
    for at in range(len(TOPOLOGY.tokens)):
        tokens = TOPOLOGY.tokens[:at] + TOPOLOGY.tokens[at + 1 :]
        assert unpacked_elsewhere(packed_tokens.pack(tokens)) == tokens


def test_a_move_back_leaves_no_split_behind():
    owned = HashRanges(TokenTable.from_wire(TOPOLOGY.tokens).ranges("shard_001"))
    part = HashRanges([(start + 5, end - 5) for start, end in owned.pairs])
    moved = packed_tokens.reassigned(TOPOLOGY.tokens, part, "shard_009")
    assert len(moved) > len(TOPOLOGY.tokens)
    assert packed_tokens.reassigned(moved, part, "shard_001") == TOPOLOGY.tokens


def test_tokens_are_stored_as_pairs_until_all_nodes_run_0_4():
    mixed = replace(TOPOLOGY, release="0.3")
    assert msgspec.json.decode(topologies.encode(mixed), type=Topology) == mixed
    assert json.loads(topologies.encode(TOPOLOGY))["tokens"] == []
    for data in (topologies.encode(TOPOLOGY), msgspec.json.encode(TOPOLOGY)):
        packed_tokens._recent.clear()
        assert topologies.decode(data) == TOPOLOGY


def test_an_unchanged_table_is_not_parsed_again():
    known = topologies.decode(topologies.encode(TOPOLOGY))
    assert topologies.decode(topologies.encode(replace(known, epoch=2))).tokens is known.tokens


def test_a_damaged_table_is_a_decoding_error():
    stored = json.loads(topologies.encode(TOPOLOGY))
    with pytest.raises(msgspec.ValidationError, match="packed_tokens"):
        topologies.decode(json.dumps({**stored, "packed_tokens": "BAgB"}).encode())


def test_a_copy_that_release_0_3_saved_without_tokens_is_replaced_and_never_written_back():
    local, data = InMemoryCache(), topologies.encode(TOPOLOGY)
    local.save(fencing.NAME, as_release_0_3_copies(data))
    assert writeback.load_cached(local, (1, 1)) is None
    assert fencing.Fence(local).admit(data) == TOPOLOGY
    assert fencing.Fence(local).seen == TOPOLOGY


@pytest.mark.medium
async def test_a_client_is_sent_the_table_only_when_it_has_changed():
    cluster = Clustered()
    view = cluster.view
    handlers = SystemHandlers(
        view, cluster.cluster_health, lambda: None, Instruments("0.4.0"), lambda: asyncio.sleep(0)
    )

    async def get(held=None):
        headers = {} if held is None else {"Accept": f"application/json; token-table={held}, application/problem+json"}
        return json.loads((await handlers.topology(call("getTopology", headers=headers))).body)

    first = await get("none")
    held = first["token_table"]["id"]
    assert first["tokens"] == []
    assert TokenTable.from_packed(first["token_table"]["packed"]).items() == view.table.items()

    view.update(replace(view.current, epoch=43))
    assert (await get(held))["token_table"] == {"id": held}

    moved = packed_tokens.reassigned(view.current.tokens, HashRanges([(0, 9)]), "shard_002")
    view.update(replace(view.current, epoch=44, tokens=moved, tokens_since=44))
    assert TokenTable.from_packed((await get(held))["token_table"]["packed"]).items() == view.table.items()
    plain = await get()
    assert plain.keys() == {"epoch", "nodes", "shards", "tokens"}
    assert plain["tokens"] == list(map(list, moved))
