"""Emits the methods of operations that the SDK need not write itself: `...Calls.java`, and the options that they take.

What must be given comes one after the other, as the specification has it; what may be given comes in a value of
options, and `CallOptions` (of reads `ReadOptions`) last. `core/RequestBuilder.java` carries it out;
`java_twins` makes the async twins.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import product
from typing import Final

from themis._base.patterns import rule_of
from tools.codegen.ir import Api, Named, Operation, Scalar
from tools.codegen.java_models import type_text
from tools.codegen.java_options import Option, emit_options
from tools.codegen.java_text import assigned, component_name, constant_name, file_head, javadoc, listed, quoted, running
from tools.codegen.methods import Argument, Method, Paging, Place, read_methods

__all__ = ["JavaMethod", "client_source", "emit_java_calls", "emit_java_options"]

_CLIENT: Final = "dev.themisdb.client"

# The methods that `Admin` lacks, or has under a shorter name.
_CLIENT_ONLY: Final = re.compile(
    r"admin_\w+|next_value|count_collection|graph_(traverse|paths)|(vector_)?search|query_(points|language)"
    r"|log_(in|out)\w*"
)
# An interface has no state, so it finds the runner in the classes that may implement it.
_PRIVATE: Final = """  private Core core() {{
    return {client}.runner.core;
  }}

  private <T> T run(Supplier<Step<T>> flow) {{
    return {client}.runner.run(flow);
  }}"""
_CLIENT_OF_ADMIN: Final = """  private ThemisClient client() {
    return this instanceof Admin admin ? admin.client : (ThemisClient) this;
  }"""

# What may be given one after the other instead of as options.
_OVERLOADS: Final[dict[str, tuple[tuple[str, ...], ...]]] = {
    "adminMetrics": ((), ("node_id",), ("node_id", "span", "nodes")),
    "adminRemoveNode": ((), ("force",)),
    "adminTransferLeader": ((), ("target",)),
    "adminReplaceReplica": ((), ("target",), ("target", "force")),
    "adminCreateJoinToken": ((), ("ttl_s", "description")),
    "dropNamespace": (("force",), ("force", "purge", "undoable")),
}
_OPTIONS: Final = {
    "createNamespace": "NamespaceSettings",
    "alterNamespace": "NamespaceSettings",
    "createCollection": "CollectionSettings",
    "alterCollection": "CollectionSettings",
}
# An option of a shared class that one of its operations cannot honor, and the method to call instead.
_REFUSED: Final = {"alterNamespace": ("placement", "setPlacement")}

# Everywhere in this SDK the model is a text or a constant.
_MODEL: Final = Named("Model")
_NUMBERS: Final = "List<Double>"
# Of a type that says more to a caller than what is sent.
_KINDS: Final = {
    ("downsamplePoints", "from"): "Object",
    ("downsamplePoints", "to"): "Object",
    ("queryPoints", "tags"): "Map<String, ?>",
    ("queryPoints", "from"): "Object",
    ("queryPoints", "to"): "Object",
    ("queryPoints", "fill"): "Object",
    ("search", "fields"): "Map<String, ? extends Number>",
    ("search", "filter"): "Map<String, ?>",
    ("search", "projection"): "Map<String, ?>",
}

# What JSON has no exact numbers for is converted by a function of the SDK.
_CONVERTERS: Final = {"queryPoints": "PointsFlows::decode"}

# What a caller can do something about: it is not there, it is there already, somebody else was faster.
_TOLD_STATUSES: Final = frozenset({404, 409, 410, 412})
_UNTOLD_CODES: Final = frozenset({"route_not_found", "metadata_conflict", "topology_conflict"})

_PLACES: Final[dict[Place, str]] = {"path": "path", "query": "query", "body": "member", "options": "option"}
_NAME_PATTERN: Final = "^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$"


def emit_java_calls(api: Api) -> dict[str, str]:
    """Return the two interfaces whose default methods are the client's, by their file names."""
    methods = [JavaMethod(api, method) for method in read_methods(api)]

    def interface(name: str, about: str, permits: str, private: list[str]) -> str:
        head = f"{javadoc(about)}\npublic sealed interface {name} permits {permits} {{"
        overloads = [overload for each in methods if each.owner == name for overload in each.overloads()]
        return client_source(api, "\n\n".join([head, *overloads, *private]) + "\n}")

    return {
        "AdminCalls.java": interface(
            "AdminCalls",
            "The methods that a client shares with a database's `admin()`: catalog, access and jobs.",
            "Admin, ThemisClient",
            [_PRIVATE.format(client="client()"), _CLIENT_OF_ADMIN],
        ),
        "OperationCalls.java": interface(
            "OperationCalls",
            "The client's methods for searches, graphs, time series, logins and the cluster.",
            "ThemisClient",
            [_PRIVATE.format(client="((ThemisClient) this)")],
        ),
    }


def emit_java_options(api: Api) -> dict[str, str]:
    """Return the classes of the methods' optional arguments, by their file names."""
    methods = [JavaMethod(api, method) for method in read_methods(api)]
    files: dict[str, str] = {}
    for name in {each.options_name: None for each in methods if each.options}:
        users = [each for each in methods if each.options and each.options_name == name]
        text = emit_options(name, users[0].options, [each.name for each in users])
        files[f"{name}.java"] = client_source(api, text)
    return files


@dataclass(frozen=True)
class JavaMethod:
    """The Java methods of one operation."""

    api: Api
    method: Method
    of_handle: bool = False
    """Whether it builds a request for a `DocumentCollection`, which gives the collection itself."""

    @property
    def operation(self) -> Operation:
        """The operation in the specification."""
        return self.method.operation

    @cached_property
    def name(self) -> str:
        """Its name in Java."""
        return component_name(self.method.name, self.operation.operation_id)

    @property
    def owner(self) -> str:
        """The interface that has it."""
        return _owner(self.method.name)

    # What it takes

    @cached_property
    def _given(self) -> dict[str, Option]:
        """What the API takes, by its names."""
        return {each.name: self._option(each) for each in self.method.arguments if not self._is_own(each)}

    def _is_own(self, argument: Argument) -> bool:
        return self.of_handle and argument is self.method.collection

    def _option(self, argument: Argument) -> Option:
        if argument.type == _MODEL:
            return Option(argument.name, "String", argument.description, argument.required)
        operation_id = self.operation.operation_id
        kind = _KINDS.get((operation_id, argument.name)) or type_text(
            self.api, argument.type, f"{operation_id}.{argument.name}", is_request=True
        )
        return Option(argument.name, kind, argument.description, argument.required)

    @property
    def options(self) -> tuple[Option, ...]:
        """What its own value of options holds."""
        if self.operation.operation_id in _OVERLOADS:
            return ()
        return tuple(each for each in self._given.values() if not each.required)

    @property
    def options_name(self) -> str:
        """The class of its optional arguments."""
        return _OPTIONS.get(self.operation.operation_id, f"{self.name[0].upper()}{self.name[1:]}Options")

    @property
    def _holder(self) -> str:
        """What the parameter with its value of options is called."""
        return "settings" if self.options_name.endswith("Settings") else "arguments"

    @property
    def _call_options(self) -> str:
        return "ReadOptions" if self.method.is_read else "CallOptions"

    # Its overloads

    def overloads(self) -> Iterator[str]:
        """Each form without and with the options of the call; the last one asks, the others call it."""
        forms = list(self._forms())
        for form in forms:
            names = [each.name for each in form]
            yield self._calling(form, [*names, f"{self._call_options}.DEFAULT"], last=False)
            if form is not forms[-1]:
                passed = [each.name if each in form else self._absent(each) for each in forms[-1]]
                yield self._calling(form, [*passed, "options"], last=True)
        yield self._asking(forms[-1])
        if any(argument.type == _MODEL and argument.required for argument in self.method.arguments):
            yield from self._with_constants(forms)
        if any(each.kind == _NUMBERS for each in forms[0]):
            yield from self._with_arrays(forms)
        if self.operation.operation_id == "setSchema":
            yield from self._with_class(forms)
        if self.method.paging is not None:
            yield from self._iterators(self.method.paging, forms)

    def _with_class(self, forms: Sequence[tuple[Option, ...]]) -> Iterator[str]:
        """The same for callers who have the class of the documents, not their schema."""
        about = "The class of the documents, which `RecordSchema` describes with the client's mapper."
        for form in forms:
            given = [Option("type", "Class<?>", about, required=True) if one.wire == "schema" else one for one in form]
            passed = ["core().schemaOf(type)" if each.wire == "schema" else each.name for each in form]
            yield self._calling(given, [*passed, f"{self._call_options}.DEFAULT"], last=False)
            yield self._calling(given, [*passed, "options"], last=True)

    def _iterators(self, paging: Paging, forms: Sequence[tuple[Option, ...]]) -> Iterator[str]:
        """The lazy iterator over all pages: in its shortest form, with its optional arguments, and with all."""
        name, form = component_name(paging.iterator, self.name), forms[-1]
        result = f"ItemIterator<{type_text(self.api, paging.item, name, is_request=False)}>"
        summary = f"Iterates over all items of `#{self.name}`. Pages are fetched as needed, each within the timeout."

        def head(taken: Sequence[Option]) -> str:
            tags = [*((f"@param {each.name}", each.about) for each in taken), ("@return", "the items")]
            signature = listed(f"default {result} {name}(", [each.parameter for each in taken], ") {", "  ")
            return f"{javadoc(summary, '  ', tags=tags)}\n{signature}"

        for shorter in forms:
            passed = [each.name if each in shorter else self._absent(each) for each in form]
            call = listed(f"return {name}(", [*passed, f"{self._call_options}.DEFAULT"], ");", "    ")
            yield f"{head(shorter)}\n{call}\n  }}"
        page = str(self.operation.success.model)
        token = f"{page}::{component_name(paging.next, page)}"
        lines = [
            head([*form, Option("options", self._call_options, "The call options.", required=True)]),
            *self._request(form, "options")[0],
            assigned("var listing", f"new Listing<>(core(), request, {page}.class, {page}::items)", "    "),
            f"    listing.pagedBy({quoted(paging.parameter)}, {token}, {paging.page_size});",
            *([f"    listing.failsIfAny({page}::{paging.missing});"] if paging.missing else []),
            "    return new ItemIterator<>(listing, this::run);",
        ]
        yield "\n".join([*lines, "  }"])

    def _with_arrays(self, forms: Sequence[tuple[Option, ...]]) -> Iterator[str]:
        """The same for callers who have numbers in an array, not in a list."""
        for kind, form in product(("float[]", "double[]"), forms):
            given = [replace(each, kind=kind) if each.kind == _NUMBERS else each for each in form]
            passed = [f"RequestBuilder.numbers({each.name})" if each.kind == _NUMBERS else each.name for each in form]
            yield self._calling(given, [*passed, f"{self._call_options}.DEFAULT"], last=False)
            yield self._calling(given, [*passed, "options"], last=True)

    def _with_constants(self, forms: Sequence[tuple[Option, ...]]) -> Iterator[str]:
        """The same for callers who have the model as a constant, not as text."""
        models = {argument.name for argument in self.method.arguments if argument.type == _MODEL}
        for form in forms:
            given = [replace(each, kind=_MODEL.name) if each.wire in models else each for each in form]
            passed = [f"{each.name}.wire()" if each.wire in models else each.name for each in form]
            yield self._calling(given, [*passed, f"{self._call_options}.DEFAULT"], last=False)
            yield self._calling(given, [*passed, "options"], last=True)

    def _forms(self) -> Iterator[tuple[Option, ...]]:
        required = tuple(each for each in self._given.values() if each.required)
        shapes = _OVERLOADS.get(self.operation.operation_id)
        if shapes is not None:
            for shape in shapes:
                yield (*required, *(self._given[name] for name in shape))
            return
        # A change of nothing is no change.
        if not self.options or self.operation.method != "PATCH":
            yield required
        if self.options:
            yield (*required, Option(self._holder, self.options_name, "The optional arguments.", required=True))

    def _absent(self, option: Option) -> str:
        return f"{self.options_name}.DEFAULT" if option.wire == self._holder else option.absent

    def _calling(self, form: Sequence[Option], passed: list[str], *, last: bool) -> str:
        call = listed(f"return {self.name}(", passed, ");", "    ")
        return f"{self._about(form, last=last)}\n{self._head(form, last=last)}\n{call}\n  }}"

    def delegations(self, name: str) -> Iterator[str]:
        """The shortest form and the longest, also with call options, as methods of `Admin` that call the client's."""
        forms = list(self._forms())
        options = Option("options", self._call_options, "The call options.", required=True)
        for form in dict.fromkeys((forms[0], forms[-1], (*forms[-1], options))):
            head = listed(f"public {self._result} {name}(", [each.parameter for each in form], ") {", "  ")
            call = listed(f"return client.{self.name}(", [each.name for each in form], ");", "    ")
            yield f"{self._about(form, last=False)}\n{head}\n{call}\n  }}"

    def request_factory(self, *, takes_options: bool) -> str:
        """A static method that returns the request unsent."""
        *_, form = self._forms()
        parameters = [
            *(["String collection"] if self.method.collection else []),
            *(each.parameter for each in form),
            *([f"{self._call_options} options"] if takes_options else []),
        ]
        head = listed(f"static RequestBuilder {self.name}(", parameters, ") {", "  ")
        lines, _ = self._request(form, "options" if takes_options else f"{self._call_options}.DEFAULT")
        return "\n".join([head, *lines, "    return request;", "  }"])

    def _request(self, form: Sequence[Option], options: str) -> tuple[list[str], list[str]]:
        """The statements that build the request, and the arguments of its wrapper."""
        constant = constant_name(self.operation.operation_id, "operationId")
        lines = [assigned("var request", f"new RequestBuilder(Operation.{constant}, {options})", "    ")]
        switches = []
        for argument in self.method.arguments:
            option = self._option(argument)
            value = "collection" if self._is_own(argument) else option.sent(None if option in form else self._holder)
            if argument.place == "client" or argument is self.method.collection:
                switches.append(value)
            if argument.place != "client":
                check, declaration = _check(argument, option.name)
                lines += declaration
                lines.append(
                    listed(f"request.{_PLACES[argument.place]}(", [quoted(argument.name), value, check], ");", "    ")
                )
        if refused := _REFUSED.get(self.operation.operation_id):
            name, remedy = refused
            given = [quoted(name), f"{self._holder}.{name}()", f"RequestBuilder.unsupported({quoted(remedy)})"]
            lines.append(listed("request.member(", given, ");", "    "))
        if self.method.namespace_in_body:
            lines.append("    request.namespace();")
        return lines, switches

    def _asking(self, form: Sequence[Option]) -> str:
        lines, switches = self._request(form, "options")
        about = self._about(form, last=True, whole=True)
        body = "\n".join([*lines, self._answering(switches)])
        return f"{about}\n{self._head(form, last=True)}\n{body}\n  }}"

    def _answering(self, switches: Sequence[str]) -> str:
        if self.method.wrapper is not None:
            wrapper = component_name(self.method.wrapper, self.name)
            return running(f"Provisioning.{wrapper}(core(), request, {', '.join(switches)})", "    ")
        model = str(self.operation.success.model)
        parts = ["core()", f"{model}.class"]
        if converter := _CONVERTERS.get(self.operation.operation_id):
            parts.append(converter)
        elif self.method.result is not None:
            parts.append(f"{model}::{component_name(self.method.result.name, model)}")
        if self.method.is_paged:
            parts.append(f"{model}::cursor")
        return running(f"request.{'pages' if self.method.is_paged else 'send'}({', '.join(parts)})", "    ")

    def _head(self, form: Sequence[Option], *, last: bool) -> str:
        parameters = [each.parameter for each in form]
        if last:
            parameters.append(f"{self._call_options} options")
        return listed(f"default {self._result} {self.name}(", parameters, ") {", "  ")

    @property
    def _result(self) -> str:
        return type_text(self.api, self.method.result_type, self.name, is_request=False)

    # What it says

    def _about(self, form: Sequence[Option], *, last: bool, whole: bool = False) -> str:
        tags = [(f"@param {each.name}", each.about) for each in form]
        if last:
            tags.append(("@param options", "the call options"))
        tags.append(("@return", self._returned()))
        more = [*self._linked(self.operation.description).split("\n\n"), *self._errors()] if whole else []
        return javadoc(_third_person(self.operation.summary), "  ", more=more, tags=tags)

    def _returned(self) -> str:
        if self.method.result is not None:
            text = self.method.result.description
        else:
            text = next(
                struct.description for struct in self.api.structs if struct.name == self.operation.success.model
            )
        text = text.strip().rstrip(".")
        return text[0].lower() + text[1:]

    def _linked(self, text: str) -> str:
        """A description, with links to the methods of the operations that it names."""
        names = {
            each.operation_id: each.sdk_method or each.sdk_by_hand[0]
            for each in self.api.operations
            if each.sdk_method or each.sdk_by_hand
        }

        def link(word: re.Match[str]) -> str:
            if word[0] not in names:
                return word[0]
            name = names[word[0]]
            is_sibling = _owner(name) == self.owner and any(each.sdk_method == name for each in self.api.operations)
            return f"`{'' if is_sibling else 'ThemisClient'}#{component_name(name, word[0])}`"

        return re.sub(r"\b[a-z]+(?:[A-Z][a-z]+)+\b", link, text.strip())

    def _errors(self) -> Iterator[str]:
        """The codes of the errors that are about what was asked."""
        codes = {code for response in self.operation.responses for code in response.codes}
        told = [
            f"`ErrorCode#{constant_name(entry.code, 'code')}`"
            for entry in self.api.errors
            if entry.code in codes and entry.status in _TOLD_STATUSES and entry.code not in _UNTOLD_CODES
        ]
        if told:
            yield f"Fails with {', '.join(told)}, or an error common to all calls."


def _owner(method: str) -> str:
    return "OperationCalls" if _CLIENT_ONLY.fullmatch(method) else "AdminCalls"


def _check(argument: Argument, name: str) -> tuple[str, list[str]]:
    """The expression that checks an argument, and the statement that must stand before it, if any."""
    if argument.type == _MODEL:
        return "RequestBuilder.MODEL", []
    pattern = argument.type.constraints.pattern if isinstance(argument.type, Scalar) else None
    if pattern is None:
        return "null", []
    if pattern == _NAME_PATTERN:
        return "RequestBuilder.NAME", []
    parts = [quoted(pattern.removeprefix("^").removesuffix("$")), quoted(rule_of(pattern))]
    statement = listed(f"var {name}Form = RequestBuilder.pattern(", parts, ");", "    ")
    if "\n" in statement:
        # As the formatter has it: a line that is too long is first broken after the equals sign.
        statement = f"    var {name}Form =\n" + listed("RequestBuilder.pattern(", parts, ");", "        ")
    return f"{name}Form", [statement]


def _third_person(summary: str) -> str:
    """`List the nodes.` as comments in Java have it: `Lists the nodes.`"""
    verb, _, rest = summary.partition(" ")
    return f"{verb}{'es' if verb.endswith(('s', 'x', 'ch', 'sh')) else 's'} {rest}"


def client_source(api: Api, text: str, package: str = _CLIENT, classes: Iterable[str] = ()) -> str:
    """A source with what it needs imported; `classes` are those of the client's package that it may use."""
    models = [*(struct.name for struct in api.structs), *(alias.name for alias in api.aliases)]
    known = {
        "RequestBuilder": f"{_CLIENT}.core.RequestBuilder",
        **{name: f"{_CLIENT}.core.{name}" for name in ("Core", "Listing", "PointsFlows", "Provisioning", "Step")},
        "Consumer": "java.util.function.Consumer",
        "Supplier": "java.util.function.Supplier",
        "Duration": "java.time.Duration",
        "Instant": "java.time.Instant",
        "Collections": "java.util.Collections",
        "LinkedHashMap": "java.util.LinkedHashMap",
        "List": "java.util.List",
        "JsonNode": "com.fasterxml.jackson.databind.JsonNode",
        "JsonNodeFactory": "com.fasterxml.jackson.databind.node.JsonNodeFactory",
        "Map": "java.util.Map",
        "Nullable": "org.jspecify.annotations.Nullable",
        "ObjectNode": "com.fasterxml.jackson.databind.node.ObjectNode",
        **{name: f"{_CLIENT}.generated.{name}" for name in ("ErrorCode", "Operation", *models)},
        **{name: f"{_CLIENT}.{name}" for name in classes},
    }
    # In a comment only what is linked to is meant.
    code = re.sub(r"^ *(?:/\*)?\*.*$", lambda line: " ".join(re.findall(r"@link (\w+)#", line[0])), text, flags=re.M)
    words = set(re.findall(r"\w+", code)) - set(re.findall(r"class (\w+)", code))
    imports = [path for name, path in known.items() if name in words and path != f"{package}.{name}"]
    return f"{file_head(imports, package)}\n\n{text}\n"
