"""A live build may store the indexes of a collection while a schema change has staged others."""

from msgspec.structs import replace

from themis_server.metadata.catalog.records import PERSISTENT, IndexesRecord, IndexRecord
from themis_server.metadata.ddl import key_index


def test_the_staged_index_of_a_later_key_stays() -> None:
    record = IndexesRecord(2, (replace(key_index.new_index((), 1, ("id",), 0), is_staged=True),))
    assert key_index.completed(record, 0) == record


def test_a_staged_index_does_not_serve_the_key_since_it_may_be_discarded() -> None:
    staged = IndexRecord(1, "wide", PERSISTENT, ("id", "a"), False, 0, is_staged=True)
    (added,) = key_index.completed(IndexesRecord(2, (staged,), ("id",)), 0).published().indexes
    assert (added.number, added.fields, added.is_implicit) == (2, ("id",), True)
