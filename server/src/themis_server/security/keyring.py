"""The keyring: a node's data keys in one file, wrapped with AES-256-GCM and replaced atomically.

The keys are wrapped once under the master key, and optionally again for a recovery key. The node knows only the
recovery key's X25519 public key, so the recovery key itself can stay offline while data keys are added.
"""

from __future__ import annotations

import secrets
from collections.abc import Callable
from pathlib import Path
from typing import Final, Literal, Self

import msgspec
from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from themis_server.security.data_keys import KEY_BYTES, DataKeys
from themis_server.security.master_keys import EncryptionKeyError
from themis_server.security.private_files import write_private

__all__ = ["KEYRING", "Keyring", "WrongKeyError", "public_key_of"]

KEYRING: Final = "keyring.json"
"""The file's name in a data directory."""
_NONCE_BYTES: Final = 12


class WrongKeyError(EncryptionKeyError):
    """None of the given keys unlocks a keyring."""

    def __init__(self, path: Path, *, has_recovery_key: bool) -> None:
        super().__init__(
            f"the key does not unlock {path}: it is the wrong key, or the file is damaged. Use this node's master "
            f"key{', or its recovery key' if has_recovery_key else ''}. During a rotation, give the old key and then "
            "the new one, each on a line"
        )
        self.has_recovery_key = has_recovery_key


class _DataKey(msgspec.Struct, frozen=True):
    number: int
    key: bytes
    created_ms: int


class _Content(msgspec.Struct, frozen=True):
    data_keys: tuple[_DataKey, ...]
    master_key_since_ms: int
    recovery_public_key: bytes | None


class _Wrapped(msgspec.Struct, frozen=True):
    salt: bytes
    """Random for the master key; an ephemeral X25519 public key for the recovery key."""
    nonce: bytes
    ciphertext: bytes


class _File(msgspec.Struct, frozen=True):
    format: Literal[1]
    master: _Wrapped
    recovery: _Wrapped | None


class Keyring:
    """An unlocked keyring. A change is durable before it takes effect; failures raise `EncryptionKeyError`.

    Changes block on the disk, and must not run concurrently.
    """

    def __init__(self, path: Path, content: _Content, master_key: bytes | None) -> None:
        self.path = path
        self._content = content
        self._master_key = master_key
        self.keys = DataKeys({entry.number: entry.key for entry in content.data_keys})

    @classmethod
    def create(cls, path: Path, master_key: bytes, recovery_public_key: bytes | None, now_ms: int) -> Self:
        """Write a keyring with one new data key, replacing any file at `path`."""
        content = _Content((_DataKey(1, secrets.token_bytes(KEY_BYTES), now_ms),), now_ms, recovery_public_key)
        keyring = cls(path, content, master_key)
        keyring._save(content, master_key)
        return keyring

    @classmethod
    def unlock(cls, path: Path, *keys: bytes) -> Self:
        """Read a keyring with whichever of `keys` is its master key, or else its recovery key."""
        try:
            file = msgspec.json.decode(path.read_bytes(), type=_File)
            for key in keys:
                if (content := _unwrap(file.master, key)) is not None:
                    return cls(path, content, key)
            for key in keys:
                if file.recovery is not None and (content := _recover(file.recovery, key)) is not None:
                    return cls(path, content, None)
        except (OSError, ValueError, msgspec.MsgspecError) as error:
            raise EncryptionKeyError(
                f"the keyring {path} cannot be read ({error}); restore it, or replace this node's data directory"
            ) from error
        raise WrongKeyError(path, has_recovery_key=file.recovery is not None)

    @property
    def is_recovering(self) -> bool:
        """Whether the recovery key unlocked it. It then accepts no change but a new master key."""
        return self._master_key is None

    @property
    def recovery_public_key(self) -> bytes | None:
        """The public key of the recovery key, if there is one."""
        return self._content.recovery_public_key

    @property
    def created_ms(self) -> dict[int, int]:
        """When each data key was created, by number, in Unix time."""
        return {entry.number: entry.created_ms for entry in self._content.data_keys}

    @property
    def master_key_since_ms(self) -> int:
        """When the master key was set, in Unix time."""
        return self._content.master_key_since_ms

    @property
    def is_rotating(self) -> bool:
        """Whether it has other data keys than the newest."""
        return len(self._content.data_keys) > 1

    def master_key_fingerprint(self, fingerprint: Callable[[bytes], str]) -> str:
        """Apply a one-way function to the master key; "" while recovering."""
        return "" if self._master_key is None else fingerprint(self._master_key)

    def is_master_key(self, key: bytes) -> bool:
        """Whether `key` wraps the data keys now."""
        return self._master_key is not None and secrets.compare_digest(key, self._master_key)

    def add_data_key(self, now_ms: int) -> int:
        """Add a data key for all files created from now on, and return its number."""
        added = _DataKey(self.keys.newest + 1, secrets.token_bytes(KEY_BYTES), now_ms)
        self._change(self._master_key, data_keys=(*self._content.data_keys, added))
        self.keys.add(added.number, added.key)
        return added.number

    def retire_old_data_keys(self) -> None:
        """Destroy all data keys but the newest. A file that still uses one is lost."""
        self._change(self._master_key, data_keys=self._content.data_keys[-1:])
        self.keys.forget_old()

    def set_master_key(self, master_key: bytes, now_ms: int) -> None:
        """Wrap the data keys under another master key."""
        self._change(master_key, master_key_since_ms=now_ms)

    def set_recovery_public_key(self, public_key: bytes) -> None:
        """Wrap the data keys for another recovery key."""
        self._change(self._master_key, recovery_public_key=public_key)

    def _change(self, master_key: bytes | None, **changes: object) -> None:
        if master_key is None:
            raise EncryptionKeyError(f"{self.path} was unlocked with the recovery key; give it a new master key first")
        self._save(msgspec.structs.replace(self._content, **changes), master_key)

    def _save(self, content: _Content, master_key: bytes) -> None:
        recovery = None
        if content.recovery_public_key == public_key_of(master_key):
            raise EncryptionKeyError("the recovery key is the master key; create another with `themis-server keys new`")
        if content.recovery_public_key is not None:
            ephemeral = X25519PrivateKey.generate()
            try:
                shared = ephemeral.exchange(X25519PublicKey.from_public_bytes(content.recovery_public_key))
            except ValueError as error:
                raise EncryptionKeyError("the recovery public key is not one that `keys new` has printed") from error
            recovery = _wrap(content, shared + content.recovery_public_key, ephemeral.public_key().public_bytes_raw())
        file = _File(1, _wrap(content, master_key, secrets.token_bytes(KEY_BYTES)), recovery)
        try:
            write_private(self.path, msgspec.json.format(msgspec.json.encode(file)) + b"\n")
        except OSError as error:
            raise EncryptionKeyError(f"cannot write the keyring {self.path}: {error.strerror}") from error
        self._content, self._master_key = content, master_key


def public_key_of(recovery_key: bytes) -> bytes:
    """Return what a node needs to know of a recovery key; it is not secret."""
    return X25519PrivateKey.from_private_bytes(recovery_key).public_key().public_bytes_raw()


def _wrap(content: _Content, secret: bytes, salt: bytes) -> _Wrapped:
    nonce = secrets.token_bytes(_NONCE_BYTES)
    return _Wrapped(salt, nonce, _cipher(secret, salt).encrypt(nonce, msgspec.json.encode(content), None))


def _unwrap(wrapped: _Wrapped, secret: bytes) -> _Content | None:
    try:
        text = _cipher(secret, wrapped.salt).decrypt(wrapped.nonce, wrapped.ciphertext, None)
    except InvalidTag:
        return None
    return msgspec.json.decode(text, type=_Content)


def _recover(wrapped: _Wrapped, key: bytes) -> _Content | None:
    shared = X25519PrivateKey.from_private_bytes(key).exchange(X25519PublicKey.from_public_bytes(wrapped.salt))
    return _unwrap(wrapped, shared + public_key_of(key))


def _cipher(secret: bytes, salt: bytes) -> AESGCM:
    return AESGCM(HKDF(SHA256(), KEY_BYTES, salt, b"themis keyring 1").derive(secret))
