"""Rewrites commands so that their changes get no records in the history, for a disk that has no room for those."""

from __future__ import annotations

from msgspec.structs import replace

from themis_server.statemachine.commands.command import (
    Commit,
    Mutate,
    Prepare,
    Resolve,
    decode_entry,
    encode_command,
    encode_entry,
)
from themis_server.statemachine.commands.history import WriteLabel

WriteCommand = Mutate | Prepare | Commit | Resolve
"""The commands that replace documents."""


def without_history(command: WriteCommand) -> WriteCommand:
    """Return a command whose changes are only counted."""
    if isinstance(command, Resolve):
        return replace(command, keeps_history=False)
    if isinstance(command, Mutate):
        return replace(command, label=_without_records(command.label))
    return replace(command, write_set=replace(command.write_set, label=_without_records(command.write_set.label)))


def _without_records(label: WriteLabel | None) -> WriteLabel | None:
    return None if label is None else label.without_records()


def entry_without_history(payload: bytes) -> bytes:
    """Return a log entry with `without_history` for each of its writes; raises `UnreadableEntry`."""
    entry = decode_entry(payload)
    commands = [without_history(one) if isinstance(one, WriteCommand) else one for one in entry.commands]
    return encode_entry(entry.proposed, list(map(encode_command, commands)), entry.elapsed_ms)
