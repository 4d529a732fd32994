"""Emits the operation tables: a full one for the server, and reduced ones for the SDK and the conformance suite."""

from __future__ import annotations

from tools.codegen.ir import Api, Operation, Parameter
from tools.codegen.python_text import docstring, format_python, literal, python_pattern

__all__ = ["emit_client_operations", "emit_operations", "emit_requests"]

_TYPES = '''
@dataclass(frozen=True, slots=True)
class Param:
    """A path, query or header parameter. `pattern` is anchored; `default` is None where there is none."""

    name: str
    type: Literal["string", "integer", "boolean"]
    required: bool = False
    default: str | int | bool | None = None
    minimum: int | None = None
    maximum: int | None = None
    min_length: int | None = None
    max_length: int | None = None
    enum: tuple[str, ...] | None = None
    pattern: str | None = None


@dataclass(frozen=True, slots=True)
class Operation:
    """One operation: what the server has to know about it, besides the models.

    `routing`: `urn` goes to the leader of the shard of the URN (of each item's URN in a batch), `any` to any node,
    `all` is gathered from all shards by whichever node is asked, `leader` changes metadata and is forwarded by
    whichever node is asked. `idempotent`: it may be repeated without an Idempotency-Key. `access` is the role that it
    takes, and whether that is held in the `namespace` or in the `cluster`.
    """

    operation_id: str
    method: str
    path: str
    path_params: tuple[Param, ...]
    query_params: tuple[Param, ...]
    request_media_types: tuple[str, ...]
    routing: Literal["urn", "any", "all", "leader"]
    idempotent: bool
    body_limit: Literal["entity", "batch", "transaction", "query", "small"]
    access: tuple[str, str | None]
'''

_CLIENT_TYPES = '''
@dataclass(frozen=True, slots=True)
class Operation:
    """What the SDK needs to send an operation. `idempotent`: it may be repeated without an Idempotency-Key."""

    operation_id: str
    method: str
    path: str
    routing: Literal["urn", "any", "all", "leader"]
    idempotent: bool
'''


def emit_client_operations(api: Api) -> str:
    """Return the text of the SDK's `operations.py`."""
    entries = "".join(
        f"Operation{(each.operation_id, each.method, each.path, each.routing, each.idempotent)!r},\n"
        for each in api.operations
    )
    parts = [
        docstring("The operations, as spec/openapi.yaml declares them. Generated: do not edit."),
        "from __future__ import annotations",
        "from dataclasses import dataclass\nfrom typing import Final, Literal",
        "__all__ = ['OPERATIONS', 'Operation']",
        _CLIENT_TYPES,
        f"OPERATIONS: Final[tuple[Operation, ...]] = (\n{entries})",
    ]
    return format_python("\n\n".join(parts), "operations.py")


def emit_operations(api: Api) -> str:
    """Return the text of the server's `operations.py`."""
    entries = "\n".join(_operation(operation) for operation in api.operations)
    parts = [
        docstring("The operations, as spec/openapi.yaml declares them. Generated: do not edit."),
        "from __future__ import annotations",
        "from dataclasses import dataclass\nfrom typing import Final, Literal",
        "__all__ = ['API_VERSION', 'OPERATIONS', 'Operation', 'Param']",
        f'API_VERSION: Final = "{".".join(api.version.split(".")[:2])}"',
        _TYPES,
        f"OPERATIONS: Final[tuple[Operation, ...]] = (\n{entries}\n)",
    ]
    return format_python("\n\n".join(parts), "operations.py")


def emit_requests(api: Api) -> str:
    """Return the text of `requests.py`: of each operation no more than what its requests are known by."""
    entries = "".join(
        f"{literal(operation.operation_id)}: ({literal(operation.method)}, {literal(operation.path)}),\n"
        for operation in api.operations
    )
    parts = [
        docstring(
            "How each operation is asked for: its method and path. Generated from spec/openapi.yaml: do not edit."
        ),
        "from __future__ import annotations",
        "from typing import Final",
        "__all__ = ['REQUESTS']",
        f"REQUESTS: Final[dict[str, tuple[str, str]]] = {{\n{entries}}}",
    ]
    return format_python("\n\n".join(parts), "requests.py")


def _operation(operation: Operation) -> str:
    body = operation.body
    members = {
        "operation_id": repr(operation.operation_id),
        "method": repr(operation.method),
        "path": repr(operation.path),
        "path_params": _params(operation.parameters_in("path")),
        "query_params": _params(operation.parameters_in("query")),
        "request_media_types": repr(body.media_types if body else ()),
        "routing": repr(operation.routing),
        "idempotent": repr(operation.idempotent),
        "body_limit": repr(operation.body_limit),
        "access": repr((operation.access.role, operation.access.scope)),
    }
    return f"Operation({', '.join(f'{name}={value}' for name, value in members.items())},),"


def _params(parameters: tuple[Parameter, ...]) -> str:
    return f"({''.join(f'{_param(parameter)}, ' for parameter in parameters)})"


def _param(parameter: Parameter) -> str:
    limits = parameter.constraints
    arguments = [literal(parameter.name), literal(parameter.type)]
    if parameter.required:
        arguments.append("required=True")
    optional = {
        "default": literal(parameter.default) if parameter.default is not None else None,
        "minimum": _number(limits.minimum),
        "maximum": _number(limits.maximum),
        "min_length": _number(limits.min_length),
        "max_length": _number(limits.max_length),
        "enum": repr(limits.enum) if limits.enum is not None else None,
        "pattern": literal(python_pattern(limits.pattern)) if limits.pattern is not None else None,
    }
    arguments += [f"{name}={value}" for name, value in optional.items() if value is not None]
    return f"Param({', '.join(arguments)})"


def _number(value: int | None) -> str | None:
    return None if value is None else repr(value)
