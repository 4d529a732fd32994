"""tantivy, the specialist for full-text search. It runs in this process."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, Final

from benchmarks.peers import wheels

NAME: Final = "tantivy"
_PACKAGES: Final = ("tantivy==0.27.0",)
_UNSTEMMED: Final = "words"


class Tantivy:
    """An index of rows with stemmed strings and with integers, of which `n` identifies a row.

    The attribute `body` is also indexed without stemming, for prefixes and typos.
    """

    def __init__(self, module: Any, rows: Sequence[Mapping[str, str | int]]) -> None:
        self._module = module
        builder = module.SchemaBuilder()
        for name, value in rows[0].items():
            if isinstance(value, str):
                builder.add_text_field(name, stored=True, tokenizer_name="en_stem")
            else:
                builder.add_integer_field(name, stored=True, indexed=True, fast=True)
        builder.add_text_field(_UNSTEMMED)
        self._schema = builder.build()
        self._index = module.Index(self._schema)
        writer = self._index.writer(heap_size=256_000_000, num_threads=1)
        for row in rows:
            writer.add_document(module.Document(**row, **{_UNSTEMMED: row["body"]}))
        writer.commit()
        writer.wait_merging_threads()
        self._index.reload()
        self._searcher = self._index.searcher()

    def top(self, text: str, limit: int = 10, offset: int = 0) -> list[int]:
        """Return the best rows for a query in its syntax."""
        return self._numbers(self._parse(text), limit, offset)

    def fuzzy(self, word: str, *, edits: int, is_prefix: bool) -> list[int]:
        """Return ten rows with a word that is within some edits."""
        query = self._module.Query.fuzzy_term_query(self._schema, _UNSTEMMED, word, edits, prefix=is_prefix)
        return self._numbers(query, 10, 0)

    def count(self, text: str) -> int:
        """Return the number of matches."""
        return int(self._searcher.search(self._parse(text), 1, count=True).count)

    def facets(self, text: str, field: str) -> list[list[int]]:
        """Return the values of an integer among the matches, in order, with their counts."""
        found = self._searcher.aggregate(self._parse(text), {field: {"terms": {"field": field, "size": 1000}}})
        return sorted([int(bucket["key"]), bucket["doc_count"]] for bucket in found[field]["buckets"])

    def highlighted(self, text: str) -> list[tuple[int, str]]:
        """Return the best ten rows with their marked bodies."""
        query = self._parse(text)
        generator = self._module.SnippetGenerator.create(self._searcher, query, self._schema, "body")
        generator.set_max_num_chars(1000)
        documents = [self._searcher.doc(address) for _, address in self._searcher.search(query, 10, count=False).hits]
        return [(one["n"][0], generator.snippet_from_doc(one).to_html().replace("b>", "mark>")) for one in documents]

    def _parse(self, text: str) -> Any:
        return self._index.parse_query(text, ["body"])

    def _numbers(self, query: Any, limit: int, offset: int) -> list[int]:
        hits = self._searcher.search(query, limit, count=False, offset=offset).hits
        return [self._searcher.doc(address)["n"][0] for _, address in hits]


@contextlib.contextmanager
def indexed(programs: Path, rows: Sequence[Mapping[str, str | int]]) -> Iterator[Tantivy]:
    """Install it if needed, and index rows in memory; raises `PeerMissingError`."""
    yield Tantivy(wheels.imported(programs, NAME, _PACKAGES), rows)
