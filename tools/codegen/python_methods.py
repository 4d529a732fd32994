"""Emits `methods.py`: a typed, documented method for each operation that SDKs need not write themselves.

What happens between its arguments and its result is `_flows/calls.py`; `python_twins` makes the async twin.
"""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Final

from themis.errors import api_error
from tools.codegen.ir import Api, Array, ErrorCodeInfo, Named, Operation, Scalar
from tools.codegen.methods import RETURNED_FORMS, Argument, Method, Paging, read_methods
from tools.codegen.python_models import attribute_name, type_text
from tools.codegen.python_text import LINE_LENGTH, docstring, format_python, literal, python_pattern

__all__ = ["emit_methods"]

# By position though they may be left out: programs rely on it, or they are what nearly every call says.
_POSITIONAL: Final = frozenset(
    {
        ("adminTransferLeader", "target"),
        ("adminReplaceReplica", "target"),
        ("graphTraverse", "max_depth"),
        ("graphTraverse", "edge_type"),
        ("vectorSearch", "k"),
        ("vectorSearch", "filter"),
    }
)
# The namespace may stand before the collection, as in `append_points`.
_NAMESPACE_FIRST: Final = frozenset({"queryPoints"})
# What JSON has no exact numbers for is converted by a function of the SDK.
_CONVERTERS: Final = {"queryPoints": "decode_series"}
# Classes of a program say it as well.
_SHAPES: Final = frozenset({("setSchema", "schema")})
# Their values are compared with those of documents, so they are written like them.
_LIKE_DOCUMENTS: Final = frozenset({"filter", "params"})
# As 0.1 had it: false instead of None.
_FALSE: Final = frozenset({("adminReplaceReplica", "force")})
# What a path leads to is given by its `name`; this one leads a step further.
_NAMED: Final = frozenset({("countCollection", "collection")})
_CALLED: Final = {
    ("graphTraverse", "start"): "start_node",
    ("downsamplePoints", "from"): "start",
    ("downsamplePoints", "to"): "end",
    ("queryPoints", "from"): "start",
    ("queryPoints", "to"): "end",
    ("vectorSearch", "k"): "top_k",
    ("vectorSearch", "filter"): "metadata_filter",
}
# Required arguments that a release took under another keyword.
_ALIASES: Final = {("removeUser", "user"): "name"}

_NOT_ADMINISTRATIVE: Final = re.compile(
    r"admin_\w+|next_value|count_collection|graph_(traverse|paths)|(vector_)?search|query_(points|language)"
    r"|log_(in|out)\w*"
)
"""What `db.admin` does not inherit. It binds the methods with the prefix under shorter names."""
# The API also has a value that only deployed SDKs send.
_ARRAY_MATCHINGS: Final = ("elements", "whole")

# What a caller can do something about: it is not there, it is there already, somebody else was faster.
_TOLD_STATUSES: Final = frozenset({404, 409, 410, 412})
_UNTOLD_CODES: Final = frozenset({"route_not_found", "metadata_conflict", "topology_conflict"})

_NAME_PATTERN: Final = "^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$"
_INDENT: Final = 8


def emit_methods(api: Api) -> str:
    """Return the text of `methods.py`."""
    return _Emitter(api).module()


@dataclass(frozen=True, slots=True)
class _Emitter:
    api: Api

    def module(self) -> str:
        administrative: list[str] = []
        others: list[str] = []
        for method in read_methods(self.api):
            group = others if _NOT_ADMINISTRATIVE.fullmatch(method.name) else administrative
            group.append(textwrap.indent(self.method(method), "    "))
            if method.paging is not None:
                group.append(textwrap.indent(self.iterator(method, method.paging), "    "))
        body = "\n\n".join(
            [
                'class AdminMethods(Methods):\n    """The operations that `db.admin` has under the same names."""',
                *administrative,
                'class OperationMethods(AdminMethods):\n    """All operations."""',
                *others,
            ]
        )
        code = re.sub(r'""".*?"""', "", body, flags=re.DOTALL)
        names = [*(alias.name for alias in self.api.aliases), *(struct.name for struct in self.api.structs)]
        models = sorted(name for name in names if re.search(rf"\b{name}\b", code))
        parts = [
            docstring(
                "What `ThemisClient` does that is one operation each.",
                "Generated from spec/ by `python -m tools.codegen`: do not edit.",
            ),
            "from __future__ import annotations",
            f"from themis._generated.models import {', '.join(models)}\n{_imports(code)}",
            '__all__ = ["AdminMethods", "OperationMethods"]',
            body,
        ]
        return format_python("\n\n".join(parts), "methods.py")

    def method(self, method: Method) -> str:
        returned = type_text(self.api, method.result_type, is_request=False)
        about = textwrap.indent(self._about(method), "    ")
        body = self._body(method)
        for argument, alias in _aliases(method).items():
            body = f"    {argument} = resolve_alias({argument}={argument}, {alias}={alias})\n{body}"
        if method.operation.operation_id in _NAMESPACE_FIRST:
            body = f"    namespace, collection = resolve_collection_arguments(names, namespace, collection)\n{body}"
        return f"def {method.name}({self._signature(method)}) -> {returned}:\n{about}\n{body}"

    def iterator(self, listing: Method, paging: Paging) -> str:
        method = replace(listing, arguments=paging.arguments)
        item = type_text(self.api, paging.item, is_request=False)
        arguments = self._call_arguments(method, f"'limit': {paging.page_size}", f"{paging.parameter!r}: at")
        about = f"Iterate over the items of `{method.name}`, which are fetched as they are taken."
        return (
            f"def {paging.iterator}({self._signature(method)}) -> Iterator[{item}]:\n"
            f'    """{about}\n\n    `timeout` applies to each page.\n    """\n'
            f"    return iterate_pages(self._run, lambda at: call_operation({arguments}), {paging.next!r})"
        )

    # The signature

    def _signature(self, method: Method) -> str:
        operation_id = method.operation.operation_id
        by_position, by_name = [], []
        for argument in method.arguments:
            kind = "Urn | str" if _is_urn(argument) else type_text(self.api, argument.type, is_request=True)
            if (operation_id, argument.name) in _SHAPES:
                kind = "Shape"
            elif argument.name == "array_matching":
                kind = f"Literal{list(_ARRAY_MATCHINGS)!r}"
            elif returned := RETURNED_FORMS.get((operation_id, argument.name)):
                other = type_text(self.api, returned, is_request=False)
                is_list = isinstance(argument.type, Array)
                kind = f"Sequence{kind.removeprefix('list')[:-1]} | {other}]" if is_list else f"{kind} | {other}"
            elif isinstance(argument.type, Array) and isinstance(argument.type.item, Scalar):
                kind += " | Array"
            text = f"{_name(method, argument)}: {kind}"
            if alias := _aliases(method).get(argument.name):
                by_position.append(f"{text} | None = None")
                by_name.append(f"{alias}: {kind} | None = None")
            elif argument.required:
                by_position.append(text)
            elif (operation_id, argument.name) in _POSITIONAL:
                by_position.append(f"{text} | None = None")
            elif argument.default is not None or (operation_id, argument.name) in _FALSE:
                by_name.append(f"{text} = {literal(False if argument.default is None else argument.default)}")
            else:
                by_name.append(f"{text} | None = None")
        if method.in_namespace:
            by_name.append("namespace: str | None = None")
        first = [*by_position, "*"]
        if operation_id in _NAMESPACE_FIRST:
            first = ["*names: str", "collection: str | None = None", *by_position[1:]]
        return ", ".join(["self", *first, *by_name, *_common(method)])

    # What it does

    def _call_arguments(self, method: Method, *paging: str) -> str:
        operation, model = method.operation, method.operation.success.model
        arguments = ["self._core", repr(operation.operation_id), str(model), "timeout"]
        path = [f"{name!r}: {value}" for name, value in self._path(method)]
        query = [f"{each.name!r}: {self._value(method, each)}" for each in method.arguments if each.place == "query"]
        if path:
            arguments.append(f"path={{{', '.join(path)}}}")
        if query := [*query, *paging]:
            arguments.append(f"query={{{', '.join(query)}}}")
        if operation.body is not None and operation.body.model is not None:
            arguments.append(f"body={self._request(method, operation.body.model)}")
        if method.is_read:
            arguments.append("read=read_options(self._core, consistency, max_lag_ms)")
        if method.is_keyed:
            arguments.append("key=idempotency_key")
        if method.is_write:
            arguments.append("on_write=on_write")
        return ", ".join(arguments)

    def _body(self, method: Method) -> str:
        flow = f"{'fetch_all_pages' if method.is_paged else 'call_operation'}({self._call_arguments(method)})"
        if method.wrapper is not None:
            given = [
                _name(method, each) for each in method.arguments if each is method.collection or each.place == "client"
            ]
            given += ["namespace"] if method.in_namespace else []
            flow = f"{method.wrapper}(self._core, {flow}, {', '.join(given)}, timeout)"
        flow = f"self._run({flow})"
        if method.result is None or method.is_paged:
            return f"    return {flow}"
        result = f"answer.{method.result.name}"
        if converter := _CONVERTERS.get(method.operation.operation_id):
            result = f"{converter}({result})"
        return f"    answer = {flow}\n    return {result}"

    def _path(self, method: Method) -> Iterator[tuple[str, str]]:
        if method.in_namespace and not method.namespace_in_body:
            yield "namespace", "namespace_of(self._core, namespace)"
        for argument in method.arguments:
            if argument.place == "path":
                yield argument.name, self._value(method, argument)

    def _request(self, method: Method, model: str) -> str:
        members = [
            f"{attribute_name(each.name)}={self._value(method, each)}"
            for each in method.arguments
            if each.place == "body"
        ]
        options = [f"{each.name}={self._value(method, each)}" for each in method.arguments if each.place == "options"]
        if method.namespace_in_body:
            members.append("namespace=namespace_of(self._core, namespace)")
        if options:
            struct = next(struct for struct in self.api.structs if struct.name == model)
            kind = next(field.type for field in struct.fields if field.name == "options")
            assert isinstance(kind, Named)
            members.append(f"options={kind.name}({', '.join(options)})")
        return f"{model}({', '.join(members)})"

    def _value(self, method: Method, argument: Argument) -> str:
        """An argument on its way: checked, where a wrong one would lead elsewhere or nowhere."""
        name = _name(method, argument)
        if argument.default is False or (method.operation.operation_id, argument.name) in _FALSE:
            return f"{name} or None"
        if (method.operation.operation_id, argument.name) in _SHAPES:
            return f"to_json_schema({name})"
        if (method.operation.operation_id, argument.name) in RETURNED_FORMS:
            return f'cast("Any", {self._check(name, argument)})'  # the server accepts both forms
        check = self._check(name, argument)
        return check if argument.required or check == name else f"None if {name} is None else {check}"

    def _check(self, name: str, argument: Argument) -> str:
        if _is_urn(argument):
            return f"as_urn({name})"
        if argument.name == "array_matching":
            return f"check_choice({name}, {name!r}, {_ARRAY_MATCHINGS!r})"
        if argument.name in _LIKE_DOCUMENTS:
            return f"encode_{'filter' if argument.name == 'filter' else 'values'}({name}, {name!r})"
        if isinstance(argument.type, Array) and isinstance(argument.type.item, Scalar):
            return f"as_builtin({name})"
        kind = argument.type
        if isinstance(kind, Named):
            aliases = (alias.type for alias in self.api.aliases if alias.name == kind.name)
            kind = next(aliases, kind)
        if not isinstance(kind, Scalar):
            return name
        if kind.constraints.enum is not None:
            return f"check_choice({name}, {name!r}, {kind.constraints.enum!r})"
        pattern = kind.constraints.pattern
        if pattern is None:
            return name
        if pattern == _NAME_PATTERN:
            return f"check_name({name}, {name!r})"
        return f"check_text({name}, {name!r}, {literal(python_pattern(pattern))})"

    # What it says

    def _about(self, method: Method) -> str:
        operation = method.operation
        parts = _filled(operation.summary)
        for paragraph in self._in_python(operation.description).split("\n\n"):
            parts += ["", *_filled(paragraph)]
        arguments = [(_name(method, each), each.description) for each in method.arguments]
        arguments += [(alias, f"An alias of `{name}`.") for name, alias in _aliases(method).items()]
        if operation.operation_id in _NAMESPACE_FIRST:
            arguments.insert(0, ("*names", "The collection, or its namespace and the collection."))
        if arguments:
            parts += ["", "Args:", *_listed(arguments)]
        if errors := list(self._errors(operation)):
            parts += ["", "Raises:", *_listed(errors)]
        text = "\n".join(parts).replace("\\", "\\\\")
        return f'"""{text}\n"""'

    def _in_python(self, text: str) -> str:
        """A description, where it names other operations, with the methods for them."""
        names = {
            operation.operation_id: operation.sdk_method or operation.sdk_by_hand[0]
            for operation in self.api.operations
            if operation.sdk_method or operation.sdk_by_hand
        }
        return re.sub(
            r"\b[a-z]+(?:[A-Z][a-z]+)+\b", lambda word: f"`{names[word[0]]}`" if word[0] in names else word[0], text
        )

    def _errors(self, operation: Operation) -> Iterator[tuple[str, str]]:
        """The classes of the errors that are about what was asked, with what each says."""
        codes = [code for response in operation.responses for code in response.codes]
        told: dict[str, list[str]] = {}
        for entry in (entry for entry in self.api.errors if entry.code in codes):
            if entry.status in _TOLD_STATUSES and entry.code not in _UNTOLD_CODES:
                told.setdefault(_error_class(entry), []).append(entry.meaning)
        yield from ((name, " ".join(meanings)) for name, meanings in told.items())


_IMPORTS: Final = {
    "collections.abc": ("Iterator", "Sequence"),
    "typing": ("Any", "Literal", "cast"),
    "themis._base.write_info": ("OnWrite",),
    "themis._flows.listing": ("iterate_pages",),
    "themis._codec.arrays": ("Array", "as_builtin"),
    "themis._flows.calls": ("call_operation", "fetch_all_pages"),
    "themis._flows.keys": ("as_urn",),
    "themis._api.methods": ("Methods",),
    "themis._core.options": ("Consistency", "IdempotencyKey", "check_choice", "check_name", "check_text"),
    "themis._flows.points": ("resolve_collection_arguments", "decode_series"),
    "themis._flows.provisioning": ("or_existing", "until_converted", "until_ready"),
    "themis._codec.schemas": ("Shape", "to_json_schema"),
    "themis._flows.arguments": ("encode_filter", "encode_values", "namespace_of", "read_options", "resolve_alias"),
    "themis.urn": ("Urn",),
}


def _common(method: Method) -> list[str]:
    """The parameters that many methods have alike, and that stand last."""
    reads = ["consistency: Consistency | None = None", "max_lag_ms: int | None = None"] if method.is_read else []
    keyed = ["idempotency_key: IdempotencyKey = None"] if method.is_keyed else []
    return [*reads, *keyed, "timeout: float | None = None", *(["on_write: OnWrite = None"] if method.is_write else [])]


def _imports(text: str) -> str:
    """Imports of what the methods need, which depends on the operations there are."""
    lines = ["import datetime"] if "datetime." in text else []
    for module, names in _IMPORTS.items():
        if used := [name for name in names if re.search(rf"\b{name}\b", text)]:
            lines.append(f"from {module} import {', '.join(used)}")
    return "\n".join(lines)


def _name(method: Method, argument: Argument) -> str:
    """What a path leads to is called `name`, if it has one."""
    operation = method.operation
    has_one = isinstance(argument.type, Scalar) and argument.type.constraints.pattern == _NAME_PATTERN
    leads_to_it = operation.path.endswith(f"{{{argument.name}}}") and has_one and not argument.name.endswith("_id")
    if leads_to_it or (operation.operation_id, argument.name) in _NAMED:
        return "name"
    return _CALLED.get((operation.operation_id, argument.name), argument.name)


def _aliases(method: Method) -> dict[str, str]:
    return {name: alias for (operation, name), alias in _ALIASES.items() if operation == method.operation.operation_id}


def _is_urn(argument: Argument) -> bool:
    return argument.place == "path" and argument.name == "urn"


def _error_class(entry: ErrorCodeInfo) -> str:
    return type(api_error(entry.status, {"code": entry.code}, attempts=0, request_id="")).__name__


def _filled(text: str, indent: str = "", rest: str = "") -> list[str]:
    width = LINE_LENGTH - _INDENT
    return textwrap.wrap(
        text, width, initial_indent=indent, subsequent_indent=rest, break_long_words=False, break_on_hyphens=False
    )


def _listed(entries: list[tuple[str, str]]) -> Iterator[str]:
    for name, text in entries:
        yield from _filled(f"{name}: {text}", "    ", "        ")
