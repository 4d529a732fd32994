"""Deletes a parent, the *root*, whose cascades exceed a small transaction. See docs/internals/cascades.md.

Invariants of a job: every commit keeps all constraints; nothing is written before the decision is in the catalog; from
then on the root and its descendants can only be deleted.

    manager      starts deletes, and lets requests wait for them
    atomic       a delete as one large transaction; the modules below serve a delete in batches
    resumer      a delete in the job registry
    job          one delete, from its fence to the removal of its record
    guard        the constraint that makes the root and its descendants read-only
    traversal    visits the descendants, children first
    preflight    the visitor that finds what would refuse the delete
    deleter      the visitor that writes
    preview      counts the documents that a delete would reach
    ancestry     finds the ancestor with which a document is deleted
"""
