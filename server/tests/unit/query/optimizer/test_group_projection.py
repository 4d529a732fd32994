"""`COLLECT ... INTO` gives the same rows when it collects only the used attributes."""

from random import Random

import pytest

from server.tests.unit.query.helpers import people, run_query, tight_space
from themis_server.query.engine import explain
from themis_server.query.planning import Statement

pytestmark = pytest.mark.medium

_HEADS = [
    "FOR p IN people LET x = [p.age, {a: 1}][p.age % 2] COLLECT c = p.city INTO g",
    "FOR p IN people FOR x IN [null, 'text', [{a: 1}], {a: {b: [1, 2]}}] COLLECT c = p.age > 30 INTO g KEEP p, x",
    "FOR p IN people LET x = p.likes COLLECT AGGREGATE c = MAX(p.age) INTO g",
    "FOR p IN people FILTER p.age == -1 LET x = 1 COLLECT AGGREGATE c = MAX(p.age) INTO g",
]
_PROJECTED = [
    "RETURN [c, g[*].p.name]",
    "RETURN [g[*].p._key, g[*].p._id, g[*].p.nothing, LENGTH(g), g[*].p._key]",
    "RETURN [g[*].p, g[*].p.age]",
    "RETURN [g[*].x, g[*].x.a, g[*].x.a.b[1], g[*].x[0].a, g[*].x[*].a]",
    "RETURN g[*].p.likes[*]",
    "RETURN g[*].p.likes[LENGTH(g[*].p.age) - 1]",
    "RETURN g[*].p['name']",
    "RETURN (g[*].p.likes)[**]",
    "FILTER SUM(g[*].p.age) > 30 RETURN (FOR i IN 0..1 RETURN (g[*].p.name)[i])",
    "FOR n IN g[*].p.name COLLECT k = LENGTH(n) INTO h KEEP n RETURN h[*].n",
]
_WHOLE = [
    "RETURN [g[*].p.name, g]",
    "RETURN [g[*].p.name, g[0].x]",
    "RETURN g[*].other.name",
    "RETURN g[**].p.name",
    "RETURN g[* FILTER CURRENT.p.age > 30].p.name",
    "RETURN g[* LIMIT 1 RETURN CURRENT.p].name",
    "RETURN g[*].p.likes[* FILTER CURRENT != 'x']",
    "LET n = g[*].p.name COLLECT k = LENGTH(n) INTO h RETURN h",
]


@pytest.mark.parametrize("head", _HEADS)
@pytest.mark.parametrize("tail", [*_PROJECTED, *_WHOLE])
def test_the_rows_are_those_without_the_rule(head, tail, tmp_path):
    text = f"{head} {tail}"
    expected = run_query(text, people(), rules=["-all"]).rows
    assert run_query(text, people()).rows == expected
    applied = explain(Statement(text), people(), now_ms=0, random=Random(0)).rules
    assert ("project-groups" in applied) == (tail in _PROJECTED)
    assert run_query(text, people(has_columns=True), spill=tight_space(tmp_path)).rows == expected
    assert run_query(text, people(3)).rows == run_query(text, people(3), rules=["-project-groups"]).rows
