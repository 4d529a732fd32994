"""Transaction commands from peers: one that no replica could apply is refused before it is proposed."""

import pytest
from msgspec.structs import replace

from server.tests.unit.statemachine.harness import MachineHarness, patch, put
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.shard.command_checks import checked_step
from themis_server.statemachine.commands.command import (
    Commit,
    ExpireTransactions,
    Mutate,
    Outcome,
    Prepare,
    Push,
    Receipt,
    Resolve,
    SetWriteFence,
    StepResult,
    WriteSet,
    encode_command,
)
from themis_server.storage.values import NAME_BYTES_MAX

ID = b"t" * 16
BYTES_MAX = 1 << 20


def write_set(*writes):
    return WriteSet(writes, 100, 100, 0, 0)


PREPARE = Prepare(ID, 1, 2, ID, 1000, write_set(put(1), put(1, collection=2)))
RECEIPT = Receipt(ID, b"request", ID, 1000, 10, (0, Outcome(0, 1)))
COMMIT = Commit(ID, ID, write_set(put(1)), ((2, 7),), RECEIPT)
BAD_WRITES = {
    "an entity twice": (put(1), patch(1, b"{}")),
    "a short uuid": (replace(put(1), uuid=b"1"),),
    "an unknown operation": (replace(put(1), op=9),),
    "a negative collection": (put(1, collection=-1),),
    "a huge collection": (put(1, collection=1 << 32),),
    "a long name": (replace(put(1), name="n" * (NAME_BYTES_MAX + 1)),),
    "no JSON": (patch(1, b"{"),),
}
INVALID = {
    **{f"prepare {name}": replace(PREPARE, write_set=write_set(*writes)) for name, writes in BAD_WRITES.items()},
    **{f"commit {name}": replace(COMMIT, write_set=write_set(*writes)) for name, writes in BAD_WRITES.items()},
    "prepare without an id": replace(PREPARE, transaction=b""),
    "the metadata as home": replace(PREPARE, home=0),
    "a huge home": replace(PREPARE, home=1 << 16),
    "commit with a short id": replace(COMMIT, transaction=b"t"),
    "resolve without an id": Resolve(b""),
    "push with a long id": Push(ID + b"t", True),
    "a short digest": replace(COMMIT, receipt=replace(RECEIPT, digest=b"d")),
    "a short anchor": replace(COMMIT, receipt=replace(RECEIPT, anchor=b"a")),
    "a negative retention": replace(COMMIT, receipt=replace(RECEIPT, retention_ms=-1)),
    "a huge retention": replace(COMMIT, receipt=replace(RECEIPT, retention_ms=1 << 63)),
    "the outcome of no write": replace(COMMIT, receipt=replace(RECEIPT, outcomes=(1,))),
    "a negative outcome": replace(COMMIT, receipt=replace(RECEIPT, outcomes=(-1,))),
    "a negative expiry": ExpireTransactions(-1),
    "a fence for a huge collection": SetWriteFence(1 << 32, 1),
    "a plain write": Mutate((put(1),), 100),
}


@pytest.mark.parametrize(
    "command",
    [
        PREPARE,
        COMMIT,
        Commit(b"", ID, write_set()),
        Commit(b"\xff" * 16, b"", write_set(), (), replace(RECEIPT, retention_ms=1 << 48, records_max=-1, outcomes=())),
        Resolve(ID, (-1, 2**64 - 1)),
        Push(ID, True),
        ExpireTransactions(2**64 - 1),
        SetWriteFence(2**32 - 1, 2**64 - 1),
        SetWriteFence(1, -1),
    ],
)
def test_what_is_accepted_can_be_applied(command):
    assert checked_step(encode_command(command), BYTES_MAX) == command
    (result,) = MachineHarness().entry(command)
    assert isinstance(result, StepResult)


@pytest.mark.parametrize("name", INVALID)
def test_an_invalid_command_is_refused(name):
    with pytest.raises(ThemisServerError, match="another node sent") as raised:
        checked_step(encode_command(INVALID[name]), BYTES_MAX)
    assert raised.value.code == ErrorCode.INTERNAL


def test_a_command_that_is_too_large_or_cut_off_is_refused():
    encoded = encode_command(COMMIT)
    with pytest.raises(ThemisServerError, match=f"limit {len(encoded) - 1}"):
        checked_step(encoded, len(encoded) - 1)
    for length in range(len(encoded)):
        with pytest.raises(ThemisServerError):
            checked_step(encoded[:length], BYTES_MAX)
