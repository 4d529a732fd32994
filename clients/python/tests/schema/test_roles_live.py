"""Custom roles in schema files."""

from __future__ import annotations

from typing import Any

import pytest

from clients.python.tests.schema.project import Project, project, server
from themis_cli.schema.atomic import AtomicChange
from themis_cli.schema.errors import SchemaError

__all__ = ["project", "server"]

TABLES = "collections:\n  log:\n    model: document\n"
ROLES = """\
roles:
  member:
    allow: [save_queries]
    collections:
      log: {allow: [read, insert], where: 'doc.tenant == @auth.tenant', hide: [email]}
"""


def test_roles_are_applied_dumped_and_removed(project: Project) -> None:
    assert "create role member" in project.schema("apply", TABLES + ROLES)
    assert project.run("schema", "dump") == TABLES + ROLES
    project.schema("diff", TABLES + ROLES.replace("read, insert", "insert, read"), "--check")
    assert '- collections.log.hide: ["email"]' in project.schema("diff", TABLES + ROLES.replace(", hide: [email]", ""))

    project.schema("diff", TABLES, "--check")
    project.schema("diff", "roles: {}", "--check", "--partial")
    assert "allow-drop roles.member" in project.schema("apply", TABLES + "roles: {}", status=1)
    project.schema("apply", "roles: {member: drop}", "--partial")
    assert project.db.list_roles() == []


def test_a_wrong_role_is_located_and_changes_nothing(project: Project) -> None:
    for old, new, message in (
        ("==", "=", "s.yaml:8:7: log: where, line 1, column 12"),
        ("where", "were", "unknown key were"),
        ("'doc.tenant == @auth.tenant'", "null", "where must be a condition"),
        ("      log", "      logs", "did you mean log?"),
    ):
        assert message in project.schema("apply", TABLES + ROLES.replace(old, new), status=1)
    assert "create document collection log" in project.schema("diff", TABLES)


def test_a_hidden_attribute_is_checked_against_the_schema_of_the_file(project: Project) -> None:
    closed = TABLES + "    schema: {additionalProperties: false, properties: {tenant: {}, email: {}}}\n"
    refused = project.schema("apply", closed + ROLES.replace("email", "emial"), status=1)
    assert "the schema allows no attribute emial; did you mean email?" in refused
    assert "create document collection log" in project.schema("apply", closed + ROLES)
    project.schema("apply", closed.replace("email: {}", "email: {}, pay: {}") + ROLES.replace("email", "email, pay"))


STAFF = """\
collections:
  staff: {model: document, schema: {additionalProperties: %s, properties: {name: {}, salaried: {}}}}
roles:
  support: {collections: {staff: {allow: [read]}}}
"""
SALARY = """\
alter:
  collections:
    staff: {schema: {required: [salary], properties: {salary: {default: 900}}}}
  roles:
    support: {collections: {staff: {hide: [salary]}}}
"""


@pytest.mark.parametrize("is_open", ["true", "false"])
def test_a_role_never_sees_an_attribute_that_a_file_adds_and_hides(
    project: Project, monkeypatch: pytest.MonkeyPatch, is_open: str
) -> None:
    project.schema("apply", STAFF % is_open)
    project.db.collection("staff").put("ann", {"name": "Ann"})
    run = AtomicChange.run

    def interrupted(*arguments: Any, **options: Any) -> None:
        run(*arguments, **options)
        raise SchemaError("interrupted after the backfill")

    with monkeypatch.context() as patch:
        patch.setattr(AtomicChange, "run", interrupted)
        project.schema("apply", SALARY, "--partial", status=1)

    query = "FOR s IN staff RETURN [s.name, s.salary]"
    assert list(project.db.query(query)) == [["Ann", 900]]
    assert list(project.db.acting_as("support", user="sam").query(query)) == [["Ann", None]]
    project.schema("diff", SALARY, "--partial", "--check")


@pytest.mark.parametrize(
    ("old", "new", "seen"),
    [
        ("", ", where: doc.salary < 1000", ["Ann", "Bob"]),
        (", where: doc.name > 'B'", ", where: doc.salary < 1000", ["Bob"]),
        ("", ", where: doc.salery < 1000", []),
    ],
)
def test_a_new_condition_holds_when_the_schema_change_is_published(
    project: Project, monkeypatch: pytest.MonkeyPatch, old: str, new: str, seen: list[str]
) -> None:
    project.schema("apply", (STAFF % "false").replace("[read]", f"[read]{old}"))
    staff, support, found = project.db.collection("staff"), project.db.acting_as("support", user="sam"), list[str]()
    run = AtomicChange.run

    def observed(*arguments: Any, **options: Any) -> None:
        run(*arguments, **options)
        for name, salary in (("Ann", 1), ("Bob", 1), ("Eve", 5000)):
            staff.put(name, {"name": name, "salary": salary})
        if "staff" in [one.name for one in support.list_collections()]:
            found.extend(support.query("FOR s IN staff SORT s.name RETURN s.name"))

    monkeypatch.setattr(AtomicChange, "run", observed)
    wanted = (STAFF % "false").replace("salaried: {}", "salaried: {}, salary: {}").replace("[read]", f"[read]{new}")
    project.schema("apply", wanted, "--allow-drop", status=0 if seen else 1)
    assert found == seen
    project.schema("diff", wanted, "--check", status=0 if seen else 3)


def test_a_failed_migration_leaves_its_roles_as_they_were(project: Project) -> None:
    project.write("1_staff.yaml", STAFF % "false")
    project.migrate()
    project.db.collection("staff").put("ann", {})
    before = project.run("schema", "dump")

    project.write("2_salary.yaml", SALARY.replace("required: [salary]", "required: [salary, name]"))
    assert "Nothing was changed" in project.migrate(status=1)
    assert project.run("schema", "dump") == before

    project.write("2_salary.yaml", SALARY)
    project.migrate()
    project.migrate("--check")
