"""The first start of a node that joins: it asks seeds until one admits it, and waits for the metadata to arrive."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Final

from themis_server.config import Config
from themis_server.errors import StartRefusedError
from themis_server.metadata.join import METHOD, JoinRequest, JoinResponse, decode_response
from themis_server.metadata.topology import Node
from themis_server.node.peering import seeds
from themis_server.observability.log import get_logger
from themis_server.peer import PeerCalls, PeerFailed, PeerRefused
from themis_server.security.text_files import read_normalized

_PATIENCE_S: Final = 60.0
_PAUSE_S: Final = 0.5
_CALL_S: Final = 10.0
_ARRIVES_S: Final = 60.0
_ASK_AGAIN_S: Final = 1.0
_POLL_S: Final = 0.02
_log = get_logger(__name__)
_waits = _log.limited(burst=1, interval_s=10.0)


async def join(config: Config, calls: PeerCalls, me: Node) -> JoinResponse:
    """Ask the seeds in turn until one admits this node.

    One that refuses need not have the last word: a list of seeds that all nodes share has this one in it, too.

    Raises:
        StartRefusedError: all of them refuse for good, or none has admitted this node for a minute.
    """
    request = JoinRequest(_token(config), config.node.cluster, me, config.metadata.store).encoded()
    loop = asyncio.get_running_loop()
    deadline_s = loop.time() + _PATIENCE_S
    while True:
        why = []
        may_admit_later = False
        for seed in seeds(config.cluster.join):
            try:
                answer = decode_response(await calls.call(seed, METHOD, request, timeout_s=_CALL_S))
            except PeerRefused as refused:
                error = refused.as_error()
                may_admit_later |= error is not None and error.retryable(with_key=True)  # a node is admitted once
                why.append(f"{seed.where} does not admit this node: {refused}")
            except PeerFailed as failed:
                refusal = getattr(failed, "refusal", None)
                may_admit_later |= refusal is None
                said = (
                    failed if refusal is None else f"it does not speak to this node: {refusal.code}: {refusal.detail}"
                )
                why.append(f"{seed.where}: {said}")
            else:
                _log.info("cluster.joined", seed=seed.where, epoch=answer.decoded().epoch)
                return answer
        if not may_admit_later:
            raise StartRefusedError("; ".join(why))
        if loop.time() > deadline_s:
            raise StartRefusedError("no node of the cluster could be asked to join: " + "; ".join(why))
        _waits.warning("cluster.join.waits", why="; ".join(why))
        await asyncio.sleep(_PAUSE_S)


async def receive_metadata(
    has_arrived: Callable[[], bool],
    dismissed: Callable[[], str | None],
    find_back: Callable[[], Awaitable[None]],
    address: str,
) -> None:
    """Wait until the metadata has arrived at a node that was admitted.

    Args:
        has_arrived: Whether it has.
        dismissed: Why the cluster does not have this node any more, if so.
        find_back: Asks the members that are known for a newer topology.
        address: This node's peer port.

    Raises:
        StartRefusedError: the node was dismissed, or nothing has come for a minute.
    """
    loop = asyncio.get_running_loop()
    began_s = asked_s = loop.time()
    while not has_arrived():
        if (why := dismissed()) is not None:
            raise StartRefusedError(why)
        if loop.time() - asked_s > _ASK_AGAIN_S:
            # Who leads the metadata by now may have joined after this node was admitted: then it is a stranger.
            await find_back()
            asked_s = loop.time()
        if loop.time() - began_s > _ARRIVES_S:
            raise StartRefusedError(
                f"the cluster has admitted this node, and has not sent it the metadata within {_ARRIVES_S:.0f} s: "
                f"can its nodes reach {address}? Start it again to go on."
            )
        await asyncio.sleep(_POLL_S)


def _token(config: Config) -> str:
    file = Path(config.cluster.join_token_file)
    try:
        token = read_normalized(file).decode("ascii").strip()
    except (OSError, UnicodeDecodeError) as error:
        raise StartRefusedError(f"cluster.join_token_file: {file} cannot be read: {error}") from error
    if not token:
        raise StartRefusedError(f"cluster.join_token_file: {file} is empty")
    return token
