"""Detects the character encoding of a file and decodes it.

A file that is valid UTF-8 throughout is UTF-8. Otherwise it is Windows-1252 if every non-ASCII word decodes to a
plausible Western European word. In all other cases the user must choose the encoding.
"""

from __future__ import annotations

import codecs
import io
import re
from collections.abc import Iterable, Iterator
from typing import Final, NamedTuple
from unicodedata import normalize

from themis_cli.files.errors import Ambiguity, AmbiguityResolver, AmbiguousInputError, Choice, FileError
from themis_cli.files.source import InputFile

__all__ = ["Encoding", "detect_encoding", "read_lines", "read_text_chunks"]

_CHUNK_BYTES: Final = 1 << 20
_HEAD_BYTES: Final = 4096
_WORDS_SHOWN: Final = 3
_BOMS: Final = (
    (codecs.BOM_UTF8, "utf-8-sig", "UTF-8"),
    (codecs.BOM_UTF32_LE, "utf-32", "UTF-32"),
    (codecs.BOM_UTF16_LE, "utf-16", "UTF-16"),
    (codecs.BOM_UTF16_BE, "utf-16", "UTF-16"),
)
_WINDOWS: Final = "cp1252"
_CANDIDATES: Final = (
    ("cp1250", "Central Europe, Windows"),
    ("cp1251", "Cyrillic, Windows"),
    ("cp1253", "Greek, Windows"),
    ("cp1254", "Turkish, Windows"),
    ("mac_roman", "old Macs"),
    ("cp850", "DOS"),
    ("shift_jis", "Japanese"),
    ("gb18030", "Chinese"),
    ("big5", "Chinese, Taiwan"),
    ("euc_kr", "Korean"),
    (_WINDOWS, "Western Europe, Windows"),
)

_FOREIGN_WORD: Final = re.compile(rb"[A-Za-z\x80-\xff]*[\x80-\xff][A-Za-z\x80-\xff]*")
_GERMAN: Final = re.compile(r"[A-Za-zÄÖÜäöüß]+")
_SIGNS_BY_WORDS: Final = re.compile(
    # Symbols that occur next to words, not inside them: quotes, dashes, currencies, units.
    r"[\u00a0€„“”‚‘’«»‹›–—…•·°§©®™£¥¡¿ªº]*([A-Za-zÀ-ÖØ-öø-üßŒœŠšŽž]*[°²³µ]?)[\u00a0€“”‘’«»‹›–—…•·°§©®™£ªº]*"
)
_IMPLAUSIBLE: Final = re.compile(
    "[ÐÝÞðýþ]"  # Icelandic; and much more often Turkish, Czech or Cyrillic in another encoding
    "|[a-zß-öø-ÿœšž][À-ÖØ-ÞŒŠŽ]"  # a capital inside a word
    "|[À-ÖØ-öø-ÿŒœŠšŽž]{3}"
    "|[šž](?=[a-zß-ÿ])"
    # Central European letters misdecoded into positions unknown to Western languages: Kateøina, Gdañsk, Èapek.
    "|[øØ][aiouyáéíóú]|[aeiouyáéíóú]ø|[èÈ][aeiouyáéíóú]|[ìù][a-z]|ñ(?![aeiouáéíóú])|õ(?!e)|[iyu]æ|aá|áe"
)
_ALPHABETS: Final = tuple(
    frozenset(letters)
    for letters in (
        "äöüßéè",
        "àâæçéèêëîïôœùûü",
        "áéíóúüñ",
        "àçèéíïòóúü",
        "áâãàçéêíóôõú",
        "àèéìîòóù",
        "åäöæøéü",
        "éëïöüèêó",
        "šžéáí",
    )
)
_APOSTROPHE: Final = re.compile(r"(?<=[A-Za-zÀ-ÿ])[’´\u00a0–—-](?=[A-ZÀ-Þa-zß-ÿ])")


class Encoding(NamedTuple):
    """An encoding: its Python codec, its display name, and the words from which it was detected."""

    codec: str
    name: str
    words: tuple[str, ...] = ()


def detect_encoding(source: InputFile, requested: str | None, resolve: AmbiguityResolver) -> Encoding:
    """Detect or validate a file's encoding. Raises FileError if it is invalid, AmbiguousInputError if unclear."""
    if requested is not None:
        return _validate_encoding(source, requested)
    with source.open() as stream:
        head = stream.read(_HEAD_BYTES)
    for bom, codec, name in _BOMS:
        if head.startswith(bom):
            return Encoding(codec, name)
    zeros = (head[::2].count(0), head[1::2].count(0))
    if max(zeros) > len(head) // 5:
        return Encoding("utf-16-be" if zeros[0] > zeros[1] else "utf-16-le", "UTF-16")
    at = _first_invalid_byte(source, "utf-8")
    return Encoding("utf-8", "UTF-8") if at is None else _detect_legacy_encoding(source, at, resolve)


def read_lines(source: InputFile, encoding: Encoding) -> Iterator[str]:
    """Yield the lines, with line endings, normalized to NFC."""
    with io.TextIOWrapper(source.open(), encoding=encoding.codec, newline="") as text:
        yield from (line if line.isascii() else normalize("NFC", line) for line in text)


def read_text_chunks(source: InputFile, encoding: Encoding) -> Iterator[str]:
    """Yield the text unchanged, in chunks of about a million characters."""
    with io.TextIOWrapper(source.open(), encoding=encoding.codec, newline="") as text:
        while piece := text.read(_CHUNK_BYTES):
            yield piece


def _validate_encoding(source: InputFile, requested: str) -> Encoding:
    try:
        codec = codecs.lookup(requested)
    except LookupError:
        raise FileError(
            f"unknown encoding {requested}: use a Python codec such as utf-8, cp1252 or shift_jis"
        ) from None
    name = "utf-8-sig" if codec.name == "utf-8" else codec.name
    at = _first_invalid_byte(source, name)
    if at is not None:
        raise FileError(f"{source.name} is not {requested}: byte {at:,} is invalid in that encoding")
    return Encoding(name, requested)


def _first_invalid_byte(source: InputFile, codec: str) -> int | None:
    """Return the 1-based offset of the first byte that the codec cannot decode."""
    decoder = codecs.getincrementaldecoder(codec)()
    before = 0
    with source.open() as stream:
        while True:
            chunk = stream.read(_CHUNK_BYTES)
            buffered = len(decoder.getstate()[0])
            try:
                decoder.decode(chunk, final=not chunk)
            except UnicodeDecodeError as error:
                return before - buffered + error.start + 1
            if not chunk:
                return None
            before += len(chunk)


def _detect_legacy_encoding(source: InputFile, at: int, resolve: AmbiguityResolver) -> Encoding:
    found: dict[bytes, None] = {}
    with source.open() as stream:
        for line in stream:
            found.update(dict.fromkeys(_FOREIGN_WORD.findall(line)))
    words = list(found)
    odd = next((word for word in words if not _is_western(word)), None)
    if odd is None:
        return Encoding(_WINDOWS, "Windows-1252", tuple(word.decode(_WINDOWS) for word in words[:_WORDS_SHOWN]))
    choices = [
        Choice(f"{about}: {text}", "encoding", codec)
        for codec, about in _CANDIDATES
        if (text := _decode_word(odd, codec))
    ]
    message = f"{source.name} is not UTF-8 (byte {at:,}) and its encoding is ambiguous. Which of these is a word?"
    return _validate_encoding(source, resolve(AmbiguousInputError(Ambiguity(message, choices))).value)


def _decode_word(data: bytes, codec: str) -> str:
    """Decode bytes as a word; empty unless they all decode to letters."""
    try:
        text = data.decode(codec)
    except UnicodeDecodeError:
        return ""
    return text if text.isalpha() else ""


def _is_western(data: bytes) -> bool:
    """Whether the bytes decode in Windows-1252 to a plausible Western European word or adjacent symbols."""
    try:
        text = data.decode(_WINDOWS)
    except UnicodeDecodeError:
        return False
    return all(_is_word(part) for part in _APOSTROPHE.split(text))


def _is_word(text: str) -> bool:
    if _GERMAN.fullmatch(text):
        return True
    beside = _SIGNS_BY_WORDS.fullmatch(text)
    if beside is None or _IMPLAUSIBLE.search(beside[1]):
        return False
    accented: Iterable[str] = (letter for letter in beside[1].lower() if not letter.isascii() and letter not in "°²³µ")
    return _fits_one_alphabet(frozenset(accented))


def _fits_one_alphabet(letters: frozenset[str]) -> bool:
    return any(letters <= alphabet for alphabet in _ALPHABETS)
