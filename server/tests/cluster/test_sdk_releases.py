"""The samples and SDKs of the previous release work with this tree, and today's SDKs with its server.

The samples use `connect`, so a program for `ThemisClient` runs beside them.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

import pytest

from themis import ConfigurationError, ThemisClient
from tools import previous, scratch_node, sdks, tree
from tools.bootstrap import BRIEF_JDK_TOOL, BRIEF_JVM

PYTHON = """
import os
from uuid import uuid4
import themis
from themis import NOT_MODIFIED, PreconditionFailed, ThemisClient

with ThemisClient([os.environ["THEMIS_ENDPOINT"]]) as db:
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
import { ThemisClient, VERSION } from "themis-js";

const db = new ThemisClient({ endpoints: [process.env.THEMIS_ENDPOINT] });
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
package dev.themisdb.samples;

import dev.themisdb.client.ClientBuilder;
import dev.themisdb.client.ThemisClient;
import dev.themisdb.client.WriteOptions;
import dev.themisdb.client.WriteResult;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

class Use {
  public static void main(String[] arguments) {
    try (ThemisClient db = ThemisClient.builder().endpoints(System.getenv("THEMIS_ENDPOINT")).build()) {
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
    System.out.println(ClientBuilder.SDK_VERSION);
  }

  private static void same(Object expected, Object found) {
    if (!expected.equals(found)) throw new AssertionError(found);
  }
}
"""


def _python(sdk_root: Path, folder: Path) -> list[list[str]]:
    (folder / "use.py").write_text(PYTHON, encoding="utf-8")
    path = f"PYTHONPATH={sdk_root / 'clients/python/src'}"
    return [["env", path, sys.executable, str(program)] for program in sorted(folder.glob("*.py"))]


def _javascript(sdk_root: Path, folder: Path) -> list[list[str]]:
    if not (tree.JAVASCRIPT / "dist").is_dir():
        pytest.skip("themis-js is not built: ./themis test cluster does it")
    (folder / "use.mjs").write_text(JAVASCRIPT, encoding="utf-8")
    package = folder / "node_modules/themis-js"
    package.parent.mkdir()
    if sdk_root == tree.ROOT:
        package.symlink_to(tree.JAVASCRIPT)
    else:
        entries = [sdk_root / f"clients/javascript/src/{name}.ts" for name in ("index", "testing")]
        options = ["--bundle", "--splitting", "--platform=node", "--format=esm", "--log-level=warning"]
        _run([tree.JAVASCRIPT / "node_modules/.bin/esbuild", *entries, *options, f"--outdir={package}"])
        manifest = '{"type": "module", "exports": {".": "./index.js", "./testing": "./testing.js"}}'
        (package / "package.json").write_text(manifest, encoding="utf-8")
    return [["node", str(program)] for program in sorted(folder.glob("*.mjs"))]


def _java(sdk_root: Path, folder: Path) -> list[list[str]]:
    if not sdks.java_libraries():
        pytest.skip("themis-java is not built: ./themis test cluster does it")
    samples = folder / "src/main/java/dev/themisdb/samples"
    (samples / "Use.java").write_text(JAVA, encoding="utf-8")
    sources, path = sorted(samples.glob("*.java")), [folder / "classes", *sdks.java_libraries()]
    names = [source.stem for source in sources if "void main(" in source.read_text(encoding="utf-8")]
    if sdk_root == tree.ROOT:
        path.append(tree.JAVA / "target/classes")
    else:
        sources += (sdk_root / "clients/java/src/main/java/dev").rglob("*.java")
    class_path = os.pathsep.join(map(str, path))
    _run(["javac", *BRIEF_JDK_TOOL, "-nowarn", "-proc:none", "-cp", class_path, "-d", path[0], *sources])
    return [["java", *BRIEF_JVM, "-cp", class_path, f"dev.themisdb.samples.{name}"] for name in names]


def _run(command: Sequence[str | Path], endpoint: str = "") -> str:
    environment = {**os.environ, "THEMIS_ENDPOINT": endpoint, "SECONDS": "1"}
    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 0, f"{command[-1]}\n{done.stdout}{done.stderr}"
    return done.stdout


COMMANDS = {"python": _python, "javascript": _javascript, "java": _java}
"""For each language: given a tree with an SDK and a copy of the samples, the commands that run them."""


@pytest.mark.parametrize("language", COMMANDS)
@pytest.mark.parametrize(("sdk", "server"), [("previous", "current"), ("current", "current"), ("current", "previous")])
def test_the_programs_of_the_previous_release_run(sdk: str, server: str, language: str, tmp_path: Path) -> None:
    folder = shutil.copytree(previous.sources() / f"clients/{language}/samples", tmp_path / "samples")
    commands = COMMANDS[language](tree.ROOT if sdk == "current" else previous.sources(), folder)
    program = [] if server == "current" else [previous.prepare().program]

    with scratch_node.running(f"sdk-releases-{sdk}-{server}-{language}", *program) as endpoint:
        said = [_run(command, endpoint) for command in commands]

    assert len(said) > 15
    assert all(said)
    assert (said[-1] == f"{previous.known().version}\n") == (sdk == "previous")


@pytest.mark.full
def test_an_older_server_is_refused_by_its_version() -> None:
    with (
        scratch_node.running("sdk-releases-refused", previous.prepare("0.6").program) as endpoint,
        ThemisClient([endpoint]) as client,
        pytest.raises(ConfigurationError, match=r"runs ThemisDB 0\.6\.0, but this SDK needs 0\.7 or later"),
    ):
        client.put("document", "things", "one", {"a": 1})
