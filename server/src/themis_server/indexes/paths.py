"""Attribute paths in derived files: how one is named, and how its value is read from stored entities.

A top-level attribute is named by itself. Any other path is named by the JSON array of its steps, and a tuple
of paths by an array with the array of their names. The empty path stands for the entity's name.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from typing import Any, Final

import msgspec

from themis_server.storage import exact_json
from themis_server.storage.attributes import text_reader
from themis_server.storage.values import name_of

PathStep = str | int | tuple[()] | None
"""An attribute name, a position in an array, None for `[*]`, or the empty tuple for the number of elements."""
AttributePath = tuple[PathStep, ...]
"""Begins with an attribute name."""

ENTITY_NAME: Final = "[]"
"""Its value is null for an entity whose `_key` is its uuid."""

_STEPS_MAX: Final = 16
_PART: Final = re.compile(r"([^\[\]]+)((?:\[(?:\*|[0-9]{1,9})\])*)")
_NULL: Final = b"null"
_steps: Final = msgspec.json.Decoder(AttributePath).decode
_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_elements: Final = msgspec.json.Decoder(list[msgspec.Raw]).decode


def is_plain(name: str) -> bool:
    """Whether a name is that of a top-level attribute, and not a JSON array."""
    return not name.startswith("[")


def path_name(path: Sequence[PathStep]) -> str:
    """Return the name of a path."""
    first = str(path[0])
    return first if len(path) == 1 and is_plain(first) else msgspec.json.encode(path).decode()


def tuple_name(*names: str) -> str:
    """Return the name of the array of the values at several paths; that of a single path stays."""
    return names[0] if len(names) == 1 else msgspec.json.encode([names]).decode()


def parse_path(text: str) -> AttributePath:
    """Split a path such as `reviews[*].text`; raises `ValueError`."""
    steps: list[PathStep] = []
    for part in text.split(".", _STEPS_MAX):
        if (found := _PART.fullmatch(part)) is None:
            raise ValueError(f"{text[:100]!r} is not a path: write it like title, meta.title or reviews[*].text")
        steps += [found[1], *[None if one == "*" else int(one) for one in re.findall(r"\*|[0-9]+", found[2])]]
    if len(steps) > _STEPS_MAX:
        raise ValueError(f"{text[:100]!r} has more than {_STEPS_MAX} steps: name a shorter path")
    return tuple(steps)


def path_label(name: str) -> str:
    """Return a path as a query would spell it."""
    first, *rest = _parse(name)
    return str(first) + "".join(
        [f".{step}" if isinstance(step, str) else f"[{'*' if step is None else step}]" for step in rest]
    )


def path_step(key: str | int) -> str | int:
    """Return the step that `[key]` takes. There, "2" is a position too."""
    return (
        int(key)
        if isinstance(key, str) and len(key) < 10 and key.removeprefix("-").isdecimal() and str(int(key)) == key
        else key
    )


def _parse(name: str) -> AttributePath:
    return (name,) if is_plain(name) else _steps(name)


def attributes_of(name: str) -> set[str]:
    """Return the top-level attributes that a path, or a tuple of paths, depends on."""
    names = msgspec.json.decode(name)[0] if name.startswith("[[") else [name]
    return {str(_parse(one)[0]) for one in names if one != ENTITY_NAME}


class PathReader:
    """Reads the values that AQL gives some paths. It decodes only the objects and arrays on the way."""

    def __init__(self, names: Sequence[str]) -> None:
        self._entity_names = [at for at, name in enumerate(names) if name == ENTITY_NAME]
        names = [name for name in names if name != ENTITY_NAME]
        groups = [msgspec.json.decode(name)[0] if name.startswith("[[") else [name] for name in names]
        paths = [_parse(name) for group in groups for name in group]
        self._sizes = list(map(len, groups)) if len(paths) > len(names) else None
        attributes = list(dict.fromkeys([str(path[0]) for path in paths]))
        self._paths = [(attributes.index(str(path[0])), path[1:]) for path in paths]
        self._texts = text_reader(attributes).scan([]).columns

    def columns(self, stored: Iterable[bytes]) -> Sequence[Sequence[bytes]]:
        """Return for each path its raw JSON in each entity; `null` where it is missing."""
        if not self._entity_names:
            return self._path_columns(stored)
        stored = list(stored)
        found = self._path_columns(stored) if self._paths else []
        for at in self._entity_names:
            found.insert(at, [msgspec.json.encode(name_of(one) or None) for one in stored])
        return found

    def _path_columns(self, stored: Iterable[bytes]) -> list[Sequence[bytes]]:
        texts = self._texts(stored)
        found: list[Sequence[bytes]] = [
            [_text_at(text, rest) for text in texts[at]] if rest else texts[at] for at, rest in self._paths
        ]
        if self._sizes is None:
            return found
        groups = [[found.pop(0) for _ in range(size)] for size in self._sizes]
        return [[b"[%b]" % b",".join(row) for row in zip(*one, strict=True)] if one[1:] else one[0] for one in groups]

    def row(self, stored: bytes) -> list[Any]:
        """Return the decoded value of each path in one entity."""
        return [exact_json.decode(text) for (text,) in self.columns([stored])]


def _text_at(text: bytes, steps: AttributePath) -> bytes:
    for at, step in enumerate(steps):
        kind = text.lstrip()[:1]
        if step is None:
            elements = _elements(text) if kind == b"[" else []
            return b"[%b]" % b",".join([_text_at(bytes(element), steps[at + 1 :]) for element in elements])
        if step == ():
            text = b"%d" % (len(_elements(text)) if kind == b"[" else 0)
        elif kind == b"{":
            text = bytes(_members(text).get(str(step), _NULL))
        elif kind == b"[" and isinstance(step, int):
            elements = _elements(text)
            text = bytes(elements[step]) if -len(elements) <= step < len(elements) else _NULL
        else:
            text = _NULL
    return text
