"""JSON merge patch (RFC 7396) on bytes.

Both functions take valid JSON of objects: null removes a member, an object merges, anything else replaces. Members keep
the document's order, new ones follow in the patch's.
"""

from __future__ import annotations

from typing import Any

import orjson

from themis_server.statemachine.contents.text_patch import splice


def merge(document: bytes, patch: bytes) -> bytes:
    """Return `document` with `patch` merged in. Members that the patch does not name are preserved byte for byte."""
    target, changes = orjson.loads(document), orjson.loads(patch)
    # Fast path: if both inputs round-trip through orjson, as most do, it gives the same result in a fraction of the
    # time. This holds for every version of orjson.
    if orjson.dumps(target) == document and orjson.dumps(changes) == patch:
        return orjson.dumps(_merged(target, changes))
    return splice(document, patch)


def merge_reencoding(document: bytes, patch: bytes) -> bytes:
    """Return `document` with `patch` merged in, fully re-encoded, as rules version 0 requires."""
    return orjson.dumps(_merged(orjson.loads(document), orjson.loads(patch)))


def _merged(target: Any, patch: Any) -> Any:
    # Recursion is bounded: the API enforced the depth limit on both inputs.
    if not isinstance(patch, dict):
        return patch
    result: dict[str, Any] = dict(target) if isinstance(target, dict) else {}
    for name, value in patch.items():
        if value is None:
            result.pop(name, None)
        else:
            result[name] = _merged(result.get(name), value)
    return result
