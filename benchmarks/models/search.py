"""Full-text tasks on WordNet, beside tantivy."""

from __future__ import annotations

import statistics
from collections import Counter
from collections.abc import Callable, Collection, Iterator, Sequence
from string import ascii_lowercase
from typing import Any, Final

from benchmarks.bench import Bench
from benchmarks.figures import Figure
from benchmarks.load import dictionaries
from benchmarks.load.dictionaries import Synset
from benchmarks.models import tasks
from benchmarks.models.bm25 import Scores, TextField, added
from benchmarks.models.tasks import TOP, TOP_READS, Grader, Params, PeerCall, Task, equal_to, top_of
from benchmarks.peers import tantivy
from benchmarks.peers.tantivy import Tantivy

_INPUTS: Final = 8
_YEAR: Final = 2020
_BEST: Final = "SORT BM25(d) DESC LIMIT 10 RETURN d.n"
_SPELLING_WEIGHT: Final = 0.8
"""What `MATCH_TEXT` adds to the score of a word's stem, for the form in which it was typed."""
_FULL_SIZE: Final = 100_000
"""With this `Bench.stored`, a long run has all entries."""


def _any_word(path: str = "d.body", text: str = "@text") -> str:
    return f'ANALYZER({path} IN TOKENS({text}, "text_en"), "text_en")'


_SEARCH: Final = f"FOR d IN entries SEARCH {_any_word()}"


def run(bench: Bench) -> list[Figure]:
    """Measure the tasks on a fifth of WordNet, or on all."""
    entries = list(dictionaries.synsets())[:: max(_FULL_SIZE // bench.stored, 1) * (1 if bench.is_long else 5)]
    rows = [_row(number, entry) for number, entry in enumerate(entries)]
    with tasks.Peers(bench) as peers, tasks.node(bench) as node:
        peer = peers.start(tantivy.NAME, tantivy.indexed(bench.programs, rows))
        bench.say(f"storing {len(rows):,} entries")
        for name, step in (("entries", 1), ("notes", 10)):
            collection = node.db.collection(name)
            collection.put_many({f"e{row['n']}": _document(row, entries[row["n"]]) for row in rows[::step]})
            collection.create_index(["title", "body"], type="fulltext", analyzer="text_en")
        search = _SearchTasks(rows, peer)
        chosen = [*search.ranked(), *search.composed(), *search.counted(), *search.typed()]
        outcomes = tasks.measure_all(bench, node, chosen)
        return [*tasks.figures(outcomes, f"{len(rows):,} entries of WordNet 3.0"), *peers.missing]


def _comments(entry: Synset) -> list[str]:
    return [*filter(None, entry.examples), entry.names[0]]


def _row(number: int, entry: Synset) -> dict[str, Any]:
    title = " ".join(entry.names)
    texts = {"title": title, "body": entry.definition or title, "comments": " ".join(_comments(entry))}
    return {"n": number, "year": 2000 + number * 7 % 25, "category": entry.category, **texts}


def _document(row: dict[str, Any], entry: Synset) -> dict[str, Any]:
    return {**row, "comments": [{"text": text} for text in _comments(entry)], "meta": {"title": row["title"]}}


def _among(matches: Callable[[Params], Collection[int]]) -> Grader:
    """Return a grader for ten matches in any order, where the ranking is a matter of taste."""
    return lambda params, answer: top_of(lambda _: dict.fromkeys(matches(params), 1))(params, answer)


def _one_edit_from(word: str) -> set[str]:
    cuts = [(word[:at], word[at:]) for at in range(len(word) + 1)]
    changed = {left + new + right[skip:] for left, right in cuts for new in ["", *ascii_lowercase] for skip in (0, 1)}
    return changed | {left + right[1::-1] + right[2:] for left, right in cuts}


class _SearchTasks:
    """Makes the tasks for some rows. Their words are drawn from the 100th to the 1,000th most frequent."""

    def __init__(self, rows: Sequence[dict[str, Any]], peer: Tantivy | None) -> None:
        self._rows, self._peer = rows, peer
        self._body, self._title = (TextField([row[name] for row in rows]) for name in ("body", "title"))
        self._spellings = TextField([row["body"] for row in rows], is_stemmed=False)
        self._frequencies = Counter(word for row in rows for word in row["body"].split())
        self._words = [word for word, _ in self._frequencies.most_common(1000)[100:] if word.isalpha()]
        pairs = zip(self._words[:400:50], self._words[400::50], strict=False)
        self._inputs = [{"text": f"{first} {second}", "first": first, "second": second} for first, second in pairs]

    def ranked(self) -> Iterator[Task]:
        """Yield the searches of one loop."""
        body, title = self._body, self._title
        yield self._top("top ten", f"{_SEARCH} {_BEST}", self._scores, "{text}")
        yield self._top(
            "field weights",
            f"{_SEARCH} OR BOOST({_any_word('d.title')}, 3) {_BEST}",
            lambda params: added(self._scores(params), *[title.scores(params["text"])] * 3),
            "{text} title:{first}^3 title:{second}^3",
        )
        unwanted = body.scores("of")
        yield self._top(
            "Boolean",
            f"{_SEARCH} AND {_any_word(text=repr('a'))} AND NOT {_any_word(text=repr('of'))} {_BEST}",
            lambda params: {
                number: score + required[number]
                for required in [body.scores("a")]
                for number, score in self._scores(params).items()
                if number in required and number not in unwanted
            },
            "+({text}) +a -of",
        )
        yield Task(
            "phrase",
            f'FOR d IN entries SEARCH PHRASE(d.body, CONCAT("the ", @first), "text_en") {_BEST}',
            self._inputs,
            _among(lambda params: body.with_phrase(f"the {params['first']}")),
            self._call(lambda peer, params: peer.top('"the {first}"'.format(**params))),
            TOP_READS,
        )
        yield Task(
            "fifth page",
            f"{_SEARCH} SORT BM25(d) DESC LIMIT 40, 10 RETURN d.n",
            self._inputs,
            top_of(self._scores, 40),
            self._call(lambda peer, params: peer.top(params["text"], offset=40)),
            TOP_READS,
        )
        filtered = f"+({{text}}) +year:{_YEAR}^0"
        yield self._top("FILTER after SEARCH", f"{_SEARCH} FILTER d.year == {_YEAR} {_BEST}", self._of_year, filtered)
        yield self._top("a number inside SEARCH", f"{_SEARCH} AND d.year == {_YEAR} {_BEST}", self._of_year, filtered)
        comments = TextField([row["comments"] for row in self._rows])
        yield self._top(
            "array of objects",
            f"FOR d IN entries SEARCH {_any_word('d.comments[*].text')} {_BEST}",
            lambda params: comments.scores(params["text"]),
            "comments:{first} comments:{second}",
        )
        yield self._top(
            "nested attribute",
            f"FOR d IN entries SEARCH {_any_word('d.meta.title')} {_BEST}",
            lambda params: title.scores(params["text"]),
            "title:{first} title:{second}",
        )
        nothing = self._call(lambda peer, params: peer.top(params["text"]))
        yield Task("empty input", f"{_SEARCH} {_BEST}", [{"text": ""}], equal_to(lambda _: []), nothing, TOP_READS)

        def by_score_and_number(params: Params) -> list[int]:
            scores = self._scores(params)
            return sorted(scores, key=lambda number: (-round(scores[number], 9), number))[:TOP]

        yield Task(
            "second sort key",
            f"{_SEARCH} SORT BM25(d) DESC, d.n LIMIT 10 RETURN d.n",
            self._inputs,
            equal_to(by_score_and_number),
            self._call(lambda peer, params: peer.top(params["text"])),  # it breaks ties by the order of insertion
            TOP_READS,
        )

    def composed(self) -> Iterator[Task]:
        """Yield the searches within larger statements."""
        yield self._top("subquery", f"LET best = ({_SEARCH} {_BEST}) FOR n IN best RETURN n", self._scores, "{text}")
        yield self._top(
            "terms from a LET",
            f"""LET terms = TOKENS(@text, "text_en")
                FOR d IN entries SEARCH ANALYZER(d.body IN terms, "text_en") {_BEST}""",
            self._scores,
            "{text}",
        )
        notes = TextField([row["body"] for row in self._rows[::10]])
        of_entries = top_of(self._scores)
        of_notes = top_of(lambda params: {10 * at: score for at, score in notes.scores(params["text"]).items()})
        yield Task(
            "two collections",
            f"FOR best IN [({_SEARCH} {_BEST}), (FOR d IN notes SEARCH {_any_word()} {_BEST})] RETURN best",
            self._inputs,
            lambda params, answer: (of_entries(params, answer[0]) + of_notes(params, answer[1])) / 2,
            reads_max=TOP_READS,
        )

    def counted(self) -> Iterator[Task]:
        """Yield totals and facets, which need no documents."""
        yield Task(
            "total hits, with common words",
            f"{_SEARCH} COLLECT WITH COUNT INTO hits RETURN hits",
            [{"text": f"the {params['first']} of a {params['second']}"} for params in self._inputs[:3]],
            equal_to(lambda params: [len(self._scores(params))]),
            self._call(lambda peer, params: [peer.count(params["text"])]),
            0,
        )
        yield Task(
            "facets",
            f"{_SEARCH} COLLECT category = d.category WITH COUNT INTO hits SORT category RETURN [category, hits]",
            self._inputs,
            equal_to(lambda params: sorted(Counter(self._rows[n]["category"] for n in self._scores(params)).items())),
            self._call(lambda peer, params: peer.facets(params["text"], "category")),
            0,
        )

    def typed(self) -> Iterator[Task]:
        """Yield the tasks of a search box."""
        body, long = self._body, [word for word in self._words if len(word) >= 6]

        def completions(params: Params) -> Scores:
            return body.scores(
                " ".join([params["text"], *(w for w in self._frequencies if w.startswith(params["text"]))])
            )

        yield Task(
            "search as you type",
            f"FOR d IN entries SEARCH MATCH_TEXT(d.body, @text, {{typos: false}}) {_BEST}",
            [{"text": word[:4]} for word in long[:: len(long) // _INPUTS]],
            _among(completions),
            self._call(lambda peer, params: peer.fuzzy(params["text"], edits=0, is_prefix=True)),
            TOP_READS,
        )
        known = {*self._frequencies, *body.postings}
        typos = [(word[:2] + word[3:1:-1] + word[4:], word) for word in long if len(word) < 8 and word[2] != word[3]]
        clear = [{"text": typo, "word": word} for typo, word in typos if _one_edit_from(typo) & known == {word}]
        yield Task(
            "typo tolerance",
            f"FOR d IN entries SEARCH MATCH_TEXT(d.body, @text, {{prefix: false}}) {_BEST}",
            clear[:_INPUTS],
            _among(lambda params: body.scores(params["word"])),
            self._call(lambda peer, params: peer.fuzzy(params["text"], edits=1, is_prefix=False)),
            TOP_READS,
        )
        exact = "typos: false, prefix: false"
        yield Task(
            "highlighting",
            f"""FOR d IN entries SEARCH MATCH_TEXT(d.body, @first, {{{exact}}}) SORT BM25(d) DESC LIMIT 10
                RETURN [d.n, HIGHLIGHT(d.body, @first, {{{exact}, fragmentSize: 0}})[0]]""",
            self._inputs,
            self._grade_marks,
            self._call(lambda peer, params: peer.highlighted(params["first"])),
            TOP_READS,
        )
        yield Task(
            "synonyms",
            f"FOR d IN entries SEARCH MATCH_TEXT(d.body, @typed, {{{exact}, synonyms: @groups}}) {_BEST}",
            [{**params, "typed": "qqq", "groups": [["qqq", *params["text"].split()]]} for params in self._inputs],
            _among(self._scores),
            self._call(lambda peer, params: peer.top(params["text"])),
            TOP_READS,
        )
        yield self._top(
            "stop words",
            f"""FOR d IN entries SEARCH MATCH_TEXT(d.body, CONCAT("the ", @first), {{{exact}, stopWords: ["the"]}})
                {_BEST}""",
            self._typed_scores,
            "{first}",
        )

    def _grade_marks(self, params: Params, answer: Sequence[tuple[int, str]]) -> float:
        wanted = self._body.stems(params["first"])

        def marked(number: int) -> str:
            pairs = zip(self._rows[number]["body"].split(), self._body.terms[number], strict=True)
            return " ".join(f"<mark>{word}</mark>" if term in wanted else word for word, term in pairs)

        ranking = top_of(self._typed_scores)(params, [number for number, _ in answer])
        return ranking and ranking * statistics.mean(text == marked(number) for number, text in answer)

    def _scores(self, params: Params) -> Scores:
        return self._body.scores(params["text"])

    def _typed_scores(self, params: Params) -> Scores:
        spelled = self._spellings.scores(params["first"])
        return added(self._body.scores(params["first"]), {n: _SPELLING_WEIGHT * one for n, one in spelled.items()})

    def _of_year(self, params: Params) -> Scores:
        return {number: score for number, score in self._scores(params).items() if self._rows[number]["year"] == _YEAR}

    def _top(self, name: str, statement: str, scores: Callable[[Params], Scores], theirs: str) -> Task:
        call = self._call(lambda peer, params: peer.top(theirs.format(**params)))
        return Task(name, statement, self._inputs, top_of(scores), call, TOP_READS)

    def _call(self, ask: Callable[[Tantivy, Params], Any]) -> PeerCall | None:
        peer = self._peer
        return PeerCall(tantivy.NAME, lambda params: ask(peer, params)) if peer else None
