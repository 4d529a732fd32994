"""Serves a disjunction of keys and indexed fields."""

from __future__ import annotations

from msgspec.structs import replace

from themis_server.query.optimizer.constraints import KEY_FIELDS, PredicateAnalyzer, scan_conditions
from themis_server.query.optimizer.index_fields import usable_indexes
from themis_server.query.optimizer.index_ranges import best_union, indexed_fields, is_unselective
from themis_server.query.optimizer.key_lookup import key_equality, keys_of
from themis_server.query.optimizer.scans import Steps, rewrite_scans
from themis_server.query.planner.steps import Scan


def select_key_union(steps: Steps, is_nested: bool) -> Steps:
    """Union with a key lookup: fetch the keys that some operands of an OR name, and read indexes for the others.

    >>> explain('FOR i IN items FILTER i._key == "k1" || i.price == 5 RETURN i')
    FOR i IN items                           about 5 rows; key lookup and index range scan using price (price)
      FILTER i._key == "k1" || i.price == 5  about 5 rows
      RETURN i                               about 5 rows

    Does not apply if the scan has another access path that is selective.
    """

    def rewrite(at: int, scan: Scan) -> Scan:
        if scan.key or scan.build_keys or scan.knn or scan.fulltext or not scan.collection.indexes:
            return scan
        if not is_unselective(scan.index_range):
            return scan
        analyzer = PredicateAnalyzer(scan.variable, {*KEY_FIELDS, *indexed_fields(scan)})
        implied = {
            terms: key_equality(terms, scan.collection.name)
            for terms in analyzer.implied_by(scan_conditions(steps, at))
        }
        keys, others = list(filter(None, implied.values())), [terms for terms, key in implied.items() if key is None]
        if not keys or (within := best_union(usable_indexes(scan), others)) is None:
            return scan
        return replace(scan, index_range=within, union_key=keys_of(keys), semi_joins=(), order=None)

    return rewrite_scans(steps, rewrite)
