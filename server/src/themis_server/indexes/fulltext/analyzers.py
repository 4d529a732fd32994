"""Full-text analysis: normalisation, word segmentation (UAX 29), elision, stemming and accent folding, in that order.

Terms depend on the releases of Unicode and of the stemmer, so nothing made of them belongs into a shard's state.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cache
from typing import Any, Final, NamedTuple
from unicodedata import normalize, unidata_version

import regex
import Stemmer  # type: ignore[import-not-found]

_REVISION: Final = 2
"""Raised by any change here that gives a text other terms."""
VERSION: Final = f"{_REVISION} {unidata_version} {regex.__version__} {Stemmer.version()}"
"""Text indexes that another version has made are rebuilt."""


class _Language(NamedTuple):
    stemmer: str
    letters: str = ""
    """Its own letters beyond a to z, which the stemmer has to see. Any other accent is folded before stemming."""
    elisions: str = ""
    """Articles, pronouns and conjunctions that an apostrophe joins to the next word."""


IDENTITY: Final = "identity"
"""The analyzer that takes a value as it is."""
_LANGUAGES: Final = {
    "text_de": _Language("german", "äöü"),
    "text_en": _Language("english"),
    "text_es": _Language("spanish", "áéíñóúü"),
    "text_fi": _Language("finnish", "åäöšž"),
    "text_fr": _Language("french", "àâçèéêëîïôùûüÿ", "c d j l m n s t qu jusqu lorsqu puisqu quoiqu"),
    "text_it": _Language(
        "italian",
        "àáèéìíòóùú",
        "c d l m s t v gl un all coll dall dell nell pell sull agl dagl degl negl sugl quell quest",
    ),
    "text_nl": _Language("dutch", "àáâäèéêëìíîïòóôöùúûü"),
    "text_no": _Language("norwegian", "åæéêòóôø"),
    "text_pt": _Language("portuguese", "àáâãçéêíóôõúü", "d"),
    "text_ru": _Language("russian"),
    "text_sv": _Language("swedish", "åäéö"),
}
ANALYZERS: Final = (IDENTITY, *_LANGUAGES)
"""The names of all."""

_APOSTROPHES: Final = re.compile("[\u00b4\u02bc\u2018\u2019\u201b\u2032]")
_IGNORED: Final = regex.compile(r"[[\p{Default_Ignorable_Code_Point}\p{Me}\u0640]--\u200b]+", regex.V1)
"""Soft hyphens, joiners, direction and enclosing marks, the Arabic tatweel. The zero width space separates words."""
_MANY_MARKS: Final = regex.compile(r"([\p{M}\p{Grapheme_Extend}]{30})[\p{M}\p{Grapheme_Extend}]+")
"""Normalisation takes quadratic time in a run of marks. No language needs more than 30 (UAX 15, stream-safe text)."""
_SYMBOLS: Final = regex.compile(
    r"(?<![\p{L}\p{N}]{3}|\d)[²³](*SKIP)(*FAIL)|[[\p{So}\p{No}]--[\p{Alphabetic}\u2080-\u2089]]+", regex.V1
)
"""NFKC makes letters and digits of ™, ½ and footnote marks, which must not join a word. Those of m² and CO₂ do."""
_WORDS: Final = regex.compile(r"\b[\w--\p{M}].*?\b", regex.V1 | regex.WORD | regex.DOTALL)
"""Words as Unicode delimits them (UAX 29): "can't" is one, and so is "3.14"."""
_ASCII_WORDS: Final = re.compile(
    r"[a-z0-9_]+(?:[.',:;](?=[a-z0-9])(?:(?<=[a-z][.':])(?=[a-z])|(?<=[0-9][.,;'])(?=[0-9]))[a-z0-9_]+)*"
)
"""The same for a text of ASCII characters, four times as fast."""
_ACCENTS: Final = regex.compile(
    r"(?<=[\p{Latin}\p{Greek}\p{Hebrew}\p{Arabic}\p{Syriac}\p{Common}--\p{Lm}])\p{Mn}+"
    r"|(?<=\p{Cyrillic}\p{Mn}*)[\u0300\u0301]|(?<=\u0435)\u0308",
    regex.V1,
)
"""Marks that writers may leave out, in NFD: accents, Hebrew and Arabic vowel points, Cyrillic stress and the dots of ё.

All others make another letter: Indic and Thai vowel signs and tones, the voicing marks of kana, the breve of й.
"""
_PLAIN_LETTERS: Final = str.maketrans({"æ": "ae", "œ": "oe", "ø": "o", "ł": "l", "đ": "d", "ħ": "h", "\u0131": "i"})
"""Ligatures and letters with a stroke, which Unicode does not decompose."""
_CACHED_MAX: Final = 100_000


def words_in(text: str) -> list[str]:
    """Return the words of a text, case-folded and in NFKC."""
    if text.isascii():
        return _ASCII_WORDS.findall(text.lower())
    text = _MANY_MARKS.sub(r"\1", _IGNORED.sub("", _APOSTROPHES.sub("'", text)))
    text = normalize("NFKC", normalize("NFKC", _SYMBOLS.sub(r" \g<0> ", text)).casefold())
    found: list[str] = _WORDS.findall(text.replace("\u2044", "/"))  # NFKC writes ½ with a fraction slash
    return found


def _without_accents(word: str) -> str:
    return word if word.isascii() else normalize("NFC", _ACCENTS.sub("", normalize("NFD", word)))


class Terms(dict[str, tuple[str, ...]]):
    """The terms under which the words of a language are found, computed when they are first asked for.

    The first is the word's stem. A stemmer needs the accents of an ending, so the word typed without them may have
    another stem (université: univers; universite: universit). Then that is a second term.
    """

    def __init__(self, analyzer: str) -> None:
        super().__init__()
        language = _LANGUAGES[analyzer]
        self._stem = Stemmer.Stemmer(language.stemmer).stemWord
        self._elisions = frozenset(language.elisions.split())
        self._foreign = re.compile(f"[^{language.letters}']+")

    def __missing__(self, word: str) -> tuple[str, ...]:
        if len(self) >= _CACHED_MAX:
            self.clear()
        head, _, rest = word.partition("'")
        own = rest if rest and head in self._elisions else word
        if not own.isascii():
            own = self._foreign.sub(_folded, own)
        spellings = dict.fromkeys((own, _without_accents(own)))
        # A stemmer that knows no possessive takes the s of McDonald's, and leaves the apostrophe.
        stems = [_without_accents(self._stem(spelling)).rstrip("'") for spelling in spellings]
        found = self[word] = tuple(dict.fromkeys(stems))
        return found


def _folded(letters: re.Match[str]) -> str:
    return _without_accents(letters[0]).translate(_PLAIN_LETTERS)


terms: Final = cache(Terms)
"""Returns the terms of an analyzer that is not the identity."""


def analyzed(text: str, analyzer: str) -> list[str]:
    """Return the terms to search for, one for each word of a text."""
    return [found[0] for found in terms_by_position(text, analyzer)]


def indexed(text: str, analyzer: str) -> list[str]:
    """Return all terms under which a text is found."""
    return [term for found in terms_by_position(text, analyzer) for term in found]


def terms_by_position(text: str, analyzer: str) -> list[tuple[str, ...]]:
    """Return for each word of a text the terms under which it is found."""
    if analyzer == IDENTITY:
        return [(text,)]
    return list(map(terms(analyzer).__getitem__, words_in(text)))


def texts_in(value: Any) -> Iterator[str]:
    """Yield a text, or those in an array."""
    if value.__class__ is str:
        yield value
    elif value.__class__ is list:
        for member in value:
            yield from texts_in(member)
