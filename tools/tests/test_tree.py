"""A source archive has the same files as a checkout, and no commit."""

import json
import subprocess

import pytest

from tools import tree
from tools.package import recipes
from tools.release import contents

_KEPT = ["a.py", "docs/build", "docs/data/a.md", "src/api/spec.d.ts"]
_IGNORED = [".venv/a.py", "data/a", "server/a.so", "server/target/a", "admin-ui/src/api/spec.d.ts"]


@pytest.fixture
def archive(tmp_path):
    """A source archive with build output, inside a packager's repository that ignores it."""
    subprocess.run(["git", "init", "--quiet", tmp_path], check=True)
    (tmp_path / ".gitignore").write_text("*")
    root = tmp_path / "themisdb"
    rules = {
        path.relative_to(tree.ROOT): path.read_text() for path in tree.tracked_files() if path.name == ".gitignore"
    }
    assert not any(syntax in text for text in rules.values() for syntax in ("\n!", "**"))
    for name, text in (dict.fromkeys(_KEPT + _IGNORED, "") | rules).items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    (root / "link").symlink_to(root)
    return root


def test_an_archive_has_the_files_that_git_would_list(archive):
    files = tree.tracked_files(archive)
    assert [str(path.relative_to(archive)) for path in files if path.name != ".gitignore"] == _KEPT

    subprocess.run(["git", "init", "--quiet", archive], check=True)
    assert tree.tracked_files(archive) == files


def test_the_packages_of_an_archive_name_no_commit_and_are_not_released(archive, monkeypatch):
    monkeypatch.setattr(tree, "ROOT", archive)
    commit = recipes.commit()

    assert json.loads(recipes.described_manifest("{}", commit, None)) == {}
    assert recipes.described_pom("<tag>HEAD</tag>", commit, None) == "<tag>HEAD</tag>"
    (failed,) = (result for result in contents.check([], [], "1", {}, commit) if result.status == "FAILED")
    assert "not a git checkout" in failed.details[0]
