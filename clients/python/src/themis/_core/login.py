"""Logs in with a password, says when the session is due for renewal, and logs out.

The drivers run `log_in` in place of a token callback, so concurrent calls share one login.
"""

from __future__ import annotations

import math
import os
import threading
from typing import Final

import msgspec

from themis._base.patterns import USER_NAME
from themis._core.core import OPERATION, Call, Core, Reply
from themis._core.flow import Flow
from themis._core.options import check_text, check_token
from themis._core.retry_loop import perform
from themis._generated.models import AccessTokenCreated
from themis.errors import ClientClosed, ConfigurationError, ThemisError
from themis.hooks import logger

__all__ = ["PasswordLogin"]

_RENEWAL_SHARE: Final = 0.9
"""The share of a session's lifetime after which it is renewed."""
_RENEWAL_RETRY_S: Final = 30.0
_REFUSAL_PAUSE_S: Final = 60.0
"""A node accepts five wrong passwords a minute, also from other programs on this machine."""
_LOGOUT_TIMEOUT_S: Final = 2.0


class PasswordLogin:
    """The password of a client, and the session that it has opened. Raises ConfigurationError."""

    def __init__(self, user: str | None, password: str | None) -> None:
        if not user or not password:
            raise ConfigurationError("user and password go together, and neither may be empty")
        try:
            self._body = msgspec.json.encode({"user": check_text(user, "user", USER_NAME), "password": password})
        except UnicodeError:
            raise ConfigurationError("the password is not valid Unicode") from None
        self._token: str | None = None
        self._pid = 0
        self._renew_at = math.inf
        self._claiming = threading.Lock()
        self._refusal: tuple[Reply, float] | None = None
        self._is_ended = False

    def log_in(self, core: Core, timeout_s: float) -> Flow[str]:
        """Open a session and return its token. A wrong password is not sent again for a minute."""
        if self._is_ended:
            raise ClientClosed("the client was closed during the call")
        began = core.clock()
        if self._refusal is not None and began < self._refusal[1]:
            raise self._refusal[0].error()
        operation, headers = OPERATION["logIn"], {"Content-Type": "application/json"}
        call = Call(
            operation, operation.path, timeout_s, headers, self._body, expected=frozenset({401, 403}), anonymous=True
        )
        reply = yield from perform(core, call)
        if reply.response.status >= 400:
            self._refusal = reply, core.clock() + _REFUSAL_PAUSE_S
            raise reply.error()
        try:
            session = msgspec.json.decode(reply.response.body, type=AccessTokenCreated)
        except msgspec.DecodeError:
            raise reply.malformed("its body is not a session") from None
        self._token, self._pid = check_token(session.token), os.getpid()
        # Both times are the server's, so this machine's clock may be wrong.
        self._renew_at = began + (session.expires_at - session.created_at).total_seconds() * _RENEWAL_SHARE
        return session.token

    def claim_renewal(self, now: float) -> bool:
        """Whether the caller is to renew the session now. One caller is told so; the others use the old session."""
        if now < self._renew_at or not self._claiming.acquire(blocking=False):
            return False
        is_due = now >= self._renew_at
        if is_due:
            self._renew_at = now + _RENEWAL_RETRY_S
        self._claiming.release()
        return is_due

    def log_out(self, core: Core) -> Flow[None]:
        """End the session, and open no other. If no node answers, the session is left to expire."""
        token, self._token, self._is_ended = self._token, None, True
        # A forked child must not end the session that its parent still uses.
        if token is None or self._pid != os.getpid():
            return
        operation, headers = OPERATION["logOut"], {"Authorization": f"Bearer {token}"}
        call = Call(
            operation, operation.path, _LOGOUT_TIMEOUT_S, headers, expected=frozenset({401, 404}), anonymous=True
        )
        try:
            yield from perform(core, call)
        except ThemisError as error:
            logger.warning("the session could not be ended: %s", error)
