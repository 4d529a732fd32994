"""The session token: the version of each shard that a client has seen, for read-your-writes and monotonic reads.

    shard_001:347839217664000,shard_004:347839217668096

Tokens are parsed strictly and bounded in size. Unknown shards, from an older topology, are harmless.

Once ranges have moved, a token also has the entry `_epoch:N`, the epoch of the token table. A version of a key's new
owner says nothing about the replicas of its old one, which a node with an older table would ask.

A token of too many shards is folded: `_floor:V` replaces the older entries, and is an upper bound on what the client
has seen in any shard without a greater entry. An idle shard never reaches V, so a read is strong instead of waiting.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping
from functools import lru_cache
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.topology.shard_map import ShardMap
from themis_server.shard.consistency.read_guard import Consistency, Level
from themis_server.statemachine.version import VERSION_MAX

HEADER: Final = "Themis-Session"
EPOCH: Final = "_epoch"
FLOOR: Final = "_floor"
SHARDS_MAX: Final = 256
"""A token of more shards is folded: it would not fit into a header."""

_KEPT: Final = 64
"""The shards that a folded token lists. It then fits the 4 KiB that nginx allows for all headers of a response."""
_UNREACHABLE_EPOCH: Final = VERSION_MAX
"""The epoch of a folded token. SDKs and nodes of release 0.4 ignore the floor, and this makes their reads strong."""
_SENT_MAX: Final = 4096
_CACHED_TOKENS: Final = 64
"""Between writes, requests and responses repeat the same tokens."""
_ENTRY: Final = re.compile(r"([A-Za-z0-9_][A-Za-z0-9_.-]{0,62}):([1-9][0-9]{0,15})", re.ASCII)


def parse(text: str) -> dict[str, int]:
    """Return shard id -> version; of a shard that is named twice, the greater one.

    Raises:
        ThemisServerError: invalid_header.
    """
    return dict(_parse(text))


@lru_cache(_CACHED_TOKENS)
def _parse(text: str) -> Mapping[str, int]:
    session: dict[str, int] = {}
    entries, is_folded = text.split(","), False
    if len(entries) > _SENT_MAX:
        raise _invalid(f"the session token names {len(entries)} shards; the limit is {_SENT_MAX}")
    for entry in entries:
        matched = _ENTRY.fullmatch(entry.strip(" \t"))
        if matched is None:
            raise _invalid(f"{entry.strip()[:80]!r} in the session is not of the form shard_id:version")
        version = int(matched[2])
        if version > VERSION_MAX:
            raise _invalid(f"the session gives {matched[1]} a version above {VERSION_MAX}")
        if version == _UNREACHABLE_EPOCH and matched[1] == EPOCH:
            is_folded = True
        elif version > session.get(matched[1], 0):
            session[matched[1]] = version
    if is_folded and not (FLOOR in session and EPOCH in session):  # the client has lost one of them
        session[EPOCH] = _UNREACHABLE_EPOCH
    return session


def render(session: Mapping[str, int]) -> str:
    """Return the token; empty if there are no versions."""
    if len(session) > SHARDS_MAX:
        session = _fold(session)
    return _render(*session.items())


@lru_cache(_CACHED_TOKENS)
def _render(*entries: tuple[str, int]) -> str:
    return ",".join([f"{shard_id}:{version}" for shard_id, version in sorted(entries) if version > 0])


def _fold(session: Mapping[str, int]) -> dict[str, int]:
    newest = sorted(session.keys() - {EPOCH, FLOOR}, key=lambda shard_id: (-session[shard_id], shard_id))
    floor = max(session[newest[_KEPT]], session.get(FLOOR, 0))
    return {EPOCH: _UNREACHABLE_EPOCH, FLOOR: floor} | {shard_id: session[shard_id] for shard_id in newest[:_KEPT]}


def for_table(consistency: Consistency, table_epoch: int) -> Consistency:
    """Return how to read with a token table: strongly, if the session has seen a newer one or has a floor.

    A leader refuses keys that have moved, and the read then waits for the new table.
    """
    if consistency.level in (Level.STRONG, Level.SNAPSHOT):
        return consistency
    if consistency.session.get(EPOCH, 0) > table_epoch:
        return consistency._replace(level=Level.STRONG)
    if FLOOR in consistency.session:
        return consistency._replace(level=Level.STRONG, level_at_floor=consistency.level)
    return consistency


def since_conversions(consistency: Consistency, shard_map: ShardMap) -> Consistency:
    """Keep a read from replicas that are behind the last conversion: they have a partial copy, or the original."""
    least = shard_map.min_version
    if not least or consistency.level in (Level.STRONG, Level.SNAPSHOT):
        return consistency
    newer = {name: seen for name, seen in consistency.session.items() if seen > least or name in (EPOCH, FLOOR)}
    return consistency._replace(session=shard_map.min_versions | newer)


def for_shards(consistency: Consistency, shard_ids: Iterable[str], applied: Callable[[str], int]) -> Consistency:
    """Return the requested level again if some shards are all known to have reached the session's floor.

    `applied` returns the version of a shard's local replica, or 0.
    """
    seen, level = consistency.session, consistency.level_at_floor
    if level is None:
        return consistency
    needed = {shard_id: max(seen.get(shard_id, 0), seen[FLOOR]) for shard_id in shard_ids}
    if any(max(seen.get(shard_id, 0), applied(shard_id)) < seen[FLOOR] for shard_id in needed):
        return consistency
    return Consistency(level, consistency.max_lag_ms, needed)


def _invalid(detail: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_HEADER, detail, parameter=HEADER)
