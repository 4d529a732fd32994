"""Checks that programs written for a release work with this tree: `./themis test compatibility`.

`suites` runs each release's own SDK tests on today's SDKs and server, and `signatures` compares the public signatures.
`batches` compares what the SDKs send for awkward keys and values.
Invariant: a released test is never edited. Every test that is left out or may fail is listed in `exceptions.toml`.
"""
