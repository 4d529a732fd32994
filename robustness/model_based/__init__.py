"""Model-based testing of queries: `python -m robustness.model_based --seed N`.

Real nodes and a model in plain Python get the same random writes, and must give the same answers.

    model/         the expected behaviour; it imports only the standard library
    data.py        the collections, their indexes and the awkward values in them
    builder.py     random expressions; queries.py and searches.py make queries of them, writes.py writes
    related.py     the collections with constraints; catalog.py changes those, scenario.py has their steps
    transactions.py  writes to several collections; feed.py follows the change feed
    statements.py  writes whose rows depend on each other; thresholds.py makes them large for the nodes
    races.py       renames, truncates, conversions and restores during statements and draws from a sequence
    traits/        a run of its own, which crosses the traits of a collection with undo, restore and other actions
    oracle.py      whether the model allows a result; parts.py, what a large statement leaves behind
    nodes.py       the cluster and its faults; client.py speaks to it
    session.py     carries out one read or write on both sides; run.py schedules them
    coverage.py    which fast paths the nodes took, as reported by probes/ inside them
"""
