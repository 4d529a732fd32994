"""The certificates that docs/operate/tls.md makes with openssl are taken by nodes, clients and Apple's rules."""

from __future__ import annotations

import re
import shutil
import ssl
import subprocess
from pathlib import Path

import pytest
from cryptography import x509
from cryptography.x509.oid import ExtendedKeyUsageOID

from themis_server.config import Config, Http
from themis_server.security.handshake import handshake_in_memory
from themis_server.security.preflight import check_tls_files

pytestmark = pytest.mark.medium

PAGE = Path(__file__).parents[4] / "docs" / "operate" / "tls.md"


@pytest.mark.skipif(shutil.which("openssl") is None, reason="there is no openssl on this machine")
def test_the_openssl_example_makes_certificates_that_everybody_takes(tmp_path: Path) -> None:
    block = re.search(r"^```\n(openssl .*?)^```$", PAGE.read_text(encoding="utf-8"), re.MULTILINE | re.DOTALL)
    assert block is not None
    subprocess.run(["sh", "-ec", block[1]], cwd=tmp_path, check=True, capture_output=True, timeout=120)
    ca, node, node_key, app, app_key = (
        str(tmp_path / name) for name in ("ca.pem", "node.pem", "node.key", "app.pem", "app.key")
    )

    assert check_tls_files(Config(http=Http(tls_cert=node, tls_key=node_key, tls_client_ca=ca))) == []
    client, server = (ssl.SSLContext(side) for side in (ssl.PROTOCOL_TLS_CLIENT, ssl.PROTOCOL_TLS_SERVER))
    server.verify_mode = ssl.CERT_REQUIRED
    for context, certificate, key in ((client, app, app_key), (server, node, node_key)):
        context.verify_flags |= ssl.VERIFY_X509_STRICT
        context.load_verify_locations(ca)
        context.load_cert_chain(certificate, key)
    assert handshake_in_memory(client, server, "localhost")
    shown = x509.load_pem_x509_certificate(Path(node).read_bytes())
    purposes = shown.extensions.get_extension_for_class(x509.ExtendedKeyUsage).value
    assert list(purposes) == [ExtendedKeyUsageOID.SERVER_AUTH]
    assert (shown.not_valid_after_utc - shown.not_valid_before_utc).days < 825
