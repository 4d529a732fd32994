"""The decoders of the node's replies to a worker's data requests."""

from __future__ import annotations

import msgspec

from themis_server.query.commit.constraints import Child, Constraints, Requirements
from themis_server.query.commit.pending import OpenTransaction
from themis_server.query.commit.writing_store import Changes
from themis_server.query.routing import PredictedRouting
from themis_server.query.scatter.probes import Matches
from themis_server.query.store import (
    Collection,
    CommitResult,
    FragmentRows,
    Graph,
    SeriesPoints,
)

COLLECTION = msgspec.msgpack.Decoder(Collection | None)
COLLECTIONS = msgspec.msgpack.Decoder(list[Collection])
GRAPH = msgspec.msgpack.Decoder(Graph | None)
FETCHED = msgspec.msgpack.Decoder(list[bytes | None])
GATHERING = msgspec.msgpack.Decoder(FragmentRows | None)
ENTRIES = msgspec.msgpack.Decoder(bytes | None)
ROUTING = msgspec.msgpack.Decoder(PredictedRouting)
NUMBERS = msgspec.msgpack.Decoder(list[int])
MATCHES = msgspec.msgpack.Decoder(list[Matches])
NUMBER = msgspec.msgpack.Decoder(int)
FLAG = msgspec.msgpack.Decoder(bool)
JSON = msgspec.msgpack.Decoder(bytes)
DOCUMENTS = msgspec.msgpack.Decoder(list[bytes])
COMMIT_RESULT = msgspec.msgpack.Decoder(CommitResult)
CHANGES = msgspec.msgpack.Decoder(Changes)
CONSTRAINTS = msgspec.msgpack.Decoder(list[Constraints])
REPLAYED = msgspec.msgpack.Decoder(OpenTransaction)
REQUIREMENTS = msgspec.msgpack.Decoder(list[Requirements])
CHILDREN = msgspec.msgpack.Decoder(list[Child] | None)


class _Points(msgspec.Struct):
    series: list[SeriesPoints]


POINTS_PAGE = msgspec.msgpack.Decoder(tuple[bytes, bool])
POINTS_BATCH = msgspec.msgpack.Decoder(list[bytes])
POINTS = msgspec.json.Decoder(_Points)
