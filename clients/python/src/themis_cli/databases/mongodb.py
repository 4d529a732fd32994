"""Reads a database of a MongoDB server: from one snapshot, if it is a replica set or a sharded cluster."""

from __future__ import annotations

from collections.abc import Generator
from contextlib import contextmanager, nullcontext
from functools import partial
from importlib import import_module
from typing import Any, Final

from themis_cli.databases.bson_values import BsonConverter
from themis_cli.databases.mongo_collection import MongoCollection
from themis_cli.databases.source import SourceDatabase, SourceOptions
from themis_cli.databases.urls import SourceUrl
from themis_cli.files.errors import FileError, import_optional

__all__ = ["open_mongodb"]

_SNAPSHOT_WIRE_VERSION: Final = 13
"""That of MongoDB 5.0."""
_SNAPSHOT_TOO_OLD: Final = 239
_SNAPSHOT_REMEDY: Final = "- raise its minSnapshotHistoryWindowInSeconds, or import a mongodump"


@contextmanager
def open_mongodb(url: SourceUrl, options: SourceOptions) -> Generator[SourceDatabase]:
    """Open a database. Raises FileError, also for the driver's errors while documents are read."""
    pymongo = import_optional("pymongo", "mongodb", "Copying from MongoDB")
    if not url.label.partition("://")[2].partition("/")[2]:
        raise FileError(f"{url.label} names no database: write {url.label.rstrip('/')}/DATABASE")
    try:
        client = pymongo.MongoClient(f"{url.scheme}://{url.address}")
    except (pymongo.errors.PyMongoError, ValueError) as error:
        raise url.failure(error) from None
    try:
        with client, client.start_session(snapshot=True) if _has_snapshots(client) else nullcontext() as session:
            yield _describe(client.get_default_database(), session, url.label, options)
    except pymongo.errors.PyMongoError as error:
        raise url.failure(error, _SNAPSHOT_REMEDY if getattr(error, "code", 0) == _SNAPSHOT_TOO_OLD else "") from None


def _has_snapshots(client: Any) -> bool:
    hello = client.admin.command("hello")
    is_replicated = "setName" in hello or hello.get("msg") == "isdbgrid"
    return is_replicated and int(hello["maxWireVersion"]) >= _SNAPSHOT_WIRE_VERSION


def _describe(source: Any, session: Any, label: str, options: SourceOptions) -> SourceDatabase:
    database = SourceDatabase(label)
    converter = BsonConverter()
    if session is None:
        database.notes.append("This server has no snapshots, so writes during the copy may or may not be included")
    collections: list[dict[str, Any]] = []
    for listed in sorted(source.list_collections(), key=lambda listed: listed["name"]):
        if listed["type"] != "view" and not listed["name"].startswith("system."):
            collections.append(listed)
        elif not options.collections and not listed["name"].startswith(("system.views", "system.buckets.")):
            database.omissions.append(f"{listed['type']} {listed['name']}")
    for at, name in database.select([listed["name"] for listed in collections], options.collections).items():
        collection, settings = source[collections[at]["name"]], collections[at]["options"]
        snapshot = None if settings.get("capped") else session
        if snapshot is not session:
            database.notes.append(f"{name} is capped, so it is read outside the snapshot")
        documents = partial(_documents, collection, snapshot)
        table = MongoCollection(database, name, settings, list(collection.list_indexes()), documents, converter).table
        if snapshot is not None:
            table.count = collection.count_documents({}, session=snapshot)
        database.tables.append(table)
    return database


def _documents(collection: Any, session: Any) -> Generator[bytes]:
    undecoded = collection.with_options(codec_options=import_module("bson.raw_bson").DEFAULT_RAW_BSON_OPTIONS)
    with undecoded.find(session=session) as cursor:
        for document in cursor:
            yield document.raw
