"""Emits the generated parts of the Java client: per-operation methods, UUID overloads and async calls.

They are placed in the package of the hand-written classes, so that the client can use them without making them public.
The first line of each file names its source.
"""

from __future__ import annotations

from pathlib import Path
from typing import Final

from tools.codegen.ir import Api
from tools.codegen.java_facade import emit_java_facade
from tools.codegen.java_methods import client_source, emit_java_methods
from tools.codegen.java_models import type_text
from tools.codegen.java_options import Option, emit_options
from tools.codegen.java_twins import emit_java_twin, emit_java_uuids

__all__ = ["emit_java_client"]

_FOLDER: Final = "clients/java/src/main/java/dev/themisdb/client"
# Of a request for a query: what is given beside the options, or holds them.
_NO_OPTIONS: Final = frozenset({"query", "params", "options", "optimizer"})
# Written by hand, once: for ThemisClient.
_BY_HAND: Final = (
    *("ClusterCalls", "PointsCalls", "BatchCalls", "ReadCalls", "WriteCalls", "QueryCalls"),
    *("HandleCalls", "HandleBatchCalls", "TransactionCalls", "TransactionCollectionCalls"),
    *("DocumentCalls", "TypedCalls", "TypedTransactionCalls"),
)


def emit_java_client(api: Api, root: Path) -> dict[str, str]:
    """Return the files by their paths in the tree; `root` is the tree with what is written by hand."""
    files = {**emit_java_methods(api), "QueryOptions.java": _query_options(api)}
    calls = {name: (root / _FOLDER / f"{name}.java").read_text(encoding="utf-8") for name in _BY_HAND}
    files["UuidCalls.java"] = emit_java_uuids("UuidCalls", "WriteCalls", [calls["ReadCalls"], calls["WriteCalls"]])
    for kind in ("Handle", "Document", "Typed"):
        name, base = f"{kind}KeyCalls", f"{kind}Calls"
        files[f"{name}.java"] = emit_java_uuids(name, base, [calls[base]], integers=True)
    calls |= {name.removesuffix(".java"): text for name, text in files.items() if name.endswith("Calls.java")}
    files |= {f"Async{name}.java": emit_java_twin(text) for name, text in calls.items()}
    files |= emit_java_facade(api, root / _FOLDER)
    return {f"{_FOLDER}/{name}": text for name, text in files.items()}


def _query_options(api: Api) -> str:
    """The options of a query: what the specification has beside its text and its parameters, and a timeout."""
    structs = {struct.name: struct for struct in api.structs}
    rules = structs["QueryOptimizer"].fields
    fields = [*structs["QueryRequest"].fields, *structs["QueryOptions"].fields, *rules]
    options = [Option("timeout", "Duration", "The timeout of the call, including retries and backoff.", required=False)]
    for field in fields:
        if field.name in _NO_OPTIONS:
            continue
        # Reads say it by a type of the SDK's own.
        is_level = field.name == "consistency"
        kind = "Consistency" if is_level else type_text(api, field.type, f"a query's {field.name}", is_request=True)
        options.append(Option(field.name, kind, field.description, required=False))
    once = "Deduplicates a write query: repeating it with the same key does not write again."
    options.append(Option("idempotency_key", "String", once, required=False))
    return client_source(api, emit_options("QueryOptions", options, ["query", "stream", "explain"]))
