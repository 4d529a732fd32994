"""Waiting for indexes reports its progress."""

from collections import Counter
from types import SimpleNamespace

from themis_cli.schema import validation


def test_many_short_builds_are_reported_at_intervals(monkeypatch):
    polls, reports = Counter(), []
    monkeypatch.setattr(validation, "time", SimpleNamespace(monotonic=polls.total))

    def get_index(collection, name):
        polls[collection] += 1
        return SimpleNamespace(error=None, state="ready" if polls[collection] > 3 else "building", progress=0.5)

    indexes = [(collection, "mail") for collection in "abcd"]
    validation.wait_for_indexes(SimpleNamespace(get_index=get_index), indexes, reports.append)

    assert reports == [f"building index mail of {collection}: 50%" for collection in "bcd"]
