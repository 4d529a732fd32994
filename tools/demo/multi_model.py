"""The demo's multi-model query and the three extra collections it needs.

    places        model vector: what 101 airports are good for, in words and as embeddings
    wishes        model vector: what the demo asks for, in the same form
    connections   model graph: one edge for each pair of airports that flights connect, made of the flights in AQL

`places.csv` has the texts, written by a language model, and their embeddings by all-MiniLM-L6-v2, a byte for each
number. Its last line is the wish.
"""

from __future__ import annotations

import csv
from array import array
from base64 import b64decode
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Final, NamedTuple

from themis import AsyncThemisClient
from themis.errors import AlreadyExists
from tools.demo.load import MUST_NOT_EXIST, count_new

_FILE: Final = Path(__file__).with_name("places.csv")
_BYTE_MAX: Final = 127

WORDS: Final = "Where can I fly nonstop from Newark for skiing in the mountains, by its words and by its meaning?"
QUERY: Final = """\
LET wish = DOCUMENT("wishes/skiing")
LET nonstop = (FOR home IN airports FILTER home.faa == "EWR" FOR a IN OUTBOUND home connections RETURN a.faa)
LET by_words = (FOR p IN places SEARCH MATCH_TEXT(p.about, wish.about) FILTER p._key IN nonstop
                  SORT BM25(p) DESC LIMIT 10 RETURN p._id)
LET by_meaning = (FOR p IN places FILTER p._key IN nonstop
                    SORT COSINE_SIMILARITY(p.embedding, wish.embedding) DESC LIMIT 10 RETURN p._id)
FOR hit IN RANK_FUSION([by_words, by_meaning])
  LIMIT 3
  RETURN KEEP(DOCUMENT(hit.value), "_key", "about")"""
_CONNECT: Final = """
FOR f IN flights
  COLLECT from = f._from, to = f._to, origin = f.origin, dest = f.dest
    AGGREGATE flights = COUNT(), earliest = MIN([f.time_hour, f.carrier])
  LET first = earliest[0], carrier = earliest[1]
  INSERT {_key: CONCAT(origin, "-", dest), _from: from, _to: to, origin, flights, first, carrier}
    INTO connections OPTIONS {overwriteMode: "ignore"}"""


class Place(NamedTuple):
    """An airport's code, what it is good for, and the embedding of that text."""

    airport: str
    about: str
    embedding: list[float]


def places() -> Iterator[Place]:
    """Read the places. The last entry is the search text, not an airport."""
    with _FILE.open(encoding="utf-8", newline="") as lines:
        for row in csv.DictReader(lines):
            numbers = array("b", b64decode(row["embedding"]))
            yield Place(row["faa"], row["about"], [round(number / _BYTE_MAX, 3) for number in numbers])


async def prepare(db: AsyncThemisClient) -> None:
    """Create the three collections, keeping existing data."""
    with suppress(AlreadyExists):
        await db.create_collection("connections", "graph")
    *known, wish = places()
    for collection, named in (("places", {one.airport: one for one in known}), ("wishes", {"skiing": wish})):
        rows = [(key, {"about": one.about, "embedding": one.embedding}, MUST_NOT_EXIST) for key, one in named.items()]
        count_new(await db.batch_put("vector", collection, rows))
    await db.query(_CONNECT)
