"""The header Themis-Placement corrects a client's routing, and tells other tenants nothing."""

from __future__ import annotations

import pytest

from server.tests.access_client import urn
from server.tests.integration.access.tenants import Tenants

_HEADER = "Themis-Placement"
_OTHER_KEY = "00000000-0000-0000-0000-000000000001"


@pytest.fixture(scope="module")
def entry(tenants: Tenants) -> str:
    created = tenants.root.ok("POST", "/namespaces", {"name": "acme", "placement": "colocated"})
    tenants.root.ok("PUT", f"/entity/{urn('acme')}", {})
    return f"acme={created['placement_key']}"


@pytest.mark.parametrize("number", [1, 404])
def test_only_a_client_with_the_right_key_is_told_who_leads(tenants: Tenants, entry: str, number: int) -> None:
    def answer(namespace: str, **echo: str) -> tuple[str | None, str | None]:
        headers = tenants.root("GET", f"/entity/{urn(namespace, number)}", **echo).headers
        return headers.get(_HEADER), headers.get("Themis-Role")

    assert answer("acme") == (entry, None)
    for wrong in (f"acme={_OTHER_KEY}", "acme=hashed", "=,acme,=="):
        assert answer("acme", Themis_Placement=wrong) == (entry, None)
    assert answer("acme", Themis_Placement=f"shop=hashed, {entry}") == answer("shop") == (None, "leader")
    assert answer("shop", Themis_Placement=f"shop={_OTHER_KEY}") == ("shop=hashed", None)


def test_only_a_reader_learns_the_key(tenants: Tenants, entry: str) -> None:
    for caller, told in ((tenants.root, entry), (tenants["foreigner"], None)):
        assert caller("POST", "/batch/get", {"urns": [urn("rival"), urn("acme")]}).headers.get(_HEADER) == told
        assert caller.query("RETURN 1", "acme").headers.get(_HEADER) == told
