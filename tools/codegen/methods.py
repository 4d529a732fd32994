"""Describes the fully generated SDK methods: their arguments and where each goes in the request.

Each language's emitter renders them in its own style. Arguments are in signature order: required ones (path parameters,
then body properties), then optional ones.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final, Literal, TypeAlias

from tools.codegen.ir import Api, Array, Field, Named, Operation, Parameter, Scalar, Struct, Type
from tools.codegen.source import SpecError

__all__ = ["RETURNED_FORMS", "Argument", "Method", "Paging", "Place", "read_methods"]

Place: TypeAlias = Literal["path", "query", "body", "options", "client"]
"""Where an argument goes. `options` is a member of the body's member of that name: callers give its members.
`client` goes nowhere: it is a switch for the method's `wrapper`.
"""

# What every SDK does by itself, for all methods alike.
_FRESHNESS: Final = frozenset({"consistency", "max_lag_ms"})
_NAMESPACE: Final = "namespace"
_PAGING: Final = frozenset({"limit", "cursor"})
# The query parameter that asks for a page, and the member of the answer that gives its next value.
_PAGE_TOKENS: Final = {"cursor": "cursor", "page": "next_page"}
_PAGE_SIZE: Final = 1000
_HEADERS: Final = frozenset({"X-Request-Id", "Themis-Act-As", "Themis-Session", "Idempotency-Key"})
# What SDKs do around an operation: the function that does it, its switch, what that means, and its default.
_WRAPPERS: Final = {
    "createCollection": (
        "or_existing",
        "exist_ok",
        "Whether creating a collection that exists with this model returns it as it is, instead of failing.",
        False,
    ),
    "createIndex": (
        "until_ready",
        "wait",
        "Whether to return only when the index is ready, and fail if its build fails; by default only for a unique "
        "index. If the call's timeout passes first, the build goes on.",
        None,
    ),
    "setPlacement": (
        "until_converted",
        "wait",
        "Whether to return only when the conversion is done, and fail with conversion_conflict if it fails or is "
        "canceled. If the call's timeout passes first, the conversion goes on.",
        False,
    ),
}
RETURNED_FORMS: Final[dict[tuple[str, str], Type]] = {
    ("setSchema", "foreign_keys"): Named("ForeignKey"),
    ("createGraph", "edge_definitions"): Named("GraphEdges"),
    ("setPlacement", "placement"): Scalar("string"),
}
"""Arguments that also accept what a getter returns: the type of that value, or of its items."""
_BY_HAND_IN_HANDLES: Final = frozenset({"countCollection"})
# Query parameters that only the SDKs' own code sends.
_INTERNAL: Final = frozenset({("nextValue", "collection"), ("setRole", "check_attributes")})
_COLLECTION_ARGUMENT: Final = {"createCollection": "name", "graphTraverse": "edge_type", "graphPaths": "edge_type"}


@dataclass(frozen=True, slots=True)
class Argument:
    """What a caller gives. `name` is the API's, in snake_case. One that is not `required` is left out where absent."""

    name: str
    type: Type
    required: bool
    place: Place
    description: str
    default: str | int | bool | None = None


@dataclass(frozen=True, slots=True)
class Paging:
    """The lazy iterator over all pages of a listing.

    It is called `iterator`, takes `arguments`, and yields the `items` of each page, which are of the type `item`. It
    asks for `limit=page_size`, and sends the member `next` of a page as the query parameter `parameter`, until a page
    lacks it. `missing` is the member that lists the nodes whose items a page lacks: the iterator fails if there is one.
    """

    iterator: str
    arguments: tuple[Argument, ...]
    item: Type
    page_size: int
    parameter: str
    next: str
    missing: str | None


@dataclass(frozen=True, slots=True)
class Method:
    """A method for one operation.

    `arguments`: all but those that many methods have alike, which the flags stand for. `in_namespace`: it takes a
    `namespace`, by default the client's; `namespace_in_body` says that this goes into the body, not the path.
    `is_read`: it takes `consistency` and `max_lag_ms`, by default the client's. `is_keyed`: it takes an idempotency
    key. `is_paged`: it asks for all pages. `paging`: its iterator, if the operation answers in pages.
    `result` is the member of the answer that it returns, None for the whole answer (the operation's model).
    """

    name: str
    operation: Operation
    arguments: tuple[Argument, ...]
    in_namespace: bool
    namespace_in_body: bool
    is_read: bool
    is_keyed: bool
    is_paged: bool
    result: Field | None
    paging: Paging | None

    @property
    def is_write(self) -> bool:
        """Whether its answer has the id of a write in the history, so that it takes `on_write`."""
        return any(header.name == "Themis-Write-Id" for header in self.operation.success.headers)

    @property
    def wrapper(self) -> str | None:
        """The function of the SDK that takes the request, the collection's name, if any, and the `client` switch."""
        return _WRAPPERS.get(self.operation.operation_id, (None,))[0]

    @property
    def collection(self) -> Argument | None:
        """The argument that names its one collection, if handles have the method: they give that themselves."""
        operation_id = self.operation.operation_id
        if not self.in_namespace or operation_id in _BY_HAND_IN_HANDLES:
            return None
        name = _COLLECTION_ARGUMENT.get(operation_id, "collection")
        return next((argument for argument in self.arguments if argument.name == name), None)

    @property
    def result_type(self) -> Type:
        """The type of what it returns."""
        return Named(str(self.operation.success.model)) if self.result is None else self.result.type


def read_methods(api: Api) -> tuple[Method, ...]:
    """The methods of an API, in the order of its operations; raises `SpecError` for what cannot be generated."""
    structs = {struct.name: struct for struct in api.structs}
    return tuple(_method(operation, structs) for operation in api.operations if operation.sdk_method is not None)


def _method(operation: Operation, structs: dict[str, Struct]) -> Method:
    query = {parameter.name for parameter in operation.parameters_in("query")}
    headers = {parameter.name for parameter in operation.parameters_in("header")}
    if strange := sorted(headers - _HEADERS):
        raise SpecError(f"{operation.operation_id}: a generated method has no place for the header {strange[0]}")
    answer = structs.get(operation.success.model or "")
    if answer is None:
        raise SpecError(f"{operation.operation_id}: a generated method needs a JSON answer with members")
    arguments = [*_from_path(operation), *_from_body(operation, structs), *_from_query(operation)]
    if operation.operation_id in _WRAPPERS:
        _, switch, meaning, default = _WRAPPERS[operation.operation_id]
        arguments.append(Argument(switch, Scalar("boolean"), False, "client", meaning, default=default))
    names = [argument.name for argument in arguments]
    if twice := sorted({name for name in names if names.count(name) > 1}):
        raise SpecError(f"{operation.operation_id}: two arguments of {operation.sdk_method} are called {twice[0]}")
    result = next((field for field in answer.fields if field.name == operation.sdk_result), None)
    if operation.sdk_result is not None and result is None:
        raise SpecError(f"{operation.operation_id}: its answer has no member {operation.sdk_result}")
    is_paged = query >= _PAGING
    if is_paged and not (result is not None and isinstance(result.type, Array)):
        raise SpecError(f"{operation.operation_id}: of a listing in pages, x-themis-sdk names the list as its result")
    # Sorting is stable: what must be given keeps its order, and so does the rest.
    arguments.sort(key=lambda argument: not argument.required)
    return Method(
        name=str(operation.sdk_method),
        operation=operation,
        arguments=tuple(arguments),
        in_namespace=_in_namespace(operation) or _says_namespace(operation, structs),
        namespace_in_body=_says_namespace(operation, structs),
        is_read=query >= _FRESHNESS,
        is_keyed="Idempotency-Key" in headers,
        is_paged=is_paged,
        result=result,
        paging=_paging(operation, answer, arguments),
    )


def _paging(operation: Operation, answer: Struct, arguments: list[Argument]) -> Paging | None:
    query = {parameter.name: parameter for parameter in operation.parameters_in("query")}
    parameter = next((name for name in _PAGE_TOKENS if name in query), None)
    if parameter is None or "limit" not in query:
        return None
    members = {field.name: field.type for field in answer.fields}
    items = members.get("items")
    if not isinstance(items, Array) or _PAGE_TOKENS[parameter] not in members:
        raise SpecError(f"{operation.operation_id}: a page needs the members items and {_PAGE_TOKENS[parameter]}")
    return Paging(
        iterator=f"iterate_{str(operation.sdk_method).removeprefix('list_')}",
        arguments=tuple(argument for argument in arguments if argument.name not in ("limit", parameter)),
        item=items.item,
        page_size=min(query["limit"].constraints.maximum or _PAGE_SIZE, _PAGE_SIZE),
        parameter=parameter,
        next=_PAGE_TOKENS[parameter],
        missing="missing" if "missing" in members else None,
    )


def _in_namespace(operation: Operation) -> bool:
    """Whether it is about something in a namespace, and not about the namespace itself."""
    return "{namespace}/" in operation.path and "{namespace}/placement" not in operation.path


def _says_namespace(operation: Operation, structs: dict[str, Struct]) -> bool:
    """Whether its body says in which namespace to look."""
    body = structs.get(operation.body.model or "") if operation.body is not None else None
    return body is not None and any(field.name == _NAMESPACE for field in body.fields)


def _from_path(operation: Operation) -> Iterator[Argument]:
    for parameter in operation.parameters_in("path"):
        if parameter.name != _NAMESPACE or not _in_namespace(operation):
            yield _argument(parameter, "path")


def _from_query(operation: Operation) -> Iterator[Argument]:
    parameters = operation.parameters_in("query")
    has_cursor = any(parameter.name == "cursor" for parameter in parameters)
    for parameter in parameters:
        if (operation.operation_id, parameter.name) in _INTERNAL:
            continue
        if parameter.name not in (_FRESHNESS | _PAGING if has_cursor else _FRESHNESS):
            yield _argument(parameter, "query")


def _argument(parameter: Parameter, place: Place) -> Argument:
    kind = Scalar(parameter.type, parameter.constraints)
    return Argument(parameter.name, kind, parameter.required, place, parameter.description, parameter.default)


def _from_body(operation: Operation, structs: dict[str, Struct]) -> Iterator[Argument]:
    if operation.body is None:
        return
    body = structs.get(operation.body.model or "")
    if body is None:
        raise SpecError(f"{operation.operation_id}: a generated method needs a body with members")
    for field in body.fields:
        if field.name == _NAMESPACE:
            continue
        options = structs.get(field.type.name) if isinstance(field.type, Named) and field.name == "options" else None
        if options is None:
            yield _member(operation, field, "body")
        else:
            yield from (_member(operation, option, "options") for option in options.fields)


def _member(operation: Operation, field: Field, place: Place) -> Argument:
    if field.nullable:
        raise SpecError(f"{operation.operation_id}: null and absent would be one for a caller who gives {field.name}")
    return Argument(field.name, field.type, field.required, place, field.description)
