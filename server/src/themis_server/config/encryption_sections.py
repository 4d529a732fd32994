"""The settings of encryption at rest."""

from __future__ import annotations

import re
import shlex
from pathlib import Path
from typing import Annotated

from msgspec import Meta, Struct

from themis_server.config.cluster_sections import PATH
from themis_server.config.files import check_readable


class Encryption(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """Encryption at rest; it needs the extra `themis-server[encryption]`."""

    key_file: Annotated[
        str,
        Meta(
            extra=PATH,
            description="File with the master key, from `themis-server keys new`, outside the data directory. With a "
            "key, a new node is encrypted; `themis-server encrypt` converts an existing one.",
        ),
    ] = ""
    key_command: Annotated[
        str,
        Meta(
            description="Instead of key_file: a command that prints the master key, 32 bytes in base64 or hex. It is "
            "split like a shell's command line, and run without a shell.",
        ),
    ] = ""
    key_command_timeout_s: Annotated[
        float, Meta(ge=0.1, le=3600, description="The node does not start if key_command takes longer.")
    ] = 30.0
    recovery_public_key: Annotated[
        str,
        Meta(
            description="The public key that `themis-server keys new` printed for a second key, which then also "
            "unlocks the node. If empty, the node keeps the recovery key that it has."
        ),
    ] = ""
    memory_bytes_max: Annotated[
        int,
        Meta(
            ge=0,
            le=1 << 44,
            description="Memory for the column, vector and full-text files in use, which are decrypted whole. Merging "
            "an index needs twice its size. Beyond it files are evicted; if that is not enough, queries scan and "
            "builds fail. 0: half of the memory of the machine or container.",
        ),
    ] = 0

    @property
    def enabled(self) -> bool:
        """Whether a master key is configured."""
        return bool(self.key_file or self.key_command)


def check_encryption(settings: Encryption, data_path: Path) -> list[str]:
    """Return one line for each problem."""
    problems = check_readable("encryption", {"key_file": settings.key_file})
    if settings.key_file and Path(settings.key_file).resolve().is_relative_to(data_path.resolve()):
        problems.append(
            f"encryption.key_file: {settings.key_file} is inside the data directory, so every copy of the data would "
            "include its key; move it"
        )
    if settings.key_file and settings.key_command:
        problems.append("encryption.key_command: is set together with encryption.key_file; set only one")
    if settings.key_command and not _is_command(settings.key_command):
        problems.append("encryption.key_command: is not a command line; check its quotes")
    if settings.recovery_public_key and not re.fullmatch("[0-9a-f]{64}", settings.recovery_public_key):
        problems.append("encryption.recovery_public_key: is not the 64 hex digits that `themis-server keys new` prints")
    if settings.recovery_public_key and not settings.enabled:
        problems.append("encryption.recovery_public_key: needs encryption.key_file or encryption.key_command")
    return problems


def _is_command(text: str) -> bool:
    try:
        return bool(shlex.split(text))
    except ValueError:
        return False
