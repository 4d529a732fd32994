"""Applies the plan of a schema file as one staged change, or as several if it is too large and allows that."""

from __future__ import annotations

from collections.abc import Generator, Iterable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from typing import Final

from msgspec.structs import replace

from themis import ApiError, ThemisClient, TooLarge
from themis._generated.models import (
    CollectionChange,
    CollectionOptionsChange,
    ConstraintViolation,
    GraphCreate,
    SchemaChange,
)
from themis_cli.components import strong_components
from themis_cli.schema import staged_change
from themis_cli.schema.definitions import NamespaceDefinition
from themis_cli.schema.directives import NO_TRANSACTION
from themis_cli.schema.errors import Location, SchemaError, reason_of
from themis_cli.schema.validation import Report
from themis_cli.waiting import wait_while

__all__ = ["AtomicChange", "await_earlier_runs", "label_of"]

_LABEL: Final = "schema file "
_NAME_CHARS_MAX: Final = 200
_SECTIONS: Final = {"check": "checks", "foreign_key": "foreign_keys", "index": "indexes"}
_UNCHANGED: Final = "Nothing was changed."
_PARTLY_CHANGED: Final = "The earlier schema changes of this run are in force."
_SPLIT: Final = "Note: the steps are too many for one schema change, so they take several and are not atomic."


def label_of(file_name: str, checksum: str) -> str:
    """Return the label by which a later run recognizes the change for a file."""
    return f"{_LABEL}{file_name[-_NAME_CHARS_MAX:]} ({checksum[:12]})"


class AtomicChange:
    """Gives some targets (see `Step`) their wanted definitions. Nothing else is sent, so nothing else is validated."""

    def __init__(self, current: NamespaceDefinition, wanted: NamespaceDefinition, targets: Iterable[Location]) -> None:
        self._current = current
        self._wanted = wanted
        self._targets = dict.fromkeys(targets)
        self.collections = list(dict.fromkeys(at[1] for at in self._targets if at[:1] == ("collections",)))
        self._outcome = _UNCHANGED

    def run(self, client: ThemisClient, label: str, steps: Iterable[str], report: Report, *, is_atomic: bool) -> None:
        """Report the steps and make the change, or else several unless `is_atomic`. Raises SchemaError."""
        groups, lines = self._groups(), list(steps)

        def change(part: Sequence[list[Location]]) -> None:
            with _canceling(client, label, report, self._outcome):
                started = self._start(client, label, [subject for group in part for subject in group])
                if self._outcome == _UNCHANGED:
                    for line in lines if len(part) == len(groups) else [_SPLIT, *lines]:
                        report(line)
                _follow(client, started, report, self._outcome)
            self._outcome = _PARTLY_CHANGED

        try:
            if is_atomic:
                change(groups)
            else:
                staged_change.in_parts(groups, change)
        except TooLarge as error:
            remedy = (
                f" To apply the file in several changes, add the line: # themis: {NO_TRANSACTION}" if is_atomic else ""
            )
            raise SchemaError(f"{reason_of(error)}\n{self._outcome}{remedy}") from error
        # The shards check again what refers to a changed collection, and the job does not wait for that.
        changed = {at[:2] for at in self._targets}
        for referrer in {at for parent, at in _references(self._wanted) if {parent, at} & changed}:
            wait_while(partial(_is_checking, client, *referrer))

    def _groups(self) -> list[list[Location]]:
        """Order the collections and graphs. Those of a group must change together."""
        subjects = {at: number for number, at in enumerate(dict.fromkeys(at[:2] for at in self._targets if at))}
        earlier: list[list[int]] = [[] for _ in subjects]
        for first, then in self._dependencies():
            if first in subjects and then in subjects:
                earlier[subjects[then]].append(subjects[first])
        listed = list(subjects)
        return [[listed[number] for number in group] for group in strong_components(earlier)]

    def _dependencies(self) -> Iterator[tuple[Location, Location]]:
        """Yield pairs of which the first must not change after the second."""
        yield from _references(self._wanted)
        for parent, child in _references(self._current):
            old, new = self._current.collections.get(parent[1]), self._wanted.collections.get(parent[1])
            if old is None or new is None or old.primary_key != new.primary_key or child[0] == "graphs":
                yield child, parent

    def _start(self, client: ThemisClient, label: str, subjects: Sequence[Location]) -> SchemaChange:
        chosen, wanted = set(subjects), self._wanted.graphs
        names = [name for name in self.collections if ("collections", name) in chosen]
        named = [name for section, name in subjects if section == "graphs"]
        graphs = [staged_change.graph_to_create(name, wanted[name]) for name in named if name in wanted]
        dropped = [name for name in named if name not in wanted]
        try:
            return staged_change.start(client, label, list(map(self._collection, names)), graphs, drop_graphs=dropped)
        except TooLarge:
            raise
        except ApiError as error:
            outcome = "Run the command again." if error.outcome_unknown else self._outcome
            raise SchemaError(f"{reason_of(error)}\n{outcome}", self._location(error, names, graphs)) from error

    def _collection(self, name: str) -> CollectionChange:
        if (wanted := self._wanted.collections.get(name)) is None:
            return CollectionChange(name=name, drop=True)
        change = staged_change.collection_to_define(name, wanted)
        if (current := self._current.collections.get(name)) is None:
            return change
        old = current.effective_options
        options = {option: value for option, value in wanted.effective_options.items() if value != old[option]}
        has_schema, has_indexes = (("collections", name, part) in self._targets for part in ("schema", "indexes"))
        return replace(
            change,
            options=CollectionOptionsChange(**options),
            schema=change.schema if has_schema else None,
            drop_schema=has_schema and change.schema is None,
            indexes=change.indexes if has_indexes else None,
        )

    def _location(self, error: ApiError, names: Sequence[str], graphs: Sequence[GraphCreate]) -> Location:
        match str(error.problem.get("pointer", "")).split("/")[1:]:
            case ["collections", at, "indexes", position, *_]:
                name = names[int(at)]
                return "collections", name, "indexes", self._wanted.collections[name].indexes[int(position)].name
            case ["collections", at, *_]:
                return "collections", names[int(at)]
            case ["graphs", at, *_]:
                return "graphs", graphs[int(at)].name
            case _:
                return ()


def _is_checking(client: ThemisClient, section: str, name: str) -> bool:
    status = client.get_graph(name) if section == "graphs" else client.get_schema(name)
    return status.state in ("beginning", "checking")


def _references(namespace: NamespaceDefinition) -> Iterator[tuple[Location, Location]]:
    """Yield the collections that foreign keys and graphs refer to, each with what refers to it."""
    for name, collection in namespace.collections.items():
        for key in collection.foreign_keys:
            yield ("collections", key.references or name), ("collections", name)
    for name, graph in namespace.graphs.items():
        members = [member for one in graph.edge_definitions for member in (one.collection, *one.from_, *one.to)]
        yield from ((("collections", member), ("graphs", name)) for member in (*members, *graph.orphan_collections))


def await_earlier_runs(client: ThemisClient, label: str, report: Report) -> None:
    """Wait for the changes of other runs, which may have been killed. One with this label is taken over."""
    for change in [one for one in staged_change.unfinished(client) if one.label.startswith(_LABEL)]:
        report(f"Waiting for the job {change.change_id}, which applies the {change.label}.")
        if change.label == label and change.state != "discarding":
            with _canceling(client, label, report):
                _follow(client, change, report)
        else:
            staged_change.wait_for_end(client, change, report)


def _follow(client: ThemisClient, change: SchemaChange, report: Report, unchanged: str = _UNCHANGED) -> None:
    """Wait for the end of a change. Raises SchemaError unless it is done, and all documents conform."""
    change = staged_change.wait_for_end(client, change, report)
    if change.violations:
        found = "\n".join(map(_describe, change.violations))
        outcome = "The rest is applied." if change.state == "done" else unchanged
        remedy = "Correct the documents or the file, and run the command again."
        raise SchemaError(f"{found}\n{outcome} {remedy}", _location_of(change.violations[0]))
    if change.state != "done":
        reason = f"has failed: {change.error}" if change.error else "was canceled"
        raise SchemaError(f"the job {change.change_id} {reason}\n{unchanged}")


@contextmanager
def _canceling(client: ThemisClient, label: str, report: Report, unchanged: str = _UNCHANGED) -> Generator[None]:
    """Cancel a change on an interrupt, by its label: the response with its id may not have come."""
    try:
        yield
    except KeyboardInterrupt:
        for change in staged_change.unfinished(client, label):
            if change.state == "finishing" or staged_change.cancel(client, change).state == "done":
                report(f"It is too late to cancel: the job {change.change_id} has published the change.")
            else:
                report(f"Canceled. {unchanged}")
        raise


def _describe(violation: ConstraintViolation) -> str:
    kind, name, collection = violation.kind.replace("_", " "), violation.name, violation.collection
    subject = " ".join(filter(None, ["the", kind, name, collection and f"of {collection}"]))
    keys = f"\n  keys: {', '.join(violation.keys)}" if violation.keys else ""
    return f"{subject}: {violation.detail}{keys}"


def _location_of(violation: ConstraintViolation) -> Location:
    if violation.kind == "graph":
        return "graphs", violation.name
    if violation.kind in _SECTIONS:
        return "collections", violation.collection, _SECTIONS[violation.kind], violation.name
    return "collections", violation.collection, violation.kind
