"""The work of planning, counted in function calls, grows no faster than the query."""

from cProfile import Profile
from random import Random

import pytest

from server.tests.unit.query.helpers import people
from themis_server.query.planning import Statement, build_plan
from themis_server.query.run import Run

pytestmark = pytest.mark.medium


def _calls(clause: str, count: int) -> int:
    body = " ".join(clause.format(n=n, next=n + 1) for n in range(count))
    text = f"FOR p IN people LET v0 = p.age FILTER p.city > '' {body} RETURN p"
    with Profile() as profile:
        build_plan(Statement(text, {}), Run(people(has_indexes=True), now_ms=0, random=Random(0)))
    return sum(entry.callcount for entry in profile.getstats())


@pytest.mark.parametrize(
    "clause",
    [
        "&& p.city != {n}",
        pytest.param("&& (p.city > {n} || p.name == {n})", marks=pytest.mark.slow),
        pytest.param("|| p.city == {n} && (p.age > {n} || p.name == {n})", marks=pytest.mark.slow),
        pytest.param("LET v{next} = v{n} && p.city != {n} FILTER v{next}", marks=pytest.mark.slow),
    ],
)
def test_four_times_the_clauses_take_about_four_times_the_calls(clause):
    assert _calls(clause, 120) < 5 * _calls(clause, 30)
