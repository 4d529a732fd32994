"""Names the required release when an old server refuses an operation or option that it does not know."""

from __future__ import annotations

import re
from typing import Any, Final

from themis._generated.additions import ADDITIONS

__all__ = ["with_upgrade_hint"]

_UNKNOWN_NAME: Final = re.compile(r"(?:unknown (?:member|field)|cannot be|enum value) ['`]([^'`]+)")


def with_upgrade_hint(problem: dict[str, Any], operation_id: str, target: str) -> dict[str, Any]:
    """Return a problem document whose detail names the release, if a later one would accept the request."""
    code, detail = problem.get("code"), str(problem.get("detail", ""))
    if code in ("route_not_found", "method_not_allowed"):
        option = ""
    elif code == "invalid_parameter":
        name = problem.get("parameter")
        pair = next((pair for pair in re.split("[?&]", target) if pair.startswith(f"{name}=")), "")
        option = f"?{name if 'no query parameter' in detail else pair}"
    elif code == "invalid_body" and (unknown := _UNKNOWN_NAME.search(detail)):
        option = re.sub(r"/\d+", "", str(problem.get("pointer", ""))) + f"/{unknown[1]}"
    else:
        return problem
    for release, added in ADDITIONS.items():
        if operation_id + option in added:
            feature = f"{operation_id} with {option[1:]}" if option else operation_id
            return {**problem, "detail": f"{feature} needs ThemisDB {release} or later: upgrade every node ({detail})"}
    return problem
