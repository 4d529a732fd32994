"""`themis-admin` subcommands that add, remove, rebalance and verify shards."""

from __future__ import annotations

import argparse
import math
import re
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, Final
from urllib.parse import quote, urlsplit

from tenacity import (
    RetryError,
    Retrying,
    retry_if_exception,
    retry_if_result,
    stop_after_attempt,
    stop_after_delay,
    wait_incrementing,
)

from themis_server._generated.placement import HASH_MAX
from themis_server.cli.admin.client import AdminError, Client, ResponseError, TlsFiles, UnreachableError
from themis_server.cli.admin.output import format_duration, render
from themis_server.cli.admin.waiting import wait_growing
from themis_server.cli.output import print_text

_REBALANCE: Final = "/api/admin/rebalance"
_ACTIVE: Final = ("running", "paused", "canceling")
_POLL_S: Final = 0.5
_UNAVAILABLE: Final = 503
_VERIFY_ATTEMPTS: Final = 5
_RATE: Final = re.compile(r"(\d{1,16}(?:\.\d+)?) ?(?:([kmgt])(i?))?b?(?:/s)?", re.IGNORECASE | re.ASCII)
_RATE_MAX: Final = 10**15
_NAMED_MAX: Final = 5
_UNITS: Final = ("B", "kB", "MB", "GB", "TB")


def parse_rate(text: str) -> int:
    """Return the bytes per second of a rate such as 100MB/s or 8MiB/s; 0 is no limit."""
    found = _RATE.fullmatch(text)
    if found is not None and not re.search("[A-Z]i?b", text):  # 100Mb/s would be bits
        power = "kmgt".index(found[2].lower()) + 1 if found[2] else 0
        rate: float = float(found[1]) * (1024 if found[3] else 1000) ** power
        if rate == 0 or 1 <= rate <= _RATE_MAX:
            return round(rate)
    raise argparse.ArgumentTypeError(f"must be bytes per second, such as 100MB/s or 8MiB/s, or 0, not {text!r}")


# Shards


def init_shard(client: Client, options: argparse.Namespace) -> int:
    """Adopt a shard that a node already holds."""
    body = _where(client, options) | {"adopt": True}
    response = client.request("PUT", _shard_path(options.shard_id), body)
    (shard,) = response["items"]
    held = [
        other["shard_id"]
        for other in client.get("/api/admin/shards")["items"]
        if any(replica["node_id"] == shard["node_id"] for replica in other["replicas"])
    ]
    text = f"{_placement(shard)}\n{shard['node_id']} holds {', '.join(held)}"
    return print_text(render(response, options.output, lambda wide: text))


def add_shard(client: Client, options: argparse.Namespace) -> int:
    """Add shards, or place an existing one."""
    body = _where(client, options)
    if options.shard_id is not None:
        response = client.request("PUT", _shard_path(options.shard_id), body)
    else:
        response = client.request("POST", "/api/admin/shards", body | {"count": options.count})
    lines = [_placement(shard) for shard in response["items"]]
    if any(shard["created"] for shard in response["items"]):
        lines.append("New shards get their keys from: themis-admin rebalance")
    return print_text(render(response, options.output, lambda wide: "\n".join(lines)))


def _placement(shard: Mapping[str, Any]) -> str:
    if shard["pinned"]:
        return f"{shard['shard_id']} is {'added and ' if shard['created'] else ''}pinned to {shard['node_id']}"
    return f"{shard['shard_id']} {'is added' if shard['created'] else 'exists'}; the cluster places its replicas"


def _where(client: Client, options: argparse.Namespace) -> dict[str, Any]:
    where = {} if options.datacenter is None else {"datacenter": options.datacenter}
    return where if options.node_address is None else where | {"node_id": _find_node(client, options)}


def _find_node(client: Client, options: argparse.Namespace) -> str:
    """Return the node with this id or address. An address that the topology does not have is asked who it is."""
    address, nodes = options.node_address, client.get("/api/admin/nodes")["items"]
    wanted = address.rpartition("://")[2].rstrip("/").lower()
    for node in nodes:
        url = urlsplit(node["endpoint"])
        if address == node["node_id"] or wanted in (url.netloc.lower(), node["peer"].lower()):
            return str(node["node_id"])
    scheme = "" if "://" in address else f"{urlsplit(nodes[0]['endpoint']).scheme}://"
    known = ", ".join(f"{node['node_id']} ({node['endpoint']})" for node in nodes)
    unknown = f"{address} is not a node of this cluster, which has {known}; add-node shows how a node joins"
    cluster_id = client.get("/health/live").get("cluster_id")
    try:
        other = Client([scheme + address], TlsFiles(options.ca, options.cert, options.key), options.request_timeout)
        if other.get("/health/live").get("cluster_id") == cluster_id:
            return str(other.get("/api/admin/status")["node_id"])
    except AdminError as error:
        raise AdminError(unknown) from error
    raise AdminError(unknown)


def split_shard(client: Client, options: argparse.Namespace) -> int:
    """Split a shard in two."""
    return _start(client, options, f"{_shard_path(options.shard)}/split", {})


def merge_shards(client: Client, options: argparse.Namespace) -> int:
    """Merge one shard into another."""
    return _start(client, options, f"{_shard_path(options.shard)}/merge", {"target": options.target})


def remove_shard(client: Client, options: argparse.Namespace) -> int:
    """Spread a shard over the others, and remove it."""
    return _start(client, options, f"{_shard_path(options.shard)}/remove", {})


def move_namespace(client: Client, options: argparse.Namespace) -> int:
    """Move a colocated namespace, or reserve or release its shard."""
    given = {"shard": options.shard, "dedicated": options.dedicated}
    body = {name: value for name, value in given.items() if value is not None}
    if not body:
        raise AdminError("namespace move needs --shard, --dedicated or --no-dedicated")
    return _start(client, options, f"/api/admin/namespaces/{quote(options.namespace, safe='')}/move", body)


def _shard_path(shard_id: str) -> str:
    return f"/api/admin/shards/{quote(shard_id, safe='')}"


# Rebalancing


def rebalance(client: Client, options: argparse.Namespace) -> int:
    """Start a rebalance, or steer it."""
    action, pace = options.action, _pace(options)
    if action == "start":
        return _start(client, options, _REBALANCE, {"by": options.by or "size"})
    unusable = {
        "--by": options.by,
        "--dry-run": options.dry_run and action != "rollback",
        "--mode or --max-transfer-rate": pace and action in ("pause", "cancel"),
        "--wait": options.wait and action == "pause",
    }
    for flag, is_given in unusable.items():
        if is_given:
            raise AdminError(f"rebalance {action} does not take {flag}")
    if action == "rollback":
        return _start(client, options, f"{_REBALANCE}/rollback", {})
    if action == "throttle" and not pace:
        raise AdminError("rebalance throttle needs --mode or --max-transfer-rate")
    response = client.request("PATCH", _REBALANCE, pace) if pace else None
    if action != "throttle":
        response = client.request("POST", f"{_REBALANCE}/{action}")
    return _finish(client, options, response)


def rebalance_status(client: Client, options: argparse.Namespace) -> int:
    """Show the progress of the rebalance; with --watch, until it ends. Return 1 if it has failed."""
    shown: list[str] = []

    def show(rebalance: Mapping[str, Any]) -> None:
        lines = _describe(rebalance).splitlines()
        changed = "\n".join(line for line in lines if line not in shown)
        shown[:] = lines
        print_text(render(rebalance, options.output, lambda wide: changed))

    response = client.get(_REBALANCE)
    if options.watch and response["state"] in _ACTIVE:
        response = _follow(client, response, show, None)
    show(response)
    return int(response["state"] == "failed")


def _pace(options: argparse.Namespace) -> dict[str, Any]:
    given = {"mode": options.mode, "max_bytes_per_s": options.max_transfer_rate}
    return {name: value for name, value in given.items() if value is not None}


def _start(client: Client, options: argparse.Namespace, path: str, body: dict[str, Any]) -> int:
    return _finish(client, options, client.request("POST", path, body | _pace(options) | {"dry_run": options.dry_run}))


def _finish(client: Client, options: argparse.Namespace, response: Any) -> int:
    """Print a rebalance, with --wait once it has ended; return 1 if it ended otherwise than asked."""
    is_unwanted = False
    if options.wait and response["state"] in _ACTIVE:
        wanted = ("done", "canceled") if response["state"] == "canceling" else ("done",)
        response = _follow(client, response, _StatusPrinter().show, options.timeout)
        is_unwanted = response["state"] not in wanted
    print_text(_render(response, options))
    return int(is_unwanted)


class _StatusPrinter:
    """Prints a rebalance's status line to standard error whenever it changes."""

    def __init__(self) -> None:
        self._shown = ""

    def show(self, response: Any) -> None:
        if response["status"] != self._shown:
            self._shown = response["status"]
            print(self._shown, file=sys.stderr)


def _follow(client: Client, response: Any, show: Callable[[Any], object], timeout_s: float | None) -> Any:
    """Poll until a rebalance has ended, showing each change. Restarts and elections do not end the wait."""
    limit_s = math.inf if timeout_s is None else timeout_s
    rebalance_id, shown = response["rebalance_id"], ""

    def is_active() -> bool:
        nonlocal response, shown
        if shown:  # the caller has fetched the first state
            try:
                response = client.get(_REBALANCE)
            except (UnreachableError, ResponseError) as error:
                if isinstance(error, ResponseError) and error.status != _UNAVAILABLE:
                    raise
                print(error.summary, file=sys.stderr)
        if response.get("rebalance_id") != rebalance_id:
            raise AdminError(f"rebalance {rebalance_id} has ended and another has started; see rebalance-status")
        if response["state"] not in _ACTIVE:
            return False
        if (text := _describe(response)) != shown:
            show(response)
            sys.stdout.flush()
            shown = text
        return True

    try:
        Retrying(retry=retry_if_result(bool), wait=wait_growing(_POLL_S, limit_s), stop=stop_after_delay(limit_s))(
            is_active
        )
    except RetryError:
        raise AdminError(f"timed out after {limit_s:g} s (the rebalance continues): {response['status']}") from None
    return response


def _render(response: Mapping[str, Any], options: argparse.Namespace) -> str:
    return render(response, options.output, lambda wide: _describe(response))


def _describe(rebalance: Mapping[str, Any]) -> str:
    title = rebalance["status"]
    if rebalance.get("rebalance_id") and rebalance["moves"]:
        rate = rebalance["max_bytes_per_s"]
        limit = f", at most {_size(rate)}/s" if rate else ""
        title = f"{rebalance['kind'].capitalize()} {rebalance['rebalance_id']} ({rebalance['mode']}{limit}): {title}"
    why = [f"Why: {rebalance['reason']}"] if "reason" in rebalance else []
    lines = [title, *why, *map(_describe_move, rebalance["moves"])]
    if (len(rebalance["moves"]) > 1 or "eta_s" in rebalance) and rebalance["state"] in _ACTIVE:
        lines.append(f"Total: {_progress(rebalance)}")
    if rebalance["state"] == "failed":
        lines.append(f"{rebalance['error']}\nThe data is where it was. To retry: themis-admin rebalance resume")
    return "\n".join(lines)


def _describe_move(move: Mapping[str, Any]) -> str:
    size = f"{_size(move['total_bytes'])}, {move['share']:.1%} of all keys"
    if move["state"] == "running":
        phase = move.get("phase", "copying")
        text = _progress(move) + ("" if phase == "copying" else f", {phase}")
    elif move.get("waiting_for"):
        text = f"waiting for {move['waiting_for']} ({size})"
    else:
        text = f"{move['state']} ({size})"
    if names := move.get("namespaces"):
        more = f" and {len(names) - _NAMED_MAX:,} more" if len(names) > _NAMED_MAX else ""
        text += f", with {', '.join(names[:_NAMED_MAX])}{more}"
    return f"Shard {move['source'].removeprefix('shard_')} → {move['target'].removeprefix('shard_')}: {text}"


def _progress(part: Mapping[str, Any]) -> str:
    copied, total = part["copied_bytes"], part["total_bytes"]
    text = f"{min(100 * copied // max(total, 1), 99)}% complete ({_size(copied)} / {_size(total)})"
    return text if part.get("eta_s") is None else f"{text}, ETA: {format_duration(part['eta_s'])}"


def _size(size_bytes: int) -> str:
    power = min((len(str(size_bytes)) - 1) // 3, len(_UNITS) - 1)
    value = size_bytes / 1000**power
    return f"{value:.{1 if power and value < 10 else 0}f}{_UNITS[power]}"


# Verification


def verify_shards(client: Client, options: argparse.Namespace) -> int:
    """Verify the token table and each shard. Return 1 if something is wrong or could not be checked."""
    shards = client.get("/api/admin/topology")["shards"]
    problems = list(_table_problems(shards))
    is_text = options.output in ("table", "wide")
    results = []
    for name in options.shards or sorted(shard["shard_id"] for shard in shards):
        results.append(result := _verify(client, name, checksums=options.checksums))
        if is_text:
            print_text(_describe_verification(result))
            sys.stdout.flush()
    failed = [result["shard_id"] for result in results if result["problems"]]
    summary = [*problems, f"Problems in {', '.join(failed)}." if failed else "No problems found in the shards."]
    document = {"ok": not (problems or failed), "problems": problems, "shards": results}
    print_text(render(document, options.output, lambda wide: "\n".join(summary)))
    return int(not document["ok"])


def _table_problems(shards: Sequence[Mapping[str, Any]]) -> Iterator[str]:
    ranges = [(int(each["start"], 16), int(each["end"], 16)) for shard in shards for each in shard["token_ranges"]]
    expected = 0
    for start, end in [*sorted(ranges), (HASH_MAX + 1, 0)]:
        if start != expected:
            owners = "no owner" if start > expected else "two owners"
            yield f"token table: hash {min(start, expected):016x} has {owners}"
        expected = end + 1


def _verify(client: Client, name: str, *, checksums: bool) -> Any:
    path = f"{_shard_path(name)}/verify"

    def verify() -> Any:
        result = client.request("POST", path, {"checksums": checksums})
        while result.get("cursor"):
            result = client.request("POST", path, {"cursor": result["cursor"]})
        return result

    try:
        return Retrying(
            retry=retry_if_exception(lambda error: isinstance(error, ResponseError) and error.status == _UNAVAILABLE),
            wait=wait_incrementing(_POLL_S, _POLL_S),
            stop=stop_after_attempt(_VERIFY_ATTEMPTS),
        )(verify)
    except RetryError as error:
        problem = f"it could not be verified: {error.last_attempt.exception()}"
        return {"shard_id": name, "replicas": [], "problems": [problem]}


def _describe_verification(result: Mapping[str, Any]) -> str:
    name, replicas = result["shard_id"], result["replicas"]
    if result["problems"]:
        return "".join(f"{name}: FAILED: {problem}\n" for problem in result["problems"])
    nodes = ", ".join(sorted(replica["node_id"] for replica in replicas))
    moving = "; in a move, so its ranges and statistics were not compared" if result["moving"] else ""
    return f"{name}: ok, {replicas[0]['entities']:,} entities, checksum {replicas[0]['checksum']} on {nodes}{moving}\n"
