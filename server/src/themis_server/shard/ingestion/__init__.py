"""Replicated ingestion: brings a sorted run to each replica of a shard, and has one small log entry install it.

Invariants: that entry is proposed only when a majority of the voters has the run on disk, and a replica keeps its run
until it has durably used up or voided the ticket. See docs/internals/ingestion.md.

    service     the entry point on any node, and the peer methods
    proposer    the leader's part: takes the ticket, has the replicas stage the run, proposes the entry
    stager      each replica's part: fetches the run, and has a worker build its bulk load
    sweeper     removes the files that no replica needs any more
    context     what these share, and their messages
"""
