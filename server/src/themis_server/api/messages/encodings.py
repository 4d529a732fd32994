"""Decompresses gzip request bodies, with a size limit."""

from __future__ import annotations

import gzip
import zlib
from io import BytesIO

from themis_server.errors import ErrorCode, ThemisServerError, body_too_large


def gunzip(body: bytes, bytes_max: int) -> bytes:
    """Decompress all members of a gzip body (RFC 1952).

    Raises:
        ThemisServerError: it is not valid gzip, or expands to more than `bytes_max`.
    """
    if not body:
        raise ThemisServerError(ErrorCode.BAD_REQUEST, "the body is empty, which is not valid gzip")
    try:
        with gzip.GzipFile(fileobj=BytesIO(body)) as reader:
            content = reader.read(bytes_max + 1)
    except (gzip.BadGzipFile, EOFError, zlib.error) as error:
        raise ThemisServerError(ErrorCode.BAD_REQUEST, f"the body is not a complete gzip file: {error}") from None
    if len(content) > bytes_max:
        raise body_too_large(bytes_max)
    return content
