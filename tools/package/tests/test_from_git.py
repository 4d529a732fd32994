"""Both Python packages are installed by pip from nothing but a git URL: the files of this tree, as a repository."""

from __future__ import annotations

import shutil
import sys
from pathlib import Path

import pytest

from tools import scratch_node, tree
from tools.package import recipes
from tools.package.tests.installing import PYTHON, run

pytestmark = pytest.mark.timeout(1800)  # the Raft core is compiled, at the lowest priority


@pytest.fixture(name="repository")
def repository_fixture(tmp_path: Path) -> Path:
    """A repository with the tree's files in one commit.

    Not the tree itself: it may be a checkout without history, and of one on the same machine git makes no partial
    clone, as pip asks for, but starts itself without end.
    """
    repository = tmp_path / "repository"
    recipes.copy(tree.ROOT, repository)
    author = ("-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgSign=false")
    git = ("git", "-C", repository, *author)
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
