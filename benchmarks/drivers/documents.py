"""The documents, as JSON files. A client parses `at` as a datetime."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from pathlib import Path
from random import Random
from typing import Any, Final

import msgspec

_WORDS: Final = ("please", "leave", "the", "parcel", "with", "our", "neighbour", "until", "Tuesday", "blue", "cotton")
_CITIES: Final = ("Berlin", "Köln", "Lisboa", "Łódź", "London", "Madrid", "Oslo", "Paris")
# Equal sizes: in a shorter call, one garbage collection would decide the result.
_EVENTS_PER_ORDER: Final = 5
_START: Final = datetime(2026, 1, 1, microsecond=1000, tzinfo=UTC)


def write(folder: Path, count: int) -> None:
    """Write `orders.json`, nested documents of 1 kB with names, and `events.json`, flat ones of 200 B without."""
    chance = Random(0)
    for name, make, rows in (("orders", _order, count), ("events", _event, count * _EVENTS_PER_ORDER)):
        (folder / f"{name}.json").write_bytes(msgspec.json.encode([make(n, chance) for n in range(rows)]))


def _order(n: int, chance: Random) -> dict[str, Any]:
    return {
        "_key": f"order-{n}",
        "at": _START + timedelta(seconds=n),
        "customer": f"customer-{chance.randrange(100_000)}",
        "coupon": None,
        "paid": n % 3 > 0,
        "address": {"street": _text(3, chance), "city": chance.choice(_CITIES), "zip": str(chance.randrange(99_999))},
        "tags": chance.choices(_WORDS, k=3),
        "lines": [
            {"sku": f"sku-{n}-{line}", "title": _text(4, chance), "count": line, "price": chance.randrange(9999) / 100}
            for line in range(1, 7)
        ],
        "note": _text(45, chance),
    }


def _event(n: int, chance: Random) -> dict[str, Any]:
    return {"device": f"device-{n % 500}", "n": n, "value": chance.random(), "ok": True, "message": _text(18, chance)}


def _text(words: int, chance: Random) -> str:
    return " ".join(chance.choices(_WORDS, k=words))
