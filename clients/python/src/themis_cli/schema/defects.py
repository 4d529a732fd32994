"""Finds the definitions that a namespace has, but that do not hold: they are violated, failed or unfinished."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from typing import Final, NamedTuple

from themis import NotFound, ThemisClient
from themis._generated.models import CollectionSchema, Graph, Index
from themis_cli.schema import staged_change, steps
from themis_cli.schema.definitions import CollectionDefinition, NamespaceDefinition
from themis_cli.schema.errors import Location
from themis_cli.schema.steps import Step

__all__ = ["Defect", "Defects", "find_defects"]

_EXAMPLES_MAX: Final = 3
_KEY_INDEX: Final = "_primary_key"


class Defect(NamedTuple):
    """A definition that does not hold. For `target` see `Step`."""

    description: str
    target: Location


class Defects(NamedTuple):
    """What does not hold, and the steps that drop the failed indexes which are not wanted."""

    found: list[Defect]
    drops: list[Step]


def find_defects(client: ThemisClient, current: NamespaceDefinition, wanted: NamespaceDefinition) -> Defects:
    """Examine the schema changes, and the existing ones among the wanted collections and graphs."""
    defects = Defects([], [])
    for change in staged_change.unfinished(client):
        defects.found.append(Defect(f"unfinished: the job {change.change_id} is {change.state}: {change.label}", ()))
    for name in [name for name in wanted.collections if name in current.collections]:
        declared, target = {index.name for index in wanted.collections[name].indexes}, ("collections", name, "indexes")
        for index in [index for index in _indexes(client, name, wanted.collections[name]) if index.state != "ready"]:
            if index.state != "failed":
                defects.found.append(Defect(f"unfinished: the index {index.name} of {name} is being built", target))
                continue
            reason = f": {index.error.detail}" if index.error else ""
            defects.found.append(Defect(f"failed: the index {index.name} of {name}{reason}", target))
            if index.name not in declared:
                defects.drops.append(steps.drop_index(name, index.name, is_drop=_has_effect(index)))
        if current.collections[name].schema is not None:
            defects.found.extend(_of(client.get_schema(name), f"the schema of {name}", ("collections", name, "schema")))
    for name in [name for name in wanted.graphs if name in current.graphs and current.graphs[name].integrity]:
        defects.found.extend(_of(client.get_graph(name), f"the integrity of graph {name}", ("graphs", name)))
    return defects


def _indexes(client: ThemisClient, name: str, wanted: CollectionDefinition) -> list[Index]:
    """Return the listed indexes of a collection, and that of its primary key if the file asks for it."""
    found = client.list_indexes(name)
    if wanted.schema is not None and wanted.schema.primary_key_index and all(one.name != _KEY_INDEX for one in found):
        with suppress(NotFound):  # another index serves the key
            found.append(client.get_index(name, _KEY_INDEX))
    return found


def _has_effect(failed: Index) -> bool:
    """Whether a failed index is still in use, unlike a unique index that was never built."""
    return not failed.unique or failed.progress == 1


def _of(status: CollectionSchema | Graph, subject: str, target: Location) -> Iterator[Defect]:
    if status.state == "violated":
        examples = [
            f"\n  {document.collection}/{document.key}: {one.pointer or 'the document'}: {one.message} ({one.rule})"
            for document in (status.violating_documents or [])[:_EXAMPLES_MAX]
            for one in document.violations
        ]
        count = f"{status.violations:,} of the documents{', such as' if examples else ''}"
        yield Defect(f"violated: {subject}, by {count}{''.join(examples)}", target)
    elif status.state != "valid":
        yield Defect(f"unfinished: {subject} is being validated", target)
