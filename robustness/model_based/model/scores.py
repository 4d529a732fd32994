"""What searches rank by: vector metrics, distances on the earth, BM25 and edit distances."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from itertools import product
from typing import Any, Final

from robustness.model_based.model.values import is_number

_EARTH_RADIUS_M: Final = 6_371_000
_K1: Final = 1.2
_B: Final = 0.75


def _is_vector(value: Any, dimension: int) -> bool:
    return isinstance(value, list) and len(value) == dimension and all(map(is_number, value))


def dot(value: Any, other: Sequence[float]) -> float | None:
    """Return the inner product; None if the value is no such vector."""
    return math.fsum(a * b for a, b in zip(value, other, strict=True)) if _is_vector(value, len(other)) else None


def cosine(value: Any, other: Sequence[float]) -> float | None:
    """Return the cosine similarity."""
    product = dot(value, other)
    return None if product is None else product / math.hypot(*value) / math.hypot(*other)


def euclidean(value: Any, other: Sequence[float]) -> float | None:
    """Return the L2 distance."""
    return math.dist(value, other) if _is_vector(value, len(other)) else None


def geo_distance(value: Any, other: Sequence[float]) -> float | None:
    """Return the metres between two positions [longitude, latitude], by the haversine formula."""
    if not _is_vector(value, 2):
        return None
    longitude, latitude, other_longitude, other_latitude = map(math.radians, (*value, *other))
    across = math.cos(latitude) * math.cos(other_latitude) * math.sin((longitude - other_longitude) / 2) ** 2
    return 2 * _EARTH_RADIUS_M * math.asin(min(1, math.sqrt(math.sin((latitude - other_latitude) / 2) ** 2 + across)))


def words_of(value: Any) -> list[str]:
    """Return the words of a text. The tester's vocabulary has only words that are their own stems."""
    return value.lower().replace(",", " ").split() if isinstance(value, str) else []


def bm25(texts: Mapping[str, Any], wanted: Sequence[str]) -> dict[str, float]:
    """Return the Okapi BM25 score of each text that has one of some words, by its key."""
    tokenized = {key: words for key, text in texts.items() if (words := words_of(text))}
    average = sum(map(len, tokenized.values())) / max(len(tokenized), 1)
    scores: dict[str, float] = {}
    for word in wanted:
        having = {key: words for key, words in tokenized.items() if word in words}
        rarity = math.log(1 + (len(tokenized) - len(having) + 0.5) / (len(having) + 0.5))
        for key, words in having.items():
            count = words.count(word)
            saturated = count * (_K1 + 1) / (count + _K1 * (1 - _B + _B * len(words) / average))
            scores[key] = scores.get(key, 0) + rarity * saturated
    return scores


def edit_distance(one: str, other: str) -> int:
    """Return the Damerau-Levenshtein distance, in which no letter is edited twice."""
    table = [list(range(len(other) + 1)), *[[row] + [0] * len(other) for row in range(1, len(one) + 1)]]
    for i, j in product(range(1, len(one) + 1), range(1, len(other) + 1)):
        table[i][j] = min(table[i - 1][j] + 1, table[i][j - 1] + 1, table[i - 1][j - 1] + (one[i - 1] != other[j - 1]))
        if i > 1 and j > 1 and one[i - 2 : i] == other[j - 2 : j][::-1]:
            table[i][j] = min(table[i][j], table[i - 2][j - 2] + 1)
    return table[-1][-1]
