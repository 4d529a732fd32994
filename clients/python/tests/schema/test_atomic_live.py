"""A schema file is applied entirely or not at all."""

from __future__ import annotations

import hashlib
import signal

import pytest

from clients.python.tests.schema.project import Project, project
from themis import ThemisError
from themis._generated.models import CollectionChange, SchemaChange
from themis.errors import api_error
from themis_cli.schema.atomic import label_of

__all__ = ["project"]

USERS = """\
collections:
  teams: {model: document}
  users:
    model: document
    schema: {required: [email]}
    indexes:
      by_email: {fields: [email], unique: true}
"""
LOG = "collections:\n  log: {model: document}\n"
LOADED_LOG = [CollectionChange(name="log", model="document", load=True)]


@pytest.mark.parametrize(
    ("old", "new", "place"),
    [
        ("fields: [email]", "fields: [LOWER(email)]", "7:7"),
        ("required: [email]", "required: [email, age]", ""),
        ("    indexes:", "    foreign_keys: {team: {fields: [team], references: teams}}\n    indexes:", ""),
    ],
)
def test_a_violation_leaves_the_old_definitions_in_force(project: Project, old: str, new: str, place: str) -> None:
    project.write("1.yaml", USERS)
    assert "not atomic" not in project.migrate()
    users = project.db.collection("users")
    users.put_many({"ann": {"email": "a@example.org", "age": 1}, "bob": {"email": "A@example.org", "team": "absent"}})
    before = project.run("schema", "dump")
    project.write("2.yaml", USERS.replace(old, new).replace("{model: document}", "{model: document, schema: {}}"))

    error = project.migrate("--allow-drop", status=1).partition("\n2.yaml:")[2]

    assert error.startswith(place)
    assert "bob" in error
    assert project.run("schema", "dump") == before
    project.schema("diff", USERS, "--check")
    (project.root / "s.yaml").unlink()
    assert project.migrate("--check", status=3) == "pending: 2.yaml\n"
    with pytest.raises(ThemisError, match="unique_violation"):
        users.put("eve", {"email": "a@example.org"})
    users.patch("bob", {"name": "Bob"})
    users.delete("bob")
    project.migrate("--allow-drop")


def test_a_plan_beyond_one_change_takes_several_only_if_its_file_says_so(
    project: Project, monkeypatch: pytest.MonkeyPatch
) -> None:
    start = type(project.db).start_schema_change

    def start_small(db, **body):
        if len(body["collections"]) > 1:
            raise api_error(413, {"code": "transaction_too_large", "detail": "split it"}, attempts=1, request_id="-")
        return start(db, **body)

    monkeypatch.setattr(type(project.db), "start_schema_change", start_small)
    child = "{{model: document, foreign_keys: {{up: {{fields: [up], references: {}}}}}}}"
    file = f"collections: {{a: {child.format('b')}, b: {{model: document}}}}"
    project.db.collection("a").put("orphan", {"up": "absent"})

    marker = project.schema("apply", file, status=1).partition("add the line: ")[2]
    assert marker == "# themis: no-transaction\n"
    assert [one.name for one in project.db.list_collections()] == ["a"]
    file = marker + file
    assert "earlier schema changes of this run are in force" in project.schema("apply", file, status=1)
    assert [one.name for one in project.db.list_collections()] == ["a", "b"]
    project.db.collection("b").put("absent", {})
    assert "not atomic" not in project.schema("apply", file)
    cycle = f"collections: {{c: {child.format('d')}, d: {child.format('c')}}}"
    assert "split it\nNothing was changed" in project.schema("apply", marker + cycle, "--partial", status=1)
    assert "not atomic" in project.schema("apply", marker + "collections: {}", "--allow-drop")
    assert not project.db.list_collections()


def test_only_what_differs_is_sent_in_one_change(project: Project, monkeypatch: pytest.MonkeyPatch) -> None:
    project.schema("apply", USERS)
    sent, start = [], type(project.db).start_schema_change
    monkeypatch.setattr(
        type(project.db), "start_schema_change", lambda db, **body: sent.append(body) or start(db, **body)
    )

    project.schema("apply", USERS)
    project.schema("apply", USERS + "      by_age: {fields: [age]}\n")

    assert [[(one.name, one.schema) for one in body["collections"]] for body in sent] == [[("users", None)]]


def left_by_a_killed_run(project: Project) -> SchemaChange:
    """Return a change with the label of a migration. It is loading, so it waits for the test."""
    project.write("1.yaml", LOG)
    label = label_of("1.yaml", hashlib.sha256(LOG.encode()).hexdigest())
    return project.db.start_schema_change(collections=LOADED_LOG, label=label)


def test_a_rerun_completes_the_change_of_a_killed_run(project: Project) -> None:
    change = left_by_a_killed_run(project)
    assert f"unfinished: the job {change.change_id}" in project.run("schema", "diff", str(project.root / "1.yaml"))

    with project.deployment() as process:
        assert any(change.change_id in line for line in process.stdout or ())
        project.db.commit_schema_change(change.change_id, collections=LOADED_LOG)
        assert process.wait(60) == 0

    project.migrate("--check")
    assert [(one.change_id, one.state) for one in project.db.list_schema_changes()] == [(change.change_id, "done")]


def test_an_interrupt_cancels_the_change(project: Project) -> None:
    change = left_by_a_killed_run(project)

    with project.deployment() as process:
        assert any(line.startswith("loading") for line in process.stdout or ())
        process.send_signal(signal.SIGINT)
        assert (process.communicate(timeout=60)[0], process.returncode) == ("Canceled. Nothing was changed.\n", 130)

    assert project.db.get_schema_change(change.change_id).state == "canceled"
    assert [one.name for one in project.db.list_collections()] == ["_migrations"]
    project.migrate("--check", status=3)
