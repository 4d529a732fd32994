from __future__ import annotations

from collections.abc import AsyncIterator

import pytest

from server.tests.unit.inprocess import InProcess, prefix, refused
from themis_server.errors import ErrorCode
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action

USERS = prefix().text


@pytest.fixture
async def node() -> AsyncIterator[InProcess]:
    async with InProcess() as started:
        yield started


async def test_a_read_creates_nothing_and_a_write_does(node: InProcess) -> None:
    await refused(node.collection(USERS), ErrorCode.NAMESPACE_NOT_FOUND)

    created = await node.collection(USERS, Action.CREATE_OR_WRITE)

    assert await node.collection(USERS) is created
    assert node.resolver.resolve_cached(BACKGROUND, USERS, Action.READ).collection is created


async def test_a_collection_of_another_model_is_not_the_one_that_is_meant(node: InProcess) -> None:
    await node.catalog.ensure(prefix(), 5)

    other = prefix(model="graph").text
    await refused(node.collection(other), ErrorCode.COLLECTION_MODEL_MISMATCH)
    await refused(node.collection(other, Action.CREATE_OR_WRITE), ErrorCode.COLLECTION_MODEL_MISMATCH)
