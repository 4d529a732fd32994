"""Parses the URNs of a batch together, which takes a fraction of the time of one by one."""

from __future__ import annotations

from collections.abc import Sequence
from struct import Struct
from typing import Final

from themis_server._generated.urn import NIL_UUID, InvalidUrn, split_urn

_UUID_CHARACTERS: Final = len(NIL_UUID)
_DIGITS_TO_ZERO: Final = str.maketrans("123456789abcdef", "0" * 15)
_UUID: Final = Struct("16s")


class UrnColumns:
    """The parts of URNs as parallel lists. An invalid one keeps its text, and has no prefix and the nil uuid."""

    def __init__(self) -> None:
        self.texts: list[str] = []
        """Normalized."""
        self.prefixes: list[str] = []
        self.uuids: list[bytes] = []
        self.errors: dict[int, InvalidUrn] = {}
        """By position."""

    def extend(self, urns: Sequence[str]) -> None:
        """Parse further URNs."""
        start = len(self.texts)
        self.texts += urns
        prefixes, uuids = [urn[:-_UUID_CHARACTERS] for urn in urns], [urn[-_UUID_CHARACTERS:] for urn in urns]
        if not _are_normalized(prefixes, uuids):
            for at in range(len(urns)):
                prefixes[at], uuids[at] = self._normalize(start + at)
        self.prefixes += prefixes
        self.uuids += [uuid for (uuid,) in _UUID.iter_unpack(bytes.fromhex("".join(uuids).replace("-", " ")))]

    def _normalize(self, position: int) -> tuple[str, str]:
        try:
            prefix, uuid = split_urn(self.texts[position])
        except InvalidUrn as error:
            self.errors[position] = error
            return "", NIL_UUID
        self.texts[position] = prefix + uuid
        return prefix, uuid


def _are_normalized(prefixes: list[str], uuids: list[str]) -> bool:
    # None of the uuids is too long, so none can make up for a short one.
    if "".join(uuids).translate(_DIGITS_TO_ZERO) != NIL_UUID * len(uuids) or NIL_UUID in uuids:
        return False
    try:
        return all([split_urn(prefix + uuids[0])[0] == prefix for prefix in set(prefixes)])
    except InvalidUrn:
        return False
