"""Update operators such as `inc` and `push`, applied to the JSON of a document.

Only the objects and arrays on a changed path are parsed. Everything else keeps its bytes, and so its digits.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from decimal import Decimal
from functools import lru_cache
from itertools import pairwise
from typing import Any, Final, NamedTuple

import msgspec
from msgspec import Raw

from themis_server.query.array_updates import ArrayEdit, conditional_pull, modified_push
from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES
from themis_server.query.errors import Number, QueryError
from themis_server.query.filters.conditions import position_of
from themis_server.query.filters.elements import ArrayMatching
from themis_server.query.filters.parser import FilterError, mentions_operator
from themis_server.query.values.casts import INTEGER_MAX, INTEGER_MIN, is_numeric_text
from themis_server.query.values.decimals import EXACT, from_decimal, to_decimal
from themis_server.query.values.order import compare, sort_key
from themis_server.schema.pairing import AmbiguousError
from themis_server.schema.sql_types import Types, cast_within, compared_as, path_of
from themis_server.schema.subschemas import InvalidSchema
from themis_server.schema.typed_merge import merge_value
from themis_server.schema.writer_schema import Shape, compile_writer_schema
from themis_server.storage import exact_json

PATHS_MAX: Final = 1000
_PATH_DEPTH_MAX: Final = 64
_STARTS: Final = "$starts"
_WRITER: Final = "$writer"
_WRITER_SIZE_MAX: Final = 128 << 10
"""In bytes and in steps. Any writer schema of a request fits."""
_EACH: Final = "$each"
_MONGODB_OPERATORS: Final = ("$set", "$unset", "$inc", "$push", "$pull", "$addToSet", "$setOnInsert")
_REMOVING: Final = ("unset", "pull")
_NULL: Final = b"null"
_TYPES: Final = {
    b"{": "an object",
    b"[": "an array",
    b'"': "a string",
    b"t": "a boolean",
    b"f": "a boolean",
    b"n": "null",
}

_decode_object: Final = msgspec.json.Decoder(dict[str, Raw]).decode
_decode_array: Final = msgspec.json.Decoder(list[Raw]).decode
_encode: Final = exact_json.encode


class UpdateOperatorError(ValueError):
    """The operators are malformed, or do not fit a document."""


class FieldChange(NamedTuple):
    """One operator on one attribute."""

    path: tuple[str, ...]
    operator: str
    operand: bytes
    """As JSON. For the operators on arrays, the array of their elements, unless there is more to it."""
    edit: ArrayEdit | None = None
    """Replaces the operator, for a `push` with modifiers and a `pull` of an object or by a condition."""
    starts: tuple[bytes, ...] = ()
    """For each name of the path, the JSON that stands in for a missing attribute (see `with_starts`)."""
    shape: Shape | None = None
    """For a typed `set` of records, which keeps what a put keeps (see `with_shapes`)."""

    def error(self, problem: object) -> UpdateOperatorError:
        """Return an error that names this change."""
        return UpdateOperatorError(f"{self.operator} of {'.'.join(self.path)[:100]!r}: {problem}")


def parse_changes(json: bytes) -> list[FieldChange]:
    """Parse an object such as `{"inc": {"a.b": 1}, "unset": ["c"]}`; raises `UpdateOperatorError`."""
    operators = _decode_object(json)
    starts = _starts(operators.pop(_STARTS)) if _STARTS in operators else {}
    writer = _writer(bytes(operators.pop(_WRITER))) if _WRITER in operators else None
    given = [
        (operator, path, operand)
        for operator, operands in operators.items()
        for path, operand in _operands(operator, operands).items()
    ]
    if not given:
        raise UpdateOperatorError(f"the update changes nothing: give one of {', '.join(_OPERATORS)}")
    if len(given) > PATHS_MAX:
        raise UpdateOperatorError(f"the update has {len(given)} paths (limit {PATHS_MAX}): set a whole object instead")
    changes = [_validated(FieldChange(tuple(path.split(".")), name, bytes(operand))) for name, path, operand in given]
    for outer, inner in pairwise(sorted(changes)):
        if inner.path[: len(outer.path)] == outer.path:
            raise inner.error(f"it overlaps with {outer.error('change each attribute only once')}")
    if writer is not None:
        changes = with_shapes(changes, writer)
    return [one._replace(starts=starts.get(".".join(one.path), ())) for one in changes] if starts else changes


def with_shapes(changes: Sequence[FieldChange], writer: Shape) -> list[FieldChange]:
    """Give its shape to each `set` that may replace undeclared attributes."""
    return [
        one._replace(shape=shape)
        if one.operator == "set" and b"{" in one.operand and not (shape := writer.at(one.path)).is_opaque
        else one
        for one in changes
    ]


def with_writer(json: bytes, writer_schema: Raw) -> bytes:
    """Add a writer schema to operators, so that a query can apply `with_shapes` on any node."""
    return _encode({**_decode_object(json), _WRITER: writer_schema})


@lru_cache(16)
def _writer(json: bytes) -> Shape:
    if len(json) > _WRITER_SIZE_MAX or not json.startswith(b"{"):
        raise UpdateOperatorError(f"{_WRITER} needs a writer schema of at most {_WRITER_SIZE_MAX:,} bytes")
    try:
        return compile_writer_schema(exact_json.decode_object(json), _WRITER_SIZE_MAX)
    except InvalidSchema as error:
        raise UpdateOperatorError(f"{_WRITER} is invalid: {error}") from None


def with_starts(json: bytes, changes: Sequence[FieldChange], writer: Shape) -> bytes:
    """Add the defaults of a writer schema to operators and their parsed form. Return `json` itself if none matters."""
    starts = {}
    for path, operator, *_ in changes:
        found = writer.starts(path, creates=operator not in _REMOVING)
        if set(found := found[:-1] if _OPERATORS[operator] is _set else found) - {_NULL}:
            starts[".".join(path)] = list(map(Raw, found))
    return _encode({**_decode_object(json), _STARTS: starts}) if starts else json


def _starts(json: Raw) -> dict[str, tuple[bytes, ...]]:
    try:
        starts = msgspec.json.decode(json, type=dict[str, list[Raw]])
    except msgspec.ValidationError:
        raise UpdateOperatorError(f"{_STARTS} needs an object with an array for each path") from None
    return {path: tuple(map(bytes, found)) for path, found in starts.items()}


def _operands(operator: str, json: Raw) -> dict[str, Raw]:
    if operator not in _OPERATORS:
        raise UpdateOperatorError(f"unknown update operator {operator[:100]!r}: use {', '.join(_OPERATORS)}")
    try:
        if operator == "unset":
            return dict.fromkeys(msgspec.json.decode(json, type=list[str]), Raw(_NULL))
        return _decode_object(json)
    except msgspec.ValidationError:
        expected = "an array of paths" if operator == "unset" else "an object with a value for each path"
        raise UpdateOperatorError(f"{operator} needs {expected}") from None


def _validated(change: FieldChange) -> FieldChange:
    path, operator, operand = change[:3]
    if not all(path) or len(path) > _PATH_DEPTH_MAX:
        raise change.error(f"a path must have 1 to {_PATH_DEPTH_MAX} non-empty names, separated by dots")
    if any([name == "$" or name.startswith("$[") for name in path]):
        raise change.error('positional operators are not supported; give the position, as in "lines.0.n"')
    if path[0] in _MONGODB_OPERATORS:
        raise change.error(f"that is an operator, not a path; give it as one of {', '.join(_OPERATORS)}")
    if path[0] in SYSTEM_ATTRIBUTES:
        raise change.error(f"{path[0]} cannot be changed; leave it out")
    if operator == "inc" and not _is_numeric(operand):
        raise change.error(f"the amount must be a number or a decimal string, not {_type(operand)}")
    if operator in ("min", "max") and _type(operand) not in ("a number", "a string"):
        raise change.error(f"the value must be a number or a string, not {_type(operand)}")
    if operator not in ("push", "add_to_set", "pull"):
        return change
    try:
        return _array_change(change)
    except FilterError as problem:
        raise change.error(problem) from None


def _array_change(change: FieldChange) -> FieldChange:
    operator, operand = change.operator, change.operand
    members = _decode_object(operand) if operand.startswith(b"{") else {}
    has_modifiers = any([name.startswith("$") for name in members])
    if operator == "pull" and members and _EACH not in members:
        return change._replace(edit=conditional_pull(exact_json.decode(operand), {}))
    if not has_modifiers:
        return change._replace(operand=b"[%b]" % operand)
    if not (elements := bytes(members.pop(_EACH, b""))).startswith(b"["):
        raise change.error(f'give one element, or several as {{"{_EACH}": [...]}}; modifiers need {_EACH}')
    if not members:
        return change._replace(operand=elements)
    if operator != "push":
        raise change.error(f"it takes {_EACH} and no other modifiers")
    return change._replace(edit=modified_push(_decode_array(elements), exact_json.decode(_encode(members))))


def with_array_matching(json: bytes, matching: ArrayMatching) -> bytes:
    """Spell out whether each plain object in `pull` is a condition or an element; raises `UpdateOperatorError`."""
    if "pull" not in (operators := _decode_object(json)):
        return json
    pulled: dict[str, Any] = _operands("pull", operators["pull"])
    for path, operand in pulled.items():
        value = exact_json.decode(operand)
        if isinstance(value, dict) and not mentions_operator(value) and not any(name[:1] == "$" for name in value):
            pulled[path] = {"$and" if matching == "elements" else _EACH: [operand]}
    return _encode({**operators, "pull": pulled})


def with_cast_operands(changes: Sequence[FieldChange], sql_types: Types) -> Sequence[FieldChange]:
    """Give the operands that are compared with stored values the SQL types of their attributes."""

    def cast(change: FieldChange) -> FieldChange:
        if change.operator not in ("min", "max", "add_to_set", "pull"):
            return change
        depth, paths = len(change.path), [(path_of(place), one) for place, one in sql_types.items()]
        types = {at[depth:]: one for at, one in paths if len(at) >= depth and all(map(_selects, at, change.path))}
        if not types:
            return change
        operand = given = exact_json.decode(change.operand)
        if change.edit is not None:
            within = {at[1:]: one for at, one in types.items() if at[:1] == (None,)}
            return change._replace(edit=conditional_pull(operand, within))
        for path, declared in types.items():
            if sql_type := compared_as(declared) if change.operator == "pull" else declared:
                operand = cast_within(operand, path, sql_type)
        return change if operand is given else change._replace(operand=_encode(operand))

    return list(map(cast, changes)) if sql_types else changes


def _selects(selector: str | int | None, name: str) -> bool:
    if isinstance(selector, str):
        return selector == name
    return (position := position_of(name)) is not None and selector in (None, position)


def apply_changes(document: bytes | None, changes: Sequence[FieldChange], new: bytes = b"{}") -> bytes:
    """Return a changed document; for None, the one that an upsert makes of `new`. Raises `UpdateOperatorError`."""
    root = _decode_object(document or new)
    for change in changes:
        if document is None or change.operator != "set_on_insert":
            try:
                _apply(root, change)
            except (UpdateOperatorError, FilterError, QueryError) as problem:
                raise change.error(problem) from None
    return _encode(root)


def removed_from(changes: Sequence[FieldChange]) -> list[str]:
    """Return the top-level attributes whose change does nothing if they are missing."""
    return [one.path[0] for one in changes if one.operator in _REMOVING]


def with_operators(document: dict[str, Any], operators: dict[str, Any], sql_types: Types) -> dict[str, Any]:
    """Like `apply_changes`, for the values of an UPDATE with the option `operators`; raises `QueryError`."""
    try:
        changes = with_cast_operands(parse_changes(_encode(operators)), sql_types)
        return exact_json.decode_object(apply_changes(_encode(document), changes))
    except UpdateOperatorError as error:
        raise QueryError(Number.BAD_PARAMETER, str(error)) from None


def _apply(parent: Any, change: FieldChange) -> None:
    only_removes = change.operator in _REMOVING
    starts = iter(change.starts)
    for name in change.path[:-1]:
        slot, child = _member(parent, name, start := next(starts, _NULL))
        if isinstance(child, bytes):
            if only_removes and not child.startswith((b"{", b"[")):
                return
            child = parent[slot] = _container(start if child == _NULL else child, name)
        parent = child
    slot, current = _member(parent, change.path[-1], next(starts, _NULL))
    if change.operator == "unset" and isinstance(parent, dict):
        parent.pop(slot, None)
    elif not (only_removes and current == _NULL):
        if change.shape is not None:
            parent[slot] = Raw(_set_keeping(change.shape, current, change.operand))
        elif change.edit is None:
            parent[slot] = Raw(_OPERATORS[change.operator](current, change.operand))
        else:
            parent[slot] = Raw(_encode(change.edit(_elements(current))))


def _member(parent: Any, name: str, start: bytes) -> tuple[str | int, Any]:
    """Return the key or position of a member, and its value: parsed by an earlier change, or else as JSON."""
    slot: str | int
    if isinstance(parent, dict):
        slot, value = name, parent.get(name, start)
    elif position_of(name) is not None and int(name) < len(parent):
        slot, value = int(name), parent[int(name)]
    else:
        raise UpdateOperatorError(f"{name[:100]!r} is not a position in an array of length {len(parent)}")
    return slot, bytes(value) if isinstance(value, Raw) else value


def _container(json: bytes, name: str) -> dict[str, Raw] | list[Raw]:
    if json == _NULL:
        return {}
    if not json.startswith((b"{", b"[")):
        raise UpdateOperatorError(f"{name[:100]!r} is {_type(json)}, not an object; set it as a whole")
    return _decode_object(json) if json.startswith(b"{") else _decode_array(json)


def _type(json: bytes) -> str:
    return _TYPES.get(json[:1], "a number")


def _is_numeric(json: bytes) -> bool:
    return is_numeric_text(exact_json.decode(json)) if json.startswith(b'"') else _type(json) == "a number"


def _decimal(json: bytes) -> Decimal:
    return to_decimal(exact_json.decode(json), "operand")


def _set(current: bytes, value: bytes) -> bytes:
    return value


def _set_keeping(shape: Shape, current: bytes, value: bytes) -> bytes:
    try:
        return merge_value(shape, value, current)
    except AmbiguousError as error:
        raise UpdateOperatorError(
            f"its stored element {'.'.join(error.path):.200} has attributes that the type does not declare, and it is "
            "unclear which new element it is; make one change to the array at a time, or use push and pull"
        ) from None


def _increment(current: bytes, amount: bytes) -> bytes:
    """Add exactly. The result is a number or a string, as the stored value is."""
    if current == _NULL:
        return amount
    if not _is_numeric(current):
        raise UpdateOperatorError(f"the attribute is {_type(current)}, not a number or a decimal string")
    total = EXACT.add(_decimal(current), _decimal(amount))
    if (current + amount).replace(b"-", b"").isdigit() and not INTEGER_MIN <= total <= INTEGER_MAX:
        raise UpdateOperatorError(f"the sum {total} does not fit 64 bits; store the attribute as a decimal string")
    return _encode(from_decimal(total, "sum", as_string=current.startswith(b'"')))


def _is_less(left: bytes, right: bytes) -> bool:
    if _is_numeric(left) and _is_numeric(right):
        return _decimal(left) < _decimal(right)
    if not (left.startswith(b'"') and right.startswith(b'"')):
        raise UpdateOperatorError(f"{_type(left)} cannot be compared with {_type(right)}")
    one, other = msgspec.json.decode(left, type=str), msgspec.json.decode(right, type=str)
    return compare(one, other) < 0


def _minimum(current: bytes, value: bytes) -> bytes:
    return value if current == _NULL or _is_less(value, current) else current


def _maximum(current: bytes, value: bytes) -> bytes:
    return value if current == _NULL or _is_less(current, value) else current


def _elements(json: bytes) -> list[Raw]:
    if json != _NULL and not json.startswith(b"["):
        raise UpdateOperatorError(f"the attribute is {_type(json)}, not an array")
    return [] if json == _NULL else _decode_array(json)


def _identity(element: Raw) -> Any:
    return sort_key(exact_json.decode(element))


def _push(current: bytes, added: bytes) -> bytes:
    return _encode(_elements(current) + _elements(added))


def _add_to_set(current: bytes, added: bytes) -> bytes:
    elements = _elements(current)
    present = set(map(_identity, elements))
    for element in _elements(added):
        if (identity := _identity(element)) not in present:
            present.add(identity)
            elements.append(element)
    return _encode(elements)


def _pull(current: bytes, removed: bytes) -> bytes:
    unwanted = set(map(_identity, _elements(removed)))
    return _encode([element for element in _elements(current) if _identity(element) not in unwanted])


_OPERATORS: Final[dict[str, Callable[[bytes, bytes], bytes]]] = {
    "set": _set,
    "unset": _set,  # an array element becomes null, so that the others keep their positions
    "inc": _increment,
    "min": _minimum,
    "max": _maximum,
    "push": _push,
    "add_to_set": _add_to_set,
    "pull": _pull,
    "set_on_insert": _set,
}
