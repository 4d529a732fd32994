"""The types and constraints of each source. Whatever `named` does not list must behave exactly as in the source."""

from __future__ import annotations

import json
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from random import Random
from uuid import UUID

import bson

from clients.python.tests.databases.differential import MISSING, ColumnType, Constrained

ORDER, BOTH = ("order",), ("order", "equality")

INTEGERS = [0, -1, 9, 10, 2**53, 2**53 + 1, -(2**63), 2**63 - 1]
DOUBLES = [0.0, -0.0, 0.1, 0.30000000000000004, 0.3, 1e22, -1.5e300, 5e-324]
DECIMALS = list(map(Decimal, ["0", "9.5", "9.50", "10", "100.01", "-0.01"]))
LONG_DECIMALS = list(map(Decimal, ["1.5", "1.50000000000000000001", "1.50000000000000000002", "2"]))
TEXTS = ["", " ", "a", "a ", "A", "B", "10", "9", "é", "É", "e\u0301", "\uffff", "😀", "x" * 600 + "a", "x" * 600 + "b"]
BYTES = [b"", b"\x00", b"\x00\x00", b"\xd0", b"\xff", b"a"]
DATES = [date(2024, 1, 31), date(2024, 2, 1), date(2024, 2, 29), date(2024, 3, 1), date(1, 1, 1), date(9999, 12, 31)]
LOCAL = [
    *(datetime.combine(day, time()) for day in DATES[:4]),
    *(datetime.fromisoformat(f"2024-02-{rest}") for rest in ("01T00:00:00.5", "29T23:59:59.999")),
]
FINE = [*LOCAL, LOCAL[1] + timedelta(microseconds=1), LOCAL[4] + timedelta(microseconds=10)]
INSTANTS, FINE_INSTANTS = ([one.replace(tzinfo=UTC) for one in some] for some in (LOCAL, FINE))
DURATIONS = [timedelta(0), timedelta(days=2), timedelta(minutes=1), timedelta(hours=25), timedelta(microseconds=-1)]
DOCUMENTS = [{}, {"a": 1}, {"a": 1, "b": None}, {"b": 0}, {"a": "x"}]


def integer(random: Random) -> int:
    return random.randrange(-30_000, 30_000)


def double(random: Random) -> float:
    return random.uniform(-1, 1) * 10 ** random.randrange(-20, 20)


def decimal(random: Random) -> Decimal:
    return Decimal(integer(random)).scaleb(-2)


def text(random: Random) -> str:
    return "".join(random.choices("aAbZ é9-\t", k=random.randrange(5)))


def day(random: Random) -> date:
    return DATES[0] + timedelta(random.randrange(-40, 70))


def local(random: Random) -> datetime:
    return datetime.combine(day(random), time()) + timedelta(milliseconds=random.choice([0, random.randrange(10**8)]))


def fine(random: Random) -> datetime:
    return local(random) + timedelta(microseconds=random.randrange(3))


def instant(random: Random) -> datetime:
    return local(random).replace(tzinfo=UTC)


def duration(random: Random) -> timedelta:
    return timedelta(microseconds=integer(random) * 10 ** random.randrange(10))


def uuid(random: Random) -> UUID:
    return UUID(int=random.getrandbits(128))


def keyed(name: str, key: str) -> Constrained:
    """The primary key of a copy cannot change."""
    return Constrained(name, f"CREATE TABLE {name} (id int, {key})", {"s": WORDS[1:]}, has_mutable_rows=False)


POSTGRES_SETUP = """SET TimeZone = UTC; CREATE EXTENSION citext;
    CREATE TYPE mood AS ENUM ('sad', 'ok', 'happy'); CREATE TYPE grade AS ENUM ('a', 'b');
    CREATE DOMAIN code AS char(3);
    CREATE COLLATION caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false)"""
POSTGRES_TYPES = [
    ColumnType("padded", "char(8)", ["", "a", "a  ", "a\t", "a b", "English"], text),
    ColumnType("naive", "timestamp", FINE, fine),
    ColumnType("duration", "interval", DURATIONS, duration),
    ColumnType("instant", "timestamptz", INSTANTS, instant),
    ColumnType("fine_instant", "timestamptz", FINE_INSTANTS),
    ColumnType("calendar_day", "date", DATES, day),
    ColumnType(
        "time_of_day", "time", [time(), time(8, 30), time(8, 30, 0, 500_000)], lambda random: fine(random).time()
    ),
    ColumnType("zoned_time", "timetz", ["10:00:00+05", "09:00:00+00", "10:00:00+00"], named=ORDER),
    ColumnType("months", "interval", ["P1M", "P30D", "P1Y", "PT5H", "360 days", "-1 mon +2 days"]),
    ColumnType("flag", "boolean", [True, False]),
    ColumnType("small", "smallint", [0, -32768], integer),
    ColumnType("big", "bigint", INTEGERS, integer),
    ColumnType("single", "real", [0.0, 0.1, 0.25, -3e38, 16_777_216.0]),
    ColumnType("fraction", "float8", DOUBLES, double),
    ColumnType("price", "numeric(12,2)", DECIMALS, decimal),
    ColumnType("any_number", "numeric", DECIMALS, decimal),
    ColumnType("long_number", "numeric", LONG_DECIMALS),
    ColumnType("cash", "money", DECIMALS, decimal),
    ColumnType("words", "text", TEXTS, text),
    ColumnType("limited", "varchar(700)", TEXTS, text),
    ColumnType("padded_domain", "code", ["", "a", "abc"]),
    ColumnType("german", 'text COLLATE "de-x-icu"', TEXTS, text, ORDER),
    ColumnType("caseless", "text COLLATE caseless", TEXTS, text, BOTH),
    ColumnType("folded", "citext", TEXTS, text, BOTH),
    ColumnType("mood", "mood", ["sad", "ok", "happy"], named=ORDER),
    ColumnType("grade", "grade", ["a", "b"]),
    ColumnType("guid", "uuid", [UUID(int=0)], uuid),
    ColumnType("binary_data", "bytea", BYTES, named=ORDER),
    ColumnType("address", "inet", ["10.0.0.9", "10.0.0.10", "::1"], named=ORDER),
    ColumnType("span", "numrange", ["[1.5,2)", "[1.50,2)", "[10,11)", "[9,10)"], named=BOTH),
    ColumnType("numbers", "int[]", [[], [1], [1, None], [1, 2], [10], [9]], named=BOTH),
    ColumnType("document", "jsonb", DOCUMENTS, named=BOTH, bind=json.dumps),
]

SMALL, WORDS = [None, 1, 2, 3], [None, "", "a", "A", "b"]
PAIRS = {"a": SMALL, "s": WORDS}
TABLE = "CREATE TABLE {0} (id int PRIMARY KEY, a int, s text); CREATE UNIQUE INDEX {0}_key ON {0} "
SQL_CONSTRAINED = [
    Constrained("pair", TABLE + "(a, s)", PAIRS),
    Constrained("expression", TABLE + "(lower(s), a)", PAIRS),
    Constrained("partial", TABLE + "(s) WHERE a <> 2", PAIRS),
    Constrained("undeleted", TABLE + "(s) WHERE a IS NULL", PAIRS),
    Constrained("accents", TABLE + "(lower(s))", {"s": ["é", "É", "e"]}, "unique index accents_key of"),
    Constrained("arithmetic", TABLE + "((a / 2))", PAIRS, "unique index arithmetic_key of"),
    Constrained(
        "checked",
        """CREATE TABLE {0} (id int PRIMARY KEY, a int CHECK (a < 3), s text NOT NULL CHECK (s IN ('a', 'b', '')),
            up int REFERENCES {0})""",
        {**PAIRS, "up": [None, 1, 7]},
        rows=[{"id": 1, "s": "a"}],
    ),
]
POSTGRES_CONSTRAINED = [
    Constrained("equal_nulls", TABLE + "(a, s) NULLS NOT DISTINCT", PAIRS),
    Constrained("equal_lowered_nulls", TABLE + "(lower(s)) NULLS NOT DISTINCT", PAIRS),
    Constrained("own_collation", TABLE + "(s COLLATE caseless)", PAIRS),
    keyed("caseless_key", "s citext PRIMARY KEY"),
    Constrained(
        "typed",
        """CREATE TABLE {0} (id int PRIMARY KEY, s varchar(2), m mood, c char(3) CHECK (c <> 'b '),
            began timestamptz, ended timestamptz CHECK (began <= ended))""",
        {
            "s": ["a", "😀😀", "ab", "abc"],
            "m": [None, "ok", "sad", "angry"],
            "c": [None, "a", "abc", "b"],
            **dict.fromkeys(["began", "ended"], (None, FINE_INSTANTS[1], FINE_INSTANTS[6])),
        },
    ),
    *SQL_CONSTRAINED,
]


def sqlite_time(moment: datetime) -> str:
    return moment.isoformat(" ")


SQLITE_TYPES = [
    ColumnType("naive", "DATETIME", FINE, fine, bind=sqlite_time),
    ColumnType("caseless", "TEXT COLLATE NOCASE", TEXTS, text, BOTH),
    ColumnType("instant", "TIMESTAMP", INSTANTS, instant, bind=sqlite_time),
    ColumnType("fine_instant", "TIMESTAMP", FINE_INSTANTS, bind=sqlite_time),
    ColumnType("calendar_day", "DATE", DATES, day, bind=date.isoformat),
    ColumnType("time_of_day", "TIME", [time(), time(8, 30), time(8, 30, 0, 500_000)], bind=time.isoformat),
    ColumnType("flag", "BOOLEAN", [True, False]),
    ColumnType("big", "INTEGER", INTEGERS, integer),
    ColumnType("fraction", "REAL", DOUBLES, double),
    ColumnType("price", "NUMERIC(10,2)", DECIMALS, decimal, bind=float),
    ColumnType("words", "TEXT", TEXTS, text),
    ColumnType("unpadded", "CHAR(8)", TEXTS[:8], text),
    ColumnType("trimmed", "TEXT COLLATE RTRIM", TEXTS, text, BOTH),
    ColumnType("binary_data", "BLOB", BYTES, named=ORDER),
    ColumnType("document", "JSON", DOCUMENTS, named=BOTH, bind=json.dumps),
]
SQLITE_CONSTRAINED = [
    *SQL_CONSTRAINED,
    Constrained("own_collation", TABLE + "(s COLLATE NOCASE)", PAIRS),
    keyed("caseless_key", "s text COLLATE NOCASE PRIMARY KEY"),
    keyed("key_collation", "s text, PRIMARY KEY (s COLLATE NOCASE)"),
]


def bson_number(value: object) -> object:
    return bson.Decimal128(value) if isinstance(value, Decimal) else value


MONGO_TYPES = [
    ColumnType("instant", "", INSTANTS, instant),
    ColumnType("price", "", DECIMALS, decimal, bind=bson_number),
    ColumnType("long_number", "", LONG_DECIMALS, bind=bson_number),
    ColumnType("any_number", "", [1, 1.0, 1.5, 2**53 + 1, float(2**53)], integer),
    ColumnType("both_fractions", "", [0.1, Decimal("0.1"), 2], named=BOTH, bind=bson_number),
    ColumnType("flag", "", [True, False]),
    ColumnType("big", "", INTEGERS, integer),
    ColumnType("fraction", "", DOUBLES, double),
    ColumnType("words", "", TEXTS, text),
    ColumnType("object_id", "", ["0" * 24], lambda random: random.randbytes(12).hex(), bind=bson.ObjectId),
    ColumnType("guid", "", [UUID(int=0)], uuid, bind=bson.Binary.from_uuid),
    ColumnType("binary_data", "", BYTES, named=ORDER),
    ColumnType("mixed", "", [True, 1, "a", INSTANTS[0]], named=ORDER),
    ColumnType("document", "", DOCUMENTS, named=BOTH),
]

ABSENT = {"a": [MISSING, 1, 2], "s": [MISSING, "a", "A"]}
LISTS = [{"id": 1, "a": [9]}]
MONGO_CONSTRAINED = [
    Constrained("sparse_pair", {"keys": ["a", "s"], "sparse": True}, ABSENT),
    Constrained("pair", {"keys": ["a", "s"]}, {"a": [MISSING, *SMALL], "s": [MISSING, *WORDS]}),
    Constrained("sparse", {"keys": "a", "sparse": True}, ABSENT),
    Constrained("nested", {"keys": "a.b"}, {"a": [MISSING, 1, {}, {"b": 1}, {"b": 2}, {"b": None}]}),
    Constrained("partial", {"keys": "s", "partialFilterExpression": {"a": {"$gt": 1}}}, {**PAIRS, "a": [*SMALL, "x"]}),
    Constrained("existing", {"keys": "s", "partialFilterExpression": {"a": {"$exists": True}}}, ABSENT),
    Constrained("elements", {"keys": "a"}, {"a": [[1], [1, 1], [1, 2], [2, 3], [4]]}, rows=LISTS),
    Constrained(
        "sparse_nulls", {"keys": "a", "sparse": True}, PAIRS, "of sparse_nulls differs from the source's: null"
    ),
    Constrained("new_arrays", {"keys": "a"}, {"a": [1, [1], [1, 2]]}, "of new_arrays differs from the source's: a new"),
    Constrained("no_elements", {"keys": "a"}, {"a": [MISSING, [], 1, [1]]}, "of no_elements differs", LISTS),
    Constrained(
        "caseless", {"keys": "s", "collation": {"locale": "en", "strength": 2}}, PAIRS, "collation of unique index one"
    ),
]
