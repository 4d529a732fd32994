"""The option `recommended` selects several others, and yields to each of them."""

from __future__ import annotations

from typing import Any

import pytest

from themis import AsyncThemisClient, ConfigurationError, ThemisClient

EARLIER = {"datetimes": "original", "decimals": "text", "array_matching": "checked", "fill_keys": False}


@pytest.mark.parametrize("client", [ThemisClient, AsyncThemisClient])
@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ({}, (None, "text", None, None)),
        ({"recommended": True}, ("milliseconds", "exact", "elements", True)),
        ({"recommended": True, "datetimes": "sortable"}, ("sortable", "exact", "elements", True)),
        ({"recommended": True, **EARLIER}, tuple(EARLIER.values())),
    ],
)
def test_explicit_options_take_precedence(client: Any, arguments: dict[str, Any], expected: object) -> None:
    options = client(**arguments).with_options(timeout=1)._core.options

    assert (options.formats.datetimes, options.formats.decimals, options.array_matching, options.fill_keys) == expected


def test_a_string_is_not_taken_for_true() -> None:
    arguments: dict[str, Any] = {"recommended": "false"}
    with pytest.raises(ConfigurationError, match="recommended must be True or False"):
        ThemisClient(**arguments)
