"""Emits the generated parts of the Java client: per-operation methods, UUID overloads and async calls.

They are placed in the package of the hand-written classes, so that the client can use them without making them public.
The first line of each file names its source.
"""

from __future__ import annotations

from pathlib import Path
from typing import Final

from tools.codegen.ir import Api
from tools.codegen.java_facade import emit_admin, emit_collection_requests
from tools.codegen.java_methods import client_source, emit_java_calls, emit_java_options
from tools.codegen.java_models import type_text
from tools.codegen.java_options import Option, emit_options
from tools.codegen.java_twins import emit_java_twin, emit_java_uuids

__all__ = ["emit_java_client"]

_FOLDER: Final = "clients/java/src/main/java/dev/themisdb/client"
# Of a request for a query: what is given beside the options, or holds them.
_NO_OPTIONS: Final = frozenset({"query", "params", "options", "optimizer"})
# The blocking types that are written by hand, and whose async twins are derived.
_BY_HAND: Final = (
    *("ThemisClient", "EntityCalls", "BatchCalls", "QueryCalls"),
    *("Database", "DatabaseTransaction", "DocumentCollection"),
)


def emit_java_client(api: Api, root: Path) -> dict[str, str]:
    """Return the files by their paths in the tree; `root` is the tree with what is written by hand."""
    by_hand = {f"{name}.java": (root / _FOLDER / f"{name}.java").read_text(encoding="utf-8") for name in _BY_HAND}
    files = emit_java_calls(api)
    files["Admin.java"] = emit_admin(api)
    files["UuidCalls.java"] = emit_java_uuids(by_hand["EntityCalls.java"])
    files |= {f"Async{name}": emit_java_twin(text) for name, text in (by_hand | files).items()}
    files |= emit_java_options(api)
    files["QueryOptions.java"] = _query_options(api)
    files["core/CollectionRequests.java"] = emit_collection_requests(api)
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
    reported = "Receives the id of the query's write, if it has one, before the call ends."
    options.append(Option("on_write", "Consumer<WriteInfo>", reported, required=False))
    return client_source(api, emit_options("QueryOptions", options, ["query", "stream", "explain"]))
