"""Inverted index segments: building and merging."""

from __future__ import annotations

from itertools import compress
from unittest.mock import patch

import msgspec
import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.indexes.in_memory import segment_of
from themis_server.indexes import segments
from themis_server.indexes.fulltext import inverted_index
from themis_server.indexes.fulltext.analyzers import unstemmed
from themis_server.indexes.fulltext.inverted_index import Field, TextFormat, TextSegment, field_names
from themis_server.indexes.fulltext.postings import PostingsReader
from themis_server.indexes.fulltext.terms import Term, TermPattern
from themis_server.indexes.segments import KEY_BYTES, NO_KEYS, MemoryWriter, Part, Segment
from themis_server.storage import values

pytestmark = pytest.mark.medium

BODY = Field("body", "text_en")
FORMAT = TextFormat(field_names([BODY]))
_TEXTS = st.lists(st.lists(st.sampled_from(["fox", "dogs", "Dog", "ran"]), max_size=4).map(" ".join), max_size=8)


def segment(texts: list[str], first: int = 0) -> Segment[TextSegment]:
    stored = [values.pack(1, msgspec.json.encode({"body": text})) for text in texts]
    return segment_of(FORMAT, [(at.to_bytes(KEY_BYTES), one) for at, one in enumerate(stored, first)])


def postings(of: Segment[TextSegment], term: Term) -> np.ndarray:
    return PostingsReader(of.content[BODY], lambda _: None).postings(term)


def content(of: Segment[TextSegment]) -> dict[int, dict[str, int]]:
    """For each entity its words, and how often it has them."""
    words, found = of.content[BODY], {}
    for row, key in enumerate(segments.key_list(of.keys_at(np.arange(len(of))))):
        having = {word: postings(of, word) for word in ("a", "and", "dog", "fox", "ran")}
        counts = {word: int(one[one[:, 0] == row, 1].sum()) for word, one in having.items()}
        found[int.from_bytes(key)] = {word: count for word, count in counts.items() if count}
        assert sum(counts.values()) == words.lengths[row]
    return found


def test_words_are_counted_by_their_stems() -> None:
    of = segment(["A dog and dogs", "", "dog"])
    assert list(content(of).values()) == [{"a": 1, "dog": 2, "and": 1}, {}, {"dog": 1}]
    assert len(postings(of, "fox")) == 0


@given(old=_TEXTS, new=_TEXTS, data=st.data())
def test_a_merge_keeps_the_live_rows(old: list[str], new: list[str], data: st.DataObject) -> None:
    first, second, out = segment(old, first=100), segment(new), MemoryWriter()
    live = np.array(data.draw(st.lists(st.booleans(), min_size=len(old), max_size=len(old))), np.bool_)

    segments.merge(FORMAT, [Part(first, live), Part(second)], NO_KEYS, out)

    kept = {key: words for key, words in content(first).items() if live[key - 100]}
    merged = Segment(FORMAT, out.sections)
    assert content(merged) == kept | content(second)
    assert len(merged.content[BODY].terms) == len({word for words in content(merged).values() for word in words})


@given(texts=_TEXTS, postings_max=st.integers(1, 6))
def test_a_build_in_runs_gives_the_same_bytes(texts: list[str], postings_max: int) -> None:
    form = TextFormat(field_names([BODY, Field("body", "text_de"), Field("body", unstemmed("text_en"))]))
    pages = [[values.pack(1, msgspec.json.encode({"body": text.replace(" D", "D")}))] for text in texts]
    at_once, in_runs = MemoryWriter(), MemoryWriter()
    form.build(pages, at_once)
    with patch.object(inverted_index, "_POSTINGS_MAX", postings_max):
        form.build(pages, in_runs)
    assert in_runs.sections == at_once.sections


@given(texts=_TEXTS, data=st.data())
def test_totals_count_the_live_rows_whatever_was_asked_before(texts: list[str], data: st.DataObject) -> None:
    words = segment(texts).content[BODY]
    for live in data.draw(st.lists(st.lists(st.booleans(), min_size=len(texts), max_size=len(texts)), max_size=4)):
        lengths = [len(text.split()) for text, is_live in zip(texts, live, strict=True) if is_live and text]
        assert words.totals(np.array(live, np.bool_)) == (len(lengths), sum(lengths))


@given(old=_TEXTS, new=_TEXTS, postings_max=st.integers(1, 9), data=st.data())
def test_a_merge_gives_the_bytes_of_a_build(old, new, postings_max, data) -> None:
    live = data.draw(st.lists(st.booleans(), min_size=len(old), max_size=len(old)))
    parts = [(segment(old).content, np.array(live, np.bool_).nonzero()[0]), (segment(new).content, np.arange(len(new)))]
    merged, built = MemoryWriter(), MemoryWriter()
    with patch.object(inverted_index, "_POSTINGS_MAX", postings_max):
        FORMAT.merge(parts, merged)
    texts = [*compress(old, live), *new]
    FORMAT.build([[values.pack(1, msgspec.json.encode({"body": text})) for text in texts]], built)
    assert merged.sections == built.sections


def test_long_terms_stay_distinct_and_have_their_prefix() -> None:
    stem = "x" * 200
    words = segment([stem + "a", stem + "b", "xx"])
    assert [postings(words, stem + end)[:, 0].tolist() for end in ("a", "b", "")] == [[0], [1], []]
    assert sorted(postings(words, TermPattern("x" * 64, is_prefix=True))[:, 0]) == [0, 1]
