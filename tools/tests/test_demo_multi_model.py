"""What the demo's last question stands on: texts about airports, and embeddings that fit them."""

from __future__ import annotations

import math

from tools import tree
from tools.demo import multi_model
from tools.demo.entities import airport_codes


def _likeness(one: list[float], other: list[float]) -> float:
    return sum(map(float.__mul__, one, other)) / math.hypot(*one) / math.hypot(*other)


def test_places_are_airports_and_what_is_asked_for_is_near_what_speaks_of_it() -> None:
    *known, wanted = multi_model.places()

    assert len(known) == len({place.airport for place in known}) == 101
    assert {place.airport for place in known} <= airport_codes()
    assert {len(place.embedding) for place in (*known, wanted)} == {384}
    best = sorted(known, key=lambda place: _likeness(place.embedding, wanted.embedding), reverse=True)
    assert [place.airport for place in best if " ski" in f" {place.about.lower()}"][:6] == [
        place.airport for place in best[:6]
    ]


def test_the_readme_shows_the_query_that_the_demo_runs() -> None:
    assert f"```aql\n{multi_model.QUERY}\n```" in (tree.ROOT / "README.md").read_text(encoding="utf-8")
