"""Vectors, words and columns on a node that is killed or stopped: their files serve on, with all that was written."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import numpy as np
import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking
from server.tests.process import Fleet
from tools import previous
from tools.waiting import wait_for

COUNT = 10_000
"""Fewer documents get no columns."""
KINDS = ("vectors", "words", "columns")
RANDOM = np.random.default_rng(5)
WORDED = 'FOR a IN articles SEARCH ANALYZER(a.body == "w7", "text_en") SORT a._key RETURN a._key'
SUMMED = "FOR a IN articles COLLECT AGGREGATE total = SUM(a.group) RETURN total"


class _Articles:
    """A collection, and what it has to have."""

    def __init__(self, shop: Asking) -> None:
        self.shop = shop
        self.all: dict[str, dict[str, Any]] = {}

    def write(self, keys: list[str]) -> None:
        for key in keys:
            group, word = RANDOM.integers(50, size=2).tolist()
            self.all[key] = {
                "_key": key,
                "group": group,
                "body": f"w{word}",
                "embedding": RANDOM.normal(size=6).tolist(),
            }
        insert = 'FOR d IN @documents INSERT d INTO articles OPTIONS {overwriteMode: "replace"}'
        self.shop.ask(insert, params={"documents": [self.all[key] for key in keys]})

    def nearest(self, to: list[float]) -> list[str]:
        matrix = np.array([article["embedding"] for article in self.all.values()])
        order = np.argsort(-(matrix @ to) / np.linalg.norm(matrix, axis=1))
        found: list[str] = np.array(list(self.all))[order[:20]].tolist()
        return found

    def change_near(self, to: list[float]) -> None:
        """Add, change and remove what a search will find."""
        best, *others = self.nearest(to)
        self.write([*others[:5], *[f"{best}-{number}" for number in range(200)]])
        self.all[best]["body"] = "w7"
        self.shop.ask('UPDATE @key WITH {body: "w7"} IN articles', params={"key": best})
        self.shop.ask("FOR key IN @keys REMOVE key IN articles", params={"keys": others[5:10]})
        for key in others[5:10]:
            del self.all[key]

    def check(self, to: list[float]) -> None:
        asked = {"namespace": NAMESPACE, "collection": "articles", "embedding": to, "k": 20}
        found = self.shop.client.call("vectorSearch", asked, expect=200).json()["results"]
        assert [one["doc"]["_key"] for one in found] == self.nearest(to)
        assert self.shop.rows(WORDED) == sorted([key for key, one in self.all.items() if one["body"] == "w7"])
        assert self.shop.rows(SUMMED) == [sum([one["group"] for one in self.all.values()])]


def _files(data: Path) -> dict[Path, int]:
    return {
        path: path.stat().st_mtime_ns
        for kind in KINDS
        for path in (data / kind).glob("*")
        if path.suffix not in (".note", ".partial")
    }


def test_the_first_searches_after_a_start_use_the_files_and_find_what_was_written(fleet: Fleet) -> None:
    node = fleet.start(settings={"query.result_cache_bytes_max": 0})
    articles = _Articles(Asking(node))
    for start in range(0, COUNT, 2500):
        articles.write([f"a{number}" for number in range(start, start + 2500)])
    articles.shop.wait_for_intents()
    for _ in range(2):  # columns are made for the second scan
        articles.check(RANDOM.normal(size=6).tolist())
    wait_for(lambda: all(list((node.data / kind).glob("*.note")) for kind in KINDS), "the notes")
    files = _files(node.data)

    for end in (node.kill, node.stop):
        to = RANDOM.normal(size=6).tolist()
        articles.change_near(to)
        end()
        articles.shop = Asking(node.start())
        articles.check(to)
        assert _files(node.data).items() >= files.items()


@pytest.mark.timeout(1200)  # it may have to compile that release
@pytest.mark.full
def test_text_indexes_of_release_0_3_are_rebuilt(fleet: Fleet) -> None:
    search = 'FOR t IN texts SEARCH PHRASE(t.body, @typed, "text_fr") RETURN t._key'
    old = fleet.start(program=previous.prepare("0.3").program)
    shop = Asking(old)
    shop.fill("texts", 1000)
    shop.ask("INSERT @one INTO texts", params={"one": {"_key": "one", "body": "Près de l\u2019église fermée"}})
    assert shop.rows(search, params={"typed": "fermée"}) == ["one"]
    wait_for(lambda: list((old.data / "words").glob("*.note")), "the note")
    old.stop()
    files = _files(old.data)
    assert files

    shop = Asking(fleet.start(data=old.data))

    for typed in ("fermée", "fermé", "église"):
        assert shop.rows(search, params={"typed": typed}) == ["one"]
    rebuilt = _files(old.data)
    assert rebuilt
    assert not rebuilt.items() & files.items()
