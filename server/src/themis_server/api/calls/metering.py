"""Charges each request to the rate quotas of the namespaces that it names, once.

The edge charges a request whose path names its namespace; any other handler of data calls `Call.use` or a sibling.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import AbstractContextManager, nullcontext
from functools import lru_cache
from operator import itemgetter
from typing import Final, Protocol
from urllib.parse import unquote

from prometheus_client import Counter

from themis_server._generated.operations import OPERATIONS, Operation
from themis_server.api.messages.request import Request
from themis_server.errors import ThemisServerError
from themis_server.gateway.quotas.requests import RequestQuotas
from themis_server.security.rights import Principal

_BY_URN: Final = frozenset([one.operation_id for one in OPERATIONS if one.path.startswith("/entity/")])
_BY_NAME: Final = frozenset([one.operation_id for one in OPERATIONS if one.path.startswith("/namespaces/{")])
_UUID_LENGTH: Final = 36
_PREFIX_LENGTH_MAX: Final = 512
_NAMESPACE_PART: Final = 3
_without_uuid: Final = itemgetter(slice(-_UUID_LENGTH))
_bounded: Final = itemgetter(slice(_PREFIX_LENGTH_MAX))


class MeteredCall(Protocol):
    """What the meter reads of a `Call`."""

    request: Request
    operation: Operation
    raw_path_values: list[str]
    principal: Principal


class Meter:
    """Applies the quotas of requests and queries to calls. Event loop only."""

    def __init__(self, quotas: RequestQuotas, refusals: Counter) -> None:
        self.quotas = quotas
        self.limits = quotas.limits
        """While it is empty, nothing needs to be charged."""
        self._refusals = refusals

    def charge_path(self, call: MeteredCall) -> None:
        """Charge a call to the namespace in its path, if there is one; raises rate_limited."""
        namespace = namespace_in_path(call)
        if namespace in self.limits:
            self.charge(call, (namespace,), deletes=call.operation.method == "DELETE")

    def charge(self, call: MeteredCall, namespaces: Iterable[str], *, deletes: bool = False) -> None:
        """Charge a call to distinct namespaces; raises rate_limited, unless it only `deletes`."""
        if call.request.origin.delegate is None:  # an import or an export was charged when it began
            self.quotas.charge(call.principal, namespaces, may_refuse=not deletes)

    def query(self, call: MeteredCall, namespace: str) -> AbstractContextManager[object]:
        """Count a call as a concurrent query inside the context; raises rate_limited."""
        return self.quotas.query(call.principal, namespace) if call.request.origin.delegate is None else nullcontext()

    def count_refusal(self, error: ThemisServerError) -> None:
        """Count an error in the metrics, if it is the refusal by a quota."""
        if (quota := error.fields.get("quota")) is not None:
            self._refusals.labels(str(quota)).inc()


def namespace_in_path(call: MeteredCall) -> str:
    """Return the namespace that the path of a call names; empty if there is none."""
    operation = call.operation.operation_id
    if operation in _BY_URN:
        return namespace_of(call.raw_path_values[0])
    return unquote(call.raw_path_values[0]) if operation in _BY_NAME else ""


def namespace_of(urn: str) -> str:
    """Return the namespace of a URN, which may be percent-encoded; anything if it is not valid."""
    return _namespace_of_prefix(urn[:-_UUID_LENGTH][:_PREFIX_LENGTH_MAX])


def namespaces_of(urns: Iterable[str]) -> Iterator[str]:
    """Return the `namespace_of` each URN, without a Python call for each."""
    return map(_namespace_of_prefix, map(_bounded, map(_without_uuid, urns)))


@lru_cache(4096)
def _namespace_of_prefix(prefix: str) -> str:
    parts = unquote(prefix).split(":")
    return parts[_NAMESPACE_PART] if len(parts) > _NAMESPACE_PART else ""
