from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from themis_server.storage import values

names = st.text(max_size=63)  # a character has at most four bytes


@pytest.mark.medium
@given(st.integers(0, 2**53 - 1), st.binary(max_size=64), names)
def test_a_stored_entity_gives_back_version_document_and_name(version: int, document: bytes, name: str) -> None:
    stored = values.pack(version, document, name)

    assert (values.version_of(stored), values.document_of(stored), values.name_of(stored)) == (version, document, name)


def test_the_header_never_changes() -> None:
    # Written into data directories: format, flags, key id, version; then the length of the name, and the name.
    version = b"\x00" * 6 + b"\x01\x02"
    assert values.pack(258, b"{}") == b"\x01\x00\x00\x00" + version + b"{}"
    assert values.pack(258, b"{}", "Köln") == b"\x02\x01\x00\x00" + version + b"\x05K\xc3\xb6ln{}"


def test_fields_in_clear_stand_between_name_and_document() -> None:
    stored = b"\x02\x03\x00\x00" + bytes(7) + b"\x09" + b"\x01n" + b"\x00\x00\x00\x07" + b'{"a":1}' + b'{"b":2}'

    assert (values.version_of(stored), values.name_of(stored), values.document_of(stored)) == (9, "n", b'{"b":2}')


@pytest.mark.parametrize(
    "head",
    [b"\x00\x00", b"\x03\x00", b"\x01\x01", b"\x02\x10", b"\x02\x80"],
    ids=["no format", "a newer format", "a flag in format 1", "an unknown flag", "another unknown flag"],
)
def test_a_format_or_a_flag_that_is_not_known_is_rejected(head: bytes) -> None:
    stored = head + bytes(10) + b"{}"

    for read in (values.document_of, values.name_of):
        with pytest.raises(values.UnreadableValue, match=f"unknown format {head[0]} or flags {head[1]:#04x}"):
            read(stored)


@pytest.mark.parametrize("flag", [values.DEFLATED, values.ENCRYPTED])
def test_a_document_that_is_not_plain_json_is_not_handed_out_as_such(flag: int) -> None:
    stored = bytes([2, flag | values.NAMED]) + bytes(10) + b"\x01n" + b"what only a key opens"

    assert values.name_of(stored) == "n"
    with pytest.raises(values.UnreadableValue, match="compressed or encrypted"):
        values.document_of(stored)


def test_a_value_that_ends_within_its_sections_is_rejected() -> None:
    with pytest.raises(values.UnreadableValue, match="its sections need"):
        values.document_of(values.pack(1, b"", "a name")[:-1])


def test_a_name_that_is_too_long_is_rejected() -> None:
    assert values.name_of(values.pack(1, b"{}", "x" * values.NAME_BYTES_MAX)) == "x" * values.NAME_BYTES_MAX
    with pytest.raises(ValueError, match="at most 254 bytes, not 255"):
        values.pack(1, b"{}", "x" * (values.NAME_BYTES_MAX + 1))
