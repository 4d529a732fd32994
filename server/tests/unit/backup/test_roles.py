"""Custom roles in backups: no restore widens a role, or gives a grant to another role."""

from __future__ import annotations

from collections.abc import AsyncIterator
from pathlib import Path

import pytest

from server.tests.unit.backup.test_tenants import APP, Node
from server.tests.unit.backup.transfer import back_up, restore
from server.tests.unit.inprocess_cluster import put
from themis_server.admin.roles import Roles
from themis_server.backup.repository import Repository, open_repository
from themis_server.backup.selection import Selection
from themis_server.security.restrictions import Policy
from themis_server.security.rights import SYSTEM, Grant
from themis_server.security.roles import CustomRole

MEMBER, SERVICE = Grant("app", "member"), Grant("app", "member", act_as=True)
WIDE = CustomRole("first", (), {"rows": Policy(("read",))})
NARROW = CustomRole("second", (), {"rows": Policy(("read",), "doc.tenant == @auth.tenant")})


def _roles(node: Node) -> Roles:
    return Roles(node.gateway, node.users, node.clock)


@pytest.fixture
def repository(tmp_path: Path) -> Repository:
    return open_repository(str(tmp_path))


@pytest.fixture
async def node() -> AsyncIterator[Node]:
    async with Node() as node:
        await put(node, 1)
        await _roles(node).set(SYSTEM, "app", "member", WIDE)
        await node.add("ann", MEMBER)
        await node.add("web", SERVICE)
        await node.users.set_attributes(SYSTEM, "ann", '{"tenant":"a"}')
        yield node


async def test_a_new_cluster_gets_roles_grants_and_attributes(node: Node, repository: Repository) -> None:
    notes = list[str]()
    async with Node() as target:
        await restore(target, repository, await back_up(node, repository), notes=notes)
        assert (target.access.roles, target.access.users) == (node.access.roles, node.access.users)
    assert "narrow again what was narrowed after it: member in app" in str(notes)


async def test_a_dropped_namespace_gets_its_roles_back(node: Node, repository: Repository) -> None:
    manifest = await back_up(node, repository)
    await node.drop_app()
    await restore(node, repository, manifest, APP)
    assert (_roles(node).of("app"), node.grants()) == ({"member": WIDE}, {"ann": {MEMBER}, "web": {SERVICE}})


async def test_a_narrowed_role_and_changed_attributes_stay(node: Node, repository: Repository) -> None:
    manifest, notes = await back_up(node, repository), list[str]()
    await _roles(node).set(SYSTEM, "app", "member", NARROW)
    await node.users.set_attributes(SYSTEM, "ann", "{}")
    await restore(node, repository, manifest, overwrite=True, notes=notes)
    assert _roles(node).get("app", "member").collections == NARROW.collections
    assert node.users.get("ann").attributes == "{}"
    assert "stay as they are: member in app" in str(notes)


async def test_a_removed_role_stays_removed(node: Node, repository: Repository) -> None:
    manifest = await back_up(node, repository)
    await _roles(node).remove(SYSTEM, "app", "member")
    await node.drop_app()
    await restore(node, repository, manifest, APP)
    assert (_roles(node).of("app"), node.grants()) == ({}, {"ann": set(), "web": set()})


async def test_a_later_role_of_the_same_name_gets_no_grants(node: Node, repository: Repository) -> None:
    manifest, notes = await back_up(node, repository), list[str]()
    await node.drop_app()
    await put(node, 1)
    await _roles(node).set(SYSTEM, "app", "member", NARROW)
    await restore(node, repository, manifest, APP, overwrite=True, notes=notes)
    assert (_roles(node).of("app"), node.grants()) == ({"member": NARROW}, {"ann": set(), "web": set()})
    assert "is a later one of that name: ann as member in app" in str(notes)


def _reads(where: str = "", hide: str = "") -> Policy:
    return Policy(("read",), where, hide=tuple(hide.split()))


@pytest.mark.parametrize("selection", [Selection(), Selection(collection="app/users")], ids=["all", "one"])
@pytest.mark.parametrize(
    ("then", "now", "after"),
    [
        (_reads(hide="wage"), _reads(hide="pay"), _reads(hide="pay wage")),
        (_reads(hide="mail"), _reads(), _reads(hide="mail")),
        (_reads(), _reads(hide="pay"), _reads(hide="pay wage")),
        (None, _reads(hide="pay"), _reads(hide="pay wage")),
        (_reads("!doc.draft"), _reads(), _reads("!doc.draft")),
        (_reads("!doc.secret // x"), _reads("!doc.private"), _reads("(!doc.private) && (!doc.secret // x\n)")),
        (_reads("doc.a == 1", "mail"), _reads("doc.b && doc.a==1", "mail"), None),
        (None, _reads("doc.b", "mail"), None),
    ],
)
async def test_restored_rows_show_a_role_nothing_that_was_hidden(
    repository: Repository, selection: Selection, then: Policy | None, now: Policy, after: Policy | None
) -> None:
    async with Node() as node:
        await put(node, 1, b'{"wage":1,"mail":"a"}')
        await _roles(node).set(SYSTEM, "app", "staff", CustomRole("1", (), {"users": then} if then else {}))
        manifest = await back_up(node, repository)
        await put(node, 1, b'{"pay":1,"mail":"a"}')
        await _roles(node).set(SYSTEM, "app", "staff", CustomRole("1", (), {"users": now}))
        for is_first in (True, False):
            notes = list[str]()
            node.clock.advance(1)
            await restore(node, repository, manifest, selection, overwrite=True, notes=notes)
            assert _roles(node).get("app", "staff").collections == {"users": after or now}
            assert ("the role staff is changed" in str(notes)) == (is_first and after is not None)
