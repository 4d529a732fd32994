"""`defaults = "0.7"` selects the recommended values, and changes no installation that did not ask for it."""

from __future__ import annotations

import argparse
import json
from operator import attrgetter
from pathlib import Path

import pytest

from themis_server.cli.sources import load_config
from themis_server.config import Config, ConfigError, LoadedConfig, load, load_with_origins, render_toml
from themis_server.config.defaults import INITIAL_VARIABLE, RECOMMENDATIONS, lacking
from themis_server.config.settings import SETTINGS
from themis_server.config.values import validate

LIMIT = "limits.waiting_requests_max"


def written(folder: Path, text: str) -> Path:
    (folder / "themis.toml").write_text(text)
    return folder / "themis.toml"


def test_every_source_selects_the_whole_table(tmp_path: Path) -> None:
    configs = [load(written(tmp_path, f"defaults = {text}"), {}, {}) for text in ('"0.7"', "0.7")]
    configs += [load(None, {"THEMIS_DEFAULTS": "0.7"}, {}), load(None, {}, {"defaults": "0.7"})]

    for name, (value, _) in RECOMMENDATIONS.items():
        assert validate(SETTINGS[name], value) != SETTINGS[name].default
        assert {attrgetter(name)(config) for config in configs} == {value}
    assert lacking(configs[0]) == ()
    assert load(None, {}, {"defaults": "0.6"}) == Config()
    assert lacking(Config()) == tuple(RECOMMENDATIONS)
    assert LIMIT not in lacking(load(None, {}, {LIMIT: "500"}))


def test_an_explicit_setting_wins_from_a_weaker_source_even_at_its_released_value(tmp_path: Path) -> None:
    loaded = load_with_origins(written(tmp_path, "[cluster]\nauto_finalize = true"), {}, {"defaults": "0.7"})

    assert loaded.config.cluster.auto_finalize
    printed = render_toml(loaded.config, loaded.origins)
    assert 'waiting_requests_max = 128  # from defaults = "0.7"\n' in printed
    assert 'defaults = "0.7"  # from command line\n' in printed
    assert load(written(tmp_path, printed), {}, {}) == loaded.config


def test_a_file_of_the_printed_defaults_does_not_pin_the_table(tmp_path: Path) -> None:
    config = load(written(tmp_path, render_toml(Config())), {"THEMIS_DEFAULTS": "0.7"}, {})

    assert config == load(None, {}, {"defaults": "0.7"})


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ('defaults = "0.8"', "one of 0.6, 0.7"),
        ("[defaults]\nx = 1", "one of 0.6, 0.7"),
        ('[node]\ndefaults = "0.7"', "before the first section"),
        ('default = "0.7"', "did you mean defaults"),
    ],
)
def test_a_wrong_value_or_place_is_refused(tmp_path: Path, text: str, problem: str) -> None:
    with pytest.raises(ConfigError, match=problem):
        load(written(tmp_path, text), {}, {})


def start(data: Path, process: int | None = None, **overrides: str) -> LoadedConfig:
    given = {"node.data_dir": str(data), **overrides}
    return load_config(argparse.Namespace(config=None, process=process, overrides=given))


def test_the_initial_value_is_only_for_a_new_node_of_its_own(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(INITIAL_VARIABLE, "0.7")
    (tmp_path / "token").touch()
    joins = {"cluster.join": "db:9080", "cluster.join_token_file": str(tmp_path / "token"), "peer.allow_insecure": "1"}

    assert start(tmp_path).origins["defaults"] == INITIAL_VARIABLE
    assert start(tmp_path).config.limits.waiting_requests_max == 128
    assert start(tmp_path, None, **joins).config.defaults == "0.6"
    (tmp_path / "node.json").write_text("{}")
    assert start(tmp_path).config.defaults == "0.6"
    assert start(tmp_path, 2, **{"node.processes": "2"}).config.defaults == "0.6"


def test_a_directory_keeps_its_value_until_one_is_configured(tmp_path: Path) -> None:
    (tmp_path / "node.json").write_text(json.dumps({"defaults": "0.7"}))

    assert start(tmp_path).origins["defaults"] == str(tmp_path / "node.json")
    assert start(tmp_path, 2, **{"node.processes": "2"}).config.limits.waiting_requests_max == 128
    assert start(tmp_path, defaults="0.6").config.cluster.auto_finalize


@pytest.mark.parametrize(
    ("given", "shards"), [({}, 1), ({"node.processes": "3"}, 3), ({"node.processes": "3", "shards.count": "1"}, 1)]
)
def test_a_new_cluster_has_a_shard_for_each_process(tmp_path: Path, given: dict[str, str], shards: int) -> None:
    assert start(tmp_path, 1, defaults="0.7", **given).config.shards.count == shards
