"""What a statement sees of uncommitted writes, compared with committing each of them first."""

from __future__ import annotations

from random import Random
from uuid import UUID

import pytest

from server.tests.unit.query.executors.test_atomic_executor import bank, contents
from server.tests.unit.query.executors.test_write_executor import KEYS
from server.tests.unit.query.helpers import rows, run_query
from themis_server._generated.names import key_of
from themis_server.query.commit import read_log
from themis_server.query.execution.new_keys import random_uuid

WRITES = [
    "INSERT {_key: @key, n: @b} INTO c OPTIONS {overwriteMode: 'update'}",
    "INSERT {_key: @key, n: @b} INTO c OPTIONS {overwriteMode: 'ignore'}",
    "UPSERT {_key: @key} INSERT {n: @a} REPLACE {n: OLD.n + 1} IN c",
    "FOR d IN c FILTER d.n == @a UPDATE d WITH {n: @b} IN c",
    "FOR d IN c FILTER d._key == @key REMOVE d IN c",
    "FOR d IN c SORT d.n DESC, d._key LIMIT 1 REMOVE d IN c",
]
LOOK = (
    "INSERT {_key: @step, seen: [LENGTH(c), DOCUMENT(c, @key).n, (FOR d IN c SORT d._key RETURN d._key), "
    "(FOR d IN c FILTER d.n == @a SORT d._key RETURN d._key), (FOR d IN c SORT d.n DESC LIMIT 2 RETURN d.n)]} INTO log"
)


@pytest.mark.medium
@pytest.mark.parametrize("seed", range(6))
def test_one_write_set_gives_what_a_commit_after_each_statement_gives(seed: int, monkeypatch) -> None:
    monkeypatch.setattr(read_log, "_RETAINED_BYTES_MAX", [1, 200, 1 << 20][seed % 3])
    random, script, together, apart = Random(seed), [], bank("k0", "k1"), bank("k0", "k1")
    for store in (together, apart) if seed % 2 else ():
        store.index("c", "n")
    for step in range(8):
        given = {
            "key": f"k{random.randrange(4)}",
            "a": random.randrange(2),
            "b": random.randrange(2),
            "step": f"s{step}",
        }
        for text in (*random.sample(WRITES, 2), LOOK):
            rows(text, apart, **{name: value for name, value in given.items() if f"@{name}" in text})
            for name, value in given.items():
                text = text.replace(f"@{name}", repr(value))
            script.append(text)
    run_query(";".join(script), together, is_script=True, validates_reads=True)
    assert [contents(together, name) for name in ("c", "log")] == [contents(apart, name) for name in ("c", "log")]


@pytest.mark.parametrize("retained_bytes", [1, 1 << 20])
def test_a_change_between_the_read_and_the_write_of_a_document_is_not_lost(retained_bytes: int, monkeypatch) -> None:
    monkeypatch.setattr(read_log, "_RETAINED_BYTES_MAX", retained_bytes)
    store = bank("a")

    def fetch_then_change(collection, uuids):
        found = store.fetch_as_scanned(collection, uuids)
        store.create("c", [{"_key": "a", "n": 10}])
        return found

    first = iter([fetch_then_change])
    store.fetch = lambda *read: next(first, store.fetch_as_scanned)(*read)
    assert rows("LET d = DOCUMENT('c/a') UPDATE d WITH {n: d.n + 1} IN c RETURN NEW.n", store) == [11]


def test_many_reads_of_a_query_that_writes_nothing_take_one_evaluation() -> None:
    store = bank(writes_max=2)
    rows("FOR d IN DOCUMENT(c, @keys) FILTER d.n INSERT {} INTO log", store, keys=KEYS)
    assert store.asked == ["fetch 12 of c"]


def test_a_generated_key_is_a_uuid_of_version_4() -> None:
    for bits in (0, (1 << 128) - 1, Random(1).getrandbits(128)):
        assert random_uuid(bits) == UUID(int=bits, version=4).bytes


def test_a_geo_index_shows_uncommitted_points() -> None:
    store = bank()
    store.create("places", [{"_key": key, "lat": lat, "lon": 7} for key, lat in [("far", 10), ("near", 50)]])
    store.index("places", "lat", "lon", is_geo=True)
    text = (
        "FOR p IN ['far', 'near'] UPDATE p WITH {lat: p == 'far' ? 50 : 10} IN places; "
        "FOR p IN places FILTER DISTANCE(p.lat, p.lon, 50, 7) < 1000 RETURN p._key"
    )
    assert run_query(text, store, is_script=True, validates_reads=True).rows == ["far"]
    assert "scan places" not in store.asked


def test_a_write_by_uuid_keeps_the_name() -> None:
    store = bank("a")
    rows("FOR key IN [@uuid] UPDATE key WITH {n: 1} IN c", store, uuid=key_of("a").uuid)
    assert rows("FOR d IN c RETURN [d._key, d.n]", store) == [["a", 1]]
