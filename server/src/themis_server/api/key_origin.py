"""Tells an Idempotency-Key that an SDK generated from one that its caller chose.

A generated key has 32 hex digits, and a suffix if it is for a part of a batch. From release 0.6 on, its first eight
digits are fixed. Earlier SDKs use random digits only, as a caller may, so the origin of such keys from them is unknown.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from themis_server.statemachine.record_pools import KeyOrigin

_GENERATED_PREFIX: Final = "7e315db0"
_HEX_KEY: Final = re.compile(r"[0-9a-f]{32}(?:\..+\.[0-9a-f]{16})?")
_RANDOM_UUID: Final = re.compile(r".{12}4.{3}[89ab]")
_SDK: Final = re.compile(r"themis-(?:python|js|java)/(?P<unmarked>0\.[1-5]\.)?")
_SDK_ACCEPT: Final = "application/json, application/problem+json"


def key_origin(key: str, headers: Mapping[str, str]) -> KeyOrigin:
    """Return who made the key of a request."""
    if not _HEX_KEY.fullmatch(key):
        return KeyOrigin.CALLER
    if key.startswith(_GENERATED_PREFIX):
        return KeyOrigin.GENERATED
    if not _may_be_older_sdk(headers):
        return KeyOrigin.CALLER
    return KeyOrigin.UNKNOWN_UUID if _RANDOM_UUID.match(key) else KeyOrigin.UNKNOWN


def _may_be_older_sdk(headers: Mapping[str, str]) -> bool:
    if sdk := _SDK.match(headers.get("User-Agent", "")):
        return sdk["unmarked"] is not None
    # A browser or a proxy has replaced the User-Agent.
    return headers.get("Accept") == _SDK_ACCEPT and "X-Request-Id" in headers
