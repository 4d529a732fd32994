from __future__ import annotations

import gzip

import pytest

from themis_server.api.messages.encodings import gunzip
from themis_server.errors import ErrorCode, ThemisServerError

BODY = gzip.compress(b"x" * 1000, mtime=0)


def test_a_body_is_decompressed_up_to_its_limit() -> None:
    assert gunzip(BODY, 1000) == b"x" * 1000
    with pytest.raises(ThemisServerError) as raised:
        gunzip(BODY, 999)
    assert raised.value.code == ErrorCode.BODY_TOO_LARGE


def test_all_members_are_decompressed_and_count_for_the_limit() -> None:
    assert gunzip(BODY + BODY, 2000) == b"x" * 2000
    with pytest.raises(ThemisServerError) as raised:
        gunzip(BODY + BODY, 1999)
    assert raised.value.code == ErrorCode.BODY_TOO_LARGE


@pytest.mark.parametrize("body", [b"", b"plain", BODY[:-1], BODY + b"x", BODY + BODY[:-1]])
def test_invalid_gzip_is_rejected(body: bytes) -> None:
    with pytest.raises(ThemisServerError) as raised:
        gunzip(body, 10_000)
    assert raised.value.code == ErrorCode.BAD_REQUEST
