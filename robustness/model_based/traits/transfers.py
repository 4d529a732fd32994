"""The actions that move or rewrite a collection's data: restore, import, migration and split."""

from __future__ import annotations

import base64
import json
from functools import partial
from typing import Final

from robustness.model_based.model.draft import Draft
from robustness.model_based.model.history import Change
from robustness.model_based.model.values import Document
from robustness.model_based.traits import definitions, history, writes
from robustness.model_based.traits.definitions import ITEMS
from robustness.model_based.traits.scenario import Scenario
from robustness.model_based.traits.subject import Subject, expect
from robustness.model_based.traits.writes import KEYS, item, new_id
from themis.names import uuid_of_name

_REBALANCE: Final = "/api/admin/rebalance"


def restore(scenario: Scenario) -> None:
    """Restore a backup from before the mistakes: over the live data, after a drop, or beside it."""
    subject = scenario.subject
    backups = str(scenario.directory / f"backups{next(subject.numbers)}")
    scenario.command("themis-admin", "backup", "create", backups)
    old = subject.snapshot()
    variant = scenario.choose("namespace", "collection", "after a drop", "beside")
    # A delete would cascade to collections that are not restored.
    mistakes = [subject.write(writes.update(subject))] if variant == "collection" else writes.make_mistakes(subject)
    command = partial(scenario.command, "themis-admin", "backup", "restore", backups)
    if variant == "beside":
        other = subject.beside(old.database, history.NOT_COPIED, f"{subject.namespace}_{next(subject.numbers)}")
        scenario.perform(partial(command, "--namespace", subject.namespace, "--as", other.namespace))
        history.check_copy(scenario, other, old)
        return
    if variant == "after a drop":
        subject.call("DELETE", "?force=true")
        scenario.is_subject_gone = True

    def overwrite() -> None:
        if variant == "collection":
            command("--collection", f"{subject.namespace}/{ITEMS}", "--overwrite")
        else:
            command("--namespace", subject.namespace, "--overwrite")
        subject.go_back(old)
        scenario.is_subject_gone = False

    scenario.perform(overwrite)
    # A write that the backup has may be applied again. One that it lacks must not be acknowledged and lost.
    subject.written = list(mistakes)
    for mistake in mistakes:
        mistake.repetitions = {"applied", "refused"}
    scenario.check(subject, old)


def import_(scenario: Scenario) -> None:
    """Import new items, changed ones, and rows that constraints reject. Then undo that, or export and import all."""
    subject, on_duplicate = scenario.subject, scenario.choose("replace", "merge")
    old, documents = subject.snapshot(), subject.documents()
    rows = {f"{ITEMS}/{key}": item(subject, is_large=key == KEYS[0]) for key in KEYS[:5]}
    rows[new_id(subject)] = item(subject, is_large=True)
    rows[new_id(subject)] = item(subject, code=documents[KEYS[-1]]["code"])
    rows[new_id(subject)] = item(subject, owner="nobody")
    changes: dict[str, Change] = {}

    def load() -> None:
        progress = _upload(subject, rows, on_duplicate)
        for identifier, row in rows.items():
            kept = Draft(subject.database).get(identifier) if on_duplicate == "merge" else None
            edits = {identifier: subject.completed(identifier, (kept or {}) | row)}
            if not Draft(subject.database).violations(edits):
                changes.update(subject.commit(edits))
        counts = {"written": len(changes), "rejected": len(rows) - len(changes)}
        expect("an import counts otherwise", subject.request("GET", "/imports"), progress, progress | counts)

    scenario.perform(load)
    write_id = history.latest_write(subject)
    scenario.check(subject, old)
    if scenario.choose("undo", *["export"] * ("foreign-keys" not in subject.traits)) == "undo":
        history.undo_changes(subject, write_id, changes)
        subject.compare()
        subject.compare_bytes(old)
    else:
        _export_and_import(scenario)


def _upload(subject: Subject, rows: dict[str, Document], on_duplicate: str) -> Document:
    content = "".join(json.dumps({"_key": one.partition("/")[2], **row}) + "\n" for one, row in rows.items()).encode()
    file = subject.call("POST", "/imports", {"file_name": "items.jsonl", "size": len(content)})
    path, size = f"/imports/{file['import_id']}", file["part_bytes"]
    for part in range(file["parts"]):
        data = base64.b64encode(content[part * size : (part + 1) * size]).decode()
        subject.call("POST", f"{path}/parts", {"part": part, "data": data})
    options = {"on_duplicate": on_duplicate, "reject_faulty": True}
    subject.call("POST", f"{path}/start", {"namespace": subject.namespace, "collection": ITEMS, "options": options})
    progress: Document = subject.finish(path)["progress"]
    subject.call("DELETE", path)
    return progress


def _export_and_import(scenario: Scenario) -> None:
    """The file's sidecar brings the definitions along. It would give the copy a parent, which the model lacks."""
    subject, file = scenario.subject, str(scenario.directory / "items.jsonl")
    name = f"{subject.namespace}_{next(subject.numbers)}"
    other = subject.beside(subject.database, history.NOT_COPIED | history.OF_NAMESPACE, items=name)
    for verb, collection in (("export", ITEMS), ("import", name)):
        scenario.command("themis", verb, file, "--namespace", subject.namespace, "--collection", collection)
    other.commit({f"{ITEMS}/{key}": other.completed(f"{ITEMS}/{key}", one) for key, one in other.documents().items()})
    scenario.check(other)
    other.call("DELETE", f"collections/{name}")


def migration(scenario: Scenario) -> None:
    """Run three files: one adds a required attribute and an index, one updates, and one takes the definitions back."""
    subject, directory = scenario.subject, scenario.directory / "migrations"
    time, old = history.restore_point(subject)
    since, update, added = len(subject.written), writes.update(subject), f"added{next(subject.numbers)}"
    usual, extended = definitions.schema_file(subject.traits), definitions.schema_file(subject.traits)
    items = extended["collections"][ITEMS]
    properties = items.get("schema", {}).get("properties", {}) | {added: {"type": "integer", "default": 7}}
    items["schema"] = {"properties": properties, "required": [added]}
    items["indexes"]["by_added"] = {"fields": [added]}
    directory.mkdir(exist_ok=True)
    files = {"add.json": json.dumps(extended), "update.aql": update.request.body["query"] + ";"}
    for name, text in (files | {"remove.json": json.dumps(usual)}).items():
        (directory / f"{next(subject.numbers)}_{name}").write_text(text, encoding="utf-8")

    def migrate() -> None:
        scenario.command("themis", "migrate", str(directory), "--namespace", subject.namespace, "--allow-drop")
        backfilled = {f"{ITEMS}/{key}": {added: 7, **one} for key, one in subject.documents().items()}
        subject.commit({one: subject.completed(one, document) for one, document in backfilled.items()})
        subject.commit(update.edits())

    scenario.perform(migrate)
    scenario.check(subject)
    if scenario.disk is None and scenario.choose("kept", "reverted") == "reverted":
        history.revert_to(subject, {"to": time, "collections": definitions.collections(subject.traits)}, old, since)
        subject.compare()
        subject.compare_bytes(old)


def split(scenario: Scenario) -> None:
    """Split the shard of the first item, and merge what is left of it away, so that this item moves. Then undo."""
    subject = scenario.subject
    old = subject.snapshot()
    mistake = subject.write(writes.update(subject))
    wrong = subject.snapshot()
    source = scenario.nodes.shard_of(subject.call("GET", "").get("placement_key") or uuid_of_name(KEYS[0]))

    def move() -> None:
        (half,) = _rebalance(subject, f"{source}/split", {})["moves"]
        subject.compare()
        _rebalance(subject, f"{source}/merge", {"target": half["target"]})

    scenario.perform(move)
    scenario.check(subject, wrong)
    if scenario.disk is None:
        history.take_back(subject, mistake)
        scenario.check(subject, old, counts=False)


def _rebalance(subject: Subject, path: str, body: Document) -> Document:
    subject.call("POST", f"/api/admin/shards/{path}", {"mode": "fast", **body})
    status: Document = subject.finish(_REBALANCE)
    return status
