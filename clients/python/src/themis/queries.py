"""Queries, as flows: asking, fetching the rows that follow, closing, explaining.

A query that only reads may be asked again when its answer was lost. One that may write is never sent again once it may
have arrived: which part of it was carried out, nobody could tell.
"""

from __future__ import annotations

import re
from collections import deque
from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final, TypeVar

import msgspec

from themis._generated.models import QueryExtra, QueryNext, QueryOptions, QueryResult, QueryStopped
from themis.calls import ask, decoded, key_header, target_of, timeout_of
from themis.core import OPERATION, Call, Core, perform
from themis.errors import ConfigurationError, QueryError
from themis.flow import Flow
from themis.json_codec import encode_document
from themis.query_result import Plan, Rows
from themis.session import HEADER, HEADER_BYTES_MAX

__all__ = ["RowReader", "explain", "merged", "query", "reader_of_all"]

# A word begins where no letter stands before it: `1INSERT` has one, too. Wherever it stands, be it in a comment.
_WRITES: Final = re.compile(r"(?<![a-z_])(?:insert|update|replace|remove|upsert)(?![a-z0-9_])", re.IGNORECASE)
ROWS_MAX: Final = 100_000
"""How many rows an answer has at most."""
_ASK: Final = OPERATION["queryAql"]
# What becomes of a query that only reads: nothing was written.
_ASK_READING: Final = replace(_ASK, idempotent=True)
_NEXT: Final = OPERATION["queryNext"]
_EXPLAIN: Final = OPERATION["queryExplain"]

_T = TypeVar("_T")


def may_write(text: str) -> bool:
    """Whether a query has one of the words that change data."""
    return _WRITES.search(text) is not None


def merged(mapping: Mapping[str, Any] | None, named: Mapping[str, Any]) -> dict[str, Any]:
    """Parameters given as a mapping and as keywords; raises ConfigurationError for what was given twice."""
    given = dict(mapping or {})
    if twice := sorted(given.keys() & named.keys()):
        raise ConfigurationError(f"the parameter {twice[0]} is given twice")
    return given | dict(named)


def query(core: Core, text: str, params: Mapping[str, Any]) -> Flow[Rows]:
    """All rows of a query; the client's timeout is that of them all."""
    reader, began = reader_of_all(core, text, params), core.clock()
    rows: list[Any] = []
    while True:
        extra = yield from reader.fetch(began)
        rows += reader.rows
        reader.rows.clear()
        if reader.is_read:
            return Rows(rows, extra)


def reader_of_all(core: Core, text: str, params: Mapping[str, Any]) -> RowReader:
    """The rows of a query for somebody who wants them all."""
    if core.options.query.batch_size is None:
        # Nobody waits for the first ones: the fewer answers, the sooner. The server limits the bytes of each.
        core = core.with_options(query=msgspec.structs.replace(core.options.query, batch_size=ROWS_MAX))
    return RowReader(core, text, params)


def explain(core: Core, text: str, params: Mapping[str, Any]) -> Flow[Plan]:
    """How a query would be carried out."""
    body, headers = _request(core, text, params)
    call = Call(_EXPLAIN, _EXPLAIN.path, timeout_of(core, None), headers, body, is_work=True)
    return _answer(text, core, call, Plan)


class RowReader:
    """The rows of a query, an answer at a time.

    Attributes:
        rows: Those that were fetched, and that nobody has taken yet.
        is_read: Whether there are no others to fetch.
    """

    def __init__(self, core: Core, text: str, params: Mapping[str, Any]) -> None:
        self.rows: deque[Any] = deque()
        self.is_read = False
        self._core = core
        self._text = text
        self._params = params
        self._cursor: str | None = None
        self._before = 0
        self._fetched = 0

    @property
    def is_open(self) -> bool:
        """Whether a server keeps rows for it."""
        return self._cursor is not None

    def fetch(self, began: float | None = None) -> Flow[QueryExtra]:
        """Ask the query, or fetch the rows that follow those fetched last; returns what was said beside them."""
        # By how many rows are here: when the answer is lost, the same ones come again.
        answer = yield from self._first(began) if self._cursor is None else self._next(self._fetched, began)
        self._before, self._fetched = self._fetched, self._fetched + len(answer.results)
        self.rows.extend(answer.results)
        self._cursor = answer.cursor
        self.is_read = answer.cursor is None
        return answer.extra

    def renew(self) -> Flow[None]:
        """Keep the query from ending while nobody fetches: ask for the rows fetched last once more."""
        if self._cursor is not None:
            yield from self._next(self._before, None)

    def close(self) -> Flow[None]:
        """End the query, and forget the rows that are here."""
        self.is_read = True
        self.rows.clear()
        yield from self.release()

    def release(self) -> Flow[None]:
        """Let the server forget the query, if it still keeps it."""
        cursor, self._cursor = self._cursor, None
        if cursor is not None:
            yield from ask(self._core, "queryClose", QueryStopped, None, path={"cursor": cursor})

    def _first(self, began: float | None) -> Flow[QueryResult]:
        core, writes = self._core, may_write(self._text)
        body, headers = _request(core, self._text, self._params)
        # Not sent again even so: a node of release 0.3 ignores the key.
        headers |= key_header(core, core.options.query_idempotency_key or False)
        call = Call(
            _ASK if writes else _ASK_READING,
            _ASK.path,
            timeout_of(core, None),
            headers,
            body,
            repeatable=not writes,
            began=began,
            once=writes,
            is_work=True,
        )
        return _answer(self._text, core, call, QueryResult)

    def _next(self, after: int, began: float | None) -> Flow[QueryResult]:
        target = target_of("queryNext", {"cursor": self._cursor}, {})
        body = msgspec.json.encode(QueryNext(after=after))
        call = Call(_NEXT, target, timeout_of(self._core, None), _headers(), body, began=began, is_work=True)
        return _answer(self._text, self._core, call, QueryResult)


def _answer(text: str, core: Core, call: Call, kind: type[_T]) -> Flow[_T]:
    """The answer to a call about a query; errors know the text that they are about."""
    try:
        answer = yield from perform(core, call)
    except QueryError as error:
        error.query = text
        raise
    return decoded(answer, kind)


def _headers() -> dict[str, str]:
    return {"Content-Type": "application/json"}


def _request(core: Core, text: str, params: Mapping[str, Any]) -> tuple[bytes, dict[str, str]]:
    """The body of a request about a query, and its headers."""
    read, asked, headers = core.options.read, core.options.query, _headers()
    consistency, max_lag_ms = read.consistency, read.max_lag_ms
    if read.any_replica and core.session is not None:
        seen = core.session.token()
        if len(seen) > HEADER_BYTES_MAX:
            # A session is never cut: a strong read sees everything.
            consistency, max_lag_ms = "strong", None
        elif seen:
            headers[HEADER] = seen
    options = msgspec.structs.replace(asked.options or QueryOptions(), consistency=consistency, max_lag_ms=max_lag_ms)
    request = msgspec.structs.replace(asked, query=text, namespace=core.options.namespace, options=options)
    encoded = msgspec.json.encode(request)
    # Encoded by itself, for it holds what a document may hold.
    return b'%b,"params":%b}' % (
        encoded[:-1],
        encode_document(params, "a parameter", formats=core.options.formats),
    ), headers
