"""Quotas: each node enforces them on the requests that it receives, so a request counts once.

requests     requests per second and concurrent queries, per node
storage      stored bytes, checked before a write is proposed
growth       how many bytes writes add
definitions  the bytes of saved queries, schemas and graphs
meter        measures what namespaces use in the whole cluster

The catalog enforces the quota of collections (`metadata.catalog.quotas`).
"""
