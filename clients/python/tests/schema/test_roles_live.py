"""Custom roles in schema files."""

from __future__ import annotations

from clients.python.tests.schema.project import Project, project, server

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
