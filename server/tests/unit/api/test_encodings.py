from __future__ import annotations

import gzip

import pytest

from themis_server.api.encodings import gunzip
from themis_server.errors import ErrorCode, ThemisServerError

BODY = gzip.compress(b"x" * 1000, mtime=0)


def test_a_body_is_unpacked_up_to_its_limit() -> None:
    assert gunzip(BODY, 1000) == b"x" * 1000
    with pytest.raises(ThemisServerError) as raised:
        gunzip(BODY, 999)
    assert raised.value.code == ErrorCode.BODY_TOO_LARGE


def test_all_members_are_unpacked_and_count_for_the_limit() -> None:
    assert gunzip(BODY + BODY, 2000) == b"x" * 2000
    with pytest.raises(ThemisServerError) as raised:
        gunzip(BODY + BODY, 1999)
    assert raised.value.code == ErrorCode.BODY_TOO_LARGE


@pytest.mark.parametrize("body", [b"", b"plain", BODY[:-1], BODY + b"x", BODY + BODY[:-1]])
def test_what_is_not_one_whole_file_is_refused(body: bytes) -> None:
    with pytest.raises(ThemisServerError) as raised:
        gunzip(body, 10_000)
    assert raised.value.code == ErrorCode.BAD_REQUEST
