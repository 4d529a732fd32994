"""The actions that use the history: undo, revert, copy, erase and drop."""

from __future__ import annotations

from collections.abc import Container, Iterable, Mapping, Sequence, Set
from datetime import UTC, datetime
from functools import partial
from typing import Final

from robustness.model_based.model.history import Change, undone
from robustness.model_based.model.values import Document
from robustness.model_based.session import WAIT_MAX_S, Mismatch
from robustness.model_based.traits import checks, definitions, writes
from robustness.model_based.traits.definitions import ITEMS
from robustness.model_based.traits.pairs import Trait
from robustness.model_based.traits.scenario import Scenario
from robustness.model_based.traits.subject import POLL_S, Refused, Snapshot, Subject, Written, expect, expect_missing
from robustness.model_based.traits.writes import DELETED, item, new_id, patch, put
from themis.names import uuid_of_name
from tools.waiting import wait_for

NOT_COPIED: Final[Set[Trait]] = {"hidden-fields"}
"""A copy gets no roles."""
OF_NAMESPACE: Final[Set[Trait]] = {"foreign-keys", "graph"}
"""A collection that is copied alone loses these."""


def undo(scenario: Scenario) -> None:
    """Undo two mistakes, the later first, after other writes have met their documents."""
    subject = scenario.subject
    old = subject.snapshot()
    change, deletion = writes.make_mistakes(subject)
    _write_later(scenario, old)
    options = {"in_batches": scenario.choose("atomic", "in batches") == "in batches"}

    def undo_both() -> None:
        for mistake in (deletion, change):
            take_back(subject, mistake, options)

    is_done = scenario.perform(undo_both, needs_history=True)
    if is_done and "ttl" in subject.traits:
        _undo_expiry(subject)
    scenario.check(subject, old, counts=is_done)


def _undo_expiry(subject: Subject) -> None:
    """An item that would expire again at once must not be reported as restored."""
    changes = writes.expire(subject, "k8")
    undo_changes(subject, latest_write(subject), changes, barred={f"{ITEMS}/k8"})


def latest_write(subject: Subject) -> str:
    """Return the id that the history lists first for `items`."""
    (write,) = subject.call("GET", f"history?collection={ITEMS}&limit=1")["items"]
    return str(write["write_id"])


def _write_later(scenario: Scenario, old: Snapshot) -> None:
    subject, number = scenario.subject, next(scenario.subject.numbers)
    subject.write(patch(subject, f"{ITEMS}/k1", {"dims": {"h": -number}, "note": number}))
    taken = {one["code"] for one in subject.documents().values()}
    free = [code for key in ("k3", "k7") if (code := old.database.documents(ITEMS)[key]["code"]) not in taken]
    match scenario.choose("merged", "merged", "changed", "deleted", "value taken"):
        case "changed":
            subject.write(patch(subject, f"{ITEMS}/k2", {"n": number}))
        case "deleted":
            subject.write(writes.delete(subject, f"{ITEMS}/k5"))
        case "value taken":
            for code in free:
                subject.write(put(subject, new_id(subject), item(subject, code=code)))


def take_back(subject: Subject, written: Written, options: Document | None = None) -> None:
    """Undo a write, after which its key is refused."""
    is_whole = undo_changes(subject, written.id, written.changes, options)
    written.repetitions = {"refused"} if is_whole else {"refused", "replayed"}


def undo_changes(
    subject: Subject,
    write_id: str,
    changes: Mapping[str, Change],
    options: Document | None = None,
    barred: Container[str] = (),
) -> bool:
    """Undo a write; if it has conflicts, first without skipping them. Return whether it had none."""
    edits, conflicts = undone(subject.database, changes, barred)
    body = {"write_id": write_id, **(options or {})}
    if conflicts:
        _expect_job(subject, "undo", body, "failed", conflicts)
        subject.compare()
    _expect_job(subject, "undo", body | {"skip_conflicts": bool(conflicts)}, "done", conflicts)
    subject.apply(edits)
    return not conflicts


def _expect_job(subject: Subject, verb: str, body: Document, state: str, conflicts: Iterable[str] = ()) -> Document:
    request = subject.request("POST", f"history/{verb}", body)
    job: Document = subject.demand(request).body
    if job["state"] == "running":
        job = subject.outcome(f"history/undos/{job['job_id']}")
    found = {_by_uuid(f"{one['collection']}/{one['key']}") for one in job["conflicts"]}
    if (job["state"], found) != (state, set(map(_by_uuid, conflicts))):
        raise Mismatch(f"the {verb} ends otherwise", request, job, {"state": state, "conflicts": sorted(conflicts)})
    return job


def _by_uuid(identifier: str) -> str:
    """An erased document has lost its name."""
    collection, _, key = identifier.partition("/")
    return identifier if key.count("-") == 4 else f"{collection}/{uuid_of_name(key)}"


def restore_point(subject: Subject) -> tuple[str, Snapshot]:
    """Wait for a restore point that has every write so far. Return its time and its state."""
    subject.write(put(subject, f"{ITEMS}/latest", item(subject)))

    def latest() -> str | None:
        now = datetime.now(UTC).isoformat()
        body = {"to": now, "collections": [ITEMS], "dry_run": True}
        response = subject.session.retry(subject.request("POST", "history/revert", body))
        return None if response.code or response.body["collections"] else now

    return wait_for(latest, f"a restore point in {subject.namespace}", WAIT_MAX_S, 2 * POLL_S), subject.snapshot()


def revert_to(subject: Subject, body: Document, old: Snapshot, since: int) -> Document:
    """Revert to a state, which had `since` of the scenario's writes."""
    job = _expect_job(subject, "revert", body, "done")
    subject.go_back(old)
    for written in subject.written[since:]:
        written.repetitions = {"refused"}
    return job


def revert(scenario: Scenario) -> None:
    """Revert the mistakes, and an expiry by mistake."""
    subject = scenario.subject
    (time, old), since = restore_point(subject), len(subject.written)
    first, _ = writes.make_mistakes(subject)
    if "ttl" in subject.traits:
        writes.expire(subject, "k4")
    body: Document = {"to": time} if scenario.choose("to", "before") == "to" else {"before": first.id}
    if scenario.choose("namespace", "collections") == "collections":
        body["collections"] = definitions.collections(subject.traits)
    body["in_batches"] = scenario.choose("atomic", "in batches") == "in batches"
    if "hidden-fields" in subject.traits:
        _rename_secret(subject, body)
    wrong, job = subject.snapshot(), dict[str, str]()
    is_done = scenario.perform(lambda: job.update(revert_to(subject, body, old, since)), needs_history=True)
    if is_done and scenario.choose("once", "undone and repeated") != "once":
        _expect_job(subject, "undo", {"write_id": job["write_id"]}, "done")
        subject.database = wrong.database.copy()
        subject.compare()
        subject.compare_bytes(wrong)
        revert_to(subject, body, old, since)
    scenario.check(subject, old, counts=is_done)


def _rename_secret(subject: Subject, revert_body: Document) -> None:
    """While the role hides only the new name of an attribute, a revert must not bring back the old one."""
    subject.write(patch(subject, f"{ITEMS}/k2", {"secret": None, "renamed": "secret"}))
    subject.call("PUT", "roles/clerk", definitions.role(["renamed"]))
    request = subject.request("POST", "history/revert", revert_body | {"dry_run": True})
    conflicts = {(one["key"], one["kind"]) for one in subject.demand(request).body["conflicts"]}
    expect("a revert would show a hidden field", request, sorted(conflicts), sorted(conflicts | {("k2", "exposed")}))
    subject.call("PUT", "roles/clerk", definitions.role())


def copy(scenario: Scenario) -> None:
    """Copy the state before the mistakes. The copy has no roles, keys or TTL index, and the original keeps them."""
    subject = scenario.subject
    time, old = restore_point(subject)
    writes.make_mistakes(subject)
    is_whole = scenario.choose("namespace", "namespace", "collection") == "namespace"
    other = _copy_of(subject, old, is_whole=is_whole)
    if scenario.perform(partial(_copy, subject, other, time), needs_history=True):
        check_copy(scenario, other, old)
    else:
        expect_missing(other, f"collections/{other.items}")
        scenario.check(subject, counts=False)


def _copy_of(subject: Subject, old: Snapshot, *, is_whole: bool) -> Subject:
    name, lost = f"{subject.namespace}_{next(subject.numbers)}", {*NOT_COPIED, "ttl"}
    if is_whole:
        return subject.beside(old.database, lost, namespace=name)
    return subject.beside(old.database, lost | OF_NAMESPACE, items=name)


def _copy(subject: Subject, other: Subject, time: str) -> None:
    part = {"new_name": other.namespace} if other.items == ITEMS else {"new_name": other.items, "collection": ITEMS}
    subject.finish(f"/jobs/{subject.call('POST', 'history/copy', {'to': time, **part})['job_id']}")


def check_copy(scenario: Scenario, other: Subject, old: Snapshot | None) -> None:
    """Check a copy and its original, and drop the copy. What a copy never has counts if the original has kept it."""
    subject = scenario.subject
    if "hidden-fields" in subject.traits:
        request = other.query(f"FOR d IN {other.items} RETURN d.secret", checks.as_clerk(other))
        response = other.send(request)
        expect("a role reads a copy", request, (response.code and "an error") or response.body, "an error")
    scenario.check(other, old)
    scenario.checked |= checks.check(subject) & {"hidden-fields", "ttl", "idempotency-keys"}
    _drop_copy(other)


def _drop_copy(other: Subject) -> None:
    other.call("DELETE", "?force=true" if other.items == ITEMS else f"collections/{other.items}")


def erase(scenario: Scenario) -> None:
    """Delete some items, and erase one of them and the past of one that stays. Nothing returns the deleted one."""
    subject, erased = scenario.subject, f"{ITEMS}/{DELETED[0]}"
    feed = f"collections/{ITEMS}/changes"
    position = subject.call("GET", f"{feed}?since=now")["position"]
    subject.write(patch(subject, erased, {"n": next(subject.numbers)}))
    subject.write(patch(subject, f"{ITEMS}/k1", {"n": next(subject.numbers)}))
    time, old = restore_point(subject)
    secret = subject.documents()[DELETED[0]]["secret"].encode()
    deletion = subject.write(writes.remove(subject, DELETED))

    def erase_both() -> None:
        for key in (DELETED[0], "k1"):
            subject.call("POST", "history/erase", {"collection": ITEMS, "key": key})

    scenario.perform(erase_both)
    deletion.repetitions = {"refused"}
    if "idempotency-keys" in subject.traits:
        checks.repeat(subject, deletion)
    if scenario.disk is None:
        _expect_feed_without(subject, f"{feed}?wait_ms=0&since=", position, secret)
        other = _copy_of(subject, old, is_whole=False)
        other.apply({erased: None})
        _copy(subject, other, time)
        other.compare()
        _drop_copy(other)
        undo_changes(subject, deletion.id, deletion.changes, barred={erased})
    scenario.check(subject, old)


def _expect_feed_without(subject: Subject, path: str, position: str, secret: bytes) -> None:
    while True:
        request = subject.request("GET", path + position)
        response = subject.demand(request)
        if secret in response.raw:
            raise Mismatch("the feed has an erased document", request, secret.decode(), None)
        if not response.body["changes"]:
            return
        position = response.body["position"]


def drop(scenario: Scenario) -> None:
    """Drop the namespace or its collections, or truncate them. Undo that, or revert it with the mistakes before it."""
    subject = scenario.subject
    (time, old), since = restore_point(subject), len(subject.written)
    is_reverted = scenario.choose("undo", "revert") == "revert"
    if is_reverted:
        writes.make_mistakes(subject)
    dependents = [name for name in ("parts", "links") if name in definitions.collections(subject.traits)]
    whole = ["namespace", "schema change", *["collections"] * ("links" not in dependents)]
    variant = scenario.choose("truncate", *whole * (3 if dependents else 1))  # That of a dependent covers no pair.
    write_ids: list[str] = []

    def take_away() -> None:
        write_ids.extend(_take_away(subject, variant, dependents))
        scenario.is_subject_gone = True

    scenario.perform(take_away, frees_space=variant != "schema change")
    try:
        if is_reverted:
            revert_to(subject, {"to": time}, old, since)
        else:
            for write_id in reversed(write_ids):
                _expect_job(subject, "undo", {"write_id": write_id}, "done")
    except Refused:
        if scenario.disk is None:
            raise
        return
    scenario.is_subject_gone = False
    scenario.check(subject, old, counts=variant != "truncate" or not dependents)


def _take_away(subject: Subject, variant: str, dependents: Sequence[str]) -> list[str]:
    """Return the ids of the writes. A collection that others refer to cannot be truncated."""
    names = definitions.collections(subject.traits)[::-1]
    if variant == "truncate":
        paths = [f"collections/{name}" for name in dependents or [ITEMS]]
        write_ids = [subject.call("POST", f"{path}/truncate").get("write_id") for path in paths]
        for request in [subject.request("GET", f"{path}/count") for path in paths]:
            expect("a truncate leaves documents", request, subject.demand(request).body["count"], 0)
        return write_ids
    if variant == "schema change":
        graphs = [graph["name"] for graph in definitions.graphs(subject.traits)]
        subject.change_schema({"collections": [{"name": name, "drop": True} for name in names], "drop_graphs": graphs})
        write_ids = [write["write_id"] for write in subject.call("GET", "history?limit=1")["items"]]
    else:
        paths = ["?force=true"] if variant == "namespace" else [f"collections/{name}" for name in names]
        write_ids = [subject.call("DELETE", path).get("write_id") for path in paths]
    for name in names:
        expect_missing(subject, f"collections/{name}")
    return write_ids
