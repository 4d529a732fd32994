"""Descriptors are divided so that clients never take those that the node needs for its files."""

from __future__ import annotations

import resource

import pytest

from themis_server.node.storage.descriptors import default_files, divide, raise_limit


@pytest.mark.parametrize("limit", [256, 1024, 4096, 20_000, 66_560, 1 << 20])
@pytest.mark.parametrize("files", [64, 512, 100_000])
def test_all_shares_together_fit_the_limit(limit: int, files: int) -> None:
    shares = divide(limit, files)

    assert shares.files == min(files, limit // 4)
    assert shares.connections >= 16
    if limit > 256:
        assert shares.files + min(shares.files, 512) + shares.connections + 320 <= limit


def test_the_usual_limit_leaves_clients_the_most() -> None:
    assert divide(66_560, 512).connections > 50_000


@pytest.mark.parametrize(
    ("limit", "budget_mib", "files"),
    [(65_536, 2048, 6553), (65_536, 65_536, 8192), (65_536, 128, 512), (4096, 2048, 512)],
)
def test_the_default_follows_the_limit_and_the_memory(limit: int, budget_mib: int, files: int) -> None:
    assert divide(limit, default_files(limit, budget_mib << 20)).files == files


def test_a_limit_that_is_too_low_is_raised_as_far_as_allowed(monkeypatch: pytest.MonkeyPatch) -> None:
    limits = {"now": (1024, 4096)}
    monkeypatch.setattr(resource, "getrlimit", lambda which: limits["now"])
    monkeypatch.setattr(resource, "setrlimit", lambda which, wanted: limits.update(now=wanted))

    assert raise_limit(512) == 4096
    assert limits["now"] == (4096, 4096)

    limits["now"] = (1024, resource.RLIM_INFINITY)
    assert raise_limit(512) == limits["now"][0] == 65_536 + 1024

    limits["now"] = (1 << 20, 1 << 20)
    assert raise_limit(512) == limits["now"][0] == 1 << 20


def test_a_system_that_does_not_raise_it_keeps_no_node_from_starting(monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(which: int, wanted: tuple[int, int]) -> None:
        raise ValueError("current limit exceeds maximum limit")

    monkeypatch.setattr(resource, "getrlimit", lambda which: (256, resource.RLIM_INFINITY))
    monkeypatch.setattr(resource, "setrlimit", refuse)

    assert raise_limit(512) == 256
