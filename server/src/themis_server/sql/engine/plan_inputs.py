"""What the check and the encoding of a statement can depend on, of its parameters.

Any value can decide a type, as in `round(x, $1)`. But one that is only compared, or limits the rows, decides none. It
counts by its own type, so statements that look up different keys share a plan.
"""

from __future__ import annotations

import re
from collections.abc import Container
from datetime import date, datetime
from decimal import Decimal
from typing import Any, Final
from uuid import UUID

from themis_server.sql.engine import parameters, statements
from themis_server.sql.engine.exact.trees import compared_by
from themis_server.sql.engine.parameters import Values

_CHECKED_TEXT: Final = re.compile(r"(?![0-9a-f]{8}-[0-9a-f]{4}-)\W*[\d_]")
"""It could be a number or a time, of which the check refuses those that a comparison would round."""
_INTEGER_BITS: Final = 32


def compared_parameters(tree: dict[str, Any]) -> frozenset[str]:
    """Return the names of the parameters that are only compared, or limit the rows."""
    nodes = list(statements.nodes(tree))
    plain = {id(one) for node in nodes for one in (*compared_by(node), node.get("limit"), node.get("offset"))}
    found = [node for node in nodes if node["type"] == "VALUE_PARAMETER"]
    others = {one["identifier"].lower() for one in found if id(one) not in plain}
    return frozenset([one["identifier"].lower() for one in found]) - others


def inputs_of(values: Values, compared: Container[str]) -> list[object]:
    """Return what is equal for values that may share a plan."""
    named = parameters.by_name(values).items()
    return [(name, type(value), _type_details(value) if name in compared else value) for name, value in named]


def _type_details(value: object) -> object:
    match value:
        case int():
            return value.bit_length() // _INTEGER_BITS
        case Decimal():
            return len(value.as_tuple().digits), value.as_tuple().exponent
        case datetime():
            return value.tzinfo
        case float() | date() | UUID():
            return None
        case str() if not _CHECKED_TEXT.match(value):
            return None
    return value
