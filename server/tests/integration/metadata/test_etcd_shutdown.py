"""No call to etcd outlasts its timeout when etcd shuts down."""

import asyncio
import signal

import pytest

from server.tests.etcd import running
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.etcd import EtcdStore

ROUNDS = 15
"""With gRPC's own retries, about every third shutdown left a call blocked."""


async def renew(store, lease):
    while True:
        assert await store.keep_lease(lease, 600)


async def test_renewals_of_a_lease_end(tmp_path):
    with running("3.4", tmp_path) as etcd:
        (member,) = etcd.members
        patient = EtcdStore(etcd.settings(30), "/themis")
        lease = await patient.grant_lease(600)
        await patient.close()
        for _ in range(ROUNDS):
            store = EtcdStore(etcd.settings(0.5), "/themis")
            renewals = [asyncio.create_task(renew(store, lease)) for _ in range(8)]
            await asyncio.sleep(0.3)
            member.signal(signal.SIGTERM)
            for renewal in renewals:
                with pytest.raises(ThemisServerError) as raised:
                    await asyncio.wait_for(renewal, 30)
                assert raised.value.code == ErrorCode.METADATA_UNAVAILABLE
            await store.close()
            member.kill()
            member.start()
