"""The session token: the version of each shard that a client has seen, for read-your-writes and monotonic reads.

    shard_001:347839217664000,shard_004:347839217668096

Tokens are parsed strictly and bounded in size. Unknown shards, from an older topology, are harmless.

Once ranges have moved, a token also has the entry `_epoch:N`, the epoch of the token table. A version of a key's new
owner says nothing about the replicas of its old one, which a node with an older table would ask.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.shard.read_guard import Consistency, Level
from themis_server.statemachine.version import VERSION_MAX

HEADER: Final = "Themis-Session"
EPOCH: Final = "_epoch"
SHARDS_MAX: Final = 256
"""A response that touched more shards has no token: it would not fit into a header."""

_SENT_MAX: Final = 4096
_ENTRY: Final = re.compile(r"([A-Za-z0-9_][A-Za-z0-9_.-]{0,62}):([1-9][0-9]{0,15})", re.ASCII)


def parse(text: str) -> dict[str, int]:
    """Return shard id -> version; of a shard that is named twice, the greater one.

    Raises:
        ThemisServerError: invalid_header.
    """
    session: dict[str, int] = {}
    entries = text.split(",")
    if len(entries) > _SENT_MAX:
        raise _invalid(f"the session token names {len(entries)} shards; the limit is {_SENT_MAX}")
    for entry in entries:
        matched = _ENTRY.fullmatch(entry.strip(" \t"))
        if matched is None:
            raise _invalid(f"{entry.strip()[:80]!r} in the session is not of the form shard_id:version")
        version = int(matched[2])
        if version > VERSION_MAX:
            raise _invalid(f"the session gives {matched[1]} a version above {VERSION_MAX}")
        if version > session.get(matched[1], 0):
            session[matched[1]] = version
    return session


def render(session: Mapping[str, int]) -> str:
    """Return the token; empty if there are no versions, or too many."""
    if len(session) > SHARDS_MAX:
        return ""
    return ",".join([f"{shard_id}:{version}" for shard_id, version in sorted(session.items()) if version > 0])


def for_table(consistency: Consistency, table_epoch: int) -> Consistency:
    """Return how to read with a token table: from leaders, if the session has seen a newer one.

    A leader refuses keys that have moved, and the read then waits for the new table.
    """
    if consistency.session.get(EPOCH, 0) > table_epoch and consistency.level != Level.SNAPSHOT:
        return consistency._replace(level=Level.STRONG)
    return consistency


def _invalid(detail: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_HEADER, detail, parameter=HEADER)
