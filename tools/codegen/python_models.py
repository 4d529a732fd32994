"""Emits `models.py`: msgspec Structs for server and Python SDK.

The two sides differ in three things, and only in these. A document is `msgspec.Raw` in the server, which stores the
bytes as they came and never looks at most of them; in the SDK it is a dictionary. The server checks what it decodes;
the SDK does not, because a newer server may widen a limit. And an enumeration in an answer is plain text for the SDK,
for a newer server may know more values.
"""

from __future__ import annotations

import keyword
from dataclasses import dataclass
from typing import Literal

from tools.codegen.ir import Alias, Anything, Api, Array, Constraints, Field, FreeMap, Named, Pair, Scalar, Struct, Type
from tools.codegen.python_text import docstring, format_python, literal, python_pattern

__all__ = ["Side", "attribute_name", "emit_models", "type_text"]

Side = Literal["server", "client"]

# Members that the SDK completes after it has decoded them.
_CLIENT_TYPES = {("SeriesFound", "time"): "list[int | float]"}
# Users of other stores of vectors expect dicts: `match["score"]`, `dict(match)`.
_LIKE_DICTS = frozenset({"VectorMatch"})
_BY_NAME = '''def keys(self) -> tuple[str, ...]:
    """Return the names of its members."""
    return self.__struct_fields__

def __getitem__(self, name: str) -> Any:
    """Return a member by its name, as a dict would."""
    return msgspec.structs.asdict(self)[name]'''


def emit_models(api: Api, side: Side) -> str:
    """Return the text of `models.py` for one side."""
    return _Emitter(api, side).emit()


def attribute_name(name: str) -> str:
    """What a member is called in Python, where some words are taken."""
    return f"{name}_" if keyword.iskeyword(name) else name


def type_text(api: Api, kind: Type, *, is_request: bool) -> str:
    """A type as the SDK's methods have it: what a caller gives (`is_request`) or gets."""
    return _Emitter(api, "client").type(kind, is_request=is_request)


@dataclass(frozen=True, slots=True)
class _Emitter:
    api: Api
    side: Side

    def emit(self) -> str:
        names = sorted([alias.name for alias in self.api.aliases] + [struct.name for struct in self.api.structs])
        parts = [
            docstring(
                "The bodies of requests and answers, as spec/openapi.yaml declares them. Generated: do not edit.",
                self._explanation(),
            ),
            "from __future__ import annotations",
            "import datetime\nfrom typing import Annotated, Any, Literal, TypeAlias\n\nimport msgspec",
            f"__all__ = {list(names)!r}",
            *(self._alias(alias) for alias in self.api.aliases),
            *(self._struct(struct) for struct in self.api.structs),
        ]
        return format_python("\n\n".join(parts), "models.py")

    def _explanation(self) -> str:
        if self.side == "server":
            return (
                "Requests refuse unknown members and check their scalars. The most items that a list may have is not "
                "checked here: that limit has an error code of its own. Documents stay the bytes that came "
                "(`msgspec.Raw`); an absent one is UNSET, never empty: empty bytes would be written as they are."
            )
        return "Unknown members of an answer are ignored, and its values are not checked: a newer server may say more."

    def _alias(self, alias: Alias) -> str:
        return f"{alias.name}: TypeAlias = {self.type(alias.type, is_request=True)}\n{docstring(alias.description)}"

    def _struct(self, struct: Struct) -> str:
        options = ["kw_only=True", "frozen=True"]
        if struct.is_request:
            options.append("forbid_unknown_fields=True")
        if any(not field.required for field in struct.fields):
            # What is absent stays absent when this side encodes it.
            options.append("omit_defaults=True")
        if all(self._is_leaf(field.type) for field in struct.fields):
            # Holds nothing that could hold it: the collector need not look at it. Decodes batches a tenth faster.
            options.append("gc=False")
        lines = [f"class {struct.name}(msgspec.Struct, {', '.join(options)}):", indented(docstring(struct.description))]
        for field in struct.fields:
            lines += ["", indented(self._field(field, struct)), indented(docstring(field.description))]
        if any(field.secret for field in struct.fields):
            shown = ", ".join(
                f"{field.name}=..." if field.secret else f"{field.name}={{self.{field.name}!r}}"
                for field in struct.fields
            )
            about = indented(docstring("Describe it without its secret."))
            method = f'def __repr__(self) -> str:\n{about}\n    return f"{struct.name}({shown})"'
            lines += ["", indented(method)]
        if struct.name in _LIKE_DICTS and self.side != "server":
            lines += ["", indented(_BY_NAME)]
        return "\n".join(lines)

    def _field(self, field: Field, struct: Struct) -> str:
        kind, default = self._declared(field, struct)
        if not keyword.iskeyword(field.name):
            return f"{field.name}: {kind}" + (f" = {default}" if default else "")
        more = f", default={default}" if default else ""
        return f"{attribute_name(field.name)}: {kind} = msgspec.field(name={field.name!r}{more})"

    def _declared(self, field: Field, struct: Struct) -> tuple[str, str]:
        """Return the type of a member, and its default; "" if it has none."""
        kind = self.type(field.type, is_request=struct.is_request)
        if self.side == "client":
            kind = _CLIENT_TYPES.get((struct.name, field.name), kind)
        if field.required:
            return (f"{kind} | None" if field.nullable else kind), ""
        if field.nullable:
            return f"{kind} | None | msgspec.UnsetType", "msgspec.UNSET"
        # In a request null is not the same as absent, and not allowed; and msgspec has no union of Raw and None.
        if self._is_raw(field.type) or (struct.is_request and self.side == "server"):
            return f"{kind} | msgspec.UnsetType", "msgspec.UNSET"
        return f"{kind} | None", "None"

    def _is_leaf(self, kind: Type) -> bool:
        if isinstance(kind, Named):
            alias = next((alias for alias in self.api.aliases if alias.name == kind.name), None)
            return alias is not None and (isinstance(alias.type, Scalar) or self._is_raw(kind))
        return isinstance(kind, Scalar)

    def _is_raw(self, kind: Type) -> bool:
        if self.side == "client" or not isinstance(kind, Named):
            return False
        return any(alias.name == kind.name and isinstance(alias.type, FreeMap) for alias in self.api.aliases)

    def type(self, kind: Type, *, is_request: bool) -> str:
        """The text of a type."""
        match kind:
            case Named(name):
                alias = next((alias for alias in self.api.aliases if alias.name == name), None)
                if alias and isinstance(alias.type, Scalar) and self.side == "client" and not is_request:
                    return "str"
                return name
            case Anything():
                return "msgspec.Raw" if self.side == "server" else "Any"
            case FreeMap():
                return "msgspec.Raw" if self.side == "server" else "dict[str, Any]"
            case Array(item, _, min_items):
                text = f"list[{self.type(item, is_request=is_request)}]"
                is_checked = min_items and is_request and self.side == "server"
                return f"Annotated[{text}, msgspec.Meta(min_length={min_items})]" if is_checked else text
            case Pair(items):
                return f"tuple[{', '.join(self.type(item, is_request=is_request) for item in items)}]"
            case Scalar():
                return self._scalar(kind, is_request=is_request)

    def _scalar(self, kind: Scalar, *, is_request: bool) -> str:
        enum = kind.constraints.enum
        if enum is not None and (is_request or self.side == "server"):
            return f"Literal[{', '.join(literal(value) for value in enum)}]"
        name = {
            "string": "str",
            "integer": "int",
            "number": "float",
            "boolean": "bool",
            "datetime": "datetime.datetime",
        }[kind.kind]
        limits = _meta(kind.constraints) if is_request and self.side == "server" else ""
        return f"Annotated[{name}, msgspec.Meta({limits})]" if limits else name


def _meta(constraints: Constraints) -> str:
    arguments = {
        "ge": constraints.minimum,
        "le": constraints.maximum,
        "gt": constraints.above,
        "min_length": constraints.min_length,
        "max_length": constraints.max_length,
        "pattern": python_pattern(constraints.pattern),
    }
    return ", ".join(f"{name}={literal(value)}" for name, value in arguments.items() if value is not None)


def indented(text: str) -> str:
    """Indent every line that is not empty by four spaces."""
    return "\n".join(f"    {line}" if line else line for line in text.split("\n"))
