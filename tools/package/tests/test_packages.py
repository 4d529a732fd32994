"""What `./themis package` made is installed as strangers install it, does its main job, and says what it is.

Each package gets an empty environment; all talk to one node, which runs from the server's wheel.
"""

from __future__ import annotations

import email
import hashlib
import io
import json
import os
import re
import shutil
import sys
import tarfile
import zipfile
from collections.abc import Iterator
from datetime import UTC, datetime
from email.message import Message
from pathlib import Path

import pytest

from server.tests.process import Fleet
from server.tests.uploads import ended, sent
from themis import QueryError, ThemisClient
from themis_cli.files.writers import WRITERS, WriteOptions
from tools import rocks, scratch_node, sdks, tree
from tools.bootstrap import BRIEF_JDK_TOOL, BRIEF_JVM
from tools.package import recipes
from tools.package.tests.installing import (
    COMMIT,
    JAVA,
    JAVASCRIPT,
    PROJECT,
    PYTHON,
    environment_with,
    in_checkout,
    run,
    run_first_steps,
    the,
)

pytestmark = pytest.mark.timeout(900)  # at the lowest priority everything takes its time

LICENSE = (tree.ROOT / "LICENSE").read_bytes()
OURS = ("themis_server-*.whl", "themis_python-*.whl")
CONNECTORS = ("langchain_themisdb-*.whl", "llama_index_vector_stores_themisdb-*.whl")


@pytest.fixture(scope="module")
def installed(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The programs of an environment that has the server's wheel, and nothing else of ours."""
    return environment_with(tmp_path_factory.mktemp("server") / "env", the("themis_server-*.whl"))


@pytest.fixture(scope="module")
def endpoint(installed: Path) -> Iterator[str]:
    """A node that runs from the wheel."""
    with scratch_node.running("package", installed / "themis-server") as url:
        yield url


# What was built


def test_the_checksums_are_those_of_all_files() -> None:
    lines = (recipes.DIST / "SHA256SUMS").read_text(encoding="utf-8").splitlines()
    said = {name: digest for digest, name in (line.split("  ", 1) for line in lines)}
    files = {path for path in recipes.DIST.rglob("*") if path.is_file() and path.name != "SHA256SUMS"}
    assert {recipes.DIST / name for name in said} == files
    for name, digest in said.items():
        assert hashlib.sha256((recipes.DIST / name).read_bytes()).hexdigest() == digest, name


def metadata(wheel: Path) -> Message:
    with zipfile.ZipFile(wheel) as archive:
        (name,) = (name for name in archive.namelist() if name.endswith(".dist-info/METADATA"))
        return email.message_from_bytes(archive.read(name))


@pytest.mark.parametrize("pattern", [*OURS, *CONNECTORS])
def test_a_wheel_has_a_licence_and_may_be_published(pattern: str) -> None:
    said = metadata(the(pattern))
    assert said["License-Expression"] == "Apache-2.0"
    assert not said.get_all("Project-URL")  # the project has no public site or repository to link to
    # An index refuses a package that names the address of another one.
    assert not [needed for needed in said.get_all("Requires-Dist", []) if "@" in needed]
    with zipfile.ZipFile(the(pattern)) as archive:
        (licence,) = (name for name in archive.namelist() if name.endswith("licenses/LICENSE"))
        assert archive.read(licence) == LICENSE


@pytest.mark.parametrize("pattern", OURS)
@in_checkout
def test_a_wheel_says_its_commit(pattern: str) -> None:
    with zipfile.ZipFile(the(pattern)) as archive:
        (commit,) = (name for name in archive.namelist() if name.endswith("/commit.txt"))
        assert archive.read(commit).decode().startswith(COMMIT)


def test_themis_python_holds_what_is_used_and_its_source_distribution_what_is_read() -> None:
    with zipfile.ZipFile(the("themis_python-*.whl")) as wheel:
        folders = {name.partition("/")[0] for name in wheel.namelist()}
        assert "themis/py.typed" in wheel.namelist()
    assert {name for name in folders if not name.endswith(".dist-info")} == {"themis", "themis_cli"}
    with tarfile.open(the("themis_python-*.tar.gz")) as source:
        names = {name.partition("/")[2] for name in source.getnames()}
    assert {"README.md", "CHANGELOG.md", "src/themis/_api/client.py", "samples/first_steps.py"} <= names


def test_a_connector_leaves_the_packages_beside_it_alone() -> None:
    with zipfile.ZipFile(the(CONNECTORS[1])) as wheel:
        folders = {name.rpartition("/")[0] for name in wheel.namelist() if name.endswith("/__init__.py")}
    assert folders == {"llama_index/graph_stores/themisdb", "llama_index/vector_stores/themisdb"}


@pytest.mark.skipif(rocks.obstacle() is not None, reason=f"NOT TESTED: {rocks.obstacle()}")
def test_the_extra_for_encryption_installs_without_a_compiler_and_brings_its_libraries(tmp_path: Path) -> None:
    extra = f"{the('themis_server-*.whl')}[encryption]"
    programs = environment_with(tmp_path / "env", extra, the("themis_rocks-*.whl"))
    run(programs / "themis-server", "keys", "new", tmp_path / "key")

    with Fleet(tmp_path) as fleet:
        node = fleet.start(program=programs / "themis-server", settings={"encryption.key_file": tmp_path / "key"})
        with ThemisClient([node.endpoint]) as db:
            db.put("document", "people", "alice", {"name": "Alice"})
            assert db.query("FOR p IN people RETURN p.name") == ["Alice"]
        loaded = Path(f"/proc/{node.pid}/maps").read_text()

    assert "themis_rocks.libs/libcrypto" in loaded
    assert str(tree.CACHE) not in loaded


def test_sql_needs_its_extra_and_nothing_else(endpoint: str, tmp_path: Path) -> None:
    with ThemisClient(endpoint) as db, pytest.raises(QueryError, match=r"pip install 'themis-server\[sql\]'"):
        db.sql("SELECT 1")

    programs = environment_with(tmp_path / "env", f"{the('themis_server-*.whl')}[sql]")
    with Fleet(tmp_path) as fleet, ThemisClient(fleet.start(program=programs / "themis-server").endpoint) as db:
        db.put("document", "people", "alice", {"name": "Alice", "seen": "2026-01-02T00:00:00Z"})
        rows = db.sql("SELECT name FROM people WHERE seen > $1", [datetime(2026, 1, 1, tzinfo=UTC)])
        assert rows == [{"name": "Alice"}]


def test_the_server_runs_on_systems_as_old_as_its_wheel_says() -> None:
    wheel = the("themis_server-*.whl")
    _, _, python, abi, platform = wheel.stem.split("-")
    assert (python, abi) == ("cp311", "abi3")  # one wheel for every Python from 3.11 on
    with zipfile.ZipFile(wheel) as archive:
        core = archive.read("themis_native/themis_native.abi3.so")
    if sys.platform != "linux":
        pytest.skip("only Linux has C libraries of several ages")
    needed = max(int(minor) for minor in re.findall(rb"GLIBC_2\.(\d+)", core))
    stated = re.match(r"manylinux_2_(\d+)_", platform)
    assert stated, platform
    assert needed <= int(stated[1])


def test_themis_js_has_licence_links_and_commit() -> None:
    with tarfile.open(the("themis-js-*.tgz")) as archive:
        files = {name: archive.extractfile(f"package/{name}") for name in ("package.json", "LICENSE")}
        manifest, licence = (file.read() for file in files.values() if file)
    said = json.loads(manifest)
    assert licence == LICENSE
    assert said["license"] == "Apache-2.0"
    assert said.get("gitHead", "").startswith(COMMIT)


def test_themis_java_has_licence_links_and_commit() -> None:
    jars = [path.name for path in recipes.REPOSITORY.rglob("*.jar")]
    assert len(jars) == 3, "the library, its sources, its documentation"
    folder = next(recipes.REPOSITORY.rglob("*.pom")).parent
    project = next(folder.glob("*.pom")).read_text(encoding="utf-8")
    for said in ("Apache-2.0", f"<tag>{COMMIT}"):
        assert said in project
    with zipfile.ZipFile(folder / f"themis-java-{folder.name}.jar") as archive:
        assert archive.read("META-INF/LICENSE") == LICENSE
        assert f"Source-Commit: {COMMIT}" in archive.read("META-INF/MANIFEST.MF").decode().replace("\r\n ", "")


# What it does


@in_checkout
def test_the_server_says_of_which_commit_it_is(installed: Path) -> None:
    said = json.loads(run(installed / "themis-server", "version", "-o", "json"))
    assert said["commit"].startswith(COMMIT)
    assert COMMIT in run(installed / "themis-server", "version")


def test_the_server_imports_a_workbook_without_an_sdk_beside_it(endpoint: str) -> None:
    workbook = io.BytesIO()
    WRITERS["xlsx"]([{"name": "Ann", "age": 31}], workbook, WriteOptions())
    with ThemisClient(endpoint, "imported") as db:
        file = sent(db, workbook.getvalue(), "staff.xlsx")
        assert ended(db, db.start_import(file, "staff", key=["name"])).error is None
        assert db.get("document", "staff", "Ann") == {"name": "Ann", "age": 31}


@pytest.mark.parametrize("pattern", ["themis_python-*.whl", "themis_python-*.tar.gz"])
def test_themis_python_writes_reads_and_asks(endpoint: str, tmp_path: Path, pattern: str) -> None:
    package = the(pattern)
    if package.suffix == ".gz":  # pure Python: its wheel is made of it without a compiler
        built = tmp_path / "built"
        run("tar", "-xf", package, cwd=tmp_path)
        unpacked = tmp_path / package.name.removesuffix(".tar.gz")
        run(tree.PYTHON, "-m", "hatchling", "build", "--target", "wheel", "--directory", built, cwd=unpacked)
        (package,) = built.iterdir()
    programs = environment_with(tmp_path / "env", package)
    assert run(programs / "python", "-I", "-c", PYTHON, endpoint, cwd=tmp_path, in_time=True).splitlines() == [
        "{'name': 'Alice', 'age': 31}",
        "['Alice']",
    ]
    assert COMMIT in run(programs / "themis", "--version")
    sample = shutil.copy(tree.CLIENT / "samples/first_steps.py", tmp_path)
    run_first_steps(programs / "python", "-I", sample, endpoint=endpoint, cwd=tmp_path)


@pytest.mark.skipif(shutil.which("npm") is None, reason="npm is not installed: ./themis doctor")
def test_themis_js_writes_reads_and_asks(endpoint: str, tmp_path: Path) -> None:
    (tmp_path / "package.json").write_text('{"private": true}', encoding="utf-8")
    (tmp_path / "use.mjs").write_text(JAVASCRIPT, encoding="utf-8")
    run("npm", "install", "--offline", "--no-audit", "--no-fund", the("themis-js-*.tgz"), cwd=tmp_path)
    assert run("node", "use.mjs", endpoint, cwd=tmp_path, in_time=True).splitlines() == [
        '{"name":"Alice","age":31}',
        '["Alice"]',
    ]
    sample = shutil.copy(tree.JAVASCRIPT / "samples/first_steps.mjs", tmp_path)
    run_first_steps("node", sample, endpoint=endpoint, cwd=tmp_path)


@pytest.mark.skipif(shutil.which("mvn") is None, reason="Maven is not installed: ./themis doctor")
def test_themis_java_is_found_in_its_repository_and_writes_reads_and_asks(endpoint: str, tmp_path: Path) -> None:
    version = next(recipes.REPOSITORY.rglob("*.pom")).parent.name
    project = PROJECT.format(repository=recipes.REPOSITORY.as_uri(), version=version)
    (tmp_path / "pom.xml").write_text(project, encoding="utf-8")
    (tmp_path / "Use.java").write_text(JAVA, encoding="utf-8")
    # What others wrote comes from where Maven keeps it; ours must come from the package.
    known = Path.home() / ".m2" / "repository"
    if known.is_dir():
        shutil.copytree(known, tmp_path / "m2", copy_function=os.link, ignore=shutil.ignore_patterns("themisdb"))
    run(*sdks.MAVEN, f"-Dmaven.repo.local={tmp_path / 'm2'}", *sdks.COPY_LIBRARIES, cwd=tmp_path)
    said = run("java", "-cp", tmp_path / sdks.LIBRARIES / "*", "Use.java", endpoint, cwd=tmp_path, in_time=True)
    assert said.splitlines() == ['{"name":"Alice"}', '["Alice"]']
    samples, libraries = tree.JAVA / "samples/src/main/java/dev/themisdb/samples", tmp_path / sdks.LIBRARIES / "*"
    sources = (samples / "FirstSteps.java", samples / "Sample.java")
    run("javac", *BRIEF_JDK_TOOL, "-cp", libraries, "-d", tmp_path, *sources, cwd=tmp_path)
    java = ("java", *BRIEF_JVM, "-cp", f"{tmp_path}{os.pathsep}{libraries}")
    run_first_steps(*java, "dev.themisdb.samples.FirstSteps", endpoint=endpoint, cwd=tmp_path)
