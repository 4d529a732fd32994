"""`themis convert` against a real node, on what the plain clients of release 0.7 stored."""

import threading
from datetime import UTC, datetime, timedelta
from decimal import Decimal

import httpx
import pytest

import themis
from themis_cli import convert_command
from themis_cli.main import main

pytestmark = pytest.mark.medium

ALL = ["--decimal", "cost", "--duration", "took", "--datetime", "at"]
CALLS = {
    "less": {"at": "2026-03-01T18:00:00+09:00", "cost": "5.00", "took": "PT9S", "note": "7.50"},
    "more": {"at": "2026-03-01T12:00:00Z", "cost": "200.00", "took": "P2D"},
}
BOUNDS = {"at": datetime(2026, 3, 1, 10, tzinfo=UTC), "cost": Decimal(100), "took": timedelta(minutes=1)}


@pytest.fixture
def db(endpoint, namespace):
    with themis.connect(endpoint, namespace=namespace) as opened:
        yield opened


@pytest.fixture
def convert(endpoint, namespace, capsys, monkeypatch):
    monkeypatch.setattr(convert_command.signal, "signal", lambda *_: None)

    def run(*arguments, status=0):
        found = main(["convert", *arguments, "--url", endpoint, "--namespace", namespace])
        output = capsys.readouterr()
        assert found == status, output
        return output

    return run


@pytest.fixture
def stored(endpoint, namespace):
    """The JSON of a value, as the server has it."""

    def read(expression):
        body = {"query": f"FOR d IN calls RETURN {expression}", "namespace": namespace}
        return httpx.post(f"{endpoint}/query/aql", json=body).text.partition('"results":[')[2].partition('],"extra"')[0]

    return read


@pytest.mark.parametrize("is_indexed", [False, True])
def test_a_range_fails_until_its_attribute_is_converted(db, convert, is_indexed):
    calls = db.collection("calls")
    calls.put_many(CALLS)
    for name, bound in BOUNDS.items():
        if is_indexed:
            calls.create_index([name])
        if name == "at":  # times compare by time in any spelling
            assert [one["_key"] for one in calls.find({name: {"$gt": bound}})] == ["more"]
            continue
        for call in (calls.find, calls.count, calls.delete_where):
            for sign in ("$gt", "$lt"):
                with pytest.raises(themis.QueryError, match="themis convert"):
                    call({name: {sign: bound}})

    assert "to convert:\n  cost: 2\n  took: 2\n  at: 2" in convert("calls", *ALL, "--dry-run").out
    assert calls.get("less")["cost"] == "5.00"
    assert "converted:\n  cost: 2\n  took: 2\n  at: 2" in convert("calls", *ALL).out

    for name, bound in BOUNDS.items():
        assert [one["_key"] for one in calls.find(sort=name)] == ["less", "more"]
        assert [one["_key"] for one in calls.find({name: {"$gt": bound}})] == ["more"]
    converted = calls.get("less")
    assert converted["note"] == "7.50"
    assert "  cost: 0\n  took: 0\n  at: 0" in convert("calls", *ALL).out
    assert calls.get("less") == converted


@pytest.mark.parametrize(
    ("option", "old", "new"),
    [
        ("--decimal", "19.90", "19.90"),
        ("--decimal", "-12345678901234567890.123456789", "-12345678901234567890.123456789"),
        ("--decimal", "123456789012345678901234567890", "123456789012345678901234567890.0"),
        ("--decimal", ["1", None, [2, "3.0"]], "[1,null,[2,3.0]]"),
        ("--duration", "-P1DT0.000001S", "-86400.000001"),
        ("--duration", "PT-1M-30.000000001S", "-90.000000001"),
        ("--duration", "P1Y2DT3H", "31719600"),
        ("--duration", "P0D", "0"),
        ("--datetime", "2026-03-01T00:30:00.123456789+05:45", '"2026-02-28T18:45:00.123456789Z"'),
        ("--datetime", "2026-03-01T12:00:00.250000000Z", '"2026-03-01T12:00:00.250Z"'),
        ("--datetime", "2026-03-01T12:00:00.000500", '"2026-03-01T12:00:00.000500000"'),
        ("--datetime", "2026-03-01", '"2026-03-01"'),
        ("--milliseconds", [1772366400250, "2026-03-01"], '["2026-03-01T12:00:00.250Z","2026-03-01"]'),
        ("--bytes", {"type": "Buffer", "data": [104, 105]}, '"aGk="'),
        ("--bytes", [[104, 105], "aGk="], '["aGk=","aGk="]'),
    ],
)
def test_a_value_keeps_every_digit_and_so_do_its_neighbors(db, convert, stored, option, old, new):
    db.collection("calls").put("a", {"legs": [{"v": old, "fee": Decimal("1.10")}, {}, 3]})
    convert("calls", option, "legs.v")
    assert stored("d.legs") == f'[{{"v":{new},"fee":1.10}},{{}},3]'


@pytest.mark.parametrize(
    ("option", "value"),
    [
        *[("--decimal", one) for one in ("n/a", "NaN", "1E+400", True)],
        *[("--duration", one) for one in ("P1M", "P", "soon")],
        *[("--datetime", one) for one in ("2026-02-30T00:00:00Z", "0001-01-01T00:00:00+09:00", 1700000000000)],
        *[("--bytes", one) for one in ([256], "no base64!", {"a": 1})],
    ],
)
def test_a_value_of_another_type_stays_and_is_named(db, convert, option, value):
    db.collection("calls").put("odd", {"v": value})
    assert "odd: v is " in convert("calls", option, "v", status=1).err
    assert db.collection("calls").get("odd")["v"] == value


def test_an_interrupted_run_continues_after_its_last_page(db, convert, monkeypatch):
    db.collection("calls").put_many({"cost": f"{n}.5"} for n in range(1200))
    apply, pages = convert_command._apply, iter([True, False])

    def interrupted(*arguments):
        if not next(pages, True):
            raise KeyboardInterrupt
        apply(*arguments)

    monkeypatch.setattr(convert_command, "_apply", interrupted)
    after = convert("calls", "--decimal", "cost", status=130).err.split()[-1]
    assert "Read 700 documents. Values converted:\n  cost: 700" in convert("calls", "--decimal", "cost", after).out
    assert db.query("RETURN SUM(FOR c IN calls RETURN c.cost)") == [1200 * 600]


def test_a_document_may_have_more_values_than_one_update_takes(db, convert):
    db.collection("calls").put("a", {"cost": ["0.5"] * 2500})
    assert "cost: 2,500" in convert("calls", "--decimal", "cost").out
    assert db.collection("calls").get("a")["cost"] == [0.5] * 2500


def test_writes_between_a_read_and_its_update_are_kept(db, convert, monkeypatch):
    calls = db.collection("calls")
    calls.put_many({key: {"cost": "1.5"} for key in ("changed", "deleted", "touched")})
    apply = convert_command._apply

    def late(*arguments):
        calls.put("changed", {"cost": "2.5"})
        calls.delete("deleted")
        calls.patch("touched", {"seen": True})
        apply(*arguments)

    monkeypatch.setattr(convert_command, "_apply", late)
    convert("calls", "--decimal", "cost")
    found = db.query("FOR c IN calls SORT c._key RETURN [c._key, c.cost, c.seen]")
    assert found == [["changed", 2.5, None], ["touched", 1.5, True]]


def test_no_concurrent_increment_is_lost(db, convert):
    calls, done, added = db.collection("calls"), threading.Event(), []
    calls.put_many({f"k{n}": {"cost": "0.5"} for n in range(600)})

    def add():
        while not done.is_set():
            added.append(calls.update(f"k{len(added) % 600}", inc={"cost": 1}))

    writer = threading.Thread(target=add)
    writer.start()
    try:
        convert("calls", "--decimal", "cost")
    finally:
        done.set()
        writer.join()
    assert db.query("RETURN SUM(FOR c IN calls RETURN c.cost)") == [300 + len(added)]


def test_mistakes_are_named(db, convert):
    assert "name an attribute" in convert("calls", status=2).err
    assert "named twice" in convert("calls", "--decimal", "a", "--duration", "a", status=2).err
    assert "lines.price" in convert("calls", "--decimal", "lines[*].price", status=2).err
    db.collection("calls").put_many(CALLS)
    assert "call" in convert("call", "--decimal", "cost", status=1).err
    db.admin.set_schema("calls", {"properties": {"cost": {"type": "string"}}})
    assert "cost" in convert("calls", "--decimal", "cost", status=1).err
    assert db.collection("calls").get("less")["cost"] == "5.00"
