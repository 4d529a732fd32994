"""One budget sizes the caches, and its default follows the machine or container."""

from __future__ import annotations

import os
from operator import attrgetter
from pathlib import Path

import pytest

from themis_server.config import Config, ConfigError, load, load_with_origins, render_toml
from themis_server.config.memory import SHARES, machine_memory_bytes
from themis_server.portability import cpu_limit

MIB, GIB = 1 << 20, 1 << 30


def test_the_budget_sizes_every_cache_that_has_no_setting_of_its_own() -> None:
    own = {"storage.entity_cache_bytes": "0", "storage.index_filter_bytes": "32MiB"}

    config = load(None, {"THEMIS_MEMORY_BUDGET_BYTES": "16GiB"}, own)

    assert {name: attrgetter(name)(config) // MIB for name in SHARES} == {
        "storage.block_cache_bytes": 512,
        "storage.entity_cache_bytes": 0,
        "storage.index_filter_bytes": 32,
        "storage.write_buffer_bytes": 64,
        "query.result_cache_bytes_max": 256,
        "query.columns_bytes_max": 2048,
        "query.workers_idle_bytes_max": 4096,
        "query.memory_total_bytes_max": 8192,
    }


@pytest.mark.parametrize(
    ("machine", "block_cache", "queries"),
    [(MIB, 4 * MIB, 256 * MIB), (2 * GIB, 32 * MIB, GIB), (64 * GIB, GIB, 16 * GIB), (1 << 50, 1 << 40, 1 << 40)],
)
def test_the_printed_defaults_follow_the_machine(tmp_path: Path, machine: int, block_cache: int, queries: int) -> None:
    file = tmp_path / "themis.toml"
    file.write_text(render_toml(Config()))

    loaded = load_with_origins(file, {}, {}, machine_bytes=machine)

    assert loaded.config.storage.block_cache_bytes == block_cache
    assert loaded.config.query.memory_total_bytes_max == queries
    assert loaded.origins["storage.block_cache_bytes"] == "memory.budget_bytes"


def test_a_budget_without_a_unit_is_refused() -> None:
    with pytest.raises(ConfigError, match="2048 bytes is less than the minimum of 128 MiB"):
        load(None, {}, {"memory.budget_bytes": "2048"})


@pytest.mark.parametrize(
    ("groups", "limits", "expected"),
    [
        ("0::/a/b", {"a/b/memory.max": "max", "a/memory.max": "2000", "memory.max": "4000"}, 2000),
        ("0::/", {"memory.max": "4000", "memory.high": "3500"}, 3500),
        ("4:memory:/docker/x", {"memory/memory.limit_in_bytes": "3000"}, 3000),
        ("4:memory:/task/x", {"memory/memory.stat": "rss 7\nhierarchical_memory_limit 1500"}, 1500),
        ("5:cpu:/c\n4:blkio,memory:/a/b:c\n0::/", {"memory/a/b:c/memory.limit_in_bytes": "2500"}, 2500),
        ("0::/a/b", {"a/b/memory.max": "max"}, os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")),
    ],
)
def test_the_lowest_limit_counts(tmp_path: Path, groups: str, limits: dict[str, str], expected: int) -> None:
    files = {"proc/self/cgroup": groups} | {f"sys/fs/cgroup/{name}": text for name, text in limits.items()}
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(f"{text}\n")

    assert machine_memory_bytes(tmp_path) == expected


@pytest.mark.parametrize(
    ("groups", "kind", "name"),
    [("3:cpu,memory", "cgroup none rw,cpu,memory", "memory.limit_in_bytes"), ("0:", "cgroup2 none rw", "memory.max")],
)
def test_a_subtree_may_be_mounted_anywhere(tmp_path: Path, groups: str, kind: str, name: str) -> None:
    for path, text in {
        "proc/self/cgroup": f"{groups}:/pod/services/db",
        "proc/self/mountinfo": f"9 8 0:7 /pod /cgroup/all rw shared:2 - {kind}",
        f"cgroup/all/services/{name}": "1200",
    }.items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(f"{text}\n")

    assert machine_memory_bytes(tmp_path) == 1200


@pytest.mark.parametrize(("quota", "cores"), [("50000 100000", 0.5), ("max 100000", float("inf"))])
def test_the_cpu_limit_of_an_ancestor_counts(tmp_path: Path, quota: str, cores: float) -> None:
    for name, text in {"proc/self/cgroup": "0::/pod/node", "sys/fs/cgroup/pod/cpu.max": quota}.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)

    assert cpu_limit(tmp_path) == cores


@pytest.mark.parametrize(("quota", "cores"), [("25000", 0.25), ("-1", float("inf"))])
def test_the_cpu_limit_of_cgroup_v1_counts(tmp_path: Path, quota: str, cores: float) -> None:
    files = {
        "proc/self/cgroup": "5:cpuset:/\n4:cpu,cpuacct:/pod/node\n3:memory:/other",
        "proc/self/mountinfo": "31 25 0:28 /pod /groups/cpu,cpuacct rw shared:9 - cgroup cgroup rw,cpu,cpuacct",
        "groups/cpu,cpuacct/node/cpu.cfs_quota_us": quota,
        "groups/cpu,cpuacct/node/cpu.cfs_period_us": "100000",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)

    assert cpu_limit(tmp_path) == cores
