"""Writer schemas: what the type of a typed handle declares (`WriterSchema` in spec/openapi.yaml).

`$ref` and `anyOf` are resolved once, into a graph of shapes, which has cycles if the type is recursive.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterator, Sequence
from typing import Any, Final
from urllib.parse import unquote

from themis_server.schema.subschemas import InvalidSchema
from themis_server.storage import exact_json

_KINDS: Final[dict[str, type | tuple[type, ...]]] = {
    "properties": dict,
    "required": list,
    "items": (dict, bool),
    "additionalProperties": (dict, bool),
    "anyOf": list,
    "$ref": str,
    "$defs": dict,
    "format": str,
}
_DEFINITIONS: Final = "#/$defs/"

_Branches = list[dict[str, Any]]


class Shape:
    """What a type declares about one value, in all its branches."""

    __slots__ = (
        "decoder",
        "default",
        "items",
        "keeps",
        "nested",
        "properties",
        "required",
        "rest",
        "rounding",
        "unset",
    )

    def __init__(self) -> None:
        self.properties: dict[str, Shape] = {}
        self.rest: Shape | None = None
        """That of all other attributes, if the type holds them."""
        self.items: Shape | None = None
        self.keeps = False
        """Whether a put keeps the attributes that are not among its `properties`."""
        self.nested: dict[str, Shape] = {}
        """The properties that are not `is_opaque`."""
        self.required: tuple[str, ...] = ()
        self.rounding = ""
        """For a binary floating-point number, its type code in the module `array`."""
        self.default = b""
        """As JSON; empty if there is none."""
        self.unset: Hashable = None
        """The `identity` of the default."""
        self.decoder: tuple[Callable[[bytes], object], str] | None = None
        """For a document, once a put has needed it (see `strict_decoder`)."""

    @property
    def is_opaque(self) -> bool:
        """Whether a put replaces the value whole."""
        inner = self.items or self.rest
        return not (self.keeps or self.rounding or self.nested or (inner is not None and inner is not ANY))

    def is_unset(self, value: Any) -> bool:
        """Whether a value is null or the default."""
        return value is None or (self.unset is not None and identity(value) == self.unset)

    def member(self, name: str) -> Shape:
        """Return the shape of an attribute."""
        return self.properties.get(name) or self.rest or ANY

    def at(self, path: Sequence[str]) -> Shape:
        """Return the shape at the path of an update."""
        shape = self
        for name in path:
            shape = shape.items if shape.items and name.isdigit() else shape.member(name)
        return shape

    def defaults(self) -> bytes:
        """Return the object of the defaults of its properties."""
        members = [(exact_json.encode(name), one.default) for name, one in self.properties.items() if one.default]
        return b"{%b}" % b",".join(map(b":".join, members))

    def starts(self, path: Sequence[str], *, creates: bool) -> list[bytes]:
        """Return what an update finds in place of each attribute on a path, if it is missing; null for nothing.

        If it `creates` the objects on the way, they start from the defaults of their properties.
        """
        shape, found = self, list[bytes]()
        for name in path:
            shape = shape.at((name,))
            is_created = creates and len(found) + 1 < len(path) and shape.unset is None
            start = shape.defaults() if is_created else shape.default
            found.append(b"null" if not start or (is_created and start == b"{}") else start)
        return found

    def missing(self, value: Any, path: tuple[str, ...] = ()) -> Iterator[tuple[str, ...]]:
        """Yield the paths of the required attributes that the objects in a value lack."""
        if isinstance(value, dict):
            yield from [(*path, name) for name in self.required if name not in value]
            for name, member in value.items():
                if (shape := self.member(name)) is not ANY:
                    yield from shape.missing(member, (*path, name))
        elif isinstance(value, list) and self.items:
            for at, element in enumerate(value):
                yield from self.items.missing(element, (*path, str(at)))


ANY: Final = Shape()


def identity(value: Any) -> Hashable:
    """Return what is equal for equal JSON values. In Python, true would equal 1."""
    if isinstance(value, dict):
        return frozenset([(name, identity(member)) for name, member in value.items()])
    if isinstance(value, list):
        return tuple(map(identity, value))
    return (bool, value) if isinstance(value, bool) else value


def compile_writer_schema(schema: dict[str, Any], steps_max: int) -> Shape:
    """Return the shape of a document. Unions of recursive types can multiply, hence `steps_max`.

    Raises:
        InvalidSchema: it is malformed, or takes more steps.
    """
    return _Compiler(schema, steps_max).compile()


class _Compiler:
    """Makes one shape for each set of subschemas that can apply to a value together."""

    def __init__(self, root: dict[str, Any], steps_max: int) -> None:
        self._root = root
        self._steps_left = steps_max
        self._shapes: dict[tuple[frozenset[int], bytes], Shape] = {}
        self._found: list[tuple[Shape, _Branches]] = []

    def compile(self) -> Shape:
        root = self._shape([self._root])
        for shape, branches in self._found:  # it grows meanwhile
            self._fill(shape, branches)
        for shape, _ in reversed(self._found):
            shape.nested = {name: one for name, one in shape.nested.items() if not one.is_opaque}
        return root

    def _shape(self, schemas: Sequence[Any]) -> Shape:
        branches = self._branches(schemas)
        default = next((one for one in branches if "default" in one), None)
        json = b"" if default is None else exact_json.encode(default["default"])
        self._steps_left -= len(json) // 16
        branches = [one for one in branches if one.keys() & _KINDS.keys() - {"anyOf", "$ref", "$defs"}]
        if not branches and not json:
            return ANY
        if (shape := self._shapes.get(key := (frozenset(map(id, branches)), json))) is None:
            shape = self._shapes[key] = Shape()
            shape.default, shape.unset = json, None if default is None else identity(default["default"])
            self._found.append((shape, branches))
        return shape

    def _branches(self, schemas: Sequence[Any]) -> _Branches:
        """Return some subschemas, and then all that they refer to or choose from."""
        due, branches = list(schemas), dict[int, dict[str, Any]]()
        for schema in due:  # it grows meanwhile
            self._spend(1)
            if not isinstance(schema, dict | bool):
                raise InvalidSchema(f"a schema must be an object, not {schema!r:.50}")
            if isinstance(schema, dict) and id(schema) not in branches:
                branches[id(schema)] = _checked(schema)
                due += [self._resolve(schema["$ref"])] if "$ref" in schema else []
                due += schema.get("anyOf", ())
        return list(branches.values())

    def _spend(self, steps: int) -> None:
        self._steps_left -= steps
        if self._steps_left < 0:
            raise InvalidSchema("its unions combine in too many ways; use fewer anyOf")

    def _resolve(self, reference: str) -> Any:
        if reference == "#":
            return self._root
        name, definitions = reference.removeprefix(_DEFINITIONS), self._root.get("$defs", {})
        for spelling in (name, unquote(name)) if reference.startswith(_DEFINITIONS) else ():
            if (decoded := spelling.replace("~1", "/").replace("~0", "~")) in definitions:
                return definitions[decoded]
        raise InvalidSchema(f"$ref {reference!r:.100} must be #, or {_DEFINITIONS} and a name in $defs")

    def _fill(self, shape: Shape, branches: _Branches) -> None:
        self._spend(sum([len(one.get("required", ())) for one in branches]))
        objects = [one for one in branches if one.keys() & {"properties", "additionalProperties", "required"}]
        others = [rest for one in objects if (rest := one.get("additionalProperties", False)) is not False]
        declared: dict[str, list[Any]] = {}
        for one in objects:
            for name, member in one.get("properties", {}).items():
                declared.setdefault(name, []).append(member)
        shape.nested = shape.properties = {name: self._shape(members) for name, members in declared.items()}
        shape.rest = self._shape(others) if others else None
        shape.keeps = not others and any([one.keys() & {"properties", "additionalProperties"} for one in objects])
        if objects:
            common = set[str].intersection(*[set(one.get("required", ())) for one in objects])
            shape.required = tuple(filter(common.__contains__, objects[0].get("required", ())))
        if (items := self._shape([one["items"] for one in branches if "items" in one])) is not ANY:
            shape.items = items
        formats = {one.get("format") for one in branches}
        shape.rounding = "d" if "double" in formats else "f" if "float" in formats else ""


def _checked(schema: dict[str, Any]) -> dict[str, Any]:
    for keyword, kind in _KINDS.items():
        if keyword in schema and not isinstance(schema[keyword], kind):
            raise InvalidSchema(f"{keyword} cannot be {schema[keyword]!r:.50}; see JSON Schema")
    if not all([isinstance(name, str) for name in schema.get("required", ())]):
        raise InvalidSchema("required must be an array of names")
    return schema
