"""Encrypts and authenticates what a restricted caller keeps between requests, so that any node can decrypt it.

    salt:16  AES-256-GCM(length:4  content  padding)

Each text has a key of its own, derived from its salt and the cluster's token key, so no nonce can repeat. The padding
leaves only the order of magnitude of its length.
"""

from __future__ import annotations

import secrets
from hashlib import blake2b
from typing import Final

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.metadata.catalog.access import CHANGED, TOKEN_KEY
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.stores.protocol import Put

_KEY_BYTES: Final = 32
_SALT_BYTES: Final = 16
_LENGTH_BYTES: Final = 4
_PADDED_BYTES_MIN: Final = 256
_NONCE: Final = bytes(12)


class TokenCipher:
    """`purpose` says what a text is and whose; it decrypts only for the same. Event loop only."""

    def __init__(self, catalog_sync: CatalogSync) -> None:
        self._catalog_sync = catalog_sync
        self._records = catalog_sync.catalog.access

    async def encrypt(self, content: bytes, purpose: bytes) -> bytes:
        """Return a ciphertext. The cluster's first one needs the metadata store, and may raise `ThemisServerError`."""
        if not self._records.token_key:
            await self._create_key()
        padded_bytes = max(_PADDED_BYTES_MIN, 1 << (len(content) - 1).bit_length())
        padded = len(content).to_bytes(_LENGTH_BYTES) + content.ljust(padded_bytes, b"\0")
        salt = secrets.token_bytes(_SALT_BYTES)
        return salt + self._cipher(salt).encrypt(_NONCE, padded, purpose)

    async def decrypt(self, encrypted: bytes, purpose: bytes) -> bytes | None:
        """Return the content of a text; None unless this cluster has encrypted it for that purpose."""
        if not self._records.token_key:  # another node may have just created it
            await self._catalog_sync.confirm_access()
        if not self._records.token_key:
            return None
        try:
            padded = self._cipher(encrypted[:_SALT_BYTES]).decrypt(_NONCE, encrypted[_SALT_BYTES:], purpose)
        except InvalidTag:
            return None
        return padded[_LENGTH_BYTES : _LENGTH_BYTES + int.from_bytes(padded[:_LENGTH_BYTES])]

    async def derived_key(self, purpose: bytes) -> bytes:
        """Return a key that all nodes share; raises as `encrypt`."""
        if not self._records.token_key:
            await self._create_key()
        return blake2b(purpose, key=self._records.token_key, digest_size=_KEY_BYTES, person=b"derived").digest()

    def _cipher(self, salt: bytes) -> AESGCM:
        return AESGCM(blake2b(salt, key=self._records.token_key, digest_size=_KEY_BYTES).digest())

    async def _create_key(self) -> None:
        puts = [Put(TOKEN_KEY, b'"%b"' % secrets.token_hex(_KEY_BYTES).encode()), Put(CHANGED, b"{}")]
        try:
            await self._catalog_sync.catalog.commit({TOKEN_KEY: 0}, puts, NO_EXTRAS)
        except ThemisServerError as error:
            if error.code not in (ErrorCode.METADATA_CONFLICT, ErrorCode.OUTCOME_UNKNOWN):
                raise
            await self._catalog_sync.confirm_access()
        if not self._records.token_key:
            raise not_ready("this node does not have the cluster's sealing key yet; retry")
