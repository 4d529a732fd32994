"""Columns in memory change no answer, whatever is written between two questions."""

from __future__ import annotations

from pathlib import Path
from random import Random

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking
from tools.waiting import wait_for

QUESTIONS = (
    "FOR d IN many FILTER d.n % 2 == 0 && d.n > 9000 COLLECT g = d.g AGGREGATE s = SUM(d.n) RETURN [g, s]",
    "FOR d IN many FILTER d.g == 3 RETURN d.n",
    "FOR d IN many SORT d.n DESC LIMIT 5 RETURN d.n",
    "FOR d IN many FOR e IN many FILTER e.n == d.twin FILTER d.g == 1 COLLECT WITH COUNT INTO n RETURN n",
)


@pytest.fixture(scope="module")
def many(shop: Asking) -> Asking:
    for start in range(0, 12_000, 4000):
        shop.ask(
            "FOR n IN @from..@to INSERT {_key: CONCAT('k', n), n, g: n % 7, twin: n + 1} INTO many",
            params={"from": start, "to": start + 3999},
        )
    return shop


def _files(shop: Asking) -> list[Path]:
    return [path for path in (shop.node.data / "columns").glob("*") if not path.suffix]


def test_answers_are_those_of_a_scan_after_every_kind_of_change(many: Asking) -> None:
    random = Random(1)
    for count in range(12):
        for query in QUESTIONS:
            text = f"{query} /* {count} */"  # another text: its answer is not remembered
            assert many.rows(text, batch_size=5000) == many.rows(text, batch_size=5000, options={"cache": False})
        key = f"k{random.randrange(12_000)}"
        many.ask(f"UPDATE '{key}' WITH {{n: 1, g: 3}} IN many")
        many.ask(f"REMOVE 'k{12_000 - count}' IN many OPTIONS {{ignoreErrors: true}}")
        many.ask(f"INSERT {{_key: 'new{count}', n: {count * 1000}, g: {{a: 1}}}} INTO many")
    wait_for(lambda: len(_files(many)) == 1, "the columns")


def test_columns_go_with_their_collection(many: Asking) -> None:
    many.client.call("dropCollection", namespace=NAMESPACE, collection="many")
    many.ask("INSERT {_key: 'k1', n: 9002, g: 3} INTO many")
    assert many.rows(QUESTIONS[1]) == [9002]


@pytest.mark.slow
def test_only_a_first_scan_to_the_end_leaves_columns(shop: Asking) -> None:
    shop.ask("FOR n IN 1..100000 INSERT {kind: n % 2} INTO large")
    before = set(_files(shop))
    assert shop.rows("FOR d IN large LIMIT 5000 COLLECT k = d.kind RETURN k") == [0, 1]
    assert not set(_files(shop)) - before
    assert shop.rows("FOR d IN large COLLECT k = d.kind WITH COUNT INTO n RETURN [k, n]") == [[0, 50_000], [1, 50_000]]
    assert len(set(_files(shop)) - before) == 1
