"""Generates equivalent spellings of everyday queries, and the data on which they are selective."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator
from random import Random
from typing import Any, NamedTuple

from themis_server.indexes.secondary.entries import expression_field
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.query.indexing.expressions import inputs_of

AWKWARD = (
    *(None, False, True, 0, 1, 1.0, -1, 1.5, 12, 1e30, 2**53, 2**53 + 1),
    *("", "1", "12", "-", "a", "A", "ab", "a%", "a\\", "a\0", "b", "k", "\u212a", "t", "[", "\U0010ffff", "a" * 1030),
    *("things/k1", "k1", [], [None], [1], [1, "a"], ["a", "b"], [[1]], {}, {"sku": 1}, [{"sku": 1}, {"sku": "a"}]),
)
COUNT = 400
_FIELDS = (
    *(("n",), ("name",), ("state",), ("flag",), ("at.city",), ("time",), ("owner",), ("_key",)),
    *(("tags[*]",), ("items[*].sku",), ("half", "rank"), ("third", "_key")),
)
INDEXES = [
    IndexRecord(
        number,
        f"i{number}",
        "persistent",
        fields,
        False,
        0,
        where=where,
        inputs=inputs_of(fields, where),
        is_legacy=False,
    )
    for number, (fields, where) in enumerate(
        [
            *[(one, "") for one in _FIELDS],
            ((expression_field("LOWER(mail)"),), ""),
            (("code",), "flag == null"),
        ],
        1,
    )
]
OWNERS = [{"_key": f"o{n}", "n": n} for n in range(100)]

_MIRRORED = {"==": "==", "!=": "!=", "<": ">", "<=": ">=", ">": "<", ">=": "<="}
_NEGATED = {"==": "!=", "!=": "==", "<": ">=", "<=": ">", ">": "<=", ">=": "<"}


def things() -> list[dict[str, Any]]:
    """Return documents in which each attribute is sometimes missing, null or of another type."""
    random = Random(1)
    found: list[dict[str, Any]] = [
        {
            **{"n": n, "name": f"s{n:03}", "state": "done" if n % 80 else "open", "flag": None if n % 90 else True},
            **{"at": {"city": n % 100}, "time": n if n % 70 else 10**15, "owner": f"o{n % 100}"},
            **{"tags": ["all", f"t{n % 100}"], "items": [{"sku": n}, {"sku": -n}]},
            **{"half": n % 2, "rank": n, "third": n % 3, "mail": f"M{n}", "code": n % 100},
        }
        for n in range(COUNT)
    ]
    for name in list(found[0]):
        missing, *others = random.sample(found, 8)
        del missing[name]
        for document, value in zip(others, (None, False, 125, "12x", "", [7], {"a": 1}), strict=True):
            document[name] = value
    return [{"_key": f"k{n:03}", **document} for n, document in enumerate(found)]


class Speller:
    """Writes one query about the documents `d` of `things`. Without `random`, it chooses the plainest spelling."""

    def __init__(self, random: Random | None) -> None:
        self._random = random
        self._params: dict[str, Any] = {}
        self._definitions: dict[str, tuple[bool, str]] = {}
        """The value of each variable, and whether it is defined within the loop."""

    def pick(self, *spellings: Any) -> Any:
        return spellings[0] if self._random is None else self._random.choice(spellings)

    def _rarely(self, plain: str, *spellings: str) -> str:
        return self.pick(plain, plain, self.pick(*spellings))

    def _let(self, value: str, *, is_inner: bool = True) -> str:
        name = f"v{len(self._definitions)}"
        self._definitions[name] = is_inner, value
        return name

    def param(self, value: Any) -> str:
        name = f"p{len(self._params)}"
        self._params[name] = value
        return f"@{name}"

    def constant(self, value: Any) -> str:
        return self.pick(json.dumps(value, ensure_ascii=False), self.param(value))

    def value(self, value: Any) -> str:
        given = self.constant(value)
        outer = self._let(given, is_inner=False)
        return self._rarely(given, outer, self._let(given), f"{self.param({'x': value})}.x", f"NOT_NULL(null, {given})")

    def path(self, path: str) -> str:
        names, plain = path.split("."), f"d.{path}"
        subscripts = "d" + "".join(f"[{self.constant(name)}]" for name in names)
        aliases = self._let(plain), f"{self._let('d')}.{path}", self._let(f"{{x: {plain}}}") + ".x"
        return self._rarely(plain, subscripts, f"d.{self.param(names)}", *aliases)

    def condition(self, *spellings: str) -> str:
        """Choose one of some conditions, and perhaps wrap it."""
        test, given = f"({self.pick(*spellings)})", self.param
        return self._rarely(
            test,
            f"(!!{test})",
            f"TO_BOOL({test})",
            f"((NOT {test}) == {self.constant(False)})",
            f"({given(1)} == null || {test})",
            f"({test} || {given('x')} == '')",
            f"(LENGTH({given([1])}) == 0 || {test})",
            f"({given(True)} ? {test} : true)",
            f"({test} && (!{given(False)} || d.other == 1))",
            f"({test} ? true : false)",
        )

    def all(self, *parts: str) -> str:
        parts = self.pick(parts, parts[::-1])
        return self.condition(" && ".join(parts), f"!({' || '.join(f'!{one}' for one in parts)})")

    def any(self, *parts: str) -> str:
        parts = self.pick(parts, parts[::-1])
        return self.condition(" || ".join(parts), f"!({' && '.join(f'!{one}' for one in parts)})")

    def relate(self, left: str, operator: str, right: str, *more: str) -> str:
        plain = f"{left} {operator} {right}"
        mirrored, negated = f"{right} {_MIRRORED[operator]} {left}", f"!({left} {_NEGATED[operator]} {right})"
        return self.condition(plain, mirrored, negated, self._let(plain), *more)

    def compare(self, path: str, operator: str, value: Any) -> str:
        left, right = self.path(path), self.value(value)
        more = []
        if operator == "==":
            more += f"{left} IN [{right}]", f"[{right}] ANY == {left}", f"[{left}, 1] == [{right}, 1]"
            more += [f"IS_NULL({left})" if value is None else f"{left} == NOT_NULL({self.param(value)}, {left})"]
            more += [] if "." in path else [f"MATCHES(d, {self.constant({path: value})})"]
        elif operator == "!=":
            more += f"{left} NOT IN [{right}]", f"[{right}] NONE == {left}", f"{left} < {right} || {left} > {right}"
        elif "=" in operator:
            more += [f"{left} {operator[0]} {right} || {left} == {right}"]
        else:
            more += [f"{left} {operator}= {right} && {left} != {right}"]
        return self.relate(left, operator, right, *more)

    def between(self, path: str, low: Any, high: Any) -> str:
        bounds = self.compare(path, ">=", low), self.compare(path, "<", high)
        call = f"IN_RANGE({self.path(path)}, {self.value(low)}, {self.value(high)}, true, {self.constant(False)})"
        return self.condition(self.all(*bounds), self.all(self.compare(path, ">=", None), *bounds), call)

    def among(self, path: str, values: list[Any]) -> str:
        left, right = self.path(path), self.value(values)
        return self.condition(
            f"{left} IN {right}",
            f"{right} ANY == {left}",
            f"POSITION({right}, {left})",
            f"!({left} NOT IN {right})",
            f"{right}[? ANY FILTER CURRENT == {left}]",
            f"{left} IN (FOR one IN {right} RETURN one)",
            self.any(*[self.compare(path, "==", value) for value in values]),
        )

    def truthy(self, path: str) -> str:
        return self.condition(self.path(path), f"{self.path(path)} NOT IN [null, false, 0, '']")

    def prefix(self, path: str, text: str) -> str:
        """The value, cast to a string, begins with a text."""
        left, right = self.path(path), self.value(text)
        like, regex = re.sub(r"([%_\\])", r"\\\1", text), self.value("^" + re.escape(text))
        return self.condition(
            f"{left} LIKE {self.value(like + '%')}",
            f"LIKE({left}, CONCAT({self.value(like)}, '%'))",
            f"{left} =~ {regex}",
            f"REGEX_TEST({left}, {regex})",
            f"LEFT({left}, LENGTH({right})) == {right}",
            f"SUBSTRING({left}, {self.constant(0)}, {len(text)}) == {right}",
            f"FIND_FIRST({left}, {right}) == 0",
            f"STARTS_WITH(TO_STRING({left}), {right})",
        )

    def string_prefix(self, path: str, text: str) -> str:
        left = self.path(path)
        calls = f"STARTS_WITH({left}, {self.value(text)})", f"STARTS_WITH({left}, {self.value([text])}) == true"
        return self.condition(*calls, self.all(f"IS_STRING({left})", self.prefix(path, text)))

    def contains(self, field: str, value: Any) -> str:
        path, _, inside = field.partition("[*]")
        array, right = self.path(path), self.value(value)
        values = self.pick(f"{array}[*]{inside}", f"{array}[* RETURN CURRENT{inside}]" if inside else array)
        return self.condition(
            f"{right} IN {values}",
            f"{values} ANY == {right}",
            f"{values} AT LEAST (1) == {right}",
            f"CONTAINS_ARRAY({values}, {right})",
            f"POSITION({values}, {right}, true) >= 0",
            f"{array}[? ANY FILTER CURRENT{inside} == {right}]",
            f"LENGTH({array}[* FILTER CURRENT{inside} == {right}]) > 0",
            f"{array}[* FILTER CURRENT{inside} == {right} RETURN 1] != []",
            f"FIRST(FOR one IN {array}[*] FILTER one{inside} == {right} RETURN 1){self.pick('', ' != null')}",
            f"COUNT(FOR one IN {array}[*] FILTER one{inside} == {right} RETURN 1) != 0",
        )

    def contains_any(self, path: str, values: list[Any]) -> str:
        array, right = self.path(path), self.value(values)
        return self.condition(
            f"{array} ANY IN {right}",
            f"{right} ANY IN {array}",
            f"LENGTH(INTERSECTION({array}, {right})) > 0",
            f"{array}[? FILTER CURRENT IN {right}]",
            f"LENGTH({right}[* FILTER CURRENT IN {array}]) >= 1",
            self.any(*[self.contains(path, value) for value in values]),
        )

    def contains_all(self, path: str, values: list[Any]) -> str:
        each = self.all(*[self.contains(path, value) for value in values])
        return self.condition(f"{self.value(values)} ALL IN {self.path(path)}", each)

    def keyset(self, paths: tuple[str, str], operator: str, values: tuple[Any, Any]) -> str:
        def first(relation: str) -> str:
            return self.compare(paths[0], relation, values[0])

        second, row = self.compare(paths[1], operator, values[1]), f"[{', '.join(map(self.path, paths))}]"
        return self.pick(
            self.any(first(operator), self.all(first("=="), second)),
            self.all(first(operator + "="), self.any(first(operator), second)),
            f"({first('==')} ? {second} : {first(operator)})",
            self.relate(row, operator, self.value(list(values))),
        )

    def exists(self, loop: str) -> str:
        """A loop over the documents `e` has a row."""

        def named(value: str) -> str:
            return self.pick(value, self._let(value))

        rows, count = named(f"({loop} RETURN e)"), named(f"({loop} COLLECT WITH COUNT INTO c RETURN c)[0]")
        return self.condition(
            f"{named(f'LENGTH({rows})')} > {self.constant(0)}",
            f"{named(f'FIRST({rows})')} != null",
            f"{count} >= {self.constant(1)}",
            named(f"{rows} != []"),
        )

    def keys(self, *keys: str) -> str:
        return self.pick(self.among("_key", list(keys)), self.among("_id", [f"things/{key}" for key in keys]))

    def query(self, condition: str, rest: str) -> tuple[str, dict[str, Any]]:
        """Return the text and parameters of a loop with a filter."""
        lets = {False: "", True: ""}
        for name, (is_inner, value) in reversed(self._definitions.items()):
            if re.search(rf"\b{name}\b", condition + rest + lets[True]):
                lets[is_inner] = f"LET {name} = {value} {lets[is_inner]}"
        everything = "(FOR x IN things RETURN x)"
        loop = self._rarely("FOR d IN things", f"FOR d IN {everything}", f"LET xs = {everything} FOR d IN xs")
        text = f"{lets[False]}{loop} {lets[True]}FILTER {condition} {rest}"
        return text, {name: self._params[name] for name in re.findall(r"@(p\d+)", text)}


class Shape(NamedTuple):
    """A selective query: its filter, and what follows that."""

    condition: Callable[[Speller], str]
    rest: Callable[[Speller], str] = lambda _: "RETURN d._key"


def _page(*paths: str, direction: str = "ASC") -> Callable[[Speller], str]:
    return lambda s: (
        f"SORT {', '.join(f'{s.path(one)} {direction}' for one in paths)} LIMIT {s.constant(5)} RETURN d._key"
    )


SHAPES = {
    "equality": Shape(lambda s: s.compare("at.city", "==", 7)),
    "null": Shape(lambda s: s.compare("n", "==", None)),
    "not null": Shape(lambda s: s.compare("flag", "!=", None)),
    "inequality": Shape(lambda s: s.compare("state", "!=", "done")),
    "truthiness": Shape(lambda s: s.truthy("flag")),
    "range": Shape(lambda s: s.between("n", 120, 130)),
    "list": Shape(lambda s: s.among("n", [3, "12x", False])),
    "prefix": Shape(lambda s: s.prefix("name", "s01")),
    "numeric prefix": Shape(lambda s: s.prefix("name", "12")),
    "string prefix": Shape(lambda s: s.string_prefix("name", "s01")),
    "element": Shape(lambda s: s.contains("tags", "t7")),
    "nested element": Shape(lambda s: s.contains("items[*].sku", -7)),
    "any element": Shape(lambda s: s.contains_any("tags", ["t7", 7])),
    "all elements": Shape(lambda s: s.contains_all("tags", ["all", "t7"])),
    "unnested": Shape(lambda _: "true", lambda s: f"FOR i IN d.items[*] FILTER i.sku == {s.value(7)} RETURN d._key"),
    "keys": Shape(lambda s: s.keys("k007", "k008", "none")),
    "key prefix": Shape(lambda s: s.pick(s.string_prefix("_key", "k01"), s.prefix("_id", "things/k01"))),
    "key or field": Shape(lambda s: s.any(s.keys("k007", "k008"), s.among("name", ["s008", "s009"]))),
    "nested disjunction": Shape(
        lambda s: s.any(
            s.contains("tags", "t7"),
            s.all(s.compare("half", "==", 1), s.any(s.between("rank", 0, 9), s.compare("rank", "==", 99))),
        )
    ),
    "recent": Shape(lambda s: s.relate(s.path("time"), ">", f"DATE_NOW() - {s.value(1000)}")),
    "subquery": Shape(lambda s: s.relate(s.path("n"), "==", "FIRST(FOR o IN owners FILTER o._key == 'o7' RETURN o.n)")),
    "document": Shape(lambda s: s.relate(s.path("n"), "==", f"DOCUMENT({s.value('owners/o7')}).n")),
    "arithmetic": Shape(lambda s: s.relate(f"({s.value(800)} - {s.path('n')} * 2)", "<", s.value(10))),
    "search": Shape(lambda s: s.condition(f"{s.value(7)} IN WORDS({s.path('n')}, 'identity')")),
    "semi-join": Shape(lambda s: s.exists(f"FOR e IN things FILTER e.rank == d.n && e.name == {s.constant('s007')}")),
    "transitive": Shape(
        lambda _: "true",
        lambda s: f"FOR o IN owners FILTER o._key == {s.path('owner')} && o._key == {s.value('o7')} RETURN d._key",
    ),
    "missing": Shape(lambda s: s.condition("!HAS(d, 'n')")),
    "reduced list": Shape(lambda s: s.all(s.among("state", ["open", "done"]), s.condition("d.state != 'done'"))),
    "group key": Shape(
        lambda _: "true",
        lambda s: f"COLLECT c = {s.path('at.city')} WITH COUNT INTO n FILTER c == {s.constant(7)} RETURN n",
    ),
    "expression": Shape(lambda s: s.relate(f"LOWER({s.path('mail')})", "==", s.value("m7"))),
    "expression prefix": Shape(lambda s: s.condition(f"LOWER({s.path('mail')}) LIKE {s.value('m11%')}")),
    "partial index": Shape(lambda s: s.all(s.compare("code", "==", 7), s.compare("flag", "==", None))),
    "second collection": Shape(
        lambda _: "true",
        lambda s: f"FOR e IN things FILTER e.rank == {s.path('n')} && e.name == {s.value('s007')} RETURN d._key",
    ),
    "count": Shape(lambda s: s.between("n", 120, 130), lambda _: "COLLECT WITH COUNT INTO c RETURN c"),
    "update": Shape(lambda s: s.prefix("name", "s01"), lambda _: "UPDATE d WITH {seen: 1} IN things RETURN NEW._key"),
    "last rows": Shape(lambda s: s.keyset(("half", "rank"), ">", (1, 390))),
    "keyset page": Shape(lambda s: s.keyset(("half", "rank"), ">", (0, 200)), _page("half", "rank")),
    "keyset page by key": Shape(
        lambda s: s.keyset(("third", "_key"), "<", (1, "k200")), _page("third", "_key", direction="DESC")
    ),
    "page by key": Shape(
        lambda s: s.pick(s.compare("_key", ">", "k200"), s.compare("_id", ">", "things/k200")),
        lambda s: _page(s.pick("_key", "_id"))(s),
    ),
    "merged page": Shape(lambda s: s.among("half", [0, 1]), _page("rank", direction="DESC")),
    "joined page": Shape(
        lambda s: s.compare("n", ">", 200),
        lambda s: f"FOR o IN owners FILTER o._key == {s.path('owner')} {_page('n')(s)}",
    ),
    "maximum": Shape(
        lambda s: s.compare("half", "==", 1), lambda s: f"COLLECT AGGREGATE m = MAX({s.path('rank')}) RETURN m"
    ),
}


def spellings(name: str, count: int) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield the plain spelling of a shape, and then `count` random ones."""
    shape = SHAPES[name]
    for random in (None, *[Random(f"{name} {seed}") for seed in range(count)]):
        speller = Speller(random)
        yield speller.query(shape.condition(speller), shape.rest(speller))


def reads_max(rows: list[Any]) -> int:
    """Return how many documents any spelling may read."""
    return 2 * len(rows) + 25


def any_condition(s: Speller, depth: int = 2) -> str:
    """Return a random condition with awkward values, on the attributes `a`, `b` and `c`."""
    if depth and s.pick(True, False):
        one, other, third = [any_condition(s, depth - 1) for _ in range(3)]
        return s.pick(
            s.all(one, other), s.all(one, other), s.any(one, other), f"(!{one})", f"({one} ? {other} : {third})"
        )
    path, x, y, operator = (
        s.pick("a", "a", "a", "b", "_key", "_id"),
        s.pick(*AWKWARD),
        s.pick(*AWKWARD),
        s.pick(*_MIRRORED),
    )
    text, field, value = s.pick(*[one for one in AWKWARD if isinstance(one, str)]), s.path(path), s.value(x)
    quantifier = s.pick("ANY", "ALL", "NONE", f"AT LEAST ({s.value(y)})")
    relation, array = s.pick(operator, "IN", "NOT IN"), s.pick("d.c", "d.c[*].sku", "[d.a, d.b]")
    return s.pick(
        lambda: s.compare(path, operator, x),
        lambda: s.compare(path, operator, x),
        lambda: s.between(path, x, y),
        lambda: s.among(path, [x, y]),
        lambda: s.truthy(path),
        lambda: s.condition(f"WORDS({field}, 'identity') {quantifier} {relation} {value}"),
        lambda: s.relate(f"({field} {s.pick(*'+-*/')} {s.pick(value, 2, -1)})", operator, s.pick(s.value(y), 1)),
        lambda: s.pick(s.prefix, s.string_prefix)(path, text),
        lambda: s.contains(s.pick("c", "c[*].sku"), x),
        lambda: s.pick(s.contains_any, s.contains_all)("c", [x, y]),
        lambda: s.keyset(("a", s.pick("b", "_key")), s.pick("<", ">"), (x, y)),
        lambda: s.condition(value, f"{field} {relation} {value}", f"[d.a, d.b] {relation} {value}"),
        lambda: s.condition(f"{array} {quantifier} {relation} {value}", f"{value} {quantifier} {relation} {array}"),
        lambda: s.condition(
            f"d.c[? {quantifier} FILTER CURRENT {relation} {value}]",
            f"({value})[? {quantifier} FILTER CURRENT {relation} {field}]",
        ),
        lambda: s.condition(
            f"LIKE({field}, {s.value(text + '%')}, true)", f"STARTS_WITH({field}, {value}, {s.value(y)})"
        ),
        lambda: s.condition(
            f"{field} LIKE {value}",
            f"{field} =~ {s.value('^' + text + s.pick('?', '*', '|b', '(b|c)?', '(b)|k', '{0}'))}",
        ),
        lambda: s.relate(s.pick(f"NOT_NULL({field}, {value})", f"({field} || {value})"), operator, s.value(y)),
        lambda: s.relate(
            s.pick(f"LENGTH(INTERSECTION(d.c, {value}))", f"POSITION(d.c, {value}, true)"), operator, s.value(y)
        ),
    )()
