"""Compares the outcomes of two forms of a statement, and lists the differences that are justified."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final, Literal, NamedTuple

from robustness.equivalence.rewrites import SCRIPT, TRANSACTION, WRITING_SCRIPT, WRITTEN_SHARDS, Form
from robustness.model_based.oracle import shown

Aspect = Literal["acceptance", "rows", "documents", "shards"]

_READ_FACTOR: Final = 3
_READ_SLACK: Final = 64


class Outcome(NamedTuple):
    """What a form has done."""

    error: str = ""
    discrepancy: str | None = None
    """How its rows or its writes differ from those of the model."""
    documents: int = 0
    shards: int = 0


class Difference(NamedTuple):
    """How a form differs from the statement as it was generated, or from the model."""

    family: str
    aspect: Aspect
    form: Form
    detail: str
    is_in_cluster: bool = False
    is_saving: bool = False
    """Whether the form reads fewer documents."""

    @property
    def reason(self) -> str:
        """Why it is justified; empty if it is not."""
        return next((one.reason for one in JUSTIFIED if one.covers(self)), "")

    def __str__(self) -> str:
        head = f"{self.family}, {' + '.join(self.form.rewrites) or 'as generated'}: {self.aspect}: {self.detail}"
        return f"{head}\n  {self.form.text}\n  {shown(self.form.params)}"


class Justification(NamedTuple):
    """Allows a difference after any of some rewrites, in the families that match a regular expression."""

    reason: str
    aspects: tuple[Aspect, ...]
    families: str
    rewrites: tuple[str, ...] = ()
    """Empty: all."""
    needs_cluster: bool = False
    needs_saving: bool = False
    needs_detail: str = ""

    def covers(self, difference: Difference) -> bool:
        """Whether it allows a difference."""
        return (
            difference.aspect in self.aspects
            and (difference.is_in_cluster or not self.needs_cluster)
            and (difference.is_saving or not self.needs_saving)
            and self.needs_detail in difference.detail
            and re.fullmatch(self.families, difference.family) is not None
            and (not self.rewrites or any(name in self.rewrites for name in difference.form.rewrites))
        )


_VALIDATED: Final = (WRITING_SCRIPT, TRANSACTION)
_SNAPSHOT: Final = "in a hashed namespace, a read-only script takes a snapshot of all shards, without search indexes"
_SEARCHES: Final = "indexed_word|nearest|.*_text|text_search|best_.*|masked_.*|facets|search_page|similar_enough"
JUSTIFIED: Final = (
    Justification(
        "only some forms of a geo search use its index",
        ("documents",),
        "nearest_places|within_distance",
    ),
    Justification(
        "a commit validates documents, so index entries alone cannot answer",
        ("documents",),
        "count_by_index|by_computed_index|top_by_index|merged_ranges|skip_scan|correlated|limited_subquery",
        _VALIDATED,
    ),
    Justification(
        "statistics and partial indexes need values that are known during planning",
        ("documents",),
        "by_index|by_computed_index|top_by_index|selective_join",
        ("values of a row",),
    ),
    Justification(
        "a commit validates the range of a global index in every shard",
        ("shards",),
        ".*_by_global_index|by_(value|index|computed_index|either_index)|(count|top)_by_index|covered|selective_join",
        (SCRIPT, *_VALIDATED),
    ),
    Justification(
        "a commit validates a union of several claims as ranges of the local indexes",
        ("shards",),
        "either_unique_value",
        _VALIDATED,
    ),
    Justification(
        "a node with all shards reads more than three keys in one view of them",
        ("shards",),
        "stored_revision|audited_write",
        (WRITING_SCRIPT,),
    ),
    Justification(_SNAPSHOT, ("shards",), "lookup_.*|by_.*|either_unique_value", (SCRIPT,)),
    Justification(_SNAPSHOT, ("documents",), _SEARCHES, (SCRIPT,), needs_cluster=True),
    Justification(
        "a fragment counts the best vectors of every node, and an enclosed search only those that it takes",
        ("documents",),
        "nearest|masked_nearest|best_of_keys",
        needs_cluster=True,
        needs_saving=True,
    ),
    Justification("a commit validates a list of keys one by one", ("documents",), "best_of_keys", _VALIDATED),
    Justification(
        "a document has no revision until its transaction commits", ("acceptance",), "audited_write", (TRANSACTION,)
    ),
    Justification(
        "a script that writes fails at a missing place or vector, where a read warns",
        ("acceptance",),
        f"nearest_places|within_distance|{_SEARCHES}",
        (WRITING_SCRIPT,),
        needs_detail="does not go on with null",
    ),
)


def compare(family: str, form: Form, found: Outcome, original: Outcome) -> Iterator[Difference]:
    """Yield the differences of a form. It may be either of the two that costs too much."""
    if found.error:
        yield Difference(family, "acceptance", form, found.error)
    if found.discrepancy:
        yield Difference(family, "rows", form, found.discrepancy)
    if found.error or original.error:
        return
    fewer, more = sorted((found.documents, original.documents))
    if more > _READ_FACTOR * fewer + _READ_SLACK:
        yield Difference(
            family,
            "documents",
            form,
            f"{found.documents} instead of {original.documents}",
            found.shards > 0,
            found.documents == fewer,
        )
    surplus = found.shards - original.shards
    # A transaction reaches the shards that it writes only with its commit.
    if surplus > WRITTEN_SHARDS * (WRITING_SCRIPT in form.rewrites) or (
        surplus < 0 and TRANSACTION not in form.rewrites
    ):
        yield Difference(family, "shards", form, f"{found.shards} instead of {original.shards}")
