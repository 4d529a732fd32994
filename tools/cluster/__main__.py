"""`python -m tools.cluster`: the command line behind `./themis cluster`."""

from __future__ import annotations

import argparse
import json
import os
import signal
import sys
from collections.abc import Callable, Mapping
from pathlib import Path

from tools import tree
from tools.cluster import acting, etcd, forming, process, report, state
from tools.cluster.state import ClusterError, ClusterState, EtcdState, NodeState

DEFAULT = tree.CACHE / "cluster"
_SHAPE = {
    "nodes": "has {} data nodes",
    "read_replicas": "has {} read replicas",
    "base_port": "begins at port {}",
    "shards": "started with {} shards",
    "hosts": "has --hosts {}",
    "metadata": "has --metadata {}",
    "etcd_members": "has {} etcd members",
}
"""The flags of `up` that only a new cluster can follow."""
_ACTIONS = {
    "stop": "stop a node gracefully, transferring its leaderships first",
    "start": "start a node (or etcd) that was stopped or killed",
    "kill": "kill a node to simulate a crash (SIGKILL)",
    "pause": "pause a node (SIGSTOP)",
    "resume": "resume a paused node (SIGCONT)",
}


def main(arguments: list[str] | None = None) -> int:
    """Run one action on the cluster; returns the exit status."""
    options = parser().parse_args(arguments)
    action: Callable[[argparse.Namespace], int] = options.action
    try:
        return action(options)
    except (ClusterError, TimeoutError) as error:
        print(error, file=sys.stderr)
        return 1


def parser() -> argparse.ArgumentParser:
    """Return the parser of the actions and their flags."""
    top = argparse.ArgumentParser(prog="./themis cluster", description="Run a cluster of real nodes on this machine.")
    actions = top.add_subparsers(title="actions", metavar="ACTION", required=True)

    def add(name: str, about: str, action: Callable[[argparse.Namespace], int]) -> argparse.ArgumentParser:
        made = actions.add_parser(name, help=about, description=about)
        made.add_argument(
            "--data", metavar="DIR", type=_absolute, default=DEFAULT, help="cluster directory (default: .cache/cluster)"
        )
        made.set_defaults(action=action, name=name)
        return made

    up = add("up", "create or restart a cluster, and wait until it is fully replicated", _up)
    up.add_argument("--nodes", metavar="N", type=int, help="number of voting data nodes (default: 3)")
    up.add_argument("--read-replicas", metavar="N", type=int, help="number of additional read-only nodes")
    up.add_argument(
        "--base-port",
        "--port",
        metavar="N",
        type=int,
        help="client port of the first node (default: 8080)",
    )
    up.add_argument("--shards", metavar="N", type=int, help="shards that a new cluster starts with (default: 1)")
    up.add_argument("--metadata", choices=("embedded", "etcd"), help="metadata store (default: embedded)")
    up.add_argument("--etcd-members", metavar="N", type=int, help="number of etcd members to start (default: 1)")
    up.add_argument("--hosts", choices=("one", "each"), help="one shared IP address (default), or one per node")
    up.add_argument(
        "--encrypted", action="store_true", help="encrypt each node of a new cluster, with keys in DIR/keys"
    )
    up.add_argument(
        "--set",
        dest="settings",
        metavar="SECTION.KEY=VALUE",
        action="append",
        default=[],
        help="override a setting on all nodes; running ones restart",
    )
    status = add("status", "show the nodes and the shards", _status)
    status.add_argument("-o", "--output", choices=("table", "json"), default="table", help="output format")
    for name, about in _ACTIONS.items():
        add(name, about, _on_node).add_argument(
            "node", metavar="NODE", help="a node's number or id, etcd, or an etcd member's id"
        )
    act = add("act", "run one action and print the result as JSON, for scripts", _act)
    act.add_argument("words", metavar="WORD", nargs="+", help="nodes | settle | kill N | ... | lead SHARD NODE_ID")
    down = add("down", "stop all nodes, and etcd", _down)
    down.add_argument("--delete", action="store_true", help="also delete the cluster's data")
    return top


def _absolute(text: str) -> Path:
    return Path(text).expanduser().absolute()


def _up(options: argparse.Namespace) -> int:
    given = {name: value for name in _SHAPE if (value := getattr(options, name)) is not None}
    plan = forming.Plan(
        directory=options.data,
        encrypted=options.encrypted,
        settings=dict(_setting(text) for text in options.settings),
        **{"shards": 0, **given},
    )
    known = state.load(options.data) if (options.data / state.FILE).exists() else None
    if known is not None and known.whole:  # an incomplete cluster is re-created
        _refuse_other_cluster(known, given, is_encrypted=options.encrypted)
    elif plan.nodes < 1 or plan.read_replicas < 0:
        raise ClusterError("A cluster needs at least one node.")
    elif "etcd_members" in given and (plan.metadata != "etcd" or plan.etcd_members < 1):
        raise ClusterError("--etcd-members needs --metadata etcd, and at least one member.")
    print("\n" + report.table(report.collect(forming.up(plan, _say))))
    return 0


def _refuse_other_cluster(known: ClusterState, given: Mapping[str, object], *, is_encrypted: bool) -> None:
    """Reject flags that describe another cluster than the existing one."""
    remedy = f"and `up` only restarts it. {forming.RECREATE}"
    if is_encrypted and not all("encryption.key_file" in node.settings for node in known.nodes):
        raise ClusterError(f"The cluster in {known.dir} is not encrypted, {remedy}")
    first, kinds = known.nodes[0], [node.settings["node.kind"] for node in known.nodes]
    shape = {
        "nodes": kinds.count("data"),
        "read_replicas": kinds.count("read_replica"),
        "base_port": first.client_port,
        "shards": int(first.settings.get("shards.count", 1)),
        "hosts": "one" if first.client_host == process.HOST else "each",
        "metadata": known.metadata,
        "etcd_members": len(known.etcd),
    }
    for name, asked in given.items():
        if asked != shape[name]:
            raise ClusterError(f"The cluster in {known.dir} {_SHAPE[name].format(shape[name])}, not {asked}, {remedy}")


def _setting(text: str) -> tuple[str, str]:
    name, equals, value = text.partition("=")
    if not equals or "." not in name:
        raise ClusterError(f"{text!r} is not SECTION.KEY=VALUE")
    return name, value


def _say(line: str) -> None:
    print(line, flush=True)


def _status(options: argparse.Namespace) -> int:
    document = report.collect(state.load(options.data))
    print(json.dumps(document, indent=2) if options.output == "json" else report.table(document))
    return 0


def _on_node(options: argparse.Namespace) -> int:
    cluster = state.load(options.data)
    program = cluster.program(options.node)
    if options.name == "start":
        print(f"{program.id} is ready at {_started(cluster, program)}")
        return 0
    numbers = {
        "stop": signal.SIGTERM,
        "kill": signal.SIGKILL,
        "pause": signal.SIGSTOP,
        "resume": signal.SIGCONT,
    }
    process.send(program, numbers[options.name])
    if options.name in ("stop", "kill"):
        gone = process.wait_gone(program)
        cluster.save()
        if not gone:
            raise ClusterError(
                f"{program.id} has not stopped after {process.STOP_TIMEOUT_S:.0f} s; its log is {program.log}"
            )
    print(f"{program.id}: {options.name} done")
    return 0


def _started(cluster: ClusterState, program: NodeState | EtcdState) -> str:
    """Start a program, wait until it is ready, and return its address."""
    if isinstance(program, EtcdState):
        etcd.spawn(program, cluster.etcd)
        cluster.save()
        etcd.wait_ready(program)
        return program.client
    process.spawn(program)
    cluster.save()
    process.wait_ready(program)
    return program.endpoint


def _act(options: argparse.Namespace) -> int:
    print(json.dumps(acting.act(state.load(options.data), options.words)))
    return 0


def _down(options: argparse.Namespace) -> int:
    cluster = state.load(options.data)
    forming.stop_all(cluster)
    print(f"The cluster in {cluster.dir} is stopped.")
    if options.delete:
        forming.delete(cluster)
        print("Its data was deleted.")
    return 0


if __name__ == "__main__":
    os.chdir(tree.ROOT)
    sys.exit(main())
