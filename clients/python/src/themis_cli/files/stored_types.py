"""Reads a table that was imported before with the types that it had then.

Other files of that command may have changed a column's type, and with it the keys that are derived from the rows. So
some rows are looked up under the keys of each possible reading, and all of them if those were deleted. A table whose
rows are not found keeps its own types.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import combinations
from typing import Any, Final, NamedTuple, TypeAlias, cast

from themis import InvalidUrn, NotFound, ThemisClient, ThemisError
from themis._generated.models import Collection, Model
from themis_cli.files.batch_writer import DuplicatePolicy
from themis_cli.files.columns import NULL_KINDS, Column
from themis_cli.files.constraints import Constraints
from themis_cli.files.destination import KeyColumns
from themis_cli.files.errors import FileError
from themis_cli.files.identity import identity_of
from themis_cli.files.keys import FileIdentity, KeyExtractor, no_identity
from themis_cli.files.loading import build_batch
from themis_cli.files.reader import RowChunk, RowReader
from themis_cli.files.source import InputFile
from themis_cli.files.table import TableReader
from themis_cli.files.timestamps import TimestampEncoder
from themis_cli.schema.errors import reason_of

__all__ = ["restore_types"]

_Row: TypeAlias = dict[str, Any]
_Probe: TypeAlias = tuple[_Row, _Row]
"""A row, and the values that its cells have in the other types."""

_PROBED_ROWS: Final = 20
_SCAN_MAX_S: Final = 3600
_COMBINED_MAX: Final = 8
"""Up to so many columns, all combinations of types are looked up. Of more, only the types that are stored."""
_UNSCANNED_MAX: Final = 3
"""The same for the lookup of every row. Of more columns, a scan finds the combinations that are stored."""
_READINGS_MAX: Final = 256
_SAMPLED_DOCUMENTS: Final = 10_000
_CHEAP_SCAN_MAX: Final = 1_000_000
_LOOKUP_COST: Final = 20
"""In scanned documents."""
_COLUMNS_PER_SCAN: Final = 100
"""Keeps the text of a query within its limit."""
_MATCHING_NAMES: Final = "FOR name IN ATTRIBUTES(@types) FILTER TYPENAME(d[name]) == @types[name] RETURN DISTINCT name"
_PATTERNS: Final = """FOR d IN @@collection
    RETURN DISTINCT @names[* RETURN d[CURRENT] == null ? null : TYPENAME(d[CURRENT]) == TYPENAME(@examples[CURRENT])]"""


class _MixedColumns(NamedTuple):
    """The columns that a collection has with their other types, and those that it may have beyond the sample."""

    found: set[str]
    unchecked: set[str]


def restore_types(
    client: ThemisClient,
    target: str,
    source: InputFile,
    table: RowReader,
    columns: KeyColumns,
    duplicates: DuplicatePolicy,
) -> None:
    """Retype a column if `target` has more of the table's rows with the other type. Raises FileError."""
    if not isinstance(table, TableReader) or not (others := _other_columns(table)):
        return
    try:
        collection = client.get_collection(target)
    except NotFound:
        return
    primary_key, timestamps = Constraints.fetch(client, target).primary_key, TimestampEncoder(table)

    identities = identity_of(source, table), no_identity

    def readings(probe: _Probe, subsets: Sequence[Sequence[str]]) -> list[_Row]:
        return [probe[0] | {name: probe[1][name] for name in subset} for subset in subsets]

    def derive_keys(rows: list[_Row], identity: FileIdentity = no_identity) -> frozenset[str]:
        chunk = RowChunk(list(range(len(rows))), list(map(dict, rows)), [])
        keys = KeyExtractor(
            columns.key, len(rows), identity, primary_key=primary_key, has_points=collection.model == "timeseries"
        )
        return build_batch(chunk, keys, columns.edge_builder(), timestamps).keys - {""}

    def fetch(rows: list[_Row]) -> list[_Row]:
        return _fetch(client, collection, sorted({key for one in identities for key in derive_keys(rows, one)}))

    probes = list(_probes(table, others))
    in_key = [[name for name in probe[1] if len(derive_keys(readings(probe, [(), (name,)]))) > 1] for probe in probes]
    examples = {name: probe[1][name] for probe, names in zip(probes, in_key, strict=True) for name in names}
    mixed = cache(lambda: _find_mixed_columns(client, target, examples, table))
    votes = Counter[str]()
    for (row, changes), names in zip(probes, in_key, strict=True):
        keys = derive_keys(candidates := readings((row, changes), _candidates(names, mixed)))
        # Overwriting a row under its only key duplicates nothing, and is how a user corrects a type.
        if not keys or (duplicates in ("replace", "merge") and len(keys) == 1):
            continue
        documents = fetch(candidates)
        for name, changed in changes.items() if documents else ():
            values = [document.get(name) for document in documents]
            votes[name] += (changed in values) - (row.get(name) in values)
    if examples.keys() - votes.keys() and (undecided := (mixed().found | mixed().unchecked) - votes.keys()):
        # The probed rows may have been deleted, or the file is new.
        decided, unknown = list(+votes), {name: examples[name] for name in sorted(examples.keys() - votes.keys())}
        tries_all = mixed().unchecked or len(undecided) <= _UNSCANNED_MAX
        for subset in _subsets(sorted(undecided)) if tries_all else _stored_subsets(client, target, unknown):
            for chunk in table.chunks({name: others[name] for name in [*decided, *subset]}):
                for document in fetch(chunk.documents):
                    for name in unknown.keys() & document.keys():
                        votes[name] += 1 if isinstance(document[name], type(unknown[name])) else -1
        table.notes += [
            f"{name}: the collection has {others[name].type} values, which never equal this file's; "
            f"--type {name}={others[name].type} gives them the same type"
            for name in sorted(undecided & mixed().found)
            if votes[name] <= 0
        ]
    for name in +votes:
        type_ = others[name].type
        table.retype(name, type_, (f"it is read as {type_}, because rows of this file are stored that way",))


def _find_mixed_columns(client: ThemisClient, collection: str, examples: _Row, table: TableReader) -> _MixedColumns:
    """Find the columns that have the type of their example in some document."""
    client = _for_scans(client)
    types = {name: "string" if isinstance(examples[name], str) else "bool" for name in sorted(examples)}

    def search(clause: str, names: Iterable[str], **variables: object) -> set[str]:
        variables |= {"@collection": collection, "types": {name: types[name] for name in names}}
        return set(client.query(f"FOR d IN @@collection {clause} {_MATCHING_NAMES}", variables))

    # Matching documents cost the most, so the sample settles the common types first.
    found = search("LIMIT @limit", types, limit=_SAMPLED_DOCUMENTS)
    rest = sorted(types.keys() - found)
    [count] = client.query("RETURN LENGTH(@@collection)", {"@collection": collection})
    if rest and count > _CHEAP_SCAN_MAX:
        # Looking up each row in all combinations of types is exact too.
        if max(table.count or 0, _PROBED_ROWS) * 2 ** len(types) * _LOOKUP_COST < count:
            return _MixedColumns(found, set(rest))
        table.notes.append(f"{count:,} documents were scanned for duplicates; --type or a schema avoids that")
    for start in range(0, len(rest), _COLUMNS_PER_SCAN) if count > _SAMPLED_DOCUMENTS else ():
        names = {f"name{at}": name for at, name in enumerate(rest[start : start + _COLUMNS_PER_SCAN])}
        condition = " OR ".join(f'TYPENAME(d.@{variable}) == "{types[name]}"' for variable, name in names.items())
        found |= search(f"FILTER {condition}", names.values(), **names)
    return _MixedColumns(found, set())


def _for_scans(client: ThemisClient) -> ThemisClient:
    return client.with_options(timeout=_SCAN_MAX_S, max_runtime_ms=_SCAN_MAX_S * 1000)


def _candidates(names: Sequence[str], mixed: Callable[[], _MixedColumns]) -> list[Sequence[str]]:
    """Return the sets of a probe's key columns that may be stored with their other types."""
    if len(names) <= _COMBINED_MAX:
        return _subsets(names)
    likely = [name for name in names if name in mixed().found]
    return _subsets(likely if len(likely) <= _COMBINED_MAX else []) + [[name] for name in names]


def _subsets(names: Sequence[str]) -> list[Sequence[str]]:
    return [subset for size in range(len(names) + 1) for subset in combinations(names, size)]


def _stored_subsets(client: ThemisClient, collection: str, examples: _Row) -> list[Sequence[str]]:
    """Return sets of columns, such that each document has the types of `examples` in the columns of one set."""

    def refusal(reason: str) -> FileError:
        return FileError(
            f"Rows could be stored twice, because the search of {collection} for rows of this file with other types "
            f"failed: {reason}. To do without it, declare the types of all but {_UNSCANNED_MAX} of these columns, "
            f"in the import's options or in a schema: {', '.join(examples)}"
        )

    client = _for_scans(client)
    try:
        patterns = client.query(_PATTERNS, {"@collection": collection, "names": list(examples), "examples": examples})
    except ThemisError as error:
        raise refusal(reason_of(error)) from error
    # An empty cell fits either type, so the many patterns of a sparse table merge into few readings.
    readings: list[dict[str, bool]] = []
    for pattern in sorted(patterns, key=lambda one: one.count(None)):
        cells = {name: is_other for name, is_other in zip(examples, pattern, strict=True) if is_other is not None}
        for reading in readings:
            if reading | cells == cells | reading:
                reading.update(cells)
                break
        else:
            readings.append(cells)
        if len(readings) > _READINGS_MAX:
            raise refusal(f"it has more than {_READINGS_MAX} combinations of types")
    return [[name for name, is_other in reading.items() if is_other] for reading in readings]


def _fetch(client: ThemisClient, collection: Collection, keys: list[str]) -> list[_Row]:
    found = client.batch_get(cast(Model, collection.model), collection.name, keys)
    invalid = {one.index for one in found.failed if isinstance(one.error, InvalidUrn)}  # the load rejects them
    return [document for at in range(len(keys)) if at not in invalid and (document := found[at]) is not None]


def _other_columns(table: TableReader) -> dict[str, Column]:
    """Return the columns that `unify_types` can change, as it would change them."""
    others: dict[str, Column] = {}
    for column in table.columns:
        kinds = {one.kind for one in table.cell_classes(column.name)} - NULL_KINDS
        is_fixed = column.type == "date" or (column.type == "text" and kinds != {"boolean"})
        if not is_fixed and not table.is_declared(column.name):
            other = table.infer_as(column.name, "boolean" if column.type == "text" else "text")
            if isinstance(other, Column):
                others[column.name] = other
    return others


def _probes(table: TableReader, others: Mapping[str, Column]) -> Iterator[_Probe]:
    """Yield evenly spaced rows and the first with a value in each column, with their values in the other types."""
    step, due, unseen = (table.count or 0) // _PROBED_ROWS, 0, set(others)
    for chunk, retyped in zip(table.chunks(), table.chunks(others), strict=True):
        by_number = dict(zip(retyped.rows, retyped.documents, strict=True))
        for number, row in zip(chunk.rows, chunk.documents, strict=True):
            if number < due and unseen.isdisjoint(row):
                continue
            other = by_number.get(number, {})
            if changes := {name: other[name] for name in others if name in other}:
                due = number + step
                unseen -= row.keys()
                yield row, changes
