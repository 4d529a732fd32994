"""Emits `models.ts`: an interface for each body, with the member names of the wire.

Enumerations are plain strings in responses, because a newer server may add values. Absent (`?`) and `null` are
distinct, as they are on the wire.
"""

from __future__ import annotations

import re
from dataclasses import dataclass

from tools.codegen.ir import Alias, Anything, Api, Array, Field, FreeMap, Named, Pair, Scalar, Struct, Type
from tools.codegen.typescript_text import check_names, doc, header, member_name, text_literal

__all__ = ["emit_typescript_models", "enumeration", "member_type", "type_text"]

_NARROWEST = 80
# Servers accept this value from deployed SDKs. This one refuses it.
_WIRE_ONLY = {"ArrayMatching": "checked"}
# Enumerations of responses that a program switches over.
_CLOSED = {("Undo", "state")}
# What the specification has as free objects.
_ALIASES = {"Policies": "Readonly<Record<string, Policy>>"}
_GENERATORS = """/** The generator of each attribute. */
// prettier-ignore
export type Generators = Readonly<Record<string, "now" | "now_without_zone" | "now_sql" | "today" | "uuid" | `sequence:${string}`>>;"""  # noqa: E501
_POLICY = """/** What a custom role allows in one collection. */
export interface Policy {
  /** The privileges. */
  readonly allow: readonly ("read" | "insert" | "update" | "delete")[];

  /** A condition on `doc` and `@auth`, for reads and both sides of a write. */
  readonly where?: string;

  /** A further condition for writes, on `OLD`, `NEW` and `@auth`. */
  readonly check?: string;

  /** The top-level attributes that the role does not see. */
  readonly hide?: readonly string[];
}"""
_SCALARS = {"string": "string", "integer": "number", "number": "number", "boolean": "boolean", "datetime": "string"}


def emit_typescript_models(api: Api) -> str:
    """Return the text of `models.ts`."""
    emitter = _Emitter({alias.name: alias for alias in api.aliases})
    check_names([*(alias.name for alias in api.aliases), *(struct.name for struct in api.structs)])
    parts = [
        header("Request and response bodies."),
        *(emitter.alias(alias) for alias in api.aliases),
        *(emitter.struct(struct) for struct in api.structs),
    ]
    text = "\n\n".join(parts)
    used = [added for use, added in ((": Generators;", _GENERATORS), (" Policy>>;", _POLICY)) if use in text]
    return "\n\n".join([text, *used]) + "\n"


def type_text(api: Api, kind: Type, *, is_request: bool) -> str:
    """The TypeScript type of a parameter (`is_request`) or a result."""
    return _Emitter({alias.name: alias for alias in api.aliases}).type(kind, is_request=is_request)


def member_type(name: str, text: str) -> str:
    """The type of a member or an argument, if its name tells more than `text`."""
    return "Generators" if (name, text) == ("generated", "Record<string, unknown>") else text


def enumeration(name: str, about: str, members: list[tuple[str, str, str]]) -> str:
    """A const object and the union of its values under one name; `members` are name, value and comment."""
    lines = [doc(about), f"export const {name} = {{"]
    for member, value, comment in members:
        lines += [comment, f"  {member}: {text_literal(value)},"]
    union = f"export type {name} = (typeof {name})[keyof typeof {name}];"
    # Where a longer line is broken depends on the width that Prettier is given.
    kept = ["// prettier-ignore"] if len(union) > _NARROWEST else []
    lines += ["} as const;", "", *kept, doc(about), union]
    return "\n".join(lines)


@dataclass(frozen=True, slots=True)
class _Emitter:
    aliases: dict[str, Alias]

    def alias(self, alias: Alias) -> str:
        if isinstance(alias.type, Scalar) and alias.type.constraints.enum:
            hidden = _WIRE_ONLY.get(alias.name)
            values = [member_name(value, alias.name) for value in alias.type.constraints.enum if value != hidden]
            members = [(value.upper(), value, doc(f"`{value}`.", "  ")) for value in values]
            about = re.sub(rf"\s+`{hidden}` is [^.]*\.", "", alias.description) if hidden else alias.description
            return enumeration(alias.name, about, members)
        kind = _ALIASES.get(alias.name) or self.type(alias.type, is_request=True)
        return f"{doc(alias.description)}\nexport type {alias.name} = {kind};"

    def struct(self, struct: Struct) -> str:
        fields = "\n\n".join(self.field(field, struct) for field in struct.fields)
        return f"{doc(struct.description)}\nexport interface {struct.name} {{\n{fields}\n}}"

    def field(self, field: Field, struct: Struct) -> str:
        name = member_name(field.name, struct.name)
        is_closed = (struct.name, field.name) in _CLOSED
        kind = member_type(field.name, self.type(field.type, is_request=struct.is_request or is_closed))
        kind += " | null" if field.nullable else ""
        kept = "\n  // prettier-ignore" if is_closed else ""
        return f"{doc(field.description, '  ')}{kept}\n  readonly {name}{'' if field.required else '?'}: {kind};"

    def type(self, kind: Type, *, is_request: bool) -> str:
        match kind:
            case Named(name):
                alias = self.aliases.get(name)
                is_open = alias is not None and isinstance(alias.type, Scalar) and not is_request
                return "string" if is_open else name
            case Anything():
                return "unknown"
            case FreeMap():
                return "Record<string, unknown>"
            case Array(item):
                inner = self.type(item, is_request=is_request)
                return f"readonly ({inner})[]" if " " in inner.partition("<")[0] else f"readonly {inner}[]"
            case Pair(items):
                return f"readonly [{', '.join(self.type(item, is_request=is_request) for item in items)}]"
            case Scalar():
                if is_request and kind.constraints.enum is not None:
                    return " | ".join(text_literal(value) for value in kind.constraints.enum)
                return _SCALARS[kind.kind]
