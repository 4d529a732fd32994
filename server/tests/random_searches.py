"""Random searches of a catalog. Each must give what its statement gives without any optimizer rule, by scans."""

from __future__ import annotations

from random import Random
from typing import Any

import themis

_WORDS = ["red", "wireless", "wired", "mouse", "table", "lamp", "guitar", "steel", "oak", "small"]
_ODD = [None, True, "text", [], [None], [3, "t1"], [[3]], {"a": 1}, 12.0, 2**53 + 1, "2024-01-05T01:00:00+01:00"]
_SORTS = [None, None, ["price"], ["-price", "brand"], ["-day"], ["brand", "-_key"]]


class Catalog:
    """Products whose attributes have many values, some of them of an unexpected type."""

    def __init__(self, db: themis.Database, count: int, seed: int) -> None:
        self._random, self._count = Random(seed), count
        self._products = db.collection("catalog")
        self._products.put_many({f"p{n}": self._product() for n in range(count)})
        self._products.create_index(["title"], type="fulltext", analyzer="text_en")
        self._products.create_index(["article"])

    def _product(self) -> dict[str, Any]:
        random = self._random
        return {
            "title": " ".join(random.choices(_WORDS, k=random.randint(1, 4))),
            "brand": random.choice([None, *[f"b{n}" for n in range(7)]]),
            "price": random.choice([None, True, 12.0, 12]) if random.random() < 0.05 else random.randrange(2000) / 4,
            "day": f"2024-{random.randint(1, 12):02}-{random.randint(1, 28):02}",
            "article": random.choice(_ODD) if random.random() < 0.05 else random.randrange(300),
            "tags": random.choice(_ODD) if random.random() < 0.05 else [f"t{random.randrange(12)}" for _ in range(3)],
            "variants": [{"size": random.randrange(4)} for _ in range(random.randrange(3))],
        }

    def write(self) -> None:
        """Replace, add and delete some products."""
        keys = [f"p{n}" for n in self._random.sample(range(self._count + 50), 23)]
        self._products.put_many({key: self._product() for key in keys[3:]})
        self._products.delete_where({"_key": {"$in": keys[:3]}})

    def _options(self) -> dict[str, Any]:
        random = self._random
        conditions = {
            "price": random.choice([{"$lt": random.randrange(500)}, {"$gte": 12, "$lte": 300.25}, {"$ne": 12}]),
            "day": {"$gt": f"2024-{random.randint(1, 12):02}-05T01:00:00+01:00"},
            "article": random.choice([{"$in": random.sample(range(300), 9)}, random.randrange(300), None]),
            "tags": random.choice(["t1", {"$nin": ["t2", "t3"]}, {"$all": ["t1", "t4"]}, [], None, {"$size": 3}]),
            "variants.size": random.randrange(4),
            "brand": {"$regex": "b[12]"},
        }
        return {
            "filter": dict(random.sample(list(conditions.items()), random.randrange(3))),
            "facets": random.sample(["brand", "tags", "variants.size", "article"], random.randrange(3)),
            "sort": random.choice(_SORTS),
            "group_by": random.choice([None, None, "article", "brand"]),
            "offset": random.choice([0, 0, 7]),
            "limit": random.choice([5, 40]),
        }

    def check(self, db: themis.Database, searches: int) -> None:
        """Search through a connection, and compare."""
        for _ in range(searches):
            query = self._random.choice(["", "", "gutiar", "oak tab", '"red mouse" lamp', "steel -small"])
            options = self._options()
            found = db.collection("catalog").search(query, **options)
            (scanned,) = db.query(found.aql, found.bind_vars, optimizer_rules=["-all"], cache=False)
            facets = {
                path: [{"value": one.value, "count": one.count} for one in some] for path, some in found.facets.items()
            }
            hits = [(hit.document["_key"], hit.document["_rev"], hit.score) for hit in found.hits]
            case = query, options
            assert (found.total, facets) == (scanned["total"], scanned.get("facets", {})), case
            assert hits == [
                (one["document"]["_key"], one["document"]["_rev"], one["score"]) for one in scanned["hits"]
            ], case
