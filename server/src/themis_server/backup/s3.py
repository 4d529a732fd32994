"""Backup files in S3-compatible object storage, through boto3 (the extra `s3`).

The credentials, region and endpoint come from where the AWS tools look for them, so ThemisDB never holds a secret.
"""

from __future__ import annotations

import base64
import hashlib
import re
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from http import HTTPStatus
from typing import Final, TypeVar

import boto3
from botocore import exceptions
from botocore.config import Config
from tenacity import (
    Retrying,
    retry_if_exception_type,
    stop_after_attempt,
    wait_chain,
    wait_random,
)

from themis_server.backup.errors import AccessDeniedError, StorageError, StorageUnavailableError

T = TypeVar("T")

BACKOFF_S: Final = (0.25, 1.0, 2.0, 4.0, 8.0)
"""The longest pause before each retry. boto3's own retries last about a second, and leave out the response body."""
_CREDENTIALS: Final = "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE"
_DENIED: Final = (401, 403)
_BAD_CREDENTIALS: Final = ("InvalidAccessKeyId", "SignatureDoesNotMatch", "RequestTimeTooSkewed")
_THROTTLED: Final = ("SlowDown", "Throttling", "ThrottlingException", "RequestLimitExceeded", "TooManyRequests")
_TRANSIENT: Final = (408, 500, 502, 503, 504)
_BROKEN_UPLOAD: Final = ("RequestTimeout", "BadDigest", "IncompleteBody")
_USER_INFO: Final = re.compile(r"(?<=//)[^/\s]*@")
"""An error may quote the URL of an endpoint or a proxy, with its password."""


class S3Storage:
    """A `Storage` below a prefix of an existing bucket."""

    def __init__(self, bucket: str, prefix: str) -> None:
        self._bucket = bucket
        self._prefix = f"{prefix}/" if prefix else ""
        self.location = f"s3://{bucket}/{prefix}".rstrip("/")
        # Many stores refuse the checksum headers that boto3 adds by default.
        config = Config(
            retries={"mode": "standard"},
            connect_timeout=10,
            request_checksum_calculation="when_required",
            response_checksum_validation="when_required",
        )
        with self._reporting("open", ""):
            self._client = boto3.Session().client("s3", config=config)

    def write(self, path: str, data: bytes) -> None:
        """Put an object, with the one checksum that all stores know; Object Lock requires one."""
        key, md5 = self._prefix + path, base64.b64encode(hashlib.md5(data, usedforsecurity=False).digest()).decode()
        self._call(
            "write", path, lambda: self._client.put_object(Bucket=self._bucket, Key=key, Body=data, ContentMD5=md5)
        )

    def read(self, path: str) -> bytes | None:
        """Return an object, or None."""
        return self._call("read", path, lambda: self._download(self._prefix + path))

    def names(self, folder: str) -> list[str]:
        """List the objects and common prefixes one level below a prefix."""
        return self._call("list", folder, lambda: self._list(f"{self._prefix}{folder}/"))

    def delete(self, path: str) -> None:
        """Delete an object."""
        self._call("delete", path, lambda: self._delete(self._prefix + path))

    def _download(self, key: str) -> bytes | None:
        try:
            response = self._client.get_object(Bucket=self._bucket, Key=key)
        except self._client.exceptions.NoSuchKey:
            return None
        with closing(response["Body"]) as body:
            try:
                return bytes(body.read())
            except Exception as error:  # botocore translates only some errors of its HTTP library, and none of TLS
                raise exceptions.ResponseStreamingError(error=error) from None

    def _list(self, prefix: str) -> list[str]:
        keys: list[str] = []
        pages = self._client.get_paginator("list_objects_v2")
        for page in pages.paginate(Bucket=self._bucket, Prefix=prefix, Delimiter="/"):
            keys += [item["Key"] for item in page.get("Contents", ())]
            keys += [item["Prefix"] for item in page.get("CommonPrefixes", ())]
        return [key.removeprefix(prefix).rstrip("/") for key in keys if key != prefix]

    def _delete(self, key: str) -> None:
        with suppress(self._client.exceptions.NoSuchKey):  # unlike S3, some stores report it
            self._client.delete_object(Bucket=self._bucket, Key=key)

    def _call(self, verb: str, path: str, request: Callable[[], T]) -> T:
        retrying = Retrying(
            retry=retry_if_exception_type(StorageUnavailableError),
            wait=wait_chain(*[wait_random(pause_s / 2, pause_s) for pause_s in BACKOFF_S]),
            stop=stop_after_attempt(len(BACKOFF_S) + 1),
            reraise=True,
        )
        return retrying(lambda: self._attempt(verb, path, request))

    def _attempt(self, verb: str, path: str, request: Callable[[], T]) -> T:
        with self._reporting(verb, path):
            return request()

    @contextmanager
    def _reporting(self, verb: str, path: str) -> Iterator[None]:
        what = f"cannot {verb} {self.location}/{path}"
        try:
            yield
        except exceptions.NoCredentialsError:
            raise StorageError(f"{what}: there are no credentials; set {_CREDENTIALS}") from None
        except exceptions.ClientError as error:
            raise _refusal(what, error) from None
        except (exceptions.BotoCoreError, ValueError) as error:
            is_transient = isinstance(error, exceptions.HTTPClientError | exceptions.ConnectionError)
            kind = StorageUnavailableError if is_transient else StorageError
            raise kind(f"{what}: {_USER_INFO.sub('', str(error))}") from None


def _refusal(what: str, error: exceptions.ClientError) -> StorageError:
    # Only the code: some servers quote the request's signature in their message.
    code = error.response.get("Error", {}).get("Code")
    status = error.response.get("ResponseMetadata", {}).get("HTTPStatusCode")
    message = f"{what}: the server answered {code}"
    if code in _THROTTLED or status == HTTPStatus.TOO_MANY_REQUESTS:
        return StorageUnavailableError(f"{message}; it is throttling requests, so try again later")
    if code in _BROKEN_UPLOAD or status in _TRANSIENT:
        return StorageUnavailableError(f"{message}; try again later")
    if code == "InvalidObjectState":
        return StorageError(f"{message}; the object is archived, so retrieve it with the provider's tools first")
    if status in _DENIED:
        kind = StorageError if code in _BAD_CREDENTIALS else AccessDeniedError
        return kind(f"{message}; check the credentials ({_CREDENTIALS}) and their permissions")
    return StorageError(message)
