"""From bytes to text: which encoding a file has, and its text.

A file that is UTF-8 from beginning to end is UTF-8. Others are what Windows writes in Western Europe, if that makes
words of all their bytes; if not, somebody has to say what they are.
"""

from __future__ import annotations

import codecs
import io
import re
from collections.abc import Iterable, Iterator
from typing import Final, NamedTuple
from unicodedata import normalize

from themis.files.opening import Input
from themis.files.trouble import Ask, Choice, Question, Unclear, Unreadable

__all__ = ["Encoding", "encoding_of", "lines", "pieces"]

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
_OTHERS: Final = (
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
    # What stands beside words, not in them: quotes, dashes, currencies, units.
    r"[\u00a0€„“”‚‘’«»‹›–—…•·°§©®™£¥¡¿ªº]*([A-Za-zÀ-ÖØ-öø-üßŒœŠšŽž]*[°²³µ]?)[\u00a0€“”‘’«»‹›–—…•·°§©®™£ªº]*"
)
_ODD: Final = re.compile(
    "[ÐÝÞðýþ]"  # Icelandic; and much more often Turkish, Czech or Cyrillic in another encoding
    "|[a-zß-öø-ÿœšž][À-ÖØ-ÞŒŠŽ]"  # a capital inside a word
    "|[À-ÖØ-öø-ÿŒœŠšŽž]{3}"
    "|[šž](?=[a-zß-ÿ])"
    # Letters that are others in Central Europe, where Western languages do not have them: Kateøina, Gdañsk, Èapek.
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
    """An encoding as Python calls it, as people do, and words that it was recognised by."""

    codec: str
    name: str
    words: tuple[str, ...] = ()


def encoding_of(source: Input, wished: str | None, ask: Ask) -> Encoding:
    """The encoding of a text file; raises Unreadable if it is none, and Unclear if it may have several."""
    if wished is not None:
        return _checked(source, wished)
    with source.open() as stream:
        head = stream.read(_HEAD_BYTES)
    for bom, codec, name in _BOMS:
        if head.startswith(bom):
            return Encoding(codec, name)
    zeros = (head[::2].count(0), head[1::2].count(0))
    if max(zeros) > len(head) // 5:
        return Encoding("utf-16-be" if zeros[0] > zeros[1] else "utf-16-le", "UTF-16")
    at = _first_fault(source, "utf-8")
    return Encoding("utf-8", "UTF-8") if at is None else _windows(source, at, ask)


def lines(source: Input, encoding: Encoding) -> Iterator[str]:
    """The lines of a text with their ends, in Unicode's form C."""
    with io.TextIOWrapper(source.open(), encoding=encoding.codec, newline="") as text:
        yield from (line if line.isascii() else normalize("NFC", line) for line in text)


def pieces(source: Input, encoding: Encoding) -> Iterator[str]:
    """A text as it is, in pieces of about a million characters."""
    with io.TextIOWrapper(source.open(), encoding=encoding.codec, newline="") as text:
        while piece := text.read(_CHUNK_BYTES):
            yield piece


def _checked(source: Input, wished: str) -> Encoding:
    try:
        codec = codecs.lookup(wished)
    except LookupError:
        raise Unreadable(f"{wished} is no encoding that Python knows, such as utf-8, cp1252 or shift_jis") from None
    name = "utf-8-sig" if codec.name == "utf-8" else codec.name
    at = _first_fault(source, name)
    if at is not None:
        raise Unreadable(f"{source.name} is not {wished}: byte {at:,} stands for nothing there")
    return Encoding(name, wished)


def _first_fault(source: Input, codec: str) -> int | None:
    """The first byte that an encoding has no character for."""
    decoder = codecs.getincrementaldecoder(codec)()
    before = 0
    with source.open() as stream:
        while True:
            chunk = stream.read(_CHUNK_BYTES)
            kept = len(decoder.getstate()[0])
            try:
                decoder.decode(chunk, final=not chunk)
            except UnicodeDecodeError as error:
                return before - kept + error.start + 1
            if not chunk:
                return None
            before += len(chunk)


def _windows(source: Input, at: int, ask: Ask) -> Encoding:
    found: dict[bytes, None] = {}
    with source.open() as stream:
        for line in stream:
            found.update(dict.fromkeys(_FOREIGN_WORD.findall(line)))
    words = list(found)
    odd = next((word for word in words if not _is_western(word)), None)
    if odd is None:
        return Encoding(_WINDOWS, "Windows-1252", tuple(word.decode(_WINDOWS) for word in words[:_WORDS_SHOWN]))
    choices = [Choice(f"{about}: {text}", "encoding", codec) for codec, about in _OTHERS if (text := _word(odd, codec))]
    what = f"{source.name} is not UTF-8 (byte {at:,}), and may be written in several ways. Which of these is a word?"
    return _checked(source, ask(Unclear(Question(what, choices))).value)


def _word(data: bytes, codec: str) -> str:
    """Bytes as letters of an encoding; empty if they are none there."""
    try:
        text = data.decode(codec)
    except UnicodeDecodeError:
        return ""
    return text if text.isalpha() else ""


def _is_western(data: bytes) -> bool:
    """Whether Windows-1252 makes a word of some Western language of these bytes, or signs that stand beside words."""
    try:
        text = data.decode(_WINDOWS)
    except UnicodeDecodeError:
        return False
    return all(_is_word(part) for part in _APOSTROPHE.split(text))


def _is_word(text: str) -> bool:
    if _GERMAN.fullmatch(text):
        return True
    beside = _SIGNS_BY_WORDS.fullmatch(text)
    if beside is None or _ODD.search(beside[1]):
        return False
    accented: Iterable[str] = (letter for letter in beside[1].lower() if not letter.isascii() and letter not in "°²³µ")
    return _within_one(frozenset(accented))


def _within_one(letters: frozenset[str]) -> bool:
    return any(letters <= alphabet for alphabet in _ALPHABETS)
