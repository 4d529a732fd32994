from __future__ import annotations

import asyncio
from pathlib import Path

import pytest

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.files.spool import Spool
from themis_server.files.upload import Upload


def test_a_part_that_would_take_the_reserve_of_the_disk_is_rejected_and_may_come_again(tmp_path: Path) -> None:
    upload = Upload(tmp_path / "spool" / "file", size=3, part_bytes=3)

    with pytest.raises(ThemisServerError) as refused:
        asyncio.run(upload.write_part(0, "YWJj", Spool(tmp_path / "spool", reserve_bytes=1 << 60).available_bytes()))

    assert (refused.value.code, upload.missing_bytes) == (ErrorCode.IMPORT_LIMIT, 3)
    asyncio.run(upload.write_part(0, "YWJj", available_bytes=3))
    assert upload.path.read_bytes() == b"abc"
