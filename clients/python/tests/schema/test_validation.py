"""Waiting for the validation of a namespace reports its progress."""

from collections import Counter
from types import SimpleNamespace

import pytest

from themis_cli.schema import validation
from themis_cli.schema.definitions import CollectionDefinition, IndexDefinition, NamespaceDefinition


@pytest.mark.parametrize("wait", [validation.wait_for_validation, validation.wait_for_unique_indexes])
def test_many_short_builds_are_reported_at_intervals(wait, monkeypatch):
    pauses, polls, reports = [], Counter(), []
    monkeypatch.setattr(validation, "time", SimpleNamespace(monotonic=lambda: len(pauses), sleep=pauses.append))

    def get_index(collection, name):
        polls[collection] += 1
        return SimpleNamespace(error=None, state="ready" if polls[collection] > 3 else "building", progress=0.5)

    table = CollectionDefinition("relational", indexes=[IndexDefinition("mail", "persistent", ["mail"], unique=True)])
    wait(SimpleNamespace(get_index=get_index), NamespaceDefinition(dict.fromkeys("abcd", table)), reports.append)

    assert reports == ["building index mail of b: 50%", "building index mail of d: 50%"]
