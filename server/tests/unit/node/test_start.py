"""A failed start reports the reason to the operator."""

from __future__ import annotations

from pathlib import Path

import pytest
from msgspec.structs import replace

from themis_server.config import Config
from themis_server.config.cluster_sections import MetadataKind
from themis_server.errors import ErrorCode, StartRefusedError, ThemisServerError
from themis_server.metadata.stores.protocol import Value
from themis_server.metadata.topology import model as topologies
from themis_server.node import lifecycle
from themis_server.node.metadata.external_store import check_store_kind
from themis_server.node.recovery.writeback import write_back

ME = topologies.Node("node-1", 1, "http://127.0.0.1:1", "dc1", "rack1", "up", "0.1.0")


def configured(path: Path, store: MetadataKind = "embedded") -> Config:
    """Return the configuration of a single node whose etcd is not running."""
    defaults = Config()
    return replace(
        defaults,
        node=replace(defaults.node, data_dir=str(path)),
        http=replace(defaults.http, port=0),
        metadata=replace(defaults.metadata, store=store, etcd_endpoints=("127.0.0.1:1",)),
    )


class Unreachable:
    """An etcd of which no member answers."""

    async def get(self, key: str, *, stale: bool = False) -> Value | None:
        raise ThemisServerError(ErrorCode.METADATA_UNAVAILABLE, "none of the 3 etcd members answered")


async def test_a_new_node_whose_etcd_cannot_be_reached_does_not_start(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(lifecycle, "open_external_store", lambda config, local: Unreachable())
    with pytest.raises(StartRefusedError, match="none of the 3 etcd members answered"):
        await lifecycle.Node(configured(tmp_path)).start()


@pytest.mark.medium
async def test_a_setting_cannot_switch_embedded_metadata_to_etcd(tmp_path: Path) -> None:
    node = lifecycle.Node(configured(tmp_path))
    await node.start()
    await node.stop()
    other = configured(tmp_path, "etcd")

    with pytest.raises(StartRefusedError, match=r"metadata\.store is etcd, .* created with embedded"):
        await write_back(other, (), confirmed=True, output=print)
    with pytest.raises(StartRefusedError, match=r"metadata\.store is etcd, .* created with embedded"):
        await lifecycle.Node(other).start()


@pytest.mark.parametrize("kind", ["embedded", "etcd"])
def test_the_store_kind_is_fixed_when_the_cluster_is_created(tmp_path: Path, kind: MetadataKind) -> None:
    other: MetadataKind = "embedded" if kind == "etcd" else "etcd"
    seen = topologies.initial(ME, 2, 1, embedded=kind == "embedded")
    groups = [0, 1, 2] if kind == "embedded" else [1, 2]

    for known, here in ((seen, []), (seen, groups), (None, groups)):  # the last was stopped while it founded its own
        check_store_kind(configured(tmp_path, kind), known, here)
        with pytest.raises(StartRefusedError, match=f"is {other}, .* created with {kind}.*: set it to {kind} again"):
            check_store_kind(configured(tmp_path, other), known, here)


@pytest.mark.parametrize("kind", ["embedded", "etcd"])
def test_a_new_node_may_use_either_store_kind(tmp_path: Path, kind: MetadataKind) -> None:
    check_store_kind(configured(tmp_path, kind), None, [])
