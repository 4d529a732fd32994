"""Users and tokens below the HTTP layer, where a caller may have lost its rights after the gate admitted it."""

from __future__ import annotations

from collections.abc import AsyncIterator
from pathlib import Path
from typing import NamedTuple

import pytest

from server.tests.unit.inprocess import InProcess, refused
from themis_server.admin import passwords
from themis_server.admin.audit.chain import Chain
from themis_server.admin.audit.files import AuditFiles
from themis_server.admin.audit.records import Record, time_of
from themis_server.admin.credentials import TOKENS_MAX, Credentials
from themis_server.admin.passwords import PasswordHasher
from themis_server.admin.stale_scopes import revoke_stale_scopes
from themis_server.admin.users import Users
from themis_server.clock import RetentionClock
from themis_server.errors import ErrorCode
from themis_server.metadata.catalog.access import TOKEN_WRITES_MAX
from themis_server.metadata.catalog.records import NamespaceOptions
from themis_server.security.passwords import PasswordHash, hash_password
from themis_server.security.rights import CLUSTER_ADMIN, SYSTEM, UNSCOPED, Grant, Principal, Scope

PASSWORD = "correct horse battery"


class Cluster(NamedTuple):
    node: InProcess
    users: Users
    credentials: Credentials

    async def user(self, name: str, *grants: Grant) -> Principal:
        user = await self.users.create(SYSTEM, name, None)
        for grant in grants:
            await self.users.grant(SYSTEM, name, grant)
        return Principal(name, user.id)


@pytest.fixture
async def cluster() -> AsyncIterator[Cluster]:
    async with InProcess() as node:
        hasher = PasswordHasher(node.clock)
        users = Users(node.gateway, hasher, node.clock, has_certificates=True)
        made = Cluster(node, users, Credentials(node.gateway, users, hasher, node.clock, RetentionClock(node.clock)))
        await made.user("root", CLUSTER_ADMIN)
        await users.set_mode(SYSTEM, "enforced")
        yield made


async def test_each_change_checks_its_caller_again(cluster: Cluster) -> None:
    users, ann = cluster.users, await cluster.user("ann", Grant("shop", "admin"))
    await refused(users.create(ann, "bob", None), ErrorCode.FORBIDDEN)
    await refused(users.remove(ann, "ann"), ErrorCode.FORBIDDEN)
    await refused(users.set_mode(ann, "open"), ErrorCode.FORBIDDEN)


@pytest.mark.medium
async def test_a_password_is_not_set_for_a_caller_who_was_removed_during_the_hashing(
    cluster: Cluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    ann = await cluster.user("ann", CLUSTER_ADMIN)

    async def hash_slowly(_: PasswordHasher, password: str) -> PasswordHash:
        await cluster.users.remove(SYSTEM, "ann")
        return hash_password(password)

    monkeypatch.setattr(passwords.PasswordHasher, "hash", hash_slowly)
    await refused(cluster.users.set_password(ann, "root", PASSWORD, None, ""), ErrorCode.FORBIDDEN)


async def test_nobody_can_try_the_password_of_another_user(cluster: Cluster) -> None:
    ann = await cluster.user("ann")
    for name in ("root", "missing"):
        error = await refused(cluster.users.set_password(ann, name, PASSWORD, "guess", ""), ErrorCode.FORBIDDEN)
        assert "needs the role admin" in error.detail
    error = await refused(cluster.users.set_password(ann, "ann", PASSWORD, None, ""), ErrorCode.FORBIDDEN)
    assert "give current_password" in error.detail


async def test_the_certificate_of_a_removed_user_has_no_rights_of_its_namesake(cluster: Cluster) -> None:
    old = await cluster.user("ann")
    await cluster.users.remove(SYSTEM, "ann")
    await cluster.user("ann", CLUSTER_ADMIN)
    assert not cluster.node.gateway.access.allows(old, "use", "shop")


async def test_ended_tokens_are_swept(cluster: Cluster) -> None:
    credentials, tokens = cluster.credentials, cluster.node.gateway.access.records.tokens
    await cluster.user("ann")
    for name, ttl_s in (("ann", 10**6), ("root", 60)):
        await credentials.create(SYSTEM, name, ttl_s, UNSCOPED, "")
    kept = await credentials.create(SYSTEM, "root", 10**6, UNSCOPED, "")
    await cluster.users.remove(SYSTEM, "ann")
    await cluster.user("ann")
    now_ms = cluster.node.clock.unix_ms()
    cluster.node.clock.set_unix_ms(now_ms + 3650 * 86_400_000)
    await credentials.delete_ended()
    assert [token.user for token in tokens.values()] == ["root", "root"], "a wrong clock has deleted them"
    cluster.node.clock.set_unix_ms(now_ms)
    cluster.node.clock.advance(86_400 + 60)
    await credentials.delete_ended()
    assert list(tokens) == [kept.token_id]


@pytest.mark.medium
async def test_short_lived_tokens_do_not_pile_up(cluster: Cluster) -> None:
    ann = await cluster.user("ann")
    for _ in range(2 * TOKENS_MAX):
        await cluster.credentials.create(ann, "ann", 1, UNSCOPED, "")
        cluster.node.clock.advance(1)
    assert len(cluster.node.gateway.access.records.tokens) == TOKENS_MAX + 1


async def test_a_removed_user_creates_no_token_for_its_namesake(cluster: Cluster) -> None:
    old = await cluster.user("ann")
    await cluster.users.remove(SYSTEM, "ann")
    await cluster.user("ann")
    await refused(cluster.credentials.create(old, "ann", 60, UNSCOPED, ""), ErrorCode.FORBIDDEN)


async def test_a_narrowed_token_revokes_no_other_token_of_its_user(cluster: Cluster) -> None:
    ann = await cluster.user("ann", Grant("*", "reader"))
    full, narrowed = [await cluster.credentials.create(ann, "ann", 60, one, "") for one in (UNSCOPED, Scope(("shop",)))]
    caller = Principal("ann", ann.user_id, narrowed.token_id)
    await refused(cluster.credentials.revoke(caller, full.token_id), ErrorCode.TOKEN_NOT_FOUND)
    assert list(await cluster.credentials.listing(ann, None)) == [full.token_id, narrowed.token_id]


@pytest.mark.parametrize("count", [1, TOKEN_WRITES_MAX, 2 * TOKEN_WRITES_MAX + 1])
async def test_a_drop_takes_its_namespace_from_every_scope(cluster: Cluster, count: int) -> None:
    catalog = cluster.node.catalog
    await catalog.create_namespace("shop", NamespaceOptions(), 1)
    for scope in [UNSCOPED, Scope(("bank", "shop"), read_only=True), *[Scope(("shop",))] * count]:
        await cluster.credentials.create(SYSTEM, "root", None, scope, "")
    await catalog.begin_drop_namespace("shop", force=False)
    assert [token.scope for token in catalog.access.tokens.values()] == [UNSCOPED, Scope(("bank",), read_only=True)]


async def test_narrowing_a_scope_does_not_revive_a_revoked_token(cluster: Cluster) -> None:
    issued = await cluster.credentials.create(SYSTEM, "root", None, Scope(("bank", "shop")), "")
    planned = cluster.node.catalog.access.scope_revocations("shop")
    await cluster.credentials.revoke(SYSTEM, issued.token_id)
    assert await cluster.node.store.transaction(*planned) is None


async def test_tokens_lose_the_namespaces_that_release_0_4_has_dropped(cluster: Cluster, tmp_path: Path) -> None:
    catalog, clock = cluster.node.catalog, cluster.node.clock
    chain = Chain(AuditFiles(tmp_path, "administration", None), 1 << 20, clock)

    async def issue(namespace: str, description: str) -> None:
        clock.advance(1)
        await cluster.credentials.create(SYSTEM, "root", None, Scope((namespace,)), description)
        clock.advance(1)

    for name in ("reused", "gone"):
        await issue(name, "former")
        now = time_of(clock.unix_ms())
        chain.queue.append(Record(now, "administration", operation="dropNamespace", namespace=name, status=200))
    for name in ("reused", "new"):
        await issue(name, "ahead")
        await catalog.create_namespace(name, NamespaceOptions(), clock.unix_ms())
    chain.write()
    chain.close()
    await revoke_stale_scopes(catalog, chain.files)
    assert [token.description for token in catalog.access.tokens.values()] == ["ahead", "ahead"]
