"""Indexes on a real node: built while writes go on and across a kill, and never a wrong answer meanwhile."""

from __future__ import annotations

import json
import time
from random import Random
from typing import Any

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking
from server.tests.process import Fleet
from tools.waiting import wait_for

BY_GROUP = "FOR d IN things FILTER d.g == @g && d.n >= @n RETURN d.n"
LAST_OF_GROUP = "FOR d IN things FILTER d.g == @g SORT d.n DESC LIMIT 5 RETURN d.n"
LAST = "FOR d IN things SORT d.g DESC, d.n DESC LIMIT 40, 20 RETURN d.n"


@pytest.fixture
def things(fleet: Fleet) -> Asking:
    things = Asking(fleet.start())
    things.ask("FOR n IN 1..12000 INSERT {_key: CONCAT('k', n), n, g: n % 400, tags: [n % 7, n % 11]} INTO things")
    return things


WHERE: dict[str, Any] = {"namespace": NAMESPACE, "collection": "things"}


def create(asking: Asking, *, expect: int | str = 202, **index: Any) -> dict[str, Any]:
    created: dict[str, Any] = asking.client.call("createIndex", index, expect=expect, **WHERE).json()
    return created


def states(asking: Asking) -> dict[str, str]:
    found = asking.client.call("listIndexes", expect=200, **WHERE).json()["items"]
    return {index["name"]: index["state"] for index in found}


def is_ready(asking: Asking) -> None:
    wait_for(lambda: set(states(asking).values()) == {"ready"}, "the indexes")


def batches_applied(asking: Asking) -> float:
    lines = asking.client.call("getMetrics", expect=200).body.decode().splitlines()
    return next(float(line.split()[1]) for line in lines if line.startswith("themis_apply_seconds_count "))


def is_right(asking: Asking, g: int) -> None:
    """Compare with what a scan finds, in its order."""
    params = {"g": g, "n": 100}
    for text in (BY_GROUP, LAST_OF_GROUP, LAST):
        given = {"params": params if "@n" in text else {"g": g} if "@g" in text else {}}
        scanned = asking.rows(text, **given, options={"cache": False, "optimizer": {"rules": ["-all"]}})
        assert asking.rows(text, **given, options={"cache": False}) == scanned


def test_an_index_is_built_while_documents_change_and_the_node_is_killed(things: Asking, fleet: Fleet) -> None:
    random = Random(3)
    assert create(things, fields=["g", "n"])["state"] == "building"
    for turn in range(12):
        things.ask(
            "FOR n IN @some UPSERT {_key: CONCAT('k', n)} INSERT {n, g: @g} UPDATE {g: @g} IN things",
            params={"some": random.sample(range(1, 13000), 40), "g": turn},
        )
        things.ask("REMOVE @key IN things OPTIONS {ignoreErrors: true}", params={"key": f"k{random.randrange(12000)}"})
        is_right(things, turn)
        if turn in (1, 4):
            things.node.kill()
            things = Asking(things.node.restart())
    is_ready(things)
    verified = things.client.call("verifyIndex", index="g_n", expect=200, **WHERE).json()
    count = things.rows("RETURN LENGTH(things)")[0]
    assert (verified["sound"], verified["nodes"][0]["documents"], verified["nodes"][0]["entries"]) == (
        True,
        count,
        count,
    )

    for g in range(0, 400, 50):
        is_right(things, g)
    stats = things.ask(BY_GROUP, params={"g": 77, "n": 0}, options={"cache": False}).json()["extra"]["stats"]
    assert stats["documents_scanned"] == 0
    assert 0 < stats["documents_looked_up"] < 60
    stats = things.ask(LAST_OF_GROUP, params={"g": 77}, options={"cache": False}).json()["extra"]["stats"]
    assert stats["documents_scanned"] == 0
    assert 0 < stats["documents_looked_up"] < 60


def test_a_step_of_a_build_takes_many_small_documents_and_few_with_long_arrays(things: Asking) -> None:
    things.ask("FOR n IN 1..400 INSERT {n, members: n..(n + 999)} INTO lists")

    def steps_of(collection: str, field: str) -> float:
        where, before = WHERE | {"collection": collection}, batches_applied(things)
        name = things.client.call("createIndex", {"fields": [field]}, expect=202, **where).json()["name"]
        asked = {**where, "index": name}
        wait_for(lambda: things.client.call("getIndex", expect=200, **asked).json()["state"] == "ready", name, 60)
        return batches_applied(things) - before

    assert 12000 / steps_of("things", "n") > 40
    assert 400 / steps_of("lists", "members[*]") < 12


def test_an_unnamed_global_index_is_created_once_beside_a_local_one(fleet: Fleet) -> None:
    things = Asking(fleet.start())
    things.ask("INSERT {} INTO things")
    create(things, fields=["_from"])
    create(things, fields=["_from"], scope="global", name="from", expect="index_exists")
    for field in ("_from", "_to") * 2:
        create(things, fields=[field], scope="global")
    assert list(states(things)) == ["from", "from_global", "to"]

    things.client.call("dropIndex", index="from", expect=200, **WHERE)
    assert create(things, fields=["_from"], scope="global")["name"] == "from_global"


def test_the_same_index_is_made_once_and_another_one_of_its_name_is_refused(things: Asking) -> None:
    first = create(things, fields=["tags[*]"])
    assert (first["name"], first["sparse"]) == ("tags", False)
    is_ready(things)
    assert create(things, fields=["tags[*]"])["state"] == "ready"
    create(things, fields=["n"], name="tags", expect="index_exists")
    create(things, fields=["_rev"], expect="invalid_body")
    create(things, fields=["_key"], unique=True, expect="invalid_body")
    create(things, fields=[], expect="invalid_body")
    create(things, fields=[f"f{number}" for number in range(17)], expect="invalid_body")
    create(things, fields=["a[*]", "b[*]"], expect="invalid_body")

    answer = things.rows("FOR d IN things FILTER 3 IN d.tags && d.n < 50 RETURN d.n", options={"cache": False})
    assert sorted(answer) == [n for n in range(1, 50) if 3 in (n % 7, n % 11)]
    things.client.call("dropIndex", index="tags", expect=200, **WHERE)
    things.client.call("getIndex", index="tags", expect="index_not_found", **WHERE)
    assert states(things) == {}


def test_documents_are_deleted_when_their_time_has_come_unless_they_were_renewed(things: Asking) -> None:
    now = int(time.time())
    assert create(things, fields=["until"], type="ttl", expire_after_s=1)["expire_after_s"] == 1
    create(things, fields=["n", "until"], type="ttl", expect="invalid_body")
    create(things, fields=["n"], expire_after_s=1, expect="invalid_body")
    for key, until in {
        "past": now - 5, "text": "2020-01-01T00:00:00Z", "soon": now + 3, "later": now + 3600, "far": "2999-01-01",
        "none": None, "word": "a word", "flag": True,
    }.items():  # fmt: skip
        things.ask("INSERT {_key: @key, until: @until} INTO things", params={"key": key, "until": until})
    things.ask("UPDATE 'soon' WITH {until: @until} IN things", params={"until": now + 3600})

    left = "FOR d IN things FILTER HAS(d, 'until') SORT d._key RETURN d._key"
    wait_for(lambda: things.rows(left) == ["far", "flag", "later", "none", "soon", "word"], "those two to go")


def test_places_are_found_by_an_index(things: Asking) -> None:
    things.ask(
        "FOR d IN things UPDATE d WITH {at: [d.n % 100, FLOOR(d.n / 200)], lat: d.n % 90, lon: d.g % 180} IN things"
    )
    create(things, fields=["at"], type="geo")
    create(things, fields=["lat", "lon"], type="geo")
    is_ready(things)
    area = {"type": "Polygon", "coordinates": [[[5, 5], [9, 5], [9, 9], [5, 9], [5, 5]]]}
    for text in (
        "FOR d IN things FILTER GEO_DISTANCE(d.at, [7, 50]) < 300000 RETURN d.n",
        "FOR d IN things FILTER DISTANCE(d.lat, d.lon, 50, 10) <= 200000 && d.n % 2 == 0 RETURN d.n",
        f"FOR d IN things FILTER GEO_CONTAINS({json.dumps(area)}, d.at) RETURN d.n",
        "FOR d IN things SORT GEO_DISTANCE(d.at, [7, 50]), d.n LIMIT 7 RETURN d.n",
    ):
        scanned = things.rows(text, options={"cache": False, "optimizer": {"rules": ["-all"]}})
        answer = things.ask(text, options={"cache": False}).json()

        assert answer["results"] == scanned
        assert scanned
        if "SORT" not in text:
            assert answer["extra"]["stats"]["documents_scanned"] == 0


def test_stored_values_answer_as_the_documents_do(things: Asking) -> None:
    assert create(things, fields=["g"], stored=["n"])["stored"] == ["n"]
    is_ready(things)
    for key, n in (("k1", 2**63 - 1), ("k2", "long" * 300), ("k3", {"deep": 1.5}), ("k4", None)):
        things.ask("UPDATE @key WITH {n: @n} IN things OPTIONS {keepNull: false}", params={"key": key, "n": n})
    things.ask("REMOVE 'k5' IN things")

    for row, is_covered in (("[d.g, d.n]", True), ("[d.n, d.tags]", False), ("[d.n, d._rev]", False), ("d", False)):
        text = f"FOR d IN things FILTER d.g < 30 RETURN {row}"
        plan = things.client.call("queryExplain", {"namespace": NAMESPACE, "query": text}, expect=200).json()
        assert ("covering index" in plan["text"]) == is_covered
        assert things.rows(text) == things.rows(text, options={"cache": False, "optimizer": {"rules": ["-all"]}})
    assert things.client.call("verifyIndex", index="g", expect=200, **WHERE).json()["sound"]
    for wrong in ([], ["a.b"], ["tags[*]"], ["_key"], [""]):
        create(things, fields=["n"], stored=wrong, expect="invalid_body")


def test_of_two_indexes_the_one_is_taken_that_leads_to_fewer(things: Asking) -> None:
    create(things, fields=["g"])
    create(things, fields=["n"])
    is_ready(things)
    text = "FOR d IN things FILTER d.g <= @g && d.n <= @n RETURN d.n"

    for params, rows, read in (({"g": 399, "n": 7}, 7, 7), ({"g": 0, "n": 11000}, 27, 30), ({"g": 38, "n": 5}, 5, 5)):
        answer = things.ask(text, params=params).json()
        stats = answer["extra"]["stats"]
        assert (len(answer["results"]), stats["documents_looked_up"], stats["documents_scanned"]) == (rows, read, 0)
    joined = "FOR x IN [{g: 399, n: 3}] LET n = x.n FOR d IN things FILTER d.g <= x.g && d.n <= n SORT d.n RETURN d.n"
    assert things.rows(joined) == [1, 2, 3]


def test_the_first_by_two_fields_are_right_for_integers_that_share_an_entry(shop: Asking) -> None:
    where: dict[str, Any] = {"namespace": NAMESPACE, "collection": "events"}
    shop.ask("FOR i IN 0..599 INSERT {at: @base + i, n: -i} INTO events", params={"base": 2**60})
    shop.client.call("createIndex", {"fields": ["at", "n"]}, expect=202, **where)
    wait_for(lambda: shop.client.call("listIndexes", **where).json()["items"][0]["state"] == "ready", "the index")

    for way, expected in (("ASC", [0, 1, 2]), ("DESC", [599, 598, 597])):
        answer = shop.ask(f"FOR e IN events SORT e.at {way}, e.n {way} LIMIT 3 RETURN -e.n").json()
        assert (answer["results"], answer["extra"]["stats"]["documents_scanned"]) == (expected, 0)
