"""Compares an adapter's reply with the expectation."""

from __future__ import annotations

from typing import Any, Final

from themis_conformance.matching import MISSING, mismatches, normalize, subset_mismatches
from themis_conformance.matching.match import format_value
from themis_conformance.outcome import CaseFailed

__all__ = ["check_outcome", "saved_values", "value_of"]

# These ops return a user document, in which nulls are significant.
_DOCUMENTS: Final = frozenset({"get"})

_KINDS: Final = frozenset(
    {"api", "transport", "timeout", "cancelled", "configuration", "encoding", "invalid_urn", "closed", "batch", "undo"}
    | {"crash"}
)


def value_of(reply: dict[str, Any], path: str) -> Any:
    """Return a reply's value. Raise CaseFailed if the reply is an error."""
    _check_supported(reply, path)
    if "error" in reply:
        raise CaseFailed(f"{path}: unexpected error {format_value(reply['error'])}")
    return reply["value"]


def _check_supported(reply: dict[str, Any], path: str) -> None:
    if "unsupported" in reply:
        raise CaseFailed(f"{path}: the adapter does not support it: {format_value(reply['unsupported'])}")


def check_outcome(outcome: str, expected: Any, reply: dict[str, Any], op: str, path: str) -> None:
    """Compare a reply with `value:` or `error:`; raises CaseFailed."""
    _check_supported(reply, path)
    if "error" in reply:
        _check_error(reply["error"], path)
    if outcome == "any":
        return
    if outcome == "error":
        if "error" not in reply:
            raise CaseFailed(
                f"{path}: the value {format_value(reply['value'])}; expected the error {format_value(expected)}"
            )
        failures = subset_mismatches(normalize(expected), normalize(reply["error"]), f"{path}.error")
        # The whole error helps more than the one member that differs.
        failures += [f"{path}: the error was {format_value(reply['error'])}"] if failures else []
    else:
        if "error" in reply:
            raise CaseFailed(
                f"{path}: the error {format_value(reply['error'])}; expected the value {format_value(expected)}"
            )
        value = reply["value"]
        if op not in _DOCUMENTS:
            value, expected = normalize(value), normalize(expected)
        failures = mismatches(expected, value, f"{path}.value")
    if failures:
        raise CaseFailed(*failures)


def _check_error(error: Any, path: str) -> None:
    """Check that an error has a valid kind and a message."""
    if not isinstance(error, dict) or error.get("kind") not in _KINDS or not isinstance(error.get("message"), str):
        raise CaseFailed(
            f"{path}: an error must be an object with a kind (PROTOCOL.md) and a message, not {format_value(error)}"
        )


def saved_values(save: dict[str, str], reply: dict[str, Any], path: str) -> dict[str, Any]:
    """Extract the paths in `save`, such as `version` or `places.0.urn`, from the value or error."""
    found: dict[str, Any] = {}
    for name, place in save.items():
        value: Any = reply.get("value", reply.get("error"))
        for part in place.split(".") if place else []:
            if isinstance(value, list) and part.isdigit() and int(part) < len(value):
                value = value[int(part)]
            else:
                value = value.get(part, MISSING) if isinstance(value, dict) else MISSING
        if value is MISSING:
            raise CaseFailed(f"{path}: there is no {place!r} to save in {format_value(reply)}")
        found[name] = value
    return found
