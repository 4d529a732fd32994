"""Judges documents by a schema that is not published yet."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import NamedTuple

from themis_server.metadata.catalog import schema_calls
from themis_server.metadata.catalog.schema_changes import ConstraintKind, StagedSchema
from themis_server.metadata.catalog.schemas import Schema
from themis_server.schema.backfill import AttributeBackfill
from themis_server.schema.defaults import TooLarge
from themis_server.schema.generated import with_values
from themis_server.storage import exact_json
from themis_server.worker.processes.offload import OffloadLimitError


class Finding(NamedTuple):
    """A constraint that a document violates."""

    kind: ConstraintKind
    name: str
    pointer: str
    message: str


class Verdict(NamedTuple):
    """What a schema makes of a document."""

    findings: list[Finding]
    backfilled: bytes | None = None
    """The document with its defaults, if it needs them."""


class Row(NamedTuple):
    """A document, with its lowercase UUID and its name."""

    document: bytes
    uuid: str
    name: str


async def judge(namespace: str, staged: StagedSchema, row: Row, numbers: Mapping[str, int], bytes_max: int) -> Verdict:
    """Return the first violation of each constraint, given the next number of each sequence; raises not_ready."""
    work = partial(_judge, row=row, backfill=staged.backfill, numbers=numbers, bytes_max=bytes_max)
    try:
        return await schema_calls.call(namespace, staged.schema, row.document, work)
    except OffloadLimitError as error:
        return Verdict([Finding("schema", "", "", f"validating it takes more than {error}")])


def _judge(
    schema: Schema, row: Row, backfill: AttributeBackfill | None, numbers: Mapping[str, int], bytes_max: int
) -> Verdict:
    (document, uuid, name), backfilled = row, None
    if schema.conforms(document, uuid):
        return Verdict([])
    if backfill is not None and not schema.type_violations(
        exact_json.decode_value(document)
    ):  # indexes expect only additions
        if schema.sequences and (lacking := schema.lacking_numbers(document, uuid, name)):
            document = with_values(document, {one: numbers[schema.sequences[one]] for one in lacking})
        try:
            prepared = schema.prepare_document(document, uuid, backfill.now_ms, bytes_max, name=name, is_update=True)
        except TooLarge:
            return Verdict([Finding("schema", "", "", f"with its defaults it has more than {bytes_max} bytes")])
        document = backfilled = prepared.document
        if not prepared.violations:
            return Verdict([], backfilled)
    shape, checks, key = schema.violations_by_kind(exact_json.decode_value(document), uuid)
    findings = [Finding("schema", "", one.pointer, one.message) for one in shape[:1]]
    findings += [Finding("check", one.rule, one.pointer, one.message) for one in checks]
    return Verdict(findings + [Finding("primary_key", "", one.pointer, one.message) for one in key], backfilled)
