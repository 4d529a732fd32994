"""Lints the specification: `python -m tools.spec`.

Four linters run in order: the project's rules (every operation has examples, every example matches its schema, every
error response is a problem document), the rules for stock generators, openapi-spec-validator, and Redocly (skipped with
a warning without Node).

`python -m tools.spec --server URL` sends every operation's examples to a running node and validates the responses.

Invariant: every rule can fail; tools/tests/test_spec.py injects a fault for each.
"""
