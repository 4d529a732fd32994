"""Hypothesis strategies for arbitrary AQL values."""

from __future__ import annotations

from typing import Any, Final

from hypothesis import strategies as st

NUMBERS: Final = st.integers(-(2**63), 2**63 - 1) | st.floats(allow_nan=False, allow_infinity=False)
SCALARS: Final[st.SearchStrategy[Any]] = (
    st.none() | st.booleans() | st.sampled_from([0, 1, 1.0, -0.0, 2.5]) | NUMBERS | st.text("aAb1é", max_size=2)
)
VALUES: Final[st.SearchStrategy[Any]] = st.recursive(
    SCALARS, lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.sampled_from("abc"), inner), max_leaves=6
)
