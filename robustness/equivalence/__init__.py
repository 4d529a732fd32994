"""Metamorphic testing of statements: `python -m robustness.equivalence --seed N`.

Each random statement is rewritten in ways that must not matter. All its forms must be accepted, return the rows of the
model, read about as many documents and need as many shards.

    schemas.py      the collections: those of the model-based tester, and some with every kind of key and index
    statements.py   the statements and their spellings, including the model-based tester's queries
    rewrites.py     the rewrites that apply to any statement
    differences.py  compares two forms, and lists the justified differences
    run.py          sends the forms to real nodes
"""
