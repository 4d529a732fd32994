"""Single-precision numbers are sent as the shortest text that reads back as the same float32."""

from __future__ import annotations

import json
from array import array
from decimal import Decimal
from typing import Any

import numpy as np
import pandas as pd
import polars as pl
import pyarrow as pa
import pytest

from themis._codec.float32 import shorten
from themis._codec.frame_documents import documents
from themis._codec.json_codec import encode_document

SHORT = [0.1, -0.023456788, 1e-20, 3.4e38, 0.0] * 8
SINGLE = np.array(SHORT, np.float32)


def sent(value: Any) -> Any:
    return json.loads(encode_document({"v": value}))["v"]


@pytest.mark.medium
def test_numbers_have_the_digits_that_numpy_prints() -> None:
    random = np.random.default_rng(1)
    patterns = random.integers(0, 2**32, 20_000, np.uint32).view(np.float32)
    near_powers = [
        np.nextafter(np.float32(10.0**n), np.float32(to)) for n in range(-20, 9) for to in (0, 10.0**n, 1e30)
    ]
    numbers = np.concatenate(
        [patterns[np.isfinite(patterns)], random.normal(0, 0.03, 20_000), near_powers, 2.0 ** np.arange(-80, 80)],
        dtype=np.float32,
    )
    expected = [Decimal(text) for text in numbers.astype(str)]
    for found in (sent(numbers), list(map(shorten, numbers.tolist()))):
        assert [Decimal(repr(number)) for number in found] == expected
        assert np.array_equal(np.array(found, np.float32), numbers)


def test_every_kind_of_array_is_shortened() -> None:
    for holder in (SINGLE, list(SINGLE), array("f", SHORT), pd.Series(SINGLE), pl.Series(SINGLE), pa.array(SINGLE)):
        assert sent(holder) == SHORT, type(holder)
    assert sent(SINGLE.reshape(8, 5)) == [SHORT[:5]] * 8
    assert sent(pl.Series([0.1, None], dtype=pl.Float32)) == [0.1, None]


def test_the_columns_of_frames_are_shortened() -> None:
    table = pa.table({"x": SINGLE[:1], "v": pa.array([SINGLE]), "double": SINGLE[:1].astype(float)})
    for frame in (table, table.to_pandas(), pl.DataFrame(table)):
        assert list(documents(frame)) == [{"x": 0.1, "v": SHORT, "double": float(SINGLE[0])}]


def test_doubles_keep_their_digits() -> None:
    doubles = SINGLE.astype(float)
    assert sent(doubles) == sent(doubles.tolist()) == sent(array("d", doubles)) == doubles.tolist() != SHORT
