"""`search` of a `connect` handle against a real node."""

from collections.abc import Iterator
from dataclasses import asdict
from datetime import timedelta
from decimal import Decimal

import numpy as np
import pytest
from pydantic import BaseModel, Field

import themis
from themis import ConfigurationError, Database, FacetCount, QueryWarning, ThemisClient

pytestmark = pytest.mark.medium

LONG = Decimal("12345678901234567890.10")


class Product(BaseModel):
    key: str = Field(alias="_key")
    title: str = Field(alias="name")
    brand: str = Field(alias="maker")
    price: Decimal = LONG
    battery: timedelta = timedelta(hours=1)
    vector: list[float] = Field([1, 0], alias="v")


BUDS = Product(_key="buds", name="Wireless earbuds", maker="Acme", battery=timedelta(hours=8), v=[0, 1])
MOUSE = Product(_key="mouse", name="Wireless mouse", maker="Bolt")


@pytest.fixture
def db(endpoint: str, namespace: str) -> Iterator[Database]:
    with themis.connect(f"{endpoint}/{namespace}") as database:
        database.collection("products", Product).put_many([BUDS, MOUSE])
        yield database


def test_a_typed_handle_searches_by_its_field_names(db: Database) -> None:
    products = db.collection("products", Product)
    long_lasting = {"battery": {"$gt": timedelta(hours=2)}}
    found = products.search("wireles", fields={"title": 2}, filter=long_lasting, facets="brand", highlight=True)
    (hit,) = found.hits
    assert (hit.document, hit.highlights) == (BUDS, {"title": ["<mark>Wireless</mark> earbuds"]})
    assert (found.total, found.facets) == (1, {"brand": [FacetCount("Acme", 1)]})
    assert db.query(found.aql, found.bind_vars)[0]["total"] == 1
    nearest = products.search(vector=np.array([1, 0.1], np.float32), vector_field="vector")
    assert [hit.document for hit in nearest.hits] == [MOUSE, BUDS]
    products.create_index("title", type="fulltext", analyzer="text_en")
    assert products.search("mouse", highlight=True).hits[0].highlights == {"title": ["Wireless <mark>mouse</mark>"]}


def test_hits_are_grouped_sorted_and_projected_by_field_names(db: Database) -> None:
    products = db.collection("products", Product)
    products.put_many([Product(_key="pad", name="Wireless pad for a mouse", maker="Bolt")])
    found = products.search("wireless", fields="title", sort={"title": -1}, group_by="brand", projection="title")
    assert [hit.document["name"] for hit in found.hits] == ["Wireless pad for a mouse", "Wireless earbuds"]
    assert (found.total, "maker" in found.hits[0].document) == (2, False)
    near = products.search(vector=[0, 1], vector_field="vector", min_similarity=0.5, projection={"vector": 0})
    assert [(hit.document["_key"], "v" in hit.document) for hit in near.hits] == [("buds", False)]
    assert products.search(facets="brand", facet_limit=1).facets_omitted == {"brand": 1}


async def test_documents_are_those_of_find(db: Database, endpoint: str, namespace: str) -> None:
    products = db.collection("products")
    found = products.search("mouse", fields=["name"], consistency="snapshot")
    assert [hit.document for hit in found.hits] == products.find({"maker": "Bolt"})
    async with themis.connect_async(f"{endpoint}/{namespace}") as other:
        assert await other.collection("products").search("mouse", fields="name") == found
    empty = {"hits": [], "total": 0, "facets": {"a": []}, "aql": "", "bind_vars": {}, "facets_omitted": {"a": 0}}
    assert asdict(db.collection("missing").search("mouse", facets=["a"])) == empty


def test_mistakes_are_reported(db: Database) -> None:
    products = db.collection("products")
    with pytest.warns(QueryWarning, match="has a text in 'title'"):
        products.search("mouse", fields=["title"])
    with pytest.raises(TypeError, match="unknown option 'facet'"):
        products.search("mouse", facet=["maker"])
    with pytest.raises(ConfigurationError, match="does not run in a transaction"):
        db.transaction(lambda tx: tx.collection(products).search("mouse"))


def test_the_client_applies_its_defaults(db: Database, endpoint: str, namespace: str) -> None:
    with ThemisClient(endpoint, namespace=namespace, consistency="eventual") as client:
        assert client.search("products", "", filter={"v": 0}, consistency="strong").total == 2
