"""Judges documents by a schema that is not published yet."""

from __future__ import annotations

from functools import partial
from typing import NamedTuple

import orjson

from themis_server.metadata import schema_calls
from themis_server.metadata.schema_changes import ConstraintKind, StagedSchema
from themis_server.metadata.schemas import Schema
from themis_server.schema.defaults import TooLarge
from themis_server.worker.offload import OffloadLimitError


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


async def judge(namespace: str, staged: StagedSchema, document: bytes, uuid: str, bytes_max: int) -> Verdict:
    """Return the first violation of each constraint; raises not_ready."""
    work = partial(_judge, document=document, uuid=uuid, bytes_max=bytes_max, may_backfill=staged.may_backfill)
    try:
        return await schema_calls.call(namespace, staged.schema, document, work)
    except OffloadLimitError as error:
        return Verdict([Finding("schema", "", "", f"validating it takes more than {error}")])


def _judge(schema: Schema, document: bytes, uuid: str, bytes_max: int, *, may_backfill: bool) -> Verdict:
    if schema.conforms(document, uuid):
        return Verdict([])
    backfilled = None
    if may_backfill:
        try:
            document = backfilled = schema.prepare_document(document, uuid, 0, bytes_max, is_update=True).document
        except TooLarge:
            return Verdict([Finding("schema", "", "", f"with its defaults it has more than {bytes_max} bytes")])
    shape, checks, key = schema.violations_by_kind(orjson.loads(document), uuid)
    findings = [Finding("schema", "", one.pointer, one.message) for one in shape[:1]]
    findings += [Finding("check", one.rule, one.pointer, one.message) for one in checks]
    return Verdict(findings + [Finding("primary_key", "", one.pointer, one.message) for one in key], backfilled)
