"""Replaces scans with primary key lookups."""

from __future__ import annotations

from collections.abc import Sequence

import msgspec

from themis_server.indexes.secondary.entries import Field
from themis_server.query.optimizer.constraints import (
    ID,
    KEY,
    KEY_FIELDS,
    REFERENCE,
    UUID,
    Conjunction,
    PredicateAnalyzer,
    Term,
    scan_conditions,
)
from themis_server.query.optimizer.predicates import NULL, binary, call, joined
from themis_server.query.optimizer.scans import Steps, rewrite_scans
from themis_server.query.planner.analysis import used_variables
from themis_server.query.planner.conversions import converted
from themis_server.query.planner.steps import RowKeys, Scan, Spellings
from themis_server.query.tree import Array, Call, Current, Expansion, Literal, Node, Spread, Ternary
from themis_server.query.values.canonical import Conversion


def select_key_lookup(steps: Steps, is_nested: bool) -> Steps:
    """Key lookup: if the filters leave only certain values of `_key` or `_id`, fetch those documents. They remain.

    Equalities on all attributes from which keys are derived also qualify, if every document conforms to the schema.
    After a full scan, those are left to a hash join.

    >>> explain('FOR u IN users FILTER u._key == "ann" RETURN u')
    FOR u IN users            about 1 row; key lookup
      FILTER u._key == "ann"  about 1 row
      RETURN u                about 1 row

    Does not apply if the value is impure or depends on the scanned document.
    """

    def rewrite(at: int, scan: Scan) -> Scan:
        keys = lookup_keys(scan, scan_conditions(steps, at))
        return scan if keys is None else msgspec.structs.replace(scan, key=keys)

    return rewrite_scans(steps, rewrite)


def lookup_keys(scan: Scan, conditions: Sequence[Node]) -> Node | None:
    """Return the key, or the array of keys, of all documents that may satisfy a conjunction; None if any may."""
    row = [Field((name,)) for name in scan.collection.row_key]
    implied = PredicateAnalyzer(scan.variable, {*KEY_FIELDS, *row}, has_subqueries=True).implied_by(conditions)
    implied = [terms for terms in implied if not _needs_container(terms, row)] or implied
    found = [
        _guarded(term, terms)
        for terms in implied
        if (term := key_equality(terms, scan.collection.name) or _row_key(scan, terms, row))
    ]
    return keys_of(found) if len(found) == len(implied) else None


def _needs_container(terms: Conjunction, row: Sequence[Field]) -> bool:
    """Whether a primary key attribute would have to be an array or an object, which it never is."""
    bounds = [term.value for term in terms if term.field in row and term.operator == ">="]
    return any(isinstance(bound, Array) for bound in bounds)


def key_equality(terms: Conjunction, collection: str) -> Term | None:
    """Return a term that leaves only certain keys, if there is one."""
    on_key = [one for term in terms if (one := key_term(term, collection)) and one.field == KEY]
    return next((term for operator in ("==", "IN") for term in on_key if term.operator == operator), None)


def _guarded(term: Term, terms: Conjunction) -> Term:
    """Evaluate a key only if its preconditions hold. Otherwise it might fail."""
    preconditions = [one.value for one in terms if one.field is None]
    return term._replace(value=Ternary(joined("&&", preconditions), term.value, NULL)) if preconditions else term


def _row_key(scan: Scan, terms: Conjunction, row: Sequence[Field]) -> Term | None:
    operators = ("==", "IN") if len(row) == 1 else ("==",)
    known = {
        term.field: term
        for term in reversed(terms)
        if (term.operator in operators or _spells_one_key(term.value))
        and not (scan.is_bulk_join and used_variables(term.value))
    }
    if not row or not known.keys() >= set(row):
        return None
    columns = [known[field].value for field in row]
    match columns:
        case [Spellings(value, False, Conversion(_, "key") as reference)]:
            return Term(KEY, "==", converted(value, (reference,)))
    if any([isinstance(one, Spellings) for one in columns]):
        return Term(
            KEY, "IN", RowKeys(tuple([one if isinstance(one, Spellings) else Array((one,)) for one in columns]))
        )
    spelled_once = {one.path[0] for one in scan.collection.key_fields if one.is_integer}
    if spelled_once.union(dict(scan.collection.sql_types)).issuperset(scan.collection.row_key):
        return Term(KEY, known[row[0]].operator, call("ROW_KEY", *columns))
    return Term(KEY, known[row[0]].operator, call("ROW_KEYS", *columns))


def _spells_one_key(node: Node) -> bool:
    return isinstance(node, Spellings) and not node.is_list


def keys_of(terms: Sequence[Term]) -> Node:
    """Return the key, or the array of keys, that any of some equalities admits."""
    if len(distinct := dict.fromkeys(terms)) == 1:
        return terms[0].value
    return Array(tuple(map(_members, distinct)))


def _members(term: Term) -> Node:
    if isinstance(term.value, Call) and term.value.name == "ROW_KEYS":
        return Spread(call("TO_ARRAY", term.value))
    return term.value if term.operator == "==" else Spread(Expansion(term.value))


def key_term(term: Term, collection: str) -> Term | None:
    """Translate a term on `_id` to one on `_key` that it implies, if there is one. Other terms stay as they are."""
    if term.field == UUID:  # a key lookup accepts it
        return term._replace(field=KEY) if term.operator in ("==", "IN") else None
    if term.field not in (ID, REFERENCE):
        return term
    prefix, length = Literal(f"{collection}/"), Literal(len(collection) + 1)
    key: Node = call("SUBSTRING", term.value, length)
    has_prefix = binary(call("LEFT", term.value, length), "==", prefix)
    match term.operator:
        case "IN":
            key = Expansion(term.value, returns=call("SUBSTRING", Current(), length))
        case "<" | "<=" | ">" | ">=":  # any other value is below or above all ids
            key = Ternary(has_prefix, key, Ternary(binary(term.value, "<", prefix), NULL, Array(())))
        case "STARTS_WITH" | "PREFIX" | "LIKE":
            key = Ternary(has_prefix, key, Literal("%" if term.operator == "LIKE" else ""))
        case "=~":
            is_anchored = binary(
                call("LEFT", term.value, Literal(len(collection) + 2)), "==", Literal(f"^{collection}/")
            )
            rest = call("SUBSTRING", term.value, Literal(len(collection) + 2))
            key = Ternary(is_anchored, binary(Literal("^"), "+", rest), Literal(""))
        case operator if operator != "==":
            return None
    return Term(KEY, term.operator, key)
