"""Idempotency keys age by elapsed time: a clock's jump neither repeats a write nor keeps a key."""

import pytest

from server.tests.unit.gateway.references import Shop
from server.tests.unit.inprocess import RETENTION_MS, SHARDS, InProcess
from server.tests.unit.moving import moving
from server.tests.unit.statemachine.harness import NOW_MS, MachineHarness, put
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import ActivateRules

_YEAR_MS = 365 * 86_400_000
_RETENTION_S = RETENTION_MS / 1000


async def _write(node):
    """Send one batch for all shards, always under the same key; return the versions afterwards."""
    assert not await Shop(node).batch({f"users/u{n}": {} for n in range(20)}, "key")
    page = await node.scanner.page(node.handle(await Shop(node).collection("users")), None, 100)
    return dict(page.entities)


@pytest.mark.parametrize("jump_ms", [_YEAR_MS, -_YEAR_MS])
async def test_a_key_lasts_for_its_retention_through_jumps_and_a_restart(jump_ms):
    async with InProcess() as node:
        node.clock.set_unix_ms(node.clock.unix_ms() - jump_ms // 2)
        first = await _write(node)
        for _ in range(2):
            node.clock.set_unix_ms(node.clock.unix_ms() + jump_ms)
            node.clock.advance(0.45 * _RETENTION_S)
            assert await _write(node) == first
            await node.crash()

        node.clock.advance(0.11 * _RETENTION_S)
        assert not (await _write(node)).items() & first.items()


@pytest.mark.parametrize("is_target_ahead", [False, True])
async def test_a_key_keeps_its_remaining_time_in_a_shard_with_another_clock(is_target_ahead):
    async with InProcess() as node, moving(node) as moves:
        node.driver.groups[2 if is_target_ahead else 1].machine.state.clock_ms += _YEAR_MS
        first = await _write(node)
        node.clock.advance(0.5 * _RETENTION_S)
        await moves.move(1, 2)
        assert len(node.topology.current.owners) == SHARDS - 1

        node.clock.advance(0.49 * _RETENTION_S)
        assert await _write(node) == first
        node.clock.advance(0.02 * _RETENTION_S)
        assert not (await _write(node)).items() & first.items()


def test_a_record_from_before_the_upgrade_keeps_its_expiry():
    shard = MachineHarness(by_rules=rules.ELAPSED_TIME - 1)
    key = {"digest": b"k" * 16, "fingerprint": b"f", "expires_ms": NOW_MS + 1000}
    shard.mutate(put(1), **key)
    shard.now_ms += 500
    shard.entry(ActivateRules(rules.ELAPSED_TIME))

    shard.clock_error_ms = _YEAR_MS
    shard.now_ms += 499
    assert shard.mutate(put(1), **key).replayed
    shard.now_ms += 1
    assert not shard.mutate(put(1), **key).replayed
