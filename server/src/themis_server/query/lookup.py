"""The most frequent questions, a document by its key and a few by an index, are answered without running a program.

    FOR f IN flights FILTER f._key == @key RETURN f
    FOR f IN flights FILTER f._key == @key LIMIT 1 RETURN {from: f.origin, to: f.destination}
    FOR f IN flights FILTER f.tailnum == @plane RETURN f

What is told apart here gives the same rows as the program of its plan, in a third of the time.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Sequence
from typing import Any, Final, NamedTuple

import msgspec

from themis_server.indexes.secondary.entries import Index
from themis_server.query.planner.steps import Block, Filter, IndexRange, Limit, Parameter, Result, Scan, Step, Variable
from themis_server.query.store import Collection
from themis_server.query.tree import Attribute, Binary, Literal, Member, Node, Object
from themis_server.storage import attributes

Rows = Callable[[Sequence[bytes], Sequence[bytes]], bytes]
"""Makes the JSON of rows, with commas between them, of entities: of their keys or uuids, and their stored forms."""

_documents: Final = msgspec.json.Decoder(list[dict[str, Any]]).decode
_encode: Final = msgspec.json.Encoder().encode


class ByIndex(NamedTuple):
    """An index, and what reads the attribute that it begins with from the stored forms of entities."""

    of: Index
    attribute: Callable[[Sequence[bytes]], Sequence[list[Any]]]


class Lookup(NamedTuple):
    """A plan that has a row for each document with some key, or with some value of an attribute."""

    collection: Collection
    parameter: str
    """Whose value that is."""
    rows: Rows
    by_index: ByIndex | None = None


def lookup_of(block: Block, fixed: Container[str]) -> Lookup | None:
    """Return a plan as a look-up, if it is one; `fixed` are the parameters whose values are part of it."""
    match tuple([step for step in block.steps if not _lets_one_pass(step)]):
        case (
            Scan(variable, collection, key=Parameter(name), build_keys=()),
            Filter(Binary("==", left, right)),
            Result(value, distinct=False),
        ) if name not in fixed and (_is_key(left, variable, right, name) or _is_key(right, variable, left, name)):
            rows = _rows_of(value, variable, collection)
            return None if rows is None else Lookup(collection, name, rows)
    match block.steps:
        case (
            Scan(variable, collection, key=None, index_range=IndexRange(index=index, equal=(Parameter(name),))),
            Filter(
                Binary("==", Attribute() as compared, Parameter()) | Binary("==", Parameter(), Attribute() as compared)
            ),
            Result(value, distinct=False),
        ) if name not in fixed and _attribute(compared, variable) == index.fields[0]:
            rows = _rows_of(value, variable, collection)
            reader = attributes.reader([compared.name])
            by_index = ByIndex(index, lambda stored: reader.scan().columns(stored))
            return None if rows is None else Lookup(collection, name, rows, by_index)
    return None


def _lets_one_pass(step: Step) -> bool:
    """Whether it is a LIMIT that a single row never reaches."""
    return isinstance(step, Limit) and not step.offset and step.count != 0 and not step.full_count


def _is_key(one: Node, variable: Variable, other: Node, parameter: str) -> bool:
    """Whether `one` is the key of the document and `other` the parameter."""
    return _attribute(one, variable) == "_key" and isinstance(other, Parameter) and other.name == parameter


def _attribute(node: Node, variable: Variable) -> str | None:
    """Return the name of the attribute of the document that an expression is; None if it is none."""
    match node:
        case Attribute(Variable(id=of), name) if of == variable.id:
            return name
    return None


def _rows_of(value: Node, variable: Variable, collection: Collection) -> Rows | None:
    """Return what makes the rows: the documents as they are, an attribute of each, or an object of some."""
    joined = attributes.writer(collection.name).joined
    if isinstance(value, Variable) and value.id == variable.id:
        return joined
    row = _row_of(value, variable)
    if row is None:
        return None
    return lambda keys, stored: _encode(list(map(row, _documents(b"[%b]" % joined(keys, stored)))))[1:-1]


def _row_of(value: Node, variable: Variable) -> Callable[[dict[str, Any]], Any] | None:
    alone = _attribute(value, variable)
    if alone is not None:
        return lambda document: document.get(alone)
    taken = _taken(value, variable) if isinstance(value, Object) else None
    return None if taken is None else lambda document: {name: document.get(attribute) for name, attribute in taken}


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
