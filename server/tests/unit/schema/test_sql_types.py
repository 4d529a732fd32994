from __future__ import annotations

from datetime import UTC, datetime, timedelta, timezone

import orjson
import pytest
from hypothesis import given
from hypothesis import strategies as st

from themis_server.metadata.catalog.schemas import Schema, SchemaRecord, decode
from themis_server.schema.sql_types import KEYWORD, SQL_TYPES, TEMPORAL, cast_attributes, cast_operand
from themis_server.schema.subschemas import InvalidSchema

MOMENTS = st.datetimes(datetime(2, 1, 1), datetime(9998, 1, 1), timezones=st.just(UTC))
DATE = {KEYWORD: "date"}
RECURSIVE = {"properties": {"a": DATE, "parts": {"items": {"$ref": "#"}}}}
UUID = "00000000-0000-4000-8000-000000000000"


@pytest.mark.medium
@given(MOMENTS, st.integers(-720, 720), st.sampled_from(TEMPORAL), st.sampled_from("T "))
def test_a_cast_keeps_the_time_and_is_idempotent(moment, offset, sql_type, separator):
    cast = cast_operand(moment.astimezone(timezone(timedelta(minutes=offset))).isoformat(separator), sql_type)
    assert datetime.fromisoformat(cast).replace(tzinfo=UTC) == moment
    assert cast == cast_operand(moment.replace(tzinfo=None).isoformat(), sql_type) == cast_operand(cast, sql_type)


@pytest.mark.parametrize("sql_type", SQL_TYPES)
def test_other_values_stay(sql_type):
    values = [
        None,
        True,
        {},
        [["2024-02-01 00:00"]],
        1e300,
        "",
        "2024-02-30 10:00",
        "infinity",
        "P1X",
    ]
    assert cast_operand([*values, "0001-01-01T00:00+01:00"], sql_type) == [*values, "0001-01-01T00:00+01:00"]
    assert cast_attributes({"a": sql_type}, {"a": 5}) == {}


@pytest.mark.parametrize(
    ("text", "conforms"),
    [
        ("abc", False),
        ("", False),
        ("1,5", False),
        ("NaN", True),
        ("999.995", False),
        ("1e9999", False),
        ("Infinity", False),
    ],
)
def test_a_numeric_refuses_a_string_that_is_no_number(text, conforms):
    price = {KEYWORD: "numeric(5,2)"}
    record = SchemaRecord({"properties": {"price": price}})
    prepared = Schema(record, 1).prepare_document(orjson.dumps({"price": text}), UUID, 0, 99)
    assert [one.pointer for one in prepared.violations] == ([] if conforms else ["/price"])


def test_a_numeric_casts_a_number_in_quotes():
    price = {KEYWORD: "numeric(22,2)"}
    schema = Schema(Schema(SchemaRecord({"properties": {"a": price, "b": {"items": price}}}), 0).compile(), 1)
    prepared = schema.prepare_document(b'{"a":"7.555","b":["-5","12345678901234567890.125"]}', UUID, 0, 99)
    assert (prepared.document, prepared.violations) == (b'{"a":7.56,"b":[-5,12345678901234567890.13]}', [])
    assert schema.prepare_patch(b'{"a":"7.5"}', b'{"n":2}', UUID, 99)[:2] == (b'{"n":2,"a":7.50}', [])


def test_a_document_from_before_the_type_is_a_violation_until_it_is_written():
    schema = Schema(SchemaRecord({"properties": {"at": {KEYWORD: "timestamp"}}}), 1)
    old = b'{"at":"2024-02-01T00:00:00Z","n":1.50}'
    assert not schema.conforms(old, UUID)
    assert schema.prepare_document(old, UUID, 0, 99).document == b'{"at":"2024-02-01T00:00:00.000","n":1.50}'
    assert schema.prepare_patch(old, b'{"n":2}', UUID, 99)[:2] == (b'{"n":2,"at":"2024-02-01T00:00:00.000"}', [])


@pytest.mark.parametrize(
    ("schema", "message"),
    [
        ({"properties": {"a": {KEYWORD: "timetz"}}}, "must be one of date, "),
        *[
            ({"properties": {"a": {KEYWORD: wrong}}}, "must be one of date, ")
            for wrong in ("numeric", "numeric(0,0)", "numeric(1001)", "date(1)", "time(10)", "char(3)")
        ],
        ({"properties": {"a": {KEYWORD: ["date"]}}}, "must be one of date, "),
        ({"properties": {"a": {"x-themis-typ": "date"}}}, "no keyword 'x-themis-typ'; did you mean x-themis-type"),
        ({"properties": {"a": DATE | {"default": "2027-02-30"}}}, "default does not fit.*no valid date"),
        ({"properties": {"a": {"items": DATE, "default": ["soon"]}}}, "default does not fit"),
        ({"properties": {"a": {KEYWORD: "numeric(3,1)", "default": 99.99}}}, "default does not fit.*overflows"),
        ({KEYWORD: "date"}, "not to the document"),
        ({"$defs": {"a": DATE}}, "no attribute uses it"),
        ({"properties": {"a": {"additionalProperties": DATE}}}, "by way of /properties/a/additionalProperties"),
        ({"properties": {"a": {"anyOf": [DATE, {"type": "number"}]}}}, "depend on the document's content"),
        ({"properties": {"a": {"prefixItems": [{}], "items": DATE}}}, "depend on the document's content"),
        ({"properties": {"a": DATE, "b": {"not": {"$ref": "#/properties/a"}}}}, "depend on the document's content"),
        ({"if": {}, "then": {"properties": {"a": DATE}}}, "depend on the document's content"),
        ({"properties": {"a": {"allOf": [DATE, {KEYWORD: "time"}]}}}, "both"),
        (RECURSIVE, "contains itself"),
        (
            {
                "$ref": "#/$defs/0",
                "$defs": {"10": DATE}
                | {str(n): {"properties": {key: {"$ref": f"#/$defs/{n + 1}"} for key in "ab"}} for n in range(10)},
            },
            "1024 nested paths",
        ),
    ],
)
def test_a_type_that_would_have_no_effect_is_refused(schema, message):
    with pytest.raises(InvalidSchema, match=message):
        Schema(SchemaRecord(schema), 1).compile()


def test_a_schema_that_an_earlier_release_stored_keeps_its_meaning():
    schema = decode(orjson.dumps({"schema": RECURSIVE}), 1)
    prepared = schema.prepare_document(b'{"a":"2024-2-1","parts":[{"a":"2024-2-1"}]}', UUID, 0, 99)
    assert prepared == (b'{"a":"2024-02-01","parts":[{"a":"2024-2-1"}]}', "", [])
