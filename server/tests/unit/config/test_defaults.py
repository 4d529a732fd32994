"""A node without settings is fit for production, and the retired settings of release 0.7 are refused."""

from __future__ import annotations

import argparse
from pathlib import Path

import pytest

from themis_server.cli.sources import load_config
from themis_server.config import Config, ConfigError, load, render_toml


def written(folder: Path, text: str) -> Path:
    (folder / "themis.toml").write_text(text)
    return folder / "themis.toml"


def test_a_node_without_settings_protects_itself_splits_and_can_roll_back() -> None:
    config = load(None, {}, {})

    assert (config.limits.waiting_requests_max, config.memory.kill_workers_at) == (128, 0.9)
    assert (config.shards.count, config.cluster.auto_split, config.cluster.auto_finalize) == (1, True, False)


@pytest.mark.parametrize("text", ['defaults = "0.7"', "defaults = 0.6", '[node]\ndefaults = "0.7"'])
def test_a_leftover_line_must_be_deleted(tmp_path: Path, text: str) -> None:
    with pytest.raises(ConfigError, match=r"defaults \(.*themis.toml:\d\): there is no such setting; delete it"):
        load(written(tmp_path, text), {}, {})


@pytest.mark.parametrize("variable", ["THEMIS_DEFAULTS", "THEMIS_INITIAL_DEFAULTS"])
def test_a_leftover_variable_must_be_deleted(variable: str) -> None:
    with pytest.raises(ConfigError, match=rf"{variable} \(environment\): there is no such setting; delete it"):
        load(None, {variable: "0.7"}, {})


@pytest.mark.parametrize(
    ("name", "successor"),
    [
        ("catalog.primary_key_index", "primary_key_index = false"),
        ("cluster.auto_rebalance", "cluster.auto_split"),
        ("query.remembered_bytes_max", "query.result_cache_bytes_max"),
        ("query.words_bytes_max", "query.fulltext_bytes_max"),
    ],
)
def test_every_source_names_the_successor_of_a_setting(tmp_path: Path, name: str, successor: str) -> None:
    variable = f"THEMIS_{name}".replace(".", "_").upper()

    with pytest.raises(ConfigError) as refused:
        load(written(tmp_path, f"{name} = 1"), {variable: "1"}, {name: "1"})

    assert ["delete it" in problem and successor in problem for problem in refused.value.problems] == [True] * 3


@pytest.mark.parametrize("process", [None, 1])
@pytest.mark.parametrize(
    ("given", "shards"), [({}, 1), ({"node.processes": "3"}, 3), ({"node.processes": "3", "shards.count": "1"}, 1)]
)
def test_a_new_cluster_has_a_shard_for_each_process(
    tmp_path: Path, process: int | None, given: dict[str, str], shards: int
) -> None:
    printed_defaults = written(tmp_path, render_toml(Config()))
    arguments = argparse.Namespace(config=printed_defaults, process=process, overrides=given)

    assert load_config(arguments).config.shards.count == shards
