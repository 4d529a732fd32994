"""Emits `methods.ts`: a typed, documented method for each operation that SDKs need not write themselves.

Parameters of the path are arguments, everything else is a member of one object, in camelCase, beside `timeout` and
`signal`. What happens between them and the answer is the SDK's `calls.ts`.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from themis.errors import api_error
from themis.patterns import rule_of
from tools.codegen.ir import Alias, Api, Array, ErrorCodeInfo, FreeMap, Named, Operation, Scalar, Struct, Type
from tools.codegen.methods import Argument, Method, Place, read_methods
from tools.codegen.typescript_models import type_text
from tools.codegen.typescript_shapes import records_of
from tools.codegen.typescript_text import camel, doc, exports, header, imports, text_literal

__all__ = ["emit_typescript_methods"]

# Members of bodies that are arguments of their own: programs rely on it, or they are what nearly every call says.
_ARGUMENTS: Final = frozenset(
    {
        ("createNamespace", "name"),
        ("setPlacement", "placement"),
        ("createCollection", "name"),
        ("createCollection", "model"),
        ("adminReplaceReplica", "source"),
        ("adminSetReplicas", "replicas"),
        ("createIndex", "fields"),
        ("setSchema", "schema"),
        ("createGraph", "name"),
        ("createGraph", "edge_definitions"),
        ("graphTraverse", "start"),
        ("graphTraverse", "max_depth"),
        ("graphTraverse", "edge_type"),
        ("graphPaths", "start"),
        ("graphPaths", "target"),
        ("downsamplePoints", "collection"),
        ("downsamplePoints", "into"),
        ("queryPoints", "collection"),
        ("vectorSearch", "embedding"),
    }
)

# Methods that are written by hand, but for most of what they take; what they take by themselves is named.
_TAKEN: Final = {"queryAql": ("query", ("query", "params", "namespace", "consistency", "max_lag_ms"))}

# What a caller can do something about: it is not there, it is there already, somebody else was faster.
_TOLD_STATUSES: Final = frozenset({404, 409, 410, 412})
_UNTOLD_CODES: Final = frozenset({"route_not_found", "metadata_conflict", "topology_conflict"})

_NAME_PATTERN: Final = "^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$"
_LINE_LENGTH: Final = 120

_CALLS: Final = ("ask", "askAll", "namespaceOf", "withoutSecrets")
_OPTIONS: Final = (
    *("type CallOptions", "checkChoice", "checkName", "checkText", "ifGiven"),
    *("type NamespaceOption", "type ReadOptions", "type WriteOptions"),
)
_CLASS: Final = """/** What takes one operation, and nothing else. */
export abstract class OperationMethods {
  readonly #core: Core;

  /** @internal */
  constructor(core: Core) {
    this.#core = core;
  }
"""
_HANDLE: Final = """/** What a handle does that takes one operation. */
export abstract class HandleOperations {
  /** Whose it is. */
  abstract readonly client: OperationMethods;
  /** The collection's name. */
  abstract readonly name: string;
  /** The namespace it is in. */
  abstract readonly namespace: string;
"""


def emit_typescript_methods(api: Api) -> str:
    """Return the text of `methods.ts`."""
    methods = [_Method(api, method) for method in read_methods(api)]
    requests = [_Request(api, operation) for operation in api.operations if operation.operation_id in _TAKEN]
    options = [method.options() for method in methods if method.members]
    text = "\n\n".join([*options, *(request.text() for request in requests), _CLASS])
    text += "\n" + "\n\n".join(method.text() for method in methods) + "\n}"
    if of_handles := [method.handle_text() for method in methods if method.method.collection is not None]:
        text += f"\n\n{_HANDLE}\n" + "\n\n".join(of_handles) + "\n}"
    wrappers = [camel(method.method.wrapper) for method in methods if method.method.wrapper is not None]
    wrappers += [camel(one.derived[0]) for method in methods for one in method.method.arguments if one.derived]
    code = re.sub(r"/\*\*.*?\*/", "", text, flags=re.DOTALL)
    # Enumerations are values, too.
    models = [alias.name if isinstance(alias.type, Scalar) else f"type {alias.name}" for alias in api.aliases]
    models += [f"type {struct.name}" for struct in api.structs if f"interface {struct.name} " not in code]
    kinds = [kind for method in (*methods, *(request.method for request in requests)) for kind in method.types()]
    parts = [
        header("The methods of `ThemisClient` that are one operation each."),
        "\n".join(
            [
                imports("../calls.js", _CALLS, used_in=code),
                imports("../core.js", ["type Core"]),
                imports("../options.js", _OPTIONS, used_in=code),
                *([imports("../provisioning.js", wrappers)] if wrappers else []),
                imports("./models.js", models, used_in=code),
                imports("./shapes.js", [f"is{struct.name}" for struct in api.structs], used_in=code),
            ]
        ),
        # Whoever wants to name what a method takes and answers finds that beside the method.
        exports("./models.js", [f"type {name}" for name in _told(api, kinds)]),
        text,
    ]
    return "\n\n".join(parts) + "\n"


@dataclass(frozen=True, slots=True)
class _Method:
    api: Api
    method: Method

    @property
    def model(self) -> str:
        return str(self.method.operation.success.model)

    @property
    def arguments(self) -> list[Argument]:
        """What is given by position."""
        return [argument for argument in self.method.arguments if self._is_argument(argument)]

    @property
    def members(self) -> list[Argument]:
        """What is given as a member of the options."""
        return [argument for argument in self.method.arguments if not self._is_argument(argument)]

    def _is_argument(self, argument: Argument) -> bool:
        return argument.place == "path" or (self.method.operation.operation_id, argument.name) in _ARGUMENTS

    def types(self) -> list[Type]:
        """What is given and what is answered."""
        return [*(argument.type for argument in self.method.arguments), self.method.result_type]

    def options(self) -> str:
        """The type of the options, where the method has some of its own."""
        members = "\n\n".join(map(self._option, self.members))
        about = doc(f"Options of `{camel(self.method.name)}`.")
        return f"{about}\nexport interface {self.options_name()} extends {', '.join(self._common())} {{\n{members}\n}}"

    def _option(self, argument: Argument) -> str:
        name = f"{camel(argument.name)}{'' if argument.required else '?'}"
        return f"{doc(argument.description, '  ')}\n  readonly {name}: {self._type(argument)};"

    def text(self) -> str:
        """The method."""
        options = self.options_name() if self.members else " & ".join(self._common())
        return f"{self._about()}\n{self._head(self.method.name, options)}\n{self._body()}\n  }}"

    def handle_text(self) -> str:
        """The method of a handle, which gives the client's the collection and the namespace."""
        collection = self.method.collection
        others = tuple(each for each in self.method.arguments if each is not collection)
        own = _Method(self.api, replace(self.method, arguments=others))
        given = {"namespace": "this.namespace"}
        given |= {camel(each.name): "this.name" for each in self.members if each is collection}
        omitted = " | ".join(map(text_literal, given))
        options = f"Omit<{self.options_name()}, {omitted}>" if self.members else self._common()[0]
        passed = ["this.name" if each is collection else camel(each.name) for each in self.arguments]
        passed.append(f"{{ ...options, {', '.join(f'{name}: {value}' for name, value in given.items())} }}")
        call = f"    return this.client.{camel(self.method.name)}({', '.join(passed)});"
        return f"{own._about()}\n{own._head(self.method.handle_name, options)}\n{call}\n  }}"

    def _head(self, name: str, options: str) -> str:
        default = "" if any(each.required for each in self.members) else " = {}"
        parameters = [
            f"{camel(each.name)}{'' if each.required else '?'}: {self._type(each)}" for each in self.arguments
        ]
        parameters.append(f"options: {options}{default}")
        start, end = f"  async {camel(name)}(", f"): Promise<{self._returned()}> {{"
        head = f"{start}{', '.join(parameters)}{end}"
        if len(head) > _LINE_LENGTH:
            return "\n".join([start, *(f"    {parameter}," for parameter in parameters), f"  {end}"])
        return head

    def options_name(self) -> str:
        """What the type of the options is called."""
        name = camel(self.method.name)
        return f"{name[0].upper()}{name[1:]}Options"

    def _common(self) -> list[str]:
        """What many methods take alike."""
        kind = "ReadOptions" if self.method.is_read else "WriteOptions" if self.method.is_keyed else "CallOptions"
        return [kind, "NamespaceOption"] if self.method.in_namespace else [kind]

    def _type(self, argument: Argument) -> str:
        text = type_text(self.api, argument.type, is_request=True)
        # Typed arrays are accepted, too.
        return "ArrayLike<number>" if text == "readonly number[]" else text

    def _returned(self) -> str:
        # The list is the caller's own.
        return type_text(self.api, self.method.result_type, is_request=False).removeprefix("readonly ")

    # What it does

    def _body(self) -> str:
        method = self.method
        operation = method.operation
        name = "askAll" if method.is_paged else "ask"
        request = {"path": self._members("path"), "query": self._members("query")}
        if operation.body is not None:
            request["body"] = self.body_members()
        call = _asked(
            name, operation.operation_id, self.model, {place: part for place, part in request.items() if part}
        )
        if method.wrapper is not None:
            collection = "" if method.collection is None else f"{camel(method.collection.name)}, "
            call = f"{camel(method.wrapper)}(this.#core, {collection}options, () => {call})"
        secrets = [field.name for field in self._answer().fields if field.secret]
        if method.is_paged or (method.result is None and not secrets):
            return f"    return {call};"
        value = f"answer.{method.result.name}" if method.result else "answer"
        if secrets:
            value = f"withoutSecrets({value}, {', '.join(map(text_literal, secrets))})"
        elif method.result and isinstance(method.result.type, Array):
            value = f"[...{value}]"
        return f"    const answer = await {call};\n    return {value};"

    def body_members(self) -> dict[str, object]:
        """What goes into the body, by the API's names."""
        options = self._members("options")
        members = {**self._members("body"), **({"options": options} if options else {})}
        if self.method.namespace_in_body:
            members["namespace"] = "namespaceOf(this.#core, options.namespace)"
        return members

    def _answer(self) -> Struct:
        return next(struct for struct in self.api.structs if struct.name == self.model)

    def _members(self, place: Place) -> dict[str, object]:
        """What goes into one part of the request, by the API's names."""
        return {each.name: self._value(each) for each in self.method.arguments if each.place == place}

    def _value(self, argument: Argument) -> str:
        """An argument on its way: checked, where a wrong one would lead elsewhere or nowhere."""
        name = camel(argument.name) if self._is_argument(argument) else f"options.{camel(argument.name)}"
        if argument.derived:
            return f"{camel(argument.derived[0])}({name}, {argument.derived[1]})"
        if argument.default is False:
            return f"{name} || undefined"
        check = self._check(argument)
        if not check:
            return name
        function, *details = check
        given = ", ".join([name, text_literal(argument.name.replace("_", " ")), *details])
        return f"{function}({given})" if argument.required else f"ifGiven({function}, {given})"

    def _check(self, argument: Argument) -> tuple[str, ...]:
        """The function that checks it, with what that wants to know beyond the value and its name."""
        alias = self._alias(argument)
        kind = alias.type if alias else argument.type
        if not isinstance(kind, Scalar):
            return ()
        if kind.constraints.enum is not None:
            choices = f"[{', '.join(map(text_literal, kind.constraints.enum))}]"
            return "checkChoice", f"Object.values({alias.name})" if alias else choices
        pattern = kind.constraints.pattern
        if pattern is None:
            return ()
        if pattern == _NAME_PATTERN:
            return ("checkName",)
        return "checkText", "/" + pattern.replace("/", r"\/") + "/", text_literal(rule_of(pattern))

    def _alias(self, argument: Argument) -> Alias | None:
        name = argument.type.name if isinstance(argument.type, Named) else None
        return next((alias for alias in self.api.aliases if alias.name == name), None)

    # What it says

    def _about(self) -> str:
        operation = self.method.operation
        tags = [(f"@param {camel(each.name)}", each.description) for each in self.arguments]
        tags += [(f"@throws {name}:", meaning) for name, meaning in self._errors(operation)]
        paragraphs = re.split(r"\n\s*\n", self._in_javascript(operation.description).strip())
        return doc(operation.summary, "  ", *(paragraph for paragraph in paragraphs if paragraph), tags=tags)

    def _in_javascript(self, text: str) -> str:
        """A description, where it names other operations or what is given, with the names that these have here."""
        names = {
            operation.operation_id: f"`{camel(operation.sdk_method or operation.sdk_by_hand[0])}`"
            for operation in self.api.operations
            if operation.sdk_method or operation.sdk_by_hand
        }
        names |= {f"`{argument.name}`": f"`{camel(argument.name)}`" for argument in self.method.arguments}
        return re.sub(r"`\w+`|\b[a-z]+(?:[A-Z][a-z]+)+\b", lambda word: names.get(word[0], word[0]), text)

    def _errors(self, operation: Operation) -> Iterator[tuple[str, str]]:
        """The classes of the errors that are about what was asked, with what each says."""
        codes = [code for response in operation.responses for code in response.codes]
        told: dict[str, list[str]] = {}
        for entry in (entry for entry in self.api.errors if entry.code in codes):
            if entry.status in _TOLD_STATUSES and entry.code not in _UNTOLD_CODES:
                told.setdefault(_error_class(entry), []).append(entry.meaning)
        yield from ((name, " ".join(meanings)) for name, meanings in told.items())


def _error_class(entry: ErrorCodeInfo) -> str:
    """The SDKs have one tree of errors; here their names end as is usual in JavaScript."""
    name = type(api_error(entry.status, {"code": entry.code}, attempts=0, request_id="")).__name__
    return name if name.endswith("Error") else f"{name}Error"


@dataclass(frozen=True, slots=True)
class _Request:
    """What an operation takes whose method is written by hand."""

    api: Api
    operation: Operation

    @property
    def method(self) -> _Method:
        """A method that would take the same, but for what the hand-written one gives by itself."""
        name, given = _TAKEN[self.operation.operation_id]
        operation = replace(self.operation, sdk_method=name)
        (method,) = read_methods(replace(self.api, operations=(operation,)))
        arguments = tuple(argument for argument in method.arguments if argument.name not in given)
        return _Method(self.api, replace(method, arguments=arguments, in_namespace=False, namespace_in_body=False))

    def text(self) -> str:
        """The type of the options, and the function that makes members of the body of them."""
        name = self.operation.operation_id
        options = self.method.options()
        return (
            f"{options}\n\n{doc(f'What the body of `{name}` has of the options.', '', tags=[('@internal', '')])}\n"
            f"export function {name}Body(options: {self.method.options_name()}): Record<string, unknown> {{\n"
            f"  return {_object(self.method.body_members(), '  ', _LINE_LENGTH)};\n}}"
        )


def _told(api: Api, kinds: Sequence[Type]) -> list[str]:
    """The names of the records in these types, and of the free maps in those. (Enumerations are plain text there.)"""
    records = records_of(api, kinds)
    parts = {field.type.name for struct in records for field in struct.fields if isinstance(field.type, Named)}
    maps = [alias.name for alias in api.aliases if isinstance(alias.type, FreeMap) and alias.name in parts]
    return [*maps, *(struct.name for struct in records)]


def _asked(function: str, operation_id: str, model: str, request: dict[str, object]) -> str:
    """The call that asks; what it asks for stands at its end, over several lines if there is much of it."""
    start = f"{function}(this.#core, {text_literal(operation_id)}, is{model}, options"
    if not request:
        return f"{start})"
    return f"{start}, {_object(request, '    ', len(start) + 30)})"


def _object(members: Mapping[str, object], indent: str, taken: int) -> str:
    """An object, on one line if that has room after `taken` characters."""
    line = f"{{ {', '.join(_member(name, value, '', 0) for name, value in members.items())} }}"
    if taken + len(line) <= _LINE_LENGTH and "\n" not in line:
        return line
    inner = f"{indent}  "
    lines = "".join(f"{inner}{_member(name, value, inner, len(inner))},\n" for name, value in members.items())
    return f"{{\n{lines}{indent}}}"


def _member(name: str, value: object, indent: str, taken: int) -> str:
    if isinstance(value, dict):
        return f"{name}: {_object(value, indent, taken + len(name) + 3)}"
    return name if value == name else f"{name}: {value}"
