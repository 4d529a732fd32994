"""The cases of the /access operations, on a node in the mode open. `test_access.py` has the refusals."""

from __future__ import annotations

from collections.abc import Callable

from server.tests.conformance import SpecClient, operations
from server.tests.integration.cases import OIDC_LOGIN, Call, Case, Stage, call, name
from server.tests.rawhttp import Reply

PASSWORD = "correct horse battery"
_NO_TOKEN = "0" * 16
_ROLE = {"allow": ["save_queries"], "collections": {"docs": {"allow": ["read"], "where": "doc.tenant == @auth.tenant"}}}


def _user(stage: Stage, **members: str) -> str:
    made = name()
    stage.client.call("createUser", {"name": made, **members}, expect=201)
    return made


def _reader(stage: Stage) -> str:
    made = _user(stage)
    stage.client.call("grantRole", at={"user": made, "role": "reader"}, query="namespace=spec", expect=200)
    return made


def _role(stage: Stage, namespace: str = "spec") -> str:
    made = name()
    stage.client.call("setRole", _ROLE, namespace=namespace, role=made, expect=200)
    return made


def _holder(stage: Stage) -> str:
    made = _user(stage)
    stage.client.call("grantRole", at={"user": made, "role": _role(stage)}, query="namespace=spec", expect=200)
    return made


def _one_role_too_many(stage: Stage) -> Call:
    namespace = name()
    stage.client.call("createNamespace", {"name": namespace}, expect=201)
    for _ in range(100):
        _role(stage, namespace)
    return call(_ROLE, namespace=namespace, role=name())


def _login(stage: Stage) -> dict[str, str]:
    return {"user": _user(stage, password=PASSWORD), "password": PASSWORD}


def _logout(stage: Stage) -> Call:
    token = stage.client.call("logIn", _login(stage), expect=201).json()["token"]
    return call(headers={"Authorization": f"Bearer {token}"})


def _grant(user: str, role: str = "reader", query: str = "namespace=spec") -> Call:
    return call(query=query, user=user, role=role)


def _granted(stage: Stage) -> Call:
    made = _grant(_user(stage))
    stage.client.call("grantRole", query=made.query, at=made.parameters, expect=200)
    return made


def _token(stage: Stage, user: str) -> str:
    return str(stage.client.call("createToken", {"user": user}, expect=201).json()["token_id"])


def _one_token_too_many(stage: Stage) -> Call:
    user = _user(stage)
    for _ in range(100):
        _token(stage, user)
    return call({"user": user})


def _one_grant_too_many(stage: Stage) -> Call:
    user = _user(stage)
    for number in range(256):
        stage.client.call("grantRole", query=f"namespace=n{number}", user=user, role="reader", expect=200)
    return _grant(user)


ACCESS_ELSEWHERE = {
    "logIn": {"password_change_required"},
    "logInWithOidc": {"oidc_unavailable"},
    "startImport": {"namespace_not_found"},
    "listAuditEvents": {"namespace_not_found"},
    "checkSchema": {"namespace_not_found"},
    "checkIndex": {"namespace_not_found"},
    "checkRole": {"namespace_not_found"},
    "createToken": {"namespace_not_found", "saved_query_not_found"},  # access/test_query_tokens.py
    "createUser": {"access_limit"},
    "removeUser": {"admin_required"},
    "revokeToken": {"admin_required"},
    "grantRole": {"namespace_not_found"},
    "revokeRole": {"namespace_not_found", "admin_required"},
}
"""Codes that need the mode enforced, a one-time password, an OIDC provider, or a thousand users."""

ACCESS_CASES = [
    Case("logIn", 201, lambda stage: call(_login(stage))),
    Case("logIn", 201, lambda stage: call(_login(stage) | {"new_password": PASSWORD[::-1]})),
    Case("logIn", "login_failed", lambda _: call({"user": "nobody", "password": PASSWORD})),
    Case("getLoginMethods", 200, lambda _: call()),
    Case("logInWithOidc", "login_failed", lambda _: call(OIDC_LOGIN)),
    Case("logOut", 200, _logout),
    Case("logOut", "token_not_found", lambda _: call()),
    Case("whoAmI", 200, lambda _: call()),
    Case("listUsers", 200, lambda _: call()),
    Case("createUser", 201, lambda _: call({"name": name()})),
    Case("createUser", "user_exists", lambda stage: call({"name": _user(stage)})),
    Case("createUser", "invalid_body", lambda _: call({"name": name(), "password": "short"})),
    Case("removeUser", 200, lambda stage: call(user=_user(stage))),
    Case("removeUser", "user_not_found", lambda _: call(user="nobody")),
    Case("setPassword", 200, lambda stage: call({"password": PASSWORD}, user=_user(stage))),
    Case("setPassword", "user_not_found", lambda _: call({"password": PASSWORD}, user="nobody")),
    Case("setUserAttributes", 200, lambda stage: call({"attributes": {"tenant": "acme"}}, user=_user(stage))),
    Case("setUserAttributes", "invalid_body", lambda stage: call({"attributes": {"user": "x"}}, user=_user(stage))),
    Case("setUserAttributes", "user_not_found", lambda _: call({"attributes": {}}, user="nobody")),
    Case("listRoles", 200, lambda _: call(namespace="spec")),
    Case("listRoles", "namespace_not_found", lambda _: call(namespace="nowhere")),
    Case("getRole", 200, lambda stage: call(namespace="spec", role=_role(stage))),
    Case("getRole", "role_not_found", lambda _: call(namespace="spec", role="none")),
    Case("getRole", "namespace_not_found", lambda _: call(namespace="nowhere", role="none")),
    Case("setRole", 200, lambda _: call(_ROLE, namespace="spec", role=name())),
    Case("setRole", "invalid_parameter", lambda _: call(_ROLE, namespace="spec", role="reader")),
    Case("setRole", "invalid_body", lambda _: call({"collections": {"docs": {}}}, namespace="spec", role=name())),
    Case("setRole", "namespace_not_found", lambda _: call(_ROLE, namespace="nowhere", role=name())),
    Case("setRole", "access_limit", _one_role_too_many),
    Case("checkRole", 200, lambda _: call(_ROLE, namespace="nowhere", role=name())),
    Case("checkRole", "invalid_body", lambda _: call({"collections": {"*": {}}}, namespace="spec", role=name())),
    Case("removeRole", 200, lambda stage: call(namespace="spec", role=_role(stage))),
    Case("removeRole", "role_not_found", lambda _: call(namespace="spec", role="none")),
    Case("removeRole", "namespace_not_found", lambda _: call(namespace="nowhere", role="none")),
    Case("explainAccess", 200, lambda stage: call(namespace="spec", user=_holder(stage))),
    Case("explainAccess", "user_not_found", lambda _: call(namespace="spec", user="nobody")),
    Case("explainAccess", "namespace_not_found", lambda _: call(namespace="nowhere", user="nobody")),
    Case("listGrants", 200, lambda _: call()),
    Case("grantRole", 200, lambda stage: _grant(_user(stage), "operator", "")),
    Case("grantRole", "invalid_parameter", lambda stage: _grant(_user(stage), "operator")),
    Case("grantRole", "invalid_parameter", lambda stage: _grant(_user(stage), "reader", "")),
    Case("grantRole", "invalid_parameter", lambda stage: _grant(_user(stage), "owner", "namespace=*")),
    Case("grantRole", "role_not_found", lambda stage: _grant(_user(stage), "owner")),
    Case("grantRole", "user_not_found", lambda _: _grant("nobody")),
    Case("grantRole", "access_limit", _one_grant_too_many),
    Case("revokeRole", 200, _granted),
    Case("revokeRole", "user_not_found", lambda _: _grant("nobody")),
    Case("revokeRole", "grant_not_found", lambda stage: _grant(_user(stage))),
    Case("listTokens", 200, lambda _: call()),
    Case("listTokens", "user_not_found", lambda _: call(query="user=nobody")),
    Case("createToken", 201, lambda stage: call({"user": _reader(stage), "namespaces": ["spec"], "read_only": True})),
    Case("createToken", "invalid_body", lambda stage: call({"user": _user(stage), "namespaces": ["spec"]})),
    Case("createToken", "invalid_body", lambda stage: call({"user": _user(stage), "namespaces": []})),
    Case("createToken", "invalid_body", lambda _: call({})),
    Case("createToken", "user_not_found", lambda _: call({"user": "nobody"})),
    Case("createToken", "access_limit", _one_token_too_many),
    Case("revokeToken", 200, lambda stage: call(token_id=_token(stage, _user(stage)))),
    Case("revokeToken", "token_not_found", lambda _: call(token_id=_NO_TOKEN)),
    Case("setAccessMode", 200, lambda _: call({"mode": "open"})),
    Case("setAccessMode", "admin_required", lambda _: call({"mode": "enforced"})),
    Case("listRefusals", 200, lambda _: call()),
    Case("setQuota", 200, lambda _: call({"collections": 100_000}, namespace="spec")),
    Case("setQuota", "invalid_body", lambda _: call({"requests_per_s": 0}, namespace="spec")),
    Case("setQuota", "namespace_not_found", lambda _: call({}, namespace="nowhere")),
    Case("listQuotas", 200, lambda _: call()),
    Case("getQuota", 200, lambda _: call(namespace="spec")),
    Case("getQuota", "namespace_not_found", lambda _: call(namespace="nowhere")),
    Case("clearQuota", 200, lambda _: call(namespace="spec")),
    Case("clearQuota", "namespace_not_found", lambda _: call(namespace="nowhere")),
    Case("listAuditEvents", 200, lambda _: call(query="limit=5&since=2020-01-01T00:00:00Z")),
    Case("listAuditEvents", "invalid_parameter", lambda _: call(query="since=2020-01-01T00:00:00")),
    Case("listAuditEvents", "invalid_parameter", lambda _: call(query="operation=dropEverything")),
    Case("listAuditEvents", "invalid_parameter", lambda _: call(query="kind=gossip")),
    Case("listAuditEvents", "invalid_cursor", lambda _: call(query="page=abc")),
    Case("adminEncryptionStatus", 200, lambda _: call()),
    Case("verifyAuditLog", 200, lambda _: call()),
    Case("verifyAuditLog", "invalid_parameter", lambda _: call(query="heads=abc")),
]


def access_writes(stage: Stage) -> dict[str, Callable[[SpecClient], Reply]]:
    """Return a valid write for each operation that changes something."""

    def sender(operation: str, made: Call) -> Callable[[SpecClient], Reply]:
        return lambda client: client.call(
            operation, made.body, query=made.query, headers=made.headers, at=made.parameters
        )

    return {
        case.operation_id: sender(case.operation_id, case.make(stage))
        for case in ACCESS_CASES
        if isinstance(case.expect, int)
        and operations()[case.operation_id].method != "GET"
        and case.operation_id != "checkRole"
    }
