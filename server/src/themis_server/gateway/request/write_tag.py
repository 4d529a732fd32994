"""The id under which the history records all that a statement, transaction or request writes."""

from __future__ import annotations

from hashlib import blake2b
from os import urandom

import msgspec

from themis_server.statemachine.commands.history import WRITE_ID_BYTES


class WriteTag(msgspec.Struct, gc=False):
    """One write, while this node sends its commands."""

    id: bytes
    user: str = ""
    began_ms: int = 0
    """When it labeled its first command; 0 until then."""
    documents: int = 0
    """At least how many documents it has sent."""
    statement: str = ""
    """What it is, for `history list`. It must hold no values, which may be personal data."""
    query: str = ""
    """Its AQL, from which the first label derives `statement`, so that a read pays nothing for it."""
    is_single: bool = False
    """Whether it is a request for one document. If that takes one command, the shard replaces the id."""
    is_unrecorded: bool = False
    """Whether a shard has given up its history, because a disk is short."""

    def header(self) -> str:
        """Return the lines of a response that have the id, and tell if there is nothing to undo."""
        line = f"Themis-Write-Id: {self.id.hex()}\r\n"
        return f"{line}Themis-Undoable: false\r\n" if self.is_unrecorded else line

    @staticmethod
    def new(user: str = "", statement: str = "") -> WriteTag:
        """Return a tag with a random id."""
        return WriteTag(urandom(WRITE_ID_BYTES), user, statement=statement)

    @staticmethod
    def of(user: str, idempotency_key: str | None, target: str, *, is_single: bool = False) -> WriteTag:
        """Return the tag of a request, which its retries get too. A caller may use one key for several targets."""
        if idempotency_key is None:
            return WriteTag(urandom(WRITE_ID_BYTES), user, is_single=is_single)
        source = f"{idempotency_key}\n{target}".encode(errors="surrogatepass")
        return WriteTag(blake2b(source, digest_size=WRITE_ID_BYTES).digest(), user, is_single=is_single)
