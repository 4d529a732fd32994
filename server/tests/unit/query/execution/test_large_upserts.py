"""An UPSERT spills its input, its output and its hash index."""

from __future__ import annotations

from itertools import product
from pathlib import Path
from random import Random
from typing import Any

import pytest

from server.tests.unit.query.helpers import people, run_query, tight_space
from themis_server.query.buffers import compact
from themis_server.query.spill.space import SpillSpace
from themis_server.query.values.order import equal, fingerprint
from themis_server.query.writes.example_index import ExampleIndex

VALUES: list[Any] = [None, False, True, 0, -0.0, 1, 1.0, 1.5, "1", 2**53 + 1, 2.0**53, 2**53, [], [None], [1], [True]]
VALUES += [[1.0, None], [None, 1], {}, {"a": None}, {"a": 1, "b": [2]}, {"b": [2.0], "a": 1}, ["a", 1], {"a": 1}]


def test_only_equal_values_share_a_fingerprint() -> None:
    for one, other in product(VALUES, repeat=2):
        assert (fingerprint(one) == fingerprint(other)) == equal(one, other), (one, other)


@pytest.mark.medium
@pytest.mark.parametrize("is_encrypted", [False, True])
def test_a_spilled_index_finds_the_oldest_match(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, is_encrypted: bool
) -> None:
    monkeypatch.setattr(compact, "_DICTIONARY_MAX", 5)
    space = SpillSpace(tmp_path, 1 << 16, lambda: 0, lambda *_: None, is_encrypted=is_encrypted)
    index, model, random = ExampleIndex(space, None), dict[bytes, Any](), Random(1)
    uuids = [random.randbytes(16) for _ in range(40)]
    for _ in range(1500):
        uuid, values = random.choice(uuids), [random.choice(VALUES)] if random.random() < 0.8 else None
        index.put(uuid, values)
        if not equal(model.get(uuid), values):
            model.pop(uuid, None)
            model[uuid] = values
        example = [random.choice(VALUES)]
        assert index.first(example) == next((one for one in model if equal(model[one], example)), None)
    assert space.written_bytes


@pytest.mark.parametrize("search", ["{_key: k}", "{k}", "FILTER CURRENT.k IN [k]"])
@pytest.mark.parametrize("returns", [False, True])
def test_spilled_rows_see_their_variables_and_earlier_writes(tmp_path: Path, search: str, returns: bool) -> None:
    store, space = people(), tight_space(tmp_path)
    store.create("sales", [{"_key": f"s{number}", "n": number} for number in range(100)])
    store.create("sums", [])
    text = f"""
        LET factors = (FOR i IN 0..99999 RETURN i * 3)
        FOR s IN sales LET k = CONCAT("k", s.n % 7)
        UPSERT {search} INSERT {{k, sum: factors[s.n]}} UPDATE {{sum: OLD.sum + factors[s.n]}} IN sums
    """
    found = run_query(f"{text} RETURN s.n" if returns else text, store, spill=space).rows
    assert found == (run_query("FOR s IN sales RETURN s.n", store).rows if returns else [])
    sums = run_query("FOR s IN sums SORT s.k RETURN s.sum", store).rows
    assert sums == [3 * sum(range(first, 100, 7)) for first in range(7)]
    assert 0 < space.written_bytes < 200_000  # without the factors, which are the same for all rows


@pytest.mark.parametrize(
    "source",
    [
        "FOR p IN people FOR c IN cities FILTER c._key == p.city LET x = c",
        "FOR p IN people FOR x IN cities FILTER x.rank == p.age % 3",
        "FOR x IN people SORT x.age LIMIT 3",
        "FOR p IN people COLLECT x = p.city",
        "FOR p IN people LET x = DOCUMENT(cities, p.city)",
        "FILTER RAND() > 2 LET x = RAND()",
    ],
)
def test_the_update_sees_the_variables_of_its_own_row(source: str) -> None:
    text = f"{source} UPSERT {{_key: 'a'}} INSERT {{}} REPLACE {{x}} IN last RETURN NEW.x"
    store = people()
    store.create("last", [{"_key": "a"}])
    assert run_query(text, store).rows == run_query(f"{source} RETURN x", store).rows
