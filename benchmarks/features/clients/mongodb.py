"""Executes calls with pymongo, as a user of MongoDB would write them."""

from __future__ import annotations

import json
import sys
from itertools import islice
from typing import Any, Final

import pandas
import polars
import pyarrow
from bson import DatetimeMS
from pymongo import MongoClient, ReplaceOne, ReturnDocument, UpdateOne
from pymongo.client_session import ClientSession
from pymongo.collection import Collection
from pymongo.database import Database

from benchmarks.features.clients.protocol import EncodedCall, serve

Document = dict[str, Any]

_INDEX_TYPES: Final[dict[str, int | str]] = {"persistent": 1, "fulltext": "text", "geo": "2dsphere"}


def _with_id(document: Document) -> Document:
    document["_id"] = document.pop("_key")
    return document


def _order(sort: list[str] | None) -> list[tuple[str, int]] | None:
    return [(path.removeprefix("-"), -1 if path.startswith("-") else 1) for path in sort] if sort else None


class _Collection:
    """The methods of our collections, on one of MongoDB."""

    def __init__(self, collection: Collection[Any], session: ClientSession | None) -> None:
        self._it = collection
        self._session = session

    def get(self, key: str) -> Any:
        return self._it.find_one({"_id": key}, session=self._session)

    def get_many(self, keys: list[str]) -> Any:
        found = {document["_id"]: document for document in self._it.find({"_id": {"$in": keys}})}
        return [found.get(key) for key in keys]

    def find(self, filter: Document, sort: Any = None, limit: int = 0, fields: Any = None) -> Any:
        return self._it.find(filter, fields, sort=_order(sort), limit=limit).to_list()

    iterate = find

    def find_one(self, filter: Document, sort: Any = None) -> Any:
        return self._it.find_one(filter, sort=_order(sort))

    def count(self, filter: Document | None = None) -> int:
        return self._it.count_documents(filter or {})

    def aggregate(self, pipeline: list[Document]) -> Any:
        return self._it.aggregate(pipeline).to_list()

    def explain(self, filter: Document) -> str:
        command = {"find": self._it.name, "filter": filter}
        return str(self._it.database.command("explain", command, verbosity="queryPlanner")["queryPlanner"])

    def query_arrow(self) -> Any:
        return pyarrow.Table.from_pylist(self.find({}))

    def query_pandas(self) -> Any:
        return pandas.DataFrame(self.find({}))

    def query_polars(self) -> Any:
        return polars.DataFrame(self.find({}))

    def insert(self, document: Document) -> None:
        self._it.insert_one(_with_id(document))

    def put(self, key: str, document: Document) -> None:
        self._it.replace_one({"_id": key}, _with_id(document), upsert=True, session=self._session)

    def put_many(self, documents: list[Document]) -> int:
        return len(self._it.insert_many(map(_with_id, documents)).inserted_ids)

    def replace_many(self, documents: list[Document]) -> int:
        writes = [ReplaceOne({"_id": document.pop("_key")}, document, upsert=True) for document in documents]
        return self._it.bulk_write(writes).matched_count

    def patch(self, key: str, changes: Document) -> None:
        self._it.update_one({"_id": key}, {"$set": changes}, session=self._session)

    def update(self, key: str, set: Document) -> Any:
        after = ReturnDocument.AFTER
        return self._it.find_one_and_update({"_id": key}, {"$set": set}, return_document=after, session=self._session)

    def update_many(self, updates: dict[str, Document]) -> int:
        writes = [UpdateOne({"_id": key}, {"$set": operators["set"]}) for key, operators in updates.items()]
        return self._it.bulk_write(writes, session=self._session).matched_count

    def update_where(self, filter: Document, set: Document) -> int:
        return self._it.update_many(filter, {"$set": set}).matched_count

    def delete(self, key: str) -> bool:
        return self._it.delete_one({"_id": key}).deleted_count == 1

    def delete_many(self, keys: list[str]) -> int:
        return self.delete_where({"_id": {"$in": keys}})

    def delete_where(self, filter: Document) -> int:
        return self._it.delete_many(filter).deleted_count

    def create_index(self, fields: list[str], type: str = "persistent", *, unique: bool = False) -> None:
        self._it.create_index([(path, _INDEX_TYPES[type]) for path in fields], unique=unique)

    def position(self) -> Any:
        with self._it.watch() as stream:
            return stream.resume_token

    def watch(self, position: Document, count: int) -> Any:
        with self._it.watch(resume_after=position) as stream:
            return [
                {"key": one["documentKey"]["_id"], "document": one["fullDocument"]} for one in islice(stream, count)
            ]

    def search(self, query: str, facets: list[str], limit: int, **_: Any) -> Any:
        hits = [{"$sort": {"score": {"$meta": "textScore"}}}, {"$limit": limit}]
        parts = {"hits": hits, "total": [{"$count": "n"}]} | {path: [{"$sortByCount": f"${path}"}] for path in facets}
        (found,) = self.aggregate([{"$match": {"$text": {"$search": query}}}, {"$facet": parts}])
        return {
            "hits": [{"document": document} for document in found["hits"]],
            "total": sum(one["n"] for one in found["total"]),
            "facets": {path: [{"value": one["_id"], "count": one["count"]} for one in found[path]] for path in facets},
        }

    def graph_traverse(self, start: str, max_depth: int) -> Any:
        walk = {"from": self._it.name, "startWith": start, "connectFromField": "_to", "connectToField": "_from"}
        lookup = {"$graphLookup": walk | {"maxDepth": max_depth - 1, "as": "edges"}}
        (found,) = self.aggregate([{"$limit": 1}, lookup, {"$project": {"ends": {"$setUnion": "$edges._to"}}}])
        return found["ends"]

    def append_points(self, points: list[Document], tags: Document) -> int:
        rows = (point | {"time": DatetimeMS(point["time"]), "tags": tags} for point in points)
        return len(self._it.insert_many(rows, ordered=False).inserted_ids)

    def query_points(self, tags: Document, start: int) -> Any:
        filter = {f"tags.{name}": value for name, value in tags.items()} | {"time": {"$gte": DatetimeMS(start)}}
        points = self._it.find(filter, {"_id": 0, "time": 1, "usage": 1}, sort=[("time", 1)])
        return [{"values": {"usage": [point["usage"] for point in points]}}]


def _execute(db: Database[Any], call: EncodedCall, session: ClientSession | None = None) -> Any:
    method, args = call["method"], call["args"]
    match method:
        case "transaction":
            with db.client.start_session() as own:
                return own.with_transaction(lambda _: [_execute(db, step, own) for step in args])
        case "next_value":
            counter = {"_id": args[0]}, {"$inc": {"n": 1}}
            found = db.sequences.find_one_and_update(*counter, upsert=True, return_document=ReturnDocument.AFTER)
            return found and found["n"]
        case "create_collection" if args[1:] == ["timeseries"]:
            db.create_collection(
                args[0], timeseries={"timeField": "time", "metaField": "tags", "granularity": "minutes"}
            )
        case "create_collection":
            db.create_collection(args[0])
        case "drop_collection":
            db.drop_collection(args[0])
        case "add_foreign_key":
            pass  # it has none
        case _:
            return getattr(_Collection(db[call["collection"]], session), method)(*args, **call["options"])
    return None


def _plain(value: Any) -> Any:
    if isinstance(value, pyarrow.Table):
        return value.to_pylist()
    if isinstance(value, pandas.DataFrame):
        return value.to_dict("records")
    return value.to_dicts() if isinstance(value, polars.DataFrame) else str(value)


if __name__ == "__main__":
    with MongoClient[Any](sys.argv[1]) as client:
        serve(
            client.get_database,
            _execute,
            lambda report: json.dumps(report, default=_plain).replace('"_id":', '"_key":'),
        )
