"""Compiles a search to one AQL statement, whose only row has `hits`, `total` and perhaps the facets."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import groupby
from textwrap import indent
from typing import Any, Final

from themis_server.coordinator import document_filters
from themis_server.coordinator.documents.statements import DocumentStatement, result_row
from themis_server.coordinator.search.request import Search, VectorRanking
from themis_server.indexes.paths import AttributePath
from themis_server.query.filters.aql import BindParameters, filter_clauses
from themis_server.query.fulltext.search_box import only_excludes, restrictions

MEASURES: Final = {
    "cosine": ("APPROX_NEAR_COSINE", "DESC", "near"),
    "dot": ("APPROX_NEAR_INNER_PRODUCT", "DESC", "near"),
    "l2": ("APPROX_NEAR_L2", "ASC", "1 / (1 + near)"),
}
"""For each metric: the AQL function, the sort direction, and a score that is higher for nearer vectors."""
SAMPLE_SIZE: Final = 50
_FAR: Final = 1e300
_SIMILAR_MAX: Final = 10_000
"""Facets count at most so many documents above a minimum similarity, since each is read."""
_RETURN_MATCH: Final = "\n  RETURN match"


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
        self._ranks_by_text = not only_excludes(search.query)
        """Beside a vector, exclusions alone restrict its matches and add none."""

    def statement(self) -> str:
        search = self._search
        if search.vector is None:
            total = f"FIRST{_subquery(self._matches(), self._total())}"
            ranked, score = self._ranked()
        else:
            self._let("matches", self._candidates(search.vector))
            total, score = "LENGTH(matches)", "match.score"
            ranked = "FOR match IN matches\n  LET d = match.document" + (
                self._sort("match.score DESC") if search.sort else ""
            )
        page = f"  LIMIT {self._bind('offset', search.offset)}, {self._bind('limit', search.limit)}"
        document = result_row(search.selection, search.sort, search.projection, BindParameters(self._params))
        # As a part of the result, and not a variable, the documents are copied without being parsed.
        hits = _subquery(ranked, page, f"  RETURN {{document: {document}, score: {score}{self._highlights()}}}")
        members = ",\n".join([f"hits: {hits}", f"total: {total}", *self._facets()])
        return "\n".join([*self._lines, f"RETURN {{\n{indent(members, '  ')}}}"])

    def _scan(self) -> str:
        return f"FOR d IN @@collection{self._filters}"

    def _matches(self) -> str:
        """Return the loop over the documents `d` that match the text and the filter."""
        if not self._search.fields:
            return self._scan()
        return f"FOR d IN @@collection\n  SEARCH {self._match(self._text())}{self._filters}"

    def _match(self, arguments: str) -> str:
        return f"MATCH_TEXT([{', '.join(self.fields())}], {arguments})"

    def _ranked(self) -> tuple[str, str]:
        """Return the loop over the hits `d` of a search without a vector, and the expression for their score."""
        search = self._search
        # Ties stay in scan order, which needs no column file. So a blank search may simply begin a scan.
        if search.has_text or (search.fields and (self._filters or search.sort or search.group_by)):
            ranked, score = self._matches() + self._sort("BM25(d) DESC"), "BM25(d)"
        else:
            ranked, score = self._scan() + self._sort(), "0"
        if search.group_by is None:
            return ranked, score
        firsts = self._best(ranked, score, self._bind("groups", search.offset + search.limit))
        return f"{firsts.removesuffix(_RETURN_MATCH)}\n  LET d = match.document", "match.score"

    def _sort(self, *last: str) -> str:
        keys = [*[field.sort_key(BindParameters(self._params)) for field in self._search.sort], *last]
        return f"\n  SORT {', '.join(keys)}" if keys else ""

    def _best(self, ranked: str, score: str, count: str) -> str:
        """Return the query for the first documents of a loop with their scores; only one of each group."""
        if (group := self._group()) is None:
            return f"{ranked}\n  LIMIT {count}\n  RETURN {{document: d, score: {score}}}"
        rows = indent(f"{ranked}\n  RETURN {{document: d, score: {score}, group: {group}}}", "  ")
        return f'FOR match IN UNIQUE_BY((\n{rows}), "group", {count}){_RETURN_MATCH}'

    def _group(self) -> str | None:
        return None if (path := self._search.group_by) is None else self._path("group_by", path)

    def _candidates(self, vector: VectorRanking) -> str:
        """Return the query for the best documents by similarity, or by both rankings, with their scores."""
        count = self._bind("candidates", vector.candidates)
        _, direction, score = MEASURES[vector.metric]
        nearest = self._best(f"{self._similar(vector)}\n  SORT near {direction}", score, count)
        if not self._ranks_by_text:
            return nearest
        self._let("by_text", self._best(f"{self._matches()}\n  SORT BM25(d) DESC", "BM25(d)", count))
        self._let("by_vector", nearest)
        return self._best(self._fused(vector), "fused.score", count)

    def _fused(self, vector: VectorRanking) -> str:
        """Return the loop over the documents `d` of both rankings, by descending `fused.score`."""
        # Reading a document again by its key could find it deleted, or outside the filter.
        self._lines += [
            "LET found = APPEND(by_text, by_vector)[*].document",
            "LET documents = ZIP(found[*]._key, found)",
        ]
        weights = f"[1, {self._bind('vector_weight', vector.weight)}]"
        return (
            "FOR fused IN SCORE_FUSION([by_text[*].document._key, by_vector[*].document._key],\n"
            f"    [by_text[*].score, by_vector[*].score], {weights})\n"
            "  LET d = documents[fused.value]"
        )

    def _similar(self, vector: VectorRanking) -> str:
        """Return the loop over the documents `d` that the vector can find, with their measure `near`."""
        search, function = self._search, MEASURES[vector.metric][0]
        stored, target = self._path("vector_field", vector.path), self._bind("vector", vector.target)
        text = f"{self._scan()}\n  LET near = {function}({stored}, {target})\n  FILTER IS_NUMBER(near)"
        if vector.metric == "l2" and vector.min_similarity:
            text += f"\n  FILTER near <= {self._bind('max_distance', min(1 / vector.min_similarity - 1, _FAR))}"
        elif vector.metric != "l2" and vector.min_similarity is not None:
            text += f"\n  FILTER near >= {self._bind('min_similarity', vector.min_similarity)}"
        if required := restrictions(search.query):
            arguments = f"{self._bind('restrictions', required)}, {self._options()}"
            text += f"\n  FILTER {self._match(arguments)}"
        return text

    def _total(self) -> str:
        if (group := self._group()) is None:
            return "  COLLECT WITH COUNT INTO n\n  RETURN n"
        return (
            f"  COLLECT group = {group} WITH COUNT INTO n\n"
            "  COLLECT AGGREGATE groups = SUM(group == null ? n : 1)\n  RETURN groups || 0"
        )

    def _facets(self) -> list[str]:
        """Return the members of the result that have the facets."""
        search = self._search
        if not search.facets:
            return []
        options = [f"top: {self._bind('facet_limit', search.facet_limit)}"]
        if search.group_by is not None:
            options.append(f"groupBy: {self._bind('facet_group', '.'.join(map(str, search.group_by)))}")
        loops = [self._matches()] if self._ranks_by_text or search.vector is None else []
        if search.vector is not None:
            # Selecting a value takes new candidates, from all the documents that either ranking can find.
            options += ["among: matches[*].document", "countMax: @candidates"]
            loops += self._only_similar(search.vector)
        counted = ", ".join([_subquery(loop, "  RETURN d") for loop in loops])
        return [f"...FACETS({self._bind('facets', list(search.facets))}, {{{', '.join(options)}}}, {counted})"]

    def _only_similar(self, vector: VectorRanking) -> list[str]:
        """Return the loops over the documents `d` that the vector can find, and the text cannot."""
        search = self._search
        unmatched = f"!{self._match(self._text())}" if self._ranks_by_text else "true"
        if vector.min_similarity is not None:
            nearest = f"  SORT near {MEASURES[vector.metric][1]}\n  LIMIT {_SIMILAR_MAX}"
            return [f"{self._similar(vector)}\n{nearest}\n  FILTER {unmatched}"]
        blank = self._bind("blank_options", self._option_values(is_blank=True))
        allowed = self._match(f"{self._bind('restrictions', restrictions(search.query))}, {blank}")
        stored, dimensions = self._path("vector_field", vector.path), self._bind("dimensions", len(vector.target))
        loop = (
            f"FOR d IN @@collection\n  SEARCH {allowed} AND {unmatched}{self._filters}\n"
            f"  FILTER LENGTH({stored}[*]) == {dimensions}\n  FILTER IS_NUMBER({stored}[0])"
        )
        if vector.metric != "cosine":
            return [loop]
        # A zero vector has no cosine. The first element, which a column file has, spares reading most others.
        is_not_zero = f"{stored}[? ANY FILTER CURRENT != 0]"
        return [f"{loop} AND {stored}[0] != 0", f"{loop} AND {stored}[0] == 0\n  FILTER {is_not_zero}"]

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
        return f"{self._bind('query', self._search.query)}, {self._options()}"

    def _options(self) -> str:
        return self._bind("options", self._option_values(is_blank=not self._search.has_text))

    def _option_values(self, *, is_blank: bool) -> dict[str, Any]:
        options = {**self._search.options, "weights": [field.weight for field in self._search.fields]}
        return {**options, "matchEmpty": True} if is_blank else options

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
        self._lines.append(f"LET {name} = {_subquery(query)}")


def _subquery(*lines: str) -> str:
    text = indent("\n".join(lines), "  ")
    return f"(\n{text})"
