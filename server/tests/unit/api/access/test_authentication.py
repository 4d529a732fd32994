"""Which principal the credentials of a request give."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from msgspec.structs import replace

from server.tests.unit.inprocess import InProcess
from themis_server.api.access.authentication import Authenticator
from themis_server.api.messages.request import Origin
from themis_server.metadata.catalog.access import TokenRecord, UserRecord
from themis_server.security.rights import NOBODY, Principal
from themis_server.security.tokens import API_TOKEN_PREFIX, id_of_hash, new_secret, token_hash


def _request(headers: dict[str, str], certificate_name: str = "") -> Any:
    certificate = {"subjectAltName": (("URI", certificate_name),)}
    return SimpleNamespace(
        origin=Origin(), headers=headers, transport=SimpleNamespace(get_extra_info=lambda _: certificate)
    )


@pytest.mark.parametrize("fault", ["none", "expired", "hash"])
async def test_a_token_must_match_in_its_whole_hash_and_be_unexpired(fault: str) -> None:
    async with InProcess() as node:
        records, secret = node.gateway.access.records, new_secret(API_TOKEN_PREFIX)
        digest, now_ms = token_hash(secret), node.clock.unix_ms()
        token = TokenRecord(digest, "ann", "1", 0, now_ms + 1)
        changes = {"none": {}, "expired": {"expires_ms": now_ms}, "hash": {"sha256": digest[:-1] + "x"}}[fault]
        records.users["ann"], records.tokens[id_of_hash(digest)] = UserRecord("1", 0), replace(token, **changes)
        found = await Authenticator(node.gateway.access, "ours").identify(
            _request({"Authorization": f"Bearer {secret}"})
        )
        assert found == (Principal("ann", "1", id_of_hash(digest)) if fault == "none" else NOBODY)


async def test_only_a_client_certificate_of_this_cluster_names_a_user() -> None:
    async with InProcess() as node:
        node.gateway.access.records.users["ann"] = UserRecord("1", 0)
        identify = Authenticator(node.gateway.access, "ours").identify
        names = ("themis://ours/client/ann", "themis://ours/node/ann", "themis://theirs/client/ann")
        assert [await identify(_request({}, name)) for name in names] == [Principal("ann", "1"), NOBODY, NOBODY]
