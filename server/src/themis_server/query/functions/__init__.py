"""The built-in functions of AQL, one module per family. Their docstrings and examples generate the manual.

A function takes the `Run` and its argument values, mutates none of them, and returns a value. Invalid arguments give
null and a warning (`return run.warn(...)`); exceptions are for ASSERT, FAIL and errors that must abort the query.

    registry     the `@function` decorator and the table of functions
    arguments    argument conversion and warnings
"""

from themis_server.query.functions import (
    arithmetic,
    arrays,
    bits,
    collation,
    control,
    data,
    date_arithmetic,
    dates,
    decimals,
    encodings,
    facets,
    fulltext,
    geo,
    hashes,
    identifiers,
    matching,
    objects,
    references,
    series,
    sets,
    similarity,
    statistics,
    strings,
    types,
    vectors,
)

__all__ = [
    "arithmetic",
    "arrays",
    "bits",
    "collation",
    "control",
    "data",
    "date_arithmetic",
    "dates",
    "decimals",
    "encodings",
    "facets",
    "fulltext",
    "geo",
    "hashes",
    "identifiers",
    "matching",
    "objects",
    "references",
    "series",
    "sets",
    "similarity",
    "statistics",
    "strings",
    "types",
    "vectors",
]
