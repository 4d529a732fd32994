"""The `metadata write-back` command: writes a stopped node's cached metadata to an etcd restored from a backup.

its directory --> CachedMetadata -+
etcd          --> StoreState -----+--> Comparison --> rejected, or: advance the revision, write the catalog,
other nodes   --> PeerState ------+                   then the topology (from then on nodes accept the store)
"""

from __future__ import annotations

from collections.abc import AsyncIterator, Callable, Iterable
from contextlib import asynccontextmanager
from typing import Final, NamedTuple

import msgspec

from themis_server.admin import join_tokens
from themis_server.admin.node_status import STATUS, NodeStatus, decode_status, encode_status_request
from themis_server.clock import SystemClock
from themis_server.config import Config
from themis_server.errors import StartRefusedError, ThemisServerError
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata import controller
from themis_server.metadata.catalog import catalog
from themis_server.metadata.recovery import writeback
from themis_server.metadata.recovery.writeback import CachedMetadata, Comparison, PeerState, StoreState
from themis_server.metadata.stores.high_water_mark import load_mark
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.fencing import Fence
from themis_server.metadata.topology.model import KEY, NODES, Topology
from themis_server.node.membership.peer_port import PeerAuthorizer, PeerPort
from themis_server.node.metadata.external_store import check_store_kind, configured_etcd
from themis_server.node.storage.encryption import unlock
from themis_server.node.storage.local_values import DiskMetadataCache
from themis_server.polling import poll, stop_after
from themis_server.storage.databases import dry_run
from themis_server.storage.directory import FORMAT, DataDirectory, DataDirectoryError, Identity, check_owner
from themis_server.storage.errors import EngineError

_ACCEPT_S: Final = 30.0
_POLL_S: Final = 0.2

Output = Callable[[str], None]


class WriteBackRefused(Exception):
    """The write-back is unsafe or impossible; the message gives the reason and the remedy."""


class _Directory(NamedTuple):
    identity: Identity
    cached: CachedMetadata


async def write_back(config: Config, without: Iterable[str], *, confirmed: bool, output: Output) -> None:
    """Show what would be written back; if `confirmed`, write it and wait until the other nodes accept the store.

    Args:
        config: The configuration of the node, which must be stopped.
        without: Unreachable nodes to exclude, although they may have newer metadata.
        confirmed: Whether to write; otherwise this is a dry run.
        output: Called with each line of output for the operator.

    Raises:
        WriteBackRefused: it is unsafe or impossible; nothing was changed unless the message says so.
    """
    directory = _read(config)
    try:
        async with _calls(config, directory) as calls:
            comparison = await _compare(config, directory.cached, calls, frozenset(without))
            _print_comparison(config.node.id, comparison, output)
            if not comparison.needed:
                output("The store has all that the nodes have seen: there is nothing to write back.")
                return
            reason = comparison.rejection_reason()
            if reason:
                raise WriteBackRefused(f"{reason}. Nothing was changed.")
            if not confirmed:
                output("Nothing was changed. Run again with --yes to write it back.")
                return
            await _rewrite(config, comparison, output)
            await _wait_until_accepted(calls, comparison, output)
    except ThemisServerError as error:
        raise WriteBackRefused(
            f"{error.detail}. If something was changed already, run the command again to resume."
        ) from error


def _read(config: Config) -> _Directory:
    """Read the cached metadata from the data directory of a stopped node."""
    path = config.node.data_path
    try:
        check_owner(path)
        directory = DataDirectory(path)
    except DataDirectoryError as error:
        raise WriteBackRefused(str(error)) from error
    try:
        shards = config.shards
        identity = directory.identify(
            Identity(FORMAT, config.node.id, config.node.cluster, shards.count, shards.virtual_nodes)
        )
        _, binding = unlock(directory, config.encryption, SystemClock().unix_ms())
        with dry_run(path, binding) as databases:
            cache = DiskMetadataCache(databases.state)
            check_store_kind(config, Fence(cache).seen, ())
            if configured_etcd(config) is None:
                raise WriteBackRefused("metadata.store is embedded: there is no external store to write to")
            cached = writeback.load_cached(cache, load_mark(cache))
    except (DataDirectoryError, EngineError) as error:
        raise WriteBackRefused(str(error)) from error
    finally:
        directory.close()
    if cached is None:
        raise WriteBackRefused("this node has never seen a topology")
    return _Directory(identity, cached)


@asynccontextmanager
async def _calls(config: Config, directory: _Directory) -> AsyncIterator[NodeCalls]:
    """Open a client for peer calls, with this node's identity."""
    if not config.peer.enabled:
        yield NodeCalls(None, SystemClock())
        return
    try:
        port = PeerPort(config, PeerAuthorizer(config, directory.identity, directory.cached.topology))
    except StartRefusedError as error:
        raise WriteBackRefused(str(error)) from error
    port.calls.start()
    try:
        yield NodeCalls(port.calls, SystemClock())
    finally:
        port.calls.stop()


async def _fetch_statuses(calls: NodeCalls, topology: Topology, me: str) -> dict[str, NodeStatus | None]:
    others = [node for node in topology.nodes if node.node_id != me]
    return await calls.read_each(others, STATUS, encode_status_request(()), decode_status)


async def _compare(config: Config, cached: CachedMetadata, calls: NodeCalls, without: frozenset[str]) -> Comparison:
    # Query the nodes first: otherwise a concurrent change would appear in their state but not in the store's.
    statuses = await _fetch_statuses(calls, cached.topology, config.node.id)
    etcd = configured_etcd(config)
    assert etcd is not None
    store = etcd.unfenced_store()
    try:
        topology, entries = await store.get(KEY), await store.list(catalog.ROOT)
        stored = StoreState(
            None if topology is None else topologies.decode(topology.data),
            0 if topology is None else topology.revision,
            entries,
            *await store.marks(),
        )
    finally:
        await store.close()
    others = [
        PeerState(node_id)
        if status is None
        else PeerState(node_id, status.epoch, *msgspec.structs.astuple(status.metadata_seen))
        for node_id, status in sorted(statuses.items())
    ]
    return Comparison(cached, stored, others, without, config.node.id)


def _print_comparison(me: str, comparison: Comparison, output: Output) -> None:
    cached, stored = comparison.cached, comparison.stored
    rows = [("", "epoch", "revision", "last change")]
    rows.append(
        (
            "etcd",
            "none" if stored.topology is None else str(stored.topology.epoch),
            str(stored.revision),
            str(stored.last_change),
        )
    )
    rows.append((f"{me} (this node)", str(cached.topology.epoch), str(cached.revision), str(cached.last_change)))
    rows += [
        (other.node_id, "does not answer", "", "")
        if other.epoch is None
        else (other.node_id, str(other.epoch), str(other.revision), str(other.last_change))
        for other in comparison.others
    ]
    widths = [max(len(row[column]) for row in rows) for column in range(len(rows[0]))]
    for row in rows:
        output("  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True)).rstrip())
    missing, changed, extra = comparison.differences()
    output(f"catalog: {missing} entries that etcd lacks, {changed} that differ, {extra} that were dropped since")
    topology = comparison.topology()
    output(f"topology: epoch {topology.epoch}, {len(topology.nodes)} nodes, {len(topology.shards)} shards")
    gap = comparison.revision - stored.revision
    output(f"etcd's revision is raised to {comparison.revision}, by {gap} empty changes; join tokens are removed")


async def _rewrite(config: Config, comparison: Comparison, output: Output) -> None:
    etcd = configured_etcd(config)
    assert etcd is not None
    rewriter = etcd.rewriter()
    try:
        await rewriter.raise_revision(comparison.revision, lambda at: output(f"revision {at} of {comparison.revision}"))
        for prefix in (NODES, controller.KEY, join_tokens.PREFIX):
            await rewriter.end_leases(prefix)
        await rewriter.change(comparison.catalog())
    finally:
        await rewriter.close()
    store = etcd.unfenced_store()
    try:
        topology = comparison.topology()
        expected = {KEY: comparison.stored.topology_revision}
        if await store.transaction(expected, comparison.completion()) is None:
            raise WriteBackRefused(
                "the topology in etcd was modified concurrently and was not replaced: check whether a running node "
                "accepts this etcd, then run again without --yes."
            )
    finally:
        await store.close()
    output(f"The topology of epoch {topology.epoch} is written.")


async def _wait_until_accepted(calls: NodeCalls, comparison: Comparison, output: Output) -> None:
    """Wait until the nodes that responded have adopted the written topology."""
    topology = comparison.topology()
    pending = {other.node_id for other in comparison.responders}
    me = next(iter({node.node_id for node in topology.nodes} - {other.node_id for other in comparison.others}), "")

    async def have_accepted() -> bool:
        statuses = await _fetch_statuses(calls, topology, me)
        for node_id in sorted(pending):
            status = statuses.get(node_id)
            if status is not None and status.epoch >= topology.epoch:
                output(f"{node_id} has accepted it.")
                pending.discard(node_id)
        return not pending

    if pending and not await poll(have_accepted, _POLL_S, stop_after(_ACCEPT_S)):
        raise WriteBackRefused(
            f"The metadata is written, but {', '.join(sorted(pending))} has not accepted it within {_ACCEPT_S:.0f} s; "
            "`themis-admin status` shows why. Run the command again to resume."
        )
    output("Start this node again.")
