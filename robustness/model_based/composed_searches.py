"""Generators of searches for typed text, and of searches with masks, facets and bounds."""

from __future__ import annotations

from collections.abc import Callable
from itertools import pairwise
from random import Random
from typing import Final

from robustness.model_based import data
from robustness.model_based.builder import Builder, Query
from robustness.model_based.model import clauses, scores
from robustness.model_based.model.clauses import Clause, where
from robustness.model_based.model.expressions import Expression, array_of, call, compare, field, member_of, variable
from robustness.model_based.oracle import Ranking

_TYPO_LETTERS_MIN: Final = 4
_PREFIX_TYPO_LETTERS_MIN: Final = 5
_RESPELLED_LETTERS_MIN: Final = 4


def _mistyped(random: Random) -> str:
    """Return a word with two letters swapped, or with one more or less. It is still its own stem."""
    word = data.word(random) if random.random() < 0.5 else random.choice(data.WORDS)
    return random.choice((word, word[1] + word[0] + word[2:], word[1:], f"{word[0]}z{word[1:]}", f"zz{word[1:]}"))


def _on_words(text: str, holds: Callable[[list[str]], bool]) -> Expression:
    return Expression(text, lambda row: holds(scores.words_of(row["d"].get("body"))))


def _typed_text(build: Builder) -> Expression:
    random = build.values
    words = [_mistyped(random) for _ in range(random.randint(1, 2))]
    if (respelling := random.random()) < 0.15:
        words[0] = data.word(random) + data.word(random)
    elif respelling < 0.3:
        whole = random.choice(data.WORDS)
        words = [whole[:2], whole[2:]]
    phrase = (data.word(random), data.word(random)) if random.random() < 0.25 else None
    excluded = [data.word(random)] * (random.random() < 0.3)
    is_unfinished = random.random() < 0.5
    if is_unfinished and random.random() < 0.5:
        words[-1] = random.choice(data.WORDS)[:2]
    needs_all, has_typos = build.chance(0.4), build.chance(0.8)
    typed = [f'"{" ".join(phrase)}"'] if phrase else []
    text = " ".join([*typed, *[f"-{one}" for one in excluded], *words]) + " " * (not is_unfinished)

    def is_meant(at: int, found: str) -> bool:
        word = words[at]
        if scores.edit_distance(word, found) <= (has_typos and len(word) >= _TYPO_LETTERS_MIN):
            return True
        edits = has_typos and len(word) >= _PREFIX_TYPO_LETTERS_MIN
        is_prefix = any(scores.edit_distance(word, found[:end]) <= edits for end in range(len(found) + 1))
        return is_unfinished and at == len(words) - 1 and is_prefix

    def holds(found: list[str]) -> bool:
        if (phrase and phrase not in pairwise(found)) or not set(excluded).isdisjoint(found):
            return False
        joined = {first + second for first, second in pairwise(found)}
        has_both = len(words) == 2 and len(both := "".join(words)) >= _RESPELLED_LETTERS_MIN and both in found
        present = [
            has_both or word in joined or any(is_meant(at, one) for one in found) for at, word in enumerate(words)
        ]
        return all(present) if needs_all else bool(phrase) or any(present)

    options = f"{{operator: '{'and' if needs_all else 'or'}', typos: {str(has_typos).lower()}}}"
    return _on_words(f"MATCH_TEXT(d.body, {build.parameter(text).text}, {options})", holds)


def _approximate(build: Builder) -> Expression:
    if build.chance(0.5):
        prefix = build.values.choice(data.WORDS)[: build.values.randint(1, 4)]
        text = f"ANALYZER(STARTS_WITH(d.body, {build.parameter(prefix).text}), 'text_en')"
        return _on_words(text, lambda found: any(one.startswith(prefix) for one in found))
    word, edits = _mistyped(build.values), build.shape.randint(0, 2)
    text = f"ANALYZER(LEVENSHTEIN_MATCH(d.body, {build.parameter(word).text}, {edits}), 'text_en')"
    return _on_words(text, lambda found: any(scores.edit_distance(word, one) <= edits for one in found))


def typed_text(build: Builder) -> Query:
    """The matches of MATCH_TEXT."""
    return build.select([build.scan(), where(_typed_text(build), "SEARCH")], field("d", "_key"))


def approximate_text(build: Builder) -> Query:
    """The matches of a prefix or of a fuzzy term."""
    return build.select([build.scan(), where(_approximate(build), "SEARCH")], field("d", "_key"))


def _among_keys(build: Builder) -> Clause:
    keys = [build.collection.any_key(build.values) for _ in range(600)]
    return where(member_of(field("d", "_key"), build.parameter(keys)))


def _masking(build: Builder) -> Clause:
    """A filter on one attribute, which no secondary index serves."""
    path = build.shape.choice(("nested.y", "n"))
    return where(build.comparison("d", build.collection, path, ("==", "<", ">=", "IN", "NOT IN", "!=")))


def facets(build: Builder) -> Query:
    """The number of matches for each value of an attribute, or of an array's elements."""
    body = [build.scan(), where(build.shape.choice((_typed_text, _approximate))(build), "SEARCH")]
    if build.chance(0.5):
        body.append(where(build.comparison("d", build.collection, "n", ("<", ">=", "!="))))
    value = field("d", build.shape.choice(("kind", "flag", "nested.y")))
    if build.chance(0.3):
        body.append(clauses.each("one", array_of([field("d", "kind"), field("d", "flag")])))
        value = variable("one")
    body.append(clauses.collect({"value": value}, {}, count_into="hits"))
    return build.select(body, array_of([variable("value"), variable("hits")]), is_exact=False)


def search_page(build: Builder) -> Query:
    """A sorted page, the total and a facet of the same filtered matches."""
    blank = _on_words("MATCH_TEXT(d.body, '', {matchEmpty: true})", lambda _: True)
    body = [build.scan(), where(_typed_text(build) if build.chance(0.5) else blank, "SEARCH"), _masking(build)]
    order = [clauses.SortKey(field("d", "small"), build.chance(0.5)), clauses.SortKey(field("d", "_key"), False)]
    page = clauses.subquery([*body, clauses.sort(order), clauses.limit(0, 5)], field("d", "_key"))
    total = clauses.subquery([*body, clauses.collect({}, {}, count_into="hits")], variable("hits"))
    by_flag = clauses.collect({"value": field("d", "flag")}, {}, count_into="hits")
    facet = clauses.subquery(
        [*body, by_flag, clauses.sort([clauses.SortKey(variable("value"), False)])], variable("hits")
    )
    return build.select([], array_of([page, total, facet]))


def masked_texts(build: Builder, mask: Callable[[Builder], Clause] = _masking) -> Query:
    """The best matches among those that pass a filter."""
    word, name = data.word(build.values), build.collection.name
    search = _on_words(f"ANALYZER(d.body == {build.parameter(word).text}, 'text_en')", lambda found: word in found)
    body = [build.scan(), where(search, "SEARCH"), mask(build)]

    def expected() -> Ranking:
        found = scores.bm25({key: one.get("body") for key, one in build.database.documents(name).items()}, [word])
        return Ranking({row["d"]["_key"]: found[row["d"]["_key"]] for row in clauses.rows_of(body)}, 10, True)

    return build.aql(f"{clauses.text_of(body)} SORT BM25(d) DESC LIMIT 10 RETURN [d._key, BM25(d)]", expected)


def _similarity(build: Builder) -> Clause:
    wanted = build.parameter(data.vector(build.values))
    return clauses.let("score", call("COSINE_SIMILARITY", field("d", "embedding"), wanted, function=scores.cosine))


def masked_nearest(build: Builder, mask: Callable[[Builder], Clause] = _masking) -> Query:
    """The nearest vectors among those that pass a filter."""
    body = [build.scan(), mask(build), _similarity(build), where(call("IS_NUMBER", variable("score")))]
    return build.aql(
        f"{clauses.text_of(body)} SORT score DESC LIMIT 10 RETURN [d._key, score]",
        lambda: Ranking({row["d"]["_key"]: row["score"] for row in clauses.rows_of(body)}, 10, True),
    )


def best_of_keys(build: Builder) -> Query:
    """Either ranking, within a long list of keys."""
    return build.shape.choice((masked_texts, masked_nearest))(build, _among_keys)


def similar_enough(build: Builder) -> Query:
    """All vectors with a minimum similarity."""
    is_near = compare(variable("score"), ">", build.parameter(build.values.uniform(0.9, 0.99)))
    return build.select([build.scan(), _similarity(build), where(is_near)], field("d", "_key"))
