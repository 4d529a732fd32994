"""Orders of a shop, ten to a customer, and the indexes that are made of them."""

from __future__ import annotations

import http.client
import time
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

import msgspec

from benchmarks import servers
from benchmarks.load.rows import Rows
from tools.demo.entities import uuid5

NAMESPACE: Final = "shop"
SAME: Final = 10
"""So many orders have the same customer."""
_ASK_EVERY_S: Final = 0.05


def order(number: int, turn: int = 0) -> dict[str, Any]:
    """Make an order; all its numbers differ from turn to turn."""
    return {
        "customer": number // SAME + turn,
        "total": number * 7919 % 10_007 + turn,
        "day": number * 31 % 3_653 + turn,
        "weight": number * 13 % 1_009 + turn,
        "address": {"city": f"City {number % 97}", "street": f"Street {number}"},
        "note": "Leave it at the door, please, and ring twice.",
    }


def order_rows(collection: str, numbers: Iterable[int], turn: int = 0) -> Iterator[tuple[str, bytes]]:
    """Yield uuids with orders."""
    for number in numbers:
        yield uuid5(f"{collection}/{number}"), msgspec.json.encode(order(number, turn))


def urns(collection: str) -> str:
    """Return what stands before the uuid in the URNs of a collection."""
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
        """What the node calls it."""
        return self.field.removesuffix("[*]")

    def create(self) -> None:
        """Have the build begun."""
        wanted = {"fields": [self.field], "name": self.name, "type": self.type}
        self._ask("POST", "", http.client.ACCEPTED, msgspec.json.encode(wanted))

    def progress(self) -> float:
        """Return which part of it is built: 1 only if it is ready."""
        index = self._ask("GET", f"/{self.name}", http.client.OK)
        return 1.0 if index["state"] == "ready" else min(float(index["progress"]), 0.999)

    def build(self) -> float:
        """Have it built; return how many seconds that took."""
        began_s = time.monotonic()
        self.create()
        while self.progress() < 1:
            time.sleep(_ASK_EVERY_S)
        return time.monotonic() - began_s

    def drop(self) -> None:
        """Have it removed, built or not."""
        self._ask("DELETE", f"/{self.name}", http.client.OK)

    def _ask(self, method: str, behind: str, expected: int, body: bytes | None = None) -> Any:
        path = f"/namespaces/{NAMESPACE}/collections/{self.collection}/indexes{behind}"
        status, answer = servers.ask(self.port, method, path, body)
        if status != expected:
            raise servers.ServerError(f"{method} {path} was answered {status}: {answer[:300]!r}")
        return msgspec.json.decode(answer)
