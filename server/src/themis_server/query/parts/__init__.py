"""Commits a query that is too large for one transaction as several, with the result that one would have had.

The query is evaluated completely before its first write. Invariants: the writes that follow from one source row are in
one part; no part violates a constraint or cascades to a document that a later part writes.

    executor        evaluates the query, and again for the source rows that had conflicts
    dependencies    the order that constraints impose on the writes, and the writes that violate them
    schedule        groups source rows into units and orders them
    committer       packs units into parts and commits them
"""
