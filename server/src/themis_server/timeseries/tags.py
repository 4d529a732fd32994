"""What a series is called: its tags are its name, and its uuid follows from that.

`{"host": "a", "cpu": "0"}` is the entity `cpu=0,host=a`: in the order of the tags' names, with a backslash before each
comma, equals sign and backslash of theirs. What can be the name of no entity, as it is too long or has a slash, goes by
a hash instead.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from hashlib import sha256
from typing import Any, Final, NamedTuple

import orjson

from themis_server._generated.names import InvalidName, uuid_of_name

TAGS_MAX: Final = 64
TAG_BYTES_MAX: Final = 4096
RESERVED: Final = ("_key", "_id", "_rev")
_SPECIAL: Final = re.compile(r"[,=\\]")


class InvalidTags(ValueError):
    """These cannot be the tags of a series; the text says why."""


class Named(NamedTuple):
    """A series: its uuid, the name that its entity is stored with (empty: none), and its document."""

    uuid: str
    name: str
    document: bytes


def named(tags: Mapping[str, Any]) -> Named:
    """Return the series that has these tags; raises `InvalidTags`."""
    if len(tags) > TAGS_MAX:
        raise InvalidTags(f"a series has at most {TAGS_MAX} tags, not {len(tags)}")
    in_order = dict(sorted(tags.items()))
    for name, value in in_order.items():
        if not isinstance(value, str):
            raise InvalidTags(f"the tag {name[:64]!r} is no text")
        if not name or name in RESERVED:
            raise InvalidTags(f"a tag cannot be called {name!r}")
    try:
        text = ",".join([f"{_escaped(name)}={_escaped(value)}" for name, value in in_order.items()])
        size = len(text.encode())
    except UnicodeEncodeError:
        raise InvalidTags("a tag has half a character (a lone surrogate)") from None
    if size > TAG_BYTES_MAX:
        raise InvalidTags(f"the tags of a series have at most {TAG_BYTES_MAX} bytes, not {size}")
    document = orjson.dumps(in_order)
    try:
        return Named(uuid_of_name(text), text, document)
    except InvalidName:
        return Named(uuid_of_name(sha256(text.encode()).hexdigest()), "", document)


def _escaped(text: str) -> str:
    return _SPECIAL.sub(r"\\\g<0>", text)
