"""Predicts which writes of a trial evaluation violate a constraint, and which depend on other writes.

    a write that ...                            depends on the write that ...
    refers to a new parent                      inserts the parent
    takes a unique value                        releases it
    removes a parent                            removes or changes a child, also through cascades

As in one transaction, only a document's net change counts. It is attributed to the last write that takes part in it.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from itertools import groupby, islice, pairwise
from typing import Final, NamedTuple

from themis_server.indexes.secondary.entries import field_label
from themis_server.query.buffers.compact import ABSENT, Adjacency, KeyTable, Vector
from themis_server.query.commit.constraints import HIDDEN_OBSTACLE, Child, Document, Fields, Requirements
from themis_server.query.constraint_check.trial_writes import TrialWrites, decode_document
from themis_server.query.errors import Number, Refusal
from themis_server.query.indexing.constraint_values import constrained_attributes, signature
from themis_server.schema.cascades import Cascade, OnDelete
from themis_server.storage import exact_json, values

INSPECTED_MAX: Final = 500
"""Documents in one request to the store."""
_KEY_BYTES: Final = 20
"""Of an entity key, and of a unique value."""
_REMOVAL: Final[Fields] = ()
"""Stands for the constraint that a removal violates."""
_encode: Final = exact_json.canonical_encoder()


class Violation(NamedTuple):
    """A write that violates a constraint, perhaps together with a `rival` write."""

    write: int
    fields: Fields
    rival: int = ABSENT
    is_duplicate: bool = False


class Dependencies:
    """The analysis of one evaluation."""

    def __init__(self, trial: TrialWrites) -> None:
        """Inspect the writes through the store."""
        self.trial = trial
        self._context = context = trial.context
        self._numbers = {one.id.to_bytes(4): number for number, one in enumerate(context.collections) if one.id > 0}
        self._later, self._earlier = Vector(trial.spill), Vector(trial.spill)
        """Pairs of writes, of which the later depends on the earlier."""
        self._reasons: list[Fields | None] = []
        """For each pair, what the later write violates if the earlier is skipped."""
        self._is_cut_short = False
        self._children_seen = self._children_changed = 0
        self._violations: dict[int, Violation] = {}
        self._restricted_by: dict[int, Child] = {}
        self._decisive: dict[int, int] = {}
        """For a document's last write, the one to which its change is attributed, if they differ."""
        self._uncertain = set(trial.contested)
        """Writes whose document would not simply stay as it is if they were skipped."""
        self._fields = {fields: fields for constraints in context.constraints for fields in constraints.fields}
        self._cascaded, self._released, self._claimed = [KeyTable(trial.spill, _KEY_BYTES) for _ in range(3)]
        self._duplicates: dict[bytes, list[Violation]] = {}
        """For a unique value that several writes take, the violation that each would be."""
        changed = [self._changed(number) for number in range(len(context.collections))]
        self._follow_cascades(changed)
        for number, writes in enumerate(changed):
            self._inspect(number, writes)

    @property
    def has_order(self) -> bool:
        """Whether any write depends on another."""
        return bool(self._reasons)

    def _order(self, later: int, earlier: int, reason: Fields | None = None) -> None:
        if later != earlier:
            self._later.append(later)
            self._earlier.append(earlier)
            self._reasons.append(reason and self._fields.get(reason, reason))

    def _violate(self, write: int, fields: Fields, rival: int = ABSENT, *, is_duplicate: bool = False) -> None:
        self._violations.setdefault(write, Violation(write, fields, rival, is_duplicate))

    def _last_write(self, key: bytes) -> int:
        number = self._numbers.get(key[:4])
        return ABSENT if number is None else self.trial.latest[number].get(key[4:])

    def _before(self, write: int) -> Document | None:
        stored = self.trial.before(self.trial.history(write)[0])
        return None if stored is None else decode_document(values.document_of(stored))

    def _after(self, write: int) -> Document | None:
        document = self.trial.writes[write].document
        return decode_document(document) if document else None

    def _changed(self, collection: int) -> Vector:
        """Return a write for each document whose existence or constrained values may change."""
        trial, constraints, changed = self.trial, self._context.constraints[collection], Vector(self.trial.spill)
        fields = tuple([field for some in constraints.fields for field in some])
        for last in trial.latest[collection].values if constraints.exist else ():
            if trial.previous[last] == ABSENT:
                changed.append(last)
                continue
            writes = trial.history(last)
            states = [
                signature(self._before(writes[0]), fields),
                *[signature(self._after(one), fields) for one in writes],
            ]
            if changing := [write for write, (old, new) in zip(writes, pairwise(states), strict=True) if old != new]:
                changed.append(changing[-1])
                self._decisive[last] = changing[-1]
                self._order(changing[0], changing[-1])  # the states in between need not be valid
                if len(changing) > 1 or not trial.contested.isdisjoint(writes):
                    self._uncertain.add(changing[-1])
        return changed

    # Removing parents

    def _follow_cascades(self, changed: Sequence[Vector]) -> None:
        trial, context = self.trial, self._context
        cascade = Cascade[Child](self._cascaded)
        for prefix, number in self._numbers.items():
            constraints = context.constraints[number]
            removals = (write for write in changed[number] if constraints.is_parent and not trial.size[write])
            while roots := {prefix + trial.writes[one].uuid: one for one in islice(removals, INSPECTED_MAX)}:
                for level in cascade.levels(roots):
                    self._follow_children(cascade, level)
                    if self._is_cut_short:
                        return
        for child, removal in cascade.referrers:
            if child.key in self._cascaded:
                self._order(removal, self._cascaded.get(child.key))
        for child, removal in cascade.survivors():
            self._violate(removal, _REMOVAL)
            self._restricted_by.setdefault(removal, child)

    def _follow_children(self, cascade: Cascade[Child], level: Mapping[bytes, int]) -> None:
        """Visit the children of removed documents, each of which is given with the write that causes its removal."""
        trial, context, parents = self.trial, self._context, iter(level)
        while some := list(islice(parents, INSPECTED_MAX)):
            for child in context.inspector.children(some, [one.id for one in context.collections]):
                self._children_seen += 1
                trial.report_progress(len(trial) + self._children_seen)
                if self._is_detached(child, level[child.parent]):
                    continue
                if child.on_delete == OnDelete.SET_NULL or cascade.follow(child):
                    self._children_changed += 1
                # The store checks a large removal itself, so the rest of its cascade matters only to other writes.
                if len(trial) == 1 and not trial.stale and self._children_changed >= trial.limits.writes_max:
                    self._is_cut_short = True
                    return

    def _is_detached(self, child: Child, removal: int) -> bool:
        """Order a removal after the query's writes to a child; return whether they remove or move it."""
        if (last := self._last_write(child.key)) == ABSENT:
            return (int.from_bytes(child.key[:4]), child.key[4:]) in self.trial.stale
        if not self.trial.size[last]:
            self._order(removal, last, None if child.on_delete == OnDelete.SET_NULL else _REMOVAL)
            return True
        is_moved = signature(self._before(last), child.fields) != signature(self._after(last), child.fields)
        if is_moved:
            self._order(
                removal, self._decisive.get(last, last), _REMOVAL if child.on_delete == OnDelete.RESTRICT else None
            )
        else:
            self._order(removal, last)
        return is_moved

    # Unique values and new references

    def _requirements(
        self, collection: int, changes: Iterable[tuple[int, Document | None]]
    ) -> Iterator[tuple[int, Requirements]]:
        """Ask the store about writes, each given with the committed document."""
        context, attributes = self._context, constrained_attributes(self._context.constraints[collection].fields)

        def projected(document: Document | None) -> bytes | None:
            return None if document is None else _encode({one: document[one] for one in attributes if one in document})

        pairs = ((write, (projected(before), projected(self._after(write)))) for write, before in changes)
        differing = ((write, pair) for write, pair in pairs if pair[0] != pair[1])
        while attributes and (batch := dict(islice(differing, INSPECTED_MAX))):
            found = context.inspector.requirements(context.collections[collection], list(batch.values()))
            yield from zip(batch, found, strict=True)

    def _inspect(self, collection: int, writes: Vector) -> None:
        held: list[tuple[int, Fields, bytes]] = []
        # An operation that removes takes no unique values, so it does not matter which ones it releases.
        puts = ((write, self._before(write)) for write in writes if self.trial.size[write])
        for write, needs in self._requirements(collection, puts):
            for value in needs.released:
                self._released.put(value, write)
            for claim in needs.claims:
                fields = self._fields.get(claim.fields, claim.fields)
                if (first := self._claimed.put(claim.value, write, replaces=False)) != ABSENT:
                    self._duplicates.setdefault(claim.value, [Violation(first, fields)]).append(
                        Violation(write, fields)
                    )
                if claim.holder and (removal := self._cascaded.get(claim.holder)) != ABSENT:
                    self._order(write, removal)
                elif claim.holder:
                    held.append((write, fields, claim.value))
            for reference in needs.references:
                self._refer(write, reference.fields, reference.parent, exists=reference.exists)
        for write, fields, value in held:
            if (releaser := self._released.get(value)) == ABSENT:
                self._violate(write, fields, is_duplicate=True)
            else:
                self._order(write, releaser, fields)

    def _refer(self, write: int, fields: Fields, parent: bytes, *, exists: bool) -> None:
        last = self._last_write(parent)
        if last != ABSENT and not self.trial.size[last]:
            self._violate(write, fields, last)
        elif exists and (removal := self._cascaded.get(parent)) != ABSENT:
            self._violate(write, fields, removal)
        elif not exists and last == ABSENT:
            self._violate(write, fields)
        elif not exists:
            self._order(write, self._decisive.get(last, last), fields)

    # Violations

    def violations(self) -> list[Violation]:
        """Return the violations if no write is skipped, in the order of the writes."""
        found = list(self._violations.values())
        for first, *others in map(sorted, self._duplicates.values()):
            found += [other._replace(rival=first.write, is_duplicate=True) for other in others]
        return sorted(found)

    def refusal(self, violation: Violation) -> Refusal:
        """Describe a violation, with the members that the error of a commit has."""
        trial, (write, fields, rival, is_duplicate) = self.trial, violation
        if (child := self._restricted_by.get(write)) is not None:
            if not child.constraint:
                return Refusal("foreign_key_violation", HIDDEN_OBSTACLE, {})
            detail = f"{child.parent_id} cannot be deleted: {child.id} still refers to it by {child.constraint}"
            members: Document = {"constraint": child.constraint, "child": child.id, "parent": child.parent_id}
            return Refusal("foreign_key_violation", detail, members)
        ((_, needs),) = self._requirements(trial.collection[write], [(write, self._before(write))])
        document, names = trial.describe(write), ", ".join(map(field_label, fields))
        if not is_duplicate:
            members = next((one.members for one in needs.references if one.fields == fields), {})
            detail = f"{document} refers by {names} to a parent that would not exist"
            return Refusal("foreign_key_violation", detail, members | {"child": document})
        taken = [one for one in needs.claims if (one.holder if rival == ABSENT else one.value in self._duplicates)]
        members = next((one.members for one in taken if one.fields == fields), {})
        members = {
            "fields": list(map(field_label, fields)),
            **members,
            "error_num": int(Number.UNIQUE_CONSTRAINT_VIOLATED),
        }
        if rival != ABSENT:
            members["existing_key"] = trial.describe(rival).partition("/")[2]
        detail = f"{document} would have the same {names} as another document, which a unique index forbids"
        return Refusal("unique_violation", detail, members)

    def prerequisites(self, violation: Violation) -> Iterator[int]:
        """Yield the writes of a violation, and then all those that they depend on."""
        earlier = Adjacency(len(self.trial), self._later, self._earlier)
        queue = [write for write in (violation.write, violation.rival) if write != ABSENT]
        seen = set(queue)
        for write in queue:
            yield write
            queue += (new := set(earlier[write]) - seen)
            seen |= new

    def record_offenders(self, ignoring: Container[int]) -> bool:
        """Tell the next evaluation which rows to skip in the collections with `ignoreErrors`; False if there are none.

        Only the earliest operation is settled, since the rows that it skips do not reach the later ones.
        """
        trial, context = self.trial, self._context
        if not (self._violations or self._duplicates) or not (offenders := self._offenders(ignoring)):
            return False
        number = min([trial.collection[write] for write in offenders])
        offenders = {write: fields for write, fields in offenders.items() if trial.collection[write] == number}
        offenders |= dict(self._earlier_offenders(number, offenders))
        is_new = False
        for write, fields in sorted(offenders.items()):
            uuid, json = trial.writes[write].uuid, trial.submitted(write)
            document = decode_document(json) if json else None
            is_new |= trial.findings.violations.add(context.collections[number].name, uuid, fields, document)
        return is_new

    def _offenders(self, ignoring: Container[int]) -> dict[int, Fields]:
        """Return the violating writes, with those that fail if these are skipped. The first to take a value wins it."""
        failed: dict[int, Fields] = {}
        pairs = Adjacency(len(self.trial), self._earlier)

        def fail(write: int, fields: Fields) -> list[int]:
            queue, added = [(write, fields)], []
            for one, reason in queue:
                if one not in failed and self.trial.collection[one] in ignoring:
                    failed[one] = reason
                    added.append(one)
                    if one not in self._uncertain:
                        queue += [(self._later[at], why) for at in pairs[one] if (why := self._reasons[at]) is not None]
            return added

        for violation in sorted(self._violations.values(), key=lambda one: one.rival != ABSENT):
            if violation.rival not in failed:
                fail(violation.write, violation.fields)
        if not self._uncertain.isdisjoint(failed):  # who competes for a value is known only after another evaluation
            return failed
        winners: dict[bytes, int] = {}
        losses: list[tuple[int, list[int]]] = []
        claims = [
            (self._claim_order(one), one.write, one.fields, value)
            for value, some in self._duplicates.items()
            for one in some
        ]
        for (_, write), group in groupby(sorted(claims), lambda claim: claim[:2]):
            wanted = {value: fields for _, _, fields, value in group}
            lost = next((value for value in wanted if value in winners and winners[value] not in failed), None)
            if lost is not None:
                losses.append((winners[lost], fail(write, wanted[lost])))
            elif write not in failed:
                winners |= dict.fromkeys(wanted, write)
        void = {write for winner, writes in losses if winner in failed and winner not in writes for write in writes}
        return {write: fields for write, fields in failed.items() if write not in void} or failed

    def _claim_order(self, claim: Violation) -> tuple[int, int]:
        """Return a sort key for the row that took a unique value, which later rows of its document have kept."""
        trial, write = self.trial, claim.write
        while (previous := trial.previous[write]) != ABSENT:
            if signature(self._after(previous), claim.fields) != signature(self._after(write), claim.fields):
                break
            write = previous
        return trial.input_order[write], write

    def _earlier_offenders(self, collection: int, offenders: dict[int, Fields]) -> Iterator[tuple[int, Fields]]:
        """Yield the offenders among the earlier writes to the same documents, which saves an evaluation for each."""
        histories = (self.trial.history(write) for write in offenders if write in self._uncertain)
        changes = ((one, before) for some in histories for before in [self._before(some[0])] for one in some[:-1])
        for write, needs in self._requirements(collection, changes):
            for claim in needs.claims:
                if claim.holder and self._released.get(claim.value) == self._cascaded.get(claim.holder) == ABSENT:
                    yield write, claim.fields
            for reference in needs.references:
                if not reference.exists and self._last_write(reference.parent) == ABSENT:
                    yield write, reference.fields
