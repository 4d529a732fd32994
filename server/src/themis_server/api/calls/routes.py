"""The router: maps paths to the operations of the spec, and each operation to its handler.

The server refuses to start if a handler is missing or has no operation.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from typing import Final, NamedTuple

from themis_server._generated.errors import ErrorCode
from themis_server._generated.operations import OPERATIONS, Operation
from themis_server.api.calls.acting_header import HEADER, PATH_PREFIX
from themis_server.api.calls.call import Call, QueryValue
from themis_server.api.messages.response import Response
from themis_server.errors import ThemisServerError
from themis_server.observability.instruments import Instruments, OperationMetrics

Handler = Callable[[Call], Awaitable[Response]]

_ALIASES: Final = {"queryAql": "/api/query/aql"}
"""Second paths, by operation. Access checks, quotas and metrics follow the operation, so they cover both."""


class BindingError(Exception):
    """The handlers do not match the operations of the spec."""


class Route(NamedTuple):
    """An operation with its handler and metrics."""

    operation: Operation
    handler: Handler
    metrics: OperationMetrics
    defaults: dict[str, QueryValue]
    """The query parameters of a request that gives none."""


class _Node:
    __slots__ = ("literal", "parameter", "routes")

    def __init__(self) -> None:
        self.literal: dict[str, _Node] = {}
        self.parameter: _Node | None = None
        self.routes: dict[str, Route] = {}


class Routes:
    """A tree of path segments. A path parameter matches exactly one segment, so an encoded slash never splits one."""

    def __init__(self, handlers: Mapping[str, Handler], instruments: Instruments) -> None:
        declared = {operation.operation_id for operation in OPERATIONS}
        if missing := declared - handlers.keys():
            raise BindingError(f"operations of the spec without a handler: {', '.join(sorted(missing))}")
        if surplus := handlers.keys() - declared:
            raise BindingError(f"handlers without an operation in the spec: {', '.join(sorted(surplus))}")
        self._root = _Node()
        self._without_parameters: dict[tuple[str, str], Route] = {}
        for operation in OPERATIONS:
            metrics = instruments.operation(operation.operation_id)
            defaults = {param.name: param.default for param in operation.query_params if param.default is not None}
            route = Route(operation, handlers[operation.operation_id], metrics, defaults)
            self._add(operation.path, route)
            if alias := _ALIASES.get(operation.operation_id):
                self._add(alias, route)

    def _add(self, path: str, route: Route) -> None:
        node, method = self._root, route.operation.method
        for segment in path.strip("/").split("/"):
            if segment.startswith("{"):
                node.parameter = node.parameter or _Node()
                node = node.parameter
            else:
                node = node.literal.setdefault(segment, _Node())
        node.routes[method] = route
        if not route.operation.path_params:
            self._without_parameters[method, path] = route
        if method == "GET":  # HEAD defaults to GET without the body
            node.routes.setdefault("HEAD", route)

    def find(self, method: str, path: str) -> tuple[Route, list[str]]:
        """Return the route of a request and its undecoded path parameters; raises `ThemisServerError`."""
        if (route := self._without_parameters.get((method, path))) is not None:
            return route, []
        node = self._root
        parameters: list[str] = []
        for segment in path.split("/")[1:]:
            below = node.literal.get(segment)
            if below is None:
                below = node.parameter
                if below is None:
                    if path.startswith(PATH_PREFIX + "/"):
                        detail = f"a path under {PATH_PREFIX} needs the header {HEADER}; a proxy may have dropped it"
                        raise ThemisServerError(ErrorCode.ROUTE_NOT_FOUND, detail)
                    raise ThemisServerError(ErrorCode.ROUTE_NOT_FOUND, "no operation has this path")
                parameters.append(segment)
            node = below
        route = node.routes.get(method)
        if route is None:
            if not node.routes:
                raise ThemisServerError(ErrorCode.ROUTE_NOT_FOUND, "no operation has this path")
            allowed = sorted(node.routes)
            raise ThemisServerError(
                ErrorCode.METHOD_NOT_ALLOWED,
                f"this path takes {', '.join(allowed)}, not {method[:32]}",
                allowed=allowed,
            )
        return route, parameters

    def methods(self, path: str) -> list[str]:
        """Return the methods a path takes; empty if there is no such path."""
        try:
            self.find("", path)
        except ThemisServerError as error:
            allowed = error.fields.get("allowed", [])
            assert isinstance(allowed, list)
            return allowed
        return []
