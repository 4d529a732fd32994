"""References match in every spelling on five nodes, where a parent and its children are on different ones."""

from __future__ import annotations

import pytest

from themis import ForeignKeyDefinition, ThemisClient

pytestmark = pytest.mark.slow


def test_every_way_to_read_finds_all_children_of_a_parent(cluster):
    with ThemisClient([node.endpoint for node in cluster.nodes], "library", timeout=120) as db:
        db.create_collection("shelves", "relational")
        db.create_collection("books", "vector")
        db.set_schema("shelves", {}, primary_key=["label"])
        db.set_schema("books", {}, foreign_keys=[ForeignKeyDefinition(fields=["shelf"], references="shelves")])
        db.create_index("books", ["shelf", "n"], wait=True)
        labels, books = [7, "attic", "hall/2"], db.collection("books")
        urns = db.query("FOR label IN @labels INSERT {label} INTO shelves RETURN URN(NEW)", labels=labels)
        spellings = [[label, str(label), urn[-36:], urn[-36:].upper()] for label, urn in zip(labels, urns, strict=True)]
        values = [one for some in spellings for one in some]
        books.put_many({n: {"shelf": one, "n": n, "embedding": [1, n]} for n, one in enumerate(values)})

        for at, some in enumerate(spellings):
            expected = list(range(4 * at, 4 * at + 4))
            for given in some:
                where, text = {"shelf": given}, "FOR b IN books FILTER b.shelf == @x && b.n != 0.5 SORT b.n RETURN b.n"
                assert [one["n"] for one in books.find(where, sort=["n"])] == expected
                assert books.count(where) == 4
                assert db.query(text, x=given) == expected
                assert db.query(text.replace("!= 0.5", "=~ '.'"), x=given) == expected  # in workers
                for read_only in (False, True):
                    with db.transaction(read_only=read_only) as transaction:
                        assert transaction.query(text, {"x": given}) == expected
                near = db.vector_search([1, 0], metadata_filter=where, collection="books")
                assert [one.doc["n"] for one in near] == expected
                changes = books.changes(since="start", follow=False, filter=where)
                assert sorted([one.document["n"] for one in changes if one.type == "put"]) == expected

        counts = "FOR s IN shelves RETURN LENGTH(FOR b IN books FILTER b.shelf == s._key RETURN 1)"
        assert db.query(counts) == db.query("FOR b IN books COLLECT s = b.shelf WITH COUNT INTO n RETURN n") == [4] * 3
        assert books.update_where({"shelf": spellings[2][3]}, inc={"n": 100}) == 4
        assert books.delete_where({"shelf": {"$ne": "7"}, "_key": {"$nin": [4, "books/5"]}}) == 6
