"""The wire format of the steps in a snapshot's life on one node. The rules of `shard.protocol.wire` apply."""

from __future__ import annotations

from typing import Annotated

import msgspec
from msgspec import Meta

from themis_server.statemachine.history.restore_points import Era

_Group = Annotated[int, Meta(ge=1, le=0xFFFF)]
_Version = Annotated[int, Meta(ge=0, le=(1 << 53) - 1)]


class Hold(msgspec.Struct, array_like=True, frozen=True, tag="h"):
    """Hold back new writes, as the leader of `groups`. `origin` is the id of the node that takes the snapshot."""

    origin: str
    groups: tuple[_Group, ...]
    is_for_worker: bool = False
    """Whether it is exempt from the limit of open snapshots, because the limits of queries and cursors bound it."""
    limit_ms: Annotated[int, Meta(ge=0, le=60_000)] | None = None
    """Only for a restore point: the hold ends after this time. With 0 nothing is held, as suffices for one shard."""


class Capture(msgspec.Struct, array_like=True, frozen=True, tag="c"):
    """Every leader holds: keep a view of the held groups, and let writes go on."""


class OpenIntent(msgspec.Struct, array_like=True, frozen=True):
    """An unresolved write intent in the view of shard `group`; `home` is the shard that decides its transaction."""

    group: _Group
    version: _Version
    transaction: bytes
    home: _Group
    is_applying: bool = False
    """Whether it is large and applied in part, which proves its commit."""


class FindCommitted(msgspec.Struct, array_like=True, frozen=True, tag="f"):
    """Return those intents that a commit record in the view of their home shard covers."""

    intents: tuple[OpenIntent, ...]


class ApplyIntents(msgspec.Struct, array_like=True, frozen=True, tag="a"):
    """Make committed intents visible in the views of their shards. Sent once, before any read."""

    intents: tuple[OpenIntent, ...]


class ReadEvents(msgspec.Struct, array_like=True, frozen=True, tag="e"):
    """Read the next change events of a shard above version `after` from the view."""

    group: _Group
    after: _Version


class Renew(msgspec.Struct, array_like=True, frozen=True, tag="n"):
    """Restart the idle timeout of the view."""


class Pin(msgspec.Struct, array_like=True, frozen=True, tag="p"):
    """Keep the view under another id too, for a read-only transaction."""

    id: bytes
    user: str


class Release(msgspec.Struct, array_like=True, frozen=True, tag="x"):
    """End the hold and discard the view, whichever exists."""


class RoundTime(msgspec.Struct, array_like=True, frozen=True):
    """When the round of a restore point has captured the shards, and the point's label."""

    era: Era
    taken_ms: int
    label_ms: int


class ClockReading(msgspec.Struct, array_like=True, frozen=True):
    """A node's wall clock, the last stamp that it has got, and the time that has elapsed since."""

    unix_ms: int
    last: RoundTime | None = None
    elapsed_ms: int = 0


class EndRound(msgspec.Struct, array_like=True, frozen=True, tag="er"):
    """Like `Release`, for a restore point. This and the following steps exist since release 0.8."""

    outline: bytes = b""
    """If the point was stored: a digest of its catalog names and its retired shards."""
    stamp: RoundTime | None = None


class ReadPoints(msgspec.Struct, array_like=True, frozen=True, tag="rp"):
    """Read the restore points that a shard stores, from a key on. It needs no view, like the following."""

    group: _Group
    start: bytes
    limit: Annotated[int, Meta(ge=1, le=1000)]


class ReadCatalogNames(msgspec.Struct, array_like=True, frozen=True, tag="rl"):
    """Read the catalog names of such a point."""

    group: _Group
    key: bytes


class DiscardPoints(msgspec.Struct, array_like=True, frozen=True, tag="dp"):
    """Delete all restore points that a shard stores."""

    group: _Group


PointStep = ReadPoints | ReadCatalogNames | DiscardPoints
SnapshotStep = Hold | Capture | FindCommitted | ApplyIntents | ReadEvents | Renew | Pin | Release | EndRound | PointStep


class CapturedShard(msgspec.Struct, array_like=True, frozen=True):
    """A shard in a view: its last version, and the version from which its change events are retained."""

    group: int
    version: int
    horizon: int
    ranges_since: int
    """The epoch of the key ranges that it owns in the view."""


class SnapshotResult(msgspec.Struct, array_like=True, frozen=True, tag="s"):
    """The result of a step."""

    origins: int = 0
    """Of `Hold`: how many nodes have recently asked this one for holds."""
    shards: tuple[CapturedShard, ...] = ()
    """Of `Capture`."""
    events: tuple[tuple[int, bytes], ...] = ()
    """Of `ReadEvents`: (version, stored event); empty after the last."""
    intents: tuple[OpenIntent, ...] = ()
    """Of `Capture`: all that are open. Of `FindCommitted`: the committed ones."""
    unsettled: tuple[int, ...] = ()
    """Of `ApplyIntents`: the collections of large intents, which can be read only by key."""
    pause_ms: int = 0
    """Of `EndRound`: how long the node refuses further holds for restore points."""
    rows: tuple[tuple[bytes, bytes], ...] = ()
    """Of `ReadPoints` and `ReadCatalogNames`: keys and values."""
    clock: ClockReading | None = None
    """Of `Capture` and those two, since release 0.9."""
