"""Random schema files over a few names, so that successive ones collide in every way."""

from __future__ import annotations

from collections.abc import Iterator
from random import Random
from typing import Any

import pytest

from themis import NotFound, ThemisClient


def random_files(seed: int, count: int) -> Iterator[dict[str, Any]]:
    """Yield valid files. Each repeats about two thirds of the choices of the one before."""
    random = Random(seed)
    earlier: dict[str, Any] = {}

    def choose(subject: str, *choices: Any) -> Any:
        if earlier.get(subject, ...) not in choices or random.random() < 1 / 3:
            earlier[subject] = random.choice(choices)
        return earlier[subject]

    def indexes(name: str, *fields: list[str]) -> dict[str, Any]:
        return {
            index: {
                "fields": choose(f"{name}{index} fields", *fields),
                **choose(f"{name}{index} kind", {}, {}, {"sparse": True}, {"unique": True}, {"where": "x > 1"}),
            }
            for index in ("i", "f", "from")
            if choose(f"{name}{index}", True, False)
        }

    for _ in range(count):
        names = [name for name in "abc" if choose(name, True, True, False)] or ["a"]
        primary = {name: choose(f"{name} key", [], ["id"], ["no"], ["id", "no"]) for name in names}
        collections = {"e": {"model": "graph", "indexes": indexes("e", ["_from"], ["_to"])}}
        for name in names:
            keys = {
                key: {
                    "fields": choose(f"{name}{key} columns", ["p", "q"], ["q", "p"])[: len(primary[parent]) or 1],
                    "references": parent,
                    "on_delete": choose(f"{name}{key} delete", "restrict", "cascade"),
                }
                for key in "fg"
                if (parent := choose(f"{name}{key} parent", None, *names))
            }
            collections[name] = {
                "model": "document",
                "options": choose(f"{name} options", {}, {"cache_max_age_s": 5}),
                "primary_key": primary[name],
                "schema": choose(f"{name} schema", None, {}, {"default": 1}, {"default": True}),
                "checks": choose(f"{name} checks", {}, {"c": "NEW.x != 1"}),
                "foreign_keys": keys,
                "indexes": indexes(name, ["p"], ["q"], ["p", "q"]),
            }
        edges = {"collection": "e", "from": [choose("from", *names)], "to": names[:1]}
        graph = {"edge_definitions": [edges], "integrity": choose("integrity", True, True, False)}
        yield {"collections": collections, "graphs": {"g": graph} if choose("graph", True, True, False) else {}}


def assert_matches(db: ThemisClient, file: dict[str, Any]) -> None:
    """Compare a namespace with a file, by the SDK's calls alone."""
    graphs = {one.name: (one.edge_definitions[0].from_, bool(one.integrity)) for one in db.list_graphs()}
    assert graphs == {
        name: (one["edge_definitions"][0]["from"], one["integrity"]) for name, one in file["graphs"].items()
    }
    assert [one.name for one in db.list_collections()] == sorted(file["collections"])
    for name, wanted in file["collections"].items():
        keys = wanted.get("foreign_keys", {})
        assert db.get_collection(name).options.cache_max_age_s == wanted.get("options", {}).get("cache_max_age_s", 0)

        indexes = {one.name: one for one in db.list_indexes(name)}
        assert {one.state for one in indexes.values()} <= {"ready"}
        for index, options in wanted["indexes"].items():
            found = indexes.pop(index)
            assert {
                key: value for key in ("fields", "sparse", "unique", "where") if (value := getattr(found, key))
            } == options
        ends = [["_from"], ["_to"]] if any(integrity for _, integrity in graphs.values()) else []
        assert all(one.fields in [*ends, *(key["fields"] for key in keys.values())] for one in indexes.values())

        if wanted.get("schema") is None and not (keys or wanted.get("primary_key") or wanted.get("checks")):
            with pytest.raises(NotFound):
                db.get_schema(name)
            continue
        schema = db.get_schema(name)
        assert (schema.state, schema.primary_key, schema.checks) == ("valid", wanted["primary_key"], wanted["checks"])
        assert repr(schema.schema) == repr(wanted["schema"] or {})
        assert keys == {
            key.name: {"fields": key.fields, "references": key.references, "on_delete": key.on_delete}
            for key in schema.foreign_keys or ()
        }
