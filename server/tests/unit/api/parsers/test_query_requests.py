from __future__ import annotations

import sys
from collections.abc import Callable, Iterator

import pytest

from themis_server.api.parsers.query_requests import QueryRequestParser
from themis_server.config import Query
from themis_server.coordinator.inline.statements import StatementCache
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError

OPTIONS = (
    b'{"full_count":true,"count":true,"stream":false,"max_runtime_ms":5,"memory_limit":2000000,"fail_on_warning":true,'
    b'"max_warning_count":3,"consistency":"bounded","max_lag_ms":7,"cache":false,"idle_ttl_s":9,"profile":true,'
    b'"optimizer":{"rules":["-all"]}}'
)
GOOD = [
    b'{"query":"RETURN 1"}',
    b' { "params" : {"a": [1, {"b": "\\u00e4"}]}, "query" : "RETURN @a" } ',
    b'{"query":"RETURN 1","namespace":"shop","batch_size":7}',
    b'{"query":"RETURN 1","namespace":"default","batch_size":1000,"options":{}}',
    b'{"query":"RETURN 1","query_id":"mine"}',
    b'{"query":"RETURN 1","options":%b}' % OPTIONS,
    b'{"query":"RETURN @a","params":{"a":18446744073709551615}}',
    b'{"query":"RETURN \'%b\'"}' % (b"x" * 5000),
    b'{"query":"RETURN 1","params":null}',
    b'{"query":"RETURN 1","options":null}',
]
BAD = [
    b"",
    b"{",
    b"[]",
    b"{}",
    b"[" * 3000,
    b'{"query":""}',
    b'{"query":"\xff"}',
    b'{"query":7}',
    b'{"query":"RETURN 1","what":1}',
    b'{"query":"RETURN 1","params":[1]}',
    b'{"query":"RETURN 1","params":{"a":18446744073709551616}}',
    b'{"query":"RETURN 1","params":{"a":"\xff"}}',
    b'{"query":"RETURN 1","params":{"a":1e999}}',
    b'{"query":"RETURN 1","params":{"a":%b1%b}}' % (b"[" * 2000, b"]" * 2000),
    b'{"query":"RETURN 1","namespace":""}',
    b'{"query":"RETURN 1","namespace":"a/b"}',
    b'{"query":"RETURN 1","batch_size":0}',
    b'{"query":"RETURN 1","options":{"cache":1}}',
    b'{"query":"%b"}' % (b"x" * 70_000),
]


@pytest.fixture(autouse=True)
def _calls_as_deep_as_in_a_server() -> Iterator[None]:
    """Other tests allow for more, as the processes do that run queries."""
    before = sys.getrecursionlimit()
    sys.setrecursionlimit(1000)
    yield
    sys.setrecursionlimit(before)


def _outcome(read: Callable[[], QueryRequest]) -> object:
    try:
        return read()
    except ThemisServerError as error:
        return error.code, error.detail, error.fields


@pytest.mark.parametrize("strict", [False, True])
def test_cached_and_uncached_parsing_agree(strict: bool) -> None:
    asking = QueryRequestParser(Query(), StatementCache(), strict_json=strict)
    for _ in range(3):
        for body in [*GOOD, *BAD]:
            for token in (None, "shard_001:5", "no token"):
                outcome = _outcome(lambda body=body, token=token: asking.parse(body, token))  # type: ignore[misc]
                assert outcome == _outcome(lambda body=body, token=token: asking.parse_uncached(body, token))  # type: ignore[misc]
                assert isinstance(outcome, QueryRequest) == (body in GOOD and token != "no token")


def test_one_text_with_alternating_options_gets_the_options_of_each_request() -> None:
    parser = QueryRequestParser(Query(), StatementCache(), strict_json=False)
    body = b'{"query":"RETURN 1","batch_size":%d,"options":{"count":%b}}'
    for rows_max, count in [(1, b"true"), (1, b"true"), (2, b"true"), (2, b"false"), (1, b"true")]:
        request = parser.parse(body % (rows_max, count), None)
        assert (request.rows_max, request.count) == (rows_max, count == b"true")


def test_each_request_has_its_own_values_and_session() -> None:
    asking = QueryRequestParser(Query(), StatementCache(), strict_json=False)
    body = '{"query":"RETURN @a","params":{"a":%d}}'
    for value, token, session in (
        (1, "shard_001:5", {"shard_001": 5}),
        (2, None, {}),
        (3, "shard_002:6", {"shard_002": 6}),
    ):
        asked = asking.parse((body % value).encode(), token)
        assert (asked.params, asked.consistency.session) == (b'{"a":%d}' % value, session)


def test_a_duplicate_member_is_rejected_with_strict_json() -> None:
    body = b'{"query":"RETURN 1","query":"RETURN 2"}'
    assert QueryRequestParser(Query(), StatementCache(), strict_json=False).parse(body, None).text == "RETURN 2"
    with pytest.raises(ThemisServerError, match="twice"):
        QueryRequestParser(Query(), StatementCache(), strict_json=True).parse(body, None)


def test_an_invalid_parameter_value_is_reported_with_its_location() -> None:
    with pytest.raises(ThemisServerError) as raised:
        QueryRequestParser(Query(), StatementCache(), strict_json=False).parse(
            b'{"query":"RETURN @a","params":{"a":"\xff"}}', None
        )
    assert (raised.value.code, raised.value.fields) == (ErrorCode.INVALID_JSON, {"position": 36})
