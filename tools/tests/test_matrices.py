"""A sample rotates through all cases; any other run has them all."""

from __future__ import annotations

import pytest

from tools import matrices
from tools.matrices import sample

_QUARTER = {"TEST_ONE_OF": "4"}


@pytest.mark.parametrize("cases", ["a", "abc", "abcdefghi"])
def test_rotations_reach_every_case_and_none_is_empty(monkeypatch: pytest.MonkeyPatch, cases: str) -> None:
    samples = []
    for rotation in range(5, 9):
        monkeypatch.setattr(matrices, "ROTATION", rotation)
        samples.append(sample(cases, _QUARTER))
        assert sample(cases, {}) == cases

    assert all(1 <= len(one) <= len(cases) // 4 + 1 for one in samples)
    assert sorted(set("".join(samples))) == list(cases)


def test_the_rotation_follows_the_sources_and_outlasts_a_small_fix(tmp_path):
    folder = tmp_path / "server/src/package"
    folder.mkdir(parents=True)

    def rotation_after(name, size):
        (folder / name).write_text("x" * size)
        return matrices.rotation_of(tmp_path)

    first = rotation_after("a.py", 5000)
    assert rotation_after("a.pyc", 9000) == rotation_after("a.py", 5080) == first
    assert rotation_after("b.py", 2048) == first + 1
    assert rotation_after("a.py", 0) == first - 1
    (tmp_path / "admin-ui/src/api").mkdir(parents=True)
    assert rotation_after(tmp_path / "admin-ui/src/api/spec.d.ts", 9000) == first - 1
