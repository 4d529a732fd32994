from __future__ import annotations

from contextlib import suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.inprocess import urn
from server.tests.unit.inprocess_cluster import InProcessCluster, document, get, leads_all, put
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request import session
from themis_server.shard.consistency.read_guard import Consistency, Level
from themis_server.statemachine.version import VERSION_MAX

shard_ids = st.from_regex(r"\A[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")
sessions = st.dictionaries(shard_ids, st.integers(1, VERSION_MAX), min_size=1, max_size=20)


@pytest.mark.medium
@given(sessions)
def test_a_token_is_read_as_it_was_written(seen: dict[str, int]) -> None:
    assert session.parse(session.render(seen)) == seen


def test_of_a_shard_that_is_named_twice_the_greater_version_counts() -> None:
    assert session.parse("s1:5, s2:7 ,s1:9,s1:3") == {"s1": 9, "s2": 7}


@pytest.mark.parametrize(
    "text",
    [
        "",
        " ",
        ",",
        "s1:5,",
        ",s1:5",
        "s1",
        "s1:",
        ":5",
        "s1:0",
        "s1:05",
        "s1:-5",
        "s1:+5",
        "s1:5.0",
        "s1:5 5",
        "s1 :5",
        "s1:٣",
        f"s1:{VERSION_MAX + 1}",
        "s1:99999999999999999",
        "-s:1",
        "s" * 64 + ":1",
        "s1:5;s2:6",
        "s1:5\n",
        ",".join(["s1:5"] * 5000),
    ],
)
def test_what_is_no_token_is_refused_by_the_name_of_its_header(text: str) -> None:
    with pytest.raises(ThemisServerError) as raised:
        session.parse(text)

    assert raised.value.code == ErrorCode.INVALID_HEADER
    assert raised.value.fields == {"parameter": "Themis-Session"}
    assert len(raised.value.detail) < 300


@pytest.mark.medium
@given(st.text(max_size=60))
def test_no_text_does_more_harm_than_to_be_refused(text: str) -> None:
    with suppress(ThemisServerError):
        assert all(0 < version <= VERSION_MAX for version in session.parse(text).values())


def test_a_token_lists_up_to_256_shards() -> None:
    assert session.render({}) == session.render({"s1": 0}) == ""
    assert len(session.render({f"s{number}": 1 for number in range(256)}).split(",")) == 256


@pytest.mark.parametrize(
    ("rest", "epoch"), [("_floor:5", VERSION_MAX), ("_epoch:7", VERSION_MAX), ("_epoch:7,_floor:5", 7)]
)
def test_the_epoch_of_a_folded_token_yields_only_to_a_real_epoch_with_a_floor(rest: str, epoch: int) -> None:
    assert session.parse(f"_epoch:{VERSION_MAX},{rest}")["_epoch"] == epoch


def test_a_token_of_2048_shards_is_short_and_forgets_nothing() -> None:
    seen = {f"shard_{number:03}": VERSION_MAX - number * 997 % 2048 for number in range(1, 2049)}

    token = session.render(seen)

    folded = session.parse(token)
    assert len(token) < 2048
    assert all(folded.get(shard_id, folded["_floor"]) >= version for shard_id, version in seen.items())
    from_released_sdk = Consistency(Level.EVENTUAL, 0, {"_epoch": folded["_epoch"]})
    assert session.for_table(from_released_sdk, 1000).level == Level.STRONG


@pytest.mark.parametrize("has_older_entry", [False, True])
@pytest.mark.parametrize("above", [0, 1 << 30])
async def test_a_floor_is_not_served_by_a_lagging_replica_and_not_waited_for(
    cluster: InProcessCluster, above: int, has_older_entry: bool
) -> None:
    leader = await leads_all(cluster)
    follower = cluster.others(leader)[0]
    old = await put(leader, 1, b'{"n":1}')
    await cluster.until(lambda: follower.replicas.version(old.served.shard_id) >= old.version)
    follower.held = True
    new = await put(leader, 1, b'{"n":2}')
    seen = {"_floor": new.version + above} | ({old.served.shard_id: old.version} if has_older_entry else {})
    context = follower.gateway.context(Consistency(Level.EVENTUAL, 0, seen))

    found = await get(follower, 1, context.consistency)
    batch, _ = await follower.batches.read(context, [urn(1)])

    assert document(found) == b'{"n":2}'
    assert batch == [(urn(1), found.stored, None)]
    follower.release()
    await cluster.until(lambda: follower.replicas.version(new.served.shard_id) >= new.version)
    assert (await get(follower, 1, context.consistency)).served.role == ("leader" if above else "follower")
