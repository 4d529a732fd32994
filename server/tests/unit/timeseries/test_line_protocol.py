from __future__ import annotations

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from themis_server.timeseries.columns import Kind
from themis_server.timeseries.line_protocol import Precision, parse
from themis_server.timeseries.rows import RawPoints
from themis_server.timeseries.tags import RESERVED

TYPES = {Kind.FLOAT: float, Kind.INTEGER: int, Kind.BOOLEAN: bool, Kind.TEXT: str}
NOW = 1_700_000_000_123_456_789

Found = dict[tuple[str, tuple[tuple[str, str], ...]], dict[int, dict[str, Any]]]


def read(body: bytes | str, precision: Precision = "ns", errors: int = 0) -> Found:
    """Return (measurement, tags) -> time -> field -> value."""
    parsed = parse(body.encode() if isinstance(body, str) else body, NOW, precision)
    assert parsed.rejected == errors, parsed.errors
    found: Found = {}
    for measurement, some in parsed.series.items():
        for tags, (times, fields, columns, absent) in some:
            rows: dict[int, dict[str, Any]] = {time: {} for time in times}
            for place, ((name, kind), values) in enumerate(zip(fields, columns, strict=True)):
                assert {type(value) for value in values} == {TYPES[kind]}
                for time, value, there in zip(times, values, absent.get(place, [True] * len(times)), strict=True):
                    if there:
                        rows[time][name] = value
            found[measurement, tuple(sorted(tags.items()))] = rows
    return found


def test_a_line_has_tags_fields_and_a_time() -> None:
    line = 'cpu,host=a,core=0 usage=0.64,busy=3i,free=4u,state="up",on=t,off=FALSE,big=1e3 1700000000000000000'
    point = {"usage": 0.64, "busy": 3, "free": 4, "state": "up", "on": True, "off": False, "big": 1000.0}
    assert read(line) == {("cpu", (("core", "0"), ("host", "a"))): {1_700_000_000_000_000_000: point}}


def test_lines_of_a_series_become_its_columns() -> None:
    parsed = parse(b"m,a=1 x=1i,y=2 10\nm,a=2 x=5i,y=6 10\nm,a=1 x=3i,y=4 20\n", NOW)
    first, second = parsed.series["m"]
    assert (first.tags, second.tags, parsed.accepted) == ({"a": "1"}, {"a": "2"}, 3)
    fields = (("x", Kind.INTEGER), ("y", Kind.FLOAT))
    assert first.points == RawPoints([10, 20], fields, [[1, 3], [2.0, 4.0]])
    assert second.points == RawPoints([10], fields, [[5], [6.0]])


@pytest.mark.parametrize(
    ("line", "measurement", "tags", "fields"),
    [
        (r"my\ cpu\,x,ho\ st=a\,b\=c v=1", "my cpu,x", {"ho st": "a,b=c"}, {"v": 1.0}),
        (r'm v\ 1\,2\=3="a \"b\" \\ c, d=e"', "m", {}, {"v 1,2=3": 'a "b" \\ c, d=e'}),
        ('m,path=C:\\dir v="C:\\dir"', "m", {"path": "C:\\dir"}, {"v": "C:\\dir"}),
        ('m,quoted="x" v=""', "m", {"quoted": '"x"'}, {"v": ""}),
        ('m v="one\ntwo # three",w=1i', "m", {}, {"v": "one\ntwo # three", "w": 1}),
        ("Wärme,Ort=Köln °C=21.5", "Wärme", {"Ort": "Köln"}, {"°C": 21.5}),
    ],
)
def test_escapes_and_quotes(line: str, measurement: str, tags: dict[str, str], fields: dict[str, Any]) -> None:
    expected = {(measurement, tuple(sorted(tags.items()))): {5: fields}, ("next", ()): {6: {"x": 1}}}
    assert read(f"{line} 5\nnext x=1i 6") == expected


def test_blank_lines_and_comments_are_skipped() -> None:
    assert read('# a comment v=1 1\n\n   \n#"\nm v=1i 7  \r\n\r\n  m   v=2i   8\n') == {
        ("m", ()): {7: {"v": 1}, 8: {"v": 2}}
    }


@pytest.mark.parametrize(("precision", "unit"), [("ns", 1), ("us", 10**3), ("ms", 10**6), ("s", 10**9)])
def test_timestamps_use_the_precision_and_default_to_now(precision: Precision, unit: int) -> None:
    assert read("m v=1i 17\nm v=2i", precision) == {("m", ()): {17 * unit: {"v": 1}, NOW // unit * unit: {"v": 2}}}


def test_tags_in_another_order_are_the_same_series_and_later_values_win() -> None:
    lines = "m,a=1,b=2 v=1i,w=1i 9\nm,b=2,a=1 v=2i 9\nm,a=1,b=2 v=3i 8\nm,a=1,b=2 x=4i 9"
    assert read(lines) == {("m", (("a", "1"), ("b", "2"))): {8: {"v": 3}, 9: {"v": 2, "w": 1, "x": 4}}}


def test_integers_beside_decimals_are_decimals() -> None:
    assert read("m v=1i 1\nm v=2.5 2") == {("m", ()): {1: {"v": 1.0}, 2: {"v": 2.5}}}


@pytest.mark.parametrize(
    ("line", "reason"),
    [
        ("m", "missing fields"),
        ("m 5", "invalid field format"),
        ("m v= 5", "invalid field format"),
        ("m =1 5", "invalid field format"),
        ("m v=1, 5", "invalid field format"),
        ("m a=1=2,3 5", "invalid field format"),
        ('m v="open 5', "unterminated string"),
        ("m v=abc 5", "invalid value 'abc'"),
        ("m v=nan 5", "invalid value 'nan'"),
        ("m v=1_000 5", "invalid value '1_000'"),
        ("m v=1e999 5", "invalid value"),
        ("m v=١ 5", "invalid value"),
        ("m v=1.5i 5", "invalid value"),
        ("m v=9223372036854775808i 5", "out of range"),
        ("m v=-1u 5", "out of range"),
        ("m v=1 5.5", "bad timestamp"),
        ("m v=1 1_0", "bad timestamp"),
        ("m v=1 5 6", "bad timestamp"),
        ("m v=1 99999999999999999999", "time outside range"),
        ("m,tag v=1 5", "a tag is not name=value"),
        ("m,tag= v=1 5", "a tag is not name=value"),
        ("m,a=1,a=2 v=1 5", "duplicate tags"),
        ("m,_key=1 v=1 5", "a tag cannot be called '_key'"),
        (f"m,a={'x' * 5000} v=1 5", "at most 4096 bytes"),
        (f"m {'x' * 300}=1 5", "at most 256 characters"),
        (",a=1 v=1 5", "missing measurement"),
        ('m good="x" 5', "field good is a string, but was a number in an earlier line"),
    ],
)
def test_a_bad_line_is_named_and_the_others_count(line: str, reason: str) -> None:
    parsed = parse(f"m good=1i 1\n{line}\nm good=2i 2".encode(), NOW)
    assert [(error.line, reason in error.reason) for error in parsed.errors] == [(2, True)], parsed.errors
    assert (parsed.accepted, parsed.rejected) == (2, 1)
    (one,) = parsed.series["m"]
    assert one.points.values == [[1, 2]]


def test_a_line_that_is_not_utf8_is_rejected() -> None:
    assert read(b'm v=1i 1\nm v="\xff" 2\nm v=3i 3', errors=1) == {("m", ()): {1: {"v": 1}, 3: {"v": 3}}}


def test_only_the_first_errors_are_reported() -> None:
    parsed = parse(b"\n".join([b"m v=x"] * 1000), NOW)
    assert (parsed.rejected, [error.line for error in parsed.errors]) == (1000, list(range(1, 21)))


names = st.text(st.characters(exclude_categories=["Cs"], exclude_characters="\\\n\r\t\0"), min_size=1).filter(
    lambda text: text.strip(" #") == text and text not in RESERVED
)
contents = st.text(st.characters(exclude_categories=["Cs"]))
anything = (
    st.integers(-(2**63), 2**63 - 1) | st.floats(allow_nan=False, allow_infinity=False) | st.booleans() | contents
)


def escaped(text: str, characters: str = ",= ") -> str:
    return "".join(f"\\{character}" if character in characters else character for character in text)


def written(value: Any) -> str:
    if isinstance(value, str):
        return '"' + value.replace("\\", "\\\\").replace('"', '\\"') + '"'
    return f"{value}i" if type(value) is int else str(value)


@pytest.mark.medium
@given(
    st.lists(
        st.tuples(names, st.dictionaries(names, names, max_size=3), st.dictionaries(names, anything, min_size=1)),
        max_size=5,
    )
)
def test_whatever_is_written_by_the_rules_is_read(lines: list[tuple[str, dict[str, str], dict[str, Any]]]) -> None:
    body = ""
    expected: Found = {}
    for time, (measurement, tags, fields) in enumerate(lines):
        tags = {"line": str(time), **tags}
        body += escaped(measurement, ", ") + "".join(f",{escaped(tag)}={escaped(value)}" for tag, value in tags.items())
        body += " " + ",".join(f"{escaped(name)}={written(value)}" for name, value in fields.items()) + f" {time}\n"
        expected.setdefault((measurement, tuple(sorted(tags.items()))), {})[time] = fields
    assert read(body) == expected


@pytest.mark.medium
@given(st.binary() | st.text('m,= "\\\n#1i.', max_size=60).map(str.encode))
def test_nothing_breaks_the_parser(body: bytes) -> None:
    parsed = parse(body, NOW)
    assert parsed.accepted + parsed.rejected <= body.count(b"\n") + 1


@pytest.mark.medium
def test_sparse_series_share_a_limit_and_the_others_are_accepted() -> None:
    sparse = [f"m,host={host} f{n}=1 {n}" for host in "ab" for n in range(1100)]
    alternating = [f"m,host=c f{n % 20}=1 {n}" for n in range(1100)]

    parsed = parse("\n".join([*sparse, *alternating]).encode(), 0)

    assert [one.tags["host"] for one in parsed.series["m"]] == ["a", "c"]
    assert (parsed.accepted, parsed.rejected) == (2200, 1100)
    assert "1,100 different fields in 1,100 lines" in parsed.errors[0].reason


def test_a_text_is_not_repeated_for_the_lines_that_lack_it() -> None:
    (series,) = parse(b'm note="long" 1\nm n=1 2', 0).series["m"]
    assert series.points.values[0] == ["long", ""]
