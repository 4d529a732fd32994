"""A client for tests of access control: requests with a token, and the setup of users."""

from __future__ import annotations

import itertools
import json
from collections.abc import Callable, Sequence
from typing import Any

import httpx

_numbers = itertools.count(1)


def urn(namespace: str, number: int = 1, collection: str = "docs", model: str = "document") -> str:
    """Return the URN of an entity."""
    return f"urn:themis:{model}:{namespace}:{collection}:{number:08x}-0000-4000-8000-000000000000"


def outcome(response: httpx.Response) -> int | str:
    """Return the error code of a response, or its status if it has none."""
    code: str | None = response.headers.get("Themis-Error")
    return code or response.status_code


class Caller:
    """Sends requests to one node with one token."""

    def __init__(self, http: httpx.Client, token: str = "", name: str = "", token_id: str = "") -> None:
        self.http, self.token, self.name, self.token_id = http, token, name, token_id
        self.headers = {"Authorization": f"Bearer {token}"} if token else {}

    def __call__(self, method: str, path: str, body: object = None, **headers: str) -> httpx.Response:
        """Send a request; `body` is JSON or bytes."""
        extra = {name.replace("_", "-"): value for name, value in headers.items()}
        content: dict[str, Any] = {"content": body} if isinstance(body, bytes) else {"json": body}
        return self.http.request(method, path, headers=self.headers | extra, **content)

    def ok(self, method: str, path: str, body: object = None, **headers: str) -> Any:
        """Send a request that must succeed, and return its JSON."""
        response = self(method, path, body, **headers)
        assert response.is_success, response.text
        return response.json() if response.content else None

    def query(self, text: str, namespace: str = "shop", **members: object) -> httpx.Response:
        """Run a query."""
        return self("POST", "/query/aql", {"query": text, "namespace": namespace, **members})

    def at(self, http: httpx.Client) -> Caller:
        """Return the same caller at another node."""
        other = Caller(http, self.token, self.name, self.token_id)
        other.headers = dict(self.headers)
        return other

    def acting(self, *roles: str, user: str = "ann", namespace: str = "shop", **attributes: Any) -> Caller:
        """Return the same caller, acting for an end user."""
        return self.with_acting({"namespace": namespace, "roles": roles, "user": user, "attributes": attributes})

    def with_acting(self, value: dict[str, Any]) -> Caller:
        """Return the same caller with a header Themis-Act-As."""
        other = self.at(self.http)
        other.headers["Themis-Act-As"] = json.dumps(value)
        return other

    def new_service(self, *roles: str, namespace: str = "shop") -> Caller:
        """Create a user that may only act in some roles, and a token."""
        service = self.new_user()
        for role in roles:
            self.ok("PUT", f"/access/users/{service.name}/grants/{role}?namespace={namespace}&act_as=true")
        return service

    def new_user(self, *grants: str, password: str | None = None, attributes: dict[str, Any] | None = None) -> Caller:
        """Create a user with grants such as `reader shop`, and a token."""
        name = f"user{next(_numbers)}"
        self.ok("POST", "/access/users", {"name": name} | ({"password": password} if password else {}))
        for role, namespace in map(str.split, grants):
            self.ok("PUT", f"/access/users/{name}/grants/{role}?namespace={namespace}")
        if attributes is not None:
            self.ok("PUT", f"/access/users/{name}/attributes", {"attributes": attributes})
        return self.new_token(name)

    def new_role(self, collections: dict[str, Any], namespace: str = "shop", allow: Sequence[str] = ()) -> str:
        """Create a custom role with some policies, and return its name."""
        name = f"role{next(_numbers)}"
        self.ok("PUT", f"/namespaces/{namespace}/roles/{name}", {"allow": list(allow), "collections": collections})
        return name

    def restricted(self, collections: dict[str, Any], namespace: str = "shop", **attributes: Any) -> Caller:
        """Create a user whose only role has some policies, with attributes for `@auth`, and a token."""
        return self.new_user(f"{self.new_role(collections, namespace)} {namespace}", attributes=attributes)

    def new_token(self, name: str, **members: object) -> Caller:
        """Create a token for a user."""
        made = self.ok("POST", "/access/tokens", {"user": name, **members})
        return Caller(self.http, made["token"], name, made["token_id"])


def enforce(http: httpx.Client) -> Caller:
    """Fill the namespaces shop and bank, switch to enforced, and return the cluster's admin."""
    anybody = Caller(http)
    for namespace in ("shop", "bank"):
        items = [{"urn": urn(namespace, number), "doc": {"of": namespace}} for number in range(1, 21)]
        anybody.ok("POST", "/batch/put", {"items": items})
    root = anybody.new_user("admin *")
    anybody.ok("PUT", "/access/mode", {"mode": "enforced"})
    return root


REVOCATIONS: dict[str, Callable[[Caller], str]] = {
    "token": lambda caller: f"/access/tokens/{caller.token_id}",
    "grant": lambda caller: f"/access/users/{caller.name}/grants/reader?namespace=shop",
    "user": lambda caller: f"/access/users/{caller.name}",
}
"""The paths whose DELETE takes the namespace shop from one of its readers."""
