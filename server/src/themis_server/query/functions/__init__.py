"""The functions of AQL, a family a file.

A function takes the `Run` and its arguments as values, and returns a value; it changes none of them. What it cannot
work with becomes null with a warning (`return run.warn(...)`), never an exception: only ASSERT and FAIL raise.

    registry     the decorator, and how a function is found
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
    encodings,
    geo,
    hashes,
    identifiers,
    objects,
    searching,
    series,
    sets,
    similarity,
    statistics,
    text,
    types,
    vectors,
    words,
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
    "encodings",
    "geo",
    "hashes",
    "identifiers",
    "objects",
    "searching",
    "series",
    "sets",
    "similarity",
    "statistics",
    "text",
    "types",
    "vectors",
    "words",
]
