from __future__ import annotations

import msgspec
import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from themis_server.statemachine.contents.events import ChangeEvent, DropEvent, UnreadableEvent, decode


def test_the_forms_of_events_never_change() -> None:
    # Written into data directories.
    uuid = b"u" * 16
    head = b"\x01\x81" + (258).to_bytes(8)
    assert decode(head + b"E" + (7).to_bytes(4) + uuid) == ChangeEvent(1, b"E", 7, uuid, 258)
    assert decode(b"\x01\x02" + bytes(8) + b"V" + (7).to_bytes(4) + uuid) == ChangeEvent(
        2, b"V", 7, uuid, 0, in_feed=False
    )
    assert decode(b"\x02" + (7).to_bytes(4)) == DropEvent(7)


def test_an_event_of_release_0_1_is_read() -> None:
    event = msgspec.msgpack.encode([2, 7, b"u" * 16, 258])

    assert event[0] == 0x94
    assert decode(event) == ChangeEvent(2, b"E", 7, b"u" * 16, 258)


@pytest.mark.medium
@given(st.binary(max_size=40))
@example(b"\x04\0\0\0\0")
def test_what_is_no_event_is_refused_and_nothing_else_is_raised(noise: bytes) -> None:
    try:
        decode(noise)
    except UnreadableEvent:
        return
    assert noise[:1] in (b"\x01", b"\x02", b"\x03", b"\x04", b"\x94")


def test_a_newer_form_is_refused() -> None:
    with pytest.raises(UnreadableEvent):
        decode(b"\x07" + bytes(30))
