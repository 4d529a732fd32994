"""Full-text analyzers, by examples and against the Snowball stemmers of all languages."""

from __future__ import annotations

from random import Random
from unicodedata import combining, normalize

import pytest
import regex
import Stemmer  # type: ignore[import-not-found]
from hypothesis import given
from hypothesis import strategies as st

from themis_server.indexes.fulltext.analyzers import (
    ANALYZERS,
    IDENTITY,
    index_terms,
    query_terms,
    strings_in,
    tokenize,
    unstemmed,
)
from themis_server.indexes.fulltext.word_parts import bare
from tools.matrices import is_sampled


@pytest.mark.parametrize(
    ("analyzer", "text", "words"),
    [
        ("identity", "As it is", ["As it is"]),
        ("text_en", "Can't stop: 3.14, e.g. running_shoes!", ["can't", "stop", "3.14", "e.g", "running_sho"]),
        ("text_en", "C++ .NET --force $5 getUsers", ["c", "net", "forc", "5", "getus"]),
        ("text_de", "Über 3 Bäume", ["uber", "3", "baum"]),
        ("text_fr", "Les élèves étudiaient", ["le", "elev", "etudi"]),
        ("text_ru", "Новые книги", ["нов", "книг"]),
    ],
)
def test_a_text_becomes_words(analyzer: str, text: str, words: list[str]) -> None:
    assert query_terms(text, analyzer) == words


@pytest.mark.medium
@given(st.text("abAZ09_.,;:'- \n\t\"\x00/+#@$", max_size=12))
def test_words_of_ascii_texts_are_those_of_unicode(text: str) -> None:
    by_unicode = regex.findall(r"\b\w.*?\b", text.lower(), regex.V1 | regex.WORD | regex.DOTALL)
    assert [bare(word).lower() for word in tokenize(text)] == by_unicode
    assert tokenize(f"{text} é") == [*tokenize(text), "é"]


@pytest.mark.parametrize(
    ("text", "terms"),
    [
        ("io.FileNotFound", "io filenotfound .filenotfound file not found iofilenotfound"),
        ("__init__ plan_2.pdf", "init plan 2 plan2 pdf .pdf"),
        ("HTTPServer URLs", "httpserver http server urls"),
        ("1.5TB 1.2.3 a1b2c3d4", "1.5tb 1.5 tb 1.2.3 1 2 3 a1b2c3d4"),
        ("C++17, C# --force a+b 1+1", "c c++ 17 c c# force --force a b 1 1"),
        ("ÉtéChaud_Straße", "etechaud ete chaud strasse etechaudstrasse"),
    ],
)
def test_the_unstemmed_field_has_the_parts_of_words(text: str, terms: str) -> None:
    assert index_terms(text, unstemmed("text_en")) == terms.split()


def test_texts_are_found_in_arrays() -> None:
    assert list(strings_in(["a", 1, ["b", None, {"c": "d"}]])) == ["a", "b"]
    assert list(strings_in({"a": "b"})) == []


@pytest.mark.parametrize(
    ("analyzer", "one", "other"),
    [
        ("text_en", "miller\u2019s miller\u02bcs miller\u00b4s miller\uff07s \u2018miller\u2019", "miller " * 5),
        ("text_en", "\ufb01nal \uff26\uff4f\uff58\uff45\uff53 \uff13\uff0e\uff15", "final fox 3.5"),
        ("text_en", "hy\u00adphen\u200bzero \u200ewi\u2060dth\ufeff", "hyphen zero width"),
        ("text_en", "Themis™ note¹² proof² 1½ 10² m² CO₂", "Themis tm note 12 proof 2 1 1 2 10 2 m2 CO2"),
        ("text_en", "résumés naïvely Søren Łódź encyclopædia", "resume naive Soren Lodz encyclopaedia"),
        ("text_en", "İSTANBUL ΟΔΌΣ Việt", "istanbul οδος viet"),
        ("text_en", "ｶﾞﾗｽ カ\u3099ラス 東京", "ガラス ガラス 東 京"),
        ("text_en", "שָׁלוֹם كَتَبَ كـتـب", "שלום كتب كتب"),
        ("text_en", "\u0301a b" + "\u0323\u0301" * 100_000, "a b"),
        ("text_de", "STRAẞE Straße Cafés", "strasse strasse Café"),
        ("text_fr", "L\u2019église jusqu'ici lorsqu\u2019elle cœur mot\u202f!", "église ici elle coeur mot"),
        ("text_fr", "McDonald\u2019s 1\ufe0f\u20e3", "McDonald 1"),
        ("text_it", "dell\u2019arte un'amica quest'anno", "arte amica anno"),
        ("text_pt", "d\u2019água informações", "água informação"),
        ("text_ru", "Кра\u0301сная ёлка", "красный елка"),
    ],
    ids=lambda value: ascii(value[:12]),
)
def test_spellings_of_the_same_words(analyzer: str, one: str, other: str) -> None:
    assert query_terms(one, analyzer) == query_terms(other, analyzer)


@pytest.mark.parametrize("analyzer", ["text_en", "text_ru"])
@pytest.mark.parametrize(
    "words", ["ハン バン パン", "かき かぎ", "दिन दीन दान दन", "பல பல்", "ไม ไม่ ไม้", "война воина", "강 간"]
)
def test_marks_that_make_another_letter_are_kept(analyzer: str, words: str) -> None:
    assert len({tuple(query_terms(word, analyzer)) for word in words.split()}) == len(words.split())


_LANGUAGES = {
    "text_de": ("german", "aeiouäöü", "e en ern es est ung ungen lich keit heit isch innen"),
    "text_en": ("english", "aeiouy", "s 's es ed ing ly ness ation ational ize ies ful"),
    "text_es": ("spanish", "aeiouáéíóú", "a os ación aciones ía ían ó ió ará aré ábamos éis ándolo ísimo"),
    "text_fi": ("finnish", "aeiouyäö", "ssa ssä stä llä ltä än ään kään kö ä jä nsä mpää"),
    "text_fr": ("french", "aeiouéèêâîôû", "e s é ée ées és ité ités èrent ière ât âmes ît aient ement ç"),
    "text_it": ("italian", "aeiouàèéìòù", "a i ità erà erò irà ò ì azione amente ando"),
    "text_nl": ("dutch", "aeiouëïé", "en e s 's heid heden ing lijk tje ën iën eert"),
    "text_no": ("norwegian", "aeiouyæøå", "en et ene er ende het heten lig elig ert"),
    "text_pt": ("portuguese", "aeiouáéíóúâêôãõ", "a os ação ações ável ível ência ância ará ão ávamos íamos ê"),
    "text_ru": ("russian", "аеиоуыэюяё", "ый ий ой ей ая ое ого ами ейший айте уй ёт ёшь ость"),
    "text_sv": ("swedish", "aeiouyåäö", "a en arna erna orna ande het heten lig löst fullt"),
}
"""Snowball's name of each language, its vowels, and some of its endings."""


def _folded(word: str) -> str:
    return "".join(
        one if one == "й" or not combining(normalize("NFD", one)[-1]) else normalize("NFD", one)[0] for one in word
    )


def _vocabulary(analyzer: str, random: Random) -> list[str]:
    _, vowels, endings = _LANGUAGES[analyzer]
    consonants = "бвгдклмнпрстй" if analyzer == "text_ru" else "bcdfglmnprstv"
    roots = [
        "".join(random.choice(consonants) + random.choice(vowels) for _ in range(random.randint(1, 3)))
        + random.choice(consonants)
        for _ in range(40 if is_sampled() else 2000)
    ]
    return [root + ending for root in roots for ending in ["", *endings.split()]]


def _typed(word: str, random: Random) -> str:
    """Return a word as some keyboard, word processor or file system writes it."""
    at = random.randrange(1, len(word))
    return random.choice(
        [
            word,
            word.upper(),
            normalize("NFD", word.title()),
            word.replace("'", "\u2019").replace("fi", "\ufb01").replace("st", "\ufb06"),
            f"{word[:at]}\u00ad{word[at:]}",
            "".join(chr(ord(one) + 0xFEE0) if one.isascii() else one for one in word),
        ]
    )


@pytest.mark.parametrize("analyzer", [name for name in ANALYZERS if name != IDENTITY])
def test_terms_are_the_stems_of_snowball(analyzer: str) -> None:
    random = Random(analyzer)
    words = _vocabulary(analyzer, random)
    stems = [_folded(stem) for stem in Stemmer.Stemmer(_LANGUAGES[analyzer][0]).stemWords(words)]
    gaps = [" ", ", ", ".\n", "\u00a0", "\u202f! ", " \u2014 ", "-", "\u201d \u201c", "\u2026", "\u200b"]
    for spellings in (words, [_typed(word, random) for word in words]):
        found = query_terms("".join(word + random.choice(gaps) for word in spellings), analyzer)
        assert [one for one in zip(spellings, found, stems, strict=True) if one[1] != one[2]][:5] == []


@pytest.mark.parametrize("analyzer", _LANGUAGES)
def test_a_word_typed_without_accents_finds_the_word(analyzer: str) -> None:
    words = _vocabulary(analyzer, Random(analyzer))
    assert [word for word in words if query_terms(_folded(word), analyzer)[0] not in index_terms(word, analyzer)][
        :5
    ] == []
