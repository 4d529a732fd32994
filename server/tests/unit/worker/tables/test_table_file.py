"""Documents become a file and a query, from which DuckDB reads every value as it was written."""

import json
import random
from datetime import UTC, date, datetime, time
from decimal import Decimal
from uuid import UUID

import duckdb
import numpy as np
import pandas as pd
import pytest

from themis_server.indexes.derived_files import PLAINTEXT_FILES
from themis_server.schema.sql_names import FILE_PREFIX, distinct_names
from themis_server.schema.table_types import declared_types
from themis_server.storage import keys, values
from themis_server.timeseries.columns import by_kind, encode_presence, encode_values, kind_of, string_array
from themis_server.timeseries.field_types import PointTypes
from themis_server.timeseries.points import Column
from themis_server.timeseries.rows import SeriesArrays, StoredColumn
from themis_server.worker.tables import chunks, points, table_file, views
from themis_server.worker.tables.chunks import Documents
from themis_server.worker.tables.table_file import TableFile, TableWriter
from themis_server.worker.tables.views import Part
from tools.matrices import seeds

pytestmark = pytest.mark.medium
INSTANT = "TIMESTAMP WITH TIME ZONE"
TYPES = [
    ("1 null -0 9223372036854775807 -9223372036854775808", "", "BIGINT"),
    ("1 9223372036854775808 18446744073709551615", "", "DECIMAL(38,0)"),
    ("1 1.5 2.0 1E5 1e-7 19.90 0.30000000000000004 1e308 5e-324 9007199254740992", "", "DOUBLE"),
    ("1700000000000001 -9007199254740991 0.005", "", "DOUBLE"),
    ("1700000000000000001 9223372036854775000 0.5", "", "DECIMAL(38,1)"),
    ("9007199254740993 0.005", "", "DECIMAL(38,3)"),
    ("12345678901234567.89 1 -0.125 1e3 0e-99", "", "DECIMAL(38,3)"),
    ("0.1000000000000000055511151231257827 1.500000000000000000000000000000000000000000", "", "DECIMAL(38,34)"),
    ("0.1000000000000000055511151231257827 12345", "", "JSON"),
    ("1e-400 1", "", "JSON"),
    ("true false null", "", "BOOLEAN"),
    ("true 1", "", "JSON"),
    ('1 "1"', "", "JSON"),
    ('[1.10] {"a":7.000000000000000321} "a"', "", "JSON"),
    ("null", "", '"NULL"'),
    ("19.90 5 -0.125 1e-6 999999999999.999999", "", "DECIMAL(18,6)"),
    ("2.0 3", "", "DECIMAL(18,1)"),
    ("0.5 0.1234567", "", "DOUBLE"),
    ("1 2", "NUMBER", "DECIMAL(18,0)"),
    ("1 0.30000000000000004", "NUMBER", "DOUBLE"),
    ("0.10 7", "DECIMAL", "DECIMAL(38,1)"),
    (r'"" "null" "a\"b\\" "\u0000\ud83d\ude00" "é" null', "", "VARCHAR"),
    ('"2024-02-29" "0001-01-01" "9999-12-31"', "", "DATE"),
    ('"2024-02-29" "2023-02-29"', "", "VARCHAR"),
    ('"2024-13-01"', "", "VARCHAR"),
    ('"2024-04-00"', "", "VARCHAR"),
    ('"0000-01-01"', "", "VARCHAR"),
    ('"2024-02-29" "2024-02-29T00:00:00Z" null', "", INSTANT),
    ('"2024-02-29" "2024-02-29T10:00"', "", "TIMESTAMP"),
    ('"2024-02-29" "2024-02-29T10:00:00.000Z"', "DATE", INSTANT),
    ('"2024-02-29" "2024-02-29T10:00:00.123456000"', INSTANT, INSTANT),
    ('"2024-02-29" "10:00:00"', "", "VARCHAR"),
    ('"2013-01-01T10:00:00Z" "1013-01-01T10:00:00.5+00:00" "2013-01-01T10:00:00.123456000Z"', "", INSTANT),
    ('"2013-01-01T10:00:00.123456789Z" "1678-01-01" "2261-12-31T23:00" "2013-01-01T10"', "", "TIMESTAMPTZ_NS"),
    ('"1960-01-01T10:00:00.0000001" "2013-01-01"', "", "TIMESTAMP_NS"),
    ('"2013-01-01T10:00:00.123456789012+02:00"', INSTANT, "TIMESTAMPTZ_NS"),
    ('"2013-12-31T23:59:59.999999999Z" "9999-12-31"', "", INSTANT),
    ('"2013-01-01T10:00:00+02:00" "2013-01-01T23:30-05:30" "2013-01-01T00:00:00.250000000-0030"', "", INSTANT),
    ('"2013-01-01T10:00+23" "2013-01-01T10:00Z"', "", INSTANT),
    ('"2013-01-01T10:00:00+24:00"', "", "VARCHAR"),
    ('"2013-01-01T10:00:00+02:00" "2013-01-01T10:00:00"', "", INSTANT),
    ('"2016-12-31T23:59:60Z"', "", "VARCHAR"),
    ('"2013-01-01T10:00:00" "2013-01-01T10:01" "0001-01-01T00:00:00.5"', "", "TIMESTAMP"),
    ('"2013-01-01T10:00:00.000" "2013-01-01T10:00:00"', "TIMESTAMP", "TIMESTAMP"),
    ('"08:30:00" "23:59:59.000001"', "TIME", "TIME"),
    ('"2024-02-29"', "VARCHAR", "VARCHAR"),
    ('"2024-02-29" "infinity"', "DATE", "VARCHAR"),
    ("2.0 1e3 9223372036854775807", "BIGINT", "BIGINT"),
    ("2 2.5", "BIGINT", "DECIMAL(18,1)"),
    ("1 2", "DOUBLE", "DOUBLE"),
    ("9007199254740993", "DOUBLE", "BIGINT"),
    ("999.99 -1.500 0 1e2", "DECIMAL(5,2)", "DECIMAL(5,2)"),
    ("0.5 0", "DECIMAL(2,2)", "DECIMAL(2,2)"),
    ("1000", "DECIMAL(5,2)", "BIGINT"),
    ("1.005", "DECIMAL(5,2)", "DECIMAL(18,3)"),
    ("null", "DATE", "DATE"),
    ('1 "a"', "JSON", "JSON"),
]
READERS = {
    "DATE": date.fromisoformat,
    "TIME": time.fromisoformat,
    "TIMESTAMP": datetime.fromisoformat,
    INSTANT: lambda text: (read := datetime.fromisoformat(text)).replace(tzinfo=read.tzinfo or UTC).astimezone(UTC),
}


@pytest.fixture(scope="module")
def engine():
    with duckdb.connect(config={"threads": 1}) as connection:
        yield connection


def exact(text):
    return json.loads(text, parse_float=Decimal)


def key_of(number):
    return keys.entity_prefix(1, 7) + (number << 8).to_bytes(16)


def write(folder, documents, declared=None, edges_of=None):
    pairs = [(key_of(at), values.pack(1, one.encode())) for at, one in enumerate(documents)]
    source = Documents(lambda: [pairs[at : at + 10] for at in range(0, len(pairs), 10)], edges_of)
    summary = TableWriter(PLAINTEXT_FILES, declared or {}, 1 << 28, 0).write(folder / "t", source, {})
    return views.document_table("things", [Part(folder / "t", summary)], declared or {}, has_edges=bool(edges_of))


def read(engine, folder, table):
    result = engine.sql(table.query.replace(FILE_PREFIX, f"{folder}/"))
    described = [(one.name, engine.sqltype(one.type)) for one in table.columns]
    assert list(zip(result.columns, result.types, strict=True)) == described
    return result.to_arrow_table().to_pylist()


def assert_same(found, text, sql_type):
    written = exact(text)
    if written is None:
        assert found is None
    elif sql_type == "JSON":
        assert found == text
    elif sql_type.endswith("_NS"):
        assert found == pd.Timestamp(written, tz="UTC" if "TZ" in sql_type else None)
    elif sql_type == "DOUBLE":
        assert Decimal(repr(found)) == written
    else:
        assert found == READERS.get(sql_type, lambda same: same)(written)


@pytest.mark.parametrize(("texts", "declared", "expected"), TYPES)
def test_a_column_has_the_declared_or_the_narrowest_type_that_loses_nothing(
    engine, tmp_path, texts, declared, expected
):
    table = write(tmp_path, [f'{{"a" : {text} }}' for text in texts.split()], {"a": declared} if declared else {})
    assert table.columns[1].type == expected
    for row, text in zip(read(engine, tmp_path, table), texts.split(), strict=True):
        assert_same(row["a"], text, expected)


@pytest.mark.parametrize("seed", seeds(3))
def test_any_mixture_of_values_is_kept_wherever_the_odd_one_comes(engine, tmp_path, monkeypatch, seed):
    monkeypatch.setattr(chunks, "_CHUNK_ROWS", 10)
    monkeypatch.setattr(table_file, "_GROUP_ROWS", 20)
    rng, columns = random.Random(seed), {}
    for number in range(30):
        usual, odd = rng.choice(TYPES)[0].split(), rng.choice(TYPES)[0].split()
        if number % 2:
            usual = [
                f"{rng.randrange(-(10**size), 10**size)}.{rng.randrange(10**size)}" for size in range(number // 2 + 1)
            ]
        columns[f"c{number}"] = texts = [rng.choice([*usual, None]) for _ in range(50)]
        texts[rng.randrange(50)] = rng.choice(odd)
    members = [[f'"{name}":{texts[at]}' for name, texts in columns.items() if texts[at]] for at in range(50)]
    table = write(tmp_path, ["{" + ",".join(rng.sample(one, len(one))) + "}" for one in members])
    types = {one.name: one.type for one in table.columns}
    for at, row in enumerate(read(engine, tmp_path, table)):
        for name, texts in columns.items():
            assert_same(row[name], texts[at] or "null", types[name])
    wanted = [key_of(0), key_of(19), key_of(19)[:-1] + b"\1", key_of(20), key_of(49), key_of(50)]
    assert TableFile(PLAINTEXT_FILES, tmp_path / "t").rows_of(wanted).tolist() == [0, 19, 20, 49]


ORDER = {
    "properties": {
        "lines": {"anyOf": [{"type": "array", "items": {"$ref": "#/$defs/Line"}}, {"type": "null"}]},
    },
    "$defs": {
        "Line": {
            "type": "object",
            "properties": {
                'the "price", (net)': {"type": "number"},
                "tax": {"x-themis-type": "numeric(19,2)"},
                "tags": {"type": "array", "items": {"type": "string"}},
                "sent": {"type": "object", "properties": {"on": {"type": "string", "format": "date"}, "by": {}}},
                "parts": {"type": "array", "items": {"$ref": "#/$defs/Line"}},
            },
        }
    },
}
LINES = (
    'STRUCT("the ""price"", (net)" DECIMAL(18,3), "tax" DECIMAL(19,2), "tags" VARCHAR[], '
    '"sent" STRUCT("on" DATE, "by" "NULL"), "parts" JSON[])[]'
)


@pytest.mark.parametrize(
    ("odd", "expected"),
    [
        ("[]", LINES),
        ('[{"tags":["a",1]}]', LINES.replace("VARCHAR", "JSON")),
        ('[{"sent":{"by":7}}]', LINES.replace('"NULL"', "BIGINT")),
        ('[{"sent":{"undeclared":1}}]', "JSON"),
        ('[{"tags":"a"}]', "JSON"),
        ("[1]", "JSON"),
        ("{}", "JSON"),
    ],
)
def test_what_a_schema_describes_becomes_lists_and_structs(engine, tmp_path, monkeypatch, odd, expected):
    monkeypatch.setattr(chunks, "_CHUNK_ROWS", 10)
    first = r'[ {"the \"price\", (net)":0.125, "tax":12345678901234567.89, "tags":["é\n",null]}, null ]'
    second = '[{"sent":{"on":"2024-02-29"},"parts":[{"tax":1.10}],"tags":[]}]'
    texts = [first, second, "null", *["[]"] * 20, odd]
    table = write(tmp_path, [*[f'{{"lines":{one}}}' for one in texts], "{}"], declared_types(ORDER))
    assert table.columns[1].type == expected
    found = [row["lines"] for row in read(engine, tmp_path, table)]
    if expected == "JSON":
        assert found == [*[None if one == "null" else one for one in texts], None]
    elif expected == LINES:
        empty = dict.fromkeys(ORDER["$defs"]["Line"]["properties"])
        sent = {"sent": {"on": date(2024, 2, 29), "by": None}, "parts": ['{"tax":1.10}'], "tags": []}
        assert found == [[empty | exact(first)[0], None], [empty | sent], None, *[[]] * 21, None]
    summary = TableFile(PLAINTEXT_FILES, tmp_path / "t").summary
    without_odd = summary.classes(frozenset([len(texts) - 1]))
    assert table_file.layout_of(declared_types(ORDER), None, without_odd) == {"lines": LINES}


@pytest.mark.parametrize(("odd", "item"), [("[ 1, null,\n2.50 ]", "DOUBLE"), ("[12345678901234567.89]", "JSON")])
def test_a_vector_is_a_list_of_its_doubles(engine, tmp_path, odd, item):
    rng = random.Random(1)
    texts = [json.dumps([rng.gauss(0, 0.01) for _ in range(300)]), odd, "[]"]
    declared = {"a": "NUMBER[]", "b": 'STRUCT("v" NUMBER[])'}
    table = write(tmp_path, [f'{{"a":{one},"b":{{"v":{one}}}}}' for one in texts], declared)
    assert table.columns[1].type == f"{item}[]"
    for row, text in zip(read(engine, tmp_path, table), texts, strict=True):
        assert row["a"] == row["b"]["v"] == json.loads(text, parse_float=float if item == "DOUBLE" else str)


def test_a_schema_whose_references_multiply_gives_json_quickly():
    levels = {f"d{n}": {"properties": {f"m{m}": {"$ref": f"#/$defs/d{n + 1}"} for m in range(50)}} for n in range(8)}
    alike = {"type": "object", "properties": {"id": {}, "ID": {}}}
    schema = {"properties": {"tree": {"$ref": "#/$defs/d0"}, "alike": alike}, "$defs": levels}
    assert declared_types(schema) == {"tree": "JSON", "alike": "JSON"}


def test_a_space_may_separate_the_day_from_the_time(engine, tmp_path):
    documents = ['{"a":"2026-03-01 23:30:00-05","b":"2026-03-01 23:30"}', '{"a":"9999-12-31 23:00-00:30"}']
    first, last = read(engine, tmp_path, write(tmp_path, documents))
    assert (first["a"], first["b"].isoformat()) == (datetime(2026, 3, 2, 4, 30, tzinfo=UTC), "2026-03-01T23:30:00")
    assert last["a"] == datetime(9999, 12, 31, 23, 30, tzinfo=UTC)


def test_names_that_sql_cannot_tell_apart_get_numbers(engine, tmp_path):
    document = r'{"a":1,"A":2,"a_1":3,"_KEY":4,"":5,"x\"\u0000":6,"é":7,"É":8,"b":0,"b":9,"Due":10,"due":11}'
    (row,) = read(engine, tmp_path, write(tmp_path, [document], {"Due": "ANY"}))
    key = str(UUID(int=0))
    assert row == {
        **{"_key": key, "_id": f"things/{key}", "_ref": f"things/{key}"},
        **{
            "a_3": 1,
            "A_2": 2,
            "a_1": 3,
            "_KEY_1": 4,
            "_1": 5,
            'x"__1': 6,
            "é": 7,
            "É": 8,
            "b": 9,
            "Due": 10,
            "due_1": 11,
        },
    }
    assert distinct_names(["Users", "orders", "users"]) == ["Users_1", "orders", "users_2"]


def test_a_repeated_or_escaped_name_has_its_last_value_and_the_others_widen_no_type(engine, tmp_path):
    documents = ['{"a":"x","b":1,"a":2}', r'{"\u0061":[],"a":3,"b":"x","\u0062":4}', ' { "b" : 5 } ', "{}"]
    pairs = [(key_of(at), values.pack(1, one.encode(), f"é{at}")) for at, one in enumerate(documents)]
    summary = TableWriter(PLAINTEXT_FILES, {}, 1 << 28, 0).write(tmp_path / "t", Documents(lambda: [pairs], None), {})
    rows = read(engine, tmp_path, views.document_table("t", [Part(tmp_path / "t", summary)], {}, has_edges=False))
    assert summary.layout == {"a": "BIGINT", "b": "BIGINT"}
    assert [(row["_key"], row["a"], row["b"]) for row in rows] == [
        ("é0", 2, 1),
        ("é1", 3, 4),
        ("é2", None, 5),
        ("é3", None, None),
    ]


@pytest.mark.parametrize(("size", "count", "groups"), [(500, 20_000, 1), (200_000, 100, 4)])
def test_only_large_documents_get_small_row_groups(tmp_path, size, count, groups):
    write(tmp_path, [f'{{"a":"{at:0{size}}"}}' for at in range(count)])
    assert len(TableFile(PLAINTEXT_FILES, tmp_path / "t").summary.first_keys) == groups


def test_with_thousands_of_attributes_the_rare_ones_share_a_column(engine, tmp_path):
    documents = [{"n": at, **({"some": True} if at % 50 else {}), f"only{at}": [at]} for at in range(3000)]
    table = write(tmp_path, [*map(json.dumps, documents), "{}"], {"only7": "ANY"})
    assert [one.name for one in table.columns] == ["_key", "only7", "n", "some", "_id", "_ref", "_rest"]
    rows = read(engine, tmp_path, table)
    assert [row["_rest"] and json.loads(row["_rest"]) for row in rows] == [
        None if at in (7, 3000) else {f"only{at}": [at]} for at in range(3001)
    ]
    assert rows[7]["only7"] == "[7]"


def test_a_table_without_rows_has_the_columns_of_its_schema(engine, tmp_path):
    table = write(tmp_path, [], {"b": "DATE", "a": "ANY"})
    assert [(one.name, one.type) for one in table.columns[1:3]] == [("b", "DATE"), ("a", '"NULL"')]
    assert read(engine, tmp_path, table) == []


@pytest.mark.parametrize("others", [0, 501])
def test_the_ends_of_edges_have_one_spelling_too(engine, tmp_path, others):
    uuid = str(UUID(int=5))
    edge = {"_from": f"urn:themis:document:app:users:{uuid}", "_to": f"users/{uuid}"}
    edge |= {f"A{number}": 1 for number in range(others)}
    (row,) = read(engine, tmp_path, write(tmp_path, [json.dumps(edge)], edges_of="app"))
    assert (row["_from"], row["_from_ref"], row["_to_ref"]) == (edge["_from"], edge["_to"], edge["_to"])


def series(tags, times, **fields):
    columns = [
        StoredColumn(name, kind_of(part.values), encode_values(part.values), encode_presence(part.present))
        for name, values in fields.items()
        for part in by_kind(Column(string_array(values)))
    ]
    return SeriesArrays(json.dumps(tags).encode(), np.array(times).tobytes(), tuple(columns))


def read_points(engine, folder, page, types, selected):
    summary = points.point_layout(types, [[one.tags for one in page]], lambda: [page])
    has_rest, is_fine = summary.chosen is not None, types.has_nanoseconds
    columns = points.point_columns(page, summary.layout, has_nanoseconds=is_fine, has_rest=has_rest)
    writer = TableWriter(PLAINTEXT_FILES, {}, 1 << 28, 0)
    writer.write_columns(folder / "t", points.fixed_columns(has_rest=has_rest), summary, [columns])
    table = views.point_table(Part(folder / "t", summary), has_nanoseconds=is_fine)
    return table, engine.sql(f"SELECT {selected} FROM ({table.query})".replace(FILE_PREFIX, f"{folder}/")).fetchall()


@pytest.mark.parametrize(("first_ns", "time_type"), [(-1000, INSTANT), (1, "TIMESTAMPTZ_NS")])
def test_points_have_a_time_their_fields_and_their_tags(engine, tmp_path, first_ns, time_type):
    first = series({"v": "a"}, [first_ns, 2000], v=[1.5, float("-inf")], m=[2.0, float("inf")])
    second = series({"host": "b"}, [3000, 4000], time=["x", ""], v=[1, 2], m=[2**53 + 1, "2"])
    types = PointTypes((("m", "JSON"), ("time", "VARCHAR"), ("v", "DOUBLE")), True, first_ns == 1)
    table, rows = read_points(engine, tmp_path, [first, second], types, "epoch_ns(time), time_1, v, host, v_1, m")
    assert table.columns[0].type == time_type
    assert rows == [
        (first_ns, None, 1.5, None, "a", "2"),
        (2000, None, float("-inf"), None, "a", '"Infinity"'),
        (3000, "x", 1, "b", None, "9007199254740993"),
        (4000, "", 2, "b", None, '"2"'),
    ]


@pytest.mark.parametrize(
    ("time", "value", "sql_type"), [(1, 1, "BIGINT"), (0, 0.5, "BIGINT"), (0, 2**53 + 1, "DOUBLE"), (0, 1, "BOOLEAN")]
)
def test_a_point_that_is_newer_than_the_types_is_never_rounded(engine, tmp_path, time, value, sql_type):
    with pytest.raises(points.TypeOutgrown):
        read_points(engine, tmp_path, [series({}, [time], v=[value])], PointTypes((("v", sql_type),), True), "v")


def test_the_rare_ones_of_very_many_fields_and_tags_are_in_one_column(engine, tmp_path):
    rare = {f"r{n}": [n] for n in range(table_file.COLUMNS_MAX)}
    page = [series({"host": "a"}, range(0, 200_000, 1000), v=[1] * 200), series({"odd": "b"}, [0], **rare)]
    types = PointTypes(tuple((name, "BIGINT") for name in [*rare, "v"]), True)
    table, rows = read_points(engine, tmp_path, page, types, "DISTINCT v, _rest->>'$.fields.r7', _rest->>'$.tags.odd'")
    assert [one.name for one in table.columns] == ["time", "v", "host", "_rest"]
    assert set(rows) == {(1, None, None), (None, "7", "b")}
