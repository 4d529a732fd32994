"""The damage matrix of backups: each kind of file is deleted, cut, changed by a bit, or replaced by an older copy.

A restore brings back all data, or is refused and changes nothing; and `verify` says beforehand which of the two.
"""

from __future__ import annotations

import itertools
import json
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

import httpx
import pytest

from server.tests.backup_data import SHOP, append, dump, put, send
from server.tests.integration.test_backups import Admin, admin
from server.tests.process import Fleet, Node
from themis_server.cli.admin import main
from themis_server.security.master_keys import create_key_file
from tools import node_keys
from tools.matrices import sample

__all__ = ["admin"]

_BACKUPS = ("oldest", "earlier", "full", "increment", "last")
"""In the order taken. The last three form a chain; the first only supplies older copies."""
_FILES = {
    "manifest": "manifests/{}",
    "definitions": "data/{}/00000000",
    "documents": "data/{}/00000001",
    "points": "data/{}/00000002",
}


def _flip(file: Path, _older: Path) -> None:
    data = bytearray(file.read_bytes())
    data[len(data) // 2] ^= 1
    file.write_bytes(data)


_DAMAGE: dict[str, Callable[[Path, Path], object]] = {
    "deleted": lambda file, _: file.unlink(),
    "emptied": lambda file, _: file.write_bytes(b""),
    "cut": lambda file, _: file.write_bytes(file.read_bytes()[:-3]),
    "flipped": _flip,
    "older": lambda file, older: shutil.copy(older, file),
}


class Source(NamedTuple):
    """A node, the folders of its backups with their flags, and what it had at the last backup."""

    node: Node
    client: httpx.Client
    folders: dict[str, tuple[Path, list[str]]]
    expected: dict[str, Any]


@pytest.fixture(scope="module")
def source(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Source]:
    root = tmp_path_factory.mktemp("damage")
    create_key_file(key := root / "backup.key")
    folders = {"plaintext": (root / "plain", []), "encrypted": (root / "vault", ["--backup-key-file", str(key)])}
    with pytest.MonkeyPatch.context() as patch, Fleet(root) as fleet:
        patch.delenv(node_keys.VARIABLE, raising=False)
        node = fleet.start(settings={"shards.count": 2})
        with httpx.Client(base_url=node.endpoint, timeout=30) as client:
            send(client, "POST", f"{SHOP}/collections", {"name": "users", "model": "document"})
            for number, name in enumerate(_BACKUPS):
                put(client, "users", f"u{number % 3}", {"in": name})
                append(client, "a", [number], load=[number])
                send(client, "PUT", f"{SHOP}/queries/which", {"query": f"RETURN {number}"})
                kind = ["--incremental"] if number > _BACKUPS.index("full") else []
                for folder, flags in folders.values():
                    assert main(["backup", "create", str(folder), *flags, *kind, "--endpoint", node.endpoint]) == 0
            yield Source(node, client, folders, dump(client))
        fleet.check_logs()


def _copy(source: Source, form: str, tmp_path: Path) -> tuple[Path, list[str], list[str]]:
    folder, flags = source.folders[form]
    return shutil.copytree(folder, tmp_path / "copy"), flags, sorted(one.name for one in folder.glob("manifests/*"))


def _restores(source: Source, admin: Admin, folder: Path, flags: list[str], last: str) -> bool:
    """Restore over other data, and check the outcome and the verdict of `verify`."""
    for collection in send(source.client, "GET", f"{SHOP}/collections")["items"]:
        if collection["name"] != "users":
            send(source.client, "DELETE", f"{SHOP}/collections/{collection['name']}")
    put(source.client, "users", "u0", {"live": True})
    before = dump(source.client)
    rows = json.loads(admin.run(None, "verify", folder, *flags, "-o", "json").out)["items"]
    (verdict,) = [row["state"] for row in rows if row["id"] == last]
    ended = admin.run(source.node, "restore", folder, *flags, "--overwrite", "--yes")
    if ended.code:
        assert str(folder) in ended.err, "the refusal names no file"
        assert dump(source.client) == before, "the refusal changed the cluster"
    else:
        assert dump(source.client) == source.expected, "the data is incomplete"
    assert verdict == ("damaged" if ended.code else "intact"), "verify disagrees"
    return not ended.code


_CELLS = list(itertools.product(("plaintext", "encrypted"), _BACKUPS[1:], _FILES, _DAMAGE))


@pytest.mark.parametrize("cell", sample(_CELLS), ids="-".join)
def test_a_damaged_file(cell: tuple[str, ...], source: Source, admin: Admin, tmp_path: Path) -> None:
    form, backup, kind, damage = cell
    folder, flags, ids = _copy(source, form, tmp_path)
    file, older = [folder / _FILES[kind].format(ids[_BACKUPS.index(backup) - back]) for back in (0, 1)]
    _DAMAGE[damage](file, older)
    assert str(file) in admin.error(None, "verify", folder, *flags)
    assert _restores(source, admin, folder, flags, ids[-1]) == (backup == "earlier")


@pytest.mark.parametrize("form", ["plaintext", "encrypted"])
def test_stale_markers_and_a_lost_increment(form: str, source: Source, admin: Admin, tmp_path: Path) -> None:
    folder, flags, ids = _copy(source, form, tmp_path)
    for backup in ids:
        (folder / "data" / backup / "incomplete").touch()
        (folder / "manifests" / f"{backup}.partial").touch()
    assert _restores(source, admin, folder, flags, ids[-1])
    shutil.rmtree(folder / "data" / ids[-2])
    (folder / "manifests" / ids[-2]).unlink()
    assert not _restores(source, admin, folder, flags, ids[-1])
