"""Decides which tests a run includes, and records their results.

Invariant: a test is left out of a full run only if the record shows that it has passed.

Must not know: what the parts of the suite are, or how they are started.
"""
