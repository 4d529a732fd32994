"""The raw JSON of a document in a result equals the document, however it was written."""

from __future__ import annotations

from typing import Any

import msgspec
import pytest

from server.tests.unit.query.helpers import people, rows
from themis_server._generated.names import key_of
from themis_server._generated.urn import uuid_to_bytes
from themis_server.query.documents.decoding import DocumentReader, FieldReader, decoder
from themis_server.query.store import Collection
from themis_server.storage import attributes, values

_PEOPLE = DocumentReader(Collection(1, "people", "default", "document"))
_UUID = "3f2a7b0e-9f5b-4a53-8a1f-0d9b6a1c2e47"


@pytest.mark.parametrize("key", [_UUID, "alice", 'é\'\\ "x"', "ключ"])
@pytest.mark.parametrize("text", ["{}", " { } ", '{"a":1}', ' {\n "a" : 1 }', '{"a":{"_key":7},"b":"}"}'])
def test_the_raw_json_equals_the_document(key: str, text: str) -> None:
    known = key_of(key)
    uuid, stored = uuid_to_bytes(known.uuid), values.pack(12, text.encode(), known.name)

    found = msgspec.json.decode(msgspec.json.encode(_PEOPLE.text(uuid, stored)))

    assert found == _PEOPLE.whole(uuid, stored)
    assert found == {"_key": key, "_id": f"people/{key}", "_rev": "12", **msgspec.json.decode(text)}


def test_many_are_written_at_once_whatever_their_form() -> None:
    uuid = uuid_to_bytes(_UUID)
    with_clear = b"\x02\x03\0\0" + (2**64 - 1).to_bytes(8) + b'\x03a\tb\0\0\0\x02{}{"a":1}'
    stored = [values.pack(1, b"{}"), with_clear, values.pack(2, b'{"b":2}', '"' * values.NAME_BYTES_MAX)]
    joined = attributes.writer("people").joined

    found = msgspec.json.decode(b"[%b]" % joined([uuid, b"E123456" + uuid, uuid], stored))

    assert found == [_PEOPLE.whole(uuid, one) for one in stored]
    assert joined([], []) == b""


@pytest.mark.parametrize(
    ("stored", "error"),
    [
        (b"\x03\0" + bytes(10) + b"{}", values.UnreadableValue),
        (b"\x02\x08" + bytes(10) + b"{}", values.UnreadableValue),
        (b"\x02\x01" + bytes(10) + b"\x09ab", values.UnreadableValue),
        (values.pack(1, b"[]"), ValueError),
        (values.pack(1, b""), ValueError),
    ],
)
def test_an_invalid_document_does_not_reach_a_result(stored: bytes, error: type[Exception]) -> None:
    with pytest.raises(error):
        _PEOPLE.text(uuid_to_bytes(_UUID), stored)


@pytest.mark.parametrize("name", ["", "alice"])
def test_attributes_that_a_query_names_are_read_one_by_one_or_for_many(name: str) -> None:
    documents: list[dict[str, Any]] = [{"a": 1, "x": [1, {"b": 2}]}, {"b": {"a": 1}}, {}]
    stored = [values.pack(1, msgspec.json.encode(document), name) for document in documents]

    one_by_one = [decoder(["a", "b"])(value) for value in stored]
    for_many = list(FieldReader(["a", "b"])([(b"", value) for value in stored]))

    assert one_by_one == [(1, None), (None, {"a": 1}), (None, None)]
    assert for_many == [(1, None), (None, {"a": 1}), (None, None)]


def test_document_finds_nothing_outside_the_collection_that_it_is_given() -> None:
    store = people()
    (bob, bonn), *_ = rows("RETURN [URN('people/bob'), URN('cities/Bonn')]", store)
    inside = ["bob", "people/bob", bob, {"_id": "people/bob"}]
    outside = ["cities/Bonn", bonn, {"_id": "cities/Bonn"}, "Bonn", 5]

    assert rows("FOR key IN @keys RETURN DOCUMENT(people, key).name", store, keys=inside) == ["Bob"] * 4
    assert rows("FOR key IN @keys RETURN DOCUMENT(people, key)", store, keys=outside) == [None] * 5
    assert rows("RETURN DOCUMENT('people', @keys)[*].name", store, keys=outside + inside) == [["Bob"] * 4]
    assert rows("FOR name IN ['nowhere', 7, null] RETURN DOCUMENT(name, 'people/bob')", store) == [None] * 3


def test_the_urn_of_another_collection_may_be_a_key() -> None:
    store = people()
    (bonn,) = rows("RETURN URN('cities/Bonn')", store)
    store.create("notes", [{"_key": bonn, "text": "on the Rhine"}])
    assert rows("RETURN DOCUMENT(notes, @key).text", store, key=bonn) == ["on the Rhine"]
