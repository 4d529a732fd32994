"""Stock generators make a client with every operation, from the specification and from the document that nodes serve.

Their versions are pinned in requirements/generators.lock, go/go.mod and `OPENAPI_GENERATOR`.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path

import pytest

from tools import scratch_node, sdks, tree
from tools.bootstrap import BRIEF_JVM
from tools.codegen.bundle import operations_of
from tools.codegen.source import load_yaml
from tools.codegen.targets import SPEC

HERE = Path(__file__).parent
SOURCE = SPEC / "openapi.yaml"
SERVED = tree.SERVER / "src/themis_server/_generated/openapi.json"
OPENAPI_GENERATOR = "org.openapitools:openapi-generator-cli:7.27.0"
IMPORT_ALL = """
import importlib, pkgutil, sys
for module in pkgutil.walk_packages([sys.argv[1]], f"{sys.argv[1]}."):
    importlib.import_module(module.name)
"""

pytestmark = pytest.mark.timeout(900)
both_documents = pytest.mark.parametrize("document", [SOURCE, SERVED], ids=["source", "served"])


def run(*command: str | Path, cwd: Path, **environment: str) -> str:
    done = subprocess.run(
        command,
        cwd=cwd,
        env=os.environ | environment,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    assert done.returncode == 0, f"{command}\n{done.stdout}"
    return done.stdout


def assert_every_operation(names: Iterable[str]) -> None:
    ids = {operation["operationId"].lower() for *_, operation in operations_of(load_yaml(SOURCE))}
    assert {name.replace("_", "").lower() for name in names} == ids


def assert_every_model(sources: Iterable[Path], member: str) -> None:
    """Generators may leave out a model or its members without a word. `member` is the pattern that decodes one."""
    texts = [path.read_text(encoding="utf-8") for path in sources]
    models = {
        name.removeprefix("Model"): set(re.findall(member, text))  # the prefix of a reserved word
        for text in texts
        for name in re.findall(r"^class (\w+?)_?[:(]", text, re.MULTILINE)
    }
    schemas = load_yaml(SOURCE)["components"]["schemas"]
    wanted = {name: set(schema["properties"]) for name, schema in schemas.items() if "properties" in schema}
    assert {name: models.get(name) for name in wanted} == wanted


@pytest.fixture(scope="module")
def programs(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The programs of an environment that has the locked packages, and nothing of ours."""
    folder, uv = tmp_path_factory.mktemp("generators"), tree.VENV / "bin" / "uv"
    run(uv, "venv", "--python", sys.executable, folder, cwd=folder)
    lock = tree.REQUIREMENTS / "generators.lock"
    run(uv, "pip", "install", "--python", folder / "bin/python", "--require-hashes", "-r", lock, cwd=folder)
    return folder / "bin"


@pytest.mark.slow
@pytest.mark.core
@pytest.mark.parametrize("document", [SOURCE, pytest.param(SERVED, marks=pytest.mark.full)], ids=["source", "served"])
def test_the_client_of_openapi_python_client_writes_reads_queries_and_reports_an_error(
    document: Path, programs: Path, tmp_path: Path
) -> None:
    said = run("openapi-python-client", "generate", "--path", document, cwd=tmp_path, PATH=str(programs))

    # It leaves out alternative media types of InfluxDB and Prometheus, and gives the latter's response undecoded.
    warnings = re.findall(r"^WARNING.*\n\n(.*)", said, re.MULTILINE)
    unsupported = re.compile(r"Unsupported content.type (text/plain|\*/\*|application/x-protobuf)")
    assert [one for one in warnings if not unsupported.search(one)] == []
    project = tmp_path / "themis-db-client"
    assert_every_operation(path.stem for path in project.glob("themis_db_client/api/*/[a-z]*.py"))
    assert_every_model(project.glob("themis_db_client/models/*.py"), r'd\.pop\(\s*"(\w+)"')
    run(programs / "python", "-c", IMPORT_ALL, "themis_db_client", cwd=project)
    with scratch_node.running("generated-client") as endpoint:
        said = run(programs / "python", shutil.copy(HERE / "generated_client.py", project), endpoint, cwd=project)
    assert said.splitlines() == ["{'name': 'Alice', 'age': 31}", "['Alice']", "412 precondition_failed"]


@pytest.mark.full
@pytest.mark.skipif(shutil.which("go") is None, reason="Go is not installed: ./themis doctor")
@both_documents
def test_the_client_of_oapi_codegen_compiles(document: Path, tmp_path: Path) -> None:
    shutil.copytree(HERE / "go", tmp_path, dirs_exist_ok=True)
    run("go", "mod", "download", cwd=tmp_path)

    options = ("-package", "themis", "-generate", "types,client", "-o", "client.go")
    assert run("go", "tool", "oapi-codegen", *options, document, cwd=tmp_path) == ""

    client = (tmp_path / "client.go").read_text(encoding="utf-8")
    assert_every_operation(re.findall(r"^func Parse(\w+)Response\(", client, re.MULTILINE))
    run("go", "build", ".", cwd=tmp_path)


@pytest.mark.full
@pytest.mark.skipif(shutil.which("mvn") is None, reason="Maven is not installed: ./themis doctor")
@both_documents
def test_the_client_of_openapi_generator_imports(document: Path, programs: Path, tmp_path: Path) -> None:
    fetch = (f"{sdks.DEPENDENCY_PLUGIN}:copy", f"-Dartifact={OPENAPI_GENERATOR}", f"-DoutputDirectory={tmp_path}")
    run(*sdks.MAVEN, *fetch, cwd=tmp_path)
    (jar,) = tmp_path.glob("*.jar")

    said = run("java", *BRIEF_JVM, "-jar", jar, "generate", "-i", document, "-g", "python", cwd=tmp_path)

    harmless = r"3\.1 support is still in beta|Failed to get the schema name: null|\(reserved word\).* Renamed"
    assert [line for line in re.findall(r".* (?:WARN|ERROR) .*", said) if not re.search(harmless, line)] == []
    apis = "".join(path.read_text(encoding="utf-8") for path in tmp_path.glob("openapi_client/api/*.py"))
    assert_every_operation(re.findall(r"def (\w+)_with_http_info\(", apis))
    assert_every_model(tmp_path.glob("openapi_client/models/*.py"), r'obj(?:\.get\(|\[)"(\w+)"')
    run(programs / "python", "-c", IMPORT_ALL, "openapi_client", cwd=tmp_path)
