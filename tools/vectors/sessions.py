"""Test vectors for session tokens: how one of too many shards is folded."""

from __future__ import annotations

from tools.vectors.vector import Suite, expect
from tools.vectors.versions import VERSION_MAX

__all__ = ["suite"]


def _text(entries: list[tuple[str, int]]) -> str:
    return ",".join(f"{name}:{version}" for name, version in sorted(entries))


def _fold(entries: list[tuple[str, int]]) -> list[tuple[str, int]]:
    shards = sorted(entry for entry in entries if not entry[0].startswith("_"))
    kept = sorted(shards, key=lambda entry: entry[1], reverse=True)[:64]
    floor = max(version for name, version in entries if (name, version) not in kept)
    return [("_epoch", VERSION_MAX), ("_floor", floor), *kept]


def suite() -> Suite:
    """The vectors of session.json."""
    names = [f"shard_{number:03}" for number in range(1, 258)]
    scattered = [(name, 1000 + at * 37 % 257) for at, name in enumerate(names)]
    tokens = {
        "different versions": scattered,
        "equal versions": [(name, 7) for name in names],
        "a lower floor": [*scattered, ("_floor", 5)],
        "a higher floor": [*scattered, ("_floor", 5000)],
    }
    return Suite(
        rule="session",
        description=(
            "A folded token lists the 64 shards with the greatest versions; of equal ones, the first by name. _floor "
            "is the greatest of the other versions and an earlier floor, and _epoch is 2^53-1. Entries are in the "
            "order of their names."
        ),
        operations={"fold": "{token: of more than 256 shards} -> {token}"},
        vectors=tuple(
            expect(name, "fold", {"token": _text(entries)}, {"token": _text(_fold(entries))})
            for name, entries in tokens.items()
        ),
    )
