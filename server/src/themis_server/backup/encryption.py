"""Encrypts and authenticates the files of a backup with AES-256-GCM. docs/reference/backup-format.md has the format.

Every attempt to write a backup derives its own data key from the backup key and a random salt. A file's path is its
associated data, so it cannot be moved to another position or backup.
"""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from pathlib import Path
from typing import Final

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from themis_server.backup.errors import BackupError, BackupKeyError
from themis_server.config import Backup
from themis_server.security.data_keys import KEY_BYTES
from themis_server.security.keyring import Keyring
from themis_server.security.master_keys import EncryptionKeyError, read_key_file, run_key_command

MASTER_KEY_REFUSAL: Final = (
    "the backup key is the node's master key, and a rotation discards that, which would lock the backups; give "
    "them their own key from `themis-server keys new FILE`"
)
_KEY_ID_BYTES: Final = 8
_SALT_BYTES: Final = 32
_NONCE_BYTES: Final = 12
_TAG_BYTES: Final = 16
_PREFIX_BYTES: Final = _KEY_ID_BYTES + _SALT_BYTES
_NOT_AUTHENTIC: Final = "is damaged, or was changed or replaced: it fails authentication"


class BackupKey:
    """The operator's key for backups. Its `id` is public, and tells a wrong key from a damaged file."""

    def __init__(self, secret: bytes) -> None:
        self._secret = secret
        self.id = HKDF(SHA256(), _KEY_ID_BYTES, None, b"themisdb backup key id").derive(secret).hex()

    def data_key(self, salt: bytes) -> bytes:
        """Return the key of the backup with this salt."""
        return HKDF(SHA256(), KEY_BYTES, salt, b"themisdb backup data key").derive(self._secret)


def master_key_id(keyring: Keyring | None) -> str:
    """Return the id that a node's master key would have as a backup key; "" if it has none."""
    return "" if keyring is None else keyring.master_key_fingerprint(lambda secret: BackupKey(secret).id)


def configured_keys(settings: Backup) -> list[BackupKey]:
    """Return the key of the scheduled backups, if they have one. Blocks; raises `BackupError`."""
    try:
        if settings.key_file:
            return [BackupKey(read_key_file(Path(settings.key_file)))]
        if settings.key_command:
            timeout_s = settings.key_command_timeout_s
            return [BackupKey(run_key_command(settings.key_command, "backup.key_command", timeout_s))]
    except EncryptionKeyError as error:
        raise BackupError(str(error)) from None
    return []


class BackupCipher:
    """The cipher of one backup, for any thread. Its errors are predicates, such as "is damaged"."""

    def __init__(self, key: BackupKey, salt: bytes | None = None) -> None:
        """Without `salt`, it is the cipher of a new backup."""
        self.key_id = key.id
        self._salt = secrets.token_bytes(_SALT_BYTES) if salt is None else salt
        self._aead = AESGCM(key.data_key(self._salt))

    @classmethod
    def of_manifest(cls, body: bytes, keys: Sequence[BackupKey]) -> BackupCipher:
        """Return the cipher that an encrypted manifest names; raises `BackupKeyError` if `keys` lack its key."""
        if len(body) < _PREFIX_BYTES:
            raise BackupError(_NOT_AUTHENTIC)
        key_id = body[:_KEY_ID_BYTES].hex()
        for key in keys:
            if key.id == key_id:
                return cls(key, body[_KEY_ID_BYTES:_PREFIX_BYTES])
        given = f"not with {' or '.join([key.id for key in keys])}" if keys else "and no key was given"
        raise BackupKeyError(f"is encrypted with the backup key whose id is {key_id}, {given}", key_id)

    def encrypt(self, path: str, data: bytes) -> bytes:
        """Return what to store at a path."""
        nonce = secrets.token_bytes(_NONCE_BYTES)
        return nonce + self._aead.encrypt(nonce, data, path.encode())

    def decrypt(self, path: str, stored: bytes) -> bytes:
        """Return the content of the file at a path; raises `BackupError`."""
        if len(stored) < _NONCE_BYTES + _TAG_BYTES:
            raise BackupError(_NOT_AUTHENTIC)
        try:
            return self._aead.decrypt(stored[:_NONCE_BYTES], stored[_NONCE_BYTES:], path.encode())
        except InvalidTag:
            raise BackupError(_NOT_AUTHENTIC) from None

    def encrypt_manifest(self, path: str, body: bytes) -> bytes:
        """Like `encrypt`, after what `of_manifest` needs."""
        return bytes.fromhex(self.key_id) + self._salt + self.encrypt(path, body)

    def decrypt_manifest(self, path: str, body: bytes) -> bytes:
        """Reverse `encrypt_manifest`; raises `BackupError`."""
        return self.decrypt(path, body[_PREFIX_BYTES:])
