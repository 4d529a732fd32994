"""A migration changes only what it names, and `migrate` notices what has changed without one."""

from __future__ import annotations

from pathlib import Path

import pytest

from clients.python.tests.schema.project import Project, project
from themis import Forbidden, SchemaViolation, ThemisClient
from themis.errors import api_error
from themis_cli.migrations import SchemaError, migrate
from themis_cli.migrations.history import History

__all__ = ["project"]
pytestmark = pytest.mark.medium

LIBRARY = """\
collections:
  books:
    model: document
    options:
      change_feed: false
    primary_key: [isbn]
    schema:
      required: [isbn, title]
      properties:
        isbn: {type: string}
        title: {type: string, maxLength: 80}
        copies: {type: integer, minimum: 1}
        state: {enum: [new, worn]}
    checks:
      priced: 'NEW.price != "on request"'
    generated:
      added: now
    foreign_keys:
      on_shelf: {fields: [shelf], references: shelves}
    indexes:
      by_title: {fields: [title], unique: true}
  shelves:
    model: document
roles:
  member:
    collections:
      books: {allow: [read, delete], where: 'doc.shelf == @auth.shelf', check: OLD.n, hide: [price]}
"""
BOOKS, POLICY = "collections.books", "roles.member.collections.books"


def consents(output: str) -> list[str]:
    return [line for line in output.splitlines(keepends=True) if line.startswith("# themis: ")]


@pytest.fixture
def library(project: Project) -> Project:
    project.write("1.yaml", LIBRARY)
    project.migrate()
    return project


def test_each_weakening_is_named_and_refused(library: Project) -> None:
    for old, new, path in (
        (", minimum: 1", "", f"{BOOKS}.schema.properties.copies.minimum"),
        ("type: integer", "type: number", f"{BOOKS}.schema.properties.copies.type"),
        ("worn]", "worn, lost]", f"{BOOKS}.schema.properties.state.enum"),
        ("[isbn, title]", "[isbn]", f"{BOOKS}.schema.required.title"),
        ("    primary_key: [isbn]\n", "", f"{BOOKS}.primary_key"),
        ("on request", "on  request", f"{BOOKS}.checks.priced"),
        ("added: now", "added: today", f"{BOOKS}.generated.added"),
        ("references: shelves", "references: shelves, on_delete: cascade", f"{BOOKS}.foreign_keys.on_shelf"),
        ("\n      on_shelf: {fields: [shelf], references: shelves}", " {}", f"{BOOKS}.foreign_keys.on_shelf"),
        (", unique: true", "", f"{BOOKS}.indexes.by_title"),
        ("change_feed: false", "description: Books", f"{BOOKS}.options.change_feed"),
        (" where: 'doc.shelf == @auth.shelf',", "", f"{POLICY}.where"),
        ("doc.shelf ==", "doc.shelf !=", f"{POLICY}.where"),
        (" check: OLD.n,", "", f"{POLICY}.check"),
        ("hide: [price]", "hide: [state]", f"{POLICY}.hide.price"),
    ):
        library.write("2.yaml", LIBRARY.replace(old, new))
        assert consents(library.migrate(status=1)) == [f"# themis: allow-drop {path}\n"]
    assert library.run("schema", "dump") == LIBRARY

    tighter = LIBRARY.replace("80}", "70}\n        year: {}").replace("[read, ", "[read, insert, ")
    library.write("2.yaml", tighter.replace(" != ", "!=").replace("[price]", "[price, state]"))
    assert "drop" not in library.migrate()


def test_consent_covers_only_what_it_names_and_is_no_edit(library: Project) -> None:
    weaker = LIBRARY.replace(", minimum: 1", "").replace(", hide: [price]", "")
    library.write("2.yaml", weaker)
    first, second = consents(library.migrate(status=1))
    library.write("2.yaml", f"{first}# themis: allow-drop roles.member\n{weaker}")
    assert consents(library.migrate(status=1)) == [second]
    library.write("2.yaml", first + weaker + second)

    assert f"{BOOKS}.schema.properties.copies.minimum: 1 is removed" in library.migrate()

    assert library.run("schema", "dump") == weaker
    for text in (weaker, second + weaker):
        library.write("2.yaml", text)
        library.migrate("--check")


def test_names_may_have_dots_and_any_letter(project: Project) -> None:
    table = "collections: {a.b: {model: document, schema: {required: [%s]}}}\n"
    project.write("1.yaml", table % "x.y, größe, höhe, z")
    project.write("2.yaml", "drop: [collections.a.b.schema.required.x.y]")
    consent = "# themis: allow-drop collections.a.b.schema.required."
    project.write("3.yaml", f"{consent}größe\n{consent}h\\xf6he\n" + table % "z")

    project.migrate()

    assert project.db.get_schema("a.b").schema == {"required": ["z"]}


def test_a_file_alters_and_drops_single_parts(library: Project) -> None:
    library.write(
        "2.yaml",
        f"""\
drop: [{BOOKS}.schema.properties.title, {BOOKS}.foreign_keys.on_shelf, {BOOKS}.indexes.by_title.unique]
alter:
  collections:
    books:
      schema:
        required: [year]
        properties: {{year: {{default: 1900}}, copies: {{maximum: 9}}, state: {{enum: [new]}}}}
      indexes: {{by_year: {{fields: [year]}}}}
  roles:
    member: {{collections: {{books: {{allow: [update]}}, shelves: {{allow: [read]}}}}}}
""",
    )
    library.write("3.yaml", f"drop: [{POLICY}.allow.update, collections.shelves]")
    library.write("4.yaml", "alter: {roles: {member: {collections: {books: {allow: [insert], hide: [year]}}}}}")
    library.db.collection("shelves").put_many({"north": {}, "south": {}})
    books = library.db.collection("books")
    books.insert({"isbn": "a", "title": "Emma", "shelf": "north", "price": 5})
    books.insert({"isbn": "b", "title": "Ulysses", "shelf": "south"})

    library.migrate()

    db, schema = library.db, library.db.get_schema("books")
    assert schema.schema == {
        "required": ["isbn", "year"],
        "properties": {
            "isbn": {"type": "string"},
            "copies": {"type": "integer", "minimum": 1, "maximum": 9},
            "state": {"enum": ["new"]},
            "year": {"default": 1900},
        },
    }
    assert (schema.primary_key, list(schema.checks), schema.foreign_keys or []) == (["isbn"], ["priced"], [])
    assert {one.name: bool(one.unique) for one in db.list_indexes("books")} == {"by_title": False, "by_year": False}
    assert db.get_role("member").collections["books"]["allow"] == ["read", "insert", "delete"]
    member = db.acting_as("member", user="ann", shelf="north")
    assert list(member.query("FOR b IN books RETURN [b.isbn, b.price, b.year]")) == [["a", None, None]]
    library.migrate("--check")


def test_a_wrong_alteration_is_located_and_changes_nothing(library: Project) -> None:
    alter = "alter:\n  collections:\n    books:\n      "
    for text, message in (
        (
            "alter:\n  collections:\n    boks: {}",
            "2.yaml:3:5: there is no collection boks to alter; did you mean books?",
        ),
        ("alter:\n  books: {}", "2.yaml:2:3: unknown key books in alter"),
        (alter + "indices: {}", "2.yaml:4:7: unknown key indices in collections.books; did you mean indexes?"),
        (alter + "schema: {requird: [a]}", "2.yaml:4:16: requird is not a JSON Schema keyword"),
        (alter + "indexes: {i: {unique: true}}", "2.yaml:4:17: collections.books.indexes.i needs the key fields"),
        (alter + "checks: {priced: drop}", f"as in drop: [{BOOKS}.checks.priced]"),
        (alter + "schema: {properties: {copies: {minimum: 0}}}", "copies.minimum: 1 becomes 0"),
        (
            f"drop:\n  - {BOOKS}.indexes.by_titel",
            "2.yaml:2:5: there is no collections.books.indexes.by_titel to drop; did you mean by_title?",
        ),
        ("drop: [books]", "a namespace has collections, graphs, roles"),
        ("drop: [collections]", "there is no collections to drop"),
        ("drop: [collections._migrations]", "there is no collections._migrations to drop"),
        ("drop: [collections.shelves]", "on_shelf of books refers to shelves"),
        (f"drop: {BOOKS}", "drop must be a list of strings"),
        (f"drop: [{BOOKS}]\n{LIBRARY}", "both drops collections.books and defines"),
        (f"{alter}checks: {{}}\n{LIBRARY}", "books is both defined and altered"),
    ):
        library.write("2.yaml", text)
        assert message in library.migrate(status=1)
    assert "pass --partial" in library.schema("apply", alter + "checks: {}", "--allow-drop", status=1)
    assert library.run("schema", "dump") == LIBRARY


def test_a_run_that_dies_after_a_drop_is_completed(library: Project, monkeypatch: pytest.MonkeyPatch) -> None:
    def save_unless_applied(history, record):
        if record.state == "applied":
            raise ConnectionError
        save(history, record)

    save, file = History.save, Path(library.write("2.yaml", f"drop: [{BOOKS}.indexes.by_title]"))
    with monkeypatch.context() as patch:
        patch.setattr(History, "save", save_unless_applied)
        with pytest.raises(ConnectionError):
            migrate(library.db, library.root)
    assert library.migrate("--check", status=3).startswith("unfinished: 2.yaml")

    assert migrate(library.db, library.root) == ["2.yaml"]

    file.unlink()  # as an older deployment sees it
    assert "since the later 2.yaml has run" in library.migrate()


def test_drift_is_reported_and_repaired(library: Project) -> None:
    db = library.db
    db.create_collection("notes", "document")
    library.write("2.yaml", "alter: {collections: {books: {checks: {dated: NEW.year != 0}}, notes: {schema: {}}}}")
    library.migrate()
    declared = library.run("schema", "dump")
    for change, step in (
        (lambda: db.drop_collection("books"), "create document collection books"),
        (lambda: db.drop_index("books", "by_title"), "create persistent index by_title"),
        (lambda: db.set_schema("books", {}, checks={}), '+ checks.dated: "NEW.year != 0"'),
        (lambda: db.drop_schema("notes"), "set the schema of notes"),
        (lambda: db.set_role("member", collections={"books": {"allow": ["read"]}}), "+ collections.books.hide"),
        (lambda: db.remove_role("member"), "create role member"),
    ):
        change()
        assert step in library.migrate("--check", status=3)
        with pytest.raises(SchemaError, match="has drifted"):
            migrate(db, library.root)
        library.migrate("--repair")
        assert library.run("schema", "dump") == declared
    with pytest.raises(SchemaViolation):
        db.collection("books").insert({"isbn": "a", "title": "Emma", "year": 0})

    db.create_collection("scratch", "document")
    library.migrate("--check")
    db.create_index("books", ["state"], name="by_state")
    assert "drop index by_state" in library.migrate("--check", status=3)
    assert "up to date" not in library.migrate()
    assert "need --allow-drop" in library.migrate("--repair", status=1)
    library.write("3.yaml", "alter: {collections: {books: {indexes: {by_state: {fields: [state]}}}}}")
    assert "up to date" in library.migrate()
    db.drop_collection("notes")
    assert "there is no collection notes" in library.migrate("--check", status=3)


def test_a_file_may_drop_what_was_already_dropped_by_hand(library: Project) -> None:
    library.db.drop_index("books", "by_title")
    library.db.remove_role("member")
    library.write("2.yaml", f"drop: [{BOOKS}.indexes.by_title, roles.member]")

    assert "up to date" in library.migrate()


def test_a_corrected_file_stays_applied_by_its_earlier_checksum(library: Project) -> None:
    corrected = LIBRARY.replace("hide: [price]", "hide: [price, state]")
    library.write("1.yaml", corrected)
    library.write("1.yaml", corrected + library.migrate(status=1).partition("add the line: ")[2])

    assert "Applying" not in (drift := library.migrate(status=1))

    assert '["price"] -> ["price", "state"]' in drift
    library.migrate("--repair")
    library.migrate("--check")


def test_a_user_who_cannot_read_roles_sees_the_other_drift(library: Project, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(_):
        error = api_error(403, {"code": "forbidden"}, attempts=1, request_id="-")
        assert isinstance(error, Forbidden)
        raise error

    monkeypatch.setattr(ThemisClient, "list_roles", refuse)
    assert "roles were not compared" in library.migrate("--check")
    library.db.drop_index("books", "by_title")
    assert "by_title" in library.migrate("--check", status=3)
