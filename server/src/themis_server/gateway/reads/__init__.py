"""Reads that span the shards of a collection, at the consistency that the request asks for.

read_session   the reads of one query
scan           counts, versions, and pages merged in key order
statistics     planner statistics
sampling       infers the fields of a collection from some documents
"""
