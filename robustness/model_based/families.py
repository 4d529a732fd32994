"""The families of queries: a shape, and the collections that it is run on."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Final, NamedTuple

from robustness.model_based import composed_searches, filtered_paths, pipelines, queries, searches
from robustness.model_based.builder import Builder, Query
from robustness.model_based.data import ITEMS, LABELS, LARGE, LINKS, NOTES, ROADS, TABLE, VECTORS, Collection


class Family(NamedTuple):
    """A shape of queries, the collections of which one is taken, and how often it occurs in a round."""

    build: Callable[[Builder], Query]
    collections: tuple[Collection, ...]
    weight: int = 1


_SMALL: Final = (ITEMS, NOTES, LABELS)

SMALL_FAMILIES: Final[Mapping[str, Family]] = {
    "by_key": Family(queries.by_key, _SMALL, 2),
    "by_keys": Family(queries.by_keys, _SMALL),
    "by_primary_key": Family(queries.by_primary_key, (TABLE,)),
    "batch_get": Family(queries.batch_get, _SMALL),
    "by_value": Family(queries.by_value, (ITEMS,), 2),
    "by_index": Family(queries.by_index, (ITEMS,), 5),
    "by_computed_index": Family(queries.by_computed_index, (ITEMS,), 3),
    "by_either_index": Family(queries.by_either_index, (ITEMS,), 2),
    "count_by_index": Family(queries.count_by_index, (ITEMS,), 2),
    "covered": Family(queries.covered, (ITEMS,)),
    "all_by_index": Family(queries.all_by_index, (ITEMS,)),
    "top_by_index": Family(queries.top_by_index, (ITEMS,), 4),
    "merged_ranges": Family(queries.merged_ranges, (ITEMS,)),
    "limited_subquery": Family(queries.limited_subquery, (ITEMS,), 2),
    "skip_scan": Family(queries.skip_scan, (ITEMS,)),
    "late_let": Family(queries.late_let, (ITEMS, NOTES)),
    "scan": Family(queries.scan, _SMALL, 3),
    "count": Family(queries.count, _SMALL),
    "grouping": Family(queries.grouping, _SMALL, 3),
    "running": Family(queries.running, (ITEMS, NOTES)),
    "join": Family(queries.join, (ITEMS, NOTES, NOTES), 4),
    "selective_join": Family(queries.selective_join, (ITEMS,)),
    "join_three": Family(queries.join_three, (ITEMS, NOTES)),
    "correlated": Family(queries.correlated, (ITEMS, NOTES), 2),
    "uncorrelated": Family(queries.uncorrelated, (ITEMS, NOTES)),
    "unnesting": Family(queries.unnesting, (ITEMS, NOTES)),
    "pipeline": Family(pipelines.pipeline, (ITEMS, NOTES), 5),
    "traversal": Family(searches.traversal, (LINKS,), 2),
    "reachable": Family(searches.reachable, (LINKS,)),
    "path_ends": Family(searches.path_ends, (LINKS,)),
    "edges_of_vertex": Family(searches.edges_of_vertex, (LINKS,)),
    "shortest_path": Family(searches.shortest_path, (LINKS,)),
    "k_shortest_paths": Family(searches.k_shortest_paths, (LINKS,)),
    "all_paths": Family(searches.all_paths, (LINKS,)),
    "nearest": Family(searches.nearest, (ITEMS, NOTES)),
    "vector_search": Family(searches.vector_search, (ITEMS, NOTES)),
    "within_distance": Family(searches.within_distance, (ITEMS,)),
    "nearest_places": Family(searches.nearest_places, (ITEMS,)),
    "text_search": Family(searches.text_search, (ITEMS, NOTES)),
    "best_texts": Family(searches.best_texts, (ITEMS, NOTES)),
    "search_page": Family(composed_searches.search_page, (ITEMS,)),
}
LARGE_FAMILIES: Final[Mapping[str, Family]] = {
    "columns": Family(queries.columns, (LARGE,), 2),
    "every_value": Family(queries.every_value, (LARGE,)),
    "large_join": Family(queries.join, (LARGE,)),
    "long_traversal": Family(searches.traversal, (ROADS,)),
    "long_reachable": Family(searches.reachable, (ROADS,)),
    "long_path_ends": Family(searches.path_ends, (ROADS,)),
    "long_shortest_path": Family(searches.shortest_path, (ROADS,)),
}
COMPOSED_FAMILIES: Final[Mapping[str, Family]] = {
    "filtered_traversal": Family(filtered_paths.filtered_traversal, (LINKS,)),
    "filtered_reachable": Family(filtered_paths.filtered_reachable, (LINKS,)),
    "filtered_all_shortest": Family(filtered_paths.filtered_all_shortest, (LINKS,)),
    "filtered_k_paths": Family(filtered_paths.filtered_k_paths, (LINKS,)),
    "filtered_k_shortest": Family(filtered_paths.filtered_k_shortest, (LINKS,)),
    "degrees": Family(filtered_paths.degrees, (LINKS,)),
    "components": Family(filtered_paths.components, (LINKS,)),
    "typed_text": Family(composed_searches.typed_text, (ITEMS, NOTES)),
    "approximate_text": Family(composed_searches.approximate_text, (ITEMS, NOTES)),
    "facets": Family(composed_searches.facets, (ITEMS,)),
    "masked_texts": Family(composed_searches.masked_texts, (ITEMS,)),
    "masked_nearest": Family(composed_searches.masked_nearest, (ITEMS,)),
    "best_of_keys": Family(composed_searches.best_of_keys, (ITEMS,)),
    "similar_enough": Family(composed_searches.similar_enough, (ITEMS, NOTES)),
}
"""For long runs, and for the equivalence tester."""
LONG_RUN_FAMILIES: Final[Mapping[str, Family]] = {
    **COMPOSED_FAMILIES,
    "large_by_index": Family(queries.by_index, (LARGE,)),
    "large_top_by_index": Family(queries.top_by_index, (LARGE,)),
    "long_all_paths": Family(searches.all_paths, (ROADS,)),
    "many_nearest": Family(searches.nearest, (VECTORS,)),
    "many_vector_search": Family(searches.vector_search, (VECTORS,)),
    "many_texts": Family(searches.text_search, (VECTORS,)),
    "many_best_texts": Family(searches.best_texts, (VECTORS,)),
}
FAMILIES: Final = {**SMALL_FAMILIES, **LARGE_FAMILIES, **LONG_RUN_FAMILIES}
