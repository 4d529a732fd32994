"""Names what a change of definitions takes away: data, an index, or a guarantee. Each needs the user's consent."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_cli.schema.definitions import CollectionDefinition, NamespaceDefinition, RoleDefinition, SchemaDefinition
from themis_cli.schema.errors import Location
from themis_cli.schema.json_values import parts_of
from themis_cli.schema.steps import Step, json_text
from themis_cli.schema.weakenings import lost_keywords

__all__ = ["Drop", "dropped_definitions", "dropped_policies", "path_of"]

_VALUE_CHARS_MAX: Final = 100
_TOKEN: Final = re.compile(r"""(["'`´])(?:\\.|(?!\1)[^\\])*\1|//[^\n]*|/\*.*?\*/|\w+|\S""", re.DOTALL)


class Drop(NamedTuple):
    """Something that exists and is removed, or that admits or shows more afterwards."""

    location: Location
    description: str

    def __str__(self) -> str:
        return f"{path_of(self.location)}: {self.description}"


def path_of(location: Location) -> str:
    """Return the name by which a file refers to a location, such as `collections.orders.checks.positive`."""
    return "".join(letter if letter.isprintable() else ascii(letter)[1:-1] for letter in ".".join(location)).strip()


def dropped_definitions(
    current: NamespaceDefinition, wanted: NamespaceDefinition, steps: Sequence[Step]
) -> Iterator[Drop]:
    """Yield the drops among collections and graphs. The `steps` between them tell which indexes go."""
    for name, old in current.collections.items():
        at = ("collections", name)
        if (new := wanted.collections.get(name)) is None:
            yield Drop(at, "the collection is dropped with all its data")
            continue
        yield from _options(old, new, (*at, "options"))
        yield from _constraints(old.schema or SchemaDefinition({}), new.schema or SchemaDefinition({}), at)
        implied = {index.name for index in current.implied_indexes(name) if index in old.indexes}
        for step in steps:
            if step.is_drop and step.target == (*at, "indexes") and (index := step.location[-1]) not in implied:
                is_kept = any(one.name == index for one in new.indexes)
                yield Drop(step.location, f"the index is {'replaced' if is_kept else 'dropped'}")
    for name, graph in current.graphs.items():
        if (successor := wanted.graphs.get(name)) not in (graph, replace(graph, integrity=True)):
            yield Drop(("graphs", name), f"the graph is {'replaced' if successor else 'dropped'}")


def dropped_policies(current: Mapping[str, RoleDefinition], wanted: Mapping[str, RoleDefinition]) -> Iterator[Drop]:
    """Yield the drops among roles. A role that loses a privilege, or a whole collection, only gets less."""
    for name, role in current.items():
        if name not in wanted:
            yield Drop(("roles", name), "the role is removed with its grants")
            continue
        for collection, old in role.collections.items():
            at, new = ("roles", name, "collections", collection), wanted[name].collections.get(collection, old)
            for clause, before, after in (("where", old.where, new.where), ("check", old.check, new.check)):
                if before is not None and _tokens(before) != _tokens(after):
                    yield _changed((*at, clause), before, after)
            yield from (Drop((*at, "hide", one), "is no longer hidden") for one in old.hide if one not in new.hide)


def _options(old: CollectionDefinition, new: CollectionDefinition, at: Location) -> Iterator[Drop]:
    before, after = old.effective_options, new.effective_options
    days, new_days = before["points_retention_days"], after["points_retention_days"]
    for option, is_drop in {
        "change_feed": after["change_feed"] > before["change_feed"],
        "change_images": after["change_images"] < before["change_images"],
        "history": after["history"] != before["history"],  # one way ends undo, the other keeps what is deleted
        "points_retention_days": days and not 0 < new_days <= days,
    }.items():
        if is_drop:
            yield _changed((*at, option), before[option], after[option])


def _constraints(old: SchemaDefinition, new: SchemaDefinition, at: Location) -> Iterator[Drop]:
    for place in lost_keywords(old.schema, new.schema):
        yield _changed((*at, "schema", *place), *(_value_at(one.schema, place) for one in (old, new)))
    if old.primary_key and old.primary_key != new.primary_key:
        yield _changed((*at, "primary_key"), old.primary_key, new.primary_key or None)
    for name, check in old.checks.items():
        if _tokens(check) != _tokens(new.checks.get(name)):
            yield _changed((*at, "checks", name), check, new.checks.get(name))
    for name, generator in old.generated.items():
        if generator != new.generated.get(name):
            yield _changed((*at, "generated", name), generator, new.generated.get(name))
    keys = {key.name: key for key in new.foreign_keys or ()}
    for key in old.foreign_keys or ():
        if keys.get(key.name) not in (key, replace(key, on_delete="restrict")):
            outcome = "replaced" if key.name in keys else "dropped"
            yield Drop((*at, "foreign_keys", key.name), f"the foreign key is {outcome}")


def _tokens(expression: str | None) -> list[str]:
    """Other white space between them leaves an expression as it is."""
    return [token[0] for token in _TOKEN.finditer(expression or "")]


def _value_at(value: object, place: Location) -> object:
    for key in place:
        value = parts_of(value).get(key)
    return value


def _changed(at: Location, old: object, new: object) -> Drop:
    before, after = (
        text if len(text) <= _VALUE_CHARS_MAX else f"{text[:_VALUE_CHARS_MAX]}..."
        for text in map(json_text, (old, new))
    )
    if new is None:
        return Drop(at, f"{before} is removed")
    return Drop(at, "may admit more, since what it depends on changes" if old == new else f"{before} becomes {after}")
