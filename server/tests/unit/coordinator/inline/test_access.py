"""An inline query begins no transaction for a caller who may not write. Its commit would be refused too, but later."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from server.tests.unit.inprocess import InProcess
from themis_server.coordinator.inline.commit import InlineCommitter, NeedsWorker
from themis_server.metadata.catalog.access import UserRecord
from themis_server.security.rights import Grant, Principal


async def test_the_write_of_a_reader_is_left_to_a_worker() -> None:
    async with InProcess() as node:
        records, ann = node.gateway.access.records, Principal("ann", "1")
        records.mode = "enforced"
        records.users["ann"] = UserRecord("1", 0, grants=(Grant("shop", "reader"), Grant("bank", "writer")))

        def committer(namespace: str) -> InlineCommitter:
            request, reads = Mock(principal=ann, namespace=namespace, runtime_s=1), Mock(context=node.gateway.context())
            return InlineCommitter(node.gateway, Mock(), request, reads)

        assert committer("bank").transaction is not None
        with pytest.raises(NeedsWorker):
            _ = committer("shop").transaction
