"""One of the three namespaces: its callers, and its documents as its admin sees them."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from typing import Any, Final

import httpx

from robustness.noninterference.client import Client, urn
from robustness.noninterference.data import DEFINITIONS, NAMESPACE, State
from robustness.noninterference.policies import ATTRIBUTES, OTHER_ATTRIBUTES, USER, Document, Roles
from tools.cluster.state import ClusterError
from tools.waiting import wait_for

COLLECTIONS: Final = ("notes", "customers", "orders", "links")
"""Parents come before their children."""
_TIMEOUT_S: Final = 120.0
_BATCH: Final = 500


class World:
    """A namespace on some nodes. `root` has the headers of the cluster's admin.

    No service can act for an end user on the PostgreSQL port. So `postgres` connects as a real one of the same name.
    """

    def __init__(self, nodes: Sequence[httpx.Client], name: str, root: Mapping[str, str], postgres: str = "") -> None:
        self.name = name
        self.state: State = {collection: {} for collection in COLLECTIONS}
        """As last read or written."""
        self.caller: Mapping[str, str] = {}
        self.holder: Mapping[str, str] = {}
        """A user who has the caller's roles itself, and so may use more operations than an end user."""
        self.others: list[Mapping[str, str]] = [root]
        """Callers who see more, or something else."""
        self._nodes, self._root, self._postgres = nodes, root, postgres

    def client(self, node: int, headers: Mapping[str, str] | None = None) -> Client:
        """Return a client of the caller, or of someone else."""
        http = self._nodes[node % len(self._nodes)]
        return Client(http, self.name, self.caller if headers is None else headers, self._postgres)

    def admin(self, method: str, path: str, body: object = None) -> Any:
        """Send a request that must succeed; a relative path is below the namespace. Raises `ClusterError`."""
        target = path if path.startswith("/") else f"/namespaces/{self.name}/{path}"
        response = self._nodes[0].request(method, target, json=body, headers=self._root)
        if not response.is_success or '"error":{' in response.text:
            raise ClusterError(f"{method} {target} failed: {response.text[:2000]}")
        return response.json() if response.content else None

    def create(self, placement: str, state: State, further: Sequence[tuple[str, str, Document]] = ()) -> None:
        """Create the namespace with its definitions and documents."""
        self.admin("POST", "/namespaces", {"name": self.name, "placement": placement})
        for request in DEFINITIONS:
            self.admin(*request)
        wait_for(self._is_ready, f"the indexes of {self.name}", _TIMEOUT_S)
        self.store(state)
        for request in further:
            self.admin(*request)

    def grant_writer(self) -> None:
        """Make the caller an unrestricted one."""
        self.caller = self._user("writer", ["writer"])
        self.admin("PUT", f"/access/users/{USER}/grants/writer?namespace={self.name}")

    def grant(self, roles: Roles) -> None:
        """Define roles, and give them to the caller and to a user of another tenant."""
        for name, definition in roles.definitions().items():
            self.admin("PUT", f"roles/{name}", definition)
            self.admin("PUT", f"/access/users/{USER}/grants/{name}?namespace={self.name}")
        backend = self._user("backend", list(roles.policies), "&act_as=true")
        self.caller = {**backend, **_acting(roles, self.name, USER, ATTRIBUTES)}
        self.holder = self._user("holder", list(roles.policies))
        self.others.append({**backend, **_acting(roles, self.name, "bob", OTHER_ATTRIBUTES)})

    def read(self) -> State:
        """Read all documents."""
        query = "RETURN {" + ", ".join([f"{name}: (FOR d IN {name} RETURN d)" for name in COLLECTIONS]) + "}"
        (found,) = self.admin("POST", "/query/aql", {"namespace": self.name, "query": query})["results"]
        self.state = {
            name: {one["_key"]: {k: v for k, v in one.items() if k not in ("_key", "_id", "_rev")} for one in documents}
            for name, documents in found.items()
        }
        return self.state

    def store(self, state: State) -> None:
        """Write what differs from `self.state`."""
        for name in reversed(COLLECTIONS):
            if gone := [self._urn(name, key) for key in self.state[name].keys() - state[name].keys()]:
                self.admin("POST", "/batch/delete", {"urns": gone})
                self.read()  # for the cascades
        for name in COLLECTIONS:
            changed = [(key, one) for key, one in state[name].items() if self.state[name].get(key) != one]
            items = [{"urn": self._urn(name, key), "name": key, "doc": one} for key, one in changed]
            for start in range(0, len(items), _BATCH):
                self.admin("POST", "/batch/put", {"items": items[start : start + _BATCH]})
        self.state = state

    def _urn(self, collection: str, key: str) -> str:
        return urn(collection, key).replace(NAMESPACE, self.name)

    def _is_ready(self) -> bool:
        indexes = [one for name in COLLECTIONS for one in self.admin("GET", f"collections/{name}/indexes")["items"]]
        return all(index["state"] == "ready" for index in indexes)

    def _user(self, name: str, roles: Sequence[str], options: str = "") -> dict[str, str]:
        user = f"{self.name}_{name}"
        self.admin("POST", "/access/users", {"name": user})
        for role in roles:
            self.admin("PUT", f"/access/users/{user}/grants/{role}?namespace={self.name}{options}")
        return {"Authorization": f"Bearer {self.admin('POST', '/access/tokens', {'user': user})['token']}"}


def _acting(roles: Roles, namespace: str, user: str, attributes: Document) -> dict[str, str]:
    acted = {"namespace": namespace, "roles": list(roles.policies), "user": user, "attributes": attributes}
    return {"Themis-Act-As": json.dumps(acted)}
