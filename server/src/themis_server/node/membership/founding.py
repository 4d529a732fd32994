"""Decides whether a new node with `cluster.seeds` founds the cluster.

    themis-admin init --> any waiting node --cluster.init--> the first seed --cluster.seed--> every other seed

Only the first seed, in sorted order, founds, so concurrent requests meet in one event loop. It does so only if every
seed has the same list and knows of no cluster. A majority would not do: the silent seed may be the one with the data.
No seed can become a member after it has answered, since it joins only through seeds.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from typing import Final, Literal, TypeAlias

import msgspec

from themis_server.config import Cluster
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.peer import Handler, Identity, PeerAddress, PeerCalls, PeerFailed, PeerRefused, PeerUnreachable
from themis_server.peer.hello import connected_to_itself
from themis_server.security.secret_files import SecretFileError, is_cluster_secret

INIT: Final = "cluster.init"
SEED: Final = "cluster.seed"
_CALL_S: Final = {INIT: 10.0, SEED: 5.0}

Outcome: TypeAlias = Literal["founded", "exists", "empty"]


class _Request(msgspec.Struct, frozen=True):
    secret: str
    seeds: tuple[str, ...]


class Founding:
    """One node's part in founding a cluster. Event loop only.

    Args:
        node_id: This node.
        cluster: Its seeds and secret.
        calls: Calls the seeds.
        knows_cluster: Returns whether this node is a member of a cluster, or has evidence of one.
    """

    def __init__(
        self, node_id: str, cluster: Cluster, calls: PeerCalls, knows_cluster: Callable[[], Awaitable[bool]]
    ) -> None:
        self._node_id = node_id
        self._seeds = tuple(sorted(set(cluster.seeds)))
        self._secret_file = cluster.secret_file
        self._calls = calls
        self._knows_cluster = knows_cluster
        self.is_founder = False
        """Whether this node must found the cluster instead of joining it."""
        self.handlers: Mapping[str, Handler] = {INIT: self._handle_init, SEED: self._handle_seed}

    async def init(self, secret: str) -> Outcome:
        """Have the cluster founded, unless it exists.

        Raises:
            ThemisServerError: join_token_invalid, wrong_cluster; not_ready while a seed does not answer.
        """
        request = _Request(secret, self._seeds)
        if await self._state(request) == "exists":
            return "exists"
        return await self._ask(self._seeds[0], INIT, request) or await self._decide(request)

    async def _handle_init(self, caller: Identity, payload: bytes) -> bytes:
        request = _decode(payload)
        state = await self._state(request)
        return msgspec.msgpack.encode(await self._decide(request) if state == "empty" else state)

    async def _handle_seed(self, caller: Identity, payload: bytes) -> bytes:
        return msgspec.msgpack.encode(await self._state(_decode(payload)))

    async def _state(self, request: _Request) -> Outcome:
        if await self._knows_cluster() or self.is_founder:
            return "exists"
        check_secret(request.secret, self._secret_file, self._node_id)
        if request.seeds != self._seeds:
            raise ThemisServerError(
                ErrorCode.WRONG_CLUSTER,
                f"cluster.seeds of {self._node_id} is {', '.join(self._seeds)}, not {', '.join(request.seeds)}; "
                "give all nodes the same seeds",
            )
        return "empty"

    async def _decide(self, request: _Request) -> Outcome:
        answers = await asyncio.gather(
            *(self._ask(seed, SEED, request) for seed in self._seeds), return_exceptions=True
        )
        # Nothing is awaited between this check and the decision.
        if "exists" in answers or await self._state(request) == "exists":
            return "exists"
        for answer in answers:
            if isinstance(answer, BaseException):
                raise answer
        if answers[0] is not None:
            raise ThemisServerError(
                ErrorCode.WRONG_CLUSTER, f"the seed {self._seeds[0]} leads to several nodes; each seed must name one"
            )
        self.is_founder = True
        return "founded"

    async def _ask(self, seed: str, method: str, request: _Request) -> Outcome | None:
        """Return a seed's answer; None if the seed is this node."""
        address, payload = PeerAddress.of("", seed), msgspec.msgpack.encode(request)
        try:
            response = await self._calls.call(address, method, payload, timeout_s=_CALL_S[method])
        except PeerRefused as refused:
            raise refused.as_error() or not_ready(f"the seed {seed} refused: {refused}") from refused
        except PeerFailed as failed:
            if isinstance(failed, PeerUnreachable) and failed.rejection == connected_to_itself(self._node_id):
                return None
            raise not_ready(f"every seed must confirm that it is empty, but {failed}") from failed
        outcome: Outcome = msgspec.msgpack.decode(response, type=Outcome)
        return outcome


def check_secret(given: str, secret_file: str, node_id: str) -> None:
    """Raise join_token_invalid unless a caller knows this node's secret, or not_ready if the file is unusable."""
    try:
        is_known = is_cluster_secret(given, secret_file)
    except SecretFileError as error:
        raise not_ready(f"cluster.secret_file of {node_id}: {error}") from error
    if not is_known:
        raise ThemisServerError(
            ErrorCode.JOIN_TOKEN_INVALID, f"the secret differs from cluster.secret_file of {node_id}"
        )


def _decode(payload: bytes) -> _Request:
    try:
        return msgspec.msgpack.decode(payload, type=_Request)
    except msgspec.MsgspecError as error:
        raise ThemisServerError(ErrorCode.BAD_REQUEST, f"cannot decode the request: {error}") from error
