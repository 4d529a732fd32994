"""pip and npm install the packages from nothing but a git URL: the files of this tree, as a repository."""

from __future__ import annotations

import json
import shutil
import sys
from pathlib import Path

import pytest

from tools import scratch_node, tree
from tools.package import recipes
from tools.package.tests.installing import PYTHON, run, run_first_steps

pytestmark = pytest.mark.timeout(1800)  # the Raft core is compiled, at the lowest priority


@pytest.fixture(name="repository", scope="module")
def repository_fixture(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A repository with the tree's files in one commit.

    Not the tree itself: it may be a checkout without history, and of one on the same machine git makes no partial
    clone, as pip asks for, but starts itself without end.
    """
    repository = tmp_path_factory.mktemp("git") / "repository"
    recipes.copy(tree.ROOT, repository)
    author = ("-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgSign=false")
    git = ("git", "-C", repository, *author, "-c", "core.compression=0")
    run(*git, "init", "--quiet")
    run(*git, "add", "--force", ".")
    run(*git, "commit", "--quiet", "--message", "The tree")
    return repository


@pytest.mark.full
def test_pip_installs_the_server_and_then_the_sdk_from_a_git_url(repository: Path, tmp_path: Path) -> None:
    run(sys.executable, "-m", "venv", tmp_path / "env")
    programs = tmp_path / "env" / "bin"
    # What others wrote was compiled for this tree before. A directory of its own, as cargo tells two checkouts of the
    # core apart by nothing but times.
    compiled = tmp_path / "target"
    shutil.copytree(tree.NATIVE / "target" / "release", compiled / "release")
    url = f"git+{repository.as_uri()}"
    commit = run("git", "-C", repository, "rev-parse", "HEAD").strip()

    run(programs / "pip", "install", "--quiet", f"{url}#subdirectory=server", CARGO_TARGET_DIR=str(compiled))

    assert commit in run(programs / "themis-server", "version")
    with scratch_node.running("from-git", programs / "themis-server") as endpoint:
        run(programs / "pip", "install", "--quiet", f"{url}#subdirectory=clients/python")
        said = run(programs / "python", "-I", "-c", PYTHON, endpoint, cwd=tmp_path, in_time=True)
        assert said.endswith("['Alice']\n")
    assert commit in run(programs / "themis", "--version")


@pytest.mark.skipif(shutil.which("npm") is None, reason="npm is not installed: ./themis doctor")
def test_npm_installs_themis_js_with_its_types_from_a_git_url(repository: Path, tmp_path: Path) -> None:
    (tmp_path / "package.json").write_text('{"private": true}', encoding="utf-8")

    run("npm", "install", "--prefer-offline", "--no-audit", "--no-fund", f"git+{repository.as_uri()}", cwd=tmp_path)

    assert [path.name for path in (tmp_path / "node_modules").glob("[!.]*")] == ["themis-js"]
    installed = tmp_path / "node_modules" / "themis-js"
    exports = json.loads((installed / "package.json").read_text(encoding="utf-8"))["exports"]
    del exports["./package.json"]
    files = [file for entry in exports.values() for build in entry.values() for file in build.values()]
    assert [file for file in files if not (installed / file).is_file()] == []
    typed = """
        import { connect } from "themis-js";
        // @ts-expect-error A number is no URL.
        void connect(8080);
    """
    for name in ("typed.mts", "typed.cts"):
        (tmp_path / name).write_text(typed, encoding="utf-8")
    tsc = (tree.JAVASCRIPT / "node_modules/.bin/tsc", "--strict", "--noEmit", "--skipLibCheck", "--module", "node16")
    run(*tsc, "typed.mts", "typed.cts", cwd=tmp_path)
    assert run("node", "--print", 'typeof require("themis-js").connect', cwd=tmp_path) == "function\n"
    sample = shutil.copy(tree.JAVASCRIPT / "samples/first_steps.mjs", tmp_path)
    with scratch_node.running("from-git") as endpoint:
        run_first_steps("node", sample, endpoint=endpoint, cwd=tmp_path)
