"""`DOCUMENT()` in a loop: looks up the documents for many rows at once."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import chain
from typing import Any

from themis_server.query.buffers.rows import Row
from themis_server.query.documents.decoding import DocumentReader
from themis_server.query.documents.references import Reference, parse_reference
from themis_server.query.documents.scan import uuid_of
from themis_server.query.execution.row_batches import Batch, RowBatches
from themis_server.query.functions.data import document, shared_lookup
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.query.values.canonical import canonical_key

_Name = tuple[str | None, str]
"""The namespace and the name of a collection, as a reference has them."""


class DocumentJoin:
    """Evaluates one call of `DOCUMENT` for each row.

    Only collections that a needed row has named are read ahead. A row beyond a LIMIT therefore cannot fail the query
    by naming one that the user may not read.
    """

    def __init__(self, run: Run, batches: RowBatches) -> None:
        self._run = run
        self._batches = batches
        self._known: dict[_Name, tuple[Collection, DocumentReader]] = {}

    def __call__(self, rows: Iterator[tuple[Any, Row]]) -> Iterator[tuple[Any, Row]]:
        """Map each (arguments, row) to (result, row)."""
        return chain.from_iterable(map(self._join, self._batches.of(rows)))

    def _join(self, batch: Batch) -> Iterator[tuple[Any, Row]]:
        run, known = self._run, self._known
        references = [self._reference(*arguments) for arguments, _ in batch]
        if references and references[0] is not None:
            self._learn(references[0][0])
        found = self._fetch(references)
        for (arguments, row), reference in zip(batch, references, strict=True):
            if reference is None:
                yield document(run, *arguments), row
                continue
            name, uuid = reference
            if (documents := found.get(name)) is not None:
                stored = documents.get(uuid)
                yield None if stored is None else known[name][1].whole(uuid, stored), row
                continue
            self._learn(name)
            yield document(run, *arguments), row

    def _learn(self, name: _Name) -> None:
        if name not in self._known and (collection := self._run.store.collection(name[1], name[0])) is not None:
            self._known[name] = collection, DocumentReader(collection)

    def _reference(self, first: Any, key: Any = None) -> Reference | None:
        """Return the one document that the arguments name; None in the cases left to `document`."""
        if key is None:
            return parse_reference(first)
        if first.__class__ is not str:
            return None
        reference = parse_reference(key)
        if reference is None:
            uuid = uuid_of(canonical_key(key))
            return None if uuid is None else ((None, first), uuid)
        return reference if reference[0] in ((None, first), (self._run.store.namespace, first)) else None

    def _fetch(self, references: list[Reference | None]) -> dict[_Name, dict[bytes, bytes]]:
        wanted: dict[_Name, dict[bytes, None]] = {}
        for name, uuid in filter(None, references):
            if name in wanted:
                wanted[name][uuid] = None
            elif name in self._known:
                wanted[name] = {uuid: None}
        found = {
            name: dict(shared_lookup(self._run, self._known[name][0]).pairs(list(uuids), len(uuids)))
            for name, uuids in wanted.items()
        }
        self._batches.record(len(references), sum([sum(map(len, some.values())) for some in found.values()]))
        return found
