"""Emits `methods.ts`: a typed, documented method for each operation that has no hand-written one.

Path parameters are positional; all others go into a camelCase options object, beside `timeout` and `signal`. The
SDK's `calls.ts` sends the request. `db.admin` and `ThemisClient` inherit the methods that they share; those of the
cluster's administration have the prefix `admin` only in the client.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from themis._base.patterns import rule_of
from themis.errors import api_error
from tools.codegen.ir import Alias, Api, Array, ErrorCodeInfo, FreeMap, Named, Operation, Scalar, Struct, Type
from tools.codegen.methods import RETURNED_FORMS, Argument, Method, Paging, Place, read_methods
from tools.codegen.typescript_models import member_type, type_text
from tools.codegen.typescript_shapes import records_of
from tools.codegen.typescript_text import camel, doc, exports, header, imports, text_literal

__all__ = ["emit_typescript_methods"]

# Body fields that are positional, because they were released that way or nearly every call sets them.
_ARGUMENTS: Final = frozenset(
    {
        ("createNamespace", "name"),
        ("renameCollection", "name"),
        ("setPlacement", "placement"),
        ("eraseHistory", "collection"),
        ("eraseHistory", "key"),
        ("purgeDrop", "write_id"),
        ("undoWrite", "write_id"),
        ("copyFromHistory", "new_name"),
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
        ("createDownsamplingRule", "collection"),
        ("createDownsamplingRule", "into"),
        ("queryPoints", "collection"),
        ("search", "collection"),
        ("search", "query"),
        ("vectorSearch", "embedding"),
        ("startQuery", "query"),
    }
)

# Hand-written methods with generated options: the method name, and the fields that it sets itself.
_HAND_WRITTEN: Final = {"queryAql": ("query", ("query", "params", "namespace", "consistency", "max_lag_ms"))}

# What JSON has no exact numbers for is converted by a function of the SDK.
_CONVERTERS: Final = {"queryPoints": "decodeSeries"}

_HEALTH: Final = """\
  /** Check whether a node is ready. An unready or unreachable node is reported in the result, not thrown. */
  async health(options: HealthOptions = {}): Promise<NodeHealth> {
    checkOptionNames(options, [...CALL_OPTIONS, "endpoint"]);
    return this.#core.work.run(() => health(this.#core, options));
  }"""

# Only errors that a caller can act on get a `@throws` tag.
_DOCUMENTED_STATUSES: Final = frozenset({404, 409, 410, 412})
_UNDOCUMENTED_CODES: Final = frozenset({"route_not_found", "metadata_conflict", "topology_conflict"})

_NAME_PATTERN: Final = "^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$"
_LINE_LENGTH: Final = 120

_CALLS: Final = ("invoke", "invokePaged", "iteratePages", "namespaceOf", "withoutSecrets")
_OPTIONS: Final = tuple(
    f"type {name}" for name in ("CallOptions", "NamespaceOption", "OnWriteOption", "ReadOptions", "WriteOptions")
)
_VALIDATORS: Final = (
    "checkChoice",
    "checkName",
    "checkOptionNames",
    "checkText",
    "ifDefined",
)
_OPTION_NAMES: Final = {"CallOptions": "CALL_OPTIONS", "ReadOptions": "READ_OPTIONS", "WriteOptions": "WRITE_OPTIONS"}
_NOT_ADMINISTRATIVE: Final = re.compile(
    r"next_value|count_collection|graph_(traverse|paths)|(vector_)?search|query_(points|language)|log_(in|out)\w*"
)


def emit_typescript_methods(api: Api) -> str:
    """Return the text of `methods.ts`."""
    methods = [_Method(api, method) for method in read_methods(api)]
    requests = [_Request(api, operation) for operation in api.operations if operation.operation_id in _HAND_WRITTEN]
    options = [method.options() for method in methods if method.members]
    classes = _classes(methods, has_health=any("health" in operation.sdk_by_hand for operation in api.operations))
    text = "\n\n".join([*options, *(request.text() for request in requests), *classes])
    wrappers = [camel(method.method.wrapper) for method in methods if method.method.wrapper is not None]
    code = re.sub(r"/\*\*.*?\*/", "", text, flags=re.DOTALL)
    # Enumerations are values, too.
    models = [alias.name if isinstance(alias.type, Scalar) else f"type {alias.name}" for alias in api.aliases]
    models += ["type Generators"]
    models += [f"type {struct.name}" for struct in api.structs if f"interface {struct.name} " not in code]
    kinds = [kind for method in (*methods, *(request.method for request in requests)) for kind in method.types()]
    parts = [
        header("The methods that map to a single API operation."),
        "\n".join(
            [
                imports("../core/calls.js", _CALLS, used_in=code),
                imports("../core/core.js", ["type ClientCore"]),
                imports("../base/option_names.js", _OPTION_NAMES.values(), used_in=code),
                imports("../core/options.js", _OPTIONS, used_in=code),
                imports("../operations/cluster.js", ["health", "type HealthOptions", "type NodeHealth"], used_in=code),
                imports("../operations/points.js", _CONVERTERS.values(), used_in=code),
                *([imports("../operations/provisioning.js", wrappers)] if wrappers else []),
                imports("../base/validation.js", _VALIDATORS, used_in=code),
                imports("../values/schema.js", ["type Schema"], used_in=code),
                imports("../zod/json_schema.js", ["checkJsonSchema"], used_in=code),
                imports("./models.js", models, used_in=code),
                imports("./shapes.js", [f"is{struct.name}" for struct in api.structs], used_in=code),
            ]
        ),
        # Re-export the parameter and result types.
        exports("./models.js", [f"type {name}" for name in _exported_types(api, kinds)]),
        text,
    ]
    return "\n\n".join(parts) + "\n"


def _classes(methods: Sequence[_Method], *, has_health: bool) -> list[str]:
    """The classes of `db.admin` and of the client, and their base."""
    prefixed = [each for each in methods if each.method.name.startswith("admin_")]
    for_data = [each for each in methods if _NOT_ADMINISTRATIVE.fullmatch(each.method.name)]
    shared = [each.text() for each in methods if each not in prefixed and each not in for_data]
    shared += [_HEALTH] if has_health else []
    return [
        _class("AdministrativeMethods", "The methods that `db.admin` and `ThemisClient` share.", shared),
        _class("Admin", "The administration of a database: `db.admin`.", [each.admin_text() for each in prefixed]),
        _class(
            "OperationMethods",
            "The client methods that map to a single API operation.",
            [each.text() for each in (*for_data, *prefixed)],
        ),
    ]


def _class(name: str, about: str, methods: Sequence[str]) -> str:
    is_base = name == "AdministrativeMethods"
    head = f"abstract class {name}" if is_base else f"class {name} extends AdministrativeMethods"
    call = "" if is_base else "    super(core);\n"
    constructor = f"  /** @internal */\n  constructor(core: ClientCore) {{\n{call}    this.#core = core;\n  }}"
    members = "\n\n".join(["  readonly #core: ClientCore;", constructor, *methods])
    return f"{doc(about)}\nexport {head} {{\n{members}\n}}"


@dataclass(frozen=True, slots=True)
class _Method:
    api: Api
    method: Method

    @property
    def model(self) -> str:
        return str(self.method.operation.success.model)

    @property
    def arguments(self) -> list[Argument]:
        """The positional parameters."""
        return [argument for argument in self.method.arguments if self._is_argument(argument)]

    @property
    def members(self) -> list[Argument]:
        """The fields of the options object."""
        return [argument for argument in self.method.arguments if not self._is_argument(argument)]

    def _is_argument(self, argument: Argument) -> bool:
        return argument.place == "path" or (self.method.operation.operation_id, argument.name) in _ARGUMENTS

    def types(self) -> list[Type]:
        """The parameter and result types."""
        return [*(argument.type for argument in self.method.arguments), self.method.result_type]

    def options(self) -> str:
        """The interface of the method-specific options."""
        members = "\n\n".join(map(self._option, self.members))
        about = doc(f"Options of `{camel(self.method.name)}`.")
        return f"{about}\nexport interface {self.options_name()} extends {', '.join(self._common())} {{\n{members}\n}}"

    def _option(self, argument: Argument) -> str:
        name = f"{camel(argument.name)}{'' if argument.required else '?'}"
        # A setter takes the optional members of its getter's result, also under exactOptionalPropertyTypes.
        is_setting = self.method.name.startswith(("set_", "alter_")) and argument.place != "client"
        absent = " | undefined" if is_setting and not argument.required else ""
        return f"{doc(argument.description, '  ')}\n  readonly {name}: {self._type(argument)}{absent};"

    def text(self) -> str:
        """The method, followed by its iterator if it has one."""
        options = self.options_name() if self.members else " & ".join(self._common())
        head = self._head(f"async {camel(self.method.name)}", options, f"Promise<{self._returned()}>")
        text = f"{self._doc_comment()}\n{head}\n{self._options_check()}\n{self._body()}\n  }}"
        return text if self.method.paging is None else f"{text}\n\n{self._iterator(self.method.paging, options)}"

    def _options_check(self) -> str:
        return f"    checkOptionNames(options, {self.option_names('    ')});"

    def _iterator(self, paging: Paging, options: str) -> str:
        """The lazy iterator over all pages of a listing."""
        listing = replace(self, method=replace(self.method, arguments=paging.arguments))
        if omitted := [text_literal(camel(each.name)) for each in self.members if each not in paging.arguments]:
            options = f"Omit<{options}, {' | '.join(omitted)}>"
        about = f"Iterate over all pages of `{camel(self.method.name)}`, on demand. `timeout` applies to each page."
        item = type_text(self.api, paging.item, is_request=False)
        head = listing._head(f"async *{camel(paging.iterator)}", options, f"AsyncIterableIterator<{item}>")
        pages = f'{{ pageSize: {paging.page_size}, parameter: "{paging.parameter}", next: "{paging.next}" }}'
        call = _invocation("iteratePages", self.method.operation.operation_id, self.model, listing._request(), pages)
        return f"{doc(about, '  ')}\n{head}\n{listing._options_check()}\n    yield* {call};\n  }}"

    def option_names(self, indent: str) -> str:
        """An array expression with the names of all accepted options."""
        shared = _OPTION_NAMES[self._common()[0]]
        names = [*(["namespace"] if self.method.in_namespace else []), *(camel(each.name) for each in self.members)]
        names += ["onWrite"] if self.method.is_write else []
        items = [f"...{shared}", *map(text_literal, names)]
        if len(line := f"[{', '.join(items)}]") <= _LINE_LENGTH - 40:
            return line if names else shared
        return "[\n" + "".join(f"{indent}  {item},\n" for item in items) + f"{indent}]"

    def admin_text(self) -> str:
        """The method as `db.admin` has it: without the prefix `admin`, also where its documentation names others."""
        return re.sub(r"(`|async )admin([A-Z])", lambda name: name[1] + name[2].lower(), self.text())

    def _head(self, name: str, options: str, returned: str) -> str:
        default = "" if any(each.required for each in self.members) else " = {}"
        parameters = [
            f"{camel(each.name)}{'' if each.required else '?'}: {self._type(each)}" for each in self.arguments
        ]
        parameters.append(f"options: {options}{default}")
        start, end = f"  {name}(", f"): {returned} {{"
        head = f"{start}{', '.join(parameters)}{end}"
        if len(head) > _LINE_LENGTH:
            return "\n".join([start, *(f"    {parameter}," for parameter in parameters), f"  {end}"])
        return head

    def options_name(self) -> str:
        """The name of the options interface."""
        name = camel(self.method.name)
        return f"{name[0].upper()}{name[1:]}Options"

    def _common(self) -> list[str]:
        """The shared option interfaces that the method accepts."""
        kind = "ReadOptions" if self.method.is_read else "WriteOptions" if self.method.is_keyed else "CallOptions"
        others = {"NamespaceOption": self.method.in_namespace, "OnWriteOption": self.method.is_write}
        return [kind, *(name for name, applies in others.items() if applies)]

    def _type(self, argument: Argument) -> str:
        text = member_type(argument.name, type_text(self.api, argument.type, is_request=True))
        if (self.method.operation.operation_id, argument.name) == ("setSchema", "schema"):
            return f"{text} | Schema<unknown>"
        if returned := RETURNED_FORMS.get((self.method.operation.operation_id, argument.name)):
            other = type_text(self.api, returned, is_request=False)
            if isinstance(argument.type, Array):
                return f"readonly ({type_text(self.api, argument.type.item, is_request=True)} | {other})[]"
            return f"{text} | ({other} & {{}})"  # editors still offer the known values
        # Typed arrays are accepted, too.
        return "ArrayLike<number>" if text == "readonly number[]" else text

    def _returned(self) -> str:
        # The caller owns the returned array.
        return type_text(self.api, self.method.result_type, is_request=False).removeprefix("readonly ")

    # Implementation

    def _body(self) -> str:
        method = self.method
        operation = method.operation
        name = "invokePaged" if method.is_paged else "invoke"
        call = _invocation(name, operation.operation_id, self.model, self._request())
        if method.wrapper is not None:
            collection = "" if method.collection is None else f"{camel(method.collection.name)}, "
            call = f"{camel(method.wrapper)}(this.#core, {collection}options, () => {call})"
        call = f"this.#core.work.run(() => {call})"
        secrets = [field.name for field in self._response().fields if field.secret]
        if method.is_paged or (method.result is None and not secrets):
            return f"    return {call};"
        value = f"response.{method.result.name}" if method.result else "response"
        if secrets:
            value = f"withoutSecrets({value}, {', '.join(map(text_literal, secrets))})"
        elif converter := _CONVERTERS.get(operation.operation_id):
            value = f"{converter}({value})"
        elif method.result and isinstance(method.result.type, Array):
            value = f"[...{value}]"
        return f"    const response = await {call};\n    return {value};"

    def _request(self) -> dict[str, object]:
        """The parts of the request that have members."""
        request = {"path": self._members("path"), "query": self._members("query")}
        if self.method.operation.body is not None:
            request["body"] = self.body_members()
        return {place: part for place, part in request.items() if part}

    def body_members(self) -> dict[str, object]:
        """The body fields, by wire name."""
        options = self._members("options")
        members = {**self._members("body"), **({"options": options} if options else {})}
        if self.method.namespace_in_body:
            members["namespace"] = "namespaceOf(this.#core, options.namespace)"
        return members

    def _response(self) -> Struct:
        return next(struct for struct in self.api.structs if struct.name == self.model)

    def _members(self, place: Place) -> dict[str, object]:
        """The fields of one part of the request, by wire name."""
        return {each.name: self._value(each) for each in self.method.arguments if each.place == place}

    def _value(self, argument: Argument) -> str:
        """The expression that validates and passes an argument."""
        name = camel(argument.name) if self._is_argument(argument) else f"options.{camel(argument.name)}"
        if argument.default is False:
            return f"{name} || undefined"
        check = self._check(argument)
        if not check:
            return name
        function, *details = check
        given = ", ".join([name, text_literal(argument.name.replace("_", " ")), *details])
        return f"{function}({given})" if argument.required else f"ifDefined({function}, {given})"

    def _check(self, argument: Argument) -> tuple[str, ...]:
        """The validator of an argument, followed by its extra parameters."""
        if (self.method.operation.operation_id, argument.name) == ("setSchema", "schema"):
            return ("checkJsonSchema",)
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

    # Documentation

    def _doc_comment(self) -> str:
        operation = self.method.operation
        tags = [(f"@param {camel(each.name)}", each.description) for each in self.arguments]
        tags += [(f"@throws {name}:", meaning) for name, meaning in self._errors(operation)]
        paragraphs = re.split(r"\n\s*\n", self._in_javascript(operation.description).strip())
        return doc(operation.summary, "  ", *(paragraph for paragraph in paragraphs if paragraph), tags=tags)

    def _in_javascript(self, text: str) -> str:
        """Translate the operation and parameter names in a description to their JavaScript names."""
        names = {
            operation.operation_id: f"`{camel(operation.sdk_method or operation.sdk_by_hand[0])}`"
            for operation in self.api.operations
            if operation.sdk_method or operation.sdk_by_hand
        }
        names |= {f"`{argument.name}`": f"`{camel(argument.name)}`" for argument in self.method.arguments}
        return re.sub(r"`\w+`|\b[a-z]+(?:[A-Z][a-z]+)+\b", lambda word: names.get(word[0], word[0]), text)

    def _errors(self, operation: Operation) -> Iterator[tuple[str, str]]:
        """The documented error classes of an operation, with their meanings."""
        codes = [code for response in operation.responses for code in response.codes]
        meanings_by_class: dict[str, list[str]] = {}
        for entry in (entry for entry in self.api.errors if entry.code in codes):
            if entry.status in _DOCUMENTED_STATUSES and entry.code not in _UNDOCUMENTED_CODES:
                meanings_by_class.setdefault(_error_class(entry), []).append(entry.meaning)
        yield from ((name, " ".join(meanings)) for name, meanings in meanings_by_class.items())


def _error_class(entry: ErrorCodeInfo) -> str:
    """The Python SDK's class name, with JavaScript's `Error` suffix."""
    name = type(api_error(entry.status, {"code": entry.code}, attempts=0, request_id="")).__name__
    return name if name.endswith("Error") else f"{name}Error"


@dataclass(frozen=True, slots=True)
class _Request:
    """The generated options of a hand-written method."""

    api: Api
    operation: Operation

    @property
    def method(self) -> _Method:
        """The equivalent generated method, without the fields that the hand-written one sets."""
        name, given = _HAND_WRITTEN[self.operation.operation_id]
        operation = replace(self.operation, sdk_method=name)
        (method,) = read_methods(replace(self.api, operations=(operation,)))
        arguments = tuple(argument for argument in method.arguments if argument.name not in given)
        return _Method(self.api, replace(method, arguments=arguments, in_namespace=False, namespace_in_body=False))

    def text(self) -> str:
        """The options interface, and the function that converts it to body fields."""
        name = self.operation.operation_id
        options = self.method.options()
        return (
            f"{options}\n\n{doc(f'The option names of `{name}`.', '', tags=[('@internal', '')])}\n"
            f"export const {name}OptionNames = {self.method.option_names('')};\n\n"
            f"{doc(f'Converts options to the body of `{name}`.', '', tags=[('@internal', '')])}\n"
            f"export function {name}Body(options: {self.method.options_name()}): Record<string, unknown> {{\n"
            f"  return {_object(self.method.body_members(), '  ', _LINE_LENGTH)};\n}}"
        )


def _exported_types(api: Api, kinds: Sequence[Type]) -> list[str]:
    """The names of the records in these types, and of the free maps in those. (Enumerations are plain text there.)"""
    records = records_of(api, kinds)
    parts = {field.type.name for struct in records for field in struct.fields if isinstance(field.type, Named)}
    maps = [alias.name for alias in api.aliases if isinstance(alias.type, FreeMap) and alias.name in parts]
    return [*maps, *(struct.name for struct in records)]


def _invocation(function: str, operation_id: str, model: str, request: dict[str, object], *others: str) -> str:
    """The call expression, with a long request wrapped over several lines."""
    start = f"{function}(this.#core, {text_literal(operation_id)}, is{model}, {', '.join(['options', *others])}"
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
