"""Backup files in S3-compatible object storage, through boto3 (the extra `s3`).

The credentials, region and endpoint come from where the AWS tools look for them, so ThemisDB never holds a secret.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Final

import boto3
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError, NoCredentialsError

from themis_server.backup.errors import BackupError

_CREDENTIALS: Final = "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE"
_DENIED: Final = (401, 403)
_USER_INFO: Final = re.compile(r"(?<=//)[^/\s]*@")
"""An error may quote the URL of an endpoint or a proxy, with its password."""


class S3Storage:
    """A `Storage` below a prefix of an existing bucket."""

    def __init__(self, bucket: str, prefix: str) -> None:
        self._bucket = bucket
        self._prefix = f"{prefix}/" if prefix else ""
        self.location = f"s3://{bucket}/{prefix}".rstrip("/")
        config = Config(retries={"mode": "standard"}, connect_timeout=10)
        with self._reporting("open", ""):
            self._client = boto3.Session().client("s3", config=config)

    def write(self, path: str, data: bytes) -> None:
        """Put an object."""
        with self._reporting("write", path):
            self._client.put_object(Bucket=self._bucket, Key=self._prefix + path, Body=data)

    def read(self, path: str) -> bytes | None:
        """Return an object, or None."""
        with self._reporting("read", path), suppress(self._client.exceptions.NoSuchKey):
            return bytes(self._client.get_object(Bucket=self._bucket, Key=self._prefix + path)["Body"].read())
        return None

    def names(self, folder: str) -> list[str]:
        """List the objects and common prefixes one level below a prefix."""
        prefix, keys = f"{self._prefix}{folder}/", list[str]()
        with self._reporting("list", folder):
            pages = self._client.get_paginator("list_objects_v2")
            for page in pages.paginate(Bucket=self._bucket, Prefix=prefix, Delimiter="/"):
                keys += [item["Key"] for item in page.get("Contents", ())]
                keys += [item["Prefix"] for item in page.get("CommonPrefixes", ())]
        return [key.removeprefix(prefix).rstrip("/") for key in keys if key != prefix]

    def delete(self, path: str) -> None:
        """Delete an object."""
        with self._reporting("delete", path):
            self._client.delete_object(Bucket=self._bucket, Key=self._prefix + path)

    @contextmanager
    def _reporting(self, verb: str, path: str) -> Iterator[None]:
        what = f"cannot {verb} {self.location}/{path}"
        try:
            yield
        except NoCredentialsError:
            raise BackupError(f"{what}: there are no credentials; set {_CREDENTIALS}") from None
        except ClientError as error:
            # Only the code: some servers quote the request's signature in their message.
            code = error.response.get("Error", {}).get("Code")
            is_denied = error.response.get("ResponseMetadata", {}).get("HTTPStatusCode") in _DENIED
            remedy = f"; check the credentials ({_CREDENTIALS}) and their permissions" if is_denied else ""
            raise BackupError(f"{what}: the server answered {code}{remedy}") from None
        except (BotoCoreError, ValueError) as error:
            raise BackupError(f"{what}: {_USER_INFO.sub('', str(error))}") from None
