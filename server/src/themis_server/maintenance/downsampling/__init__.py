"""Downsampling rules: collections that a job keeps up to date with aggregates of others.

A rule is part of its target's catalog record. Its progress is outside the catalog, and may be lost: a run then
recomputes everything. Must not know: HTTP.
"""
