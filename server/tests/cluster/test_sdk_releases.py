"""SDKs and servers of this release and the one before, each with the other: the table in docs/install.md.

The programs use what both releases have, so the same text runs with either SDK.
"""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from uuid import uuid4

import pytest

from themis import BadRequest, NotFound, SchemaViolation, ThemisClient
from tools import previous, scratch_node, sdks, tree
from tools.previous import PreviousRelease

Program = Callable[[Path | None, Path], list[str]]
"""Makes the command that runs a program with the SDK in the sources of the release before, or with today's."""


@pytest.fixture(scope="module")
def before() -> PreviousRelease:
    """The release before, made runnable."""
    return previous.prepare()


@pytest.fixture(scope="module")
def newer() -> Iterator[str]:
    """A node of today."""
    with scratch_node.running("sdk-releases-newer") as endpoint:
        yield endpoint


@pytest.fixture(scope="module")
def older(before: PreviousRelease) -> Iterator[str]:
    """A node of the release before."""
    with scratch_node.running("sdk-releases-older", before.program) as endpoint:
        yield endpoint


PYTHON = """
import sys
from uuid import uuid4
import themis
from themis import NOT_MODIFIED, PreconditionFailed, ThemisClient

with ThemisClient([sys.argv[1]]) as db:
    people, alice, bob, nobody = f"people_{uuid4().hex}", *(str(uuid4()) for _ in range(3))
    written = db.put("document", people, alice, {"name": "Alice", "age": 30})
    db.patch("document", people, alice, {"age": 31}, if_match=written.version)
    entity = db.get_entity("document", people, alice)
    assert entity.doc == {"name": "Alice", "age": 31}, entity
    assert db.get_entity("document", people, alice, if_none_match=entity.version) is NOT_MODIFIED
    try:
        db.put("document", people, alice, {}, if_none_match="*")
        raise SystemExit("a condition was passed over")
    except PreconditionFailed as error:
        assert error.version == entity.version, error
    db.batch_put("document", people, {bob: {"name": "Bob"}}).raise_for_errors()
    found = db.batch_get("document", people, [alice, bob, nobody])
    assert [one and one["name"] for one in found] == ["Alice", "Bob", None], found
    assert db.get("document", people, bob, consistency="eventual") == {"name": "Bob"}
    assert db.count_collection(people).count == 2
    assert sorted(one.doc["name"] for one in db.iterate(people)) == ["Alice", "Bob"]
    db.delete("document", people, bob)
    assert db.get("document", people, bob) is None
    db.drop_collection(people)
    assert people not in [one.name for one in db.list_collections()]
print(themis.__version__)
"""

JAVASCRIPT = """
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
const { ThemisClient, VERSION } = await import(process.argv[2]);

const db = new ThemisClient({ endpoints: [process.argv[3]] });
const people = `people_${randomUUID().replaceAll("-", "")}`;
const [alice, bob, nobody] = [randomUUID(), randomUUID(), randomUUID()];
const written = await db.put("document", people, alice, { name: "Alice", age: 30 });
await db.patch("document", people, alice, { age: 31 }, { ifMatch: written.version });
const entity = await db.getEntity("document", people, alice);
assert.deepEqual(entity.doc, { name: "Alice", age: 31 });
const refused = await db.put("document", people, alice, {}, { ifNoneMatch: "*" }).catch((error) => error);
assert.equal(refused.name, "PreconditionFailedError");
(await db.batchPut("document", people, { [bob]: { name: "Bob" } })).raiseForErrors();
const found = [...(await db.batchGet("document", people, [alice, bob, nobody]))];
assert.deepEqual(found.map((one) => one?.name), ["Alice", "Bob", undefined]);
const names = [];
for await (const { doc } of db.iterate(people)) names.push(doc.name);
assert.deepEqual(names.sort(), ["Alice", "Bob"]);
await db.delete("document", people, bob);
assert.equal(await db.get("document", people, bob), null);
await db.dropCollection(people);
await db.close();
console.log(VERSION);
"""

JAVA = """
import dev.themisdb.client.ThemisClient;
import dev.themisdb.client.WriteOptions;
import dev.themisdb.client.WriteResult;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

class Use {
  public static void main(String[] arguments) {
    try (ThemisClient db = ThemisClient.builder().endpoints(arguments[0]).build()) {
      String people = "people_" + UUID.randomUUID().toString().replace("-", "");
      String alice = UUID.randomUUID().toString();
      WriteResult written = db.put("document", people, alice, Map.of("name", "Alice", "age", 30));
      db.patch("document", people, alice, Map.of("age", 31), WriteOptions.ifVersion(written.version()));
      same(31, db.get("document", people, alice).orElseThrow().get("age").asInt());
      same(1L, db.countCollection(people).count());
      db.delete("document", people, alice);
      same(Optional.empty(), db.get("document", people, alice));
      db.dropCollection(people);
    }
    System.out.println("done");
  }

  private static void same(Object expected, Object found) {
    if (!expected.equals(found)) throw new AssertionError(found);
  }
}
"""


def _python(sources: Path | None, folder: Path) -> list[str]:
    program = folder / "use.py"
    program.write_text(PYTHON, encoding="utf-8")
    sdk = tree.CLIENT if sources is None else sources / "clients/python"
    return ["env", f"PYTHONPATH={sdk / 'src'}", sys.executable, str(program)]


def _javascript(sources: Path | None, folder: Path) -> list[str]:
    if not (tree.JAVASCRIPT / "dist").is_dir():
        pytest.skip("themis-js is not built: ./themis test cluster does it")
    program = folder / "use.mjs"
    program.write_text(JAVASCRIPT, encoding="utf-8")
    sdk = tree.JAVASCRIPT / "dist/esm/index.js"
    if sources is not None:
        sdk = folder / "themis.mjs"
        esbuild = [tree.JAVASCRIPT / "node_modules/.bin/esbuild", sources / "clients/javascript/src/index.ts"]
        _run([*esbuild, "--bundle", "--platform=node", "--format=esm", f"--outfile={sdk}", "--log-level=warning"])
    return ["node", str(program), sdk.as_uri()]


def _java(sources: Path | None, folder: Path) -> list[str]:
    if not sdks.java_libraries():
        pytest.skip("themis-java is not built: ./themis test cluster does it")
    libraries = os.pathsep.join(map(str, sdks.java_libraries()))
    sdk = tree.JAVA / "target/classes"
    if sources is not None:
        sdk = folder / "themis"
        # A module would look for its libraries elsewhere than on the class path.
        texts = [path for path in (sources / "clients/java/src").rglob("*.java") if path.name != "module-info.java"]
        _run(["javac", "-nowarn", "-proc:none", "-cp", libraries, "-d", sdk, *texts])
    program = folder / "Use.java"
    program.write_text(JAVA, encoding="utf-8")
    return ["java", "-cp", f"{sdk}{os.pathsep}{libraries}", str(program)]


def _run(command: Sequence[str | Path]) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


PROGRAMS: Mapping[str, Program] = {"python": _python, "javascript": _javascript, "java": _java}


@pytest.mark.parametrize("language", PROGRAMS)
def test_an_sdk_of_the_release_before_works_with_this_server(
    before: PreviousRelease, newer: str, tmp_path: Path, language: str
) -> None:
    said = _run([*PROGRAMS[language](before.home, tmp_path), newer])
    assert said == ("done\n" if language == "java" else f"{before.version}\n")


@pytest.mark.parametrize("language", PROGRAMS)
def test_an_sdk_of_this_release_does_with_the_server_before_what_that_can(
    older: str, tmp_path: Path, language: str
) -> None:
    assert _run([*PROGRAMS[language](None, tmp_path), older])


def test_this_sdk_uses_the_indexes_schemas_and_points_of_the_server_before(older: str) -> None:
    with ThemisClient([older]) as db:
        db.put("document", "things", "one", {"a": 1})
        assert db.create_index("things", ["a"]).fields == ["a"]
        db.set_schema("things", {"required": ["a"]})
        with pytest.raises(SchemaViolation):
            db.put("document", "things", "two", {})
        db.append_points("cpu", [{"time": 1, "usage": 2.5}])
        assert [list(series.values["usage"]) for series in db.query_points("cpu")] == [[2.5]]
        assert db.query("FOR one IN things RETURN one.a") == [1]


@pytest.mark.full
def test_release_0_4_refuses_placement_and_scope() -> None:
    with (
        scratch_node.running("sdk-releases-unplaced", previous.prepare("0.4").program) as endpoint,
        ThemisClient([endpoint], namespace="unplaced") as db,
    ):
        with pytest.raises(BadRequest, match="placement"):
            db.create_namespace("unplaced", placement="colocated")
        assert db.create_namespace("unplaced").placement is None
        db.create_collection("tickets", "document")
        with pytest.raises(BadRequest, match="scope"):
            db.create_index("tickets", ["owner"], scope="global")
        with pytest.raises(NotFound, match="no operation"):
            db.set_placement("unplaced", "colocated")
        assert db.list_indexes("tickets") == []
        with pytest.raises(BadRequest) as refused:  # it has read the position, after refusing the POST
            db.changes("tickets", since="x" * 5000)
        assert refused.value.code == "invalid_position"


@pytest.mark.full
def test_what_an_older_server_cannot_it_refuses_and_changes_nothing() -> None:
    program, key = previous.prepare(previous.FIRST).program, str(uuid4())
    with scratch_node.running("sdk-releases-first", program) as endpoint, ThemisClient([endpoint]) as db:
        db.put("document", "things", key, {"a": 1})
        with pytest.raises(NotFound, match="no operation"):
            db.create_index("things", ["a"])
        with pytest.raises(NotFound, match="no operation"):
            db.set_schema("things", {})
        with pytest.raises(NotFound, match="no operation"):
            db.vector_search([1.0], collection="things")
        with pytest.raises(NotFound, match="no operation"):
            db.graph_traverse("things/one")
        with pytest.raises(NotFound, match="no operation"):
            db.append_points("cpu", [{"time": 1, "usage": 2.5}])
        with pytest.raises(NotFound, match="no operation"):
            db.query_points("cpu")
        assert [one.doc for one in db.iterate("things")] == [{"a": 1}]
