"""Applies the plan of a schema file as one staged change."""

from __future__ import annotations

from collections.abc import Generator, Iterable
from contextlib import contextmanager
from typing import Final

from msgspec.structs import replace

from themis import ApiError, ThemisClient, TooLarge
from themis._generated.models import CollectionChange, CollectionOptionsChange, ConstraintViolation, SchemaChange
from themis_cli.schema import staged_change
from themis_cli.schema.definitions import NamespaceDefinition
from themis_cli.schema.errors import Location, SchemaError, reason_of
from themis_cli.schema.validation import Report

__all__ = ["AtomicChange", "await_earlier_runs", "label_of"]

_LABEL: Final = "schema file "
_NAME_CHARS_MAX: Final = 200
_SECTIONS: Final = {"check": "checks", "foreign_key": "foreign_keys", "index": "indexes"}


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
        named = [at[1] for at in self._targets if at[:1] == ("graphs",)]
        self._graphs = [name for name in named if name in wanted.graphs]
        self._dropped_graphs = [name for name in named if name not in wanted.graphs]

    def run(self, client: ThemisClient, label: str, steps: Iterable[str], report: Report) -> bool:
        """Report the steps and make the change; False, after saying why, if it cannot be staged. Raises SchemaError."""
        with _canceling(client, label, report):
            if (change := self._start(client, label, report)) is None:
                return False
            for step in steps:
                report(step)
            _follow(client, change, report)
        return True

    def _start(self, client: ThemisClient, label: str, report: Report) -> SchemaChange | None:
        collections = list(map(self._collection, self.collections))
        graphs = [staged_change.graph_to_create(name, self._wanted.graphs[name]) for name in self._graphs]
        reason = "a node has a release before 0.7"
        try:
            change = staged_change.start(client, label, collections, graphs, drop_graphs=self._dropped_graphs)
        except TooLarge:
            change, reason = None, "they are too many for one transaction"
        except ApiError as error:
            outcome = "Run the command again." if error.outcome_unknown else "Nothing was changed."
            raise SchemaError(f"{reason_of(error)}\n{outcome}", self._location(error)) from error
        if change is None:
            report(f"Note: the steps run one by one and are not atomic, because {reason}.")
        return change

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

    def _location(self, error: ApiError) -> Location:
        match str(error.problem.get("pointer", "")).split("/")[1:]:
            case ["collections", at, "indexes", position, *_]:
                name = self.collections[int(at)]
                return "collections", name, "indexes", self._wanted.collections[name].indexes[int(position)].name
            case ["collections", at, *_]:
                return "collections", self.collections[int(at)]
            case ["graphs", at, *_]:
                return "graphs", self._graphs[int(at)]
            case _:
                return ()


def await_earlier_runs(client: ThemisClient, label: str, report: Report) -> None:
    """Wait for the changes of other runs, which may have been killed. One with this label is taken over."""
    for change in [one for one in staged_change.unfinished(client) if one.label.startswith(_LABEL)]:
        report(f"Waiting for the job {change.change_id}, which applies the {change.label}.")
        if change.label == label and change.state != "discarding":
            with _canceling(client, label, report):
                _follow(client, change, report)
        else:
            staged_change.wait_for_end(client, change, report)


def _follow(client: ThemisClient, change: SchemaChange, report: Report) -> None:
    """Wait for the end of a change. Raises SchemaError unless it is done, and all documents conform."""
    change = staged_change.wait_for_end(client, change, report)
    if change.violations:
        found = "\n".join(map(_describe, change.violations))
        outcome = "The rest is applied." if change.state == "done" else "Nothing was changed."
        remedy = "Correct the documents or the file, and run the command again."
        raise SchemaError(f"{found}\n{outcome} {remedy}", _location_of(change.violations[0]))
    if change.state != "done":
        reason = f"has failed: {change.error}" if change.error else "was canceled"
        raise SchemaError(f"the job {change.change_id} {reason}\nNothing was changed.")


@contextmanager
def _canceling(client: ThemisClient, label: str, report: Report) -> Generator[None]:
    """Cancel a change on an interrupt, by its label: the response with its id may not have come."""
    try:
        yield
    except KeyboardInterrupt:
        for change in staged_change.unfinished(client, label):
            if change.state == "finishing" or staged_change.cancel(client, change).state == "done":
                report(f"It is too late to cancel: the job {change.change_id} has published the change.")
            else:
                report("Canceled. Nothing was changed.")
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
