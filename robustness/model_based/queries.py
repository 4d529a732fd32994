"""Shapes of queries over documents. Each function builds a random query of one family."""

from __future__ import annotations

from collections.abc import Sequence
from random import Random
from typing import Any, Final

from robustness.model_based import data
from robustness.model_based.builder import Builder, Query
from robustness.model_based.data import ITEMS, LABELS, NOTES, Collection, Index
from robustness.model_based.model import clauses
from robustness.model_based.model.clauses import Clause, SortKey, where
from robustness.model_based.model.expressions import (
    Expression,
    array_of,
    attribute,
    both,
    call,
    compare,
    each_row,
    either,
    field,
    literal,
    member_of,
    negation,
    variable,
)
from robustness.model_based.model.values import AGGREGATES
from robustness.model_based.oracle import Rows

_BOUNDS: Final = ("<", "<=", ">", ">=")
_SELECTIVE: Final = ("n", "group")


def by_key(build: Builder) -> Query:
    """One document by its key, in the form that the node runs inline."""
    collection = build.collection
    found = where(compare(field("d", "_key"), "==", build.parameter(collection.any_key(build.values))))
    return build.select(
        [build.scan(), found], variable("d") if build.chance(0.5) else build.projection("d", collection)
    )


def by_keys(build: Builder) -> Query:
    """Several keys, some repeated, absent or not strings: by IN, by a join, or by DOCUMENT."""
    collection, database = build.collection, build.database
    count = build.values.choice((1, 3, 8, 40, 300))
    keys: list[Any] = [collection.any_key(build.values) for _ in range(count)]
    kind = build.shape.randrange(3)
    if kind == 0:
        ids = build.parameter([f"{collection.name}/{key}" for key in keys])
        document = call("DOCUMENT", variable("k"), function=database.by_id)
        result = document if build.chance(0.5) else attribute(document, build.shape.choice(collection.fields))
        return build.select([clauses.each("k", ids)], result)
    wanted = build.parameter([*keys, data.small(build.values)])
    if kind == 1:
        body = [build.scan(), where(member_of(field("d", "_key"), wanted))]
    else:
        each = variable("k")._replace(source=wanted.source)
        joined = clauses.join(database, "d", collection.name, [(field("d", "_key"), each)])
        body = [clauses.each("k", wanted), joined]
    return _finished(build, [*body, *build.filters("d", collection, 1)])


def by_primary_key(build: Builder) -> Query:
    """Rows of a table by the value that their key is made of, or by one that only looks like it."""

    def value(random: Random) -> Any:
        number = random.randrange(12)
        return random.choice((number, str(number), float(number), f"0{number}", [number], data.small(random)))

    if build.chance(0.5):
        found = compare(field("d", "id"), "==", build.constant(value))
    else:
        found = member_of(field("d", "id"), build.constant(lambda random: [value(random) for _ in range(8)]))
    return _finished(build, [build.scan(), where(found)])


def batch_get(build: Builder) -> Query:
    """Documents by `/batch/get`."""
    collection = build.collection
    keys = [collection.any_key(build.values) for _ in range(20)]
    return Query(
        "/batch/get",
        {"urns": [collection.urn(key) for key in keys]},
        lambda: Rows([[build.database.stored(collection.name, key) or "entity_not_found"] for key in keys]),
        lambda answer: [item["doc"] if "doc" in item else item["error"]["code"] for item in answer["items"]],
    )


def by_value(build: Builder) -> Query:
    """The few documents with one value of an indexed attribute, in the form that the node runs inline."""
    path = build.shape.choice(("group", "group", "mixed", "small", "price"))
    found = where(compare(field("d", path), "==", build.parameter(build.collection.value(build.values, path))))
    return build.select([build.scan(), found], variable("d") if build.chance(0.5) else field("d", "n"))


def by_index(build: Builder) -> Query:
    """Equal values for the first fields of an index, and a range for the next."""
    index = _any_index(build)
    body = [build.scan(), *_index_filters(build, index, build.shape.randint(0, len(index.fields)), ("==", "==", "IN"))]
    return _finished(build, [*body, *build.filters("d", build.collection, 1)])


def by_computed_index(build: Builder) -> Query:
    """A range, order or count of an expression or partial index, whose predicate the filters imply for some values."""
    collection, body = build.collection, [build.scan()]
    index = build.shape.choice([index for index in collection.indexes if index.is_computed])
    first = index.expression or field("d", index.fields[0])
    if index.where:
        path, comparison, value = index.where
        bound = build.constant(lambda random: random.choice((value, collection.value(random, path))))
        body.append(where(compare(field("d", path), build.shape.choice((comparison, comparison, "==", ">=")), bound)))
    if build.chance(0.3):
        return build.select(
            body, build.projection("d", collection), [SortKey(first, build.chance(0.5))], build.window()
        )
    operator = build.shape.choice(("==", "==", "<", ">="))
    body.append(where(compare(first, operator, build.comparand(collection, index.fields[0]))))
    if build.chance(0.3):
        return build.select([*body, clauses.collect({}, {}, count_into="c")], variable("c"))
    return _finished(build, body)


def by_either_index(build: Builder) -> Query:
    """A disjunction in which each operand fits an index or names a key."""
    paths = [_any_index(build).fields[0] for _ in range(2)]
    one, other = [build.comparison("d", build.collection, path, ("==", "==", "IN", "<")) for path in paths]
    if build.chance(0.3):
        other = compare(field("d", "_key"), "==", build.parameter(build.collection.any_key(build.values)))
    condition = either(one, other) if build.chance(0.5) else negation(both(negation(one), negation(other)))
    return _finished(build, [build.scan(), where(condition)])


def count_by_index(build: Builder) -> Query:
    """The number of documents in a range of an index."""
    index = _any_index(build)
    body = [build.scan(), *_index_filters(build, index, build.shape.randint(0, len(index.fields)), ("==", "IN"))]
    return build.select([*body, clauses.collect({}, {}, count_into="c")], variable("c"))


def covered(build: Builder) -> Query:
    """Only what the entries of an index hold."""
    index = build.shape.choice([index for index in _ordered(build.collection) if index.stored])
    body = [build.scan(), *_index_filters(build, index, build.shape.randint(0, 1), ("==", "IN"))]
    return build.select(body, array_of([field("d", path) for path in (*index.fields, *index.stored)]))


def top_by_index(build: Builder) -> Query:
    """The first rows in the order of an index."""
    collection = build.collection
    index = _scalar_index(build)
    equal = build.shape.randrange(len(index.fields)) if build.chance(0.5) else 0
    body = [build.scan(), *_index_filters(build, index, equal, ("==",), bounds_min=0)]
    descending = build.chance(0.5)
    order = [SortKey(field("d", path), descending) for path in index.fields[equal:]]
    if build.chance(0.3):  # only the first key is that of the index
        order = [order[0], *build.order("d", collection)[:1]]
    body += build.filters("d", collection, 1)
    return build.select(body, build.projection("d", collection), order, build.window())


def all_by_index(build: Builder) -> Query:
    """All rows in the order of an index."""
    index = _scalar_index(build)
    descending = build.chance(0.5)
    order = [SortKey(field("d", path), descending) for path in index.fields]
    return build.select([build.scan()], build.projection("d", build.collection), order)


def merged_ranges(build: Builder) -> Query:
    """The first rows of several ranges, of one index or of two, each key in either direction."""
    collection = build.collection
    if build.chance(0.3):
        paths: Sequence[str] = ("n",)
        condition = either(*[build.comparison("d", collection, path, ("==", "IN")) for path in ("text", "big")])
    else:
        first, *paths = _scalar_index(build).fields
        paths, condition = paths or (first,), build.comparison("d", collection, first, ("IN",))
    order = [SortKey(field("d", path), build.chance(0.5)) for path in paths]
    return build.select([build.scan(), where(condition)], build.projection("d", collection), order, build.window())


def limited_subquery(build: Builder) -> Query:
    """A subquery of which only the first row, an extreme or the existence matters, once or for each outer row."""
    index = _scalar_index(build)
    equal = build.shape.randrange(len(index.fields))
    if on := [(field("d", path), field("e", path)) for path in index.fields[:equal] if path in LABELS.fields]:
        outer = [clauses.scan(build.database, "e", LABELS.name)]
        inner = [clauses.join(build.database, "d", build.collection.name, on)]
    else:
        outer, inner = [], [build.scan(), *_index_filters(build, index, equal, ("==", "IN"), bounds_min=0)]
    inner += build.filters("d", build.collection, 1)
    value, function = field("d", index.fields[equal]), build.shape.choice(("FIRST", "LENGTH", "MIN", "MAX"))
    if function == "FIRST":
        result = call(function, clauses.subquery([*inner, clauses.sort([SortKey(value, build.chance(0.5))])], value))
    elif function == "LENGTH":
        length = call(function, clauses.subquery(inner, value))
        result = compare(length, build.shape.choice(("==", "!=", *_BOUNDS)), literal(build.shape.choice((0, 0, 1, 3))))
    else:
        result = call(function, clauses.subquery(inner, value), function=AGGREGATES[function])
    return build.select(outer, array_of([field("e", "n"), result]) if outer else result, is_exact=False)


def skip_scan(build: Builder) -> Query:
    """The distinct values of an index's first field, alone, with their counts, or with the extremes of the next."""
    index, kind = _scalar_index(build), build.shape.randrange(3)
    body = [build.scan(), *_index_filters(build, index, 0, (), bounds_min=0)]
    first, *others = [field("d", path) for path in index.fields]
    if kind == 0:
        return build.select_distinct(body, first)
    if kind == 1 and others:
        body.append(clauses.collect({"g": first}, {"t": (build.shape.choice(("MIN", "MAX")), others[0])}))
    else:
        body.append(clauses.collect({"g": first}, {}, count_into="t"))
    result, window = array_of([variable("g"), variable("t")]), build.window() if build.chance(0.5) else None
    return build.select(body, result, [SortKey(variable("g"))], window, is_exact=False, is_presorted=True)


def late_let(build: Builder) -> Query:
    """A subquery before a SORT and a LIMIT, which only the rows of the page need."""
    collection, path = build.collection, build.shape.choice(_SELECTIVE)
    partners = clauses.join(build.database, "e", LABELS.name, [(field("e", path), field("d", path))])
    keys = clauses.subquery([partners, clauses.sort([SortKey(field("e", "_key"))])], field("e", "_key"))
    body = [build.scan(), *build.filters("d", collection, 1), clauses.let("s", keys)]
    return build.select(body, array_of([field("d", "n"), variable("s")]), build.order("d", collection), build.window())


def scan(build: Builder) -> Query:
    """Any conditions, with any ending."""
    return _finished(build, [build.scan(), *build.filters("d", build.collection)])


def columns(build: Builder) -> Query:
    """A scan of a few attributes, as column files serve it."""
    collection = build.collection
    body = [build.scan(), where(build.condition("d", collection, 1))]
    if build.chance(0.5):
        return _grouped(build, body, [("d", collection)])
    result = array_of([field("d", "n"), build.operand("d", collection)])
    return build.select(body, result, build.order("d", collection)[:1], build.window())


def every_value(build: Builder) -> Query:
    """As many rows, groups or distinct values as the collection has documents."""
    kind = build.shape.randrange(3)
    if kind == 0:
        return build.select_distinct([build.scan()], field("d", "n"))
    if kind == 1:
        counted = clauses.collect({"g": field("d", "n")}, {}, count_into="c")
        return build.select([build.scan(), counted], array_of([variable("g"), variable("c")]))
    return build.select([build.scan()], field("d", "n"), [SortKey(field("d", "n"), descending=True)])


def count(build: Builder) -> Query:
    """The number of all documents."""
    return build.select([build.scan(), clauses.collect({}, {}, count_into="c")], variable("c"))


def grouping(build: Builder) -> Query:
    """COLLECT in all its forms."""
    return _grouped(build, [build.scan(), *build.filters("d", build.collection, 1)], [("d", build.collection)])


def running(build: Builder) -> Query:
    """Operations behind a SORT and a LIMIT: a second filter, and a WINDOW."""
    collection, window = build.collection, build.window()
    order = [SortKey(literal(1)), *build.order("d", collection), SortKey(field("d", "_key"))]
    body = [build.scan(), clauses.sort(order), clauses.limit(window.start, window.stop - window.start)]
    function, value = build.shape.choice(list(AGGREGATES)), build.operand("d", collection)
    body.append(clauses.window("w", function, value, build.shape.randrange(4), build.shape.randrange(3)))
    result = array_of([field("d", "n"), variable("w")])
    return build.select([*body, *build.filters("d", collection, 1)], result, order, is_exact=False, is_presorted=True)


def join(build: Builder) -> Query:
    """An equi-join of the collection with a small one, in either order, on attributes of any type."""
    sides = [("d", build.collection), ("e", LABELS)]
    (outer, first), (inner, second) = sides if build.chance(0.7) else reversed(sides)
    paths = build.shape.sample(build.collection.fields, build.shape.choice((1, 1, 2)))
    on = [(field(inner, path), field(outer, path)) for path in paths]
    # A document of a large collection gets a few partners at most.
    sparse = [build.few("e", LABELS, 3)] if build.collection.size > ITEMS.size else []
    body = [clauses.scan(build.database, outer, first.name), *build.filters(outer, first, 1)]
    body += sparse * (first is LABELS)
    body += [clauses.join(build.database, inner, second.name, on), *sparse * (second is LABELS)]
    body += build.filters(inner, second, 1)
    if sparse or build.chance(0.5):
        return _grouped(build, body, sides)
    return build.select(body, array_of([field("d", "n"), build.operand("e", LABELS)]))


def selective_join(build: Builder) -> Query:
    """A join on an indexed attribute of the first collection, in which only the second is selective."""
    path = build.shape.choice(("group", "price", "mixed"))
    body = [build.scan(), clauses.join(build.database, "e", LABELS.name, [(field("e", path), field("d", path))])]
    body += [build.few("e", LABELS, 2), *build.filters("d", build.collection, 1)]
    return build.select(body, array_of([field("d", "n"), field("e", "n")]))


def join_three(build: Builder) -> Query:
    """Two joins, on different attributes of both sides, or on what is computed of them."""
    collection, database = build.collection, build.database
    first = [(build.operand("e", collection), build.operand("d", LABELS))]
    second = [(field("f", build.shape.choice(_SELECTIVE)), field("e", build.shape.choice((*_SELECTIVE, "price"))))]
    body = [clauses.scan(database, "d", LABELS.name), clauses.join(database, "e", collection.name, first)]
    body += [clauses.join(database, "f", NOTES.name, second), *build.filters("e", collection, 1)]
    return _grouped(build, body, [("d", LABELS), ("e", collection), ("f", NOTES)])


def correlated(build: Builder) -> Query:
    """A subquery for each row."""
    collection = build.collection
    path = build.shape.choice(collection.fields)
    inner = [clauses.join(build.database, "e", collection.name, [(field("e", path), field("d", path))])]
    if build.chance(0.25):
        bounded = compare(field("e", path), build.shape.choice(_BOUNDS), field("d", path))
        inner = [build.scan("e"), where(bounded)]
    inner += build.filters("e", collection, 1)
    kind = build.shape.randrange(4)
    if kind == 0:
        value = call("LENGTH", clauses.subquery(inner, build.operand("e", collection), is_distinct=build.chance(0.5)))
    elif kind == 1:
        total = clauses.collect({}, {"t": _aggregate(build, "e", collection)})
        value = call("FIRST", clauses.subquery([*inner, total], variable("t")))
    elif kind == 2:
        value = call("LENGTH", clauses.subquery([*inner, clauses.limit(0, 2)], literal(1)))
    else:
        order = clauses.sort([*build.order("e", collection), SortKey(field("e", "_key"))])
        value = clauses.subquery([*inner, order, clauses.limit(build.shape.randrange(2), 3)], field("e", "_key"))
    body = [clauses.scan(build.database, "d", LABELS.name), clauses.let("s", value)]
    return build.select(body, array_of([field("d", "_key"), variable("s")]), is_exact=False)


def uncorrelated(build: Builder) -> Query:
    """A condition on the rows of a subquery that is the same for all rows."""
    path = build.shape.choice(build.collection.fields)
    inner = [clauses.scan(build.database, "e", LABELS.name), *build.filters("e", LABELS, 1)]
    values = clauses.subquery(inner, field("e", path))
    negated = build.chance(0.3)
    if build.chance(0.5):
        body = [build.scan(), where(member_of(field("d", path), values, negated=negated))]
    else:
        body = [clauses.let("s", values), build.scan(), where(member_of(field("d", path), variable("s")))]
    return _finished(build, body)


def unnesting(build: Builder) -> Query:
    """The members of arrays in documents."""
    members = clauses.each("t", field("d", build.shape.choice(("tags[*]", "parts[*].x"))))
    body = [build.scan(), members, *build.filters("d", build.collection, 1)]
    counted = clauses.collect({"g": variable("t")}, {}, count_into="c")
    return build.select([*body, counted], array_of([variable("g"), variable("c")]), is_exact=False)


def _ordered(collection: Collection) -> list[Index]:
    return [index for index in collection.indexes if index.type == "persistent" and not index.is_computed]


def _any_index(build: Builder) -> Index:
    return build.shape.choice(_ordered(build.collection))


def _scalar_index(build: Builder) -> Index:
    return build.shape.choice([index for index in _ordered(build.collection) if "[*]" not in "".join(index.fields)])


def _index_filters(
    build: Builder, index: Index, equal: int, operators: Sequence[str], bounds_min: int = 1
) -> list[Clause]:
    """Return conditions that fix the first `equal` fields of an index and bound the next."""
    conditions = [build.comparison("d", build.collection, path, operators) for path in index.fields[:equal]]
    for path in index.fields[equal : equal + 1]:
        bounds = range(build.shape.randint(bounds_min, 2))
        conditions += [build.comparison("d", build.collection, path, _BOUNDS) for _ in bounds]
    return [where(condition) for condition in conditions]


def _finished(build: Builder, body: Sequence[Clause]) -> Query:
    """End a query over `d` in any way."""
    collection, kind = build.collection, build.shape.randrange(8)
    if kind == 0:
        return _grouped(build, body, [("d", collection)])
    if kind == 1:
        return build.select_distinct(body, build.operand("d", collection))
    order = build.order("d", collection) if kind < 5 else []
    return build.select(body, build.projection("d", collection), order, build.window() if 2 < kind < 6 else None)


def _aggregate(build: Builder, name: str, collection: Collection) -> tuple[str, Expression]:
    function = build.shape.choice(list(AGGREGATES))
    if function in ("SUM", "AVG") and build.chance(0.8):
        return function, field(name, build.shape.choice(collection.numeric_fields))
    return function, build.operand(name, collection)


def _grouped(build: Builder, body: Sequence[Clause], sources: Sequence[tuple[str, Collection]]) -> Query:
    """End a query with a COLLECT over the variables of some collections."""
    kind = build.shape.randrange(6)
    group_count = build.shape.randint(1 if kind in (0, 1, 5) else 0, 2)
    groups = {f"g{at}": build.operand(*build.shape.choice(sources)) for at in range(group_count)}
    if kind == 0:
        collect = clauses.collect(groups, {}, into=("members", build.operand(*sources[0])))
        totals = [call("LENGTH", variable("members"))]
        if build.chance(0.4):
            totals.append(call("MAX", variable("members"), function=AGGREGATES["MAX"]))
    elif kind == 1:
        collect, totals = clauses.collect(groups, {}), []
    elif kind == 2:
        collect, totals = clauses.collect(groups, {}, count_into="c"), [variable("c")]
    elif kind == 5:
        collect = clauses.collect(groups, {}, into=("members", None))
        name, collection = build.shape.choice(sources)
        columns = [each_row("members", field(name, path)) for path in build.shape.sample(collection.fields, 2)]
        totals = [call("MAX", column, function=AGGREGATES["MAX"]) for column in columns[: build.shape.randint(1, 2)]]
    else:
        aggregates = {f"a{at}": _aggregate(build, *build.shape.choice(sources)) for at in range(kind - 2)}
        collect, totals = clauses.collect(groups, aggregates), [variable(name) for name in aggregates]
    result = array_of([*map(variable, groups), *totals])
    window = build.window() if groups and build.chance(0.3) else None
    if totals and build.chance(0.3):
        return build.select([*body, collect], result, [SortKey(totals[0], build.chance(0.5))], window, is_exact=False)
    order = [SortKey(variable(name)) for name in groups]
    return build.select([*body, collect], result, order, window, is_exact=False, is_presorted=True)
