"""Corrects the order of a legacy index (see `Index.is_legacy`), which has the text of times."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import partial
from operator import ge, le
from typing import Any, Final

from themis_server.indexes.secondary.entries import Index, parse_field
from themis_server.query.indexing.extractor import field_value
from themis_server.query.values.order import sort_key
from themis_server.storage import attributes
from themis_server.storage.pages import Pair
from themis_server.storage.time_keys import key_bounds

_HELD_MAX: Final = 5000


def in_time_order(
    batches: Iterator[Iterable[Pair] | None], index: Index, position: int, *, descends: bool
) -> Iterator[Iterable[Pair] | None]:
    """Yield the batches of an ordered scan by the field at a position, each document once no later one can precede it.

    That holds back the documents of up to two days. It gives up, with None, where they are too many.
    """
    field, read = parse_field(index.fields[position]), attributes.reader(index.attributes)
    held: list[tuple[Any, Pair]] = []
    for batch in batches:
        if batch is None or len(held) > _HELD_MAX:
            yield None
            return
        pairs = list(batch)
        values = [field_value(field, dict(zip(index.attributes, read.row(pair[1]), strict=True))) for pair in pairs]
        texts = [value for value in values if value.__class__ is str and key_bounds(value) != (value, value)]
        held += zip(map(sort_key, values), pairs, strict=True)
        if texts:
            horizon = sort_key(key_bounds(min(texts))[1] if descends else key_bounds(max(texts))[0])
            is_due = partial(le if descends else ge, horizon)
            due, held = [pair for key, pair in held if is_due(key)], [one for one in held if not is_due(one[0])]
            yield due
        elif pairs:
            due, held = [pair for _, pair in held], []
            yield due
        else:  # other nodes have rejected all that they read, which the caller counts
            yield pairs
    if held:
        yield [pair for _, pair in held]
