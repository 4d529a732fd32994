"""What counts as changed, which tests a change affects, and which passes of a full run it invalidates."""

import re
import shutil
import subprocess

import pytest

from tools import tree
from tools.runner import changes, inputs, layout
from tools.runner.suite import PARTS

_SERVER, _UNIT = "server/src/themis_server/", "server/tests/unit/"
_TESTS = {
    f"{_UNIT}peer/test_frames.py": "",
    f"{_UNIT}peer/deep/test_more.py": "",
    f"{_UNIT}shard/test_reads.py": "from themis_server.peer import (\n    codec,\n    frames,\n)",
    f"{_UNIT}shard/test_page.py": "PAGE = 'docs/operate/tls.md'",
    "server/tests/cluster/test_nodes.py": "from server.tests.unit.peer.test_frames import FRAME",
    "server/tests/cluster/test_seeds.py": "",
    "tools/tests/test_tool.py": "",
}
_ALL_PARTS = {part.name for part in PARTS}


def _write(root, files):
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


def _git(root, *commands):
    git = ["git", "-C", root, "-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgSign=false"]
    for command in commands:
        subprocess.run([*git, *command.split()], check=True, capture_output=True)


@pytest.fixture
def root(tmp_path):
    root = tmp_path / "origin"
    _write(root, {".ci/run": "", "a.py": "a", "kept/b.py": "b", "kept/c.py": "c", "gone/d.py": "d"})
    _git(root, "init", "add .", "commit --message First")
    changes.set_baseline(root, "HEAD")
    _git(root, "add .", "commit --message Baseline")
    return root


def test_a_checkout_a_shallow_clone_and_an_archive_have_the_same_changes(root, tmp_path):
    assert changes.changed_files(root) == set()
    _write(root, {"kept/b.py": "edited", "new.py": "a"})
    (root / "gone/d.py").unlink()
    expected = {"kept/b.py", "new.py", "gone/"}
    assert changes.changed_files(root) == expected

    _git(root, "add .", "commit --message Change", f"clone --depth=1 {root.as_uri()} {tmp_path}/clone")
    assert changes.changed_files(root) == changes.changed_files(tmp_path / "clone") == expected
    shutil.rmtree(tmp_path / "clone/.git")
    assert changes.changed_files(tmp_path / "clone") == expected


def test_without_a_baseline_everything_has_changed(root):
    (root / changes.BASELINE_FILE).unlink()

    assert changes.changed_files(root) == {".ci/run", "a.py", "kept/b.py", "kept/c.py", "gone/d.py"}


def test_the_baseline_does_not_move_past_what_is_upstream(root, tmp_path):
    clone = tmp_path / "clone"
    _git(root, f"clone {root} {clone}")
    _write(clone, {"a.py": "edited"})
    _git(clone, "commit --all --message Change")

    for revision, reason in ("HEAD", "not in the upstream branch"), ("unknown", "does not know"):
        with pytest.raises(changes.BaselineError, match=reason):
            changes.set_baseline(clone, revision)
    changes.set_baseline(clone, "HEAD~1")
    assert changes.changed_files(clone) == {"a.py"}


@pytest.mark.parametrize(
    ("file", "affected"),
    [
        (f"{_SERVER}peer/pool.py", "frames more"),
        (f"{_SERVER}peer/", "frames more"),
        (f"{_SERVER}peer/frames.py", "frames more reads"),
        (f"{_SERVER}unmirrored/a.py", "frames more reads page"),
        ("server/native/src/lib.rs", "frames more reads page"),
        (f"{_UNIT}peer/deep/helper.py", "more"),
        (f"{_UNIT}peer/test_frames.py", "frames nodes"),
        ("docs/operate/tls.md", "page"),
        ("docs/operate/other.md", ""),
        ("tools/ports.py", "tool"),
        ("requirements/runtime.lock", "frames more reads page nodes seeds tool"),
    ],
)
def test_a_change_affects_the_tests_that_mirror_import_or_name_it(tmp_path, file, affected):
    _write(tmp_path, _TESTS)

    found = changes.affected_files(tmp_path, {file}, _TESTS)
    assert {re.sub(r".*/test_|\.py", "", test) for test in found} == set(affected.split())


@pytest.mark.parametrize(
    ("file", "invalidated"),
    [
        (f"{_SERVER}peer/frames.py", _ALL_PARTS),
        ("server/native/src/lib.rs", _ALL_PARTS),
        ("a/folder/that/no/rule/knows.txt", _ALL_PARTS),
        ("server/tests/cluster/harness.py", _ALL_PARTS),
        (f"{_UNIT}peer/test_frames.py", _ALL_PARTS),  # another file imports it
        (f"{_UNIT}shard/test_reads.py", {"lint", "quick", "unit"}),
        ("server/tests/cluster/test_seeds.py", {"lint", "unit", "cluster"}),
        ("docs/internals/index.md", {"lint", "docs"}),
        ("docs/operate/backup.md", {"lint", "docs", "gen-check", "quick", "unit", "integration", "cluster"}),
        ("clients/python/CHANGELOG.md", set()),
        (".ci/full-run.jsonl", set()),
    ],
)
def test_a_change_invalidates_the_parts_that_may_read_the_file(tmp_path, file, invalidated):
    _write(tmp_path, _TESTS)
    before = inputs.revisions(tmp_path)
    _write(tmp_path, {file: "# edited"})
    after = inputs.revisions(tmp_path)

    assert {part for part in _ALL_PARTS if before(part) != after(part)} == invalidated


def test_every_page_that_a_test_names_is_an_input_of_its_part():
    def code_of(file):
        return re.sub(r"(?m)^ *#.*", "", (tree.ROOT / file).read_text()).replace('" / "', "/")

    pages = {path.relative_to(tree.ROOT).as_posix() for path in (tree.ROOT / "docs").rglob("*.md")}
    read = {
        (part, page)
        for part in layout.PATTERNS
        for file in layout.files_of(part, tree.ROOT)
        if not file.startswith(("tools/tests/test_changes", "tools/tests/test_runs"))  # they name pages of other trees
        for page in re.findall(r"docs/[\w/.-]+\.md", code_of(file))
        if page in pages
    }

    assert len(read) > 10
    assert [(part, page) for part, page in read if part not in inputs.readers(page)] == []
    assert {part for page in pages for part in inputs.readers(page)} <= _ALL_PARTS
