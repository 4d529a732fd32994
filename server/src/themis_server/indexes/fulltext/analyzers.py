"""Full-text analysis: normalization, word segmentation (UAX 29), elision, stemming and accent folding, in that order.

Terms depend on the Unicode and stemmer versions, so data derived from them must not enter a shard's replicated state.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from functools import cache
from itertools import chain
from typing import Any, Final, NamedTuple
from unicodedata import normalize, unidata_version

import regex
import Stemmer  # type: ignore[import-not-found]

from themis_server.indexes.fulltext.word_parts import PAUSES, bare, is_plain, parts_of

_REVISION: Final = 3
"""Increment with any change that alters the terms of some text."""
VERSION: Final = f"{_REVISION} {unidata_version} {regex.__version__} {Stemmer.version()}"
"""Full-text indexes built by another version are rebuilt."""


class _Language(NamedTuple):
    stemmer: str
    letters: str = ""
    """Its own letters beyond a to z, which the stemmer has to see. Any other accent is folded before stemming."""
    elisions: str = ""
    """Articles, pronouns and conjunctions that an apostrophe joins to the next word."""


IDENTITY: Final = "identity"
"""The analyzer that uses the whole value as one term."""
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
TEXT_ANALYZERS: Final = tuple(_LANGUAGES)
ANALYZERS: Final = (IDENTITY, *TEXT_ANALYZERS)
"""All analyzer names."""
_UNSTEMMED: Final = "/unstemmed"

_APOSTROPHES: Final = re.compile("[\u00b4\u02bc\u2018\u2019\u201b\u2032]")
_IGNORED: Final = regex.compile(r"[[\p{Default_Ignorable_Code_Point}\p{Me}\u0640]--\u200b]+", regex.V1)
"""Soft hyphens, joiners, direction and enclosing marks, the Arabic tatweel. The zero width space separates words."""
_MANY_MARKS: Final = regex.compile(r"([\p{M}\p{Grapheme_Extend}]{30})[\p{M}\p{Grapheme_Extend}]+")
"""Normalisation takes quadratic time in a run of marks. No language needs more than 30 (UAX 15, stream-safe text)."""
_SYMBOLS: Final = regex.compile(
    r"(?<![\p{L}\p{N}]{3}|\d)[²³](*SKIP)(*FAIL)|[[\p{So}\p{No}]--[\p{Alphabetic}\u2080-\u2089]]+", regex.V1
)
"""NFKC makes letters and digits of ™, ½ and footnote marks, which must not join a word. Those of m² and CO₂ do."""
_BEFORE: Final = r"(?:(?=[-.#@$])(?:(?<![A-Za-z0-9_-])(?:--|[#@$])(?=[A-Za-z0-9_])|(?<!\.)\.(?=[A-Za-z])))?"
_AFTER: Final = r"(?=[+#])(?<=[A-Za-z0-9])(?:\+\+|#|\+(?![0-9]))(?![A-Za-z_+#])"
"""The symbols of names such as .NET, --force and C++. Only the unstemmed field keeps them."""
_WORDS: Final = regex.compile(
    rf"{_BEFORE}\b[\w--\p{{M}}].*?\b(?:{_AFTER}|(?<=\p{{Han}})[{PAUSES}])?", regex.V1 | regex.WORD | regex.DOTALL
)
"""Words as Unicode delimits them (UAX 29): "can't" is one, and so is "3.14"."""
_ASCII_WORDS: Final = re.compile(
    rf"{_BEFORE}\w+(?:[.',:;](?:(?<=[A-Za-z][.':])(?=[A-Za-z])|(?<=[0-9][.,;'])(?=[0-9]))\w+)*(?:{_AFTER})?", re.ASCII
)
"""The same for a text of ASCII characters, four times as fast."""
_CHUNKS: Final = regex.compile(r"[^\s\u3002]+\u3002?")
_SEGMENTS: Final = regex.compile(r".+?(?:\b|$)", regex.V1 | regex.WORD | regex.DOTALL)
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
_CACHED_WORD_MAX: Final = 64
"""Inline queries fill this cache in the node itself, which has no memory limit."""
_CACHE_SIZE: Final = 100_000

Tokenizer = Callable[[str], list[str]]
"""`tokenize`, or a cache of it."""


def tokenize(text: str) -> list[str]:
    """Return the words of a text in NFKC, with their case and their symbols."""
    if text.isascii():
        return _ASCII_WORDS.findall(text)
    text = _MANY_MARKS.sub(r"\1", _IGNORED.sub("", _APOSTROPHES.sub("'", text)))
    text = normalize("NFKC", _SYMBOLS.sub(r" \g<0> ", text))
    found: list[str] = _WORDS.findall(text.replace("\u2044", "/"))  # NFKC writes ½ with a fraction slash
    return found


def word_places(text: str) -> list[tuple[int, int]]:
    """Return the offsets at which each word of a text starts and ends in it.

    Where the text does not have a word letter for letter, the offsets leave out its symbols.
    """
    if text.isascii():
        return list(map(re.Match.span, _ASCII_WORDS.finditer(text)))
    places: list[tuple[int, int]] = []
    for chunk in _CHUNKS.finditer(text):
        whole, at = tokenize(chunk[0]), chunk.start()
        parts = [(word, one.span()) for one in _SEGMENTS.finditer(chunk[0]) for word in tokenize(one[0])]
        if list(map(bare, whole)) != [word for word, _ in parts]:  # normalization has moved a boundary, as in m²
            places += [chunk.span()] * len(whole)
            continue
        for word, (part, (start, end)) in zip(whole, parts, strict=True):
            first = at + start - word.index(part)
            places.append((first, first + len(word)) if text.startswith(word, first) else (at + start, at + end))
    return places


def unstemmed(analyzer: str) -> str:
    """Return the internal variant of a text analyzer that does not stem, and gives the parts of each word."""
    return analyzer + _UNSTEMMED


def is_unstemmed(analyzer: str) -> bool:
    """Whether an analyzer is a result of `unstemmed`."""
    return analyzer.endswith(_UNSTEMMED)


def _without_accents(word: str) -> str:
    return word if word.isascii() else normalize("NFC", _ACCENTS.sub("", normalize("NFD", word)))


class TermCache(dict[str, tuple[str, ...]]):
    """Maps a word to its index terms in one language, computed on first use.

    The first term is the stem. A stemmer needs the accents of a suffix, so the unaccented spelling may have a different
    stem (université: univers; universite: universit), which becomes a second term. An unstemmed analyzer has a
    term for each of `parts_of` the word.
    """

    def __init__(self, analyzer: str) -> None:
        super().__init__()
        language = _LANGUAGES[analyzer.removesuffix(_UNSTEMMED)]
        self._has_parts = is_unstemmed(analyzer)
        # The stemmer needs no cache of its own.
        self._stem = str if self._has_parts else Stemmer.Stemmer(language.stemmer, 0).stemWord
        self._elisions = frozenset(language.elisions.split())
        self._foreign = re.compile(f"[^{language.letters}']+")

    def __missing__(self, word: str) -> tuple[str, ...]:
        if len(self) >= _CACHE_SIZE:
            self.clear()
        if self._has_parts and not is_plain(word):
            found = tuple([self._terms(part.text)[0] for part in parts_of(word)[0]])
        else:
            found = self._terms(bare(word))
        if len(word) <= _CACHED_WORD_MAX:
            self[word] = found
        return found

    def term(self, word: str) -> str:
        """Return the query term of a word, or for an unstemmed analyzer that of a part."""
        return (self._terms(word) if self._has_parts else self[word])[0]

    def _terms(self, word: str) -> tuple[str, ...]:
        word = word.lower() if word.isascii() else normalize("NFKC", word.casefold())
        head, _, rest = word.partition("'")
        own = rest if rest and head in self._elisions else word
        if own.isascii():
            return (self._term(own),)
        own = self._foreign.sub(_fold_accents, own)
        spellings = (own,) if self._has_parts else (own, _without_accents(own))
        return tuple(dict.fromkeys(map(self._term, spellings)))

    def _term(self, spelling: str) -> str:
        # A stemmer without a possessive rule strips the s of McDonald's and leaves the apostrophe.
        return _without_accents(self._stem(spelling)).rstrip("'")


def _fold_accents(letters: re.Match[str]) -> str:
    return _without_accents(letters[0]).translate(_PLAIN_LETTERS)


term_cache: Final = cache(TermCache)
"""Returns the shared `TermCache` of an analyzer other than `identity`."""


def query_terms(text: str, analyzer: str) -> list[str]:
    """Return the query terms of a text, one per word."""
    return [found[0] for found in terms_by_position(text, analyzer)]


def index_terms(text: str, analyzer: str, words_of: Tokenizer = tokenize) -> list[str]:
    """Return all terms under which a text is indexed."""
    return list(chain.from_iterable(terms_by_position(text, analyzer, words_of)))


def terms_by_position(text: str, analyzer: str, words_of: Tokenizer = tokenize) -> list[tuple[str, ...]]:
    """Return the index terms of each word of a text."""
    if analyzer == IDENTITY:
        return [(text,)]
    return list(map(term_cache(analyzer).__getitem__, words_of(text)))


def strings_in(value: Any) -> Iterator[str]:
    """Yield a string, or the strings in a (nested) array."""
    if value.__class__ is str:
        yield value
    elif value.__class__ is list:
        for member in value:
            yield from strings_in(member)
