"""JSON Merge Patch (RFC 7396) on encoded objects. Numbers keep all their digits, as they do on the server."""

from __future__ import annotations

from typing import Any, Final, cast

import msgspec

__all__ = ["apply_patch", "compose_patches"]

_decode: Final = msgspec.json.Decoder(dict[str, Any], float_hook=msgspec.Raw).decode


def apply_patch(document: bytes, patch: bytes, *, keep_null: bool = False) -> bytes:
    """Return the document with the patch merged in. With `keep_null`, a null is stored and removes nothing."""
    return msgspec.json.encode(_merged(_decode(document), _decode(patch), keep_null))


def compose_patches(first: bytes, second: bytes) -> bytes | None:
    """Return one patch that has the effect of both on every document; None if there is none.

    `{"a": null}` and then `{"a": {"b": 1}}` replace `a` with an object, which no single patch can do.
    """
    composed = _composed(_decode(first), _decode(second))
    return None if composed is None else msgspec.json.encode(composed)


def _merged(target: object, patch: object, keep_null: bool) -> object:
    if not isinstance(patch, dict):
        return patch
    members = cast("dict[str, Any]", target) if isinstance(target, dict) else {}
    for name, value in cast("dict[str, Any]", patch).items():
        if value is None and not keep_null:
            members.pop(name, None)
        else:
            members[name] = _merged(members.get(name), value, keep_null)
    return members


def _composed(first: dict[str, Any], second: dict[str, Any]) -> dict[str, Any] | None:
    for name, value in second.items():
        if name not in first or not isinstance(value, dict):
            first[name] = value
        elif not isinstance(first[name], dict) or _composed(first[name], cast("dict[str, Any]", value)) is None:
            return None
    return first
