"""Decodes the full-text clauses that generated code passes as arrays."""

from __future__ import annotations

from typing import Any

from themis_server.indexes.fulltext.inverted_index import Field
from themis_server.query.fulltext.clauses import (
    TextClause,
    fuzzy_clause,
    phrase_clause,
    prefix_clause,
    terms_clause,
)
from themis_server.query.fulltext.search_box import search_box
from themis_server.query.run import Run
from themis_server.query.store import TermWeight
from themis_server.query.values.relevance import term_list


def decode_clause(run: Run, array: list[Any]) -> TextClause:
    """Return the clause for its kind, the names of its paths, and its arguments; raises `QueryError`."""
    kind, attributes, *arguments = array
    if kind == "TEXT":
        return search_box(run, *arguments).clause(tuple(attributes))
    analyzer, sought, *distance = arguments
    field = Field(attributes[0], analyzer)
    match kind:
        case "SCORED":
            return TextClause(None, [TermWeight(*field, term, 1) for term in term_list(sought)])
        case "PHRASE":
            return phrase_clause(field, sought)
        case "PREFIX":
            return prefix_clause(field, sought)
        case "FUZZY":
            return fuzzy_clause(field, sought, *distance)
    return terms_clause(field, sought, needs_all=kind == "ALL")
