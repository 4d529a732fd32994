"""The id of a plan is the same in every release, so that a restore resumes after an upgrade."""

import msgspec

from themis_server.backup.plan import Plan

INDEX = {"number": 1, "name": "mail", "type": "persistent", "fields": ["mail"], "sparse": False, "created_ms": 1}
COLLECTION = {
    "namespace": "app",
    "name": "users",
    "record": {"id": 1, "model": "relational", "options": {}, "created_ms": 1},
    "indexes": {"indexes": [INDEX], "next_number": 2},
    "schema": {"foreign_keys": [{"name": "boss", "fields": ["boss"], "references": "users"}]},
}
GRAPH = {"edges": [{"collection": "knows"}], "orphans": [], "created_ms": 1}
QUERY = {"title": "One", "text": "RETURN 1", "params": "{}", "view": "table", "changed_ms": 1}
USER = {"id": "u1", "created_ms": 1, "grants": [{"namespace": "app", "role": "admin"}]}
DEFINITIONS = {
    "namespaces": {"app": {"options": {}, "created_ms": 1}},
    "collections": [COLLECTION],
    "graphs": [{"namespace": "app", "name": "social", "record": GRAPH}],
    "queries": [{"namespace": "app", "name": "one", "record": QUERY}],
    "access": {"users": {"ada": USER}},
}
PLAN = {
    "backup": "b",
    "release": "0.6.0",
    "definitions": DEFINITIONS,
    "expectations": [{"chunks": 1, "entities": 3}],
    "is_partial": False,
}


def test_a_plan_has_the_id_that_release_0_6_gave_it():
    assert msgspec.convert(PLAN, Plan).id == "9e26987cfd4fd310"
