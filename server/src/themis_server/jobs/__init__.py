"""The job registry: one record, one lease and one supervised loop for all long-running work.

Invariants: no job waits for its record, so work goes on while the metadata store is down; records are outside the
catalog, so progress invalidates nothing; two nodes may briefly run one job, so each kind fences its own writes.
Must not know: any kind of job. See docs/internals/jobs.md.

    record      a job as it is stored and shown
    resumer     what a kind supplies
    in_process  the base of the kinds whose input is in one process
    execution   one job on its node: retries, pacing, pause, cancellation
    ownership   which node runs a job
    table       the stored records, and this node's copy of them
    retention   which finished jobs are forgotten
    registry    starts, adopts, lists and steers jobs

`execution` and `resumer` form a cycle: an execution calls its resumer's steps, which report their progress to it.

Source: CockroachDB's `pkg/jobs`.
"""
