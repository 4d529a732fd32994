"""Awkward values of PostgreSQL's built-in types."""

from __future__ import annotations

from decimal import Decimal
from typing import Any

CONVERTED: dict[str, dict[str, Any]] = {
    "bool": {"t": True, "f": False},
    "int2": {"-32768": -32768},
    "int4": {"2147483647": 2**31 - 1},
    "int8": {"-9223372036854775808": -(2**63), "9007199254740993": 2**53 + 1},
    "oid": {"4294967295": 2**32 - 1},
    "float4": {"0.1": Decimal("0.1"), "NaN": "NaN", "3.4028235e38": Decimal("3.4028235e38")},
    "float8": {
        **{text: Decimal(text) for text in ("0.30000000000000004", "5e-324", "1.7976931348623157e308", "-0.0")},
        "-Infinity": "-Infinity",
    },
    "numeric": {
        **{text: Decimal(text) for text in ("19.90", "0." + "123456789" * 5, "1" * 40, "-9223372036854775809")},
        "NaN": "NaN",
        "1e400": "1" + "0" * 400,
        "1e-400": "0." + "0" * 399 + "1",
    },
    "numeric(5,2)": {"4.5": Decimal("4.50")},
    "money": {"-92233720368547758.08": Decimal("-92233720368547758.08")},
    "text": {text: text for text in ("", "007", "t", "NULL", " a\t\n\\N\"' ", "e\u0301😀\x01", "2024-03-01 10:00:00")},
    "char(4)": {"a": "a", " \t ": " \t"},
    "varchar(2)": {"😀😀": "😀😀"},
    "bytea": {"": "", "\\x00ff5c": "AP9c"},
    "date": {
        "2024-02-29": "2024-02-29",
        "0044-03-15 BC": "-000043-03-15",
        "0001-01-01 BC": "0000-01-01",
        "12345-01-01": "+012345-01-01",
        "infinity": "infinity",
    },
    "timestamp": {"2024-03-01 10:00": "2024-03-01T10:00:00.000", "-infinity": "-infinity"},
    "timestamptz": {
        "2024-03-01 10:00:00.000001+05:30": "2024-03-01T04:30:00.000001000Z",
        "0044-03-15 12:00:00.5+00 BC": "-000043-03-15T12:00:00.500Z",
        "294276-12-31 23:59:59+00": "+294276-12-31T23:59:59.000Z",
    },
    "interval": {"-3 days 04:05:06.789": Decimal("-244493.211"), "0": 0},
    "interval(6)": {
        "-3 days 04:05:06.789": Decimal("-244493.211"),
        "0": 0,
        "100 s": 100,
        "-1 us": Decimal("-0.000001"),
    },
    "time": {"24:00:00": "24:00:00", "08:30:00.5": "08:30:00.500000"},
    "tsrange": {"[2024-03-01,)": '["2024-03-01 00:00:00",)'},
    "tstzrange": {"[2024-03-01 00:00+01,)": '["2024-02-29 23:00:00+00",)'},
    "json": {
        ' {"a" :\n1.50, "_id": "\\u0000", "$date": 5} ': {"a": Decimal("1.50"), "_id": "\0", "$date": 5},
        '["\\"12345678901234567890123", 1e999]': ['"12345678901234567890123', "1e999"],
    },
    "jsonb": {'{"n": 12345678901234567890123}': {"n": Decimal("12345678901234567890123")}, '"x"': "x", "null": None},
    "int2vector": {"1 2": [1, 2]},
    "oidvector": {"1 2": [1, 2]},
    "mood": {"so so": "so so"},
    "blob": {"\\x01": "AQ=="},
    "blobs": {'{{"\\\\x01"},{NULL}}': [["AQ=="], [None]], "{}": []},
    "event": {
        '("2024-03-01 10:00+00","\\\\x01","{1,NULL}")': {
            "at": "2024-03-01T10:00:00.000Z",
            "data": "AQ==",
            "numbers": [1, None],
        }
    },
}
"""By type, input text and the value that is expected."""

USER_TYPES = """
    CREATE TYPE mood AS ENUM ('ok', 'so so'); CREATE DOMAIN blob AS bytea; CREATE DOMAIN blobs AS bytea[];
    CREATE TYPE event AS (at timestamptz, data blob, numbers int[])"""

AS_TEXT = {
    '"char"': "x",
    "aclitem": "=r/bench",
    "bit(3)": "010",
    "box": "(1,1),(0,0)",
    "cid": "7",
    "cidr": "10.0.0.0/8",
    "circle": "<(0,0),1>",
    "datemultirange": "{[2024-01-01,2024-02-01)}",
    "daterange": "empty",
    "inet": "::1",
    "int4multirange": "{[1,3),[5,7)}",
    "int4range": "[1,3)",
    "int8multirange": "{}",
    "int8range": "(,)",
    "jsonpath": '$."a"[*]',
    "line": "{1,-1,0}",
    "lseg": "[(0,0),(1,1)]",
    "macaddr": "08:00:2b:01:02:03",
    "macaddr8": "08:00:2b:01:02:03:04:05",
    "name": "a name",
    "nummultirange": "{[1.50,2]}",
    "numrange": "(1.50,2]",
    "path": "((0,0),(1,1))",
    "pg_lsn": "16/B374D848",
    "pg_snapshot": "10:20:10,14",
    "point": "(0.30000000000000004,NaN)",
    "polygon": "((0,0),(1,1),(1,0))",
    "refcursor": "c",
    "regclass": "pg_class",
    "regcollation": '"C"',
    "regconfig": "english",
    "regdictionary": "simple",
    "regnamespace": "public",
    "regoper": "||/",
    "regoperator": "+(integer,integer)",
    "regproc": "now",
    "regprocedure": "abs(integer)",
    "regrole": "bench",
    "regtype": "integer",
    "tid": "(0,1)",
    "timetz": "10:00:00.000001+05:30",
    "tsmultirange": "{}",
    "tsquery": "'a' & !'b'",
    "tstzmultirange": "{}",
    "tsvector": "'a':1A 'it''s':2",
    "txid_snapshot": "10:20:",
    "uuid": "00000000-0000-0000-0000-000000000000",
    "varbit": "0001",
    "xid": "7",
    "xid8": "18446744073709551615",
    "xml": '<a b="1">&amp;</a>',
}
"""The types that are stored as their text."""
