"""The rights of end users are cached within a bound."""

from __future__ import annotations

import pytest

from themis_server.metadata.catalog import access
from themis_server.security.rights import NOBODY, Acting


def test_end_users_do_not_accumulate(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(access, "_CACHED_MAX", 40)
    records = access.AccessRecords()
    sizes = set()
    for number in range(200):
        rights = records.rights(NOBODY.acting_for(Acting("kb", f"user{number}", ("reader",))))
        assert rights.has("read_all", "kb")
        sizes.add(len(records._rights))
    assert 1 < max(sizes) <= 10
