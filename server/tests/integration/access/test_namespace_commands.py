"""`themis-admin namespace`, on a node that enforces access."""

from __future__ import annotations

import json

import pytest

from server.tests.integration.access.tenants import Tenants, urn
from server.tests.process import Node
from themis_server.cli.admin import main, namespaces


def test_an_admin_creates_lists_and_drops_namespaces(
    node: Node, tenants: Tenants, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def run(*arguments: str, code: int = 0) -> str:
        assert main(["namespace", *arguments, "--endpoint", node.endpoint]) == code
        return "".join(capsys.readouterr())

    def listed() -> dict[str, bool]:
        items = json.loads(run("list", "-o", "json"))["items"]
        return {item["name"]: item["options"]["auto_create_collections"] for item in items}

    root = tenants.root
    monkeypatch.setenv("THEMIS_TOKEN", root.token)
    before = listed()
    monkeypatch.setattr(namespaces, "_PAGE", 1)
    assert "customer_a" in run("create", "customer_a")
    run("create", "customer_b", "--no-auto-create-collections")
    assert listed() == before | {"customer_a": True, "customer_b": False}
    assert "namespace_exists" in run("create", "customer_a", code=1)
    assert "name" in run("create", "a b", code=1)

    root.ok("PUT", f"/entity/{urn('customer_a')}", {})
    assert "confirm with --yes" in run("drop", "customer_a", "--force", code=1)
    assert "pass --force" in run("drop", "customer_a", "--yes", code=1)
    run("drop", "customer_a?force=true&", "--yes", code=1)
    root.ok("GET", f"/entity/{urn('customer_a')}")
    said = run("drop", "customer_a", "--force", "--yes")
    assert said.startswith(
        "namespace customer_a is dropped. To take that back:\n  themis-admin history undo customer_a "
    )
    run("drop", "customer_b", "--yes")
    assert listed() == before


def test_placement_and_index_scope_are_set_and_shown(
    node: Node, tenants: Tenants, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def last_row(line: str, code: int = 0) -> list[str]:
        assert main([*line.split(), "--endpoint", node.endpoint]) == code
        return "".join(capsys.readouterr()).splitlines()[-1].split()

    monkeypatch.setenv("THEMIS_TOKEN", tenants.root.token)
    placement, shard = last_row("namespace create small --placement colocated")[-2:]
    assert (placement, shard[:6]) == ("colocated", "shard_")
    assert last_row("namespace create large")[-2:] == ["hashed", "-"]
    before = last_row("namespace alter large --no-auto-create-collections")
    assert last_row("namespace alter large --auto-create-collections") != before
    tenants.root.ok("POST", "/namespaces/large/collections", {"name": "tickets", "model": "document"})
    last_row("index create large tickets owner at --scope global --stored title")
    assert last_row("index list large tickets")[:6] == ["owner_at", "persistent", "owner,", "at", "no", "global"]
    last_row("index drop large tickets owner_at", code=1)
    last_row("index drop large tickets owner_at --yes")
    assert last_row("index list large tickets") == ["no", "indexes"]
    for name in ("small", "large"):
        last_row(f"namespace drop {name} --force --yes")
