"""Admission control for background work: moves, index builds, backups, scrubs, verification and space reclamation.

Invariant: a job works at most the share of the time that each node that it touches grants, and that share is never 0.
Must not know: what the jobs do, the topology, HTTP.

    background  tells the requests of jobs from those of clients
    limiter     the control law: from the delay of client requests to a share; pure
    probes      measures how long work waits for an event loop
    controller  a node's share, what it knows of those of other nodes, and the pauses of its jobs
    fair_share  for client work: shares a node's bounded pools among tenants
    concurrency for client work: limits the requests that an overloaded node executes at once
    token_bucket a rate limit
"""
