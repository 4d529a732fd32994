"""The lineage of the result of a function, for those that pass on their arguments or parts of them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from themis_server.indexes.fulltext.analyzers import IDENTITY
from themis_server.query.planner.lineage import (
    GIVEN,
    Lineage,
    Origin,
    Source,
    computed,
    is_foreign_key,
    nested,
    select,
    union,
)
from themis_server.query.planner.time_casts import of_function
from themis_server.query.tree import Array, Literal, Member, Node, Object
from themis_server.query.values.canonical import EACH

_ANY_ARGUMENT: Final = frozenset({"NOT_NULL", "FIRST_LIST", "FIRST_DOCUMENT", "NOOPT", "NOEVAL", "TO_KEY"})
_ONE_ELEMENT: Final = frozenset({"FIRST", "LAST", "NTH", "MIN", "MAX"})
_SOME_ELEMENTS: Final = frozenset(
    {"UNIQUE", "SORTED", "SORTED_UNIQUE", "POP", "SHIFT", "SLICE", "MINUS"}
    | {"REMOVE_NTH", "REMOVE_VALUE", "REMOVE_VALUES"}
)
_ELEMENTS_OF_ALL: Final = frozenset({"UNION", "UNION_DISTINCT", "INTERSECTION", "OUTERSECTION", "INTERLEAVE"})
_PARSED_KEY: Final = frozenset({Origin((), Source.FOREIGN_KEY)})
"""Like a foreign key, the key within an ID or URN may have any spelling."""


def result_lineage(name: str, arguments: Sequence[Node], inputs: Sequence[Lineage]) -> Lineage:
    """Return the lineage of a call or an aggregate, given those of its arguments."""
    if name in _ANY_ARGUMENT:
        return union(inputs)
    if name in _ONE_ELEMENT:
        return select(inputs[0])
    if name in _SOME_ELEMENTS:
        return nested(select(inputs[0]))
    if name in _ELEMENTS_OF_ALL:
        return nested(union(map(select, inputs)))
    match name, inputs:
        case "REVERSE", [array]:
            return nested(select(array)) | computed(inputs)
        case "PUSH" | "UNSHIFT", [array, *added]:
            return nested(union([select(array), *added[:1]]))
        case "APPEND", [array, added, *_]:
            return nested(select(array) | as_elements(added))
        case "REPLACE_NTH", [array, _, *added]:
            return nested(union([select(array), *added]))
        case "FLATTEN", [array, *depth]:
            return nested(flattened(select(array), None if depth else 1))
        case "RANK_FUSION" | "SCORE_FUSION", [rankings, *_]:
            return nested(nested(select(select(rankings)), "value") | nested(computed(inputs), "score"))
        case "VALUES", [of, *_]:
            return nested(any_member(of))
        case "TO_ARRAY", [of]:
            return nested(any_member(of) | {one for one in of if not one.path})
        case "MERGE" | "MERGE_RECURSIVE", _:
            return _merged(arguments, inputs, replaces=name == "MERGE")
        case "KEEP" | "UNSET", [of, *_] if (names := _literals(arguments[1:])) is not None:
            return frozenset([one for one in of if not one.path or (one.path[0] in names) is (name == "KEEP")])
        case "SLICE_PATH", [of, *_]:  # elements may change their position
            return frozenset(
                [one._replace(path=tuple([at if isinstance(at, str) else EACH for at in one.path])) for one in of]
            )
        case "KEEP" | "UNSET" | "KEEP_PATHS" | "UNSET_PATHS" | "KEEP_RECURSIVE" | "UNSET_RECURSIVE", [of, *_]:
            return without_member(of, "_id") | nested(select(of, "_id") | GIVEN, "_id")  # it may be gone
        case "WORDS", [of, *_] if _literals(arguments[1:2]) == [IDENTITY] and (typed := _sql_types(of)):
            return nested(typed)  # a SEARCH compares the whole value so
        case "PARSE_KEY", [of] if _is_id(of):
            return _PARSED_KEY
        case "PARSE_IDENTIFIER", [of] if _is_id(of):
            return nested(_PARSED_KEY, "key") | computed(inputs)
        case "CONCAT" | "CONCAT_SEPARATOR", _ if any(map(is_foreign_key, inputs)):
            return GIVEN  # an ID that is built from it has as many spellings
    return of_function(name, inputs)


def as_elements(lineage: Lineage) -> Lineage:
    """Return the lineage of the elements of an array, or of the value itself if it is none."""
    return frozenset(
        [one._replace(path=one.path[1:]) if one.path and not isinstance(one.path[0], str) else one for one in lineage]
    )


def flattened(element: Lineage, depth: int | None) -> Lineage:
    """Return the lineage of an array's elements once it is flattened by some levels; None: by any number."""
    if depth == 0 or (inner := as_elements(element)) == element:
        return element
    return element | flattened(inner, None) if depth is None else flattened(inner, depth - 1)


def any_member(lineage: Lineage) -> Lineage:
    """Return the lineage of any element, or attribute of a constructed object. A document's count as ordinary."""
    if any([not one.path and one.source in (Source.STORED, Source.UNKNOWN) for one in lineage]):
        return select(lineage)
    return union([select(lineage, name) for name in {EACH, *[one.path[0] for one in lineage if one.path]}])


def without_member(lineage: Lineage, name: str) -> Lineage:
    """Return the lineage of an object without one of its attributes."""
    return frozenset([one for one in lineage if one.path[:1] != (name,)])


def _merged(arguments: Sequence[Node], inputs: Sequence[Lineage], *, replaces: bool) -> Lineage:
    found = as_elements(inputs[0])
    for argument, lineage in zip(arguments[1:], inputs[1:], strict=True):
        for member in argument.members if replaces and isinstance(argument, Object) else ():
            match member:
                case Member(Literal(str() as name)):
                    found = without_member(found, name)
        found = union([found, lineage])
    return found


def _literals(arguments: Sequence[Node]) -> list[object] | None:
    items = [item for one in arguments for item in (one.items if isinstance(one, Array) else [one])]
    found: list[object] = [item.value for item in items if isinstance(item, Literal)]
    return found if len(found) == len(items) else None


def _sql_types(lineage: Lineage) -> Lineage:
    return frozenset(
        [Origin((), Source.STORED, sql_type=one.sql_type) for one in lineage if one.sql_type and not one.path]
    )


def _is_id(lineage: Lineage) -> bool:
    return any([one.source in (Source.ID, Source.ENDPOINT) for one in lineage])
