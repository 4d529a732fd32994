"""A small HTTP client for the admin API that uses the first endpoint that serves."""

from __future__ import annotations

import copy
import json
import re
import ssl
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final
from urllib.parse import urlsplit

import httpx

from themis_server.cli.http_client import cause_of, http_client
from themis_server.security.pem import PemFile, TlsFilesError, load_authorities, load_pair

__all__ = ["AdminError", "Client", "NotFoundError", "ResponseError", "TlsFiles", "UnreachableError", "parse_endpoint"]

_STREAM_TIMEOUT_S: Final = 60.0
_NOT_SERVING: Final = ("not_ready", "shutting_down")
_UNKNOWN_AUTHORITY: Final = (7, 18, 19, 20, 21)
"""OpenSSL verification codes that mean the issuing CA is not trusted."""


class AdminError(Exception):
    """The command failed; the message is a one-line explanation for the operator."""

    @property
    def summary(self) -> str:
        """The message without the details that may follow its first line."""
        return str(self).splitlines()[0].removesuffix(":")


class UnreachableError(AdminError):
    """No node responded."""


class ResponseError(AdminError):
    """A node returned an error; `code` is its stable name (docs/reference/errors.md)."""

    def __init__(self, code: str, detail: str, status: int) -> None:
        super().__init__(f"{code}: {detail}")
        self.code = code
        self.status = status


class NotFoundError(ResponseError):
    """The requested resource does not exist."""


@dataclass(frozen=True)
class TlsFiles:
    """Optional PEM files for HTTPS endpoints. Without `ca`, the system's CAs are trusted."""

    ca: Path | None = None
    certificate: Path | None = None
    key: Path | None = None
    verifies: bool = True


class Client:
    """Sends requests to a cluster."""

    def __init__(self, endpoints: Sequence[str], tls: TlsFiles, timeout_s: float, token: str = "") -> None:
        """Raise `AdminError` for an invalid endpoint or unusable TLS files.

        Args:
            endpoints: node URLs, tried in this order.
            tls: used for https endpoints.
            timeout_s: timeout of one request.
            token: a session or an API token; empty for none.
        """
        if not re.fullmatch(r"[!-~]*", token):  # httpx would put it into its error message
            raise AdminError("THEMIS_TOKEN must be a single token, without spaces or line breaks")
        self._headers = {"Authorization": f"Bearer {token}"} if token else {}
        self.has_token = bool(token)
        self._endpoints = [parse_endpoint(endpoint) for endpoint in endpoints]
        self._timeout_s = timeout_s
        self._has_certificate = tls.certificate is not None
        self._context: ssl.SSLContext | None = None
        if any(endpoint.scheme == "https" for endpoint in self._endpoints):
            try:
                self._context = _ssl_context(tls)
            except TlsFilesError as error:
                raise AdminError(str(error)) from error

    def with_token(self, token: str) -> Client:
        """Return a client that presents another token."""
        other = copy.copy(self)
        other._headers, other.has_token = {"Authorization": f"Bearer {token}"}, True
        return other

    def with_header(self, name: str, value: str) -> Client:
        """Return a client that also sends a header."""
        other = copy.copy(self)
        other._headers = self._headers | {name: value}
        return other

    def get(self, path: str) -> Any:
        """Send a GET and return its JSON response."""
        return self.request("GET", path)

    def request(self, method: str, path: str, body: object = None, *, timeout_s_min: float = 0) -> Any:
        """Send a request with a body of JSON or bytes, and return its JSON response.

        The next endpoint is tried only if connecting failed or the node is not serving, so a request never runs twice.

        Raises:
            UnreachableError: no connection could be made, or the connected node did not respond.
            ResponseError: a node returned an error.
        """
        refused: list[httpx.URL] = []
        while True:
            with self._response(method, path, body, max(self._timeout_s, timeout_s_min)) as (endpoint, response):
                try:
                    return _document(endpoint, response)
                except ResponseError as error:
                    if error.code not in _NOT_SERVING or endpoint in refused or len(self._endpoints) == 1:
                        raise
            refused.append(endpoint)
            self._endpoints = [*(other for other in self._endpoints if other != endpoint), endpoint]

    def download(self, path: str, bytes_max: int) -> bytes:
        """Return the first `bytes_max` bytes of a file. The node may be unverified, so its text is never shown."""
        with self._response("GET", path, None, self._timeout_s) as (endpoint, response):
            if not response.is_success:
                status = response.status_code
                raise _error_class(status)(str(status), f"{endpoint} does not serve {path}", status)
            return _reader(response)(bytes_max)

    @contextmanager
    def stream(self, method: str, path: str, body: bytes) -> Iterator[Callable[[int], bytes]]:
        """Send a request, and yield the function that reads its response piece by piece; raises as `request`."""
        with self._response(method, path, body, max(self._timeout_s, _STREAM_TIMEOUT_S)) as (endpoint, response):
            if not response.is_success:
                _document(endpoint, response)
            yield _reader(response)

    @contextmanager
    def _response(
        self, method: str, path: str, body: object, timeout_s: float
    ) -> Iterator[tuple[httpx.URL, httpx.Response]]:
        headers, content = self._headers, None
        if isinstance(body, bytes):
            headers, content = headers | {"Content-Type": "application/octet-stream"}, body
        elif body is not None:
            headers, content = headers | {"Content-Type": "application/json"}, json.dumps(body).encode()
        target = {"target": path.encode()}  # in a URL, the name `..` would address the parent resource
        failures = []
        # A new connection each time: if a kept one has been closed, nobody knows whether the request ran.
        with http_client(self._context, timeout_s) as http:
            for endpoint in self._endpoints:
                try:
                    with http.stream(method, endpoint, content=content, headers=headers, extensions=target) as response:
                        yield endpoint, response
                    return
                except (httpx.ConnectError, httpx.ConnectTimeout) as error:
                    failures.append(f"{endpoint}: {error}{self._tls_hint(endpoint, cause_of(error))}")
                except httpx.TransportError as error:
                    raise UnreachableError(
                        f"{endpoint} did not respond to {method} {path}: {str(error) or type(error).__name__}"
                        + ("" if method == "GET" else "; the outcome is unknown")
                        + self._tls_hint(endpoint, cause_of(error))
                    ) from error
        raise UnreachableError("no node could be reached:\n  " + "\n  ".join(failures))

    def _tls_hint(self, endpoint: httpx.URL, error: Exception) -> str:
        """Return a hint about the TLS flags that may have caused a connection error, or ""."""
        if isinstance(error, ssl.SSLCertVerificationError):
            unknown = error.verify_code in _UNKNOWN_AUTHORITY
            return (
                "; pass the CA of the nodes' certificates with --ca (or THEMIS_CA), or fetch it with `trust`"
                if unknown
                else ""
            )
        # A node that rejects a certificate closes the connection, and the TLS alert may be lost.
        disconnected = isinstance(error, (ssl.SSLError, ConnectionResetError, BrokenPipeError))
        if not disconnected:
            return ""
        if endpoint.scheme != "https":
            return "; if the node serves TLS, use https://"
        if "EXPIRED" in (getattr(error, "reason", None) or ""):
            return "; the certificate in --cert (or THEMIS_CERT) has expired"
        if self._has_certificate:
            return "; the node may not trust the CA of the certificate in --cert (or THEMIS_CERT)"
        return "; it may require a client certificate: pass --cert and --key (or THEMIS_CERT and THEMIS_KEY)"


def _document(endpoint: httpx.URL, response: httpx.Response) -> Any:
    content, status = response.read(), response.status_code
    try:
        document = json.loads(content) if content else None
    except ValueError as error:
        raise AdminError(f"{endpoint} returned {status} with a body that is not JSON") from error
    if response.is_success:
        return document
    problem = document if isinstance(document, dict) else {}
    raise _error_class(status)(
        str(problem.get("code", status)), str(problem.get("detail", response.reason_phrase)), status
    )


def _error_class(status: int) -> type[ResponseError]:
    return NotFoundError if status == httpx.codes.NOT_FOUND else ResponseError


def _reader(response: httpx.Response) -> Callable[[int], bytes]:
    """Return a function that reads so many bytes of the body, or fewer at its end."""
    pieces, buffer = response.iter_raw(), bytearray()

    def read(size: int) -> bytes:
        while len(buffer) < size and (piece := next(pieces, None)) is not None:
            buffer.extend(piece)
        taken = bytes(buffer[:size])
        del buffer[:size]
        return taken

    return read


def _ssl_context(tls: TlsFiles) -> ssl.SSLContext:
    context = ssl.create_default_context()
    if tls.ca is not None:  # instead of the system's authorities, with the same checks
        checks, context = context.verify_flags, ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.verify_flags = checks
        load_authorities(context, PemFile("--ca", str(tls.ca)))
    if not tls.verifies:
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    if tls.certificate is not None:
        certificate = PemFile("--cert", str(tls.certificate))
        load_pair(context, certificate, certificate if tls.key is None else PemFile("--key", str(tls.key)), prompt=True)
    return context


def parse_endpoint(endpoint: str) -> httpx.URL:
    """Return the scheme, the host and the port of a URL; raises `AdminError`."""
    with suppress(ValueError, httpx.InvalidURL):
        parts = urlsplit(endpoint if "://" in endpoint else f"http://{endpoint}")
        if parts.scheme in ("http", "https") and parts.hostname and parts.port != 0:
            return httpx.URL(scheme=parts.scheme, host=parts.hostname, port=parts.port)
    raise AdminError(f"{endpoint!r} is not a node URL such as http://127.0.0.1:8080")
