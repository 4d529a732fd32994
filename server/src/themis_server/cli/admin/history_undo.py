"""`themis-admin history undo` and `revert`: preview, ask, and follow the job."""

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Iterator, Mapping
from datetime import datetime
from typing import Any, Final, TypeAlias
from urllib.parse import quote

from themis_server.cli.admin.client import AdminError, Client
from themis_server.cli.admin.confirmation import confirm
from themis_server.cli.admin.history_targets import format_time, target_of
from themis_server.cli.admin.job_following import follow
from themis_server.cli.admin.output import Column, printable, render, table
from themis_server.cli.output import print_text
from themis_server.jobs.record import counted

_Undo: TypeAlias = Mapping[str, Any]

_PREVIEW_TIMEOUT_S: Final = 3600.0
_WAIT_MS: Final = 1000
_ACTIVE: Final = ("running", "paused", "canceling")
_VALUE_CHARS_MAX: Final = 60
_ATTRIBUTES_MAX: Final = 8
_EFFECTS: Final = ("inserted", "updated", "deleted")
_COUNTS: Final = (
    Column("COLLECTION", lambda row: row["collection"]),
    Column("INSERTS", lambda row: f"{row['inserted']:,}"),
    Column("UPDATES", lambda row: f"{row['updated']:,}"),
    Column("DELETES", lambda row: f"{row['deleted']:,}"),
)
_MOVES: Final = {"restored": "comes back", "dropped": "is dropped"}
_MOVED: Final = (
    Column("COLLECTION", lambda row: row["collection"]),
    Column("CHANGE", lambda row: row["change"]),
    Column("DOCUMENTS", lambda row: f"{row['documents']:,}"),
)
_CONFLICTS: Final = (
    Column("CONFLICT", lambda row: row["kind"]),
    Column("DOCUMENT", lambda row: "/".join(filter(None, [row["collection"], row["key"]]))),
    Column("WHY", lambda row: row["detail"]),
)


def undo(client: Client, options: argparse.Namespace) -> int:
    """Take back a write."""
    return _run(client, options, "undo", {"write_id": options.write_id})


def revert(client: Client, options: argparse.Namespace) -> int:
    """Take back all writes since a time."""
    parts = {"collections": options.collection, "where": options.where}
    return _run(client, options, "revert", target_of(options) | {k: v for k, v in parts.items() if v is not None})


def _run(client: Client, options: argparse.Namespace, verb: str, body: dict[str, Any]) -> int:
    base = f"/namespaces/{quote(options.namespace, safe='')}/history"
    body |= {"skip_conflicts": options.skip_conflicts, "in_batches": options.in_batches}
    body |= {} if options.new_name is None else {"new_name": options.new_name}
    if options.dry_run or not options.yes:
        preview = client.request("POST", f"{base}/{verb}", body | {"dry_run": True}, timeout_s_min=_PREVIEW_TIMEOUT_S)
        is_stopped = preview["conflict_count"] and not options.skip_conflicts
        if options.dry_run or is_stopped or not _effects(preview):
            failed = _print(preview, options)
            if is_stopped:
                stop = f"{counted(preview['conflict_count'], 'conflicts')} would stop it; nothing was written"
                skip = ". To leave those as they are and take back the rest, add --skip-conflicts"
                raise AdminError(stop + skip if _effects(preview) else stop)
            return failed
        print("\n".join(_lines(preview, options)), file=sys.stderr)
        confirm(options, f"{_effects(preview).capitalize()} in {options.namespace}?")
    result = client.request("POST", f"{base}/{verb}", body)
    if result["state"] in _ACTIVE:
        job_id = result["job_id"]
        result = follow(client, job_id, lambda: _finished(client, base, job_id))
    failed = _print(result, options)
    if result["state"] != "done":
        raise AdminError(printable(f"the {verb} ended as {result['state']}: {result.get('error', 'as requested')}"))
    return failed


def _finished(client: Client, base: str, job_id: str) -> _Undo | None:
    result: _Undo = client.get(f"{base}/undos/{job_id}?max_wait_ms={_WAIT_MS}")
    return None if result["state"] in _ACTIVE else result


def _documents(result: _Undo) -> int:
    return sum([row[effect] for row in result["collections"] for effect in _EFFECTS])


def _effects(result: _Undo, verbs: tuple[str, str, str] = ("bring back", "drop", "write")) -> str:
    """Say what it does; "" if nothing."""
    back = [f"the namespace {result['restored_namespace']}"] if "restored_namespace" in result else []
    back += [counted(len(result["restored"]), "collections")] if result.get("restored") else []
    dropped = [counted(len(result["dropped"]), "collections")] if result.get("dropped") else []
    written = [counted(_documents(result), "documents")] if _documents(result) else []
    parts = zip(verbs, (back, dropped, written), strict=True)
    return " and ".join([f"{verb} {' with '.join(objects)}" for verb, objects in parts if objects])


def _print(result: _Undo, options: argparse.Namespace) -> int:
    return print_text(render(result, options.output, lambda _: "\n".join(_lines(result, options))))


def _lines(result: _Undo, options: argparse.Namespace) -> Iterator[str]:
    if "restore_point" in result:
        yield f"Restore point: {format_time(datetime.fromisoformat(result['restore_point']))}\n"
    moved = [one | {"change": verb} for name, verb in _MOVES.items() for one in result.get(name, ())]
    if moved:
        yield table(moved, _MOVED, wide=False) + "\n"
    if result["collections"]:
        yield table(result["collections"], _COUNTS, wide=False) + "\n"
    if result["samples"]:
        yield "For example:"
        yield from [printable(f"  {one['collection']}/{one['key']}: {_change(one)}") for one in result["samples"]]
        yield ""
    if result["conflicts"]:
        more = result["conflict_count"] - len(result["conflicts"])
        yield table(result["conflicts"], _CONFLICTS, wide=False) + (f"\n... and {more:,} more\n" if more else "\n")
    yield from [printable(f"Note: {note}") for note in result["notes"]]
    if result["state"] in ("preview", "done"):
        yield _summary(result, options)


def _summary(result: _Undo, options: argparse.Namespace) -> str:
    conflicts = counted(result["conflict_count"], "conflicts")
    if not _effects(result):
        if result["conflict_count"]:
            return f"Nothing to write, and {conflicts}."
        if result["undone_by"]:
            return f"Nothing to do: this write has been undone already, by {', '.join(result['undone_by'])}."
        return (
            "Nothing to do for this filter." if getattr(options, "where", None) else "Nothing to do: nothing differs."
        )
    if result["state"] == "preview":
        return f"It would {_effects(result)}, and has {conflicts}."
    skipped = f", and skipped {conflicts}" if result["conflict_count"] else ""
    if "write_id" not in result:
        return f"Brought back the namespace {result['restored_namespace']}."
    done, namespace = _effects(result, ("brought back", "dropped", "wrote")), result.get("restored_namespace")
    back = (
        f"namespace drop {namespace} --force" if namespace else f"history undo {options.namespace} {result['write_id']}"
    )
    return f"{done[0].upper()}{done[1:]}{skipped}. To take that back:\n  themis-admin {back}"


def _change(sample: Mapping[str, Any]) -> str:
    before, after = sample.get("before"), sample.get("after")
    if before is None or after is None:
        return f"insert {_shown(after)}" if before is None else f"delete {_shown(before)}"
    texts = {
        name: [json.dumps(one[name], ensure_ascii=False) if name in one else "(none)" for one in (before, after)]
        for name in before | after
    }
    changes = [f"{name} {_cut(old)} -> {_cut(new)}" for name, (old, new) in texts.items() if old != new]
    return ", ".join(changes[:_ATTRIBUTES_MAX]) + ", ..." * (len(changes) > _ATTRIBUTES_MAX) or "only its spelling"


def _shown(document: object) -> str:
    return _cut(json.dumps(document, ensure_ascii=False))


def _cut(text: str) -> str:
    return text if len(text) <= _VALUE_CHARS_MAX else f"{text[:_VALUE_CHARS_MAX]}..."
