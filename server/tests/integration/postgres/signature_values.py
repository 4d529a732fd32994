"""The edge values on which each signature is compared with PostgreSQL, as text."""

from __future__ import annotations

from typing import Final


def _words(text: str) -> list[str]:
    return text.split()


def _phrases(text: str) -> list[str]:
    return [one.strip() for one in text.replace("\n", " ¦ ").split("¦") if one.strip()]


_FLOATS: Final = "0 -0 1 -1 0.5 -0.5 1.5 2.5 -2.5 0.1 3 10 1234.5678 1e-5 1e6 32767.5 1e15 NaN Infinity -Infinity"
_TIMES: Final = _phrases("""
    2026-01-31 13:45:07.123456 ¦ 2024-02-29 00:00:00 ¦ 1999-12-31 23:59:59.999999 ¦ 1969-12-31 23:59:58.5 ¦ 2000-01-01
    2026-03-28 02:30:00 ¦ 2026-03-29 02:30:00 ¦ 2026-10-25 02:30:00 ¦ 2021-01-03 12:00:00 ¦ 1850-06-15 01:02:03
    0001-01-01 00:00:00 ¦ 0044-03-15 11:00:00 BC ¦ 9999-12-31 23:59:59 ¦ infinity ¦ -infinity
""")
_JSON: Final = _phrases(r"""
    null ¦ true ¦ 1 ¦ 1.0 ¦ -2.5 ¦ 1e2 ¦ 12345678901234567.89 ¦ "a" ¦ "é\n\"\u001f"
    [] ¦ {} ¦ [1, "a", null, [2], {"a": 1}]
    ["a","b"] ¦ [true] ¦ [1] ¦ {"a": 1} ¦ {"a": null, "b": "x\ty"}
    {"a":1.10, "1": 2, "a b": false, "": 123456789012345678901}
    {"b": [1, {"a": null}], "a": {"a": 0.10, "b" : [1,2]}, "aa": "é"} ¦ {"a": 1, "a": 2} ¦ { "a" : -0 }
""")

VALUES: Final[dict[str, list[str]]] = {
    "bool": ["true", "false"],
    "int2": ["0", "1", "-1", "2", "7", "-7", "32767", "-32768"],
    "int4": ["0", "1", "-1", "2", "3", "-2", "7", "-7", "40", "2147483647", "-2147483648"],
    "int8": ["0", "1", "-1", "2", "-7", "20", "9007199254740993", "9223372036854775807", "-9223372036854775808"],
    "numeric": _words("0 1 -1 0.5 -0.5 2.5 0.001 -0.004 3 10 99.995 -1234.567 32767.5 999999999999999.999"),
    "float4": _words(f"{_FLOATS} 3.4e38 1e-38 69360336"),
    "float8": _words(f"{_FLOATS} 0.49999999999999994 123456789012345.6 9.3e18 1.7e308 1e-300 1e23"),
    "text": [
        "",
        " a b ",
        *_phrases("""a ¦ b ¦ abc ¦ ab,c,,abc ¦ , ¦ Hello wORLD-1st ¦ ü€😀e\u0301 ¦ it's "\\ ¦ NULL ¦ 1"""),
    ],
    "bytea": ["", "a", "abc", r"\x00ff5c27", "x" * 57, "y" * 60],
    "uuid": ["00000000-0000-4000-8000-0000000000ff", "ffffffff-0000-4000-8000-000000000000"],
    "date": _phrases("""
        2026-01-31 ¦ 2024-02-29 ¦ 1969-12-31 ¦ 2000-01-01 ¦ 2021-01-03 ¦ 2026-03-29 ¦ 0001-01-01 ¦ 0044-03-15 BC
        9999-12-31 ¦ infinity ¦ -infinity
    """),
    "time": ["00:00:00", "00:00:01.5", "13:45:07.123456", "23:59:59.999999", "24:00:00"],
    "timestamp": _TIMES,
    "timestamptz": [*_TIMES, "2026-10-25 00:30:00+00", "2026-10-25 01:30:00+00", "2026-10-24 00:30:00+00"],
    "interval": _phrases("""
        0 ¦ 1 day ¦ 24 hours ¦ -1 day ¦ 1 month ¦ 30 days ¦ -13 months ¦ 15 minutes ¦ 0.000001 seconds ¦ -1.5 seconds
        1 year 2 months 3 days 04:05:06.789 ¦ 1 month -1 day ¦ -1 day +25:00:00
        1 day -00:00:01 ¦ 100 hours ¦ 1234 years
    """),
    "json": _JSON,
    "jsonb": _JSON,
    "int4[]": ["{}", "{1}", "{1,2,3}", "{3,NULL,1,1}", "{NULL}", "{1,2}"],
    "numeric[]": ["{}", "{0.5,2.5}", "{1,NULL}"],
    "float8[]": ["{}", "{0.5}", "{0,0.25,NULL,1}", "{2}"],
    "text[]": [
        "{}",
        "{a}",
        "{a,b}",
        "{b,1}",
        "{b,-1,a}",
        "{a,NULL}",
        "{0}",
        "{9}",
        "{-9}",
        r'{"","a b","\"\\",NULL,"null"}',
    ],
}
"""By type. Each gets a null too."""

SPELLINGS: Final[dict[str, list[str]]] = {
    "int": [" 7 ", "", *_words("+1 -0 007 1.5 1e2 0x1 1_0 a 32768 -2147483649 9223372036854775808 ٣")],
    "number": [" 7 ", "", *_words("+1.50 -0.0 .5 5. 1e2 1.5E-3 . 1e 1_0 a nan -inf +Infinity 1e39 1e-46 1e309 1e-400")],
    "bool": [" t ", "", *_words("TRUE fa y no on of o 1 0 2 truth")],
    "uuid": [
        *VALUES["uuid"],
        "{A0EEBC999C0B4EF8BB6D6BB9BD380A11}",
        "a0ee-bc99-9c0b-4ef8-bb6d-6bb9-bd38-0a11",
        "a0",
        "{" + "0" * 32,
    ],
    "time": [
        "",
        *_phrases(
            "1:02 ¦ 12:00 AM ¦ 1:02:03 pm ¦ 13:00 PM ¦ 23:59:60 ¦ 24:00:01 ¦ 10:61 ¦ 10:00:00.1234567 ¦ 10:00+02 ¦ a"
        ),
    ],
    "moment": _phrases("""
        2026-1-5 ¦ 20260105 ¦ 2026/01/05 ¦ 2026-02-30 ¦ 2026-13-01 ¦ 0000-01-01 ¦ 12026-01-01 ¦ epoch ¦ Infinity ¦ soon
        2026-01-05T10:00:00Z ¦ 2026-01-05t10:00 ¦ 2026-01-05 23:00:00-03:30
        2026-01-05 10:00:00 +0530 ¦ 2026-01-05 +02 ¦ 2026-01-05T00:00:00.000+00:00
        2026-01-05 10:00:00+16 ¦ 2026-01-05 24:00 ¦ 2026-01-05 23:59:60
        2026-01-05 1:00 PM ¦ 2026-01-05 10:00:00.9999999
        2026-07-01 10:00 America/New_York ¦ 2026-07-01 10:00 utc
        2026-07-01 10:00 BST ¦ 2026-07-01 10:00 Europe/Nowhere
        2026-07-01 10:00 Etc/GMT+5 ¦ 0044-03-15 10:00:00+01 BC ¦ 5000-01-01 BC ¦ 2026-01-05 10:00:00+530 ¦ 2026-01-05-03
    """),
    "interval": _phrases("""
        1.5 years ¦ 1.51 months ¦ 1.5 weeks ¦ -1.5 days ¦ 90 ¦ 1.5 ¦ 1d2h ¦ 5m ¦ 1h30m
        @ 1 hour 2 mins ago ¦ 1-2 ¦ -1-2 3 4:05
        1 2:03:04.5 ¦ -1 2:03 ¦ -0:30 ¦ 1:60 ¦ 1:02.5 ¦ 1 day 1 day ¦ 1 hour 2:00
        1 quarter ¦ 2 decades 1 century ¦ 3 parsecs
        P1Y2M3DT4H5M6.5S ¦ PT-1.5H ¦ P2W ¦ P ¦ 1.5 seconds 1 ms ¦ 1 year, 2 days
        3000000000 days ¦ long ¦ 1 hour 30 ¦ 1-2 3 mons
        1 month - 1 day ¦ - 1 day + 2 hours ¦ 1 day - 1:30 ¦ 1 - 2 ¦ 1 day - - 1 hour ¦ 1 day -
    """),
    "bytea": [r"\x", r"\xAb cd", r"\xa", r"\xzz", r"a\\b\001", r"\9", "é"],
    "json": [
        "",
        *_phrases(r'NaN ¦ 01 ¦ 1. ¦ [1,] ¦ {a:1} ¦ "\u0000" ¦ "\ud83d" ¦ "\ud83d\ude00" ¦ "\x" ¦ 1 2 ¦ 1e-3 ¦ -0.0'),
    ],
    "array": [
        "",
        *_phrases(
            r'{ } ¦ { 1 , 2 } ¦ {"1", null} ¦ {a b} ¦ {1,} ¦ {,} ¦ {1 ¦ {"1"2} ¦ {\1} ¦ {{1}} ¦ [2:2]={1} ¦ {1}}'
        ),
    ],
}
"""More ways to write values, right and wrong."""

_ZONES: Final = _phrases("UTC ¦ utc ¦ America/New_York ¦ asia/kolkata ¦ Etc/GMT+5 ¦ BST ¦ EST ¦ +02 ¦ Europe/Nowhere")
_UNITS: Final = _words("""
    microseconds ms second minutes HOUR day week month quarter year decade century millennium dow isodow doy isoyear
    epoch timezone timezone_hour timezone_minute julian fortnight
""")
_PATTERNS: Final = [
    "",
    *_words(r"""
    a ^a c$ b* (b)(c)? [a-c]+ [^,]* \w+ \s \d{1,2} (\w+),(\w*) a|ab|abc ^(a|b)+
    (a|ab)(c|bc)? .*?, (a.*?)(c+) ^(?:ab,)?([^,]+).*$
    \yb \mab\M \ma? [[:upper:]] (?i)HELLO . []a] [a\]-] (a)\1 a(?=b) ( a** a{2,1} [z-a] \ a{ €
    (a*)* (?:a?(?:ab)?)(b?) ^(abc)$ \W
"""),
]
_FLAGS: Final = ["", "i", "g", "gi", "n", "z"]
_SMALL: Final = ["0", "1", "-1", "2", "3", "7"]
_TIME_PICTURES: Final = [
    "",
    *_phrases(r"""
    YYYY-MM-DD"T"HH24:MI:SS.US ¦ yyyy YYY YY Y IYYY IYY IY I CC Q
    FMMonth FMDDth, FMYYYY DDTH ¦ Month MONTH month Mon MON mon
    Day DAY day Dy DY dy FMDay TMMonth TMDay ¦ HH:MI AM HH12 pm A.M. p.m. BC a.d.
    WW IW W DDD IDDD D ID J SSSS ¦ RM rm FMRM
    MS FF1 FF4 FMMS FMHH24 FMMI ¦ OF TZH:TZM ¦ TZ ¦ "a\"{0}" \" {1} 'x'
    DD HH24:MI:SS.MS ¦ YYYY MM FMDD SSSS ¦ Yyyy Hello
"""),
]
_NUMBER_PICTURES: Final = _words("""
    999 0000 9,999.99 FM9,999.99 FM999,990.00 990.9 FM0.099 9G999D99 S999.9 999.9S
    MI999 999MI FM999MI SG999 999PR FM999PR
    $9,999.00 FM$999.00 990.0% fm00 9 .99 99. 9.9EEEE RN 999,999,999,999,999,999.999 FMS990.9 0,000 90,9
""")
_DATE_TEXTS: Final = _phrases("""
    2026-01-31 ¦ 2026-1-5 ¦ 2026-02-30 ¦ 20260131 ¦ 31/01/26 ¦ 05 Dec 2000
    march 5, 2026 ¦ 2026-03-29 02:30:00 ¦ 2026 ¦ 2026-366
    2026-01-31T13:45:07.12 ¦ 2026-01-31 01:45 PM ¦ 2026-01-31 24:00:00
    2026-01-31 13:45 -03:30 ¦ 2026-00-00 ¦ 26-01-31 ¦ soon
""")
_DATE_PICTURES: Final = _phrases("""
    YYYY-MM-DD ¦ YYYYMMDD ¦ DD/MM/YY ¦ DD Mon YYYY ¦ Month DD, YYYY ¦ YYYY-MM-DD HH24:MI:SS ¦ YYYY ¦ YYYY-DDD ¦ yyyy-mm
    YYYY-MM-DD"T"HH24:MI:SS.MS ¦ YYYY-MM-DD HH:MI AM ¦ YYYY-MM-DD HH24:MI TZH:TZM ¦ IYYY-IW
""")
_LIKES: Final = ["", *_words(r"% a% %C _ a_c %\_% a\% %\\ ü% #%a %#")]
_FORMATS: Final = _phrases(
    "%s and %s ¦ %I.%L ¦ %2$s %1$s %s ¦ %5s|%-5s| ¦ %*s ¦ 100%% ¦ %s %s %s ¦ %d ¦ % ¦ %0$s ¦ {0}"
)
_KEYS: Final = ["a", "b", "1", "a b", "", "$", "*"]
_NEAR: Final = ["2026-01-31 13:45:00", "2026-03-28 02:30:00", "2026-03-31 00:00:00"]

ARGUMENTS: Final[dict[str, dict[str, list[str]]]] = {
    "extract date_part date_trunc": {"0 text": _UNITS, "2 text": _ZONES[1:6]},
    "timezone make_timestamptz": {"text": _ZONES},
    "make_date make_timestamp make_timestamptz": {
        "0 int4": ["2024", "2026", "0", "-44"],
        "int4": ["1", "2", "12", "29", "0"],
    },
    "make_time": {"int4": ["0", "23", "24", "59", "-1"]},
    "make_time make_timestamp make_timestamptz make_interval": {"float8": ["0", "1.5", "59.9999999", "60", "-1"]},
    "make_interval": {"int4": _SMALL},
    "~ !~ ~* !~* substring regexp_like regexp_match regexp_matches regexp_split_to_array regexp_split_to_table": {
        "1 text": _PATTERNS,
        "2 text": _FLAGS,
    },
    "regexp_count regexp_substr regexp_instr": {
        "1 text": _PATTERNS,
        "0 text": ["abc", "ab,c,,abc", "", "Hello wORLD-1st"],
        "text": ["", "i", "c", "g"],
    },
    "regexp_replace": {"1 text": _PATTERNS, "2 text": ["", "<\\1>", "\\&\\\\\\x"], "3 text": _FLAGS, "5 text": _FLAGS},
    "regexp_count regexp_substr regexp_instr regexp_replace": {"int4": ["1", "1", "1", "2", "0"]},
    "~~ !~~ ~~* !~~*": {"1 text": _LIKES},
    "like_escape similar_to_escape": {"0 text": [*_LIKES, "(a|b)+.[a-c%]", "a$^"], "1 text": ["", "#", "\\", "ab"]},
    "to_char(timestamp to_char(timestamptz to_char(interval": {"1 text": _TIME_PICTURES},
    "to_char to_number": {"1 text": _NUMBER_PICTURES},
    "to_number": {"0 text": _words("1 12 -12 1234 1,234.56 12.5 $1,234.50 12.345 5.0% a")},
    "to_date to_timestamp": {"0 text": _DATE_TEXTS, "1 text": _DATE_PICTURES},
    "format": {"0 text": _FORMATS},
    "encode decode": {"1 text": ["hex", "BASE64", "escape", "rot13"]},
    "convert_to convert_from": {"1 text": ["UTF8", "utf-8", "LATIN1"]},
    "decode": {"0 text": ["", "6162", "YWJj", "YQ==", "YQ", "a\\000", "\\", "é"]},
    "parse_ident": {"0 text": ["A.b", ' "a""B" . c$1 ', "a.", "1a", "a b", "f(x)", '""', "É"]},
    "-> ->> ? json_extract_path jsonb_extract_path json_extract_path_text jsonb_extract_path_text": {"text": _KEYS},
    "repeat lpad rpad generate_series": {"int4": _SMALL, "int8": _SMALL, "numeric": ["0", "0.5", "-1.25", "3"]},
    "generate_series": {"timestamp": _NEAR, "timestamptz": _NEAR, "interval": ["1 month", "1 day", "-100 hours", "0"]},
    "round trunc": {"1 int4": ["0", "1", "2", "5", "-1", "-2", "-20"]},
    "upper lower initcap": {"text": ["", "Hello wORLD-1st", "a_b o'neil €x"]},
    "width_bucket": {"3 int4": _SMALL, "float8": ["0", "0.1", "-2.5", "3", "10", "NaN", "Infinity"]},
    "factorial": {"int8": ["0", "5", "33", "34", "-1"]},
    "chr": {"int4": ["65", "0", "-1", "233", "55296", "128512", "1114112"]},
    "percentile_cont percentile_disc": {"0 float8": ["0", "0.1", "0.5", "0.75", "1", "-0.5", "NaN"]},
    "percentile_cont": {"interval": ["0", "1 day", "-13 months", "15 minutes", "1 month -1 day"]},  # no ties
    "string_agg": {"1 text": [",", "", "é "]},
    "lag lead nth_value": {"1 int4": _SMALL},
    "ntile": {"int4": _SMALL},
    "+ - date_bin": {"interval": VALUES["interval"]},
}
"""For some functions, other values: by the type of an argument, or by its position and type. The first entry wins."""
