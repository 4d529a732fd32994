"""Sample AQL queries over the flights, run through themis-python."""

from __future__ import annotations

import time
from collections.abc import AsyncIterator
from textwrap import shorten
from typing import Final, NamedTuple

from themis import AsyncThemisClient
from themis_cli.shell.layout import Screen, as_table
from tools.demo import multi_model
from tools.progress import seconds

_SCREEN: Final = Screen(columns=78, lines=20)
_INDENT: Final = "  "
_STEP_WIDTH: Final = 50


class SampleQuery(NamedTuple):
    """A question as people ask it, and as the database does."""

    words: str
    query: str


QUESTIONS: Final = (
    SampleQuery(
        "Who flies to Los Angeles, and how often?",
        """\
FOR f IN flights
  FILTER f.dest == "LAX"
  COLLECT carrier = f.carrier WITH COUNT INTO flights
  SORT flights DESC
  RETURN {carrier, flights}""",
    ),
    SampleQuery(
        "Which planes flew the most miles? Old ones.",
        """\
FOR f IN flights
  COLLECT plane = f.tailnum AGGREGATE miles = SUM(f.distance)
  FOR p IN planes
    FILTER p.tailnum == plane
    SORT miles DESC
    LIMIT 3
    RETURN {plane, built: p.year, seats: p.seats, miles}""",
    ),
    SampleQuery(
        "Which hour of 2013 occurred twice in New York? The one in which daylight saving time ended.",
        """\
FOR w IN weather
  FILTER w.origin == "JFK"
  COLLECT month = w.month, day = w.day, hour = w.hour WITH COUNT INTO times
  FILTER times > 1
  RETURN {month, day, hour, times}""",
    ),
)


async def answers(db: AsyncThemisClient) -> AsyncIterator[str]:
    """Ask them one after the other; each comes with its query, the rows and how long it took."""
    for question in QUESTIONS:
        yield await _answer(db, question)
    await multi_model.prepare(db)
    yield await _answer(db, SampleQuery(multi_model.WORDS, multi_model.QUERY))
    plan = await db.explain(multi_model.QUERY)
    steps = [(_INDENT * (step.depth + 1), f"{step.operation} {step.text}", step.note) for step in plan.steps]
    lines = [
        f"{indent + shorten(what, _STEP_WIDTH - len(indent), placeholder=' …'):<{_STEP_WIDTH}}  {how}"
        for indent, what, how in steps
    ]
    yield "\n".join(["Its plan:", "", *map(str.rstrip, lines)])


async def _answer(db: AsyncThemisClient, question: SampleQuery) -> str:
    begun = time.monotonic()
    rows = await db.query(question.query)
    took = seconds(time.monotonic() - begun)
    lines = [*question.query.split("\n"), "", *as_table(rows, _SCREEN, 1).lines]
    return "\n".join([f"{question.words} ({took})", "", *(f"{_INDENT}{line}".rstrip() for line in lines)])
