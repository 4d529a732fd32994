"""The YAML of schema files."""

from __future__ import annotations

import json
from typing import Any

import pytest
import yaml
from hypothesis import given, settings
from hypothesis import strategies as st

from themis_cli.schema.yaml_text import YamlDocument, format_yaml

pytestmark = pytest.mark.medium

AWKWARD = [
    "no",
    "Null",
    "~",
    "<<",
    "1e3",
    "007",
    "a: b",
    "a #b",
    "a, b",
    "!a",
    "- a",
    "a ",
    "2024-01-01",
    "\x85",
    "😀",
    "a?",
]
TEXTS = st.sampled_from(AWKWARD) | st.text(max_size=8)
VALUES = st.recursive(
    st.none() | st.booleans() | st.integers() | TEXTS,
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(TEXTS, inner, max_size=3),
    max_leaves=8,
)


@settings(deadline=None, max_examples=60)
@given(VALUES, st.integers(0, 2))
def test_a_value_is_read_as_it_was_written_also_by_another_parser(value: Any, block_depth: int) -> None:
    document = {"value": value, "awkward": dict(zip(AWKWARD, AWKWARD, strict=True))}
    text = format_yaml(document, block_depth)

    assert YamlDocument("f", text).value == yaml.safe_load(text) == document
    assert YamlDocument("f", json.dumps(document, indent="\t")).value == document


def test_plain_scalars_have_the_types_of_json() -> None:
    read = YamlDocument("f", "on: [NO, 12:30, 2024-01-01, 1e3, True, -1, .5]\n1: null").value

    assert read == {"on": ["NO", "12:30", "2024-01-01", 1000.0, True, -1, 0.5], "1": None}
