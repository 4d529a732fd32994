"""The management of custom roles below the gate."""

from __future__ import annotations

import pytest

from server.tests.unit.backup.test_tenants import Node
from server.tests.unit.inprocess_cluster import put
from themis_server.admin.roles import Roles
from themis_server.errors import ErrorCode, ThemisServerError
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
