"""A clone gets a whole snapshot of the same inputs from the machine's cache, or none."""

import shutil
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest

from tools import cache


@pytest.fixture
def clone(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    (tmp_path / "lock").write_text("1")

    def make(name, *files):
        snapshot = replace(cache.SNAPSHOTS[0], folder=tmp_path / name / "built", inputs=(tmp_path / "lock",))
        for file in files:
            snapshot.folder.mkdir(parents=True, exist_ok=True)
            (snapshot.folder / file).touch()
        return snapshot

    return make


def _restored(snapshot):
    snapshot.restore()
    return {path.name for path in snapshot.folder.glob("*")}


def test_a_new_clone_gets_the_dependencies_but_not_our_own_crate(clone, tmp_path):
    assert _restored(clone("first")) == set()
    clone("first", "libraft.rlib", "libthemis_native.so").save()

    assert _restored(clone("second")) == {"libraft.rlib"}
    assert _restored(clone("used", "own")) == {"own"}
    (tmp_path / "lock").write_text("2")
    assert _restored(clone("third")) == set()


@pytest.mark.parametrize("step", ["save", "restore"])
def test_an_interrupted_copy_is_never_used(clone, monkeypatch, step):
    def copy_half(_source, target, **_options):
        (target / "half").mkdir(parents=True)
        raise KeyboardInterrupt

    first = clone("first", "a", "b")
    first.save()
    with monkeypatch.context() as patch:
        patch.setattr(shutil, "copytree", copy_half)
        with pytest.raises(KeyboardInterrupt):
            first.save() if step == "save" else clone("second").restore()

    assert _restored(clone("second")) in (set(), {"a", "b"})
    first.save()
    assert _restored(clone("second")) == {"a", "b"}


def test_clones_may_save_and_restore_at_once(clone):
    contents = [{f"{owner}{n}" for n in range(20)} for owner in "ab"]
    savers = [clone(f"saver{at}", *files) for at, files in enumerate(contents)]
    savers[0].save()

    def use(number):
        savers[number % 2].save()
        return _restored(clone(str(number)))

    with ThreadPoolExecutor(4) as pool:
        assert all(found in contents for found in pool.map(use, range(16)))
