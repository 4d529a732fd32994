"""`themis-admin role`, `user attributes` and `access explain`."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path

import pytest

from server.tests.integration.access.tenants import Tenants
from server.tests.process import Node
from themis_server.cli.admin import main

MEMBER = """\
allow: [save_queries]
collections:
  docs:
    allow: [read, insert]
    where: doc.tenant == @auth.tenant
    check: NEW.team IN @auth.teams
  vectors: {allow: [read], hide: [no]}
"""


@pytest.fixture
def run(
    node: Node, tenants: Tenants, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> Callable[..., str]:
    monkeypatch.setenv("THEMIS_TOKEN", tenants.root.token)

    def command(*arguments: object, code: int = 0) -> str:
        assert main([*map(str, arguments), "--endpoint", node.endpoint]) == code
        shown = capsys.readouterr()
        return shown.err if code else shown.out

    return command


def test_a_role_is_set_granted_explained_and_removed(run: Callable[..., str], tenants: Tenants, tmp_path: Path) -> None:
    file, ann = tmp_path / "member.yaml", tenants.root.new_user(attributes={"unrelated": 1}).name
    file.write_text(MEMBER)
    run("role", "set", "shop", "member", file)
    file.write_text(shown := run("role", "show", "shop", "member"))
    run("role", "set", "shop", "copy", file)
    assert run("role", "show", "shop", "copy") == shown
    assert "docs,vectors" in run("role", "list", "shop").replace(" ", "")

    run("grant", ann, "member", "--namespace", "shop")
    assert '@auth.teams = ["a"]' in run("user", "attributes", ann, "tenant=7", 'teams:=["a"]')
    run("user", "attributes", ann, "--unset", "teams")
    assert run("access", "explain", ann, "--namespace", "shop").splitlines() == [
        f"{ann} holds member in shop",
        '@auth.tenant = "7"',
        "may save queries, as member",
        "may read, insert docs, as member",
        "    where: doc.tenant == @auth.tenant",
        "    check: NEW.team IN @auth.teams",
        "    but the user has no @auth.teams, so `check` admits nothing",
        "may read vectors, as member",
        "    hide: no",
        "does not see cpu, links, prometheus",
    ]
    run("grant", ann, "reader", "--namespace", "*")
    assert "nothing is hidden from it while it is reader" in run("access", "explain", ann, "--namespace", "shop")
    run("revoke", ann, "reader", "--namespace", "*", "--yes")
    run("role", "remove", "shop", "member", "--yes")
    assert "holds no role in shop" in run("access", "explain", ann, "--namespace", "shop")
    assert "role_not_found" in run("grant", ann, "member", "--namespace", "shop", code=1)


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("", "must be a mapping"),
        ("colections: {}", "colections"),
        (MEMBER + "  docs: {allow: [read]}", "role.yaml:8: a key must be a name, and stand only once"),
        (MEMBER.replace("where: ", "where: ! "), "role.yaml:5: put a condition that begins with ! in quotes"),
        (MEMBER.replace("doc.tenant == ", ""), "put a condition in quotes"),
        (MEMBER.replace("doc.tenant == @auth.tenant", ""), "where is empty"),
    ],
)
def test_a_wrong_file_is_refused(run: Callable[..., str], tmp_path: Path, text: str, message: str) -> None:
    (file := tmp_path / "role.yaml").write_text(text)
    assert message in run("role", "set", "shop", "wrong", file, code=1)


def test_view_as_reads_attributes_as_a_user_has_them_and_names_a_missing_one(
    run: Callable[..., str], tenants: Tenants, node: Node, capsys: pytest.CaptureFixture[str]
) -> None:
    root = tenants.root
    for key, tenant in {"text": "42", "number": 42}.items():
        root.ok("PUT", f"/namespaces/rival/collections/typed/entities/{key}", {"tenant": tenant})
    role = root.new_role({"typed": {"allow": ["read"], "where": "doc.tenant == @auth.tenant"}}, "rival")
    view = ("view-as", ann := root.new_user(f"{role} rival").name, "typed", "--namespace", "rival", "-o", "json")
    for end_user in ((), ("--role", role, "--attribute", "tennant=42")):
        assert main([*view, *end_user, "--endpoint", node.endpoint]) == 0
        assert f"role {role}: the user has no @auth.tenant" in capsys.readouterr().err
    for attribute, key in {"tenant=42": "text", 'tenant:="42"': "text", "tenant:=42": "number"}.items():
        run("user", "attributes", ann, attribute)
        for end_user in ((), ("--role", role, "--attribute", attribute)):
            assert [one["_key"] for one in json.loads(run(*view, *end_user))] == [key]
