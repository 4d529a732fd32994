"""The limits on guessing passwords."""

from __future__ import annotations

import asyncio
import threading

import pytest

from server.tests.unit.inprocess import refused
from themis_server.admin import passwords
from themis_server.admin.passwords import PasswordHasher
from themis_server.clock import ManualClock
from themis_server.errors import ErrorCode

LIMITED = ErrorCode.TOO_MANY_REQUESTS


@pytest.fixture(autouse=True)
def _cheap_hash(monkeypatch: pytest.MonkeyPatch) -> None:
    def verify(password: str, stored: object) -> bool:
        assert threading.current_thread() is not threading.main_thread()
        return password == "right"

    monkeypatch.setattr(passwords, "verify_password", verify)


async def test_wrong_passwords_block_one_address_for_a_while_and_not_the_user() -> None:
    clock = ManualClock()
    hasher = PasswordHasher(clock)
    attempts = [hasher.verify("wrong", None, "ann", f"2001:db8::{number}") for number in range(8)]
    assert (await asyncio.gather(*attempts, return_exceptions=True)).count(False) == 5
    error = await refused(hasher.verify("right", None, "ann", "2001:db8::99"), LIMITED)
    assert await hasher.verify("right", None, "ann", "10.0.0.1")
    assert error.fields["retry_after_s"] == 12
    clock.advance(12)
    assert await hasher.verify("right", None, "ann", "2001:db8::99")


async def test_one_address_cannot_try_many_users() -> None:
    hasher = PasswordHasher(ManualClock())
    for number in range(30):
        assert not await hasher.verify("wrong", None, f"user{number}", "10.0.0.1")
    await refused(hasher.verify("wrong", None, "another", "10.0.0.1"), LIMITED)


async def test_one_address_cannot_fill_the_queue() -> None:
    hasher = PasswordHasher(ManualClock())
    attempts = [hasher.verify("right", None, "ann", address) for address in ["10.0.0.1"] * 100 + ["10.0.0.2"]]
    results = await asyncio.gather(*attempts, return_exceptions=True)
    assert (results.count(True), results[-1]) == (17, True)
