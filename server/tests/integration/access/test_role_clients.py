"""The SDK, the shell and the MCP tools, with a token that has only a custom role."""

from __future__ import annotations

from pathlib import Path

import pytest

from server.tests.integration.access.tenants import MARKER, Tenants
from server.tests.process import Node
from themis import AsyncThemisClient, ThemisError
from themis_cli.assistants.backend import ToolBackend
from themis_cli.main import main

SCAN = "FOR t IN tickets RETURN t.title"


@pytest.fixture(scope="module")
def token(tenants: Tenants) -> str:
    tenants.root.ok("POST", "/namespaces/shop/collections", {"name": "tickets", "model": "document"})
    for tenant in "ab":
        document = {"tenant": tenant, "title": "printer" if tenant == "a" else MARKER, "email": MARKER}
        tenants.root.ok("PUT", f"/namespaces/shop/collections/tickets/entities/{tenant}", document)
    tickets = {"allow": ["read", "delete"], "where": "doc.tenant == @auth.tenant", "hide": ["email"]}
    policies = {"tickets": tickets, "cpu": {"allow": ["read"]}, "vectors": {"allow": ["insert"]}}
    return tenants.root.restricted(policies, tenant="a").token


async def test_an_assistant_describes_and_queries(node: Node, token: str) -> None:
    async with AsyncThemisClient(node.endpoint, namespace="shop", token=token) as client:
        tools = ToolBackend(client, may_write=False)
        described = (await tools.collections(None))["collections"]
        assert [(one["name"], one.get("documents")) for one in described] == [
            ("cpu", 1),
            ("tickets", 1),
            ("vectors", None),
        ]
        assert set(described[1]["fields"]) == {"_key", "tenant", "title"}
        assert (await tools.query(SCAN, None, None))["rows"] == ["printer"]
        with pytest.raises(ThemisError, match="snapshot"):
            await tools.query("REMOVE 'a' IN tickets", None, None)
        assert await client.query(SCAN) == ["printer"]


def test_the_shell_lists_queries_and_exports(
    node: Node, token: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    flags = ["--url", node.endpoint, "--namespace", "shop"]
    monkeypatch.setenv("THEMIS_TOKEN", token)
    (script := tmp_path / "script").write_text(f".collections\n.indexes\n{SCAN};\n")
    with script.open() as lines:
        monkeypatch.setattr("sys.stdin", lines)
        assert main(["shell", *flags]) == 0
    assert main(["export", "-c", "tickets", str(tmp_path / "tickets.jsonl"), *flags]) == 0
    for shown in (capsys.readouterr().out, (tmp_path / "tickets.jsonl").read_text()):
        assert "printer" in shown
        assert MARKER not in shown
