"""Series identity: the name of a series is derived from its tags, and its uuid from the name.

`{"host": "a", "cpu": "0"}` is the entity `cpu=0,host=a`: tags sorted by name, with commas, equals signs and backslashes
escaped by a backslash. If that is not a valid entity name (too long, or with a slash), its hash is used.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from contextlib import suppress
from hashlib import sha256
from typing import Any, Final, NamedTuple

import orjson

from themis_server._generated.names import InvalidName, uuid_of_name

TAGS_MAX: Final = 64
TAG_BYTES_MAX: Final = 4096
RESERVED: Final = ("_key", "_id", "_rev")
_SPECIAL: Final = re.compile(r"[,=\\]")
_ESCAPED: Final = re.compile(r"\\(.)")
_TAG: Final = re.compile(r"((?:\\.|[^,=\\])+)=((?:\\.|[^,=\\])*)")


class InvalidTags(ValueError):
    """The tags of a series are invalid."""


class SeriesIdentity(NamedTuple):
    """A series' uuid, its entity name (empty: none) and its document."""

    uuid: str
    name: str
    document: bytes


def identify_series(tags: Mapping[str, Any]) -> SeriesIdentity:
    """Validate tags and return the identity of their series; raises `InvalidTags`."""
    if len(tags) > TAGS_MAX:
        raise InvalidTags(f"a series has at most {TAGS_MAX} tags, not {len(tags)}")
    in_order = dict(sorted(tags.items()))
    for name, value in in_order.items():
        if not isinstance(value, str):
            raise InvalidTags(f"the tag {name[:64]!r} is not a string")
        if not name or name in RESERVED:
            raise InvalidTags(f"a tag cannot be called {name!r}")
    try:
        text = ",".join([f"{_escape(name)}={_escape(value)}" for name, value in in_order.items()])
        size = len(text.encode())
    except UnicodeEncodeError:
        raise InvalidTags("a tag contains a lone surrogate") from None
    if size > TAG_BYTES_MAX:
        raise InvalidTags(f"the tags of a series have at most {TAG_BYTES_MAX} bytes, not {size}")
    document = orjson.dumps(in_order)
    try:
        return SeriesIdentity(uuid_of_name(text), text, document)
    except InvalidName:
        return SeriesIdentity(uuid_of_name(sha256(text.encode()).hexdigest()), "", document)


def original_tags(uuid: str, name: str, document: Mapping[str, Any]) -> dict[str, str] | None:
    """Return the tags that a series was created with, whose document may have changed since; None if they are lost."""
    if name:
        found = _TAG.findall(name)
        return {_ESCAPED.sub(r"\1", tag): _ESCAPED.sub(r"\1", value) for tag, value in found} if found else None
    # Its name was hashed. Added attributes follow its tags.
    texts = [(tag, value) for tag, value in document.items() if isinstance(value, str)][:TAGS_MAX]
    for count in range(len(texts), -1, -1):
        with suppress(InvalidTags):
            if identify_series(tags := dict(texts[:count])).uuid == uuid:
                return tags
    return None


def _escape(text: str) -> str:
    return _SPECIAL.sub(r"\\\g<0>", text)
