"""The most frequent questions, a document by its key and a few by an index, are answered without running a program.

    FOR f IN flights FILTER f._key == @key RETURN f
    FOR f IN flights FILTER f._key == @key LIMIT 1 RETURN {from: f.origin, to: f.destination}
    FOR f IN flights FILTER f.tailnum == @plane RETURN f

What is told apart here gives the same rows as the program of its plan, in a third of the time.
"""

from __future__ import annotations

from collections.abc import Callable, Container
from typing import Any, Final, NamedTuple

import msgspec

from themis_server.query.execution.documents import Documents
from themis_server.query.plan.steps import Block, Keep, Limit, Parameter, Result, Scan, Step, Variable, Within
from themis_server.query.store import Collection
from themis_server.query.tree import Attribute, Binary, Literal, Member, Node, Object
from themis_server.storage import attributes
from themis_server.storage.indexing import Index

Row = Callable[[bytes, bytes], Any]
"""Makes a row of an entity: of its uuid and its stored form."""

_decode: Final = msgspec.json.Decoder(dict[str, Any]).decode


class ByIndex(NamedTuple):
    """An index, and what reads the attribute that it begins with from the stored form of an entity."""

    of: Index
    attribute: Callable[[bytes], tuple[Any, ...]]


class Lookup(NamedTuple):
    """A plan that has a row for each document with some key, or with some value of an attribute."""

    collection: Collection
    parameter: str
    """Whose value that is."""
    row: Row
    by_index: ByIndex | None = None


def lookup_of(block: Block, fixed: Container[str]) -> Lookup | None:
    """Return a plan as a look-up, if it is one; `fixed` are the parameters whose values are part of it."""
    match tuple([step for step in block.steps if not _lets_one_pass(step)]):
        case (
            Scan(variable, collection, key=Parameter(name), joined_by=()),
            Keep(Binary("==", left, right)),
            Result(value, distinct=False),
        ) if name not in fixed and (_is_key(left, variable, right, name) or _is_key(right, variable, left, name)):
            row = _row_of(value, variable, collection)
            return None if row is None else Lookup(collection, name, row)
    match block.steps:
        case (
            Scan(variable, collection, key=None, within=Within(index=index, equal=(Parameter(name),))),
            Keep(
                Binary("==", Attribute() as compared, Parameter()) | Binary("==", Parameter(), Attribute() as compared)
            ),
            Result(value, distinct=False),
        ) if name not in fixed and _attribute(compared, variable) == index.fields[0]:
            row, by_index = _row_of(value, variable, collection), ByIndex(index, attributes.reader([compared.name]).row)
            return None if row is None else Lookup(collection, name, row, by_index)
    return None


def _lets_one_pass(step: Step) -> bool:
    """Whether it is a LIMIT that a single row never reaches."""
    return isinstance(step, Limit) and not step.offset and step.count != 0 and not step.counts_all


def _is_key(one: Node, variable: Variable, other: Node, parameter: str) -> bool:
    """Whether `one` is the key of the document and `other` the parameter."""
    return _attribute(one, variable) == "_key" and isinstance(other, Parameter) and other.name == parameter


def _attribute(node: Node, variable: Variable) -> str | None:
    """Return the name of the attribute of the document that an expression is; None if it is none."""
    match node:
        case Attribute(Variable(id=of), name) if of == variable.id:
            return name
    return None


def _row_of(value: Node, variable: Variable, collection: Collection) -> Row | None:
    """Return what makes the row: the document as it is, an attribute of it, or an object of some."""
    text = Documents(collection).text
    if isinstance(value, Variable) and value.id == variable.id:
        return text
    alone = _attribute(value, variable)
    if alone is not None:
        return lambda uuid, stored: _decode(text(uuid, stored)).get(alone)
    taken = _taken(value, variable) if isinstance(value, Object) else None
    if taken is None:
        return None

    def row(uuid: bytes, stored: bytes) -> dict[str, Any]:
        document = _decode(text(uuid, stored))
        return {name: document.get(attribute) for name, attribute in taken}

    return row


def _taken(value: Object, variable: Variable) -> list[tuple[str, str]] | None:
    """Return from which attribute each member of an object comes; None if one comes from anything else."""
    found: list[tuple[str, str]] = []
    for member in value.members:
        match member:
            case Member(Literal(str(name)), of) if (attribute := _attribute(of, variable)) is not None:
                found.append((name, attribute))
            case _:
                return None
    return found
