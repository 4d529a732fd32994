"""The types that only the catalog has, and their casts."""

from __future__ import annotations

import itertools
from typing import Final

from themis_server.schema.sql_names import identifier
from themis_server.sql.engine.postgres.catalog.builtin import TYPES, Attribute, element_of
from themis_server.sql.engine.postgres.compiler.scopes import Column
from themis_server.sql.engine.postgres.compiler.stored import stored_column
from themis_server.sql.engine.postgres.compiler.syntax import Declared
from themis_server.sql.engine.postgres.rows import described
from themis_server.sql.engine.postgres.values import ENGINE, VECTORS, Expr, Type, add_cast, add_type, as_text, named
from themis_server.sql.messages import ColumnDescription
from themis_server.sql.postgres import types as sent

REFERENCES: Final = (
    "regclass",
    "regcollation",
    "regnamespace",
    "regoper",
    "regoperator",
    "regproc",
    "regprocedure",
    "regrole",
    "regtype",
)
"""The types whose values are oids, and are read and shown as names."""
_INTEGERS: Final = {
    "int2": "{0}::BIGINT & 4294967295",
    "int4": "{0}::BIGINT & 4294967295",
    "int8": "CASE WHEN {0} NOT BETWEEN 0 AND 4294967295 THEN error('[22003] OID out of range') ELSE {0} END",
}
_PADDED: Final = "'[0A000] the blanks of the type char(n) are not supported: use text or varchar'"
_MIXED: Final = "'[0A000] mixing arrays that start at 0 and at 1 is not supported: use unnest'"
_OIDS: Final = ("oid", *REFERENCES)

for _name in (*_OIDS, "xid"):
    add_type(_name, "UINTEGER")
for _name in ("oid", "xid"):
    add_cast("text", _name, "pg_oid_in({0})")
    add_cast(_name, "text")
for _name in REFERENCES:
    add_cast("text", _name, f"pg_oid_of('{_name}', {{0}})", is_implicit=_name == "regclass")
    add_cast("name", _name, f"pg_oid_of('{_name}', {{0}})")
    add_cast(_name, "text", f"pg_name_of('{_name}', {{0}})")
    add_cast(_name, "name", f"pg_name_of('{_name}', {{0}})")
    add_cast(_name, "oid", is_implicit=True)
    add_cast("oid", _name, is_implicit=True)
for _pair in (("regproc", "regprocedure"), ("regoper", "regoperator")):
    for _source, _target in itertools.permutations(_pair):
        add_cast(_source, _target, is_implicit=True)
for _name in _OIDS:
    for _integer, _template in _INTEGERS.items():
        add_cast(_integer, _name, _template, is_implicit=True)
    add_cast(_name, "int8")
    add_cast(_name, "int4", "({0}::BIGINT + 2147483648) % 4294967296 - 2147483648")

for _name in ("name", "char", "bpchar", "pg_node_tree", "aclitem", "void"):
    add_type(_name, "VARCHAR")
    add_cast(_name, "text", is_implicit=_name not in ("aclitem", "void"))
add_cast("text", "bpchar", f"CASE WHEN regexp_matches({{0}}, '^$| $') THEN error({_PADDED}) ELSE {{0}} END")
add_cast("text", "name")
_NOT_ASCII: Final = r"regexp_matches({0}, '^[^\x00-\x7f]|^\\[0-7]{3,3}$')"
add_cast("char", "int4", "ascii({0})")
add_cast(
    "text", "char", f"CASE WHEN {_NOT_ASCII} THEN error('[0A000] a \"char\" must be ASCII') ELSE left({{0}}, 1) END"
)
for _name in ("oid", "char", *_INTEGERS):
    add_cast(_name, "name")

for _name, _element in VECTORS.items():
    add_type(_name, _element.array.engine)
    # For a choice between a vector and an array that is NULL, such as proargtypes and proallargtypes.
    add_cast(f"{_element.name}[]", _name, f"CASE WHEN {{0}} IS NOT NULL THEN error({_MIXED}) END", is_implicit=True)
    _text = as_text(Expr("{0}", _element.array))
    if _name.endswith("vector"):
        add_cast(_name, "text", f"replace(trim({_text}, '{{}}'), ',', ' ')")
        add_cast("text", _name, "list_filter(string_split({0}, ' '), lambda part: part <> '')")
    else:
        add_cast(_name, "text", f"coalesce('[0:' || nullif(len({{0}}) - 1, -1) || ']=', '') || {_text}")


def type_of(oid: int) -> Type:
    """Return the type of a column of the catalog. It is text for one that is not admitted, which only has nulls."""
    if element := element_of(oid):
        return type_of(element).array
    name = TYPES[TYPES[oid]["typbasetype"] or oid]["typname"]
    return named(name if name in ENGINE or name == "numeric" else "text")


def column_of(attribute: Attribute) -> Column:
    """Return a column of the catalog for the compiler."""
    kind, base = type_of(attribute.type), sent.TYPES.get(TYPES[attribute.type]["typbasetype"] or attribute.type)
    declared = Declared(base.name) if base is not None and kind.name == "text" and base.name != "text" else None
    return Column(attribute.name, Expr(identifier(attribute.name), kind), declared)


def attribute_of(column: ColumnDescription) -> Attribute:
    """Return a column of a collection, with the type that a statement gets for it."""
    result = described(stored_column(column.name, "stored", column.type))
    return Attribute(column.name, result.oid, not column.is_nullable, result.modifier)
