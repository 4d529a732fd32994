from __future__ import annotations

import pytest

from server.tests.unit.query.parser.helpers import operations, parse_error, try_parse, value, without_offsets
from themis_server.query.errors import Number
from themis_server.query.parser import parse
from themis_server.query.tree import (
    Assign,
    Bind,
    BindCollection,
    Call,
    Collect,
    Current,
    Filter,
    For,
    Insert,
    Let,
    Limit,
    Literal,
    Name,
    Operation,
    Remove,
    Return,
    Sort,
    SortKey,
    Update,
    Upsert,
    Window,
)

A, B, USERS = (Name(name=name) for name in ("a", "b", "users"))
ONE, TWO = Literal(value=1), Literal(value=2)
OPTIONS = value("{x: 1}")
COUNT = Assign(variable="n", value=Call(name="COUNT", arguments=()))


@pytest.mark.parametrize(
    ("text", "operation"),
    [
        ("FOR a IN users", For(variable="a", source=USERS)),
        ("FOR a IN users OPTIONS {x: 1}", For(variable="a", source=USERS, options=OPTIONS)),
        ("FOR a IN users OPTIONS @o", For(variable="a", source=USERS, options=Bind(name="o"))),
        ("FOR a IN users SEARCH b OPTIONS {x: 1}", For(variable="a", source=USERS, search=B, options=OPTIONS)),
        ("FILTER a", Filter(condition=A)),
        ("LET a = 1", Let(variable="a", value=ONE)),
        ("SORT a, b DESC, 1 ASC", Sort(keys=(SortKey(value=A), SortKey(value=B, descending=True), SortKey(value=ONE)))),
        ("SORT a @way", Sort(keys=(SortKey(value=A, descending=Bind(name="way")),))),
        ("LIMIT 2", Limit(offset=None, count=TWO)),
        ("LIMIT 1, 2", Limit(offset=ONE, count=TWO)),
        ("COLLECT a = 1", Collect(groups=(Assign(variable="a", value=ONE),))),
        ("COLLECT WITH COUNT INTO n", Collect(counted="n")),
        (
            "COLLECT a = 1, b = 2 WITH COUNT INTO n OPTIONS {x: 1}",
            Collect(
                groups=(Assign(variable="a", value=ONE), Assign(variable="b", value=TWO)), counted="n", options=OPTIONS
            ),
        ),
        ("COLLECT AGGREGATE n = COUNT() INTO g", Collect(aggregates=(COUNT,), into="g")),
        ("COLLECT a = 1 INTO g = b", Collect(groups=(Assign(variable="a", value=ONE),), into="g", projection=B)),
        ("COLLECT a = 1 INTO g KEEP a, b", Collect(groups=(Assign(variable="a", value=ONE),), into="g", keep=(A, B))),
        ("WINDOW {x: 1} AGGREGATE n = COUNT()", Window(bounds=OPTIONS, aggregates=(COUNT,))),
        ("WINDOW a WITH {x: 1} AGGREGATE n = COUNT()", Window(of=A, bounds=OPTIONS, aggregates=(COUNT,))),
        ("INSERT a INTO users", Insert(document=A, collection=USERS)),
        ("INSERT a IN @@c OPTIONS {x: 1}", Insert(document=A, collection=BindCollection(name="c"), options=OPTIONS)),
        ("UPDATE a IN users", Update(key=None, document=A, collection=USERS)),
        ("UPDATE a WITH b IN users", Update(key=A, document=B, collection=USERS)),
        ("REPLACE a WITH b INTO users", Update(key=A, document=B, collection=USERS, replaces=True)),
        ("REMOVE a IN users", Remove(key=A, collection=USERS)),
        (
            "UPSERT a INSERT b UPDATE 1 IN users",
            Upsert(example=A, where=None, insert=B, update=ONE, collection=USERS),
        ),
        (
            "UPSERT FILTER CURRENT INSERT b REPLACE 1 IN users OPTIONS {x: 1}",
            Upsert(
                example=None, where=Current(), insert=B, update=ONE, collection=USERS, replaces=True, options=OPTIONS
            ),
        ),
        (
            "UPSERT FILTER $CURRENT INSERT b UPDATE 1 IN users",
            Upsert(example=None, where=Current(), insert=B, update=ONE, collection=USERS),
        ),
    ],
)
def test_an_operation_is_read_with_all_its_clauses(text: str, operation: Operation) -> None:
    assert operations(f"{text} RETURN 1") == (operation, Return(value=ONE))


def test_one_let_may_name_several_values() -> None:
    assert operations("LET a = 1, b = 2 RETURN 1") == operations("LET a = 1 LET b = 2 RETURN 1")


def test_in_names_the_collection_of_a_change_unless_it_stands_in_brackets() -> None:
    assert operations("INSERT {a: a IN b} IN users") == (Insert(document=value("{a: a IN b}"), collection=USERS),)
    assert operations("REMOVE (a IN b) IN users") == (Remove(key=value("a IN b"), collection=USERS),)
    assert operations("UPDATE a ? (a IN b) : b IN users") == (
        Update(key=None, document=value("a ? (a IN b) : b"), collection=USERS),
    )


def test_with_names_collections_at_the_head_of_a_query() -> None:
    query = without_offsets(parse("WITH users, @@c RETURN 1"))

    assert query.collections == (USERS, BindCollection(name="c"))
    assert parse_error("LET a = 1 WITH users RETURN 1").at == 10
    assert parse_error("RETURN (WITH users RETURN 1)").at == 8


def test_a_value_parameter_cannot_name_a_collection() -> None:
    assert parse_error("WITH @c RETURN 1").number == Number.BIND_PARAMETER_TYPE


@pytest.mark.parametrize(
    "text",
    [
        "RETURN 1",
        "INSERT a INTO b",
        "FOR x IN y REMOVE x IN y",
        "REMOVE a IN b LET x = OLD RETURN x",
        "RETURN (REMOVE a IN b)",
    ],
)
def test_a_query_ends_with_return_or_with_a_change(text: str) -> None:
    assert try_parse(text) is not None


@pytest.mark.parametrize(
    ("text", "at"),
    [
        ("LET a = 1", 9),
        ("FOR x IN y FILTER x  ", 19),
        ("REMOVE a IN b LET x = OLD", 25),
        ("RETURN (FOR x IN y)", 18),
        ("RETURN 1 RETURN 2", 9),
        ("RETURN 1 LIMIT 2", 9),
        ("RETURN FIRST(RETURN 1 LIMIT 2)", 22),
        ("RETURN 1; RETURN 2", 8),
    ],
)
def test_a_query_that_ends_otherwise_is_rejected(text: str, at: int) -> None:
    error = parse_error(text)

    assert (error.number, error.at) == (Number.PARSE, at)


def test_distinct_needs_a_loop_unless_in_a_subquery() -> None:
    assert operations("FOR a IN b RETURN DISTINCT a")[-1] == Return(value=A, distinct=True)
    assert parse_error("LET a = 1 RETURN DISTINCT a").at == 10
    assert try_parse("RETURN (RETURN DISTINCT 1)") is not None


@pytest.mark.parametrize(
    "text",
    [
        "COLLECT INTO g",
        "COLLECT a = 1 INTO g = b KEEP a",
        "COLLECT a = 1 WITH COUNT INTO n INTO g",
        "COLLECT a = 1 AGGREGATE n = COUNT() WITH COUNT INTO n",
        "COLLECT a = 1 KEEP a",
        "LIMIT 1, 2, 3",
        "SORT a UP",
        "FOR a, b IN users",
        "FOR a IN users OPTIONS 1",
        "UPSERT a INSERT b IN users",
        "INSERT a INTO 'users'",
    ],
)
def test_clauses_that_do_not_go_together_are_rejected(text: str) -> None:
    assert parse_error(f"{text} RETURN 1").number == Number.PARSE
