"""Emits `shapes.ts`: runtime type checks for each response record.

A shape is composed of the checks in the SDK's own `shapes.ts`. As in the models, enumerations are plain strings,
because a newer server may add values.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Final

from tools.codegen.ir import Alias, Anything, Api, Array, Field, FreeMap, Named, Operation, Pair, Scalar, Struct, Type
from tools.codegen.typescript_text import header, imports, member_name

__all__ = ["emit_typescript_shapes", "records_of"]

_SCALARS: Final = {"string": "text", "integer": "integer", "number": "number", "boolean": "flag", "datetime": "text"}
_TESTS: Final = (
    *("anything", "flag", "integer", "isObject", "list", "nullable", "number", "optional", "pair", "record"),
    *("type Shape", "text"),
)


def emit_typescript_shapes(api: Api) -> str:
    """Return the text of `shapes.ts`."""
    structs = records_of(api, [Named(str(each.success.model)) for each in api.operations if _is_called(each)])
    emitter = _Emitter({alias.name: alias for alias in api.aliases}, [struct.name for struct in structs])
    shapes = "\n\n".join(emitter.shape(struct) for struct in structs)
    parts = [
        header("Run-time validators of responses."),
        f"{imports('../base/shapes.js', _TESTS, used_in=shapes)}\n"
        f"{imports('./models.js', [f'type {name}' for name in emitter.order])}",
        shapes,
    ]
    return "\n\n".join(parts) + "\n"


def records_of(api: Api, kinds: Iterable[Type]) -> list[Struct]:
    """The structs in these types, transitively, with dependencies first."""
    structs = {struct.name: struct for struct in api.structs}
    met: set[str] = set()
    found: list[Struct] = []

    def add(kind: Type) -> None:
        for name in _names_in(kind):
            # Records can be recursive.
            if name in structs and name not in met:
                met.add(name)
                for field in structs[name].fields:
                    add(field.type)
                found.append(structs[name])

    for kind in kinds:
        add(kind)
    return found


def _is_called(operation: Operation) -> bool:
    return operation.sdk_method is not None or bool(operation.sdk_by_hand)


def _names_in(kind: Type) -> Iterator[str]:
    match kind:
        case Named(name):
            yield name
        case Array(item):
            yield from _names_in(item)
        case Pair(items):
            for item in items:
                yield from _names_in(item)


@dataclass(frozen=True, slots=True)
class _Emitter:
    aliases: dict[str, Alias]
    order: list[str]

    def shape(self, struct: Struct) -> str:
        members = "\n".join(
            f"  {member_name(each.name, struct.name)}: {self.member(each, struct)}," for each in struct.fields
        )
        return f"export const is{struct.name}: Shape<{struct.name}> = record<{struct.name}>({{\n{members}\n}});"

    def member(self, field: Field, struct: Struct) -> str:
        test = self.test(field.type, struct)
        if field.nullable:
            test = f"nullable({test})"
        return test if field.required else f"optional({test})"

    def test(self, kind: Type, struct: Struct) -> str:
        match kind:
            case Named(name) if name in self.order:
                # A forward reference must be evaluated lazily.
                is_later = self.order.index(name) >= self.order.index(struct.name)
                return f"(value) => is{name}(value)" if is_later else f"is{name}"
            case Named(name):
                return self.test(self.aliases[name].type, struct)
            case Anything():
                return "anything"
            case FreeMap():
                return "isObject"
            case Array(item):
                return f"list({self.test(item, struct)})"
            case Pair(items):
                return f"pair({', '.join(self.test(item, struct) for item in items)})"
            case Scalar():
                return _SCALARS[kind.kind]
