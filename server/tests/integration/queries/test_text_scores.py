"""BM25 on a real node under writes, flushes, merges and restarts, compared with the formula over all texts."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from math import log1p
from random import Random
from typing import Any

import pytest

from server.tests.integration.queries.asking import Asking
from server.tests.process import Fleet

Texts = dict[str, list[str]]
WORDS = [f"w{number}" for number in range(40)]
BEST = """
FOR d IN notes SEARCH ANALYZER(d.body IN TOKENS(@text, "text_en"), "text_en")
  SORT BM25(d) DESC LIMIT 10 RETURN [d._key, BM25(d)]"""
PUT = 'FOR d IN @documents INSERT d INTO notes OPTIONS {overwriteMode: "update"}'


def is_best(rows: list[Any], texts: Texts, terms: list[str]) -> bool:
    worded = {key: words for key, words in texts.items() if words}
    average, scores = sum(map(len, worded.values())) / len(worded), dict[str, float]()
    for term in terms:
        having = {key: words for key, words in worded.items() if term in words}
        weight = log1p((len(worded) - len(having) + 0.5) / (len(having) + 0.5))
        for key, words in having.items():
            count, damping = words.count(term), 1.2 * (0.25 + 0.75 * len(words) / average)
            scores[key] = scores.get(key, 0) + weight * count * 2.2 / (count + damping)
    found = pytest.approx([score for _, score in rows], rel=1e-9)
    return found == [scores.get(key, 0) for key, _ in rows] and found == sorted(scores.values(), reverse=True)[:10]


class Notes:
    """A collection, and each state that it has had or is about to have."""

    def __init__(self) -> None:
        self.random = Random(3)
        self.states: list[Texts] = [{}]
        self.acknowledged = 0

    def put(self, shop: Asking, count: int) -> None:
        random = self.random
        new = {f"n{at}": random.choices(WORDS, k=random.randrange(30)) for at in random.sample(range(1500), count)}
        self.states.append(self.states[-1] | new)
        shop.ask(PUT, params={"documents": [{"_key": key, "body": " ".join(words)} for key, words in new.items()]})
        self.acknowledged += 1

    def change(self, shop: Asking) -> None:
        """Put, touch and remove single documents."""
        for turn in range(15):
            self.put(shop, 1)
            touched, removed = self.random.sample(sorted(self.states[-1]), 2)
            shop.ask(PUT, params={"documents": [{"_key": touched, "seen": turn}]})
            self.states.append({key: words for key, words in self.states[-1].items() if key != removed})
            shop.ask("REMOVE @key IN notes", params={"key": removed})
            self.acknowledged += 1

    def check(self, shop: Asking, terms: list[str], suffix: str) -> None:
        first = self.acknowledged
        answer = shop.ask(BEST + suffix, params={"text": " ".join(terms)}, options={"cache": False}).json()
        assert any(is_best(answer["results"], texts, terms) for texts in self.states[first:])
        assert answer["extra"]["stats"]["documents_scanned"] == 0


def test_scores_do_not_depend_on_the_history_of_the_index(fleet: Fleet) -> None:
    node, notes, random = fleet.start(), Notes(), Random(4)
    for end in (node.kill, node.stop, None):
        shop = Asking(node)
        for _ in range(2):
            notes.put(shop, 1000)  # enough for a flush, and for a merge of all segments
            with ThreadPoolExecutor(1) as threads:
                writing, is_done = threads.submit(notes.change, Asking(node)), False
                while not is_done:
                    is_done = writing.done()
                    for suffix in ("", "[* FILTER RANGE(1, 1)]"):  # RANGE needs a worker
                        notes.check(shop, random.sample(WORDS, random.randint(1, 3)), suffix)
                writing.result()
        if end is not None:
            end()
            notes.check(Asking(node.start()), WORDS[:2], "")
