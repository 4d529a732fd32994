"""The first lines of each SDK's README work when they are pasted, and so do the JavaScript and Java of docs/develop.

So do those of the previous release. They run against a node and the package as it was built, installed in a project of
its own. What is Python in docs/ is run by server/tests/integration/test_documentation.py.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from pathlib import Path

import pytest

from benchmarks.pages import WITH_TABLES
from tools import ports, previous, sdks, tree
from tools.bootstrap import BRIEF_JDK_TOOL, BRIEF_JVM
from tools.cluster import process

_DOCUMENTED = "http://127.0.0.1:8080"
_BLOCK = re.compile(r"^```(javascript|java|python)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
_SCENARIO = re.compile(r"^```yaml\n(.*?)^```$", re.MULTILINE | re.DOTALL)
_CLASS = re.compile(r"^(?:public )?(?:final )?class (\w+)", re.MULTILINE)

pytestmark = pytest.mark.timeout(180)


def pages(language: str) -> dict[str, str]:
    """The programs of the pages for developers, by where each stands."""
    return previous.examples("docs/develop/*.md", partial(_programs, language))


def first_lines(language: str, readme: str = "clients/{language}/README.md") -> Iterable[str]:
    return previous.examples(readme.format(language=language), lambda text: _programs(language, text)[:1]).values()


def _programs(language: str, page: str) -> list[str]:
    return [text for kind, text in _BLOCK.findall(page) if kind == language]


def run(*command: str | Path, folder: Path, given: str | None = None) -> str:
    env = {name: value for name, value in os.environ.items() if not name.startswith("THEMIS_")}
    # Programs that start a node for their tests find that of this tree.
    env["PATH"] = f"{tree.PYTHON.parent}{os.pathsep}{env['PATH']}"
    done = subprocess.run(
        [str(part) for part in command],
        cwd=folder,
        input=given,
        env=env,
        capture_output=True,
        text=True,
        timeout=120,
        # Clients have time limits, and these tests the lowest priority: a session of its own has its share.
        start_new_session=True,
        check=False,
    )
    assert done.returncode == 0, f"{done.stdout}\n{done.stderr}"
    return done.stdout


@pytest.fixture(scope="module")
def endpoint(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """A node on an empty directory."""
    folder = tmp_path_factory.mktemp("node")
    port = ports.single()
    with process.running_node(folder / "data", port, folder / "log"):
        yield f"http://{process.HOST}:{port}"


@pytest.fixture(scope="module")
def javascript(tmp_path_factory: pytest.TempPathFactory, endpoint: str) -> Callable[[str], str]:
    """Runs a module in a project that has the built package."""
    if shutil.which("node") is None or shutil.which("npm") is None:
        pytest.skip("node and npm are not installed: ./themis doctor says what is missing")
    if not (tree.JAVASCRIPT / "dist").is_dir():
        pytest.skip("themis-js is not built: ./themis test sdk-javascript builds it")
    project = tmp_path_factory.mktemp("javascript")
    (project / "package.json").write_text('{"private": true, "type": "module"}', encoding="utf-8")
    quiet = ("--silent", "--ignore-scripts")
    run("npm", "pack", *quiet, f"--pack-destination={project}", folder=tree.JAVASCRIPT)
    (package,) = project.glob("*.tgz")
    run("npm", "install", *quiet, "--offline", "--no-audit", "--no-fund", package, folder=project)
    command = ("node", "--input-type=module", "-")
    return lambda program: run(*command, folder=project, given=program.replace(_DOCUMENTED, endpoint))


@pytest.fixture(scope="module")
def java(tmp_path_factory: pytest.TempPathFactory, endpoint: str) -> Callable[[str], str]:
    """Compiles and runs a class against the built jar."""
    if shutil.which("javac") is None:
        pytest.skip("javac is not installed: ./themis doctor says what is missing")
    jars = [path for path in (tree.JAVA / "target").glob("themis-java-*.jar") if "-" not in path.stem[12:]]
    if not jars or not sdks.java_libraries():
        pytest.skip("themis-java is not built: ./themis test sdk-java builds it")
    libraries = os.pathsep.join(map(str, [jars[0], *sdks.java_libraries()]))

    def compile_and_run(program: str) -> str:
        folder = tmp_path_factory.mktemp("java")
        found = _CLASS.search(program)
        assert found is not None, "a Java example is a class with a main method"
        source = folder / f"{found[1]}.java"
        source.write_text(program.replace(_DOCUMENTED, endpoint), encoding="utf-8")
        run("javac", *BRIEF_JDK_TOOL, "-Xlint:all", "-Werror", "-cp", libraries, "-d", folder, source, folder=folder)
        return run("java", *BRIEF_JVM, "-cp", os.pathsep.join([str(folder), libraries]), found[1], folder=folder)

    return compile_and_run


def test_the_first_lines_of_the_python_readme(endpoint: str, tmp_path: Path) -> None:
    for program in first_lines("python"):
        assert "Alice" in run(sys.executable, "-c", program.replace(_DOCUMENTED, endpoint), folder=tmp_path)


@pytest.mark.slow
def test_the_first_lines_of_the_javascript_readme(javascript: Callable[[str], str]) -> None:
    for program in first_lines("javascript"):
        assert "Alice" in javascript(program)


@pytest.mark.slow
def test_the_first_lines_of_the_java_readme(java: Callable[[str], str]) -> None:
    for program in first_lines("java"):
        assert "Alice" in java(program)


def test_the_python_of_the_first_page(endpoint: str, tmp_path: Path) -> None:
    for program in first_lines("python", "README.md"):
        said = run(sys.executable, "-c", program.replace(_DOCUMENTED, endpoint), folder=tmp_path)
        assert said.endswith("\n['Alice']\n")


def test_the_javascript_of_the_first_page(javascript: Callable[[str], str]) -> None:
    for program in first_lines("javascript", "README.md"):
        assert "Alice" in javascript(program)


@pytest.mark.slow
def test_the_java_of_the_first_page(java: Callable[[str], str]) -> None:
    for lines in first_lines("java", "README.md"):
        program = f"""\
import dev.themisdb.client.Themis;
import java.util.Map;

class FirstPage {{
  public static void main(String[] arguments) {{
{lines}
  }}
}}
"""
        assert "Alice" in java(program)


@pytest.mark.slow
@pytest.mark.parametrize("program", pages("javascript").values(), ids=pages("javascript"))
def test_the_javascript_of_the_documentation(program: str, javascript: Callable[[str], str]) -> None:
    javascript(program)


@pytest.mark.slow
@pytest.mark.parametrize("program", pages("java").values(), ids=pages("java"))
def test_the_java_of_the_documentation(program: str, java: Callable[[str], str]) -> None:
    java(program)


def test_the_scenario_of_the_documentation(tmp_path: Path) -> None:
    page = (tree.ROOT / "docs/reference/conformance.md").read_text(encoding="utf-8")
    (cases,) = _SCENARIO.findall(page)
    folder = tmp_path / "scenarios"
    folder.mkdir()
    (folder / "shown.yaml").write_text(
        f"suite: shown\nabout: As in the documentation.\ncases:\n{cases}", encoding="utf-8"
    )
    adapter = f"python={sys.executable} {tree.CONFORMANCE / 'adapters/python/adapter.py'}"
    command = (sys.executable, "-m", "themis_conformance", "run", "--quiet", "--filter", "scenarios/")

    said = run(*command, "--cases", tmp_path, "--adapter", adapter, folder=tmp_path)

    assert "python: 2 passed, 0 failed" in said


def test_no_page_of_the_manual_has_a_table_that_is_never_updated() -> None:
    marked = [page for page in (tree.ROOT / "docs").rglob("*.md") if b"<!-- benchmark" in page.read_bytes()]

    assert {str(page.relative_to(tree.ROOT)) for page in marked} <= set(WITH_TABLES)
