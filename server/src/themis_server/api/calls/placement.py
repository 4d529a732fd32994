"""The header Themis-Placement, by which clients learn the placement keys of colocated namespaces.

    Themis-Placement: acme=c010ca7e-0000-0000-0000-000000000a2f,shop=hashed

A request lists the keys that it was routed by, and the response corrects them. It is only a hint for routing: a wrong
or malformed entry never changes a result.
"""

from __future__ import annotations

import re
from itertools import islice
from typing import Final

from themis_server._generated.operations import OPERATIONS
from themis_server.api.calls.call import Call
from themis_server.api.calls.metering import namespace_in_path, namespaces_of
from themis_server.api.messages.response import Response
from themis_server.gateway.facade import Gateway
from themis_server.storage.placement import slot_text

HEADER: Final = "Themis-Placement"
ENTRIES_MAX: Final = 16
_HASHED: Final = "hashed"
_ENTRY: Final = re.compile(r"[ \t]*([\w.-]{1,63})=([0-9a-f-]{36})[ \t]*", re.ASCII)
_OF_ONE_ENTITY: Final = frozenset([one.operation_id for one in OPERATIONS if one.path.endswith(("{urn}", "{key}"))])


def routing_key(call: Call, uuid: str) -> str:
    """Return the key by which the client has routed a request for one entity."""
    return _echo(call).get(namespace_in_path(call), uuid) if HEADER in call.headers else uuid


class PlacementHints:
    """Tells clients where they have a namespace's placement wrong."""

    def __init__(self, gateway: Gateway) -> None:
        self._access = gateway.access
        self._slots = gateway.placement.slots

    def add(self, call: Call, response: Response) -> None:
        """Add the header to a response, if there is anything to correct."""
        sent = call.headers.get(HEADER)
        if sent is None and not self._slots:
            return
        if call.urns:
            self._correct(call, response)
            return
        # Most requests name one namespace and have it right, which shows without parsing the header.
        for name in (namespace_in_path(call), *call.namespaces):
            if name and sent != (f"{name}={self._key(call, name)}" if name in self._slots else None):
                self._correct(call, response)
                return

    def _correct(self, call: Call, response: Response) -> None:
        echo = _echo(call)
        names = dict.fromkeys([namespace_in_path(call), *call.namespaces, *namespaces_of(call.urns)])
        wrong = (f"{name}={key}" for name in names if (key := self._key(call, name)) != echo.get(name, _HASHED))
        if entries := ",".join(islice(wrong, ENTRIES_MAX)):
            if call.operation.operation_id in _OF_ONE_ENTITY:
                # The client would take the node for the leader of the shard that it has computed.
                response.head = response.head.replace("\r\nThemis-Role: leader\r\n", "\r\n")
            response.head += f"{HEADER}: {entries}\r\n"

    def _key(self, call: Call, namespace: str) -> str:
        slot = self._slots.get(namespace)
        if slot is None or not self._access.allows(call.principal, "use", namespace):
            return _HASHED
        return slot_text(slot)


def _echo(call: Call) -> dict[str, str]:
    entries = (call.header_list(HEADER) or "").split(",", ENTRIES_MAX)[:ENTRIES_MAX]
    return {matched[1]: matched[2] for matched in map(_ENTRY.fullmatch, entries) if matched}
