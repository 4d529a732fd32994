from __future__ import annotations

import pytest

from server.tests.unit.query.parser.helpers import parse_error


@pytest.mark.parametrize(
    ("text", "at", "message"),
    [
        ("FOR u IN users", 14, "RETURN is missing"),
        ("FOR u IN users FITLER u.a RETURN u", 15, "did you mean FILTER?"),
        ("FOR u IN users SORT u.a DECS RETURN u", 24, "did you mean DESC?"),
        ("FOR u IN users COLLECT a = u.a WITH CUONT INTO n RETURN n", 36, "did you mean COUNT?"),
        ("FOR v IN 1..2 OUTBUOND 'a/1' e RETURN v", 14, "did you mean OUTBOUND?"),
        ("FOR u IN users FILTER u.a = 1 RETURN u", 26, "use == to compare"),
        ("FOR u IN users FILTER u.a === 1 RETURN u", 28, "there is no ==="),
        ("FOR u IN users FILTER u.a <> 1 RETURN u", 27, "use != for inequality"),
        ("FOR u IN users FILTER u.a IN (1, 2) RETURN u", 31, "square brackets"),
        ("FOR u IN users FILTER u.a, u.b RETURN u", 25, "combine conditions with AND"),
        ("FOR u IN users FILTER u.a IS NULL RETURN u", 26, "== null"),
        ("FOR u IN users FILTER u.a == ? RETURN u", 29, "@name"),
        ("FOR u IN users FILTER u.a == :a RETURN u", 29, "@name"),
        ("FOR u IN users FILTER u.limit RETURN u", 24, "`limit`"),
        ("FOR u IN users WHERE u.a RETURN u", 15, "FILTER"),
        ("FOR u IN users ORDER BY u.a RETURN u", 15, "SORT"),
        ("FOR u IN users SORT BY u.a RETURN u", 23, "without BY"),
        ("FOR u IN users LIMIT 5 OFFSET 10 RETURN u", 23, "LIMIT offset, count"),
        ("FOR u IN users RETURN u LIMIT 5", 24, "RETURN must come last"),
        ("FOR u IN users RETURN u.a, u.b", 25, "[a, b]"),
        ("FOR u IN users RETURN *", 22, "RETURN doc"),
        ("FOR u IN users RETURN u; RETURN 1", 23, "semicolon"),
        ("FOR u IN users LET a = FOR x IN y RETURN x RETURN a", 23, "in parentheses"),
        ("FOR u IN users x = 5 RETURN x", 15, "use LET"),
        ("SELECT * FROM users", 0, "FOR doc IN users"),
        ("INSERT INTO users {a: 1}", 7, "the document comes first"),
        ("INSERT {a: 1} INTO my-users", 21, "`my-users`"),
        ("INSERT {a: 1} INTO 'users'", 19, "without quotes"),
        ("UPDATE users SET a = 1", 13, "WITH {name: value}"),
        ("RETURN COUNT(*)", 13, "COLLECT WITH COUNT"),
        ("RETURN a ?? b", 10, "NOT_NULL"),
        ("RETURN a.0", 8, "array[0]"),
        ("RETURN 2 ** 3", 10, "POW"),
        ("RETURN müller", 8, "`müller`"),
        ("RETURN “a”", 7, "typographic"),
        ("RETURN 1\u00a0+ 1", 8, "U+00A0"),
        ('RETURN "a', 7, "unterminated"),
        ("RETURN `a", 7, "unterminated"),
        ("RETURN 1 /* a", 9, "unterminated"),
        ("RETURN 2024-01-01", 12, "in quotes"),
        ("RETURN a & b", 9, "AND"),
        ("RETURN (1", 9, '")"'),
    ],
)
def test_an_error_gives_a_hint_and_an_offset(text: str, at: int, message: str) -> None:
    error = parse_error(text)

    assert message in error.detail
    assert error.at == at


def test_an_error_truncates_long_tokens() -> None:
    assert len(parse_error("RETURN 1 " + "a" * 10_000).detail) < 200
    assert len(parse_error("RETURN 1 '" + "a" * 10_000 + "'").detail) < 200
    assert len(parse_error("RETURN 0" + "1" * 10_000).detail) < 200
