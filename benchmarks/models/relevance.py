"""The relevance of `collection.search` by words, by vectors and by both, on two collections.

The first has chosen the defaults: the summary of a docstring is the query for its function in Python's library.

The second is held out, and is a reverse dictionary. A query is the definition of a noun in Webster's dictionary of
1913. The documents are entries of WordNet, and the relevant one is the entry for that noun. Other people wrote it
decades later, so its words often differ.
"""

from __future__ import annotations

import math
import re
import statistics
from collections import Counter
from collections.abc import Callable, Sequence
from random import Random
from string import ascii_lowercase
from typing import Any, Final, NamedTuple

from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Threshold
from benchmarks.load import dictionaries, python_functions
from benchmarks.models import tasks
from benchmarks.peers import minilm, tantivy

_WORDS: Final = range(6, 41)
_HYBRID: Final = "hybrid"
_SUMMARY_WORDS: Final = range(3, 26)
_CODE_CHARACTERS: Final = 300
_WEIGHTS: Final = (1, 3)


class JudgedQuery(NamedTuple):
    """A query, the same with a typo, and the number of its relevant document."""

    text: str
    misspelled: str
    relevant: int


Ranker = Callable[[str, list[float]], Sequence[int]]


def run(bench: Bench) -> list[Figure]:
    """Rank by words, by vectors and by both."""
    return [*_held_out(bench), _tuning(bench)]


def _tuning(bench: Bench) -> Figure:
    functions = [one for one in python_functions.functions() if len(one.summary.split()) in _SUMMARY_WORDS]
    Random(1).shuffle(functions)
    summaries = Counter(one.summary for one in functions)
    functions = [one for one in functions if summaries[one.summary] == 1][: bench.stored // 80]
    rows = [{"n": n, "title": one.name, "body": one.code[:_CODE_CHARACTERS]} for n, one in enumerate(functions)]
    queries = [re.sub(r'"|(?<!\S)-', " ", one.summary) for one in functions[: bench.stored // 400]]
    bench.say(f"embedding {len(rows):,} functions and {len(queries)} summaries")
    texts = [*queries, *[f"{row['title']}: {row['body']}" for row in rows]]
    vectors = minilm.embed(bench.programs, texts).astype(float).round(6).tolist()
    with tasks.node(bench) as node:
        stored = node.db.collection("functions")
        stored.put_many({f"f{n}": {**row, "embedding": vectors[len(queries) + n]} for n, row in enumerate(rows)})

        def score(*, has_text: bool = True, has_vector: bool = True, weight: float | None = None) -> float:
            options: dict[str, Any] = {"fields": ["title", "body"], "vector_weight": weight}
            pages = (
                stored.search(text * has_text, vector=vector if has_vector else None, **options)
                for text, vector in zip(queries, vectors, strict=False)
            )
            return statistics.mean(ndcg([hit.document["n"] for hit in one.hits], n) for n, one in enumerate(pages))

        found = {"text": score(has_vector=False), "vector": score(has_text=False), _HYBRID: score()}
        found |= {f"{_HYBRID}, `vector_weight` {weight}": score(weight=weight) for weight in _WEIGHTS}
    grid = Grid(("search", "nDCG@10"), tuple((name, f"{value:.3f}") for name, value in found.items()))
    note = f"{len(queries)} summaries of docstrings as queries for {len(rows):,} functions of Python's library"
    gain = found[_HYBRID] / max(found["text"], found["vector"])
    return Figure(
        "nDCG@10 of hybrid search, relative to its better part, where it was tuned",
        gain,
        "×",
        Threshold(1),
        note=note,
        grid=grid,
    )


def _held_out(bench: Bench) -> list[Figure]:
    rows, queries = collection(bench.stored // 20, bench.stored // 400)
    bench.say(f"embedding {len(rows):,} entries and {len(queries)} queries")
    texts = [f"{row['title']}: {row['body']}" for row in rows]
    texts += [text for query in queries for text in (query.text, query.misspelled)]
    vectors = dict(zip(texts, minilm.embed(bench.programs, texts).astype(float).round(6).tolist(), strict=True))
    with tasks.Peers(bench) as peers, tasks.node(bench) as node:
        peer = peers.start(tantivy.NAME, tantivy.indexed(bench.programs, rows))
        entries = node.db.collection("entries")
        entries.put_many({f"e{n}": {**row, "embedding": vectors[texts[n]]} for n, row in enumerate(rows)})
        entries.create_index(["title", "body"], type="fulltext", analyzer="text_en")

        def search(text: str, **options: Any) -> list[int]:
            return [hit.document["n"] for hit in entries.search(text, **options).hits]

        rankers: dict[str, Ranker] = {
            "text": lambda text, _: search(text),
            "vector": lambda _, vector: search("", vector=vector),
            _HYBRID: lambda text, vector: search(text, vector=vector),
            "text, without typos and prefix": lambda text, _: search(text, typos=False, prefix=False),
        }
        if peer:
            rankers[tantivy.NAME] = lambda text, _: peer.top(f"{text} title:({text})")
        as_written = [(query.text, query.relevant) for query in queries]
        misspelled = [(query.misspelled, query.relevant) for query in queries]
        found = {}
        for name, rank in rankers.items():
            found[name] = [
                statistics.mean(ndcg(rank(text, vectors[text]), relevant) for text, relevant in pairs)
                for pairs in (as_written, misspelled)
            ]
            bench.say(f"{name}: {found[name][0]:.3f}, with a typo {found[name][1]:.3f}")
    table = [(name, f"{right:.3f}", f"{typo:.3f}", f"{1 - typo / right:.1%}") for name, (right, typo) in found.items()]
    grid = Grid(("search", "nDCG@10", "with a typo in each query", "loss"), tuple(table))
    note = f"{len(queries)} of Webster's definitions (1913) as queries for {len(rows):,} entries of WordNet 3.0"
    gain = found[_HYBRID][0] / max(found["text"][0], found["vector"][0])
    return [
        Figure("nDCG@10 of hybrid search, relative to its better part", gain, "×", Threshold(1), note=note, grid=grid),
        *(
            Figure(f"nDCG@10 of {name} search with a typo", found[name][1] / found[name][0], "share", Threshold(0.9))
            for name in ("text", _HYBRID)
        ),
        *peers.missing,
    ]


def collection(documents: int, queries: int) -> tuple[list[dict[str, Any]], list[JudgedQuery]]:
    """Draw nouns that have one sense in both dictionaries. A query must not contain a name of its entry."""
    nouns, definitions, random = list(dictionaries.synsets(("noun",))), dictionaries.websters_nouns(), Random(1)
    senses = Counter(name for noun in nouns for name in noun.names)
    pairs = [
        (noun, definitions[name])
        for noun in nouns
        for name in noun.names[:1]
        if senses[name] == 1 and name in definitions
    ]
    chosen = random.sample(pairs, min(documents, len(pairs)))
    usable = [
        (number, text)
        for number, (noun, text) in enumerate(chosen)
        if len(text.split()) in _WORDS and not any(name in text for name in noun.names)
    ]
    rows = [{"n": n, "title": " ".join(noun.names), "body": noun.definition} for n, (noun, _) in enumerate(chosen)]
    return rows, [JudgedQuery(text, with_typo(text, random), number) for number, text in usable[:queries]]


def with_typo(text: str, random: Random) -> str:
    """Delete, insert, replace or swap a letter in the longest word, which tends to matter most."""
    words = text.split()
    word = typo = max(words, key=len)
    while typo == word:
        at, letter = random.randrange(len(word) - 1), random.choice(ascii_lowercase)
        left, first, second, right = word[:at], word[at], word[at + 1], word[at + 2 :]
        typo = left + random.choice([first, first + letter + second, first + letter, second + first]) + right
    words[words.index(word)] = typo
    return " ".join(words)


def ndcg(ranking: Sequence[int], relevant: int) -> float:
    """Return the normalized discounted cumulative gain of the first ten, if one document is relevant."""
    return 1 / math.log2(ranking.index(relevant) + 2) if relevant in ranking[: tasks.TOP] else 0
