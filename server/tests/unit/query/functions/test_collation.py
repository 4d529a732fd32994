"""Locale-aware sorting, under every query plan."""

from __future__ import annotations

from typing import Any

import pytest

from server.tests.unit.query.helpers import ClusterStore, rows, run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.errors import Number, QueryError

_SORTED = "FOR name IN @names SORT COLLATION_KEY(name, @locale) RETURN name"


@pytest.mark.parametrize(
    ("locale", "names"),
    [
        ("en", ["Åke", "ash", "Ash", "Birch", "Émile", "Emma", "Örjan", "Zoe"]),
        ("sv-SE", ["ash", "Birch", "Émile", "Zoe", "Åke", "Ärla", "Örjan"]),
        ("en_GB", ["ñandú", "nube", "oso"]),
        ("es", ["nube", "ñandú", "oso"]),
        ("cs", ["cukr", "hrad", "chata", "Ivan"]),
        ("de", ["Mueller", "Muffin", "Müller"]),
        ("de-u-co-phonebk", ["Mueller", "Müller", "Muffin"]),
        ("und-u-kn", ["file2", "file10"]),
        ("en", [None, False, 5, "", "a", "B", ["a"], ["B"], {"a": 1}]),
    ],
)
def test_names_come_in_the_order_of_their_dictionary(locale: str, names: list[Any]) -> None:
    assert rows(_SORTED, names=names[::-1], locale=locale) == names


def test_keys_are_equal_as_far_as_the_strength_says() -> None:
    text = "FOR name IN @names COLLECT key = COLLATION_KEY(name, @locale) WITH COUNT INTO n RETURN n"
    names = ["é", "e\u0301", "É", "e"]
    counts = [rows(text, names=names, locale=locale) for locale in ("fr", "fr-u-ks-level2", "fr-u-ks-level1")]
    assert counts == [[1, 2, 1], [1, 3], [4]]


@pytest.mark.parametrize(
    "locale",
    ["xx", "swedish", "", "sv-XX", "sv-Abcd", "sv-u-co-phonebk", "en-u-zz-yes", "en-u-ks-weak", "a b", None, 5],
)
@pytest.mark.parametrize("name", ["a", None])
def test_a_locale_that_cannot_be_honoured_ends_the_query(locale: Any, name: Any) -> None:
    with pytest.raises(QueryError, match="the locale") as raised:
        rows(_SORTED, names=[name], locale=locale)
    assert raised.value.number == Number.BAD_PARAMETER


@pytest.mark.parametrize("places", [1, 3])
@pytest.mark.parametrize("has_columns", [False, True])
def test_the_first_names_are_the_same_with_an_index_with_columns_and_on_several_nodes(
    places: int, has_columns: bool
) -> None:
    names = [f"{letter}{number:02}" for letter in "aBcÉfZåÖ" for number in range(30)]
    store = MemoryStore() if places == 1 else ClusterStore(places)
    store.has_columns = has_columns
    store.create("people", [{"_key": f"k{at}", "name": name} for at, name in enumerate(names)])
    store.index("people", "name")
    for way, expected in (("ASC", names), ("DESC", names[::-1])):
        text = f"FOR p IN people SORT COLLATION_KEY(p.name, 'sv') {way} LIMIT 28, 4 RETURN p.name"
        assert run_query(text, store).rows == expected[28:32]
