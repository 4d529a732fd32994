"""Tells why a given value makes no sense in a comparison with an attribute, by what its schema admits."""

from __future__ import annotations

import re
from typing import Any, Final

from themis_server.schema.outline import Domain, json_type, suggestion
from themis_server.schema.sql_types import TEMPORAL, unreadable
from themis_server.storage.time_keys import is_time

_SCALARS: Final = frozenset({"boolean", "number", "string"})
_START_OF_TIME: Final = re.compile(r"\d{4}(-(0[1-9]|1[0-2])(-(0[1-9]|[12]\d|3[01])T([01]\d|2[0-3]))?)?", re.ASCII)
"""A year, a month or an hour. As text, it sorts right before its times."""
_VALUES_SHOWN: Final = 10


def misordered_type(domain: Domain, value: Any) -> str | None:
    """Return why the type of a value alone would decide an ordering, if so."""
    given, stored = json_type(value), domain.types
    if domain.sql_type in (*TEMPORAL, "interval") and given != "boolean":  # it is cast
        return None
    if given not in _SCALARS or given in stored or not stored or not stored <= _SCALARS:
        return None
    remedy = f"give a {min(stored)}"
    if "number" in stored and given == "string":
        remedy += ", or convert the value with TO_NUMBER(), or a time to milliseconds with DATE_TIMESTAMP()"
    elif domain.is_time and given == "number":
        remedy += ", or convert milliseconds with DATE_ISO8601()"
    kinds = " or a ".join(sorted(stored))
    return f"{domain.label} is a {kinds}, so it cannot be ordered against the {given} {value!r:.100}; {remedy}"


def misordered_text(domain: Domain, value: Any) -> str | None:
    """Return why a string is no bound for a time or a UUID, if so. It would be ordered as text."""
    if value.__class__ is not str:
        return None
    problem = None
    if domain.sql_type == "uuid":
        problem = unreadable(value, "uuid") if value else None  # paging starts after ""
    elif domain.sql_type in TEMPORAL:
        problem = None if is_time(value) or _START_OF_TIME.fullmatch(value) else unreadable(value, domain.sql_type)
    elif domain.is_time and not is_time(value) and not _START_OF_TIME.fullmatch(value):
        problem = f"{value!r:.100} is no valid time; write it like '2024-02-29' or '2024-02-29T12:30:00Z'"
    return problem and f"{domain.label} cannot be ordered against this value: {problem}"


def outside_enum(domain: Domain, values: Any) -> str | None:
    """Return why a value, or one in an array, equals none that an attribute can have, if so."""
    if domain.values is None or domain.sql_type:
        return None
    for value in values if values.__class__ is list else [values]:
        if value.__class__ in (str, int) and value not in domain.values and not is_time(value):
            near = suggestion(str(value), [one for one in domain.values if isinstance(one, str)], 0.6)
            listed = ", ".join(sorted([f"{one!r:.40}" for one in domain.values])[:_VALUES_SHOWN])
            remedy = near or f"use a value of its enum, such as {listed}"
            return f"{domain.label} cannot be {value!r:.100}; {remedy}"
    return None
