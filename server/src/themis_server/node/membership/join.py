"""A node's part in the join protocol: it calls the seeds until one admits it, and later serves as a seed itself."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from functools import partial
from pathlib import Path
from typing import Final, NamedTuple

from themis_server import __version__
from themis_server.admin.encryption.admission import PlaintextGuard
from themis_server.admin.encryption.cluster import remote_status
from themis_server.admin.join_tokens import JoinTokens
from themis_server.config import Config
from themis_server.errors import StartRefusedError
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata.membership.join import METHOD, JoinRequest, JoinResponse, JoinService, decode_response
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.metadata.topology.manager import TopologyManager
from themis_server.metadata.topology.model import CurrentTopology, Node
from themis_server.node.membership.founding import check_secret
from themis_server.node.membership.peer_port import seeds
from themis_server.observability.log import get_logger
from themis_server.peer import PeerCalls, PeerFailed, PeerRefused
from themis_server.polling import poll, stop_after
from themis_server.security.secret_files import SecretFileError, read_cluster_secret
from themis_server.security.text_files import read_normalized
from themis_server.security.tokens import TOKEN_PREFIX

_JOIN_TIMEOUT_S: Final = 60.0
_PAUSE_S: Final = 0.5
_CALL_S: Final = 10.0
_METADATA_WAIT_S: Final = 60.0
_REDISCOVER_S: Final = 1.0
_POLL_S: Final = 0.02
_log = get_logger(__name__)
_waits = _log.limited(burst=1, interval_s=10.0)


class _Refusals(NamedTuple):
    reasons: str
    are_final: bool


def build_join_service(
    config: Config,
    manager: TopologyManager,
    view: CurrentTopology,
    store: MetadataStore,
    calls: NodeCalls,
    tokens: JoinTokens,
) -> JoinService:
    """Build what admits other nodes."""
    status_of = partial(remote_status, calls)
    guard = PlaintextGuard(config.node.id, view, store, status_of, is_encrypted=config.encryption.enabled)

    async def check(token: str) -> None:
        if token.startswith(TOKEN_PREFIX) or not config.cluster.secret_file:
            await tokens.check(token)
        else:
            check_secret(token, config.cluster.secret_file, config.node.id)

    return JoinService(manager, config.node.cluster, __version__, config.metadata.store, check, guard.check)


async def join(config: Config, calls: PeerCalls, me: Node) -> JoinResponse:
    """Call the seeds in turn until one admits this node.

    One rejection is not final: a seed list shared by all nodes includes this node itself.

    Raises:
        StartRefusedError: all seeds reject the node permanently, or none admits it within a minute.
    """
    token, loop = _read_token(config), asyncio.get_running_loop()
    deadline_s = loop.time() + _JOIN_TIMEOUT_S
    while isinstance(result := await _call_seeds(config, calls, me, token, config.cluster.join), _Refusals):
        if result.are_final:
            raise StartRefusedError(result.reasons)
        if loop.time() > deadline_s:
            raise StartRefusedError(f"could not join the cluster through any seed: {result.reasons}")
        await _pause(result)
    return result


async def join_or_wait(config: Config, calls: PeerCalls, me: Node, until: Callable[[], bool]) -> JoinResponse | None:
    """Call `cluster.seeds` until one admits this node, or return None once `until` holds.

    No rejection is final: an operator may yet found the cluster, free this node's name, or correct the secret.

    Raises:
        StartRefusedError: the secret cannot be read.
    """
    others = tuple(seed for seed in config.cluster.seeds if seed != me.peer)
    while not until():
        try:
            secret = read_cluster_secret(config.cluster.secret_file)
        except SecretFileError as error:
            raise StartRefusedError(f"cluster.secret_file: {error}") from error
        result = await _call_seeds(config, calls, me, secret, others)
        if not isinstance(result, _Refusals):
            return result
        await _pause(result)
    return None


async def _pause(refusals: _Refusals) -> None:
    _waits.warning("cluster.join.waits", why=refusals.reasons or "this node is the only seed: run `themis-admin init`")
    await asyncio.sleep(_PAUSE_S)


async def _call_seeds(
    config: Config, calls: PeerCalls, me: Node, token: str, addresses: tuple[str, ...]
) -> JoinResponse | _Refusals:
    request = JoinRequest(
        token,
        config.node.cluster,
        me,
        config.metadata.store,
        is_plaintext=not config.encryption.enabled,
        allows_plaintext=config.encryption.allow_plaintext,
    ).encoded()
    failures = []
    may_admit_later = False
    for seed in seeds(addresses):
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
    return _Refusals("; ".join(failures), are_final=not may_admit_later)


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
    requested_s = loop.time()

    async def check() -> bool:
        nonlocal requested_s
        if has_arrived():
            return True
        if (reason := removal_reason()) is not None:
            raise StartRefusedError(reason)
        if loop.time() - requested_s > _REDISCOVER_S:
            # The current metadata leader may have joined after this node was admitted, and be unknown to it.
            await rediscover()
            requested_s = loop.time()
        return False

    if not await poll(check, _POLL_S, stop_after(_METADATA_WAIT_S)):
        raise StartRefusedError(
            f"the cluster has admitted this node, but has not sent it the metadata within "
            f"{_METADATA_WAIT_S:.0f} s: check that its nodes can reach {address}, then start it again"
        )


def _read_token(config: Config) -> str:
    file = Path(config.cluster.join_token_file)
    try:
        token = read_normalized(file).decode("ascii").strip()
    except (OSError, UnicodeDecodeError) as error:
        raise StartRefusedError(f"cluster.join_token_file: {file} cannot be read: {error}") from error
    if not token:
        raise StartRefusedError(f"cluster.join_token_file: {file} is empty")
    return token
