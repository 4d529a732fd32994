"""Searching texts on a real node: the same as by reading every document, whatever is written between two searches."""

from __future__ import annotations

from random import Random
from typing import Any

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking
from tools.waiting import wait_for

COUNT = 3000
RANDOM = Random(5)
WORDS = [f"{start}{end}" for start in ("ber", "fox", "lum", "nor", "tal") for end in ("a", "est", "ing", "ow", "ul")]
BEST = """
FOR t IN texts SEARCH ANALYZER(t.body IN TOKENS(@text, "text_en"), "text_en")
  SORT BM25(t) DESC LIMIT 5 RETURN BM25(t)
"""
FOUND = 'FOR t IN texts SEARCH PHRASE(t.body, @text, "text_en") AND t.n < 2000 RETURN t._key'


def text() -> str:
    return " ".join(RANDOM.choices(WORDS, k=RANDOM.randint(0, 12)))


@pytest.fixture(scope="module")
def texts(shop: Asking) -> None:
    shop.client.call("createCollection", {"name": "texts", "model": "document"}, namespace=NAMESPACE, expect=201)
    write(shop, range(COUNT))


def write(shop: Asking, numbers: range) -> None:
    documents = [{"_key": f"t{number}", "n": number, "body": text()} for number in numbers]
    insert = 'FOR d IN @documents INSERT d INTO texts OPTIONS {overwriteMode: "replace"}'
    shop.ask(insert, params={"documents": documents})


def agree(shop: Asking) -> None:
    """Ask as it is done, and by reading every document."""
    asked = " ".join(RANDOM.choices(WORDS, k=2))
    for question in (BEST, FOUND):
        plain = shop.rows(question, params={"text": asked}, options={"optimizer": {"rules": ["-all"]}, "cache": False})
        found = shop.rows(question, params={"text": asked}, options={"cache": False})
        assert found == (pytest.approx(plain) if question == BEST else plain)


@pytest.mark.usefixtures("texts")
def test_texts_are_found_after_every_change(shop: Asking) -> None:
    agree(shop)
    for turn in range(4):
        write(shop, range(COUNT + turn, COUNT + turn + 1))
        shop.ask("REMOVE @key IN texts", params={"key": f"t{turn}"})
        shop.ask("UPDATE @key WITH {body: @to} IN texts", params={"key": f"t{turn + 50}", "to": text()})
        agree(shop)


@pytest.mark.usefixtures("texts")
def test_texts_are_found_after_many_changes(shop: Asking) -> None:
    agree(shop)
    write(shop, range(1000, 2500))
    agree(shop)
    agree(shop)


@pytest.mark.usefixtures("texts")
def test_only_the_best_are_read(shop: Asking) -> None:
    agree(shop)
    stats = shop.ask(BEST, params={"text": "foxing"}).json()["extra"]["stats"]
    assert stats["documents_scanned"] == 0
    assert 5 <= stats["documents_looked_up"] < 200


def test_what_takes_longer_than_a_query_may_is_prepared_without_it(shop: Asking) -> None:
    insert = 'FOR n IN 1..6000 INSERT {body: CONCAT("fox ", n, " ", @text)} INTO many'
    shop.ask(insert, params={"text": " ".join(RANDOM.choices(WORDS, k=1000))})
    question = 'FOR t IN many SEARCH ANALYZER(t.body IN TOKENS("fox 77", "text_en"), "text_en") '
    question += "SORT BM25(t) DESC LIMIT 1 RETURN LEFT(t.body, 6)"

    def ask(**options: object) -> dict[str, Any]:
        body = {"namespace": NAMESPACE, "query": question, "options": {"max_runtime_ms": 400, **options}}
        answer: dict[str, Any] = shop.client.call("queryAql", body).json()
        return answer

    # On a busy machine the time of any one question may pass before it has begun.
    wait_for(lambda: "is being built" in ask()["detail"], "the words to be prepared")
    # Six million words take their time, and more if each look takes a core from them.
    wait_for(lambda: "results" in ask(), "the words to be known", timeout_s=60, every_s=0.25)
    wait_for(lambda: ask(cache=False).get("results") == ["fox 77"], "an answer that is not from the cache")
