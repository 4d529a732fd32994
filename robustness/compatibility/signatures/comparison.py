"""Finds the differences between two sets of signatures that can break a caller."""

from __future__ import annotations

from collections.abc import Iterator

import msgspec


class Symbol(msgspec.Struct, frozen=True, omit_defaults=True, forbid_unknown_fields=True):
    """A module, class, function, parameter, field, command, flag or setting."""

    members: dict[str, Symbol] = {}
    required: bool = False
    """Whether a program has to supply it."""
    position: int | None = None
    default: str | None = None
    accepts: list[str] | None = None
    """The types or values that a program may supply; None: any."""
    returns: list[str] | None = None
    """The types that a program may get; None: any."""
    bounds: tuple[float, float] | None = None


def breaks(old: Symbol, new: Symbol, path: str = "") -> Iterator[str]:
    """Yield each change that a program written for `old` can notice. Optional additions do not count."""
    if new.required and not old.required:
        yield f"{path} is required now"
    if old.position not in (None, new.position):
        yield f"{path} is no longer at position {old.position}"
    if old.default not in (None, new.default):
        yield f"{path} defaults to {new.default} instead of {old.default}"
    if lost := _beyond(old.accepts, new.accepts):
        yield f"{path} no longer accepts {lost}"
    if gained := _beyond(new.returns, old.returns):
        yield f"{path} may be {gained} now"
    if old.bounds and new.bounds and (new.bounds[0] > old.bounds[0] or new.bounds[1] < old.bounds[1]):
        yield f"{path} is limited to {new.bounds} instead of {old.bounds}"
    for name in old.members | new.members:
        inner = f"{path} {name}".lstrip()
        if name not in new.members:
            yield f"{inner} is gone"
        elif name in old.members:
            yield from breaks(old.members[name], new.members[name], inner)
        elif new.members[name].required and (old.accepts is None or "object" in old.accepts):
            yield f"{inner} is new and required"


def _beyond(types: list[str] | None, limit: list[str] | None) -> str:
    """Name the types that `limit` lacks. `string` includes every string literal."""
    if limit is None:
        return ""
    if types is None:
        return "anything"
    return ", ".join(each for each in types if each not in limit and not (each.startswith('"') and "string" in limit))
