"""The part of a promotion that running standby nodes do: checking that it is safe, and agreeing to restart for it.

    command --request--> source --position--> the other standby nodes, and through them the primary site
                         source --follow----> each stores the promotion, and restarts
                         the source stores it with those that agreed, and restarts (see `promotion_restart`)

If the source fails before it has stored the promotion, it tells the followers afterwards that there was none.
"""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Final

import msgspec

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.routing.node_calls import STATUS_TIMEOUT_S, NodeCalls
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.recovery.quorum_loss import RecoveryRefused
from themis_server.metadata.stores.local_cache import LocalCache
from themis_server.metadata.topology import sites
from themis_server.metadata.topology.model import CurrentTopology, Node, group_name
from themis_server.node.standby import primary_guard, promotion_report
from themis_server.node.standby.barrier import BarrierFollower
from themis_server.node.standby.lag import StandbyLagMeter
from themis_server.node.standby.primary_guard import PrimaryGuard
from themis_server.node.standby.promotion_restart import OUTCOME, Outcome, Promotion, data_groups, load_outcome
from themis_server.peer import Handler, Identity
from themis_server.security.private_files import write_private
from themis_server.statemachine import meta, version
from themis_server.storage.promotion_files import REQUEST_LIFETIME_S, Answer, PromotionFiles, Request

_POSITION: Final = "standby.position"
_FOLLOW: Final = "standby.follow"
_CALL_S: Final = 3 * STATUS_TIMEOUT_S
_POLL_S: Final = 0.25
_BEHIND_MAX_MS: Final = 1000
"""How much more the source may lose than the best standby node would."""


class _Position(msgspec.Struct, frozen=True):
    """What a standby node has."""

    versions: dict[int, int]
    """The last version of each group that it has a copy of."""
    reached: tuple[str, ...]
    """The nodes of the primary site that answer it."""
    barrier: int = 0
    """The last standby barrier that it has passed."""


@dataclass
class Promoter:
    """Serves the requests of `themis-server recover promote`, and those of the node that got one. Event loop only."""

    node_id: str
    files: PromotionFiles
    view: CurrentTopology
    catalog: Catalog
    local: LocalCache
    calls: NodeCalls
    clock: Clock
    guard: PrimaryGuard
    meter: StandbyLagMeter
    barriers: BarrierFollower
    restart: Callable[[], None]
    _answered: str = field(default="", init=False)

    @property
    def handlers(self) -> Mapping[str, Handler]:
        """The peer methods."""
        return {_POSITION: self._handle_position, _FOLLOW: self._handle_follow, OUTCOME: self._handle_outcome}

    async def run(self) -> None:
        """Answer requests until canceled."""
        while True:
            if not self.view.current.primary:
                await asyncio.sleep(1.0)
            await asyncio.sleep(_POLL_S)
            if not self.guard.is_promoting and (request := self._read_request()) is not None:
                self._answered = request.id
                try:
                    answer = await self._answer(request)
                except RecoveryRefused as refusal:
                    answer = Answer(request.id, "refused", str(refusal))
                write_private(self.files.answer, msgspec.json.encode(answer))
                if answer.status == "started":
                    self.restart()

    def _read_request(self) -> Request | None:
        try:
            age_s = self.clock.unix_ms() / 1000 - self.files.request.stat().st_mtime
            request = msgspec.json.decode(self.files.request.read_bytes(), type=Request)
        except (FileNotFoundError, msgspec.MsgspecError):
            return None
        return request if request.id != self._answered and abs(age_s) < REQUEST_LIFETIME_S else None

    async def _answer(self, request: Request) -> Answer:
        me, outcome = self.view.current.node(self.node_id), load_outcome(self.local)
        if me is None or not me.is_standby or request.action == "outcome":
            if outcome is not None and outcome.plan is not None and outcome.losses is not None:
                return Answer(
                    request.id, "promoted", promotion_report.result(outcome.plan, outcome.losses, self.catalog)
                )
            if outcome is not None and request.action == "outcome":
                raise RecoveryRefused(f"nothing was changed: {outcome.refusal}")
            if me is not None and me.datacenter == self.view.current.primary:
                raise RecoveryRefused(f"{self.node_id} is not a standby node: {me.datacenter} is the primary already")
            raise RecoveryRefused(f"{self.node_id} is not a standby node; `themis-admin status` lists them")
        followers = await self._check(me)
        complete_ms = self.meter.complete_ms()
        if request.action == "preview":
            since_ms = min([complete_ms.get(group, 0) for group in data_groups(self.view.current)]) or None
            return Answer(request.id, "possible", promotion_report.preview(self.view.current, me, followers, since_ms))
        await self._begin(Promotion(secrets.token_hex(8), me), followers, complete_ms)
        return Answer(request.id, "started", f"The nodes of {me.datacenter} restart to take over.\n")

    async def _check(self, me: Node) -> list[Node]:
        """Return the other nodes that can take part; raises `RecoveryRefused`."""
        topology = self.view.current
        others = [node for node in topology.nodes if node.datacenter != topology.primary and node != me]
        decode = msgspec.msgpack.Decoder(_Position).decode
        mine, answers = await asyncio.gather(
            self._position(), self.calls.read_each(others, _POSITION, b"", decode, timeout_s=_CALL_S)
        )
        positions = {me.node_id: mine} | {name: answer for name, answer in answers.items() if answer is not None}
        if reached := sorted({name for position in positions.values() for name in position.reached}):
            raise RecoveryRefused(
                f"the primary site still runs ({', '.join(reached)}). To switch without losing a write, run "
                f"`themis-admin set-primary {me.datacenter}`; if that site has lost its quorum for good, stop all of it"
            )
        self._require_majority(me, positions)
        owners = topology.owners
        needed = [meta.GROUP, *(shard.group for shard in topology.shards if shard.shard_id in owners)]
        candidates = {
            node.node_id: _behind_ms(positions[node.node_id], positions, needed)
            for node in (me, *others)
            if node.is_standby and node.node_id in positions and positions[node.node_id].versions.keys() >= {*needed}
        }
        if not candidates:
            missing = ", ".join(group_name(group) for group in needed if group not in mine.versions)
            raise RecoveryRefused(
                f"the standby is incomplete: {me.node_id} has no copy of {missing}, and no other node has all shards. "
                "Restore a backup, or keep what there is with `themis-server recover survey`, `plan` and `apply`"
            )
        # The primary has deleted or published data that only the nodes past its last barrier are sure to have.
        barrier = max(position.barrier for position in positions.values())
        candidates = {name: behind_ms for name, behind_ms in candidates.items() if positions[name].barrier == barrier}
        if (best := min(candidates, key=candidates.__getitem__, default=None)) is None:
            raise RecoveryRefused(
                "the node with the latest changes lacks a shard: use `themis-server recover survey`, `plan` and `apply`"
            )
        if me.node_id not in candidates or candidates[me.node_id] > candidates[best] + _BEHIND_MAX_MS:
            raise RecoveryRefused(f"{best} has writes that {me.node_id} lacks: run the command there")
        return [node for node in others if node.node_id in positions]

    def _require_majority(self, me: Node, answering: Mapping[str, object]) -> None:
        site = sites.standby_sites(self.view.current).get(me.datacenter, [me])
        taking_part = sites.taking_part(site, answering)
        if not sites.may_promote(site, taking_part):
            absent = ", ".join(node.node_id for node in site if node.node_id not in taking_part)
            raise RecoveryRefused(
                f"a promotion needs a majority of the nodes of {me.datacenter}, and {absent} does not answer: start "
                "it, or, if it is lost too, use `themis-server recover survey`, `plan` and `apply`"
            )

    async def _begin(self, promotion: Promotion, followers: list[Node], complete_ms: dict[int, int]) -> None:
        if self.guard.is_promoting:
            raise RecoveryRefused("another node has begun a promotion meanwhile")
        self.guard.is_promoting = True
        try:
            payload = msgspec.json.encode(promotion)
            answers = await self.calls.read_each(followers, _FOLLOW, payload, bytes, timeout_s=_CALL_S)
            agreed = {name: answer for name, answer in answers.items() if answer is not None}
            self._require_majority(promotion.source, {**agreed, self.node_id: b""})
            begun = msgspec.structs.replace(promotion, followers=tuple(agreed), complete_ms=complete_ms)
            write_private(self.files.pending, msgspec.json.encode(begun))
        finally:
            self.guard.is_promoting = self.files.pending.exists()

    async def _position(self) -> _Position:
        topology = self.view.current
        primary = [node for node in topology.nodes if node.datacenter == topology.primary]
        answers = await self.calls.read_each(primary, primary_guard.METHOD, b"", bytes)
        versions = {view.group: view.version for view in list(self.meter.views().values()) if view.applied}
        reached = tuple(name for name, answer in answers.items() if answer is not None)
        return _Position(versions, reached, self.barriers.passed)

    async def _handle_position(self, _: Identity, __: bytes) -> bytes:
        return msgspec.msgpack.encode(await self._position())

    async def _handle_follow(self, caller: Identity, payload: bytes) -> bytes:
        promotion, topology = msgspec.json.decode(payload, type=Promotion), self.view.current
        me = topology.node(self.node_id)
        is_outside = me is not None and topology.primary not in ("", me.datacenter)
        if self.guard.is_promoting or not is_outside or promotion.source.node_id != caller.node_id:
            raise ThemisServerError(ErrorCode.PLACEMENT_REFUSED, f"{self.node_id} cannot follow {caller.node_id}")
        write_private(self.files.pending, payload)
        self.guard.is_promoting = True
        self.restart()
        return b""

    async def _handle_outcome(self, _: Identity, payload: bytes) -> bytes:
        outcome = load_outcome(self.local)
        if outcome is not None and outcome.id == payload.decode():
            return msgspec.json.encode(msgspec.structs.replace(outcome, losses=None))
        if self.guard.is_promoting:
            raise not_ready("the promotion is not decided yet")
        return msgspec.json.encode(Outcome(payload.decode(), refusal=f"{self.node_id} has not gone ahead"))


def _behind_ms(position: _Position, positions: Mapping[str, _Position], groups: list[int]) -> int:
    """Return by how much a node's last write in any of the groups is older than that of another node."""
    return max(
        version.to_unix_ms(other.versions.get(group, 0)) - version.to_unix_ms(position.versions[group])
        for other in positions.values()
        for group in groups
    )
