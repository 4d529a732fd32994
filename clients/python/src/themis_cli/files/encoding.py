"""Decodes a text file, in the encoding that the user or chardet names."""

from __future__ import annotations

import codecs
import io
import re
from collections.abc import Iterator
from string import ascii_letters
from typing import Final, NamedTuple

from themis_cli.files.errors import Ambiguity, AmbiguityResolver, AmbiguousInputError, Choice, FileError
from themis_cli.files.source import InputFile

__all__ = ["Encoding", "detect_encoding", "read_lines", "read_text_chunks"]

_CHUNK_BYTES: Final = 1 << 20
_SAMPLE_BYTES: Final = 1 << 16
_CONTEXT_BYTES: Final = 20
_WORDS_SHOWN: Final = 3
_CANDIDATES: Final = (
    *("ascii", "utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32"),
    *("cp1250", "cp1251", "cp1252", "cp1253", "cp1254", "cp1255", "cp1256", "cp1257", "cp874"),
    *("cp932", "euc_jp", "gb18030", "big5", "cp949", "mac_roman", "cp850", "koi8-r", "iso8859-2"),
)
"""What spreadsheets and databases save. Each further one would win some small files by chance."""
_WESTERN: Final = "cp1252"
_LEAD: Final = 4.0
_WESTERN_LEAD: Final = 1.1
"""The factor by which chardet's confidence in a reading must exceed that in the next, or the user is asked."""
_CONFIDENCE_MIN: Final = 0.05
"""Below this, only the most common encoding is accepted."""
_HARDLY_WESTERN: Final = re.compile(rb"[\xd0\xdd\xde\xf0\xfd\xfe]|[\xd1\xf1](?![AEIOUaeiou\xc0-\xff])")
"""ð, ý, þ and an ñ before no vowel. They are common in Turkish, Baltic and Polish files, which chardet misses."""
_HARDLY_WESTERN_SHARE: Final = 0.2
_LETTERS: Final = f"{ascii_letters} ".encode()
_FROM_NON_ASCII: Final = re.compile(rb"[\x80-\xff][ 0-9\x40-\xff]*")
"""The rest of a phrase, which includes the ASCII bytes of multibyte characters."""


class Encoding(NamedTuple):
    """An encoding: its Python codec, its display name, and some words if it is a guess."""

    codec: str
    name: str
    words: tuple[str, ...] = ()


def detect_encoding(source: InputFile, requested: str | None, resolve: AmbiguityResolver) -> Encoding:
    """Detect or validate a file's encoding. Raises FileError if it is invalid, AmbiguousInputError if unclear."""
    if requested is not None:
        return _validate_encoding(source, requested)
    import chardet

    sample = _sample(source)
    ranking = chardet.detect_all(
        sample, ignore_threshold=True, max_bytes=_SAMPLE_BYTES, include_encodings=_CANDIDATES, compat_names=False
    )
    confidences = {one["encoding"]: one["confidence"] for one in ranking if one["encoding"]}
    # Encodings that give the same text are one reading.
    readings: dict[str, tuple[str, float]] = {}
    for codec in sorted(confidences, key=lambda one: one != _WESTERN):
        text = sample[:_SAMPLE_BYTES].decode(codec, "replace")
        first, confidence = readings.get(text, (codec, 0.0))
        readings[text] = first, max(confidence, confidences[codec])
    if not readings:
        raise FileError(f"{source.name} is not text in a known encoding; use --encoding to name one")
    (codec, confidence), *others = ranked = sorted(readings.values(), key=lambda one: -one[1])
    words = [word for word in dict.fromkeys(sample.split()) if not word.isascii()]
    if others and not _is_clear(codec, confidence, others[0][1], words):
        telling = [word for word in words if _decoded([word], codec) != _decoded([word], others[0][0])]
        choices = [Choice(f"{_name(one)}: {', '.join(_decoded(telling, one))}", "encoding", one) for one, _ in ranked]
        question = f"{source.name} is not UTF-8, and its encoding is ambiguous. Which of these is right?"
        return _validate_encoding(source, resolve(AmbiguousInputError(Ambiguity(question, choices))).value)
    name = _name(codec := "utf-8" if codec == "ascii" else codec)
    if sample and (at := _first_invalid_byte(source, codec)) is not None:
        raise FileError(f"{source.name} looks like {name}, but byte {at:,} is invalid; use --encoding to override")
    return Encoding(codec, name, () if name.startswith("UTF") else _decoded(words, codec))


def read_lines(source: InputFile, encoding: Encoding) -> Iterator[str]:
    """Yield the lines, with their line endings."""
    with io.TextIOWrapper(source.open(), encoding=encoding.codec, newline="") as text:
        yield from text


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


def _sample(source: InputFile) -> bytes:
    """Return the phrases that are not ASCII, wherever they are: chardet judges a beginning, and numbers dilute it."""
    sample, rest = bytearray(), b""
    with source.open() as stream:
        chunk = stream.read(_CHUNK_BYTES)
        if b"\0" in chunk[:_SAMPLE_BYTES]:  # the words of UTF-16 cannot be cut out
            return chunk[: _SAMPLE_BYTES + 4]
        while chunk:
            following = stream.read(_CHUNK_BYTES)
            text, rest = rest + chunk, b""
            for found in () if text.isascii() else _FROM_NON_ASCII.finditer(text):
                before = text[max(found.start() - _CONTEXT_BYTES, 0) : found.start()]
                phrase = before[len(before.rstrip(_LETTERS)) :] + found[0]
                if following and found.end() == len(text) and len(phrase) < _SAMPLE_BYTES:
                    rest = phrase
                    break
                sample += phrase if not sample and phrase.startswith(codecs.BOM_UTF8) else b" " + phrase
                if len(sample) > _SAMPLE_BYTES:
                    return bytes(sample)
            chunk = following
    return bytes(sample + b" ") if sample else b""


def _is_clear(codec: str, confidence: float, runner_up: float, words: list[bytes]) -> bool:
    if codec == _WESTERN:
        doubtful = sum([_HARDLY_WESTERN.search(word) is not None for word in words])
        return confidence >= runner_up * _WESTERN_LEAD and doubtful < len(words) * _HARDLY_WESTERN_SHARE
    return confidence >= max(runner_up * _LEAD, _CONFIDENCE_MIN)


def _name(codec: str) -> str:
    return re.sub("^CP(?=125)", "Windows-", codec.upper()).removesuffix("-SIG").removesuffix("-LE").removesuffix("-BE")


def _decoded(words: list[bytes], codec: str) -> tuple[str, ...]:
    return tuple(word.decode(codec, "replace")[:_CONTEXT_BYTES] for word in words[:_WORDS_SHOWN])
