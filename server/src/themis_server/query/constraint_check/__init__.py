"""Evaluates a query without committing it, to learn what unique indexes and foreign keys will make of its writes.

The result is a prediction. The commit still enforces every constraint.

    check           runs such an evaluation, for `ignoreErrors` or before a query is streamed
    trial_writes    its write set, which keeps the effect of each row
    dependencies    which writes violate a constraint, and which are valid only because of other writes
"""
