"""Exports and imports, each way their operations can end: part of the table of `cases`."""

from __future__ import annotations

from server.tests.integration.cases import Call, Case, Stage, call, name
from server.tests.integration.query_cases import ask

_FILE = {"file_name": "a.json", "size": 7}
_PART = {"part": 0, "data": "eyJhIjoxfQ=="}  # {"a":1}
_NONE = "node-1-nothing"


def _ticket(stage: Stage) -> str:
    path: str = stage.client.call("createExport", {"query": "RETURN 1"}, expect=201).json()["path"]
    return path.rpartition("/")[2]


def _export(stage: Stage) -> Call:
    return call(export_id=stage.client.call("createExport", {"query": "RETURN 1"}, expect=201).json()["export_id"])


def _new(stage: Stage) -> str:
    return str(stage.client.call("createImport", _FILE, expect=201).json()["import_id"])


def _whole(stage: Stage) -> str:
    made = _new(stage)
    stage.client.call("sendImportPart", _PART, import_id=made, expect=200)
    return made


FILE_CASES = [
    Case("createExport", 201, lambda _: ask("RETURN 1")),
    Case("createExport", "query_syntax", lambda _: ask("RETURN")),
    Case("createExport", "query_invalid", lambda _: ask("RETURN x")),
    Case("createExport", "query_invalid", lambda _: ask("FOR d IN nowhere RETURN d")),
    Case("createExport", "query_failed", lambda _: ask("RETURN FAIL('x')")),
    Case("createExport", "query_limit", lambda _: ask(f"RETURN {'1' * 65_536}")),
    Case("createExport", "integer_out_of_range", lambda _: ask("RETURN @n", params={"n": 1 << 70})),
    Case("exportCollection", 201, lambda _: call({}, namespace="spec", collection="docs")),
    Case("downloadExport", 200, lambda stage: call(ticket=_ticket(stage))),
    Case("downloadExport", "export_not_found", lambda _: call(ticket="0" * 32)),
    *[Case(operation, 200, _export) for operation in ("getExport", "cancelExport")],
    *[Case(one, "export_not_found", lambda _: call(export_id=name())) for one in ("getExport", "cancelExport")],
    Case("createImport", 201, lambda _: call(_FILE)),
    Case("createImport", "invalid_body", lambda _: call(_FILE | {"size": 0})),
    Case("createImport", "import_limit", lambda _: call(_FILE | {"size": 1 << 31})),
    Case("sendImportPart", 200, lambda stage: call(_PART, import_id=_whole(stage))),
    Case("sendImportPart", "invalid_body", lambda stage: call(_PART | {"part": 1}, import_id=_new(stage))),
    Case("sendImportPart", "invalid_body", lambda stage: call(_PART | {"data": "AAAA"}, import_id=_new(stage))),
    Case("sendImportPart", "invalid_body", lambda stage: call(_PART | {"data": "ä"}, import_id=_new(stage))),
    Case(
        "sendImportPart",
        "import_conflict",
        lambda stage: call(_PART | {"data": "AAAAAAAAAA=="}, import_id=_whole(stage)),
    ),
    Case("sendImportPart", "import_not_found", lambda _: call(_PART, import_id=_NONE)),
    Case("previewImport", 202, lambda stage: call({}, import_id=_whole(stage))),
    Case("previewImport", "import_conflict", lambda stage: call({}, import_id=_new(stage))),
    Case("previewImport", "invalid_body", lambda _: call({"options": {"edge_to": "a"}}, import_id=_NONE)),
    Case("previewImport", "invalid_body", lambda _: call({"options": {"types": {"a": "int"}}}, import_id=_NONE)),
    Case("previewImport", "import_not_found", lambda _: call({}, import_id="of-no-node")),
    # With a key that the file lacks, so that nothing is written while other cases run.
    Case(
        "startImport",
        202,
        lambda stage: call({"collection": name(), "options": {"key": ["b"]}}, import_id=_whole(stage)),
    ),
    Case("startImport", "import_conflict", lambda stage: call({"collection": "x"}, import_id=_new(stage))),
    Case("startImport", "import_not_found", lambda _: call({"collection": "x"}, import_id=_NONE)),
    Case("listImportRejects", "invalid_cursor", lambda stage: call(query="cursor=abcd", import_id=_new(stage))),
    *[
        case
        for operation in ("getImport", "cancelImport", "deleteImport", "listImportRejects")
        for case in (
            Case(operation, 200, lambda stage: call(import_id=_new(stage))),
            Case(operation, "import_not_found", lambda _: call(import_id=_NONE)),
        )
    ],
]
