"""Encodes the read sets that a client keeps between a transaction's statements and its commit.

A read set has the keys and versions of all scanned documents, including hidden ones, and a commit reveals whether they
have changed. So a caller with custom roles gets its read sets encrypted, and can present no others. Any other caller
may read all that they name, and needs no such protection.
"""

from __future__ import annotations

import asyncio
from base64 import b64decode, urlsafe_b64decode, urlsafe_b64encode
from collections.abc import Callable, Sequence
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.request.token_cipher import TokenCipher
from themis_server.gateway.request.viewer import CallerRights
from themis_server.gateway.transactions.tokens import decode_reads, not_issued
from themis_server.query.commit.reads import StatementReads
from themis_server.security.rights import Principal

_ENCRYPTED: Final = "~"
"""Begins an encrypted text, and no other."""


class ReadTokens:
    """Event loop only."""

    def __init__(self, cipher: TokenCipher, viewer_of: Callable[[Principal], CallerRights | None]) -> None:
        self._cipher = cipher
        self._viewer_of = viewer_of

    async def encrypt(self, text: str, principal: Principal, viewer: CallerRights) -> str:
        """Return a `StatementReads.token` that only this user can present, and only while it sees the same."""
        content = viewer.rights.rights_digest.encode() + b" " + urlsafe_b64decode(text)
        return _ENCRYPTED + urlsafe_b64encode(await self._cipher.encrypt(content, _purpose(principal))).decode()

    async def decode(self, texts: Sequence[str], principal: Principal, pointer: str) -> list[StatementReads]:
        """Parse what a client has sent back; raises invalid_body, or transaction_conflict if its roles have changed."""
        viewer, found, pacer = self._viewer_of(principal), list[StatementReads](), Pacer()
        for at, text in enumerate(texts):
            if text.startswith(_ENCRYPTED):
                rights_digest, _, content = (await self._open(text, principal, f"{pointer}/{at}")).partition(b" ")
                if viewer is None or rights_digest != viewer.rights.rights_digest.encode():
                    raise _roles_changed()
                found.append(decode_reads(urlsafe_b64encode(content).decode(), pointer))
                if pacer.is_due(content):
                    await asyncio.sleep(0)
            else:
                found.append(decode_reads(text, f"{pointer}/{at}"))
                if viewer is not None:
                    raise _roles_changed()
        return found

    async def _open(self, text: str, principal: Principal, pointer: str) -> bytes:
        try:
            encrypted = b64decode(text.removeprefix(_ENCRYPTED), b"-_", validate=True)
        except ValueError:
            raise not_issued(pointer) from None
        if (content := await self._cipher.decrypt(encrypted, _purpose(principal))) is None:
            raise not_issued(pointer)
        return content


def _purpose(principal: Principal) -> bytes:
    return f"reads {principal.user_id} {principal.user}".encode()


def _roles_changed() -> ThemisServerError:
    detail = "the transaction has read under other roles than its caller has now; nothing was written, so run it again"
    return ThemisServerError(ErrorCode.TRANSACTION_CONFLICT, detail)
