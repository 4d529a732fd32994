"""Everyday tasks of search, vectors, graphs and time series, each beside a specialist: `./themis bench models`.

`tasks` checks and measures a task. `search`, `vectors`, `graphs`, `series`, `relevance` and `memory` are scenarios.
Invariant: the expected answers are computed here, from the data, and never by the system under test.
"""
