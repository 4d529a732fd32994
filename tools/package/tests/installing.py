"""How tests install a package as a stranger does, and the programs that they run with it: write, read, ask."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from tools import tree
from tools.package import recipes

COMMIT = recipes.commit().removesuffix("-dirty")
in_checkout = pytest.mark.skipif(not COMMIT, reason="a source archive has no commit")
"""What every package says of itself; the ending changes when somebody edits a file meanwhile."""

PYTHON = """
import sys
from uuid import uuid4
import themis
from themis import ThemisClient
assert themis.__file__.startswith(sys.prefix), themis.__file__
with ThemisClient([sys.argv[1]]) as db:
    collection = f"people_{uuid4().hex}"
    db.put("document", collection, "alice", {"name": "Alice", "age": 31})
    print(db.get("document", collection, "alice"))
    print(db.query(f"FOR p IN {collection} FILTER p.age > @age RETURN p.name", age=30))
"""


JAVASCRIPT = """
import { randomUUID } from "node:crypto";
import { ThemisClient } from "themis-js";
const db = new ThemisClient({ endpoints: [process.argv[2]] });
const collection = `people_${randomUUID().replaceAll("-", "")}`;
await db.put("document", collection, "alice", { name: "Alice", age: 31 });
console.log(JSON.stringify(await db.get("document", collection, "alice")));
const { results } = await db.query(`FOR p IN ${collection} FILTER p.age > @age RETURN p.name`, { age: 30 });
console.log(JSON.stringify(results));
await db.close();
"""


JAVA = """
import dev.themisdb.client.ThemisClient;
import java.util.Map;
import java.util.UUID;

public class Use {
  public static void main(String[] arguments) {
    try (ThemisClient db = ThemisClient.builder().endpoints(arguments[0]).build()) {
      String people = "people_" + UUID.randomUUID().toString().replace("-", "");
      db.put("document", people, "alice", Map.of("name", "Alice"));
      System.out.println(db.get("document", people, "alice").orElseThrow());
      System.out.println(db.query("FOR p IN " + people + " FILTER p.name != @no RETURN p.name", Map.of("no", "Bob")));
    }
  }
}
"""
PROJECT = """
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId><artifactId>use</artifactId><version>1</version>
  <repositories><repository><id>themis</id><url>{repository}</url></repository></repositories>
  <dependencies>
    <dependency><groupId>dev.themisdb</groupId><artifactId>themis-java</artifactId><version>{version}</version></dependency>
  </dependencies>
</project>
"""


def run(*command: str | Path, cwd: Path | None = None, in_time: bool = False, **environment: str) -> str:
    """Run a program that has to end well, without what is installed in this tree.

    Args:
        command: The program and its arguments.
        cwd: Where it runs.
        in_time: It has time limits, as clients have. So it gets a session of its own, and with it its share of the
            cores: these tests have the lowest priority, and others may need all there is.
        environment: Variables that it is given.

    Returns:
        What it said.
    """
    given = {name: value for name, value in os.environ.items() if not name.startswith(("THEMIS_", "PYTHON"))}
    given["PATH"] = os.pathsep.join(
        folder for folder in given["PATH"].split(os.pathsep) if Path(folder) != tree.VENV / "bin"
    )
    done = subprocess.run(
        [str(part) for part in command],
        cwd=cwd,
        env={**given, **environment},
        start_new_session=in_time,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, f"{command}\n{done.stdout}\n{done.stderr}"
    return done.stdout


def run_first_steps(*command: str | Path, endpoint: str, cwd: Path) -> None:
    """Run an SDK's first sample, which writes a document, reads it and changes it."""
    said = run(*command, cwd=cwd, in_time=True, THEMIS_URL=endpoint, THEMIS_ENDPOINT=endpoint)
    assert re.search(r"read:.*Alice.*changed:.*Rome.*deleted:", said, re.DOTALL), said


def the(pattern: str) -> Path:
    """Name the one file of dist/ that looks so."""
    found = sorted(recipes.DIST.rglob(pattern))
    assert len(found) == 1, f"{pattern}: {found}; ./themis package makes them"
    return found[0]


def environment_with(folder: Path, *packages: str | Path) -> Path:
    """Make an empty environment, install packages there without anything that compiles, and name its programs."""
    uv = tree.VENV / "bin" / "uv"
    run(uv, "venv", "--quiet", "--python", sys.executable, folder)
    install = (uv, "pip", "install", "--quiet", "--only-binary", ":all:", "--python", folder / "bin" / "python")
    run(*install, *packages, PATH="/nowhere")  # no cc, no cargo, nothing
    return folder / "bin"
