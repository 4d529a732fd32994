"""Reads and writes of entities by URN. Invariant: every requested item gets a result or an error of its own.

single           one entity
batch            many, split by shard; `urn_columns` parses their URNs
batch_writes     applies the writes of a batch at most once
generated_keys   the missing primary key values of a new row
"""
