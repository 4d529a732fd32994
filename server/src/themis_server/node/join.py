"""A node's part in the join protocol: it calls the seeds until one admits it, and later serves as a seed itself."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from functools import partial
from pathlib import Path
from typing import Final

from themis_server import __version__
from themis_server.admin.encryption.admission import PlaintextGuard
from themis_server.admin.encryption.cluster import remote_status
from themis_server.admin.join_tokens import JoinTokens
from themis_server.config import Config
from themis_server.errors import StartRefusedError
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata.join import METHOD, JoinRequest, JoinResponse, JoinService, decode_response
from themis_server.metadata.store import MetadataStore
from themis_server.metadata.topology import Node, TopologyView
from themis_server.metadata.topology_manager import TopologyManager
from themis_server.node.peer_port import seeds
from themis_server.observability.log import get_logger
from themis_server.peer import PeerCalls, PeerFailed, PeerRefused
from themis_server.security.text_files import read_normalized

_JOIN_TIMEOUT_S: Final = 60.0
_PAUSE_S: Final = 0.5
_CALL_S: Final = 10.0
_METADATA_WAIT_S: Final = 60.0
_REDISCOVER_S: Final = 1.0
_POLL_S: Final = 0.02
_log = get_logger(__name__)
_waits = _log.limited(burst=1, interval_s=10.0)


def build_join_service(
    config: Config,
    manager: TopologyManager,
    view: TopologyView,
    store: MetadataStore,
    calls: NodeCalls,
    tokens: JoinTokens,
) -> JoinService:
    """Build what admits other nodes."""
    status_of = partial(remote_status, calls)
    guard = PlaintextGuard(config.node.id, view, store, status_of, is_encrypted=config.encryption.enabled)
    return JoinService(manager, config.node.cluster, __version__, config.metadata.store, tokens.check, guard.check)


async def join(config: Config, calls: PeerCalls, me: Node) -> JoinResponse:
    """Call the seeds in turn until one admits this node.

    One rejection is not final: a seed list shared by all nodes includes this node itself.

    Raises:
        StartRefusedError: all seeds reject the node permanently, or none admits it within a minute.
    """
    request = JoinRequest(
        _read_token(config),
        config.node.cluster,
        me,
        config.metadata.store,
        is_plaintext=not config.encryption.enabled,
        allows_plaintext=config.encryption.allow_plaintext,
    ).encoded()
    loop = asyncio.get_running_loop()
    deadline_s = loop.time() + _JOIN_TIMEOUT_S
    while True:
        failures = []
        may_admit_later = False
        for seed in seeds(config.cluster.join):
            try:
                response = decode_response(await calls.call(seed, METHOD, request, timeout_s=_CALL_S))
            except PeerRefused as refused:
                error = refused.as_error()
                may_admit_later |= error is not None and error.retryable(with_key=True)  # joining is idempotent
                failures.append(f"{seed.where} does not admit this node: {refused}")
            except PeerFailed as failed:
                rejection = getattr(failed, "rejection", None)
                may_admit_later |= rejection is None
                reason = (
                    failed if rejection is None else f"it rejected the connection: {rejection.code}: {rejection.detail}"
                )
                failures.append(f"{seed.where}: {reason}")
            else:
                _log.info("cluster.joined", seed=seed.where, epoch=response.decoded().epoch)
                return response
        if not may_admit_later:
            raise StartRefusedError("; ".join(failures))
        if loop.time() > deadline_s:
            raise StartRefusedError("could not join the cluster through any seed: " + "; ".join(failures))
        _waits.warning("cluster.join.waits", why="; ".join(failures))
        await asyncio.sleep(_PAUSE_S)


async def receive_metadata(
    has_arrived: Callable[[], bool],
    removal_reason: Callable[[], str | None],
    rediscover: Callable[[], Awaitable[None]],
    address: str,
) -> None:
    """Wait until a newly admitted node has received the metadata.

    Args:
        has_arrived: Returns whether it has.
        removal_reason: Returns why the node is no longer a member, or None.
        rediscover: Requests a newer topology from the known members.
        address: This node's peer address.

    Raises:
        StartRefusedError: the node was removed, or nothing arrived within a minute.
    """
    loop = asyncio.get_running_loop()
    began_s = requested_s = loop.time()
    while not has_arrived():
        if (reason := removal_reason()) is not None:
            raise StartRefusedError(reason)
        if loop.time() - requested_s > _REDISCOVER_S:
            # The current metadata leader may have joined after this node was admitted, and be unknown to it.
            await rediscover()
            requested_s = loop.time()
        if loop.time() - began_s > _METADATA_WAIT_S:
            raise StartRefusedError(
                f"the cluster has admitted this node, but has not sent it the metadata within "
                f"{_METADATA_WAIT_S:.0f} s: check that its nodes can reach {address}, then start it again"
            )
        await asyncio.sleep(_POLL_S)


def _read_token(config: Config) -> str:
    file = Path(config.cluster.join_token_file)
    try:
        token = read_normalized(file).decode("ascii").strip()
    except (OSError, UnicodeDecodeError) as error:
        raise StartRefusedError(f"cluster.join_token_file: {file} cannot be read: {error}") from error
    if not token:
        raise StartRefusedError(f"cluster.join_token_file: {file} is empty")
    return token
