"""Which collections an undo or a revert is to bring back."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.catalog.collection import SEQUENCES
from themis_server.metadata.catalog.drops import DropRecord, Member
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.metadata.ddl.reattachment import Obstacle, Reattachment
from themis_server.undo.report import Task


def of_undo(catalog: Catalog, records: Sequence[DropRecord], new_name: str) -> tuple[Reattachment, list[bytes]]:
    """Return what takes back the records of a write, and the undos of it that are in force.

    Raises:
        ThemisServerError: history_unavailable, invalid_body.
    """
    first, retained = records[0], catalog.drops.retained
    dropped, ids = [one for record in records for one in record.dropped], set[int]()
    for one in dropped:
        if (found := retained.get(one.id)) is None:
            if one.id not in catalog.by_id:
                loss = next((record.loss for record in records if record.loss), "it was dropped again")
                raise ThemisServerError(ErrorCode.HISTORY_UNAVAILABLE, f"the history has not kept {one.name}: {loss}")
        elif found.drop.record.write_id == first.write_id or found.drop.record.kind == "undo":
            ids.add(one.id)  # else it has come back, and a later drop has it
    settled = {one.name for one in dropped if one.id not in ids}
    removed = [
        one.id
        for record in records
        for one in record.attached
        if not new_name and one.name not in settled and _is_in_place(catalog, one.id, one.name, dropped)
    ]
    back = {one.id for one in dropped} - ids
    later = [one.record for one in catalog.drops.by_key.values() if one.record.write_id != first.write_id]
    later.sort(key=lambda one: one.version)
    undone_by = [one.write_id for one in later if not back.isdisjoint([member.id for member in one.attached])]
    if not dropped and not removed:
        gone = {one.id for one in first.attached}
        undone_by = [one.write_id for one in later if not gone.isdisjoint([member.id for member in one.dropped])]
    namespace_drop = first.key if first.namespace_definition is not None else ""
    names = {one.id: one.name for one in dropped}
    wanted = Reattachment(first.tenant, tuple(sorted(ids)), tuple(removed), namespace_drop, new_name, names)
    return _checked(wanted), undone_by[-1:]


def _is_in_place(catalog: Catalog, number: int, name: str, dropped: Sequence[Member]) -> bool:
    """Whether an attached collection is live, and was not renamed to make way."""
    return (live := catalog.by_id.get(number)) is not None and (live.name == name or not dropped)


def of_revert(catalog: Catalog, tenant: NamespaceId, names: Mapping[int, str], new_name: str) -> Reattachment | None:
    """Return what brings back retained collections, each in place of its successor; raises invalid_body."""
    records, restored = [one.record for one in catalog.drops.of(tenant)], set(names)
    gone = next((one for one in reversed(records) if one.namespace_definition is not None), None)
    if gone is None or tenant.name in catalog.namespaces:
        namespace_drop = ""
    else:  # its sequences are beyond every number in its collections
        namespace_drop = gone.key
        restored |= {one.id for one in gone.dropped if one.name == SEQUENCES and one.definition}
    live = catalog.collections.get(tenant.name, {})
    wanted = Reattachment(tenant, tuple(sorted(restored)), (), namespace_drop, names=dict(names))
    holders = {one: live[name].id for one in names if (name := wanted.name_of(catalog.drops.retained[one])) in live}
    removed = [holder for one, holder in holders.items() if one in catalog.drops.predecessors(tenant, holder)]
    wanted = replace(wanted, removed=() if new_name else tuple(removed), new_name=new_name)
    if new_name and not restored:
        raise misplaced_name(0)
    return _checked(wanted) if restored else None


def _checked(wanted: Reattachment) -> Reattachment:
    if wanted.new_name and not wanted.namespace_drop and len(wanted.restored) > 1:
        raise misplaced_name(len(wanted.restored))
    if wanted.new_name == SEQUENCES and not wanted.namespace_drop:
        detail = f"{SEQUENCES} is for the sequences of the namespace; choose another name"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/new_name")
    return wanted


def misplaced_name(count: int) -> ThemisServerError:
    """Return the error for a new name, if so many collections would come back."""
    remedy = "choose one with `history revert --before ID --collection NAME`" if count else "leave it out"
    detail = f"new_name (--as) is for one dropped collection or namespace, and {count:,} would come back; {remedy}"
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/new_name")


def with_remedy(catalog: Catalog, task: Task, obstacle: Obstacle) -> Obstacle:
    """Return an obstacle with the commands that get around it."""
    wanted = task.reattachment
    assert wanted is not None
    if obstacle.kind != "name":
        return obstacle
    if task.period is not None or wanted.new_name:
        several = len(wanted.restored) > 1 and not wanted.namespace_drop
        choice = f"--collection {obstacle.collection} " * several
        return replace(obstacle, detail=f"{obstacle.detail}; give it a free name with {choice}--as NAME")
    command, write = "themis-admin history", task.target.hex()
    revert = f"{command} revert {task.namespace} --before {write} --collection {obstacle.collection}"
    is_single = len(wanted.restored) == 1 or obstacle.collection == (wanted.namespace_drop and wanted.tenant.name)
    beside = f"{command} undo {task.namespace} {write}" if is_single else revert
    detail = f"{obstacle.detail}; to get the old one beside it, run `{beside} --as NAME`"
    holder = catalog.collections.get(task.namespace, {}).get(obstacle.collection)
    if holder is not None and holder.id in wanted.removed:
        detail += f", or to take back those changes too, `{revert}`"
    return replace(obstacle, detail=detail)
