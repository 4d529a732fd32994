"""Restarts a cluster with what network faults need: namespaces, or proxies in front of the peer ports."""

from __future__ import annotations

import os
import tempfile
from pathlib import Path
from typing import Final

from robustness.cluster import StartOverrides
from robustness.faults import FaultContext
from robustness.network import Network
from robustness.proxy.control import LinkProxy

_PORT_SHIFT: Final = 2000


def enter_namespaces(context: FaultContext) -> None:
    """Restart the nodes in network namespaces, and move this thread, with the load, into the clients' one."""
    cluster = context.cluster
    context.network = Network({node.id: node.host for node in cluster.nodes.values()}, context.undo)
    context.network.create()
    cluster.move_into(context.network)
    cluster.wait_settled()


def insert_proxies(context: FaultContext) -> None:
    """Put a proxy in front of each peer port: it takes the node's old port, and the node another."""
    cluster = context.cluster
    cluster.stop_all()
    for node in cluster.nodes.values():
        behind = node.peer_port + _PORT_SHIFT
        settings = {"peer.port": str(behind), "peer.advertise": node.state.peer}
        node.always = node.always.combined_with(StartOverrides(settings=settings))
        control = Path(tempfile.gettempdir()) / f"themis-proxy-{os.getpid()}-{node.id}"
        proxy = LinkProxy(node.state.peer, f"{node.host}:{behind}", control, context.undo)
        proxy.start(context.network.command(node.id, ()) if context.network is not None else ())
        context.proxies[node.id] = proxy
    cluster.start_all()
    cluster.wait_settled()


def remove_proxies(context: FaultContext) -> None:
    """Take the proxies away again."""
    if not context.proxies:
        return
    cluster = context.cluster
    cluster.stop_all()
    for node in cluster.nodes.values():
        context.proxies.pop(node.id).stop()
        settings = {name: value for name, value in node.always.settings.items() if not name.startswith("peer.")}
        node.always = StartOverrides(node.always.wrapper, node.always.environment, settings)
    cluster.start_all()
    cluster.wait_settled()
