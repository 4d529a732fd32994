"""Creates, lists, revokes and checks the join tokens stored in the cluster's metadata.

Only a token's hash and expiry are stored, so reading the metadata does not allow a join. An expired token is invalid
immediately and is deleted when the next token is created.
"""

from __future__ import annotations

from typing import Final, NamedTuple

import msgspec

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.stores.protocol import Delete, MetadataStore, Put
from themis_server.security.tokens import JoinToken, find_token, make_token

PREFIX: Final = "/join-tokens/"
TOKENS_MAX: Final = 1000
TTL_S: Final = 86_400
"""The default token lifetime: one day."""
_ID_DIGITS: Final = 8


class StoredToken(msgspec.Struct, frozen=True):
    """The stored record of a token. Times are milliseconds since 1970."""

    token_id: str
    sha256: str
    expires_ms: int
    created_ms: int
    description: str = ""


class NewToken(NamedTuple):
    """A new token: the secret, which is shown only once, and its stored record."""

    secret: str
    record: StoredToken


_encode = msgspec.json.Encoder().encode
_decoder = msgspec.json.Decoder(StoredToken)


class JoinTokens:
    """The join tokens of the cluster, in its metadata."""

    def __init__(self, store: MetadataStore, clock: Clock) -> None:
        self._store = store
        self._clock = clock

    async def create(self, ttl_s: int | None = None, description: str = "") -> NewToken:
        """Create a token.

        Args:
            ttl_s: Its lifetime in seconds; None for one day.
            description: What it is for.

        Raises:
            ThemisServerError: too_many_requests if 1000 tokens exist already; any store error.
        """
        now_ms = self._clock.unix_ms()
        secret, token = make_token(now_ms=now_ms, lifetime_s=TTL_S if ttl_s is None else ttl_s)
        record = StoredToken(token.sha256[:_ID_DIGITS], token.sha256, token.expires_ms, now_ms, description)
        stored = await self._all()
        live = [other for other in stored if other.expires_ms > now_ms]
        if len(live) >= TOKENS_MAX:
            raise ThemisServerError(
                ErrorCode.TOO_MANY_REQUESTS,
                f"there are {len(live)} join tokens; revoke those that are not needed",
                limit=TOKENS_MAX,
            )
        deletes = [Delete(PREFIX + other.token_id) for other in stored if other.expires_ms <= now_ms]
        key = PREFIX + record.token_id
        if await self._store.transaction({key: 0}, [Put(key, _encode(record)), *deletes]) is None:
            # An id collision (one in four billion), possibly with an expired token: generate another.
            return await self.create(ttl_s, description)
        return NewToken(secret, record)

    async def live(self) -> list[StoredToken]:
        """Return the unexpired tokens, oldest first."""
        now_ms = self._clock.unix_ms()
        live = [token for token in await self._all() if token.expires_ms > now_ms]
        return sorted(live, key=lambda token: (token.created_ms, token.token_id))

    async def revoke(self, token_id: str) -> None:
        """Revoke a token; raises join_token_not_found."""
        stored = await self._store.get(PREFIX + token_id)
        if stored is None or _decoder.decode(stored.data).expires_ms <= self._clock.unix_ms():
            raise _not_found(token_id)
        if await self._store.transaction({PREFIX + token_id: stored.revision}, [Delete(PREFIX + token_id)]) is None:
            raise _not_found(token_id)

    async def check(self, secret: str) -> None:
        """Raise join_token_invalid unless `secret` is a valid token; also raises store errors."""
        now_ms = self._clock.unix_ms()
        records = [JoinToken(sha256=token.sha256, expires_ms=token.expires_ms) for token in await self._all()]
        if find_token(secret, records, now_ms) is None:
            # Do not reveal the reason: an attacker must not learn that a guessed token was once valid.
            raise ThemisServerError(
                ErrorCode.JOIN_TOKEN_INVALID,
                "the join token does not belong to this cluster, has expired or was revoked; create a new one",
            )

    async def _all(self) -> list[StoredToken]:
        listing = await self._store.list(PREFIX)
        return [_decoder.decode(value.data) for value in listing.values.values()]


def _not_found(token_id: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.JOIN_TOKEN_NOT_FOUND, f"there is no join token {token_id!r}")
