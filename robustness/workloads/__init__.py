"""Client workloads that run during faults and record each request's outcome.

Invariant: a workload records every request it sends, with only the outcome that the response establishes; it checks
nothing. A client has one request in flight at a time. Each round uses fresh keys, so that histories stay short enough
to check.
"""
