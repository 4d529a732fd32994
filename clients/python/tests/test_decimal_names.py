"""A Decimal that names a member is a string in every format, as JSON requires."""

from __future__ import annotations

import json
from dataclasses import dataclass
from decimal import Decimal

import pytest

from themis.formats import DecimalFormat, ValueFormats
from themis.json_codec import encode_document


@dataclass
class _Rates:
    rates: list[dict[Decimal, int]]


@pytest.mark.parametrize("decimals", ["text", "number", "exact"])
@pytest.mark.parametrize("name", ["1.50", "-7", "1E+3", "NaN", "-Infinity"])
def test_a_decimal_name_is_quoted(decimals: DecimalFormat, name: str) -> None:
    rates, formats = [{Decimal(name): 1}], ValueFormats(decimals=decimals)

    for document in ({"rates": rates}, _Rates(rates)):
        assert json.loads(encode_document(document, formats=formats)) == {"rates": [{name: 1}]}
