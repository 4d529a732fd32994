"""Plans a statement that writes one document and reads none as that write."""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES
from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.planner.steps import Block, Compute, Modify, Result, Step, Variable
from themis_server.query.tree import Attribute, Call, Node
from themis_server.query.walk import children, nodes

_GENERATORS: Final = frozenset({"DATE_NOW", "RAND", "UUID"})
"""The impure functions that read no data."""


def write_directly(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """Blind write: send a single put, patch or delete to the document's shard, without a read or a transaction.

    >>> explain('UPDATE "k1" WITH {seen: true} IN users')
    UPDATE IN users  about 1 row; one direct write, unless a constraint or a value needs the stored document

    Does not apply if the statement loops, reads, or depends on the stored document: through OLD, the merged NEW,
    an option, a unique or global index, or the validation of an update.
    """
    others = [step for step in steps if not isinstance(step, Compute | Result)]
    if is_nested or len(others) != 1 or not isinstance(write := others[0], Modify) or _reads_target(write):
        return steps
    if any(_may_read(node) for step in steps for node in nodes(step)):
        return steps
    if any(_uses_stored(step, write) for step in steps if step is not write):
        return steps
    return tuple([msgspec.structs.replace(write, is_direct=True) if step is write else step for step in steps])


def _reads_target(write: Modify) -> bool:
    options, collection = write.options, write.collection
    return (
        write.kind == "upsert"
        or options.overwrite == "update"
        or bool(options.version_attribute or options.exclusive or options.has_operators or collection.routes)
        or (write.kind == "update" and collection.has_schema)
    )


def _may_read(node: Node) -> bool:
    if isinstance(node, Call):
        return not FUNCTIONS[node.name].is_pure and node.name not in _GENERATORS
    return isinstance(node, Block)


def _uses_stored(node: Node, write: Modify) -> bool:
    match node:
        case Attribute(Variable(id=variable), name) if variable == write.new.id and name in SYSTEM_ATTRIBUTES:
            return False
        case Variable(id=variable):
            return variable == write.old.id or (variable == write.new.id and write.kind == "update")
    return any(_uses_stored(child, write) for child in children(node))
