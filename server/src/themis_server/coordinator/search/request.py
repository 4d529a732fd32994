"""A search with its options, and the paths in it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final, Literal, NamedTuple

from themis_server.coordinator.documents.keyset import SortField
from themis_server.coordinator.documents.projection import Projection
from themis_server.coordinator.documents.statements import Selection
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.indexes import paths
from themis_server.indexes.paths import AttributePath

Metric = Literal["cosine", "dot", "l2"]

FIELDS_MAX: Final = 16
CANDIDATES: Final = 50
"""The fewest documents taken from each ranking by default: the best combined result may be at the top of neither."""
VECTOR_WEIGHT: Final = 2
"""The default, chosen on the first collection of `benchmarks/models/relevance.py`."""


class TextField(NamedTuple):
    """A path to search, under the name by which the caller knows it."""

    name: str
    path: AttributePath
    weight: float = 1


class VectorRanking(NamedTuple):
    """The ranking by similarity."""

    target: Sequence[float]
    path: AttributePath
    metric: Metric
    weight: float
    candidates: int
    """How many documents or groups are matches. It does not depend on the offset, so pages fit together."""
    min_similarity: float | None = None


class Search(NamedTuple):
    """What to find, and what to return of it."""

    selection: Selection
    query: str
    fields: Sequence[TextField]
    """Empty for the collection's defaults."""
    options: Mapping[str, Any]
    """Those of `MATCH_TEXT`, except the weights."""
    vector: VectorRanking | None
    facets: Mapping[str, AttributePath]
    facet_limit: int
    highlight: bool
    offset: int
    limit: int
    group_by: AttributePath | None = None
    sort: Sequence[SortField] = ()
    projection: Projection | None = None

    @property
    def has_text(self) -> bool:
        """Whether the query is more than blank."""
        return bool(self.query.strip())


def parse_path(text: str, pointer: str) -> AttributePath:
    """Split a path such as `reviews[*].text`; raises invalid_body."""
    try:
        return paths.parse_path(text)
    except ValueError as error:
        raise ThemisServerError(ErrorCode.INVALID_BODY, str(error), pointer=pointer) from None
