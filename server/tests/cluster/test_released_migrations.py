"""Migrations that ran on the previous release build the same namespace on this one, or name the lines they need."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from random import Random

import pytest

from clients.python.tests.schema.project import until
from clients.python.tests.schema.random_schemas import random_files
from themis import ThemisClient
from themis_cli.main import main
from tools import ports, previous
from tools.cluster.process import running_node
from tools.matrices import is_sampled, seeds

SEEDS = seeds(2 if is_sampled() else 25)
SETTINGS = {"shards.count": 2}
ROWS = "FOR l IN log SORT l.n RETURN l.n"
BUILD = """
import sys
from themis_cli.main import main
for name in sys.argv[2:]:
    flags = ["--url", sys.argv[1], "--namespace", name]
    assert main(["migrate", name, "--allow-drop", *flags]) == main(["schema", "dump", f"{name}.yaml", *flags]) == 0
"""
COLUMNS = [{}, {"type": "integer"}, {"type": "integer", "minimum": 0}, {"type": "number"}, {"enum": [1, 2]}]
POLICIES = [{}, {"where": "doc.n > 1"}, {"where": "doc.n > 2", "hide": ["secret"]}, {"hide": ["secret", "note"]}]
CLOSED = """\
collections:
  staff:
    model: document
    schema: {additionalProperties: false, properties: {salary: {}}}
    indexes: {by_pay: {fields: [%s]}}
"""
OPEN = """\
collections:
  guests: {model: document, schema: {properties: {salary: {}}}}
roles:
  clerk: {collections: {guests: {allow: [read], hide: [%s]}}}
"""
MISSPELLED = [
    (".yaml", CLOSED % "salery"),
    (".yaml", OPEN % "salery"),
    (".aql", "FOR s IN staff FILTER s.salery == 0 REMOVE s IN staff; INSERT {n: 1} INTO log"),
    (".yaml", CLOSED % "salary"),
    (".yaml", OPEN % "salary"),
]
"""Only this release refuses the first three."""


def history(seed: int) -> Iterator[tuple[str, str]]:
    """Yield the suffix and the text of each file."""
    random, before = Random(seed), set[str]()
    for number, file in enumerate(random_files(seed, 3 if is_sampled() else 4)):
        collections, names = file["collections"], set(file["collections"])
        for name in sorted(names):
            if random.random() < 0.6:
                columns = {column: random.choice(COLUMNS) for column in random.sample("xyz", 2)}
                collections[name]["schema"] = {"properties": columns, "required": random.sample("xyz", 1)}
        collections |= dict.fromkeys(sorted(before - names), "drop")
        file["graphs"], before = file["graphs"] or {"g": "drop"}, names
        policy = {"allow": random.choice([["read"], ["read", "insert"]]), **random.choice(POLICIES)}
        file["roles"] = {
            "r": random.choice([{"collections": {random.choice(sorted(names - {"e"})): policy}}] * 3 + ["drop"])
        }
        yield random.choice([".json", ".yaml"]), json.dumps(file, indent=random.choice([None, "\t"]))

        # No file declares `log`. Only a statement that runs by itself may return rows before the last one.
        is_long = number == seed % 3
        head, tail = "" if is_long else random.choice(["", "// themis: no-transaction\n"]), ""
        if head or (is_long and seed % 2):
            tail = " RETURN NEW"
        yield ".aql", head + "".join(f"INSERT {{n: {n}}} INTO log{tail};\n" for n in range(101 if is_long else 2))


@pytest.mark.timeout(1800)
def test_generated_histories(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    release, port = previous.prepare(), ports.single()
    url, histories = f"http://127.0.0.1:{port}", {f"h{seed}": list(history(seed)) for seed in SEEDS}
    histories["misspelled"] = MISSPELLED
    for name, files in histories.items():
        (tmp_path / name).mkdir()
        for number, (suffix, text) in enumerate(files, 1):
            (tmp_path / name / f"{number}{suffix}").write_text(text, encoding="utf-8")

    def run(namespace: str, *arguments: object) -> tuple[int, str]:
        status = main([*map(str, arguments), "--url", url, "--namespace", namespace])
        return status, "".join(capsys.readouterr())

    with running_node(tmp_path / "data", port, tmp_path / "old.log", release.program, SETTINGS):
        subprocess.run(
            [release.home / ".venv/bin/python", "-c", BUILD, url, *histories],
            cwd=tmp_path,
            env=os.environ | {"PYTHONPATH": str(release.home / "clients/python/src")},
            check=True,
        )

    needed = set[str]()
    with running_node(tmp_path / "data", port, tmp_path / "new.log", settings=SETTINGS):
        finalize = [Path(sys.executable).with_name("themis-admin"), "upgrade", "finalize", "--yes", "--url", url]
        until(lambda: subprocess.run(finalize, check=False).returncode == 0)
        for name in histories:
            directory, fresh = tmp_path / name, f"fresh-{name}"
            assert run(name, "migrate", directory, "--check") == (0, "")

            while (result := run(fresh, "migrate", directory))[0]:
                lines = "".join(re.findall(r"(?:#|//) themis: .*\n", result[1]))
                file = Path(re.findall(r"Applying (.*)", result[1])[-1])
                text = file.read_text(encoding="utf-8")
                assert lines not in text, result[1]
                corrected = text.replace("salery", "salary") if "valid-checksum" in lines else text
                file.write_text(lines + corrected, encoding="utf-8")
                needed |= set(re.findall(r"themis: (\S+)", lines))

            assert run(fresh, "schema", "dump") == (0, (tmp_path / f"{name}.yaml").read_text(encoding="utf-8"))
            assert run(name, "migrate", directory) == (0, f"The namespace {name} is up to date.\n")
            with ThemisClient(url, namespace=name) as upgraded, ThemisClient(url, namespace=fresh) as built:
                assert list(built.query(ROWS)) == list(upgraded.query(ROWS)) != []
    assert needed == {"allow-drop", "no-transaction", "valid-checksum"}
