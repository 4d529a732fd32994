"""Fields are found in documents that are not alike."""

from __future__ import annotations

import json

import msgspec

from server.tests.unit.inprocess import InProcess, prefix, uuid
from themis_server.api.results.previews import preview
from themis_server.gateway.reads.sampling import FIELDS_MAX, fields_of, sample_fields_of
from themis_server.gateway.request.context import BACKGROUND
from themis_server.statemachine.commands.command import WriteOp


def test_members_and_types_are_counted_by_documents() -> None:
    found = fields_of([{"a": [1, "x", 2.5], "b": {"c": None}}, {"a": [], "b": 1}, {"b": True}, {}])
    assert [field[:4] for field in found] == [
        ("b", 3, {"object": 1, "number": 1, "boolean": 1}, ["b"]),
        ("a", 2, {"array": 2}, ["a"]),
        ("a[*]", 1, {"number": 1, "string": 1}, None),
        ("b.c", 1, {"null": 1}, ["b", "c"]),
    ]


def test_times_are_counted_among_the_strings() -> None:
    (field,) = fields_of([{"at": one} for one in ("2026-01-08", "2026-01-08 12:00Z", "2026-02-30", "soon", 5)])
    assert (field.types, field.times) == ({"string": 4, "number": 1}, 2)


def test_names_tell_apart_what_has_the_same_path() -> None:
    found = fields_of([{"a.b": 1, "a": {"b": "x"}, "c[*]": True, "c": [{"d": None}], ".No.": 2}])
    assert [(field.path, field.names, *field.types) for field in found] == [
        ("a.b", ["a.b"], "number"),
        ("a", ["a"], "object"),
        ("a.b", ["a", "b"], "string"),
        ("c[*]", ["c[*]"], "boolean"),
        ("c", ["c"], "array"),
        ("c[*]", None, "object"),
        ("c[*].d", None, "null"),
        (".No.", [".No."], "number"),
    ]


def test_deep_and_wide_documents_have_an_end() -> None:
    deep: dict[str, object] = {}
    for _ in range(50):
        deep = {"in": deep}
    assert [field.path for field in fields_of([deep])] == ["in", "in.in", "in.in.in", "in.in.in.in"]
    assert len(fields_of([{f"m{number}": 1 for number in range(2000)}])) == FIELDS_MAX


async def test_documents_are_taken_from_all_over_the_collection() -> None:
    async with InProcess() as node:
        for number in range(64):
            place = f"{4 * number:02x}{uuid(number)[2:]}"
            await node.entities.write(
                BACKGROUND, WriteOp.PUT, prefix("people").text, place, b'{"n":%d}' % number, None, None, ""
            )
        collection = node.catalog.collection("app", "people")
        assert (await sample_fields_of(node.scanner, node.handle(collection), 8))[0] == 8
        count, fields = await sample_fields_of(node.scanner, node.handle(collection), 1000)
        assert (count, fields[0].documents) == (64, 64)


def test_a_preview_shortens_texts_and_leaves_out_what_is_long() -> None:
    document = {"name": "Ä" * 500, "embedding": [0.5] * 500, "n": 9007199254740993, "tags": ["a"]}
    members, cut = preview(json.dumps(document).encode())
    assert json.loads(msgspec.json.encode(members)) == {"name": "Ä" * 200, "n": 9007199254740993, "tags": ["a"]}
    assert cut == {"name": 3002, "embedding": 2500}
    members, cut = preview(json.dumps({f"m{number}": number for number in range(700)}).encode())
    assert (len(members), len(cut)) == (500, 200)
