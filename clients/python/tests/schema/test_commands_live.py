"""`themis schema` and `themis migrate` against a node."""

from __future__ import annotations

import json
import re
import signal
from pathlib import Path
from typing import Any

import msgspec
import pytest

import themis
from clients.python.tests.schema.project import Project, project, server, until
from clients.python.tests.schema.random_schemas import assert_matches, random_files
from themis import EdgeDefinition, ForeignKeyDefinition
from themis_cli.main import main
from themis_cli.migrations import SchemaError, migrate
from themis_cli.schema.file_format import SchemaFile
from themis_cli.schema.file_plan import FilePlan
from tools.matrices import is_sampled, seeds

__all__ = ["project", "server"]

SHOP = Path(__file__).with_name("shop.yaml").read_text(encoding="utf-8")
TABLES = "collections:\n  log: {model: document}\n"
ONE_BY_ONE = "// themis: no-transaction\n"
SLOW = "INSERT {step: 'slow', waited: SLEEP(DOCUMENT(gate, 'pause').s || 0)} INTO log;\n"


def insert(*steps: str) -> str:
    return "".join(f"INSERT {{step: '{step}'}} INTO log;\n" for step in steps)


def test_a_file_is_dumped_as_it_was_applied_and_other_spellings_are_no_change(project: Project) -> None:
    steps = project.schema("diff", SHOP, "--check", status=3)
    assert project.schema("apply", SHOP).startswith(steps)

    assert project.run("schema", "dump") == SHOP
    respelled = SHOP.replace("LOWER(email)", "lower( email )").replace(", analyzer: text_en", "").replace("'NO'", "NO")
    project.schema("diff", "\ufeff" + respelled.replace("\n", "\r\n"), "--check")
    assert "~ schema.properties.credit.maximum" in project.schema("diff", SHOP.replace("789012}", "789013}"))

    db = project.db
    for name in ("customers", "orders"):
        old = db.get_schema(name)
        db.set_schema(
            name,
            old.schema,
            primary_key=old.primary_key,
            checks=old.checks,
            generated=old.generated,
            foreign_keys=old.foreign_keys,
        )
    graph = db.get_graph("social")
    db.drop_graph("social")
    db.create_graph(
        "social", graph.edge_definitions, orphan_collections=graph.orphan_collections, integrity=graph.integrity
    )
    db.set_placement(db.namespace, db.get_placement(db.namespace).placement)
    limits = db.set_quota(db.namespace, collections=9).limits
    assert db.set_quota(db.namespace, **msgspec.structs.asdict(db.get_quota(db.namespace).limits)).limits == limits
    assert project.run("schema", "dump") == SHOP


@pytest.mark.parametrize(
    ("right", "wrong", "line", "message"),
    [
        ("primary_key", "primary_keys", 6, "did you mean primary_key?"),
        ("primary_key: [id]", "primary_key: id", 6, "a list of strings"),
        ("relational", "table", 3, "one of relational, document"),
        ("required", "requird", 8, "did you mean required?"),
        ("        credit", "      credit", 13, "not a JSON Schema keyword"),
        ("type: integer", "type: int", 10, "int"),
        ("unique: true", "unique: yes", 15, "true or false"),
        ("LOWER(email)", "LOWER(email", 15, ""),
        ("LOWER(email)", "LOWR(email)", 15, "LOWR"),
        ("model: relational", "model:\xa0relational", 4, "line 3 has the invisible"),
        ("  knows:", "  customers:", 16, "already stands in line 2"),
        ("    model: graph", "\tmodel: graph", 17, "indent with spaces"),
        ("    model: graph", "", 16, "value is missing"),
        ("NEW.total > 0", "NEW.total >", 21, ""),
        ("NEW.total > 0", "! NEW.free", 21, "in quotes"),
        ("created: now", "created: tomorrow", 23, "now_without_zone"),
        ("references: customers", "references: customer", 25, "did you mean customers?"),
        (" references: customers,", "", 25, "needs the key references"),
        ("[customer]", "[customer, b]", 25, "one field for each"),
        ("[customer]", "[_from]", 25, "cannot be part"),
        ("86400", "086400", 27, "not a JSON number"),
        ("text_en", "english", 28, "not a text analyzer"),
        ("to: [customers]", "to: [costumers]", 33, "did you mean customers?"),
        ("collection: knows", "collection: orders", 33, "needs the model graph"),
    ],
)
def test_a_typo_is_an_error_with_its_place_and_changes_nothing(
    project: Project, right: str, wrong: str, line: int, message: str
) -> None:
    output = project.schema("apply", SHOP.replace(right, wrong, 1), status=1)

    assert output.startswith(f"s.yaml:{line}:"), output
    assert message in output
    assert project.db.namespace not in [one.name for one in project.db.list_namespaces()]


def test_nothing_is_dropped_unasked_or_before_the_rest_is_valid(project: Project) -> None:
    db, text = project.db, "collections:\n  a:\n    model: document\n    schema: {required: [n]}\n"
    db.collection("old").put("k", {})
    db.collection("a").put_many({"x": {"n": 1}, "y": {"n": 1}, "bad": {}})
    before = project.run("schema", "dump")

    assert "is empty" in project.schema("apply", "", "--allow-drop", status=1)
    assert "cannot be changed" in project.schema("apply", text.replace("document", "graph"), "--allow-drop", status=1)
    assert "collections.old: the collection is dropped" in project.schema("apply", text, status=1)
    assert project.run("schema", "dump") == before
    assert "keys: bad\nNothing was changed" in project.schema("apply", text, "--allow-drop", status=1)
    assert project.run("schema", "dump") == before
    db.collection("a").delete("bad")
    text += "    indexes:\n      n: {fields: [n], unique: true}\n"
    assert "s.yaml:6:7: the index n" in project.schema("apply", text, "--allow-drop", status=1)
    db.collection("a").delete("y")
    project.schema("apply", text, "--partial")
    assert db.get("document", "old", "k") == {}
    project.schema("apply", "collections: {old: drop}", "--partial")
    assert [one.name for one in db.list_collections()] == ["a"]


def test_system_collections_are_neither_dumped_nor_dropped(project: Project) -> None:
    db, unfinished = project.db, ["_incomplete.log", "importing_5d41402abc4b", "restoring_5d41402a_0_log"]
    project.schema("apply", TABLES)
    for name in (*unfinished, "_own"):
        db.create_collection(name, "document")
    assert db.next_value("invoice") == 1

    assert project.schema("apply", TABLES, "--allow-drop").count("drop collection") == 1
    assert project.run("schema", "dump") == "collections:\n  log:\n    model: document\n"
    project.schema("diff", TABLES + "  _sequences: {model: document}\n", "--check")  # as release 0.6 dumped it
    assert "system collection" in project.schema("apply", TABLES + "  _sequences: drop", "--allow-drop", status=1)

    assert db.next_value("invoice") == 2
    assert {one.name for one in db.list_collections()} == {*unfinished, "_sequences", "log"}


def test_a_definition_that_does_not_hold_is_no_match(project: Project) -> None:
    db = project.db
    db.collection("a").put_many({"x": {"n": 1, "b": "absent"}, "y": {"n": 1}})
    db.collection("b").put("bad", {})
    db.create_collection("e", "graph")
    db.query("INSERT {_from: 'a/x', _to: 'a/absent'} INTO e")
    db.create_index("a", ["n"], name="n", unique=True, wait=False)
    db.set_schema("a", {}, foreign_keys=[ForeignKeyDefinition(name="of_b", fields=["b"], references="b")])
    db.set_schema("b", {"required": ["n"]})
    db.create_graph("g", [EdgeDefinition(collection="e", from_=["a"], to=["a"])], integrity=True)
    text = project.run("schema", "dump")
    project.schema("diff", text, "--check", status=3)

    until(lambda: "unfinished" not in project.schema("diff", text))
    output = project.schema("diff", text, "--check", status=3)

    assert "failed: the index n of a" in output
    for subject in ("schema of a", "schema of b", "integrity of graph g"):
        assert f"violated: the {subject}, by 1 " in output
    assert "a/x: /b: it refers to b/absent, which does not exist (of_b)" in output
    assert re.search(r"b/bad: /n: .* \(required\)", output)


@pytest.mark.parametrize("seed", seeds(1 if is_sampled() else 5))
@pytest.mark.parametrize("server", ["whole", pytest.param("split", marks=pytest.mark.slow)], indirect=True)
def test_any_schema_can_be_changed_into_any_other(project: Project, server: str, seed: int) -> None:
    def plan(file: dict[str, Any]) -> FilePlan:
        return FilePlan(project.db, [SchemaFile("f", json.dumps(file))], is_partial=False)

    for number, file in enumerate(random_files(seed, 10)):
        if number % 2:  # after an interrupted run
            steps = plan(file).steps
            for step in steps[: (seed + number) % (len(steps) + 1)]:
                step.run(project.db)
        project.schema("apply", json.dumps(file), "--allow-drop")

        assert_matches(project.db, file)
        assert plan(file).steps == []
        project.schema("diff", project.run("schema", "dump"), "--check")


def test_a_program_shares_its_migrations_with_the_command(project: Project, endpoint: str) -> None:
    project.write("1_tables.yaml", TABLES)
    project.write("2_fill.aql", insert("a"))
    with themis.connect(endpoint, namespace=project.db.namespace, consistency="eventual") as db:
        assert migrate(db, project.root) == ["1_tables.yaml", "2_fill.aql"]
        assert migrate(db.client, str(project.root)) == []
        assert "Applying" not in project.migrate()
        project.write("3_wrong.aql", "INSERT {} INTO INTO")
        with pytest.raises(SchemaError, match=r"3_wrong\.aql:1:"):
            migrate(db, project.root)
    assert project.log() == ["a"]


def test_a_url_names_the_namespace_as_for_connect(
    project: Project, endpoint: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    project.db.collection("log").put("a", {})
    url, count = f"{endpoint}/{project.db.namespace}", ["shell", "-c", "RETURN LENGTH(log)"]
    assert main([*count, "--endpoint", url]) == 0
    monkeypatch.setenv("THEMIS_URL", url)
    assert main(count) == 0
    monkeypatch.setenv("THEMIS_URL", f"{endpoint}/other")
    assert main([*count, "--namespace", project.db.namespace]) == 0
    assert capsys.readouterr().out.split() == ["1"] * 3
    assert main([*count, "--url", url.replace("//", "//ann:secret@")]) != 0
    assert "secret" not in "".join(capsys.readouterr())


def test_migrations_run_once_and_in_numerical_order(project: Project) -> None:
    project.write("1_tables.yaml", TABLES)
    project.write("9_fill.aql", "LET step = 'a;b'; // a comment;\nINSERT {step} INTO log RETURN NEW; // the end")
    project.write("10_copy.aql", "FOR l IN log UPDATE l WITH {step: UPPER(l.step)} IN log")
    project.write("11_more.yaml", "collections:\n  more: {model: document}\n")
    assert project.migrate("--check", status=3).count("pending") == 4

    project.migrate()
    project.write("1_tables.yaml", TABLES.replace("\n", "\r\n"))
    assert "Applying" not in project.migrate()
    assert "_migrations" not in project.run("schema", "dump")

    for name, message in (("5_late.aql", "number above 11"), ("09_twin.aql", "both have"), ("12_x.sql", "not named")):
        path = Path(project.write(name, insert("never")))
        assert message in project.migrate(status=1)
        path.unlink()
    project.write("9_fill.aql", insert("edited"))
    assert "--mark-applied 9" in project.migrate(status=1)
    project.migrate("--mark-applied", "9")
    project.migrate("--check")
    (project.root / "9_fill.aql").rename(project.root / "12_fill.aql")
    assert "renumbered" in project.migrate(status=1)
    assert project.log() == ["A;B"]


@pytest.mark.parametrize(("head", "kept"), [("\n", []), (ONE_BY_ONE, ["a"])])
def test_a_failed_migration_can_be_corrected(project: Project, head: str, kept: list[str]) -> None:
    project.write("1.yaml", TABLES)
    project.write("2.aql", head + insert("a") + "  INSERT {} INTO INTO")
    assert "2.aql:3:18:" in project.migrate(status=1)
    project.write("2.aql", head + "FOR d IN absent RETURN d")
    project.migrate(status=1)
    assert project.migrate("--check", status=3) == "pending: 2.aql\n"
    project.write("2.aql", head + insert("a") + "FOR l IN log INSERT {step: FAIL(l.step)} INTO other")
    assert "2.aql:3:" in project.migrate(status=1)
    assert project.log() == kept

    project.write("2.aql", head + insert("a", "b"))
    project.migrate()

    assert project.log() == ["a", "b"]


@pytest.mark.slow
def test_a_statement_that_fails_after_a_part_is_not_repeated_unasked(project: Project) -> None:
    project.db.collection("many").put("14000", {})
    project.write("1.aql", ONE_BY_ONE + "FOR i IN 1..14000 INSERT {_key: TO_STRING(i)} INTO many")

    assert "--retry 1" in project.migrate(status=1)
    assert "was interrupted" in project.migrate(status=1)
    assert project.db.count_collection("many").count > 1


@pytest.mark.slow
def test_a_file_beyond_a_small_transaction_is_still_one(project: Project) -> None:
    project.write("1.aql", insert("a") + "FOR i IN 1..10001 INSERT {} INTO many;" + insert("b"))

    assert "one by one" not in project.migrate()

    assert (project.log(), project.db.count_collection("many").count) == (["a", "b"], 10_001)


def test_a_file_of_many_statements_is_one_transaction_or_refused(project: Project) -> None:
    project.write("1.yaml", TABLES)
    project.write("2.aql", insert(*"a" * 150) + "INSERT {step: FAIL('late')} INTO log")
    assert "2.aql:151:" in project.migrate(status=1)
    for beyond in (insert(*"a" * 1000), insert(*["a" * 40_000] * 2), "INSERT {} INTO log RETURN NEW;" * 2):
        project.write("2.aql", beyond)
        assert project.migrate(status=1).endswith(f"add the line: {ONE_BY_ONE}")
    assert project.log() == []

    project.write("2.aql", insert(*"a" * 150))
    project.migrate()
    project.write("2.aql", ONE_BY_ONE + insert(*"a" * 150))
    project.migrate("--check")

    assert project.log() == ["a"] * 150


@pytest.mark.slow
def test_cascades_beyond_a_script_are_refused_unless_their_statement_is_alone(project: Project) -> None:
    child = "{model: document, foreign_keys: {up: {fields: [up], references: log, on_delete: cascade}}}"
    project.write("1.yaml", f"{TABLES}  many: {child}")
    project.write("2.aql", "INSERT {_key: 'k'} INTO log; FOR i IN 1..10001 INSERT {up: 'k'} INTO many")
    project.write("3.aql", insert("a") + "REMOVE 'k' IN log")
    assert project.migrate(status=1).endswith(f"add the line: {ONE_BY_ONE}")
    assert (project.log(), project.db.count_collection("many").count) == ([None], 10_001)

    project.write("3.aql", "REMOVE 'k' IN log")
    project.migrate()

    assert (project.log(), project.db.count_collection("many").count) == ([], 0)


def test_deployments_that_start_together_run_each_file_once(project: Project) -> None:
    project.write("1.yaml", TABLES)
    project.write("2.aql", "LET pause = SLEEP(1);" + insert("a"))
    project.write("3.aql", ONE_BY_ONE + insert("b", "c"))

    with project.deployment() as first, project.deployment() as second, project.deployment() as third:
        output = "".join(one.communicate(timeout=120)[0] for one in (first, second, third))

    assert (output.count("is up to date"), output.count("Applying")) == (3, 3), output
    assert project.log() == ["a", "b", "c"]


def test_a_killed_transaction_needs_no_confirmation(project: Project) -> None:
    project.write("2.aql", insert("a") + SLOW)
    with project.stuck_deployment() as process:
        process.kill()
        until(lambda: not project.db.running_queries().items)

    assert "Waiting for" in project.migrate()

    assert project.log() == ["a", "slow"]


def test_a_killed_statement_runs_again_only_if_confirmed(project: Project) -> None:
    project.write("2.aql", ONE_BY_ONE + insert("a") + SLOW + insert("z"))
    with project.stuck_deployment() as process:
        process.kill()
        until(lambda: not project.db.running_queries().items)

    assert "2.aql:3: this statement was interrupted" in project.migrate(status=1)
    project.write("2.aql", ONE_BY_ONE + insert("a", "z"))
    assert "edited or removed" in project.migrate("--skip-statement", "2", status=1)
    project.write("2.aql", ONE_BY_ONE + SLOW + insert("z"))
    assert "were edited since" in project.migrate("--retry", "2", status=1)
    project.write("2.aql", ONE_BY_ONE + insert("a") + SLOW + insert("z"))
    project.migrate("--retry", "2")

    assert project.log() == ["a", "slow", "z"]


def test_a_suspended_run_writes_nothing_after_another_has_taken_over(project: Project) -> None:
    project.write("2.aql", ONE_BY_ONE + insert("a") + SLOW + insert("z"))

    with project.stuck_deployment() as process:
        process.send_signal(signal.SIGSTOP)
        project.migrate("--skip-statement", "2")
        process.send_signal(signal.SIGCONT)
        assert process.wait(60) == 1

    project.migrate("--check")
    assert project.log() == ["a", "z"]
