"""Times compare, sort and group as Python's `datetime` does, in any spelling and through every access path."""

from __future__ import annotations

import operator
from collections import Counter
from datetime import UTC, datetime, timedelta, timezone
from pathlib import Path
from random import Random
from typing import Any

import pytest

from server.tests.unit.query.helpers import ClusterStore, rows, run_query, tight_space
from server.tests.unit.query.memory_store import MemoryStore
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server.query.errors import QueryError
from themis_server.query.filters.aql import BindParameters, filter_clauses
from themis_server.query.filters.matcher import Matcher
from themis_server.query.filters.parser import parse
from themis_server.schema.keys import key_of_text, row_key
from themis_server.storage.time_keys import is_time, time_key, time_text

EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
MARCH = datetime(2026, 3, 1, tzinfo=UTC)
MILLISECOND = timedelta(milliseconds=1)
_STEPS = [timedelta(microseconds=n) for n in (0, 1, 500, 1000, 1001, 500_000, 10**6)]
_STARTS = [MARCH + timedelta(hours=hours) for hours in (-24, -1, 0, 12, 24)]
MOMENTS = [start + step for start in _STARTS for step in _STEPS]
BOUNDS = [MARCH, MARCH + _STEPS[2], MARCH + MILLISECOND, MARCH + timedelta(hours=12)]
OPERATORS = {
    "<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge, "==": operator.eq, "!=": operator.ne,
}  # fmt: skip
PATHS = ["scan", "columns", "index", "legacy index", "cluster", "sharded"]


def spellings(moment: datetime) -> list[str]:
    local = moment.astimezone(UTC).replace(tzinfo=None)
    zones = [timezone(timedelta(minutes=minutes)) for minutes in (0, 14 * 60, -210, -12 * 60)]
    found = [moment.astimezone(zone).isoformat() for zone in zones]
    found += [local.isoformat(), str(local), f"{local.isoformat(timespec='microseconds')}000Z", f"{local}+00"]
    if not moment.microsecond % 1000:
        found += [local.isoformat(timespec="milliseconds") + zone for zone in ("", "Z")]
    return found + [local.date().isoformat()] * (local.time() == datetime.min.time())


def moment_of(value: str | int) -> datetime:
    if isinstance(value, int):
        return EPOCH + value * MILLISECOND
    parsed = datetime.fromisoformat(value)
    return parsed if parsed.tzinfo else parsed.replace(tzinfo=UTC)


def events(*, with_numbers: bool = False) -> list[dict[str, Any]]:
    times: list[Any] = [text for moment in MOMENTS for text in spellings(moment)]
    times += [(one - EPOCH) // MILLISECOND for one in MOMENTS if with_numbers and not one.microsecond % 1000]
    Random(1).shuffle(times)
    return [{"_key": f"k{n}", "n": n, "kind": n % 2, "at": at} for n, at in enumerate(times)]


class Events:
    """Some documents behind one access path."""

    def __init__(self, path: str, documents: list[dict[str, Any]]) -> None:
        store: Any = {"cluster": lambda: ClusterStore(3), "sharded": ShardedStore}.get(path, MemoryStore)()
        store.create("events", documents)
        store.create("days", [{"_key": f"d{n}", "day": f"2026-03-0{n}"} for n in (1, 2)])
        store.has_columns = path == "columns"
        if path in ("index", "legacy index", "sharded"):
            for fields in (["at"], ["kind", "at"], ["at", "kind"]):
                store.index("events", *fields, is_legacy=path == "legacy index")
        self.documents = documents
        self._store, self._options = (store.build(), {"scatters": True}) if path == "sharded" else (store, {})

    def ask(self, text: str, **params: Any) -> list[Any]:
        output = run_query(text, self._store, params, **self._options)
        assert not output.warnings
        return output.rows

    def check(self, condition: str, holds: Any, **params: Any) -> None:
        """Check the rows, their count and the first in order."""
        wanted = [one for one in self.documents if holds(moment_of(one["at"]))]
        start = f"FOR e IN events FILTER {condition}"
        assert sorted(self.ask(f"{start} RETURN e.n", **params)) == [one["n"] for one in wanted], (condition, params)
        assert self.ask(f"{start} COLLECT WITH COUNT INTO n RETURN n", **params) == [len(wanted)], (condition, params)
        odd = sorted([one for one in wanted if one["kind"]], key=_order)
        first = self.ask(f"{start} && e.kind == 1 SORT e.at, e.n LIMIT 1, 9 RETURN e", **params)
        assert [one["n"] for one in first] == [one["n"] for one in odd[1:10]], (condition, params)


def _order(event: dict[str, Any]) -> tuple[Any, ...]:
    return isinstance(event["at"], str), moment_of(event["at"]), event["n"]


@pytest.fixture(scope="module", params=PATHS)
def texts(request: pytest.FixtureRequest) -> Events:
    return Events(request.param, events())


@pytest.fixture(scope="module", params=PATHS)
def mixed(request: pytest.FixtureRequest) -> Events:
    return Events(request.param, events(with_numbers=True))


def test_keys_are_ordered_as_their_times() -> None:
    random = Random(2)
    moments = [EPOCH + timedelta(days=random.randrange(-719_000, 2_932_000)) for _ in range(150)]
    moments += [one + timedelta(microseconds=random.randrange(10 ** random.randrange(12))) for one in moments]
    keys = []
    for moment in sorted(set(moments)):
        (key,) = {time_key(text) for text in spellings(moment)}
        assert time_key(key) == key
        assert moment_of(time_text((moment - EPOCH) // MILLISECOND)) == moment - timedelta(
            0, 0, moment.microsecond % 1000
        )
        keys.append(key)
    assert keys == sorted(set(keys))


def test_keys_are_a_stored_format() -> None:
    assert time_key("2026-03-01T21:00+09:00") == time_key("2026-03-01T12") == "2026-03-01T12:00:00.000Z"
    assert time_key("2026-03-01T12:00:00.000500000Z") == "2026-03-01T12:00:00.000Z\x015"
    assert time_key("2024-02-29 22:30:00-0130") == "2024-03-01"


@pytest.mark.parametrize(
    "text",
    [
        *("2026", "2026-03", "2026-02-29T10:00", "2026-03-01T24:00", "2026-03-01T10:00:60Z", "2026-03-01 12"),
        *("2026-03-01T", "2026-03-01T10:00:00.", "2026-03-01T10:00Z ", "2026-03-01T10:00+1", "2026-3-1T10:00:00"),
        *("9999-12-31T23:00-02:00", "0000-01-01T00:00+01:00", "2026-03-01T10:00:00é", "2026-03-01T10:\ud800"),
    ],
)
def test_other_strings_are_their_own_keys(text: str) -> None:
    assert (is_time(text), time_key(text)) == (False, text)


@pytest.mark.medium
@pytest.mark.parametrize("sign", OPERATORS)
def test_comparisons_follow_time(texts: Events, sign: str) -> None:
    random = Random(sign)
    for bound in BOUNDS:
        for operand in ("@t", "CONCAT(@t, '')", f"'{random.choice(spellings(bound))}'"):
            params = {"t": random.choice(spellings(bound))} if "@" in operand else {}
            texts.check(f"e.at {sign} {operand}", lambda at, bound=bound: OPERATORS[sign](at, bound), **params)


@pytest.mark.medium
@pytest.mark.parametrize("sign", OPERATORS)
def test_strings_and_numbers_compare_with_date_functions(mixed: Events, sign: str) -> None:
    noon = MARCH + timedelta(hours=12)
    for condition, bound in {
        f"e.at {sign} DATE_TRUNC(@t, 'month')": MARCH,
        f"e.at {sign} DATE_TIMESTAMP(@t)": noon,
        f"e.at {sign} DATE_NOW() - DATE_NOW() + DATE_TIMESTAMP(@t) + 0.5": noon + MILLISECOND / 2,
        f"e.at {sign} DATE_ISO8601(@t) - 43200000": MARCH,
        f"e.at {sign} MAX([DATE_ISO8601(0), DATE_ADD(@t, 1, 'f')])": noon + MILLISECOND,
        f"e.at + 43200000 {sign} DATE_TIMESTAMP(@t)": MARCH,
    }.items():
        mixed.check(condition, lambda at, bound=bound: OPERATORS[sign](at, bound), t=noon.isoformat())


@pytest.mark.medium
def test_lists_follow_time(texts: Events) -> None:
    days = [MARCH, MARCH + timedelta(days=1)]
    many = [spellings(one)[1] for one in MOMENTS[::2]]
    texts.check("e.at IN ['2026-03-01', '2026-03-02T01:00+01:00']", days.__contains__)
    texts.check("e.at NOT IN @t", lambda at: at not in MOMENTS[::2], t=many)
    texts.check("[e.at] ANY == @t && POSITION([@t], e.at)", MARCH.__eq__, t="2026-03-01")
    texts.check("[e.at, 1] > [@t, 0]", MARCH.__le__, t="2026-03-01T00:00Z")


@pytest.mark.medium
def test_lists_and_ranges_of_date_functions_follow_time(mixed: Events) -> None:
    days, day = [MARCH, MARCH + timedelta(days=1)], "DATE_TIMESTAMP('2026-03-01')"
    mixed.check(f"e.at IN [{day}, DATE_ADD({day}, 1, 'day')]", days.__contains__)
    mixed.check(f"IN_RANGE(e.at, {day}, '2026-03-02', false, true)", lambda at: days[0] < at <= days[1])


@pytest.mark.medium
def test_sorts_groups_and_joins_follow_time(texts: Events) -> None:
    counts = Counter([moment_of(one["at"]) for one in texts.documents])
    ascending = [one["n"] for one in sorted(texts.documents, key=_order)]

    def moments(text: str) -> list[datetime]:
        return list(map(moment_of, texts.ask(text)))

    assert texts.ask("FOR e IN events SORT e.at, e.n RETURN e.n") == ascending
    assert texts.ask("FOR e IN events SORT e.at DESC, e.n DESC LIMIT 25 RETURN e.n") == ascending[:-26:-1]
    assert texts.ask("FOR e IN events SORT e.at, e.n LIMIT 40, 3 RETURN e.n") == ascending[40:43]
    assert list(map(moment_of, texts.ask("FOR e IN events SORT e.at RETURN e.at"))) == sorted(counts.elements())
    groups = texts.ask("FOR e IN events COLLECT at = e.at WITH COUNT INTO n RETURN [at, n]")
    assert [(moment_of(at), n) for at, n in groups] == sorted(counts.items())
    assert sorted(moments("FOR e IN events RETURN DISTINCT e.at")) == MOMENTS
    assert moments("FOR at IN SORTED_UNIQUE(FOR e IN events RETURN e.at) RETURN at") == MOMENTS
    assert texts.ask("FOR e IN events COLLECT AGGREGATE n = COUNT_DISTINCT(e.at) RETURN n") == [len(MOMENTS)]
    for start in (
        "FOR e IN events COLLECT AGGREGATE a = MIN(e.at), b = MAX(e.at)",
        "LET ats = (FOR e IN events RETURN e.at) LET a = MIN(ats), b = MAX(ats)",
    ):
        assert moments(f"{start} FOR at IN [a, b] RETURN at") == [MOMENTS[0], MOMENTS[-1]]
    at_midnight = counts[MARCH] + counts[MARCH + timedelta(days=1)]
    for day in ("d.day", "DATE_TIMESTAMP(d.day)"):
        for loops in ("FOR d IN days FOR e IN events", "FOR e IN events FOR d IN days"):
            assert len(texts.ask(f"{loops} FILTER e.at == {day} RETURN e.n")) == at_midnight


@pytest.mark.parametrize("prefix", ["2026-03", "2026-02-28", "2026-03-01T14", "2026-03-01 ", "2026-03-01T00:00:00.000"])
def test_a_prefix_is_one_of_the_text(texts: Events, prefix: str) -> None:
    wanted = [one["n"] for one in texts.documents if one["at"].startswith(prefix)]
    for condition in ("STARTS_WITH(e.at, @p)", "e.at LIKE CONCAT(@p, '%')"):
        assert sorted(texts.ask(f"FOR e IN events FILTER {condition} RETURN e.n", p=prefix)) == wanted


@pytest.mark.parametrize("sign", ["$lt", "$lte", "$gt", "$gte", "$eq", "$ne"])
def test_filters_follow_time(sign: str) -> None:
    indexed, holds = Events("index", events()), getattr(operator, sign[1:].replace("te", "e"))
    for bound in BOUNDS:
        conditions, params = parse({"at": {sign: spellings(bound)[2]}}), BindParameters({})
        wanted = [one["n"] for one in indexed.documents if holds(moment_of(one["at"]), bound)]
        text = f"FOR d IN events {filter_clauses(conditions, params)} RETURN d.n"
        assert sorted(indexed.ask(text, **params.values)) == wanted
        assert [one["n"] for one in filter(Matcher(conditions).matches, indexed.documents)] == wanted


@pytest.mark.parametrize(
    "rest",
    [
        "SORT e.at DESC, e.n RETURN e.at",
        "COLLECT at = e.at, k = [e.at] WITH COUNT INTO n RETURN [at, n]",
        "RETURN DISTINCT e.at",
        "FOR f IN events FILTER f.at == e.at COLLECT WITH COUNT INTO n RETURN n",
    ],
)
def test_spilled_times_keep_their_order_and_spelling(rest: str, tmp_path: Path) -> None:
    store, space = MemoryStore(), tight_space(tmp_path)
    store.create("events", events())

    assert run_query(f"FOR e IN events {rest}", store, spill=space).rows == rows(f"FOR e IN events {rest}", store)
    assert space.written_bytes


@pytest.mark.parametrize(
    "condition",
    [
        *("e.at > DATE_TIMESTAMP(@t)", "e.at == DATE_ADD(@t, 1, 'second')"),
        *("e.ats ANY > DATE_TIMESTAMP(@t)", "DATE_TIMESTAMP(@t) IN e.ats"),
    ],
)
def test_a_comparison_with_a_date_function_reads_only_its_matches(condition: str) -> None:
    store = MemoryStore()
    store.create("events", [one | {"ats": [one["at"]]} for one in events(with_numbers=True)])
    store.index("events", "at")
    store.index("events", "ats[*]")

    found = run_query(f"FOR e IN events FILTER {condition} RETURN e", store, {"t": "2026-03-02T00:00:00.000Z"})

    assert 0 < len(found.rows) == found.execution.stats.documents_read


@pytest.mark.parametrize(
    "condition", ["d.day == @t", "d.day IN [@t, 'x']", "d.day == 'x' || d.day == DATE_TRUNC(@t, 'd')"]
)
@pytest.mark.parametrize("stored", ["2026-03-01", "2026-03-01T00:00:00.000Z", "2026-03-01T00:00:00"])
def test_a_primary_key_is_found_in_its_usual_spellings(stored: str, condition: str) -> None:
    store = MemoryStore()
    store.create("days", [{"_key": key_of_text(stored).name or key_of_text(stored).uuid, "day": stored}])
    store.row_keys["days"] = ("day",)

    found = run_query(f"FOR d IN days FILTER {condition} RETURN d.day", store, {"t": "2026-03-01T09:00+09:00"})

    assert found.rows == [stored]


def test_a_number_is_added_to_a_time_and_appended_to_other_text() -> None:
    for text in ("2026-03-0", "2026-02-28T23:59:59.999Z", "2026-03-0"):
        for operand, params in (("@t", {"t": text}), (f"'{text}'", {})):
            assert rows(f"RETURN {operand} + 1 == DATE_ISO8601(2026, 3, 1)", **params) == [True]


def test_values_that_are_no_times_keep_their_place() -> None:
    values = [None, True, -1e300, "", 9e15, "never", [], {}]

    assert rows("FOR x IN @values RETURN x > DATE_NOW()", values=values) == [False] * 4 + [True] * 4
    assert rows('LET now = DATE_NOW() RETURN "" + now == TO_STRING(now)') == [True]
    with pytest.raises(QueryError, match="TO_NUMBER"):
        rows('FOR x IN ["1900000000000"] RETURN x < DATE_NOW()')


@pytest.mark.parametrize("has_index", [False, True])
@pytest.mark.parametrize("key", [("at",), ("site", "at")])
def test_a_lookup_by_primary_key_finds_every_spelling_of_a_time(key, has_index):
    store = MemoryStore()
    store.create("log")
    store.row_keys["log"] = key
    spellings = ["2026-03-01T09:00+09:00", "2026-03-01", "2026-02-28T23:00:00.0-01:00", "2026-03-02T09:00+09:00"]
    documents = [{"site": "a", "at": at, "n": n} for n, at in enumerate(spellings)]
    store.create("log", [{"_key": row_key(one, key).name or row_key(one, key).uuid, **one} for one in documents])
    if has_index:
        store.index("log", *key)
    wanted = "FOR d IN log FILTER d.site == 'a' && d.at == {} SORT d.n RETURN d.n"

    for value in ("@t", "'2026-03-01T01:00+01:00'"):
        found = run_query(wanted.format(value), store, {"t": "2026-03-01T00:00:00Z"} if value == "@t" else {})
        assert (found.rows, found.execution.stats.documents_scanned) == ([0, 1, 2], 0 if has_index else 4)
    joined = rows(f"FOR i IN 1..99 LET t = i % 2 ? '2026-03-02' : 'x' RETURN ({wanted.format('t')})", store)
    assert joined == [[3] if i % 2 else [] for i in range(1, 100)]
    assert rows("FOR d IN log FILTER d.site == 'a' && d.at IN ['2026-03-02', 'x'] RETURN d.n", store) == [3]
    assert rows("UPSERT {site: 'a', at: '2026-03-02'} INSERT {} UPDATE {} IN log RETURN OLD.n", store) == [3]
