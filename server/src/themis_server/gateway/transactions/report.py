"""What a transaction has done with each of its items."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from operator import attrgetter
from typing import Final

import msgspec

from themis_server.errors import ThemisServerError
from themis_server.gateway.documents.write_guard import guard_of
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.writes.path import Applied
from themis_server.shard.protocol.wire import Failure
from themis_server.statemachine.commands.command import SUCCEEDED, Outcome, Write

_status: Final = attrgetter("status")


class Report(msgspec.Struct, frozen=True):
    """If an item failed and they are not independent, the outcome of the others is `ABORTED`."""

    outcomes: Sequence[Outcome] = ()
    replayed: bool = False
    value: bytes = b""
    items: Sequence[Item] = ()
    """Empty for a replay under an `Identity`, whose outcomes are those of the items that were committed."""
    errors: Mapping[int, Failure] = {}
    buffered: Mapping[bytes, Write] = {}
    """The writes with their defaults and hidden fields, by entity key."""
    cascaded: int = 0
    """How many other documents foreign keys have deleted or changed; 0 for a replay."""

    @property
    def is_success(self) -> bool:
        """Whether every item was written or checked, so that `outcomes` tell everything."""
        return SUCCEEDED.issuperset(map(_status, self.outcomes))

    @property
    def results(self) -> list[Applied | ThemisServerError]:
        """The details of each item. They are built on every call."""
        return [self._result(at, item) for at, item in enumerate(self.items)]

    def _result(self, at: int, item: Item) -> Applied | ThemisServerError:
        if at in self.errors:
            error = self.errors[at].error()
            error.replayed = self.replayed
            return error
        write, buffered = item.write, self.buffered.get(item.entity_key)
        if buffered is not None and buffered.op == write.op:
            write = msgspec.structs.replace(buffered, expect=write.expect)
            if item.handle.restriction is not None and write.document:
                shown = guard_of(item.handle.restriction).shown(item.write.document, write.document)
                write = msgspec.structs.replace(write, document=shown)
        return Applied(self.outcomes[at], write, item.handle.collection, self.replayed)
