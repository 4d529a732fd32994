"""Array matching, compiled patterns, and sorts and projections as mappings, against a real node."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

import msgspec
import pytest

from themis import BadRequest, ConfigurationError, NotFound, QueryError, ThemisClient

TITLES = {"a": "Tea\n", "b": "tea", "c": "rum\ntea"}


@pytest.fixture
def db(endpoint: str, namespace: str) -> Iterator[ThemisClient]:
    with ThemisClient(endpoint, namespace) as client:
        posts = {key: {"title": title, "by": [{"id": key, "n": 1}], "embedding": [1]} for key, title in TITLES.items()}
        client.collection("posts").put_many(posts)
        yield client


def test_every_filter_matches_elements(db: ThemisClient) -> None:
    posts, where = db.collection("posts"), {"by.id": re.compile("B", re.IGNORECASE)}
    assert [found.key for found in posts.vector_search([1], filter=where)] == ["b"]
    assert [found.key for found in db.vector_search([1], metadata_filter=where, collection="posts")] == ["b"]
    assert db.vector_search([1], metadata_filter=where, collection="posts", array_matching="whole") == []
    assert posts.search("tea", fields="title", filter=where).total == 1
    assert db.search("posts", "tea", fields={"title": 1}, filter=where).total == 1
    assert [change.key for change in posts.changes(since="start", filter=where, follow=False)] == ["b"]
    assert posts.count(where) == 1
    with pytest.raises(QueryError, match="cannot sort by the elements"):
        posts.find(sort="by.id")
    with db.transaction() as tx:
        assert tx.collection("posts").update("a", pull={"by": {"n": 1}})["by"] == []


def test_a_compiled_pattern_matches_what_python_finds(db: ThemisClient) -> None:
    posts = db.collection("posts")
    for source, flags in [(r"ea\Z", 0), ("^(?P<w>tea)", re.MULTILINE), ("m . t # x", re.DOTALL | re.VERBOSE)]:
        pattern = re.compile(source, flags)
        wanted = [key for key, title in TITLES.items() if pattern.search(title)]
        for condition in (pattern, {"$regex": pattern}, {"$in": [0, pattern]}, {"$not": {"$nin": [pattern]}}):
            assert [post["_key"] for post in posts.find({"title": condition}, sort="_key")] == wanted


def test_mappings_follow_aliases(db: ThemisClient) -> None:
    class Post(msgspec.Struct, rename={"heading": "title"}):
        heading: str

    found = db.collection("posts", type=Post).find(sort=[("heading", -1)], skip=1, fields={"heading": 0})
    assert [(post["_key"], "title" in post) for post in found] == [("c", False), ("a", False)]


def test_other_forms_are_refused(db: ThemisClient) -> None:
    posts: Any = db.collection("posts")
    for sort in ({"title": 0}, {"title": {"$meta": "textScore"}}, ("title", -1), {"-title": 1}):
        with pytest.raises(ConfigurationError, match="a sort field must be"):
            posts.find(sort=sort)
    for fields in ({"title": 1, "by": 0}, {"by.$": 1}, {"by": {"$elemMatch": {"n": 1}}}, {"name": "$title"}):
        with pytest.raises(BadRequest):
            posts.find(fields=fields)
    with pytest.raises(ConfigurationError, match="array_matching must be one of"):
        db.vector_search([1], metadata_filter={}, array_matching="checked")


@pytest.mark.parametrize("sort", [None, "title"])
def test_paging_does_not_end_quietly_when_its_collection_is_renamed(db: ThemisClient, sort: str | None) -> None:
    cursor = db.collection("posts").find(sort=sort, limit=1).next_cursor
    db.rename_collection("posts", "articles")
    assert list(db.collection("posts").find(sort=sort, limit=1)) == []
    with pytest.raises((NotFound, QueryError), match="posts"):
        db.collection("posts").find(sort=sort, limit=1, after=cursor)
