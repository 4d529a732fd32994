"""A generated network of flights with the size and the hubs of a real one."""

from __future__ import annotations

from typing import Final, NamedTuple

import numpy as np

_ROUTES_PER_AIRPORT: Final = 20
_AIRPORTS_PER_AIRLINE: Final = 30
_COUNTRIES: Final = 40
_WORLD_KM: Final = 10_000
_NEARBY_KM: Final = 800


class Route(NamedTuple):
    """One airline's flight between the airports with two numbers."""

    source: int
    target: int
    airline: int
    km: int


def country(airport: int) -> int:
    """Return the number of an airport's country."""
    return airport % _COUNTRIES


def routes(airports: int) -> list[Route]:
    """Return routes in both directions, mostly between large and nearby airports. Lower numbers are larger."""
    random = np.random.default_rng(1)
    places, sizes = random.random((airports, 2)) * _WORLD_KM, 1 / (np.arange(airports) + airports / 100) ** 1.3
    airlines = 1 / (np.arange(max(airports // _AIRPORTS_PER_AIRLINE, 5)) + 10)
    found = set()
    for source, count in enumerate(random.multinomial(airports * _ROUTES_PER_AIRPORT // 2, sizes / sizes.sum())):
        km = np.linalg.norm(places - places[source], axis=1)
        appeal = sizes / (km + _NEARBY_KM) ** 3
        appeal[source] = 0
        targets = random.choice(airports, count, p=appeal / appeal.sum()).tolist()
        for target, airline in zip(
            targets, random.choice(len(airlines), count, p=airlines / airlines.sum()).tolist(), strict=True
        ):
            length = int(km[target]) + 1
            found |= {Route(source, target, airline, length), Route(target, source, airline, length)}
    return sorted(found)
