"""The budget of a full-text search."""

from __future__ import annotations

from typing import Any, cast

import pytest

from server.tests.unit.indexes.test_inverted_index import BODY, segment
from themis_server.indexes.segments import Part
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.worker.search.fulltext import MergedTextIndex


def test_the_budget_counts_the_postings_of_each_term_once() -> None:
    parts = [Part(segment(["fox dog", "dog", "ran"], first)) for first in (0, 10)]
    counts = MergedTextIndex(lambda _: parts, cast(Any, None), postings_max=6).counts(BODY)
    assert [counts.document_frequency(term) for term in ("dog", "fox", "dog", "cat")] == [4, 2, 4, 0]
    with pytest.raises(NeedsWorker):
        counts.document_frequency("ran")
