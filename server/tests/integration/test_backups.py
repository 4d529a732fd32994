"""`themis-admin backup` against real nodes, with a folder and with a real S3 server."""

from __future__ import annotations

import json
import re
import shlex
import shutil
import tarfile
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any, NamedTuple

import httpx
import pytest
from msgspec.structs import replace

from server.tests import seaweed
from server.tests.backup_data import ODD, SHOP, change, dump, fill, put, repository_at, schedule_at, send
from server.tests.process import Fleet, Node
from server.tests.unit.backup.transfer import store
from themis_server.backup.chunks import decode_json, encode_json
from themis_server.backup.definitions import Definitions
from themis_server.backup.manifest import File
from themis_server.backup.stream import Begin, Content, End
from themis_server.cli.admin import main
from themis_server.metadata.catalog.records import IndexesRecord, IndexRecord, Uniqueness
from themis_server.security.master_keys import create_key_file
from tools.tree import ROOT
from tools.waiting import wait_for

pytestmark = pytest.mark.usefixtures("backup_key")

_FIXTURES = Path(__file__).with_name("backups")


class Ended(NamedTuple):
    code: int
    out: str
    err: str


class Admin:
    """Runs `themis-admin backup` in this process."""

    def __init__(self, capsys: pytest.CaptureFixture[str], patch: pytest.MonkeyPatch) -> None:
        self._capsys = capsys
        self._patch = patch

    def run(self, node: Node | None, *arguments: object) -> Ended:
        if node is not None:
            self._patch.setenv("THEMIS_ENDPOINT", node.endpoint)
        return Ended(main(["backup", *map(str, arguments)]), *self._capsys.readouterr())

    def json(self, node: Node | None, *arguments: object) -> Any:
        ended = self.run(node, *arguments, "-o", "json")
        assert ended.code == 0, ended.err
        return json.loads(ended.out)

    def error(self, node: Node | None, *arguments: object) -> str:
        ended = self.run(node, *arguments)
        assert ended.code == 1, ended
        return ended.err


class Source(NamedTuple):
    """A node with the shop, two backups of it, and what it had at each."""

    node: Node
    folder: Path
    states: list[dict[str, Any]]


def _client(node: Node) -> httpx.Client:
    return httpx.Client(base_url=node.endpoint, timeout=30, verify=False)


def _dump(node: Node) -> dict[str, Any]:
    with _client(node) as client:
        return dump(client)


@pytest.fixture
def admin(capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> Admin:
    return Admin(capsys, monkeypatch)


@pytest.fixture(scope="module")
def source(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Source]:
    folder, states = tmp_path_factory.mktemp("backups"), []
    with Fleet(tmp_path_factory.mktemp("source")) as fleet, _client(node := fleet.start()) as client:
        for step in (fill, change):
            step(client)
            states.append(dump(client))
            assert main(["backup", "create", str(folder), "--incremental", "--endpoint", node.endpoint]) == 0
        yield Source(node, folder, states)
        fleet.check_logs()


def test_a_node_with_other_shards_gets_everything_back_and_enforces_it(
    source: Source, fleet: Fleet, admin: Admin
) -> None:
    target = fleet.start(settings={"shards.count": 3})
    restored = admin.json(target, "restore", source.folder)
    assert {"collection": "shop/users", "entities": 20} in restored["collections"]
    assert "the TTL index until of shop/users will delete" in str(restored["notes"])
    with _client(target) as client:
        users = f"{SHOP}/collections/users"
        states = {index["name"]: index["state"] for index in send(client, "GET", f"{users}/indexes")["items"]}
        assert states.pop("bio") in ("building", "ready")  # a restore does not wait for search indexes
        assert states == {"email": "ready", "fails": "failed", "place": "ready", "until": "ready"}
        assert dump(client) == source.states[1]
        assert client.get(f"{users}/entities/Jürgen").content == ODD
        assert send(client, "POST", f"{users}/indexes/email/verify")["sound"]
        for path, document, code in (
            ("users/entities/new", {"email": "3@example.org"}, "unique_violation"),
            ("orders/entities/new", {"id": "new", "user": "u1", "total": -1}, "schema_violation"),
            ("orders/entities/new", {"id": "new", "user": "u3", "total": 1}, "foreign_key_violation"),
            ("knows/entities/new", {"_from": "users/u3", "_to": "users/u1"}, "foreign_key_violation"),
        ):
            assert client.put(f"{SHOP}/collections/{path}", json=document).json()["code"] == code
        query = "FOR v IN 2 OUTBOUND 'users/u5' GRAPH 'social' RETURN v._id"
        assert send(client, "POST", "/query/aql", {"namespace": "shop", "query": query})["results"] == ["users/u7"]
        send(client, "DELETE", f"{users}/entities/u5")
        assert client.get(f"{SHOP}/collections/orders/entities/o5").status_code == 404


def test_overwriting_needs_a_flag_and_voids_etags_and_feed_positions(
    source: Source, fleet: Fleet, admin: Admin
) -> None:
    target, (full, _) = fleet.start(), admin.json(None, "list", source.folder)["items"]
    admin.json(target, "restore", source.folder)
    user, changes = f"{SHOP}/collections/users/entities/u1", f"{SHOP}/collections/users/changes"
    with _client(target) as client, _client(source.node) as original:
        seen = [(one.get(user).headers["ETag"], send(one, "GET", changes)["position"]) for one in (client, original)]
        assert "shop/users" in admin.error(target, "restore", source.folder, "--backup", full["id"])
        for name in ("users", "knows", "orders"):
            admin.json(target, "restore", source.folder, "--collection", f"shop/{name}", "--overwrite")
        assert dump(client) == source.states[1]

        admin.json(target, "restore", source.folder, "--backup", full["id"], "--overwrite")
        assert {path: value for path, value in dump(client).items() if "/later" not in path} == source.states[0]
        for etag, position in seen:
            assert client.put(user, json={}, headers={"If-Match": etag}).status_code == 412
            assert client.get(changes, params={"since": position}).json()["code"] == "position_expired"


def test_one_collection_as_of_a_time_beside_the_live_one(source: Source, fleet: Fleet, admin: Admin) -> None:
    target, taken = fleet.start(), [row["taken_at"] for row in admin.json(None, "list", source.folder)["items"]]
    admin.json(target, "restore", source.folder)
    first, second = map(datetime.fromisoformat, taken)
    orders = ("restore", source.folder, "--collection", "shop/orders", "--as")
    assert "no backup is as old" in admin.error(target, *orders, "early", "--to", first - timedelta(seconds=1))
    assert "not a collection name" in admin.error(target, *orders, "a/b")
    late = second + timedelta(seconds=61)
    assert re.search(r"61\.0 s in between(.|\n)*--accept-gap", admin.error(target, *orders, "late", "--to", late))
    assert admin.json(target, *orders, "late", "--to", late, "--accept-gap")["collections"][0]["entities"] == 19

    restored = admin.json(target, *orders, "before", "--to", second - timedelta(milliseconds=1))
    assert restored["collections"] == [{"collection": "shop/before", "entities": 20}]
    assert "the copy before is independent of the live collections" in restored["notes"][0]
    found = _dump(target)
    assert {path: found[path] for path in source.states[1]} == source.states[1]
    assert found[f"{SHOP}/collections/before/schema"]["primary_key"] == ["id"]


def test_expired_documents_are_deleted_after_a_restore_unless_expiry_is_left_out(
    fleet: Fleet, admin: Admin, tmp_path: Path
) -> None:
    node = fleet.start()
    with _client(node) as client:
        send(client, "POST", f"{SHOP}/collections", {"name": "visits", "model": "document"})
        put(client, "visits", "old", {"at": 1})
        admin.json(node, "create", tmp_path / "backups")
        _add_index(tmp_path / "backups", IndexRecord(1, "at", "ttl", ("at",), True, 0))
        for name, flags in (("kept", ["--without-expiry"]), ("expiring", [])):
            admin.json(node, "restore", tmp_path / "backups", "--collection", "shop/visits", "--as", name, *flags)
        wait_for(lambda: client.get(f"{SHOP}/collections/expiring/entities/old").status_code == 404, "the expiry")
        assert send(client, "GET", f"{SHOP}/collections/kept/entities/old") == {"at": 1}
        assert send(client, "GET", f"{SHOP}/collections/kept/indexes")["items"] == []


def test_rows_that_violate_their_own_constraints_are_restored(fleet: Fleet, admin: Admin, tmp_path: Path) -> None:
    node, visits = fleet.start(), f"{SHOP}/collections/visits"
    with _client(node) as client:
        send(client, "POST", f"{SHOP}/collections", {"name": "visits", "model": "document"})
        for key in ("a", "b"):
            put(client, "visits", key, {"at": 1, "after": "missing"})
        keys = [{"fields": ["after"], "references": "visits"}]
        send(client, "PUT", f"{visits}/schema", {"schema": {"required": ["page"]}, "foreign_keys": keys})
        admin.json(node, "create", tmp_path / "backups")
        _add_index(
            tmp_path / "backups", IndexRecord(2, "at", "persistent", ("at",), False, 0, uniqueness=Uniqueness.HOLDS)
        )
        send(client, "DELETE", f"{SHOP}?force=true")
        (note,) = admin.json(node, "restore", tmp_path / "backups", "--namespace", "shop")["notes"]
        assert re.search("unique index at .* documents [ab], [ab] ", note)
        assert client.put(f"{visits}/entities/c", json={"at": 1, "page": 1}).json()["code"] == "unique_violation"
        assert [send(client, "GET", f"{visits}/entities/{key}")["at"] for key in "ab"] == [1, 1]
        assert client.put(f"{visits}/entities/c", json={}).json()["code"] == "schema_violation"


def _add_index(folder: Path, index: IndexRecord) -> None:
    """Give the collection of a backup an index that a running node would not have left so."""
    repository = repository_at(folder)
    manifest = repository.manifest(repository.finished()[0])
    definitions = decode_json(repository.read(manifest.id, manifest.definitions), Definitions)
    indexes = IndexesRecord(index.number + 1, (*definitions.collections[0].indexes.indexes, index))
    data = encode_json(replace(definitions, collections=[replace(definitions.collections[0], indexes=indexes)]))
    manifest.definitions = File.of(0, data)
    chunks = [Content(file, repository.read(manifest.id, file)) for file in manifest.files[1:]]
    shutil.rmtree(folder)
    store(repository, [Begin(manifest.id, 0), Content(manifest.definitions, data), *chunks, End(manifest)])


def test_a_damaged_backup_is_reported_and_changes_nothing_until_it_is_repaired(
    source: Source, fleet: Fleet, admin: Admin, tmp_path: Path
) -> None:
    target, folder = fleet.start(), shutil.copytree(source.folder, tmp_path / "copy")
    chunk = max(min((folder / "data").iterdir()).iterdir())
    intact = chunk.read_bytes()
    chunk.write_bytes(intact[:-1] + bytes([intact[-1] ^ 1]))
    assert f"{chunk} is damaged" in admin.error(None, "verify", folder)
    assert re.search(f"{chunk} is damaged.*--backup ID", admin.error(target, "restore", folder))
    with _client(target) as client:
        assert send(client, "GET", "/namespaces")["items"] == []
    with pytest.MonkeyPatch.context() as patch:  # as if the damage came after the check
        patch.setattr("themis_server.cli.admin.backup._check_files", lambda *_: None)
        assert "drop the restoring_* collections" in admin.error(target, "restore", folder)
    with _client(target) as client:
        assert client.get(f"{SHOP}/collections/users/entities/u1").json()["code"] == "collection_not_found"
    chunk.write_bytes(intact)
    assert "resuming" in admin.run(target.restart(), "restore", folder).err
    assert _dump(target) == source.states[1]
    assert "no complete backup" in admin.error(None, "verify", tmp_path / "nothing")


def test_a_mistyped_folder_a_second_history_or_an_empty_backup_is_an_error(
    source: Source, fleet: Fleet, admin: Admin, tmp_path: Path
) -> None:
    assert "there is no backup at" in admin.error(None, "list", tmp_path / "mistyped")
    target, folder = fleet.start(), shutil.copytree(source.folder, tmp_path / "copy")
    assert "another cluster" in admin.run(target, "create", folder, "--incremental").err
    *_, shop, empty = admin.json(None, "list", folder)["items"]
    assert "2 histories" in admin.error(target, "restore", folder)
    assert "of an empty cluster" in admin.error(target, "restore", folder, "--history", empty["cluster"])
    assert "confirm with --yes" in admin.error(None, "delete", folder, "--history", *empty["histories"])
    deleted = admin.json(None, "delete", folder, "--history", *empty["histories"], "--yes")
    assert [row["id"] for row in deleted["items"]] == [empty["id"]]
    assert admin.json(target, "restore", folder)["id"] == shop["id"]
    ids = [row["id"] for row in admin.json(None, "list", folder)["items"]]
    deleted = admin.json(None, "delete", folder, "--backup", ids[1], "--yes")
    assert [row["id"] for row in deleted["items"]] == ids[1:]
    assert [row["state"] for row in admin.json(None, "verify", folder)["items"]] == ["intact"]


def _contains(found: Any, expected: Any) -> bool:
    """Whether a response has what an earlier release's had; later releases may add members."""
    if isinstance(expected, dict):
        return all([name in found and _contains(found[name], value) for name, value in expected.items()])
    if isinstance(expected, list):
        return len(found) == len(expected) and all(map(_contains, found, expected))
    return type(found) is type(expected) and found == expected


@pytest.mark.parametrize("archive", ["format-1.tar.gz"])
def test_the_backups_of_earlier_releases_are_restored(
    archive: str, fleet: Fleet, admin: Admin, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The archives have a chain of backups and the `dump` of their source. Add to them, but never replace one."""
    with tarfile.open(_FIXTURES / archive) as files:
        for member in files:
            if (content := files.extractfile(member)) is not None:
                (tmp_path / member.name).parent.mkdir(parents=True, exist_ok=True)
                (tmp_path / member.name).write_bytes(content.read())
    target = fleet.start()
    monkeypatch.delenv("THEMIS_BACKUP_KEY_FILE", raising=False)
    admin.json(None, "verify", tmp_path / "backups")
    admin.json(target, "restore", tmp_path / "backups")
    found, expected = _dump(target), json.loads((tmp_path / "expected.json").read_text())
    assert [path for path in expected if not _contains(found.get(path), expected[path])] == []


def test_the_commands_of_the_guide(fleet: Fleet, admin: Admin, tmp_path: Path) -> None:
    node = fleet.start()
    with _client(node) as client:
        send(client, "POST", f"{SHOP}/collections", {"name": "orders", "model": "document"})
        put(client, "orders", "o1", {})
    commands = re.findall(r"^    themis-admin backup (.*)", (ROOT / "docs/operate/backup.md").read_text(), re.MULTILINE)
    assert len(commands) >= 6
    create_key_file(tmp_path / "backup.key")
    for command in commands:
        local = command.replace("/backups/", f"{tmp_path}/").replace("/etc/themis/", f"{tmp_path}/")
        arguments = shlex.split(local.replace("2026-12-23 14:00", str(datetime.now(UTC))), comments=True)
        admin.json(
            fleet.start() if arguments[0] == "restore" and not {"--as", "--overwrite"} & {*arguments} else node,
            *arguments,
        )


def test_the_commands_of_the_guide_to_drops(fleet: Fleet, admin: Admin, tmp_path: Path) -> None:
    folder, orders = tmp_path / "shop", f"{SHOP}/collections/orders"
    guide = (ROOT / "docs/operate/restore-tenants.md").read_text().replace("/backups/", f"{tmp_path}/")
    namespace, collection, dropped = map(shlex.split, re.findall(r"^    themis-admin backup (.*)", guide, re.MULTILINE))
    node, repository = fleet.start(settings={**schedule_at(folder), "backup.interval_s": 3600}), repository_at(folder)

    def drops() -> int:
        return sum([len(repository.manifest(backup).drop_ids) for backup in repository.finished()])

    with _client(node) as client:
        send(client, "POST", f"{SHOP}/collections", {"name": "orders", "model": "document"})
        for count, (path, command) in enumerate([(f"{SHOP}?force=true", namespace), (orders, collection)], 1):
            put(client, "orders", f"o{count}", {})
            before = datetime.now(UTC)
            send(client, "DELETE", path)
            wait_for(lambda count=count: drops() == count, "the backup of the drop", 60)
            assert admin.json(node, *command)["collections"] == [{"collection": "shop/orders", "entities": count}]
        put(client, "orders", "o3", {})
    admin.json(node, "create", folder, "--incremental")
    assert admin.json(node, *dropped)["collections"] == [{"collection": "shop/orders_before", "entities": 2}]
    earlier = admin.json(node, *dropped, "--overwrite", "--to", before - timedelta(milliseconds=2))
    assert earlier["collections"][0]["entities"] == 1
    assert "--dropped needs" in admin.error(node, "restore", folder, "--dropped")
    assert "has no namespace shpo" in admin.error(node, "restore", folder, "--namespace", "shpo")


def test_object_storage(
    source: Source, fleet: Fleet, admin: Admin, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    url = f"s3://{seaweed.BUCKET}/of/shop"
    with seaweed.running(tmp_path / "s3", monkeypatch):
        create_key_file(key := tmp_path / "backup.key")
        for at, flags in ((url, ()), (f"{url}-encrypted", ("--backup-key-file", key))):
            kinds = [admin.json(source.node, "create", at, "--incremental", *flags)["kind"] for _ in range(2)]
            assert kinds == ["full", "incremental"]
            assert [row["state"] for row in admin.json(None, "verify", at, *flags)["items"]] == ["intact", "intact"]
        assert "is encrypted with the backup key" in admin.error(None, "verify", at)
        scheduled = f"s3://{seaweed.BUCKET}/scheduled"
        settings = {"backup.interval_s": 1, "backup.full_interval_s": 1, "backup.retention_s": 1}
        target = fleet.start(settings={**schedule_at(scheduled), **settings})
        admin.json(target, "restore", at, *flags)
        assert _dump(target) == source.states[1]
        wait_for(lambda: "backup.expired" in target.output(), "a scheduled backup to expire", 60)
        with _client(target) as client:
            schedule = send(client, "GET", "/api/admin/backups")
        assert (schedule["interval_s"], bool(schedule["items"]), schedule.get("failure")) == (1, True, None)
        assert admin.json(target, "request")["interval_s"] == 1
        assert target.stop() == 0
        assert seaweed.SECRET not in target.output()
        admin.json(None, "verify", scheduled)

        repository = repository_at(url)
        repository.storage.delete(f"data/{repository.finished()[0]}/00000001")
        assert "00000001 is missing" in admin.error(None, "verify", url)
        assert "NoSuchBucket" in admin.error(None, "list", "s3://nothing/x")
        monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "mistyped")
        denied = admin.error(source.node, "create", url)
        assert "check the credentials" in denied
        assert "mistyped" not in denied
        monkeypatch.delenv("AWS_ACCESS_KEY_ID")
        monkeypatch.delenv("AWS_SECRET_ACCESS_KEY")
        assert "there are no credentials" in admin.error(None, "list", url)
