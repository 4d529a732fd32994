"""The workloads that the entity cache's policy, its saved hot set, Bloom filters and request coalescing are for."""

from __future__ import annotations

import time
from collections.abc import Iterable, Sequence
from typing import Final

import msgspec

from benchmarks import clusters, rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, paired_ratio
from benchmarks.load import documents, requests, rows, wrk
from benchmarks.load.orders import NAMESPACE, Index, order_rows, urns, write_orders
from benchmarks.load.preload import check_batch, fill
from benchmarks.load.wrk import Load
from benchmarks.rounds import Sample

_BATCH: Final = 100
_ENTRY_BYTES: Final = 400
_METRICS_AGE_S: Final = 1.2
_WARM_WITHIN_S: Final = 60
_CACHE: Final = "themis_entity_cache_"
_FOUND: Final = "of reads are hits"


def run(bench: Bench) -> list[Figure]:
    """Measure each part on servers of its own."""
    keys = documents.uuids(bench.stored)
    return [*_hot_set(bench, keys), _absent_keys(bench, keys), _absent_values(bench), *_hot_key(bench, keys)]


def _hot_set(bench: Bench, keys: Sequence[str]) -> list[Figure]:
    """With a cache for a tenth of the documents, and a twentieth of them hot."""
    hot, data = keys[: len(keys) // 20], bench.scratch / "hot"
    size = {"storage__entity_cache_bytes": str(len(keys) // 10 * _ENTRY_BYTES)}
    bench.say("the hot set after a scan, and after a restart")
    with servers.themis(data, **size) as node:
        fill(node.port, keys)
        _read(node.port, [*hot, *hot, *keys])
        after_scan = _hit_ratio(node.port, hot)
    with servers.themis(data, **size) as node:
        began_s = time.monotonic()
        while _metric(node.port, f"{_CACHE}warmed_total") < len(hot) and time.monotonic() < began_s + _WARM_WITHIN_S:
            pass
        note = f"loaded within {time.monotonic() - began_s:.1f} s"
        after_restart = _hit_ratio(node.port, hot)
    bench.say("a pinned collection beside hotter documents")
    rare = write_orders(bench.scratch, "orders", range(len(hot) // 2))
    with servers.themis(data, storage__pinned_collections=f"{NAMESPACE}/orders", **size) as node:
        rows.fill(node.port, [rare])
        time.sleep(_METRICS_AGE_S)
        pinned = [urns("orders") + uuid for uuid, _ in order_rows("orders", range(len(hot) // 2))]
        _read_urns(node.port, pinned)
        _read(node.port, [key for at in range(0, len(keys), _BATCH) for key in [*keys[at : at + _BATCH]] * 2])
        before = _metric(node.port, f"{_CACHE}misses_total")
        _read_urns(node.port, pinned)
        after_churn = 1 - (_metric(node.port, f"{_CACHE}misses_total") - before) / len(pinned)
    return [
        Figure("the hot set after a scan of ten times the cache", after_scan, _FOUND),
        Figure("the hot set after a restart", after_restart, _FOUND, note=note),
        Figure("a pinned collection after all else was read twice", after_churn, _FOUND),
    ]


def _absent_keys(bench: Bench, keys: Sequence[str]) -> Figure:
    stored, absent = keys[: len(keys) // 2], keys[len(keys) // 2 :]
    bodies = documents.batch_get_bodies(absent, _BATCH, 100)
    load = _load(bench, "absent-keys", (requests.send("POST", "/batch/get", body) for body in bodies), 16)
    bench.say("batch_get of absent keys, with and without the cache")
    with (
        servers.themis(bench.scratch / "cached") as cached,
        servers.themis(bench.scratch / "uncached", storage__entity_cache_bytes="0") as uncached,
    ):
        for node in (cached, uncached):
            fill(node.port, stored)
        taken = rounds.alternate(bench.effort, [rounds.contender(node, load) for node in (cached, uncached)])
    return _compare(f"batch_get of {_BATCH} absent keys, of the same without the cache", taken)


def _absent_values(bench: Bench) -> Figure:
    """More distinct values than the cache holds, as when each new sign-up checks its name."""
    orders = write_orders(bench.scratch, "orders", range(bench.stored))
    query = "FOR o IN orders FILTER o.total == @total RETURN o"
    bodies = (
        {"namespace": NAMESPACE, "query": query, "params": {"total": -total}, "options": {"cache": False}}
        for total in range(1, 50_000)
    )
    asked = (requests.send("POST", "/query/aql", msgspec.json.encode(body)) for body in bodies)
    load, small = _load(bench, "absent-values", asked, 16), {"storage__entity_cache_bytes": str(1 << 20)}
    bench.say("index lookups of absent values, with and without Bloom filters")
    with (
        servers.themis(bench.scratch / "filtered", **small) as filtered,
        servers.themis(bench.scratch / "unfiltered", storage__index_filter_bytes="0", **small) as unfiltered,
    ):
        for node in (filtered, unfiltered):
            rows.fill(node.port, [orders])
            Index(node.port, "orders", "total").build()
        taken = rounds.alternate(bench.effort, [rounds.contender(node, load) for node in (filtered, unfiltered)])
        answered, passed = (
            _metric(filtered.port, f"themis_index_filter_{name}_total") for name in ("negatives", "false_positives")
        )
    if not answered:
        raise servers.ServerError("no lookup was answered by a Bloom filter")
    note = f"{passed / (answered + passed):.2%} false positives"
    return _compare("index lookup of an absent value, of the same without Bloom filters", taken, note=note)


def _hot_key(bench: Bench, keys: Sequence[str]) -> list[Figure]:
    keys = keys[:10_000]
    bench.say("strong GETs through a follower: of one key, and of many in its shard")
    with clusters.running(bench.scratch / "cluster") as cluster:
        fill(cluster.port, keys)
        cluster.wait_balanced()
        leaders = cluster.leaders()
        shard = leaders.shard_of(keys[0])
        node = next(node for node in cluster.nodes if shard not in leaders.led_by(node.id))
        contenders = []
        for name, asked in (("one", keys[:1]), ("many", [key for key in keys if leaders.shard_of(key) == shard])):
            load = _load(bench, name, (requests.get(requests.entity_path(key)) for key in asked), 64)
            target = wrk.Target(node.client_host, node.client_port, load.requests)
            contenders.append(cluster.contender(clusters.NodeRequests([target]), load.connections))
        taken = rounds.alternate(bench.effort, contenders)
    return [_compare("forwarded strong GET of one key, c=64, of that of many keys", taken)]


def _load(bench: Bench, name: str, asked: Iterable[bytes], connections: int) -> Load:
    return Load(requests.write_file(bench.scratch / f"{name}.requests", asked), connections)


def _compare(name: str, taken: Sequence[Sequence[Sample]], note: str = "") -> Figure:
    ours, theirs = taken
    mine, other = rounds.per_cpu_s("with", ours), rounds.per_cpu_s("without", theirs)
    return Figure(name, paired_ratio(mine.rounds, other.rounds), "ratio per CPU-s", None, (mine, other), note)


def _read(port: int, keys: Sequence[str]) -> None:
    _read_urns(port, [documents.urn(key) for key in keys])


def _read_urns(port: int, wanted: Sequence[str]) -> None:
    for at in range(0, len(wanted), _BATCH):
        check_batch(*servers.ask(port, "POST", "/batch/get", msgspec.json.encode({"urns": wanted[at : at + _BATCH]})))


def _hit_ratio(port: int, keys: Sequence[str]) -> float:
    before = _metric(port, f"{_CACHE}misses_total")
    _read(port, keys)
    return 1 - (_metric(port, f"{_CACHE}misses_total") - before) / len(keys)


def _metric(port: int, name: str) -> float:
    """Read a metric once it includes everything so far."""
    time.sleep(_METRICS_AGE_S)
    lines = servers.ask(port, "GET", "/metrics")[1].decode().splitlines()
    return next(float(line.split()[1]) for line in lines if line.startswith(f"{name} "))
