"""Runs npm's oidc-provider on the loopback address, and acts as its users and clients."""

from __future__ import annotations

import base64
import hashlib
import json
import secrets
import shutil
import subprocess
import time
from pathlib import Path
from typing import Any, Final, Self

import httpx
import jwt
import pytest
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa

from server.tests.integration.certificates import Authority
from tools import bootstrap, ports, sdks, steps
from tools.waiting import wait_for

REDIRECT_URI: Final = "http://127.0.0.1/console/"
_FOLDER: Final = Path(__file__).parent


def install() -> Path:
    """Install what the lock file names, unless that is done; returns the provider's program."""
    with steps.alone():
        if due := steps.pending([sdks.npm_packages("oidc-npm", "the OIDC provider", _FOLDER)], sdks.stamp()):
            bootstrap.check_machine(sdks.needs(["javascript"]))
            steps.run(due, sdks.stamp(), bootstrap.environment(), "Installing the OIDC provider")
    return _FOLDER / "provider.mjs"


class Provider:
    """A provider behind TLS whose private keys the test knows, so that it can also make faulty tokens."""

    def __init__(self, directory: Path) -> None:
        if shutil.which("node") is None:
            pytest.skip("Node.js is not installed")
        self._directory = directory
        self._authority = Authority(directory, "provider-ca")
        self._port = ports.single()
        self._log = directory / "provider.log"
        self.issuer = f"https://127.0.0.1:{self._port}"
        self.keys: dict[str, Any] = {}
        self.rotate()

    def rotate(self) -> None:
        """Replace all keys; the provider uses them from its next start."""
        self._generation = secrets.token_hex(4)
        self.keys = {
            "RS256": rsa.generate_private_key(65537, 2048),
            "ES256": ec.generate_private_key(ec.SECP256R1()),
            "EdDSA": ed25519.Ed25519PrivateKey.generate(),
        }

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def start(self) -> None:
        """Start it, and wait until it listens."""
        keys = [
            {**json.loads(jwt.get_algorithm_by_name(algorithm).to_jwk(key)), "kid": self.key_id(algorithm)}
            for algorithm, key in self.keys.items()
        ]
        del keys[0]["key_ops"]  # PyJWT allows an RSA key only to sign, and the provider then finds none
        (self._directory / "keys.json").write_text(json.dumps({"keys": keys}))
        certificate, key = self._authority.issue("provider")
        options = {"port": self._port, "keys": self._directory / "keys.json", "cert": certificate, "key": key}
        command = ["node", str(install()), *[f"--{name}={value}" for name, value in options.items()]]
        with self._log.open("wb") as log:
            self.process = subprocess.Popen(command, stdout=log, stderr=log)
        wait_for(lambda: self.issuer in self._lines() or self.process.poll() is not None, "the provider", 60)
        assert self.process.poll() is None, self._log.read_text()

    def stop(self) -> None:
        """End it."""
        self.process.kill()
        self.process.wait()

    def _lines(self) -> list[str]:
        return self._log.read_text().splitlines()

    def requests(self, path: str) -> int:
        """Return how often a path was asked for since the start."""
        return self._lines().count(path)

    def key_id(self, algorithm: str) -> str:
        """Return the id of a current key."""
        return f"{algorithm}-{self._generation}"

    def settings(self) -> dict[str, Any]:
        """Return the `[oidc]` section of a node that trusts it."""
        return {
            "issuer": self.issuer,
            "audience": "themis",
            "client_id": "console",
            "user_claim": "preferred_username",
            "grants": ("analysts=reader:shop", "clerks=writer:shop", "dba=admin:*", "ops=operator"),
            "ca_file": str(self._authority.certificate),
        }

    def node_settings(self) -> dict[str, str]:
        """Return `settings` as `--set` takes them."""
        flat = self.settings() | {"grants": ",".join(self.settings()["grants"])}
        return {f"oidc.{name}": value for name, value in flat.items()}

    def claims(self, **changes: object) -> dict[str, Any]:
        """Return the claims of a valid token of ann, an analyst; None removes one."""
        claims = {"iss": self.issuer, "aud": "themis", "sub": "ann", "preferred_username": "ann"}
        claims |= {"groups": ["analysts"], "exp": int(time.time()) + 3600, **changes}
        return {name: value for name, value in claims.items() if value is not None}

    def sign(self, algorithm: str = "RS256", key_id: str = "", **changes: object) -> str:
        """Return a token with these `claims`, signed with a current key."""
        headers = {"kid": key_id or self.key_id(algorithm)}
        return jwt.encode(self.claims(**changes), self.keys[algorithm], algorithm, headers)

    def job_token(self) -> str:
        """Return an access token that the provider issues to a program."""
        with httpx.Client(verify=self._authority.trusted(), auth=("job", "secret-of-the-job")) as http:
            response = http.post(f"{self.issuer}/token", data={"grant_type": "client_credentials"})
        return str(response.raise_for_status().json()["access_token"])

    def authorize(self, user: str, client: dict[str, str]) -> dict[str, str]:
        """Log in as a browser would, given the `oidc` of getLoginMethods; returns the body for logInWithOidc."""
        verifier = secrets.token_urlsafe(32)
        challenge = base64.urlsafe_b64encode(hashlib.sha256(verifier.encode()).digest()).rstrip(b"=").decode()
        query = {"client_id": client["client_id"], "scope": client["scope"], "redirect_uri": REDIRECT_URI}
        query |= {"response_type": "code", "code_challenge": challenge, "code_challenge_method": "S256"}
        with httpx.Client(base_url=self.issuer, verify=self._authority.trusted()) as browser:
            page = browser.get(client["authorization_endpoint"], params=query).headers["Location"]
            resumed = browser.post(page, data={"user": user}).headers["Location"]
            code = httpx.URL(browser.get(resumed).headers["Location"]).params["code"]
        return {"code": code, "code_verifier": verifier, "redirect_uri": REDIRECT_URI}
