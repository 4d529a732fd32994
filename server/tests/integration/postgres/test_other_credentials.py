"""Client certificates and the tokens of an OIDC provider, at the port."""

from __future__ import annotations

import ssl

import httpx
import psycopg
import pytest

from server.tests.access_client import Caller, enforce, urn
from server.tests.confinement import need_confinement
from server.tests.oidc.provider import Provider
from server.tests.process import Fleet
from themis_server.cli.admin import main as themis_admin
from tools import ports
from tools.waiting import wait_for

pytestmark = pytest.mark.slow


def test_a_certificate_is_of_its_user_unless_the_client_names_another(tmp_path):
    for line in ("ca", "node node --host 127.0.0.1", "client ann"):
        assert themis_admin(["certs", *line.split(), "--dir", str(tmp_path / "certs")]) == 0
    ca, node_key, ann, ann_key = [tmp_path / f"certs/{name}.pem" for name in ("ca", "node-key", "ann", "ann-key")]
    settings = {"http.tls_cert": ca.with_stem("node"), "http.tls_key": node_key, "http.tls_client_ca": ca}
    tls = ssl.create_default_context(cafile=ca)
    tls.load_cert_chain(ann, ann_key)
    with Fleet(tmp_path) as fleet:
        node = fleet.start(settings=settings | {"postgres.port": (port := ports.single())})
        with httpx.Client(base_url=f"https://127.0.0.1:{node.port}", timeout=60, verify=tls) as http:
            root = enforce(http)
            root.ok("POST", "/access/users", {"name": "ann"})
            root.ok("PUT", "/access/users/ann/grants/reader?namespace=shop")
        url = f"postgresql://127.0.0.1:{port}/shop?sslmode=verify-full&sslrootcert={ca}"
        for user, expected in [("ann", "ann"), ("another", root.name)]:
            with psycopg.connect(url, user=user, password=root.token, sslcert=ann, sslkey=ann_key) as connection:
                assert connection.info.parameter_status("session_authorization") == expected
        with pytest.raises(psycopg.OperationalError):
            psycopg.connect(url, password=root.token)
        fleet.check_logs()


def test_the_session_of_an_oidc_token_ends_with_its_signing_key(tmp_path):
    need_confinement()
    with Provider(tmp_path) as provider, Fleet(tmp_path) as fleet:
        node = fleet.start(settings=provider.node_settings() | {"postgres.port": (port := ports.single())})
        with httpx.Client(base_url=node.endpoint, timeout=60) as http:
            enforce(http)
            with psycopg.connect(f"postgresql://127.0.0.1:{port}/shop", password=provider.sign()) as connection:
                assert connection.execute("SELECT current_user, count(*) FROM docs").fetchall() == [("oidc:ann", 20)]
                provider.stop()
                provider.rotate()
                provider.start()
                renewed, document = Caller(http, provider.sign()), f"/entity/{urn('shop')}"
                wait_for(lambda: renewed("GET", document).is_success, "the node to fetch the new keys", 60, 0.25)
                with pytest.raises(psycopg.OperationalError, match="withdrawn a signing key"):
                    connection.execute("TABLE docs")
        fleet.check_logs()
