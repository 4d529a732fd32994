"""Extracting attributes gives the same values as decoding the whole document, however it is formatted."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Sequence
from random import Random
from typing import Any

import msgspec
import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from themis_server.storage import attributes, exact_json, values

NAMES = (
    "a",
    "b",
    "",
    "é",
    "dep_delay",
    'q"',
    '":1,"b',
    ",",
    "a name that is longer than any word of a machine, or two",
)
SETS = (["a", "b"], ["dep_delay"], ["é", ""], ['q"'], ['":1,"b', "a"], [","], list(NAMES))
"""Some are searched for, others take a walk."""
MANY = 300
"""From 256 entities on, values are remembered."""

_blanks = st.text(" \t\n\r", max_size=1)
_string = st.builds(lambda text, is_ascii: json.dumps(text, ensure_ascii=is_ascii), st.text(max_size=30), st.booleans())
_number = st.from_regex(r"-?(0|[1-9][0-9]{0,24})(\.[0-9]{1,20})?([eE][+-]?[0-9]{1,2})?", fullmatch=True)
_name = st.sampled_from(NAMES).map(lambda name: json.dumps(name, ensure_ascii=False))
_scalar = _string | _number | _name | st.sampled_from(["null", "true", "false", "-0", "-0.0", "18446744073709551616"])


def _joined(items: st.SearchStrategy[str], ends: str) -> st.SearchStrategy[str]:
    return (
        st.lists(st.tuples(_blanks, items, _blanks).map("".join), max_size=5)
        .map(",".join)
        .map(lambda inner: f"{ends[0]}{inner}{ends[1]}")
    )


def _object(items: st.SearchStrategy[str]) -> st.SearchStrategy[str]:
    names = _name | st.sampled_from(['"\\u0061"', '"\\""'])
    return _joined(st.tuples(names, _blanks, st.just(":"), _blanks, items).map("".join), "{}")


_value = st.recursive(_scalar, lambda inner: _joined(inner, "[]") | _object(inner), max_leaves=6)
_document = st.tuples(_blanks, _object(_value) | _object(_scalar), _blanks).map("".join)


def _stored(document: str | bytes, name: str = "") -> bytes:
    return values.pack(7, document.encode() if isinstance(document, str) else document, name)


def _expected(names: Sequence[str], stored: Sequence[bytes]) -> str:
    decode = msgspec.json.Decoder(float_hook=exact_json.parse_float).decode
    documents = [decode(values.document_of(one)) for one in stored]
    return _exactly([tuple(document.get(name) for name in names) for document in documents])


def _exactly(rows: Sequence[tuple[Any, ...]]) -> str:
    return repr(rows)  # 1, 1.0 and True are equal


@pytest.mark.slow
@given(st.lists(_document, min_size=1, max_size=5), st.sampled_from(SETS), st.sampled_from(["", "alice"]))
@example(['{"a":60000000000.000001}'], ["a", "b"], "")
def test_values_are_those_of_the_whole_document(documents: list[str], names: list[str], name: str) -> None:
    stored = [_stored(document, name) for document in documents]
    reader = attributes.reader(names)
    assert _exactly([reader.row(one) for one in stored]) == _expected(names, stored)
    many = stored * MANY
    assert _exactly(list(zip(*reader.scan().columns(many), strict=True))) == _expected(names, many)


@pytest.mark.medium
@given(_document, st.sampled_from(SETS))
def test_raw_json_is_returned_as_stored(document: str, names: list[str]) -> None:
    raw = msgspec.json.decode(document, type=dict[str, msgspec.Raw])
    (*columns,) = attributes.text_reader(names).scan().columns([_stored(document)] * MANY)
    assert columns == [[bytes(raw.get(name, b"null"))] * MANY for name in names]


@pytest.mark.medium
def test_cached_values_are_not_confused_with_their_replacements() -> None:
    random = Random(7)
    written = [f"{random.choice('-1')}{random.randrange(10 ** random.randrange(1, 30))}" for _ in range(20_000)]
    written = [text for text in written if not text.startswith("-0")] * 2
    stored = [_stored(f'{{"a":{text}}}') for text in written]
    (found,) = attributes.reader(["a"]).scan().columns(stored)
    assert found == [int(text) for text in written]


def test_what_fails_a_test_is_left_out_and_nothing_else() -> None:
    random = Random(7)
    pairs = [(random.randrange(50), random.choice("xyz")) for _ in range(5_000)]
    stored = [_stored(msgspec.json.encode({"a": a, "b": b})) for a, b in pairs]
    asked: list[Any] = []

    def is_small(value: Any) -> bool:
        asked.append(value)
        return bool(value < 10)

    scan = attributes.reader(["b", "a"]).scan([(1, is_small), (0, lambda value: value != "x"), (0, "xy".__contains__)])
    first, second = ([*zip(*scan.columns(page), strict=True)] for page in (stored[:2_000], stored[2_000:]))
    expected = [(b, a) for a, b in pairs if a < 10 and b == "y"]
    assert [row for row in first + second if row[1] < 10 and row[0] == "y"] == expected
    assert len(second) < len(pairs) / 10, "by then all values have been seen"
    assert len(asked) == 50, "each value is tested once"


def test_the_prefilter_drops_only_values_that_it_can_rule_out() -> None:
    random = Random(7)
    pairs = [(random.choice([at, str(at), [at]]), random.randrange(3)) for at in range(5_000)]
    stored = [_stored(msgspec.json.encode({"a": a, "b": b})) for a, b in pairs]

    scan = attributes.reader(["a", "b"]).scan(among=[(0, {at: 0 for at in range(0, 5_000, 2)}), (1, {1, 2})])
    found = list(zip(*scan.columns(stored), strict=True))

    wanted = [(a, b) for a, b in pairs if b and (a.__class__ is list or (a.__class__ is int and a % 2 == 0))]
    assert found[-1_000:] == wanted[-1_000:]


@pytest.mark.parametrize("text", ["1e400", '"\\ud800"', "01", "1.", "tru", "+1", "NaN", "[1", '"\n"', "", "1 2", "{]"])
@pytest.mark.parametrize("names", [["a"], list(NAMES)])
def test_a_damaged_value_is_rejected(text: str, names: list[str]) -> None:
    for document in (f'{{"a":{text}}}', f'{{"b":1,"a":{text},"c":2}}'):
        with pytest.raises(msgspec.DecodeError):
            attributes.reader(names).row(_stored(document))


@pytest.mark.parametrize("form", [b"\x02\x04", b"\x02\x08", b"\x03\0", b"\x02\x10", b"\x01\x01"])
def test_a_form_that_cannot_be_read_is_rejected(form: bytes) -> None:
    stored = form + _stored('{"a":1}')[2:]
    with pytest.raises(values.UnreadableValue):
        attributes.reader(["a"]).row(stored)
    with pytest.raises(values.UnreadableValue):
        attributes.reader(["a"]).scan().columns([stored])


def test_fields_that_stay_readable_do_not_hide_the_document() -> None:
    clear = b'{"a":2}'
    stored = b"\x02\x02" + _stored("")[2:] + len(clear).to_bytes(4) + clear + b'{"a":1}'
    assert attributes.reader(["a"]).row(stored) == (1,)


@pytest.mark.medium
@given(st.binary(max_size=60) | st.text('{}[]":,\\a1 \x00é', max_size=40).map(str.encode), st.sampled_from(SETS))
def test_whatever_is_stored_is_read_or_rejected(stored: bytes, names: list[str]) -> None:
    for one in (stored, _stored(stored), _stored(b'{"a":' + stored), _stored(b'{"a":1,' + stored + b"}")):
        try:
            expected = _expected(names, [one])
        except Exception:
            expected = None
        try:
            found = attributes.reader(names).row(one)
        except (msgspec.DecodeError, values.UnreadableValue, UnicodeDecodeError, IndexError):
            assert expected is None
        else:
            assert expected in (None, _exactly([found]))


_EATER = """
import resource
from themis_server.storage import attributes, exact_json, values
from themis_server.worker.processes.memory import ProcessMemory

reader, page, kept = attributes.READER(["a"]), [values.pack(1, b'{"a":FORM}')] * COUNT, []
resource.setrlimit(resource.RLIMIT_DATA, (ProcessMemory().usage().data + (16 << 20), resource.RLIM_INFINITY))
try:
    while True:
        kept.append(reader.scan().columns(page))
except MemoryError:
    kept.clear()
    print("refused")
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("reader", "form"), [("reader", "1000"), ("reader", "0.5"), ("reader", '"xyz"'), ("text_reader", "1")]
)
@pytest.mark.parametrize("count", [0, 200])  # without any, it is the list or the tuple that finds no room
def test_a_query_over_its_memory_limit_gets_an_error(reader: str, form: str, count: int) -> None:
    program = _EATER.replace("FORM", form).replace("READER", reader).replace("COUNT", str(count))
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=False, timeout=60)
    assert (done.returncode, done.stdout, done.stderr) == (0, "refused\n", "")


@pytest.mark.parametrize("document", [b'{"a":1}', b'{"b":[],"a":1}'])
def test_a_name_may_be_read_twice(document: bytes) -> None:
    assert attributes.reader(["a", "a"]).row(values.pack(1, document)) == (1, 1)
