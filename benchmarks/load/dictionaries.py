"""Two public dictionaries, from Debian's packages.

WordNet 3.0 is by Princeton University (WordNet License). GCIDE, the GNU Collaborative International Dictionary of
English (GPL), has the text of Webster's dictionary of 1913, which is in the public domain.
"""

from __future__ import annotations

import gzip
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Final, NamedTuple

from benchmarks.peers.peer import PeerMissingError

_WORDNET: Final = Path("/usr/share/wordnet")
_GCIDE: Final = Path("/usr/share/dictd/gcide.dict.dz")
_ONE_SENSE: Final = re.compile(
    r"^([A-Z][a-z]+) \\[^\\\n]+\\[^\[\n]*, n\.(?: \[[^\[\]]*\])?(?: \([\w. ]+\))?\n"  # a noun, its origin and its field
    r"((?:   [^\d\s\[].*\n)+)   \[1913 Webster\]\n\n(?=\S)",
    re.MULTILINE,
)


class Synset(NamedTuple):
    """An entry of WordNet. Its texts have only lowercase words, which every tokenizer splits alike."""

    names: list[str]
    definition: str
    examples: list[str]
    category: int
    """The number of its lexicographer file, such as 5 for animals."""


def synsets(parts: tuple[str, ...] = ("noun", "verb", "adj", "adv")) -> Iterator[Synset]:
    """Yield the entries of some parts of speech, 117,659 in all; raises `PeerMissingError`."""
    for part in parts:
        for line in installed(_WORDNET / f"data.{part}", "wordnet-base").read_text(encoding="latin-1").splitlines():
            if not line.startswith(" "):  # the license
                head, _, gloss = line.partition(" | ")
                _, category, _, count, *rest = head.split()
                names = [_words(name.partition("(")[0]) for name in rest[: 2 * int(count, 16) : 2]]
                definition, *quoted = map(_words, gloss.split('"'))
                yield Synset(names, definition, quoted[::2], int(category))


def websters_nouns() -> dict[str, str]:
    """Return the first sentence about each noun that has a single sense; raises `PeerMissingError`."""
    text = gzip.decompress(installed(_GCIDE, "dict-gcide").read_bytes()).decode("latin-1")
    return {noun.lower(): _words(re.split(r"\.\s", sense)[0]) for noun, sense in _ONE_SENSE.findall(text)}


def _words(text: str) -> str:
    return " ".join(re.findall(r"[a-z0-9]+", text.lower()))


def installed(file: Path, package: str) -> Path:
    """Return a file of a Debian package; raises `PeerMissingError` if it is not there."""
    if not file.exists():
        raise PeerMissingError(f"{file} is not installed; on Debian: apt-get install -y {package}")
    return file
