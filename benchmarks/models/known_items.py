"""Collections of product titles, file names, code and Chinese text, with queries that each mean one document.

A query takes a few words of its document that no other has together, and spells them as people do. The Chinese texts
are from Debian's package fortunes-zh (GPL); the products and files are generated.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from random import Random
from string import ascii_lowercase
from typing import Final, NamedTuple

from benchmarks.load import dictionaries, python_functions

_DOCUMENTS: Final = 1500
_ATTEMPTS: Final = 3000
_FORTUNES: Final = Path("/usr/share/games/fortunes/chinese")

_BRANDS: Final = "Acme NorthPeak Bolt SoundCore Kestrel TP-Net Orla VoltEdge Maxon L'Atelier Hale&Co eZone"
_GOODS: Final = (
    "Wi-Fi Router,WiFi Repeater,USB-C Cable,USB-C Hub,Wireless Headphones,Notebook Stand,Power Bank,Smartwatch,"
    "Hard Drive,Memory Card,T-Shirt,Backpack,Water Bottle,Door Hinge,Drill Bit,Flashlight,Coffee Maker,E-Bike Battery,"
    "Dog Food,Food Container,Table Lamp,Lamp Table,Phone Case,Keyboard,C++ Course,C# Course,Vitamin C,.NET Handbook"
)
_TRAITS: Final = (
    "Black,White,Navy Blue,Stainless Steel,Waterproof,Heavy-Duty,Pro,Pro Max,Mini,2-Pack,with Charger,for Travel,"
    "Refurbished,Extra Large,500GB,500 GB,256GB,1TB,2 TB,750ml,1.5 L,65W,20 W,12-40,40-12,10x20,20x10,4K,Gen 2"
)
_TOPICS: Final = (
    "spring summer garden kitchen budget invoice report meeting notes plan draft final contract travel photo backup "
    "customer quarterly annual tax payroll roadmap design review insurance receipt project onboarding slides summary"
)
_EXTENSIONS: Final = "pdf docx xlsx png md tar.gz csv"


class KnownItem(NamedTuple):
    """A query, how it was spelled, and the number of the document that it means."""

    text: str
    spelling: str
    intended: int


class Kind(NamedTuple):
    """A collection and its queries."""

    rows: Sequence[Mapping[str, str]]
    fields: Mapping[str, int]
    """The attributes with their weights, the most important first."""
    queries: Sequence[KnownItem]


Speller = Callable[[list[str], Random], str]


def kinds(count: int, seed: int) -> dict[str, Kind]:
    """Return each kind with up to `count` queries for each way of spelling; raises `PeerMissingError`."""
    random = Random(seed)
    products, files = ([make(random) for _ in range(_DOCUMENTS)] for make in (_product, _file_name))
    code = random.sample(list(python_functions.functions()), _DOCUMENTS)
    chinese = _chinese_texts()[:_DOCUMENTS]

    def titled(titles: list[str], words_of: Callable[[str], list[str]], spellers: Mapping[str, Speller]) -> Kind:
        queries = _queries(titles, words_of, spellers, count, random)
        once = [at for at, title in enumerate(titles) if len(title) < 40 and titles.count(title) == 1]
        whole = [KnownItem(titles[at].lower(), "the whole title", at) for at in random.sample(once, count)]
        return Kind([{"title": title} for title in titles], {"title": 1}, [*queries, *whole])

    return {
        "products": titled(products, str.split, _PRODUCT_SPELLERS),
        "files": titled(files, _parts, _NAME_SPELLERS),
        "code": Kind(
            [{"title": one.name, "body": one.code} for one in code],
            {"title": 3, "body": 1},
            list(_queries([one.name for one in code], _parts, _NAME_SPELLERS, count, random)),
        ),
        "chinese": titled(chinese, _longest_clause, _CHINESE_SPELLERS),
    }


def _product(random: Random) -> str:
    letters, number = random.choice(("XR", "WH", "GT", "A", "MX")), random.choice((9, 15, 20, 200, 210, 1000, 4070))
    model = letters + random.choice(("-", " ", "")) + f"{number}{random.choice(('', '', 'S', 'XM4'))}"
    traits = random.sample(_TRAITS.split(","), random.randint(0, 5))
    return " ".join([random.choice(_BRANDS.split()), model, random.choice(_GOODS.split(",")), *traits])


def _file_name(random: Random) -> str:
    words, year = random.sample(_TOPICS.split(), random.randint(2, 4)), random.randint(2019, 2026)
    words += random.choice(([], [str(year)], [f"v{random.randint(1, 9)}"], [f"{year}-{random.randint(1, 12):02}"]))
    name = random.choice(("_".join(words), "-".join(words), " ".join(words), "".join(map(str.title, words))))
    folder = random.choice(("", "", f"{random.choice(_TOPICS.split())}/"))
    return f"{folder}{name}.{random.choice(_EXTENSIONS.split())}"


def _chinese_texts() -> list[str]:
    text = re.sub(r"\x1b\[[\d;]*m", "", dictionaries.installed(_FORTUNES, "fortunes-zh").read_text(encoding="utf-8"))
    paragraphs = [re.sub(r"\s*\n\s*", "", one).strip() for one in re.split(r"\n\s*\n|\n%\n", text)]
    return list(dict.fromkeys([one for one in paragraphs if re.search(r"[\u4e00-\u9fff]{5}", one) and len(one) < 200]))


def _longest_clause(text: str) -> list[str]:
    clause: str = max(re.findall(r"[\u4e00-\u9fff]+", text), key=len)
    return list(clause)


def _parts(name: str) -> list[str]:
    return re.findall(r"[A-Z]+(?![a-z])|[A-Z]?[a-z]+|\d+", name)


def _queries(
    titles: Sequence[str],
    words_of: Callable[[str], list[str]],
    spellers: Mapping[str, Speller],
    count: int,
    random: Random,
) -> Iterator[KnownItem]:
    """Draw runs of words that only one document has, even without their punctuation and spaces."""
    documents, plain = list(map(words_of, titles)), [_letters([title]) for title in titles]
    for spelling, spell in spellers.items():
        found: dict[str, int] = {}
        for _ in range(_ATTEMPTS):
            words, size = documents[number := random.randrange(len(documents))], random.randint(2, 5)
            start = random.randint(0, max(0, len(words) - size))
            run = words[start : start + size]
            text = spell(run, random)
            sought = [_letters([text] if spell is _unfinished else run)]
            if spell in (_reordered, _with_a_gap):
                sought = [_letters([one]) for one in text.split()]
            if text and sum(all(one in other for one in sought) for other in plain) == 1:
                found[text] = number
            if len(found) == count:
                break
        yield from (KnownItem(text, spelling, number) for text, number in found.items())


def _letters(words: Sequence[str]) -> str:
    return re.sub(r"[^\w+#]|_", "", "".join(words).lower())


def _spaced(words: list[str], _: Random) -> str:
    return " ".join(words).lower()


def _reordered(words: list[str], random: Random) -> str:
    return _spaced(random.sample(words, len(words)), random)


def _with_a_gap(words: list[str], random: Random) -> str:
    return _spaced([words[0], *words[2:]], random) if words[2:] else ""


def _unfinished(words: list[str], random: Random) -> str:
    return _spaced([*words[:-1], words[-1][: random.randint(2, 4)]], random) if len(words[-1]) > 4 else ""


def _with_another_word(words: list[str], random: Random) -> str:
    return _spaced([*words, random.choice(("cheap", "example", "new", "for", "copy"))], random)


def _misspelled(words: list[str], random: Random) -> str:
    if not (long := [word for word in words if word.isalpha() and len(word) > 4]):
        return ""
    word = random.choice(long)
    at, letter = random.randrange(1, len(word) - 1), random.choice(ascii_lowercase)
    middle = random.choice((word[at + 1], word[at + 1] + word[at], letter + word[at + 1], letter + word[at : at + 2]))
    return _spaced([word[:at] + middle + word[at + 2 :] if one == word else one for one in words], random)


def _two_joined(words: list[str], random: Random) -> str:
    at = random.randrange(max(1, len(words) - 1))
    return _spaced([*words[:at], "".join(words[at : at + 2]), *words[at + 2 :]], random)


def _respelled(pattern: str, replacement: str) -> Speller:
    def spell(words: list[str], _: Random) -> str:
        text, changes = re.subn(pattern, replacement, " ".join(words))
        return text.lower() if changes else ""

    return spell


def _with_a_wrong_character(words: list[str], random: Random) -> str:
    return "".join([*words[:-1], random.choice("的地得在再做作")]) if words[4:] else ""


def _swapped(words: list[str], _: Random) -> str:
    return "".join(words[2:] + words[:2]) if words[3:] else ""


_WORD_SPELLERS: Final[Mapping[str, Speller]] = {
    "words": _spaced,
    "in another order": _reordered,
    "with a gap": _with_a_gap,
    "unfinished": _unfinished,
    "with a typo": _misspelled,
    "with another word": _with_another_word,
    "two words joined": _two_joined,
}
_PRODUCT_SPELLERS: Final[Mapping[str, Speller]] = {
    **_WORD_SPELLERS,
    "without hyphens": _respelled(r"(?<=[A-Za-z])-", ""),
    "split": _respelled(
        r"-|(?<=[a-z])(?=[A-Z])|(?<=\d)(?=[A-Z])|(?<=[A-Z])(?=\d)|(?=book|watch|pack|light|proof)", " "
    ),
}
_NAME_SPELLERS: Final[Mapping[str, Speller]] = {
    **_WORD_SPELLERS,
    "snake case": _respelled(" ", "_"),
    "camel case": lambda words, _: words[0].lower() + "".join(map(str.title, words[1:])),
    "all joined": _respelled(" ", ""),
}
_CHINESE_SPELLERS: Final[Mapping[str, Speller]] = {
    "characters": _respelled(" ", ""),
    "two characters": lambda words, _: "" if words[2:] else "".join(words),
    "with a space": lambda words, _: f"{''.join(words[:2])} {''.join(words[2:])}" if words[3:] else "",
    "in another order": _swapped,
    "a wrong character": _with_a_wrong_character,
}
