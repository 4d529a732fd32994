"""Bodies that come compressed."""

from __future__ import annotations

import gzip
import zlib
from io import BytesIO

from themis_server.errors import ErrorCode, ThemisServerError, body_too_large


def gunzipped(body: bytes, bytes_max: int) -> bytes:
    """Return what a body of Content-Encoding gzip holds, in all of its members (RFC 1952).

    Raises:
        ThemisServerError: it is no gzip, or holds more than `bytes_max`.
    """
    if not body:
        raise ThemisServerError(ErrorCode.BAD_REQUEST, "the body is empty, which no gzip file is")
    try:
        with gzip.GzipFile(fileobj=BytesIO(body)) as reader:
            whole = reader.read(bytes_max + 1)
    except (gzip.BadGzipFile, EOFError, zlib.error) as error:
        raise ThemisServerError(ErrorCode.BAD_REQUEST, f"the body is not one whole gzip file: {error}") from None
    if len(whole) > bytes_max:
        raise body_too_large(bytes_max)
    return whole
