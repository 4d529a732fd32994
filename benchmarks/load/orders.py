"""Orders of a shop, ten to a customer, and the indexes that are made of them."""

from __future__ import annotations

import http.client
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from math import inf
from pathlib import Path
from typing import Any, Final

import msgspec

from benchmarks import servers
from benchmarks.load.rows import Rows
from tools.demo.entities import uuid5
from tools.waiting import wait_for

NAMESPACE: Final = "shop"
ORDERS_PER_CUSTOMER: Final = 10
"""Orders per customer."""
_ASK_EVERY_S: Final = 0.05


def order(number: int) -> dict[str, Any]:
    """Make an order."""
    return {
        "customer": number // ORDERS_PER_CUSTOMER,
        "total": number * 7919 % 10_007,
        "day": number * 31 % 3_653,
        "weight": number * 13 % 1_009,
        "address": {"city": f"City {number % 97}", "street": f"Street {number}"},
        "note": "Leave it at the door, please, and ring twice.",
    }


def order_rows(collection: str, numbers: Iterable[int]) -> Iterator[tuple[str, bytes]]:
    """Yield uuids with orders."""
    for number in numbers:
        yield uuid5(f"{collection}/{number}"), msgspec.json.encode(order(number))


def urns(collection: str) -> str:
    """Return the URN prefix of a collection."""
    return f"urn:themis:document:{NAMESPACE}:{collection}:"


def write_orders(folder: Path, collection: str, numbers: Sequence[int]) -> Rows:
    """Write orders into a file, to be stored."""
    rows = Rows(collection, urns(collection), folder / f"{collection}.rows")
    with rows.file.open("wb") as lines:
        for uuid, document in order_rows(collection, numbers):
            lines.write(b"%b\t%b\n" % (uuid.encode(), document))
    return rows


@dataclass(frozen=True, slots=True)
class Index:
    """An index over one field, on the node at a port. Its methods raise `ServerError` if the node refuses."""

    port: int
    collection: str
    field: str
    type: str = "persistent"

    @property
    def name(self) -> str:
        """The name of the index."""
        return self.field.removesuffix("[*]")

    def create(self) -> None:
        """Start the build."""
        wanted = {"fields": [self.field], "name": self.name, "type": self.type}
        self._ask("POST", "", http.client.ACCEPTED, msgspec.json.encode(wanted))

    def progress(self) -> float:
        """Return the fraction that is built; 1 only if the index is ready."""
        index = self._ask("GET", f"/{self.name}", http.client.OK)
        return 1.0 if index["state"] == "ready" else min(float(index["progress"]), 0.999)

    def build(self) -> None:
        """Create it, and wait until it is ready."""
        self.create()
        wait_for(lambda: self.progress() >= 1, "the index", inf, _ASK_EVERY_S)

    def _ask(self, method: str, behind: str, expected: int, body: bytes | None = None) -> Any:
        path = f"/namespaces/{NAMESPACE}/collections/{self.collection}/indexes{behind}"
        status, answer = servers.ask(self.port, method, path, body)
        if status != expected:
            raise servers.ServerError(f"{method} {path} returned {status}: {answer[:300]!r}")
        return msgspec.json.decode(answer)
