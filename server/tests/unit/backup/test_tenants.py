"""Users, grants and quotas in backups, and the restore of one namespace."""

from __future__ import annotations

from collections.abc import AsyncIterator
from pathlib import Path

import msgspec
import pytest
from msgspec.structs import replace

from server.tests.unit.backup.transfer import back_up, documents, restore
from server.tests.unit.inprocess import InProcess, prefix, refused
from server.tests.unit.inprocess_cluster import put
from themis_server.admin.credentials import Credentials
from themis_server.admin.passwords import PasswordHasher
from themis_server.admin.users import Users
from themis_server.backup.chunks import decode_json
from themis_server.backup.definitions import Definitions
from themis_server.backup.repository import Repository, open_repository
from themis_server.backup.selection import Selection
from themis_server.clock import RetentionClock
from themis_server.errors import ErrorCode
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.keys import namespace_key
from themis_server.metadata.catalog.records import Quota
from themis_server.metadata.stores.protocol import Put
from themis_server.security.rights import CLUSTER_ADMIN, SYSTEM, UNSCOPED, Grant, Scope

APP = Selection(namespace="app")
WRITER, READER, ELSEWHERE = Grant("app", "writer"), Grant("app", "reader"), Grant("other", "reader")
QUOTA = Quota(collections=0)
PASSWORD = "correct horse battery"


class Node(InProcess):
    def begin(self) -> None:
        super().begin()
        hasher = PasswordHasher(self.clock)
        self.users = Users(self.gateway, hasher, self.clock, has_certificates=True)
        self.credentials = Credentials(self.gateway, self.users, hasher, self.clock, RetentionClock(self.clock))
        self.access = self.catalog.access

    async def add(self, name: str, *grants: Grant, scope: Scope = UNSCOPED) -> None:
        """Add a user with an API token."""
        await self.users.create(SYSTEM, name, None)
        for grant in grants:
            await self.users.grant(SYSTEM, name, grant)
        await self.credentials.create(SYSTEM, name, None, scope, "")

    async def drop_app(self) -> None:
        await self.changes.drop_namespace("app", force=True, extras=NO_EXTRAS)

    def grants(self) -> dict[str, set[Grant]]:
        return {name: set(user.grants) for name, user in self.access.users.items()}


@pytest.fixture
def repository(tmp_path: Path) -> Repository:
    return open_repository(str(tmp_path))


@pytest.fixture
async def source() -> AsyncIterator[Node]:
    async with Node() as node:
        await put(node, 1)
        await node.catalog.ensure(prefix("rows", "other"), 1)
        record = replace(node.catalog.namespace("app").record, quota=QUOTA)
        await node.catalog.commit({}, [Put(namespace_key("app"), msgspec.json.encode(record))], NO_EXTRAS)
        await node.add("root", CLUSTER_ADMIN, scope=Scope(("app",)))
        await node.add("ann", WRITER, READER, ELSEWHERE)
        await node.add("bob", READER)
        await node.users.set_mode(SYSTEM, "observe")
        yield node


@pytest.fixture
async def target() -> AsyncIterator[Node]:
    async with Node() as node:
        node.clock.advance(100)
        yield node


@pytest.mark.medium
async def test_a_new_cluster_gets_all_but_sessions_and_no_file_has_a_secret(
    source: Node, target: Node, repository: Repository
) -> None:
    await source.users.create(SYSTEM, "eve", PASSWORD)
    token = await source.credentials.create(SYSTEM, "eve", None, UNSCOPED, "")
    tokens, notes = dict(source.access.tokens), list[str]()
    session = await source.credentials.log_in("eve", PASSWORD, "")
    await source.users.set_mode(SYSTEM, "enforced")
    manifest = await back_up(source, repository)
    stored = repr(decode_json(repository.read(manifest.id, manifest.definitions), Definitions))
    assert not [secret for secret in (PASSWORD, token.secret, session.record.sha256) if secret in stored]
    await restore(target, repository, manifest, notes=notes)
    assert (target.access.users, target.access.tokens, target.access.mode) == (source.access.users, tokens, "enforced")
    assert target.catalog.quotas == {"app": QUOTA}
    assert "uses 1 of its quota of 0 collections" in str(notes)


@pytest.mark.medium
@pytest.mark.parametrize("selection", [Selection(), APP])
@pytest.mark.parametrize("is_replacement", [False, True])
async def test_nothing_that_was_revoked_comes_back(
    source: Node, target: Node, repository: Repository, selection: Selection, is_replacement: bool
) -> None:
    manifest, live = await back_up(source, repository), source
    if is_replacement:
        await restore(live := target, repository, manifest)
    await live.users.remove(SYSTEM, "bob")
    await live.users.revoke(SYSTEM, "ann", WRITER)
    await live.credentials.revoke(SYSTEM, *await live.credentials.listing(SYSTEM, "ann"))
    await live.users.set_password(SYSTEM, "ann", PASSWORD, None, "")
    await live.users.set_mode(SYSTEM, "open")
    users = dict(live.access.users)
    await live.drop_app()
    await live.crash()
    await restore(live, repository, manifest, selection, overwrite=True)
    assert (live.access.users, await live.credentials.listing(SYSTEM, None), live.access.mode) == (users, {}, "open")


async def test_a_grant_that_was_given_again_comes_only_from_a_later_backup(
    source: Node, repository: Repository
) -> None:
    early = await back_up(source, repository)
    await source.users.revoke(SYSTEM, "bob", READER)
    await source.users.grant(SYSTEM, "bob", READER)
    for manifest, expected in ((early, set()), (await back_up(source, repository), {READER})):
        await source.drop_app()
        await restore(source, repository, manifest, APP)
        assert source.grants()["bob"] == expected


async def test_an_older_backup_does_not_undo_the_revocations_in_a_newer_one(
    source: Node, target: Node, repository: Repository
) -> None:
    older = await back_up(source, repository)
    await source.users.remove(SYSTEM, "bob")
    await source.users.revoke(SYSTEM, "ann", WRITER)
    for manifest in (await back_up(source, repository), older):
        await restore(target, repository, manifest, overwrite=True)
    assert target.grants() == source.grants()


async def test_a_cluster_in_use_keeps_its_mode_its_users_and_its_tenants(
    source: Node, target: Node, repository: Repository
) -> None:
    await target.catalog.ensure(prefix("private"), target.clock.unix_ms())
    await target.add("bob")
    notes: list[str] = []
    await restore(target, repository, await back_up(source, repository), notes=notes)
    assert target.grants() == {"root": {CLUSTER_ADMIN}, "ann": {ELSEWHERE}, "bob": set()}
    assert sorted([token.user for token in target.access.tokens.values()]) == ["ann", "bob"]
    assert target.access.mode == "open"
    assert all([text in str(notes) for text in ("stays open", "ann as writer in app", "of their names: bob")])


@pytest.mark.parametrize(
    "selection", [Selection(without_access=True), Selection("app/users"), APP._replace(new_name="copy")]
)
async def test_restores_without_users(source: Node, target: Node, repository: Repository, selection: Selection) -> None:
    await restore(target, repository, await back_up(source, repository), selection)
    assert (target.access.users, target.access.mode) == ({}, "open")
    assert await documents(target, selection.new_name or "app") == {1: b"{}"}


@pytest.mark.parametrize("with_access", [False, True])
async def test_restored_users_reach_other_protected_data_only_on_request(
    source: Node, target: Node, repository: Repository, with_access: bool
) -> None:
    await target.catalog.ensure(prefix("salaries", "payroll"), target.clock.unix_ms())
    await target.add("owner", CLUSTER_ADMIN)
    await target.users.set_mode(SYSTEM, "enforced")
    manifest, notes = await back_up(source, repository), list[str]()
    expected = {CLUSTER_ADMIN} if with_access else {Grant("app", "admin"), Grant("other", "admin")}
    for _ in range(2):
        await restore(target, repository, manifest, Selection(with_access=with_access), notes=notes, overwrite=True)
        assert target.grants() == source.grants() | {"owner": {CLUSTER_ADMIN}, "root": expected}
    assert ("--with-access: root" in str(notes)) is not with_access


async def test_namespaces_move_to_another_cluster_with_their_users(
    source: Node, target: Node, repository: Repository
) -> None:
    manifest = await back_up(source, repository)
    await restore(target, repository, manifest, Selection(namespace="other"))
    assert (target.grants(), list(target.catalog.namespaces)) == ({"ann": {ELSEWHERE}}, ["other"])
    await restore(target, repository, manifest, APP)
    assert target.grants() == {"ann": {WRITER, READER, ELSEWHERE}, "bob": {READER}}
    assert target.catalog.namespace("app").record == source.catalog.namespace("app").record


async def test_a_namespace_is_not_restored_into_its_next_tenant(source: Node, repository: Repository) -> None:
    manifest = await back_up(source, repository)
    await source.drop_app()
    await put(source, 2)
    await source.add("next", READER)
    await source.credentials.create(SYSTEM, "root", None, Scope(("app",)), "")
    error = await refused(restore(source, repository, manifest, APP, overwrite=True), ErrorCode.RESTORE_CONFLICT)
    assert "a grant to next, a token of root" in error.detail
    assert (list(source.catalog.collections["app"]), await documents(source)) == (["users"], {2: b"{}"})
