"""Stores indexes of every type, a schema, edges and points: `python released_models.py ENDPOINT`.

The caller puts the Python SDK of release 0.7 on the PYTHONPATH, the last one that works with all earlier servers.
"""

from __future__ import annotations

import sys
from typing import Any

import httpx

import themis

PLOTS = 120
INDEXES: dict[str, dict[str, Any]] = {
    "by_n": {"fields": ["n"], "stored": ["tags"]},
    "by_tag": {"fields": ["tags[*]"], "sparse": True},
    "by_shape": {"fields": ["shape"], "type": "geo"},
    "by_place": {"fields": ["lat", "lon"], "type": "geo"},
    "by_end": {"fields": ["ends"], "type": "ttl"},
}
_SCHEMA = {"required": ["sku"], "properties": {"stock": {"default": 0}, "mail": {"format": "email"}}}
_FORMAT_ASSERTION = {"$vocabulary": {"https://json-schema.org/draft/2020-12/vocab/format-assertion": True}}
POINTS = [{"time": 1_900_000_000_000 + n, "usage": n / 4} for n in range(50)]


def plot(number: int) -> dict[str, Any]:
    """Return a triangle at its own longitude: counter-clockwise, clockwise, or in a collection."""
    ring = [[number, 10], [number + 0.5, 10], [number, 10.5], [number, 10]]
    shape: dict[str, Any] = {"type": "Polygon", "coordinates": [ring[::-1] if number % 3 else ring]}
    if number % 3 == 2:
        shape = {"type": "GeometryCollection", "geometries": [shape]}
    return {"n": number, "tags": [f"t{number}"], "shape": shape, "lat": 10, "lon": number, "ends": "2999-01-01"}


def main(endpoint: str) -> None:
    with themis.ThemisClient([endpoint], namespace="models", timeout=60) as db:
        db.collection("plots").put_many({f"p{number}": plot(number) for number in range(PLOTS)})
        for name, index in INDEXES.items():
            db.create_index("plots", name=name, wait=True, **index)
        db.create_collection("goods", "relational")
        enforces_formats = httpx.get(f"{endpoint}/version", verify=False).json()["server"].startswith("0.3.")
        db.set_schema("goods", _SCHEMA if enforces_formats else _SCHEMA | _FORMAT_ASSERTION, primary_key=["sku"])
        db.put("relational", "goods", "tea", {"sku": "tea"})
        db.put("graph", "borders", "b", {"_from": "plots/p1", "_to": "plots/p2"})
        db.append_points("cpu", POINTS, tags={"host": "a"})


if __name__ == "__main__":
    main(sys.argv[1])
