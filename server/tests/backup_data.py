"""A small database that uses every model and every kind of definition, and all that clients can read of one."""

from __future__ import annotations

from typing import Any

import httpx

from themis_server.backup.encryption import BackupKey
from themis_server.backup.repository import Repository, open_repository
from themis_server.security.master_keys import read_key_file
from tools import node_keys
from tools.waiting import wait_for

SHOP = "/namespaces/shop"
ODD = '{ "email" : "odd@example.org", "n":1.0,"big":18446744073709551615, "s":"\\u00fc ü 😀" }'.encode()
_JSON = {"Content-Type": "application/json"}
_PASSING = ("id", "created_at")
"""Members of a collection's description that a restore assigns anew."""


def repository_at(destination: object) -> Repository:
    """Open a repository with the key that `themis-admin` uses in this run of the tests."""
    keys = [BackupKey(read_key_file(file)) for file in node_keys.default_backup_keys()]
    return open_repository(str(destination), keys)


def schedule_at(destination: object) -> dict[str, str]:
    """Return the settings of a schedule that writes with that key."""
    keys = node_keys.default_backup_keys()
    return {"backup.destination": str(destination)} | ({"backup.key_file": str(keys[0])} if keys else {})


def send(client: httpx.Client, method: str, path: str, body: object = None) -> Any:
    """Send a request that must succeed, and return its JSON."""
    options: dict[str, Any] = {"content": body, "headers": _JSON} if isinstance(body, bytes) else {"json": body}
    response = client.request(method, path, **options)
    assert response.is_success, f"{method} {path}: {response.text}"
    return response.json() if response.content else None


def put(client: httpx.Client, collection: str, key: str, document: object) -> None:
    """Write a document of the shop."""
    send(client, "PUT", f"{SHOP}/collections/{collection}/entities/{key}", document)


def append(client: httpx.Client, host: str, times: list[int], **values: list[Any]) -> None:
    """Append points, with times in nanoseconds."""
    series = {"tags": {"host": host}, "time": times, "values": values}
    body = {"namespace": "shop", "collection": "cpu", "unit": "ns", "series": [series]}
    send(client, "POST", "/timeseries/append", body)


def fill(client: httpx.Client) -> None:
    """Create the shop."""
    send(client, "POST", "/namespaces", {"name": "shop"})
    send(client, "POST", "/namespaces", {"name": "empty", "options": {"auto_create_collections": False}})
    for name, model, options in (
        ("users", "document", {"description": "Who buys.", "cache_max_age_s": 5}),
        ("orders", "relational", {"change_feed": False}),
        ("knows", "graph", {}),
        ("pictures", "vector", {}),
        ("cpu", "timeseries", {"points_retention_days": 36_500}),
        ("unused", "document", {}),
    ):
        send(client, "POST", f"{SHOP}/collections", {"name": name, "model": model, "options": options})
    for number in range(20):
        place = {"type": "Point", "coordinates": [number, 50]}
        put(client, "users", f"u{number}", {"email": f"{number}@example.org", "place": place, "team": number % 2})
        put(client, "orders", f"o{number}", {"id": f"o{number}", "user": f"u{number}", "total": number - 1})
        put(client, "knows", f"k{number}", {"_from": f"users/u{number}", "_to": f"users/u{(number + 1) % 20}"})
        put(client, "pictures", f"00000000-0000-4000-8000-{number:012}", {"embedding": [number, 0.5]})
    put(client, "users", "Jürgen", ODD)
    append(client, "a", [1_700_000_000_000_000_001, 1_800_000_000_000_000_002], load=[0.1, None], n=[2**53 + 1, -1])
    append(client, "b", [1_700_000_000_000_000_000], up=[True], note=["ü"])
    for collection, index in (
        ("users", {"fields": ["dropped"], "name": "dropped"}),
        ("users", {"fields": ["email"], "unique": True, "sparse": True}),
        ("users", {"fields": ["team"], "unique": True, "name": "fails"}),
        ("users", {"fields": ["place"], "type": "geo"}),
        ("users", {"fields": ["until"], "type": "ttl", "expire_after_s": 60}),
        ("orders", {"fields": ["total"], "stored": ["user"]}),
        ("pictures", {"fields": ["embedding"], "type": "vector", "dimensions": 2}),
        ("users", {"fields": ["bio"], "type": "fulltext", "analyzer": "text_de"}),
    ):
        send(client, "POST", f"{SHOP}/collections/{collection}/indexes", index)
    send(client, "DELETE", f"{SHOP}/collections/users/indexes/dropped")
    schema = {
        "schema": {"properties": {"total": {"minimum": 0}, "state": {"default": "new"}}},  # o0 violates it
        "primary_key": ["id"],
        "checks": {"small": "NEW.total < 1000"},
        "generated": {"placed": "now"},
        "foreign_keys": [{"fields": ["user"], "references": "users", "on_delete": "cascade"}],
    }
    send(client, "PUT", f"{SHOP}/collections/orders/schema", schema)
    edges = [{"collection": "knows", "from": ["users"], "to": ["users"]}]
    graph = {"name": "social", "edge_definitions": edges, "orphan_collections": ["unused"], "integrity": True}
    send(client, "POST", f"{SHOP}/graphs", graph)
    saved = {"query": "FOR u IN users LIMIT @n RETURN u", "title": "Some", "params": {"n": 3}, "view": "json"}
    send(client, "PUT", f"{SHOP}/queries/some", saved)


def change(client: httpx.Client) -> None:
    """Change the shop in the ways that an incremental backup has to follow."""
    send(client, "DELETE", f"{SHOP}/collections/users/entities/u3")
    put(client, "users", "u4", {"email": "3@example.org"})
    append(client, "a", [1_700_000_000_000_000_001], load=[0.25])
    send(client, "POST", f"{SHOP}/collections", {"name": "later", "model": "document"})
    put(client, "later", "one", {})


def dump(client: httpx.Client) -> dict[str, Any]:
    """Return all definitions, documents and points, once no build or validation is running."""

    def settled() -> dict[str, Any] | None:
        found = _dump(client)
        is_busy = any([f"'state': '{state}'" in str(found) for state in ("building", "checking", "beginning")])
        return None if is_busy else found

    return wait_for(settled, "builds and validations to end", 60, 0.1) or {}


def _stored(definition: dict[str, Any]) -> dict[str, Any]:
    """Omit what releases from 0.8 on derive from `changed_at` and `violating`."""
    return {name: value for name, value in definition.items() if name not in ("version", "violating_documents")}


def _dump(client: httpx.Client) -> dict[str, Any]:
    found: dict[str, Any] = {}
    for namespace in send(client, "GET", "/namespaces")["items"]:
        root = f"/namespaces/{namespace['name']}"
        found[root] = namespace["options"]
        found[f"{root}/queries"] = list(map(_stored, send(client, "GET", f"{root}/queries")["items"]))
        for graph in send(client, "GET", f"{root}/graphs")["items"]:
            found[f"{root}/graphs/{graph['name']}"] = _stored(send(client, "GET", f"{root}/graphs/{graph['name']}"))
        for collection in send(client, "GET", f"{root}/collections")["items"]:
            path = f"{root}/collections/{collection['name']}"
            found[path] = {name: value for name, value in collection.items() if name not in _PASSING}
            indexes = send(client, "GET", f"{path}/indexes")["items"]
            found[f"{path}/indexes"] = [{"scope": "local", **index} for index in indexes]  # release 0.4 omits it
            if (schema := client.get(f"{path}/schema")).is_success:
                found[f"{path}/schema"] = _stored(schema.json())
            found[f"{path}/entities"] = {
                item["urn"]: [item.get("name"), client.get(f"/entity/{item['urn']}").text]
                for item in send(client, "GET", f"{path}/entities?limit=1000")["items"]
            }
            if collection["model"] == "timeseries":
                query = {"namespace": namespace["name"], "collection": collection["name"], "unit": "ns"}
                series = send(client, "POST", "/timeseries/query", query)["series"]
                # Releases before 0.8 omit it, and `time_ns` has the same digits.
                found[f"{path}/points"] = [{**one, "time_fraction": None} for one in series]
    return found
