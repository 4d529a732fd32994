"""Compiles a search to one AQL statement, whose only row has `hits`, `total` and perhaps `facets`."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import groupby
from textwrap import indent
from typing import Any, Final

from themis_server.coordinator import document_filters
from themis_server.coordinator.documents.statements import DocumentStatement
from themis_server.coordinator.search.request import Search, VectorRanking
from themis_server.indexes.paths import AttributePath
from themis_server.query.filters.aql import BindParameters, filter_clauses

MEASURES: Final = {
    "cosine": ("APPROX_NEAR_COSINE", "DESC", "near"),
    "dot": ("APPROX_NEAR_INNER_PRODUCT", "DESC", "near"),
    "l2": ("APPROX_NEAR_L2", "ASC", "1 / (1 + near)"),
}
"""For each metric: the AQL function, the sort direction, and a score that is higher for nearer vectors."""
SAMPLE_SIZE: Final = 50


def compile_search(search: Search) -> DocumentStatement:
    """Return the statement for a search that has its defaults; raises invalid_body for a malformed filter."""
    collection, where, matching = search.selection
    conditions, params = document_filters.parse(where), BindParameters({})
    filters = filter_clauses(document_filters.with_matching(conditions, matching), params)
    params.values["@collection"] = collection.collection
    text = _Compiler(search, filters, params.values).statement()
    return DocumentStatement(collection, text, params.values, "documents")


def compile_field_check(search: Search) -> DocumentStatement:
    """Return the statement whose only row says whether any of a few documents has a field; null if there are none."""
    collection = search.selection.collection
    params: dict[str, Any] = {"@collection": collection.collection}
    values = ", ".join(_Compiler(search, "", params).fields())
    text = (
        f"RETURN MAX(FOR d IN @@collection LIMIT {SAMPLE_SIZE} "
        f"RETURN FLATTEN([{values}], 16)[? ANY FILTER IS_STRING(CURRENT)])"
    )
    return DocumentStatement(collection, text, params, "documents")


class _Compiler:
    def __init__(self, search: Search, filters: str, params: dict[str, Any]) -> None:
        self._search = search
        self._filters = filters
        self._params = params
        self._lines: list[str] = []

    def statement(self) -> str:
        search = self._search
        if search.vector is None:
            matches = self._matches()
            # A blank search without a filter takes the first documents of a scan.
            is_ranked = search.has_text or bool(search.fields and self._filters)
            ranked, score = (self._by_text(), "BM25(d)") if is_ranked else (self._scan(), "0")
            self._let("total", f"{matches}\n  COLLECT WITH COUNT INTO n\n  RETURN n")
            total = "FIRST(total)"
        else:
            self._let("matches", self._candidates(search.vector))
            matches = ranked = "FOR match IN matches\n  LET d = match.document"
            score, total = "match.score", "LENGTH(matches)"
        page = f"LIMIT {self._bind('offset', search.offset)}, {self._bind('limit', search.limit)}"
        self._let("hits", f"{ranked}\n  {page}\n  RETURN {{document: d, score: {score}{self._highlights()}}}")
        for at, path in enumerate(search.facets.values()):
            self._let(f"facet{at}", self._facet(matches, self._path(f"facet{at}", path)))
        counts = ", ".join([f"facet{at}" for at in range(len(search.facets))])
        facets = f", facets: ZIP({self._bind('facets', list(search.facets))}, [{counts}])" if counts else ""
        return "\n".join([*self._lines, f"RETURN {{hits, total: {total}{facets}}}"])

    def _scan(self) -> str:
        return f"FOR d IN @@collection{self._filters}"

    def _matches(self) -> str:
        """Return the loop over the documents `d` that match the text and the filter."""
        if not self._search.fields:
            return self._scan()
        paths = ", ".join(self.fields())
        return f"FOR d IN @@collection\n  SEARCH MATCH_TEXT([{paths}], {self._text()}){self._filters}"

    def _by_text(self) -> str:
        """Return those documents best first. Ties stay in scan order, which needs no column file."""
        return f"{self._matches()}\n  SORT BM25(d) DESC"

    def _candidates(self, vector: VectorRanking) -> str:
        """Return the query for the best documents by similarity, or by both rankings, with their scores."""
        function, direction, score = MEASURES[vector.metric]
        limit = f"LIMIT {self._bind('candidates', vector.candidates)}"
        stored, target = self._path("vector_field", vector.path), self._bind("vector", vector.target)
        nearest = (
            f"{self._scan()}\n"
            f"  LET near = {function}({stored}, {target})\n"
            f"  FILTER IS_NUMBER(near)\n  SORT near {direction}\n  {limit}"
        )
        if not self._search.has_text:
            return f"{nearest}\n  RETURN {{document: d, score: {score}}}"
        self._let("by_text", f"{self._by_text()}\n  {limit}\n  RETURN d")
        self._let("by_vector", f"{nearest}\n  RETURN d")
        # Reading a document again by its key could find it deleted, or outside the filter.
        self._lines += ["LET found = APPEND(by_text, by_vector)", "LET documents = ZIP(found[*]._key, found)"]
        weights = f"[1, {self._bind('vector_weight', vector.weight)}]"
        return (
            f"FOR fused IN RANK_FUSION([by_text[*]._key, by_vector[*]._key], {weights})\n"
            "  RETURN {document: documents[fused.value], score: fused.score}"
        )

    def _facet(self, matches: str, path: str) -> str:
        """Group by whole values first: a column file answers that, and only the distinct arrays are taken apart."""
        return (
            f"{matches}\n  COLLECT stored = {path} WITH COUNT INTO n\n"
            "  FOR element IN IS_ARRAY(stored) ? UNIQUE(FLATTEN(stored, 16)) : [stored]\n"
            "    FILTER element != null\n"
            "    COLLECT value = element AGGREGATE count = SUM(n)\n"
            f"    SORT count DESC, value\n    LIMIT {self._bind('facet_limit', self._search.facet_limit)}\n"
            "    RETURN {value, count}"
        )

    def _highlights(self) -> str:
        search = self._search
        if not search.highlight:
            return ""
        if not search.has_text:
            return ", highlights: {}"
        fragments = ",\n    ".join([f"HIGHLIGHT({field}, {self._text()})" for field in self.fields()])
        names = self._bind("fields", [field.name for field in search.fields])
        return f", highlights: ZIP({names}, [\n    {fragments}])"

    def fields(self) -> Sequence[str]:
        """Return the expressions for the searched paths."""
        return [self._path(f"field{at}", field.path) for at, field in enumerate(self._search.fields)]

    def _text(self) -> str:
        """Return the arguments that `MATCH_TEXT` and `HIGHLIGHT` share."""
        search = self._search
        options = {**search.options, "weights": [field.weight for field in search.fields]}
        if not search.has_text:
            options["matchEmpty"] = True
        return f"{self._bind('query', search.query)}, {self._bind('options', options)}"

    def _path(self, name: str, path: AttributePath) -> str:
        """Return the expression for a path in `d`. Each run of attribute names is one bind parameter."""
        text = "d"
        for at, (is_name, run) in enumerate(groupby(path, lambda step: isinstance(step, str))):
            steps = list(run)
            if is_name:
                text += f".{self._bind(f'{name}_{at}' if at else name, steps)}"
            else:
                text += "".join(["[*]" if step is None else f"[{step:d}]" for step in steps])
        return text

    def _bind(self, name: str, value: Any) -> str:
        self._params[name] = value
        return f"@{name}"

    def _let(self, name: str, query: str) -> None:
        self._lines.append(f"LET {name} = (\n{indent(query, '  ')})")
