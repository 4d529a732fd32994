"""Placeholders for revisions: a random prefix, and the number of a record in its write set.

A document's new version is unknown until the commit, which replaces the placeholders in documents. `with_revisions`
replaces those in rows.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from random import Random
from typing import Final

from themis_server.query.buffers.compact import Vector

PREFIXES: Final = range(8 * 10**13, 9 * 10**13)
LARGE_PREFIXES: Final = range(8 * 10**12, 9 * 10**12)
"""They leave room for the positions of a large transaction."""
_DIGITS: Final = 19
"""Placeholders exceed every real version, and fit a signed 64-bit integer."""
_POSITION_DIGITS: Final = 5
_MARKED, _MARKED_LARGE = [re.compile(rb'((?<!\\)")?\0(\d{%d})(")?' % digits) for digits in (5, 6)]


def random_prefix(random: Random) -> int:
    """Return one of the `PREFIXES`."""
    return PREFIXES[random.getrandbits(64) % len(PREFIXES)]


def numbers_in(json: bytes, prefix: bytes) -> list[int]:
    """Return the placeholders in a text."""
    found = [prefix + rest[: _DIGITS - len(prefix)] for rest in json.split(prefix)[1:]]
    return [int(digits) for digits in found if len(digits) == _DIGITS and digits.isdigit()]


def first_placeholder(prefix: int) -> int:
    """Return the placeholder for the revision of the first written document."""
    return int(str(prefix).ljust(_DIGITS, "0"))


def unassigned_revision(prefix: int) -> int:
    """Return a placeholder that belongs to no position."""
    return int(f"{prefix}{'9' * _POSITION_DIGITS}")


def placeholder_pattern(prefix: int) -> str:
    """Return a regular expression for the placeholders with a prefix."""
    return f"{prefix}[0-9]{{{_POSITION_DIGITS}}}"


def with_revisions(json: bytes, prefix: bytes, versions: Sequence[int] | Vector) -> bytes:
    """Replace placeholders with the committed versions, by position; with null, if the document was removed again."""

    def revision(found: re.Match[bytes]) -> bytes:
        opening, position, closing = found.groups(b"")
        version = versions[int(position)] if int(position) < len(versions) else 0
        if not version and opening and closing:
            return b"null"
        return b"%b%b%b" % (opening, b"%d" % version if version else b"", closing)

    # The prefix becomes a byte that JSON never contains, so that one compiled pattern serves all queries.
    if prefix not in json:
        return json
    marked = _MARKED_LARGE if int(prefix) in LARGE_PREFIXES else _MARKED
    return marked.sub(revision, json.replace(prefix, b"\0")).replace(b"\0", prefix)
