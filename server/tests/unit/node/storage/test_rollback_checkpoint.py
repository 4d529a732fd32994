"""A single node checkpoints its data before an upgrade, as a directory that the previous release can open."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.world import node
from themis_server import __version__
from themis_server.clock import SystemClock
from themis_server.config import Config
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.model import Topology
from themis_server.node.storage import rollback_checkpoint
from themis_server.node.storage.stores import Stores, open_stores
from themis_server.observability.instruments import Instruments
from themis_server.storage.directory import DataDirectoryError
from themis_server.storage.engine import Engine, Overlay

pytestmark = pytest.mark.medium

ALONE = replace(topologies.initial(replace(node(1), version="0.1.0"), 2, 1), release="0.1")


def opened(home: Path) -> Stores:
    config = Config()
    return open_stores(
        replace(config, node=replace(config.node, data_dir=str(home))), SystemClock(), Instruments(__version__)
    )


def put(engine: Engine, key: bytes) -> None:
    overlay = Overlay(engine)
    overlay.put(key, b"value")
    engine.write(overlay)


@pytest.fixture
def stores(tmp_path: Path) -> Iterator[Stores]:
    made = opened(tmp_path / "home")
    made.directory.confirm()
    yield made
    made.close(Instruments(__version__))


def kept(stores: Stores) -> list[Path]:
    return sorted(stores.directory.path.glob("before*"))


def test_the_checkpoint_is_a_data_directory_without_later_writes(stores: Stores) -> None:
    for engine in (stores.log, stores.state):
        put(engine, b"Lbefore")

    rollback_checkpoint.checkpoint_before_upgrade(stores, ALONE)

    for engine in (stores.log, stores.state):
        put(engine, b"Lsince")
    (home,) = kept(stores)
    again = opened(home)
    assert again.identity == stores.identity
    for engine in (again.log, again.state):
        assert (engine.get(b"Lbefore"), engine.get(b"Lsince")) == (b"value", None)
    again.close(Instruments(__version__))


@pytest.mark.parametrize("name", ["tls/ca.pem", "tls/ca-key.pem", "first-login", "audit/logins-00000001.jsonl"])
def test_the_checkpoint_has_the_credentials_and_the_audit_log_of_its_time(stores: Stores, name: str) -> None:
    file = stores.directory.path / name
    file.parent.mkdir(exist_ok=True)
    file.touch(mode=0o600)
    file.write_text("before")

    rollback_checkpoint.checkpoint_before_upgrade(stores, ALONE)

    file.write_text("since")
    (home,) = kept(stores)
    assert ((home / name).read_text(), (home / name).stat().st_mode & 0o777) == ("before", 0o600)


@pytest.mark.parametrize(
    "seen",
    [None, replace(ALONE, release=__version__), replace(ALONE, nodes=(node(1), node(2)))],
    ids=["a new node", "a node that has this release", "one of several, which goes back with the others"],
)
def test_no_checkpoint_is_made_without_a_single_node_upgrade(stores: Stores, seen: Topology | None) -> None:
    rollback_checkpoint.checkpoint_before_upgrade(stores, seen)

    assert kept(stores) == []


def test_a_repeated_upgrade_replaces_the_checkpoint(stores: Stores) -> None:
    rollback_checkpoint.checkpoint_before_upgrade(stores, ALONE)
    put(stores.state, b"Lsince")

    rollback_checkpoint.checkpoint_before_upgrade(stores, ALONE)

    (home,) = kept(stores)
    again = opened(home)
    assert again.state.get(b"Lsince") == b"value"
    again.close(Instruments(__version__))


def test_an_interrupted_upgrade_keeps_the_first_checkpoint(stores: Stores) -> None:
    rollback_checkpoint.checkpoint_before_upgrade(stores, ALONE)
    put(stores.state, b"Lsince")

    rollback_checkpoint.checkpoint_before_upgrade(
        stores, replace(ALONE, nodes=(replace(node(1), version=__version__),))
    )

    (home,) = kept(stores)
    again = opened(home)
    assert again.state.get(b"Lsince") is None
    again.close(Instruments(__version__))


def test_checkpoints_can_be_removed(stores: Stores) -> None:
    rollback_checkpoint.checkpoint_before_upgrade(stores, ALONE)

    rollback_checkpoint.remove_checkpoints(stores.directory.path)

    assert kept(stores) == []


def test_a_failed_checkpoint_stops_the_upgrade(stores: Stores, monkeypatch: pytest.MonkeyPatch) -> None:
    def full(*_: object) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr("shutil.copyfile", full)

    with pytest.raises(DataDirectoryError, match=r"release 0\.1, and cannot be checkpointed .*No space left"):
        rollback_checkpoint.checkpoint_before_upgrade(stores, ALONE)
