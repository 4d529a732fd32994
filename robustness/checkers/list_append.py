"""List-append checker: transactions that append unique elements to lists and read them are strictly serializable.

A list shows the order of all its versions, and each element names its writer. So reads reveal the dependencies between
transactions, and checking needs no search. A transaction of unknown outcome committed if one of its elements was read.

Source: Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations", 2020.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import pairwise
from typing import Final, NamedTuple

from robustness.checkers import Verdict, verdict
from robustness.checkers.dependencies import DependencyGraph, Kind
from robustness.history import Append, ReadList, Transaction

NAME = "list-append"
_ELEMENTS_SHOWN: Final = 4


class _Observation(NamedTuple):
    """A list as others left it: without the reader's own appends. The final state has no reader."""

    reader: int | None
    key: str
    elements: tuple[int, ...]


def check(transactions: Iterable[Transaction], final: Mapping[str, Sequence[int]]) -> Verdict:
    """Check a history, given the lists at its end. `checked` counts the committed transactions.

    Each problem begins with the name of its anomaly:

    - internal: a read contradicts the earlier steps of its own transaction;
    - garbage, duplicate: an element that was never appended to that list, or that occurs twice;
    - G1a, G1b: an element of a refused transaction was read, or a state in the middle of a transaction;
    - incompatible-order: of two reads of a list, neither is a prefix of the other;
    - lost: an element of a committed transaction is missing at the end;
    - G0, G1c, G-single, G2: a cycle (see `dependencies`).
    """
    with_lists = [each for each in transactions if any(isinstance(step, Append | ReadList) for step in each.steps)]
    analysis = _Analysis(sorted(with_lists, key=lambda each: each.invoked), final)
    return verdict(NAME, dict.fromkeys(analysis.problems()), len(analysis.committed))


class _Analysis:
    """Transactions are numbered in the order of their invocation."""

    def __init__(self, history: Sequence[Transaction], final: Mapping[str, Sequence[int]]) -> None:
        self._history = history
        self._final = final
        self._writers = {
            step: number for number, each in enumerate(history) for step in each.steps if isinstance(step, Append)
        }
        reads = [step for each in history if each.ok for step in each.steps if isinstance(step, ReadList)]
        seen = {(read.key, element) for read in reads for element in read.elements}
        seen |= {(key, element) for key, elements in final.items() for element in elements}
        self.committed = {number for number, each in enumerate(history) if each.ok} | {
            number
            for append, number in self._writers.items()
            if history[number].outcome == "unknown" and (append.key, append.element) in seen
        }

    def problems(self) -> Iterator[str]:
        observations = [_Observation(None, key, tuple(elements)) for key, elements in self._final.items()]
        for number in sorted(self.committed):
            yield from self._observe(number, observations)
        orders: dict[str, _Observation] = {}
        for observation in sorted(observations, key=lambda each: -len(each.elements)):
            longest = orders.setdefault(observation.key, observation)
            is_prefix = observation.elements == longest.elements[: len(observation.elements)]
            if not is_prefix:
                yield self._divergence(longest, observation)
            if longest is observation or not is_prefix:
                yield from self._impossible_elements(observation)
            yield from self._intermediate_read(observation)
        yield from self._lost_appends()
        graph = self._graph(observations, {key: longest.elements for key, longest in orders.items()})
        yield from (cycle.explain(self._describe) for cycle in graph.cycles())

    def _observe(self, number: int, observations: list[_Observation]) -> Iterator[str]:
        """Add what a transaction saw of the others to `observations`, and yield its internal anomalies."""
        before: dict[str, tuple[int, ...]] = {}
        appended: dict[str, tuple[int, ...]] = {}
        for step in self._history[number].steps:
            if isinstance(step, Append):
                appended[step.key] = (*appended.get(step.key, ()), step.element)
            elif isinstance(step, ReadList):
                own = appended.get(step.key, ())
                if step.key not in before:
                    before[step.key] = tuple(
                        element for element in step.elements if self._writers.get(Append(step.key, element)) != number
                    )
                    observations.append(_Observation(number, step.key, before[step.key]))
                if step.elements != (expected := before[step.key] + own):
                    yield (
                        f"internal: {self._describe(number)} read {step.key} as {_show(step.elements)}, "
                        f"where its earlier steps imply {_show(expected)}"
                    )

    def _divergence(self, one: _Observation, other: _Observation) -> str:
        length = next(at for at, (a, b) in enumerate(zip(one.elements, other.elements, strict=False), 1) if a != b)
        return (
            f"incompatible-order: {one.key} begins with {_show(one.elements[:length])} "
            f"for {self._describe(one.reader)}, but with {_show(other.elements[:length])} "
            f"for {self._describe(other.reader)}"
        )

    def _impossible_elements(self, observation: _Observation) -> Iterator[str]:
        reader, key, elements = observation
        for element, count in Counter(elements).items():
            writer = self._writers.get(Append(key, element))
            if count > 1:
                yield f"duplicate: {key} has {element} {count} times for {self._describe(reader)}"
            if writer is None:
                yield f"garbage: {key} has {element}, which nobody appended, for {self._describe(reader)}"
            elif self._history[writer].outcome == "refused":
                yield f"G1a: {key} has {element} for {self._describe(reader)}, from {self._describe(writer)}"

    def _intermediate_read(self, observation: _Observation) -> Iterator[str]:
        reader, key, elements = observation
        if elements and (writer := self._writers.get(Append(key, elements[-1]))) is not None:
            last = self._appended(writer, key)[-1]
            if last != elements[-1]:
                yield (
                    f"G1b: {key} ends with {elements[-1]} for {self._describe(reader)}, "
                    f"but {self._describe(writer)} went on to append {last}"
                )

    def _lost_appends(self) -> Iterator[str]:
        places = {key: {element: at for at, element in enumerate(elements)} for key, elements in self._final.items()}
        for append, writer in self._writers.items():
            if writer not in self.committed:
                continue
            key, place_of = append.key, places.get(append.key, {})
            if append.element not in place_of:
                yield f"lost: {key} lacks {append.element} at the end, from {self._describe(writer)}"
            elif (found := [place_of[one] for one in self._appended(writer, key) if one in place_of]) != sorted(found):
                yield f"internal: {key} has the elements of {self._describe(writer)} out of order"

    def _appended(self, number: int, key: str) -> list[int]:
        return [step.element for step in self._history[number].steps if isinstance(step, Append) and step.key == key]

    def _graph(self, observations: Iterable[_Observation], orders: Mapping[str, Sequence[int]]) -> DependencyGraph:
        history = self._history
        graph = DependencyGraph({one: (history[one].invoked, history[one].completed) for one in self.committed})

        def depend(earlier: int | None, later: int | None, kind: Kind, reason: str) -> None:
            if earlier is not None and later is not None and {earlier, later} <= self.committed:
                graph.add(earlier, later, kind, reason)

        def writer(key: str, element: int) -> int | None:
            return self._writers.get(Append(key, element))

        for key, order in orders.items():
            for first, second in pairwise(dict.fromkeys(order)):
                depend(writer(key, first), writer(key, second), Kind.WW, f"appended {second} to {key} after {first}")
        for reader, key, elements in observations:
            order = orders[key]
            if elements:
                depend(writer(key, elements[-1]), reader, Kind.WR, f"read {elements[-1]} in {key}")
            if len(elements) < len(order) and elements == order[: len(elements)]:
                missed = order[len(elements)]
                depend(
                    reader, writer(key, missed), Kind.RW, f"appended {missed} to {key}, which the former did not see"
                )
        return graph

    def _describe(self, number: int | None) -> str:
        return "the final read" if number is None else self._history[number].describe(number)


def _show(elements: Sequence[int]) -> str:
    cut = "..., " if len(elements) > _ELEMENTS_SHOWN else ""
    return f"[{cut}{', '.join(map(str, elements[-_ELEMENTS_SHOWN:]))}]"
