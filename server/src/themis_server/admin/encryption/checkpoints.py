"""Keeps the keyrings of rollback checkpoints equal to the node's, so that no replaced key survives in them."""

from __future__ import annotations

from typing import Final

from themis_server.admin.encryption.inventory import take_inventory
from themis_server.security.keyring import KEYRING, Keyring
from themis_server.security.master_keys import EncryptionKeyError
from themis_server.security.private_files import write_private

CHECKPOINTS: Final = "before[-.]*"
"""Matches their names in a data directory."""


def update_checkpoints(keyring: Keyring) -> None:
    """Copy the keyring into each checkpoint. Blocks; raises `EncryptionKeyError` or `OSError`."""
    content = keyring.path.read_bytes()
    for copy in sorted(keyring.path.parent.glob(f"{CHECKPOINTS}/{KEYRING}")):
        if copy.read_bytes() == content:
            continue
        others = take_inventory(copy.parent, keyring.keys).plaintext
        if foreign := [file.path for file in others if file.path.startswith(("raft/", "data/"))]:
            raise EncryptionKeyError(
                f"this node's keys do not decrypt {copy.parent / foreign[0]}, so the keyring beside it cannot be "
                f"replaced; move {copy.parent.name} out of the data directory"
            )
        write_private(copy, content)
