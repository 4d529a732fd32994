"""Splits a joined word into the parts by which a search box finds it, like Lucene's `WordDelimiterGraphFilter`.

Punctuation separates pieces, and a change of case or between letters and digits separates the atoms of a piece. Each
atom takes one position, and a longer part spans those of its atoms:

    word        io.FileNotFound
    position    0    1     2    3
    atoms            File  Not  Found
    pieces      io   FileNotFound
    names            .FileNotFound
    whole       ioFileNotFound
"""

from __future__ import annotations

from functools import lru_cache
from typing import Final, NamedTuple

import regex

LENGTH_BITS: Final = 5
"""A stored position has the length of its part, less one, in so many low bits."""
PAUSES: Final = ",;:!?\u3001\u3002"
"""Chinese has no spaces, so only these tell that two characters are not neighbors. Each takes a position."""
_SYMBOLS: Final = "-.#@$+" + PAUSES
_ATOMS_MAX: Final = 1 << LENGTH_BITS
_CHARACTERS_MAX: Final = 256
_NUMBERS_MAX: Final = 3
"""A piece with more numbers is a hash, whose atoms mean nothing."""

_PIECES: Final = regex.compile(r"(?:[^\p{Pc}.:]|(?<=\d)\.(?=\d))+")
_ATOM_BOUNDARIES: Final = regex.compile(
    r"(?<=\p{Ll})(?=\p{Lu})|(?<=\p{Lu})(?=\p{Lu}\p{Ll})(?!\p{Lu}s(?!\p{Ll}))|(?<=\p{L})(?=\d)|(?<=\d)(?=\p{L})"
    r"|\.(?=\d+\.)|(?<=\.\d+)\.",
    regex.V1,
)
"""HTTPServer has two atoms, and URLs one; 2024.03.15 has three, and 3.14 one."""
_NUMBERS: Final = regex.compile(r"\d[\d.,]*")


class Piece(NamedTuple):
    """A run of letters and digits in a word."""

    text: str
    start: int
    atoms: tuple[str, ...]
    before: str = ""
    after: str = ""
    """The symbols that make it a name, such as .NET or C++."""

    @property
    def names(self) -> list[str]:
        """Its spellings with a symbol."""
        return [name for name in (self.before + self.text, self.text + self.after) if name != self.text]


class Part(NamedTuple):
    """A spelling under which a word is indexed, its positions, and its characters in the word."""

    text: str
    position: int
    length: int
    start: int
    end: int


def bare(word: str) -> str:
    """Return a word without the symbols around it."""
    return word.strip(_SYMBOLS)


def is_plain(word: str) -> bool:
    """Whether a word is certainly its own only part."""
    return word.isdigit() or (word.isalpha() and word[1:] == word[1:].lower())


def pieces_of(word: str) -> list[Piece]:
    """Return the pieces of a word; at least one."""
    if is_plain(word):
        return [Piece(word, 0, (word,))]
    text = bare(word)
    start = word.index(text)
    end = start + len(text)
    found = _PIECES.finditer(word, start, end) if len(text) <= _CHARACTERS_MAX else ()
    pieces = [Piece(one[0], one.start(), _atoms(one[0]), "." * (word[: one.start()][-1:] == ".")) for one in found]
    if not 0 < sum([len(piece.atoms) for piece in pieces]) <= _ATOMS_MAX:
        pieces = [Piece(text, start, (text,))]
    pieces[0] = pieces[0]._replace(before=word[:start])
    pieces[-1] = pieces[-1]._replace(after=word[end:].rstrip(PAUSES))
    return pieces


def _atoms(piece: str) -> tuple[str, ...]:
    return (piece,) if len(_NUMBERS.findall(piece)) > _NUMBERS_MAX else tuple(_ATOM_BOUNDARIES.split(piece))


def parts_of(word: str) -> tuple[tuple[Part, ...], int]:
    """Return the parts of a word, and how many positions it takes."""
    if is_plain(word):
        return (Part(word, 0, 1, 0, len(word)),), 1
    return _cached_parts(word) if len(word) <= _CHARACTERS_MAX else _parts(word)


def _parts(word: str) -> tuple[tuple[Part, ...], int]:
    pieces, position = pieces_of(word), 0
    parts: list[Part] = []
    for text, start, atoms, before, after in pieces:
        end = start + len(text)
        parts.append(Part(text, position, len(atoms), start, end))
        if before:
            parts.append(Part(before + text, position, len(atoms), start - len(before), end))
        if after:
            parts.append(Part(text + after, position, len(atoms), start, end + len(after)))
        for at, atom in enumerate(atoms if len(atoms) > 1 else (), position):
            parts.append(Part(atom, at, 1, first := word.index(atom, start), start := first + len(atom)))
        position += len(atoms)
    if len(pieces) > 1:
        parts.append(Part("".join([piece.text for piece in pieces]), 0, position, pieces[0].start, end))
    return tuple(parts), position + (word[-1] in PAUSES)


_cached_parts: Final = lru_cache(4096)(_parts)
