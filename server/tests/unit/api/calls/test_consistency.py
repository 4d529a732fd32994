from __future__ import annotations

from typing import cast

import pytest

from themis_server.api.calls.call import Call
from themis_server.api.calls.consistency import (
    ErrorWithHeaders,
    consistency_of,
    multi_shard_headers,
    read_headers,
    write_headers,
)
from themis_server.api.calls.problems import problem
from themis_server.errors import ErrorCode, ThemisServerError, entity_not_found
from themis_server.gateway.request.provenance import Provenance, ServedBy
from themis_server.shard.consistency.read_guard import STRONG, Consistency, Level


class FakeCall:
    """The part of a `Call` that `consistency_of` uses."""

    def __init__(self, *tokens: str) -> None:
        self._tokens = tokens

    def header_list(self, name: str) -> str | None:
        assert name == "Themis-Session"
        return ", ".join(self._tokens) if self._tokens else None


def parse_consistency(level: str, max_lag_ms: int | None = None, *tokens: str) -> Consistency:
    query: dict[str, str | int | bool] = {"consistency": level}
    if max_lag_ms is not None:
        query["max_lag_ms"] = max_lag_ms
    return consistency_of(cast(Call, FakeCall(*tokens)), query)


def test_reads_are_strong_by_default() -> None:
    assert parse_consistency("strong") is STRONG


@pytest.mark.parametrize(
    ("level", "max_lag_ms", "expected"),
    [
        ("bounded", None, Consistency(Level.BOUNDED, 5000)),
        ("bounded", 0, Consistency(Level.BOUNDED, 0)),
        ("bounded", 70, Consistency(Level.BOUNDED, 70)),
    ],
)
def test_a_bound_has_a_default(level: str, max_lag_ms: int | None, expected: Consistency) -> None:
    assert parse_consistency(level, max_lag_ms) == expected


def test_a_session_may_come_in_several_lines() -> None:
    assert parse_consistency("eventual", None, "s1:5,s2:6", "s1:7").session == {"s1": 7, "s2": 6}


@pytest.mark.parametrize("level", ["strong", "bounded", "eventual"])
def test_a_malformed_session_is_rejected_at_every_level(level: str) -> None:
    with pytest.raises(ThemisServerError) as raised:
        parse_consistency(level, None, "nonsense")
    assert raised.value.code == ErrorCode.INVALID_HEADER


def test_a_response_has_provenance_and_session_headers() -> None:
    assert read_headers(ServedBy("node-2", "shard_001", "follower", 40, 7)) == (
        "Themis-Node: node-2\r\nThemis-Role: follower\r\nThemis-Lag-Ms: 40\r\nThemis-Session: shard_001:7\r\n"
    )
    assert read_headers(ServedBy("node-2", "shard_001", "leader", 0, 7)) == (
        "Themis-Node: node-2\r\nThemis-Role: leader\r\nThemis-Lag-Ms: 0\r\nThemis-Session: shard_001:7\r\n"
    )
    assert read_headers(ServedBy("node-2", "shard_001", "learner", None, 0)) == (
        "Themis-Node: node-2\r\nThemis-Role: learner\r\n"
    )
    assert write_headers(ServedBy("node-2", "shard_001", "leader", 0, 7)) == (
        "Themis-Node: node-2\r\nThemis-Role: leader\r\nThemis-Session: shard_001:7\r\n"
    )


def test_a_multi_shard_response_reports_the_weakest_replica() -> None:
    sources = Provenance("node-1")
    assert multi_shard_headers(sources) == ""
    sources.add(ServedBy("node-2", "shard_002", "leader", 0, 9))
    assert multi_shard_headers(sources) == (
        "Themis-Node: node-2\r\nThemis-Role: leader\r\nThemis-Lag-Ms: 0\r\nThemis-Session: shard_002:9\r\n"
    )
    sources.add(ServedBy("node-3", "shard_001", "learner", 30, 5))
    sources.add(ServedBy("node-3", "shard_001", "follower", 10, 4))

    assert multi_shard_headers(sources) == (
        "Themis-Node: node-1\r\nThemis-Role: learner\r\nThemis-Lag-Ms: 30\r\n"
        "Themis-Session: shard_001:5,shard_002:9\r\n"
    )
    sources.add(ServedBy("node-3", "shard_003", "follower", None, 1))
    assert "Themis-Lag-Ms" not in multi_shard_headers(sources)
    assert "Themis-Lag-Ms" not in multi_shard_headers(sources, read=False)


def test_a_missing_entity_advances_the_session() -> None:
    error = ErrorWithHeaders(entity_not_found("urn"), read_headers(ServedBy("node-2", "shard_001", "leader", 0, 7)))

    answer = problem(error, instance="/", request_id="r")

    assert answer.status == 404
    assert "Themis-Session: shard_001:7\r\n" in answer.head
