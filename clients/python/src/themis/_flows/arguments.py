"""Normalizes the arguments of calls."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, cast

import msgspec

from themis._codec.arrays import as_builtin
from themis._codec.filters import check_ranges, with_patterns
from themis._codec.json_codec import Document, encode_document
from themis._core.core import Core
from themis._core.options import (
    Consistency,
    ReadOptions,
    check_name,
)
from themis.errors import ConfigurationError
from themis.urn import Urn

__all__: list[str] = []


def read_options(core: Core, consistency: Consistency | None, max_lag_ms: int | None) -> ReadOptions:
    """Return a call's read options, defaulting to the client's. Raises ConfigurationError."""
    if consistency is None and max_lag_ms is None:
        return core.options.read
    return core.options.read.override(consistency, max_lag_ms)


def put_entries(
    items: Mapping[Any, Document] | Iterable[tuple[Any, ...]],
) -> list[tuple[Any, Document, int | str | None]]:
    """The items of a batch_put in whichever form they came, as (key, document, if_match)."""
    if isinstance(items, Mapping):
        return [(name, document, None) for name, document in cast("Mapping[Any, Document]", items).items()]
    entries: list[tuple[Any, Document, int | str | None]] = []
    for item in items:
        if len(item) not in (2, 3):
            raise ConfigurationError("each item must be (key, document) or (key, document, if_match)")
        entries.append((item[0], item[1], item[2] if len(item) == 3 else None))
    return entries


def delete_entries(items: Iterable[Any]) -> list[tuple[Any, int | str | None]]:
    """The items of a batch_delete in whichever form they came, as (key, if_match)."""
    _reject_single_key(items)
    return [item if isinstance(item, tuple) else (item, None) for item in as_builtin(items)]


def keys_of(items: Iterable[Any]) -> list[Any]:
    """The keys or addresses to read."""
    _reject_single_key(items)
    return list(as_builtin(items))


def encode_values(values: Mapping[str, Any], what: str) -> Any:
    """Encode values like those of documents, so that they compare equal."""
    return msgspec.Raw(encode_document(values, what))


def encode_filter(filter: Mapping[str, Any], what: str) -> Any:
    """Like `encode_values`, for a filter, which may have compiled patterns."""
    check_ranges(filter)
    return encode_values(with_patterns(filter), what)


def namespace_of(core: Core, namespace: str | None) -> str:
    """The namespace of a call: its own, or the client's."""
    return core.options.namespace if namespace is None else check_name(namespace, "namespace")


def _reject_single_key(items: Iterable[Any]) -> None:
    # A string is an iterable of strings: 36 one-letter uuids are never what was meant.
    if isinstance(items, str | Urn):
        raise ConfigurationError("a batch takes a list, not a single name")


def resolve_alias(**spellings: str | None) -> str:
    """Return a required argument that has several keywords. Raise `TypeError` unless exactly one is given."""
    given = [value for value in spellings.values() if value is not None]
    if len(given) != 1:
        raise TypeError(f"give exactly one of the arguments {' and '.join(spellings)}")
    return given[0]
