"""Helpers that call AQL functions by name."""

from __future__ import annotations

from collections.abc import Iterable
from random import Random
from types import ModuleType
from typing import Any

from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.errors import Number
from themis_server.query.functions import (
    control,
    date_arithmetic,
    dates,
    encodings,
    hashes,
    identifiers,
    matching,
    similarity,
    strings,
    types,
)
from themis_server.query.functions.registry import FUNCTIONS, Function
from themis_server.query.run import Run

FAMILIES = (
    control, date_arithmetic, dates, encodings, hashes, identifiers, matching, similarity, strings, types,
)  # fmt: skip
NOW_MS = 1_767_225_600_000
"""New Year 2026."""


def new_run() -> Run:
    """Return an execution in which nothing has happened."""
    return Run(MemoryStore(), now_ms=NOW_MS, random=Random(7))


def call(name: str, *arguments: Any) -> Any:
    """Return a function's value; there is no warning."""
    run = new_run()
    value = FUNCTIONS[name].call(run, *arguments)
    assert run.warnings == []
    return value


def warned(name: str, *arguments: Any) -> Number:
    """Return the number of the one warning that a call gives, beside null."""
    run = new_run()
    assert FUNCTIONS[name].call(run, *arguments) is None
    ((number, detail),) = run.warnings
    assert name in detail
    return number


def functions_of(families: Iterable[ModuleType]) -> list[Function]:
    """Return the functions that some modules define."""
    modules = {family.__name__ for family in families}
    return [found for name, found in FUNCTIONS.items() if name == found.name and found.call.__module__ in modules]
