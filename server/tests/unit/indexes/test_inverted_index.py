"""Inverted index segments: writing, opening and merging."""

from __future__ import annotations

from pathlib import Path

import msgspec
import numpy as np
from hypothesis import given
from hypothesis import strategies as st

from themis_server.indexes.fulltext.inverted_index import (
    Field,
    Segment,
    build_segment,
    merge_segments,
    open_segment,
    write,
)
from themis_server.storage import values

BODY = Field("body", "text_en")
_TEXTS = st.lists(st.lists(st.sampled_from(["fox", "dogs", "Dog", "ran"]), max_size=4).map(" ".join), max_size=8)


def segment(texts: list[str], first: int = 0) -> Segment:
    """The texts in turn go to two shards."""
    pairs = [
        ((first + at).to_bytes(16), values.pack(1, msgspec.json.encode({"body": text}), ""))
        for at, text in enumerate(texts)
    ]
    return build_segment([BODY], [(3, [pairs[::2]]), (5, [pairs[1::2]])])


def content(of: Segment) -> dict[tuple[int, bytes], dict[str, int]]:
    """For each entity its words, and how often it has them."""
    words, found = of.fields[BODY], {}
    for shard, (start, end) in of.shards.items():
        for row in range(start, end):
            having = {word: words.find(word) for word in words.term_ids}
            counts = {word: int(one.counts[one.rows == row].sum()) for word, one in having.items()}
            found[shard, of.uuids[row].ljust(16, b"\0")] = {word: count for word, count in counts.items() if count}
            assert sum(counts.values()) == words.lengths[row]
    return found


def test_words_are_counted_by_their_stems() -> None:
    of = segment(["A dog and dogs", "", "dog"])
    assert list(content(of).values()) == [{"a": 1, "dog": 2, "and": 1}, {"dog": 1}, {}]
    assert len(of.fields[BODY].find("fox").rows) == 0


def test_a_file_is_read_as_it_was_written(tmp_path: Path) -> None:
    of = segment(["A dog and dogs", "", "dog", "Füchse"])
    assert write(tmp_path / "words", of) == (tmp_path / "words").stat().st_size
    assert content(open_segment(tmp_path / "words")) == content(of)


@given(old=_TEXTS, new=_TEXTS, data=st.data())
def test_segments_are_put_together(old: list[str], new: list[str], data: st.DataObject) -> None:
    first, second = segment(old), segment(new, first=len(old) // 2)
    holds = np.array(data.draw(st.lists(st.booleans(), min_size=len(old), max_size=len(old))), np.bool_)
    replaced = np.isin(first.uuids, second.uuids)
    known, fresh = content(first), content(second)
    kept = [key for key, one in zip(known, holds & ~replaced, strict=True) if one]

    both = merge_segments([(first, holds & ~replaced), (second, np.ones(len(new), np.bool_))])

    assert content(both) == {key: known[key] for key in kept} | fresh
    assert list(content(both)) == sorted(content(both))
