"""A real OpenID Connect provider for tests: `provider.mjs`, and `provider.py`, which runs it."""
