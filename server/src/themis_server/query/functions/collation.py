"""Collation."""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache
from typing import Any, Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values.casts import to_json
from themis_server.query.values.strings import check_length

_TAG_CHARACTERS_MAX: Final = 100

SortKey = Callable[[str], bytes]


@function(
    "COLLATION_KEY",
    examples={
        'COLLATION_KEY("ash", "en") < COLLATION_KEY("Birch", "en")': "true",
        'COLLATION_KEY("Öl", "sv") > COLLATION_KEY("Zink", "sv")': "true",
        'COLLATION_KEY("É", "fr-u-ks-level1") == COLLATION_KEY("e", "fr-u-ks-level1")': "true",
    },
)
def collation_key(run: Run, value: Any, locale: Any) -> Any:
    """Return a key that sorts and compares as a string does in a locale, such as `"sv"` or `"de-u-co-phonebk"`.

    Arrays are converted element by element; other values are unchanged. An unknown locale aborts the query.
    """
    if locale.__class__ is not str or len(locale) > _TAG_CHARACTERS_MAX:
        raise _locale_error(locale, "is not a valid language tag")
    return _key_of(value, _sort_key_in(locale))


def _key_of(value: Any, sort_key: SortKey) -> Any:
    if value.__class__ is list:
        return [_key_of(element, sort_key) for element in value]
    if value.__class__ is not str:
        return value
    key = sort_key(value)
    check_length("COLLATION_KEY", 2 * len(key))
    return key.hex()


@lru_cache(64)
def _sort_key_in(tag: str) -> SortKey:
    # Imported lazily: ICU takes 11 MB, which most processes never need.
    from themis_server.query.values.collators import UnknownLocale, sort_key_in

    try:
        return sort_key_in(tag)
    except UnknownLocale as error:
        raise _locale_error(tag, str(error)) from None


def _locale_error(locale: Any, problem: str) -> QueryError:
    excerpt = to_json(locale)[:_TAG_CHARACTERS_MAX]
    return QueryError(
        Number.BAD_PARAMETER,
        f'COLLATION_KEY: the locale {excerpt} {problem}. Use a tag such as "en", "sv-SE" or "de-u-co-phonebk"',
    )
