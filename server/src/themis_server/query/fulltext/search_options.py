"""The options of MATCH_TEXT and HIGHLIGHT."""

from __future__ import annotations

from typing import Annotated, Any, Final, Literal, NoReturn

import msgspec

from themis_server.indexes.fulltext.analyzers import TEXT_ANALYZERS
from themis_server.query.errors import Number, QueryError
from themis_server.storage import exact_json

LISTED_MAX: Final = 10_000
"""The limit on synonyms, and that on stop words."""


class SearchOptions(msgspec.Struct, frozen=True, forbid_unknown_fields=True, rename="camel"):
    """Named as in AQL, but in snake case."""

    weights: list[Annotated[float, msgspec.Meta(ge=0, le=1e9)]] | None = None
    analyzer: str = "text_en"
    operator: Literal["or", "and"] = "or"
    typos: bool = True
    prefix: bool = True
    synonyms: list[list[str]] = []
    stop_words: list[str] = []
    match_empty: bool = False
    fragment_size: Annotated[float, msgspec.Meta(ge=0, multiple_of=1)] = 200
    fragments: Annotated[float, msgspec.Meta(ge=1, multiple_of=1)] = 3


def checked_options(given: Any) -> SearchOptions:
    """Convert an AQL value; raises `QueryError`."""
    try:
        options = msgspec.convert(exact_json.rounded({} if given is None else given), SearchOptions)
    except msgspec.ValidationError as error:
        names = ", ".join(SearchOptions.__struct_encode_fields__)
        refuse(f"invalid options: {str(error)[:200]}; the options are {names}")
    if options.analyzer not in TEXT_ANALYZERS:
        refuse(f"{options.analyzer[:100]!r} is not a text analyzer; use one of {', '.join(TEXT_ANALYZERS)}")
    for name, count in (("synonyms", sum(map(len, options.synonyms))), ("stop words", len(options.stop_words))):
        if count > LISTED_MAX:
            refuse(f"there are {count:,} {name}; give at most {LISTED_MAX:,}")
    return options


def refuse(problem: str) -> NoReturn:
    """Raise the error for a bad argument."""
    raise QueryError(Number.BAD_PARAMETER, f"text search: {problem}")
