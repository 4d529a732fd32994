"""Keys and identifiers of documents.

A document is accepted wherever an identifier is expected.
"""

from __future__ import annotations

import re
from typing import Any, Final

from themis_server._generated.names import InvalidName, key_of
from themis_server._generated.urn import InvalidUrn, Urn
from themis_server.query.functions.arguments import warn_invalid
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values.calendar import format_iso8601

_IDENTIFIER: Final = re.compile(r"([^/]+)/([^/]+)")
_REVISION: Final = re.compile(r"[1-9]\d{0,15}", re.ASCII)
_COUNTER_BITS: Final = 12
"""A version is the milliseconds since 2024, followed by a counter of this many bits."""
_VERSIONS_BEGIN: Final = 1_704_067_200_000


def _parts(run: Run, function: str, identifier: Any) -> Any:
    """Return the collection and the key in an identifier; warns and returns None if there is none."""
    if identifier.__class__ is dict:
        identifier = identifier.get("_id")
    if identifier.__class__ is str:
        found = _IDENTIFIER.fullmatch(identifier)
        if found is not None:
            return found.groups()
        if identifier.startswith("urn:"):
            try:
                urn = Urn.parse(identifier)
            except InvalidUrn as problem:
                return warn_invalid(run, function, f"invalid URN: {problem}")
            return urn.collection, urn.uuid
    return warn_invalid(run, function, "expected an identifier such as users/jane, or a document with an _id")


@function("PARSE_IDENTIFIER", examples={'PARSE_IDENTIFIER("users/jane")': '{collection: "users", key: "jane"}'})
def parse_identifier(run: Run, identifier: Any) -> Any:
    """Return the collection and the key that an identifier, a URN or a document names."""
    parts = _parts(run, "PARSE_IDENTIFIER", identifier)
    return None if parts is None else {"collection": parts[0], "key": parts[1]}


@function("PARSE_COLLECTION", examples={'PARSE_COLLECTION("users/jane")': '"users"'})
def parse_collection(run: Run, identifier: Any) -> Any:
    """Return the collection that an identifier, a URN or a document names."""
    parts = _parts(run, "PARSE_COLLECTION", identifier)
    return None if parts is None else parts[0]


@function("PARSE_KEY", examples={'PARSE_KEY("users/jane")': '"jane"'})
def parse_key(run: Run, identifier: Any) -> Any:
    """Return the key that an identifier, a URN or a document names."""
    parts = _parts(run, "PARSE_KEY", identifier)
    return None if parts is None else parts[1]


@function(
    "IS_SAME_COLLECTION",
    collections=(0,),
    examples={
        'IS_SAME_COLLECTION("users", "users/jane")': "true",
        'IS_SAME_COLLECTION("users", {_id: "cars/1"})': "false",
    },
)
def is_same_collection(run: Run, collection: Any, identifier: Any) -> Any:
    """Return whether a document or identifier belongs to a collection."""
    if collection.__class__ is not str:
        return warn_invalid(run, "IS_SAME_COLLECTION", "the collection name must be a string")
    parts = _parts(run, "IS_SAME_COLLECTION", identifier)
    return None if parts is None else parts[0] == collection


@function("IS_KEY", examples={'IS_KEY("jane")': "true", 'IS_KEY("users/jane")': "false", "IS_KEY(1)": "false"})
def is_key(run: Run, value: Any) -> Any:
    """Return whether a value can be the key of a document: a uuid, or a name without a slash."""
    if value.__class__ is not str:
        return False
    try:
        key_of(value)
    except InvalidName:
        return False
    return True


@function("DECODE_REV", examples={'DECODE_REV("374129776160769")': '{date: "2026-11-23T04:17:57.383Z", count: 1}'})
def decode_rev(run: Run, revision: Any) -> Any:
    """Decode a `_rev` into the time of the write and its counter within that millisecond."""
    if revision.__class__ is not str or not _REVISION.fullmatch(revision):
        return warn_invalid(run, "DECODE_REV", "expected the _rev of a document")
    milliseconds, count = divmod(int(revision), 1 << _COUNTER_BITS)
    return {"date": format_iso8601(_VERSIONS_BEGIN + milliseconds), "count": count}
