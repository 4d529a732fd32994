from __future__ import annotations

import base64
from ipaddress import IPv4Address
from typing import Any
from urllib.parse import unquote

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.query.functions.helpers import call, warned
from themis_server.query.errors import Number


@pytest.mark.medium
@given(st.text())
def test_encoded_strings_can_be_decoded(text: str) -> None:
    assert base64.b64decode(call("TO_BASE64", text)).decode() == text
    assert bytes.fromhex(call("TO_HEX", text)).decode() == text
    assert unquote(call("ENCODE_URI_COMPONENT", text)) == text
    assert call("JSON_PARSE", call("JSON_STRINGIFY", text)) == text


@pytest.mark.parametrize(
    "text", ["", " ", "abc", "[1,]", "NaN", "1e999", "'a'", "[" * 201 + "]" * 201, "[" * 5000 + "]" * 5000, None, 5, []]
)
def test_what_is_no_json_is_null_with_a_warning(text: Any) -> None:
    assert warned("JSON_PARSE", text) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_numbers_beyond_64_bits_are_floats() -> None:
    assert call("JSON_PARSE", "[9223372036854775809, 18446744073709551615, {}]") == [2**63 + 1, 2**64 - 1, {}]
    assert type(call("JSON_PARSE", "18446744073709551616")) is float


def test_a_string_may_hold_many_arrays_that_are_not_deep() -> None:
    assert call("JSON_PARSE", "[" + "[]," * 999 + "[]]") == [[]] * 1000


@pytest.mark.medium
@given(st.integers(0, 2**32 - 1))
def test_addresses_and_numbers_stand_for_each_other(number: int) -> None:
    address = call("IPV4_FROM_NUMBER", number)

    assert address == str(IPv4Address(number))
    assert call("IS_IPV4", address)
    assert call("IPV4_TO_NUMBER", address) == number


@pytest.mark.parametrize("address", ["1.2.3", "1.2.3.4.5", "1.2.3.256", "1.2.3.04", "1.2.3.4 ", "١.2.3.4", None, 5])
def test_what_is_no_address_has_no_number(address: Any) -> None:
    assert call("IS_IPV4", address) is False
    assert warned("IPV4_TO_NUMBER", address) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


@pytest.mark.parametrize("number", [-1, 2**32, "1", True, None])
def test_what_is_no_number_of_32_bits_has_no_address(number: Any) -> None:
    assert warned("IPV4_FROM_NUMBER", number) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
