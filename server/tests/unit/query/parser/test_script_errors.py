"""Mistakes that the statements of a script invite."""

import pytest

from themis_server.query.errors import QueryError
from themis_server.query.parser import parse_script


@pytest.mark.parametrize(
    ("text", "hint", "at"),
    [
        ("WITH u LET a = 1; RETURN a", "remove WITH", 0),
        ("LET a = 1; WITH u, v; RETURN a", "remove WITH", 11),
        ("WITH u ASSERT(true, ''); RETURN 1", "remove WITH", 0),
        ("LET a = INSERT {} INTO u RETURN NEW; RETURN a", "FIRST(INSERT ... RETURN NEW)", 8),
        ("LET a = REMOVE 'k' IN u; RETURN a", "FIRST(REMOVE ... RETURN OLD)", 8),
    ],
)
def test_the_error_has_the_remedy(text, hint, at):
    with pytest.raises(QueryError) as raised:
        parse_script(text)
    assert hint in raised.value.detail
    assert raised.value.at == at


def test_a_query_may_still_declare_its_collections():
    (query,) = parse_script("WITH u LET a = 1 RETURN a").statements
    assert len(query.collections) == 1
