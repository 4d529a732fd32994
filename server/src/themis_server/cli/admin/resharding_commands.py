"""Declares the subcommands that add, remove, rebalance and verify shards."""

from __future__ import annotations

import argparse
from functools import partial

from themis_server.cli.admin import resharding
from themis_server.cli.admin.arguments import Actions, Verb, add_api_command


def add_commands(commands: Actions) -> None:
    """Declare the subcommands."""
    add_moving = partial(add_moving_command, commands)

    command = add_api_command(
        commands, "init-shard", "adopt a shard that a node holds, and pin it there", resharding.init_shard, places=True
    )
    command.add_argument("--shard-id", metavar="SHARD", default="shard_001", help="shard id (default: shard_001)")
    command = add_api_command(
        commands, "add-shard", "add shards, or place an existing one on a node", resharding.add_shard, places=True
    )
    which = command.add_mutually_exclusive_group()
    which.add_argument("--shard-id", metavar="SHARD", help="shard id, e.g. shard_009 (default: the next unused one)")
    which.add_argument("--count", metavar="N", type=int, default=1, help="how many shards to add (default: 1)")

    command = add_moving("split-shard", "move half of a shard to a new one", resharding.split_shard)
    command.add_argument("shard", metavar="SHARD", help="shard id")
    command = add_moving("merge-shards", "move a shard into another, and remove it", resharding.merge_shards)
    command.add_argument("shard", metavar="FROM", help="shard to remove")
    command.add_argument("target", metavar="INTO", help="shard that remains")
    command = add_moving("remove-shard", "spread a shard over the others, and remove it", resharding.remove_shard)
    command.add_argument("shard", metavar="SHARD", help="shard id")

    command = add_moving("rebalance", "even out the shards, or steer the running rebalance", resharding.rebalance)
    command.add_argument(
        "action",
        nargs="?",
        default="start",
        choices=("start", "pause", "resume", "throttle", "cancel", "rollback"),
        help="default: start; throttle changes the pace, rollback reverses the last rebalance",
    )
    command.add_argument("--by", choices=("size", "load"), help="what to even out (default: size)")
    command = add_api_command(
        commands, "rebalance-status", "show the progress of the rebalance", resharding.rebalance_status
    )
    command.add_argument("--watch", action="store_true", help="show each change until the rebalance ends")

    command = add_api_command(commands, "verify-shards", "check the data of the shards", resharding.verify_shards)
    command.add_argument("shards", metavar="SHARD", nargs="*", help="shard ids (default: all)")
    command.add_argument("--checksums", action="store_true", help="also compare all replicas of each shard")


def add_moving_command(commands: Actions, name: str, summary: str, verb: Verb) -> argparse.ArgumentParser:
    """Add a command that moves data between shards, with the flags for its pace."""
    command = add_api_command(commands, name, summary, verb)
    command.add_argument("--mode", choices=("gradual", "fast"), help="gradual (the default) yields to client requests")
    command.add_argument(
        "--max-transfer-rate",
        metavar="RATE",
        type=resharding.parse_rate,
        help="limit for all moves together, e.g. 100MB/s; 0 for none (the default)",
    )
    command.add_argument("--dry-run", action="store_true", help="print the plan and change nothing")
    command.add_argument("--wait", action="store_true", help="wait until the moves have ended")
    command.add_argument("--timeout", metavar="SECONDS", type=float, help="timeout of --wait (default: none)")
    return command
