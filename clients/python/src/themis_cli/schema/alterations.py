"""Works out whole definitions from files that name only what they change, under `alter` and `drop`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from copy import deepcopy
from typing import Any, Final, NamedTuple

from themis_cli.schema.definitions import NamespaceDefinition, RoleDefinition
from themis_cli.schema.drops import path_of
from themis_cli.schema.errors import Location, SchemaError, suggestion
from themis_cli.schema.file_format import DROP, Entries, SchemaFile, definitions_of, entries_of
from themis_cli.schema.json_values import items_of, members_of, parts_of
from themis_cli.schema.keywords import WITH_NAMED_SCHEMAS

__all__ = ["Declaration", "check_drops", "declare"]

_BY_NAME: Final = WITH_NAMED_SCHEMAS | {"collections", "dependentRequired", "foreign_keys", "indexes"}
"""The keys of these mappings are the user's names."""
_SETS: Final = ("allow", "hide", "required")
_VALUES: Final = ("const", "default")
_LISTED_MAX: Final = 20
_NAMED_PART: Final = 4
"""The length of a location such as that of an index."""


class Declaration(NamedTuple):
    """What some files want.

    Attributes:
        mentioned: The locations of their collections, graphs and roles, including the dropped ones.
        dropped: The locations that they drop by name.
    """

    definition: NamespaceDefinition
    roles: dict[str, RoleDefinition]
    mentioned: set[Location]
    dropped: list[Location]

    def asks_to_drop(self, at: Location) -> bool:
        """Whether this is a part of what the files drop, or is rebuilt since it loses a part."""
        is_rebuilt = at[0] == "graphs" or (len(at) == _NAMED_PART and at[2] in ("foreign_keys", "indexes"))
        return any(at[: len(one)] == one or (is_rebuilt and one[: len(at)] == at) for one in self.dropped)


def declare(files: Sequence[SchemaFile], current: NamespaceDefinition, roles: dict[str, RoleDefinition]) -> Declaration:
    """Apply files in turn to the present definitions. What they drop may be gone already. Raises SchemaError."""
    entries = deepcopy(entries_of(current, roles))
    mentioned, dropped, absent = _apply(files, entries)
    for section, name in absent:
        remedy = suggestion(name, entries[section], f"to create it, define it under {section}, outside alter")
        raise SchemaError(f"there is no {section[:-1]} {name} to alter; {remedy}", (section, name))
    chosen = {key: {name: one for name, one in entries[key].items() if (key, name) in mentioned} for key in entries}
    return Declaration(*definitions_of(chosen), mentioned, dropped)


def check_drops(
    file: SchemaFile, earlier: Sequence[SchemaFile], current: NamespaceDefinition, roles: dict[str, RoleDefinition]
) -> None:
    """Raise SchemaError unless each path under `drop` names one thing that exists, or that earlier files declare."""
    present = entries_of(current, roles)
    declared = deepcopy(present)
    _apply(earlier, declared)
    for position, path in enumerate(file.drops):
        at, found = ("drop", str(position)), _find(present, path) or _find(declared, path)
        if not found:
            place, value = max(_along(present, path, ()), key=lambda one: len(one[0]))
            word, known = path.removeprefix(path_of(place)).lstrip(".").partition(".")[0], list(parts_of(value))
            listed = f"{path_of(place) or 'a namespace'} has {', '.join(known[:_LISTED_MAX]) or 'no parts'}"
            raise SchemaError(f"there is no {path} to drop; {suggestion(word, known, listed)}", at)
        if len(found) > 1:
            raise SchemaError(f"{path} names several things; restate the definition without the one to drop", at)
        if found[0][:2] in file.entries or found[0] in file.alterations:
            raise SchemaError(f"the file both drops {path} and defines {path_of(found[0][:2])}; keep only one", at)


def _apply(files: Sequence[SchemaFile], entries: Entries) -> tuple[set[Location], list[Location], list[Location]]:
    """Return what the files mention, what they drop, and what they alter although it does not exist."""
    mentioned, dropped, absent = set[Location](), list[Location](), list[Location]()
    for file in files:
        removals = [at for path in file.drops for at in _find(entries, path)]
        for at in removals:
            dropped += _remove(entries, at)
        mentioned |= {at[:2] for at in removals} | file.entries.keys() | file.alterations.keys()
        for (section, name), entry in file.entries.items():
            if entry == DROP:
                entries[section].pop(name, None)
                dropped.append((section, name))
            else:
                entries[section][name] = deepcopy(entry)
        absent = [at for at in absent if at not in file.entries and path_of(at) not in file.drops]
        for (section, name), entry in file.alterations.items():
            if name in entries[section]:
                _merge(entries[section][name], deepcopy(entry))
            else:
                absent.append((section, name))
    return mentioned, dropped, absent


def _merge(entry: dict[str, Any], changes: dict[str, Any], *, has_names: bool = False) -> None:
    for key, new in changes.items():
        old = entry.get(key)
        if members_of(old) and isinstance(new, dict) and (has_names or key not in _VALUES):
            _merge(entry[key], changes[key], has_names=not has_names and key in _BY_NAME)
        elif items_of(old) and isinstance(new, list) and not has_names and key in _SETS:
            entry[key] += [item for item in changes[key] if item not in entry[key]]
        else:
            entry[key] = new


def _find(entries: Entries, path: str) -> list[Location]:
    """Return the locations that a path under `drop` can mean, since a name may have dots itself."""
    return [at for at, _ in _along(entries, path, ()) if path_of(at) == path and len(at) > 1]


def _along(value: object, path: str, at: Location) -> Iterator[tuple[Location, object]]:
    yield at, value
    for key, member in parts_of(value).items():
        if f"{path}.".startswith(f"{path_of((*at, key))}."):
            yield from _along(member, path, (*at, key))


def _remove(entries: Entries, at: Location) -> list[Location]:
    """Remove a part; return its location, and that of the `required` which goes with a property."""
    owner: object = None
    parent: object = entries
    for key in at[:-1]:
        owner, parent = parent, parts_of(parent).get(key)
    if (items := items_of(parent)) and not isinstance(parts_of(items).get(at[-1], ""), str):
        raise SchemaError(f"{path_of(at)} has no name to drop it by; give the whole list under alter", ("drop",))
    items[:] = [item for item in items if item != at[-1]]
    members_of(parent).pop(at[-1], None)
    if at[-2] == "properties" and at[-1] in (required := items_of(members_of(owner).get("required"))):
        required.remove(at[-1])
        return [at, (*at[:-2], "required", at[-1])]
    return [at]
