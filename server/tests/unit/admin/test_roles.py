"""The management of custom roles below the gate."""

from __future__ import annotations

import pytest

from server.tests.unit.backup.test_tenants import Node
from server.tests.unit.inprocess_cluster import put
from themis_server.admin.roles import Roles
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway import features
from themis_server.security.rights import CLUSTER_ADMIN, SYSTEM, Grant, Principal
from themis_server.security.roles import CustomRole


async def test_a_change_checks_its_caller_when_it_commits() -> None:
    async with Node() as node:
        await put(node, 1)
        roles = Roles(node.gateway, node.users, node.clock)
        await roles.set(SYSTEM, "app", "member", CustomRole("id"))
        await node.add("root", CLUSTER_ADMIN)
        await node.add("ann", Grant("app", "writer"))
        await node.users.set_mode(SYSTEM, "enforced")
        ann = Principal("ann", node.users.get("ann").id)
        for change in (
            lambda: roles.set(ann, "app", "member", CustomRole("id", ("save_queries",))),
            lambda: roles.remove(ann, "app", "member"),
            lambda: node.users.set_attributes(ann, "ann", '{"tenant":"other"}'),
        ):
            with pytest.raises(ThemisServerError) as refusal:
                await change()
            assert refusal.value.code == ErrorCode.FORBIDDEN


async def test_nothing_is_stored_before_an_upgrade_is_finalized(monkeypatch: pytest.MonkeyPatch) -> None:
    async with Node() as node:
        await put(node, 1)
        await node.add("ann")
        monkeypatch.setattr(features, "is_enabled", lambda feature, _: feature is not features.Feature.CUSTOM_ROLES)
        for change in (
            lambda: Roles(node.gateway, node.users, node.clock).set(SYSTEM, "app", "member", CustomRole("id")),
            lambda: node.users.set_attributes(SYSTEM, "ann", '{"tenant":"a"}'),
        ):
            with pytest.raises(ThemisServerError) as refusal:
                await change()
            assert refusal.value.code == ErrorCode.NOT_READY
