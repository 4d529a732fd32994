from __future__ import annotations

import pytest

from themis_server.security.tokens import TOKEN_PREFIX, JoinToken, find_token, make_token, token_hash

NOW = 1_800_000_000_000


def test_a_token_is_valid_until_it_expires() -> None:
    token, kept = make_token(now_ms=NOW, lifetime_s=60)

    assert find_token(token, [kept], NOW) is kept
    assert find_token(token, [kept], NOW + 59_999) is kept
    assert find_token(token, [kept], NOW + 60_000) is None
    assert find_token(f" {token}\n", [kept], NOW) is kept


def test_the_stored_form_does_not_reveal_the_token() -> None:
    token, kept = make_token(now_ms=NOW, lifetime_s=60)

    assert token.startswith(TOKEN_PREFIX)
    assert len(token) == len(TOKEN_PREFIX) + 43
    assert token.removeprefix(TOKEN_PREFIX) not in repr(kept)
    assert find_token(kept.sha256, [kept], NOW) is None


def test_two_tokens_differ_and_each_finds_its_own() -> None:
    tokens = [make_token(now_ms=NOW, lifetime_s=60) for _ in range(3)]

    for token, kept in tokens:
        assert find_token(token, [each for _, each in tokens], NOW) is kept
    assert find_token(tokens[0][0], [tokens[1][1], tokens[2][1]], NOW) is None


@pytest.mark.parametrize(
    "given", ["", "themis-join-", "themis-join-x", "x" * 200, "\ud800", "themis-join-" + "x" * 200]
)
def test_a_malformed_token_matches_nothing(given: str) -> None:
    _, kept = make_token(now_ms=NOW, lifetime_s=60)
    careless = JoinToken(sha256=token_hash(""), expires_ms=NOW + 1)

    assert find_token(given, [kept, careless], NOW) is None


def test_the_lifetime_must_be_positive() -> None:
    with pytest.raises(ValueError, match="must be positive"):
        make_token(now_ms=NOW, lifetime_s=0)
