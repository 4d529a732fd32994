"""Declares the subcommands that inspect and change the nodes and replicas of a cluster."""

from __future__ import annotations

import argparse

from themis_server.cli.admin import cluster
from themis_server.cli.admin.arguments import Actions, Verb, add_api_command, add_wait_flags
from themis_server.cli.admin.confirmation import add_yes_flag
from themis_server.cli.admin.join_token_commands import DAY_S, add_ttl_flag


def add_commands(commands: Actions) -> None:
    """Declare the subcommands."""
    command = add_api_command(commands, "status", "show a summary of cluster health", cluster.status)
    add_wait_flags(command, "wait until it is safe to restart a node (for rolling restarts)")
    add_api_command(commands, "nodes", "list the nodes", cluster.nodes)
    _add_node_command(commands, "node", "describe a node", cluster.node_show)
    add_api_command(commands, "shards", "list the shards", cluster.shards)
    shard = commands.add_parser("shard", help="describe a shard", allow_abbrev=False)
    shown = add_api_command(
        shard.add_subparsers(metavar="COMMAND", required=True), "show", "describe a shard", cluster.shard_show
    )
    shown.add_argument("shard", metavar="SHARD", help="shard id, e.g. shard_001")

    command = add_api_command(
        commands, "transfer-leader", "transfer a shard's leadership to another node", cluster.transfer_leader
    )
    command.add_argument("shard", metavar="SHARD", help="shard id")
    command.add_argument("node", metavar="NODE", nargs="?", help="new leader (default: the most up-to-date voter)")

    command = add_wait_flags(
        add_api_command(commands, "add-node", "create a join token and start command for a new node", cluster.add_node)
    )
    command.add_argument("node", metavar="NODE", help="id of the new node")
    add_ttl_flag(command)

    summary = "abandon a lost node, so that it can return on an empty directory, or a successor can join"
    command = add_yes_flag(add_wait_flags(add_api_command(commands, "replace-node", summary, cluster.replace_node)))
    command.add_argument("lost", metavar="NODE", help="id of the lost node")
    command.add_argument("node", metavar="NEW", nargs="?", help="id of a successor that needs a join token")
    command.set_defaults(ttl=DAY_S)

    add_wait_flags(_add_machine_command(commands, "drain", "move all replicas off a node", cluster.drain))
    _add_machine_command(commands, "undrain", "cancel the drain of a node", cluster.undrain)
    command = add_wait_flags(
        _add_machine_command(commands, "remove-node", "remove a node permanently", cluster.remove_node)
    )
    command.add_argument(
        "--force", action="store_true", help="remove it even if it holds replicas; it can never rejoin"
    )
    add_yes_flag(command)

    command = add_wait_flags(
        add_api_command(commands, "replace-replica", "move a replica to another node", cluster.replace_replica)
    )
    command.add_argument("shard", metavar="SHARD", help="shard id")
    command.add_argument("source", metavar="FROM", help="node that holds the replica")
    command.add_argument("target", metavar="TO", nargs="?", help="destination node (default: chosen by the cluster)")
    command.add_argument(
        "--force",
        action="store_true",
        help="proceed even if the shard has no leader; data held only by lost nodes is discarded",
    )

    command = add_wait_flags(
        add_api_command(commands, "set-replicas", "set the replication factor", cluster.set_replicas)
    )
    command.add_argument("count", metavar="N", type=int, help="replicas per shard; an odd number is recommended")

    summary = "keep all voters in one datacenter, and make the others standby sites; switches without losing a write"
    command = add_wait_flags(add_api_command(commands, "set-primary", summary, cluster.set_primary))
    choice = command.add_mutually_exclusive_group(required=True)
    choice.add_argument("datacenter", metavar="DATACENTER", nargs="?", help="a value of node.datacenter")
    choice.add_argument("--none", action="store_true", help="let all datacenters hold voters again")

    upgrade = commands.add_parser("upgrade", help="finalize an upgrade", allow_abbrev=False)
    summary = "enable the features of the release that all nodes run; this rules out a rollback"
    actions = upgrade.add_subparsers(metavar="COMMAND", required=True)
    add_yes_flag(add_api_command(actions, "finalize", summary, cluster.finalize_upgrade))


def _add_node_command(commands: Actions, name: str, summary: str, verb: Verb) -> argparse.ArgumentParser:
    command = add_api_command(commands, name, summary, verb)
    command.add_argument("node", metavar="NODE", help="node id")
    return command


def _add_machine_command(commands: Actions, name: str, summary: str, verb: Verb) -> argparse.ArgumentParser:
    command = _add_node_command(commands, name, summary, verb)
    command.add_argument("--machine", action="store_true", help="include all processes of the machine of this name")
    return command
