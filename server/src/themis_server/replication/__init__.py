"""Multi-Raft replication: makes proposals durable, replicates them, and applies committed entries in order.

Invariants: nothing is acknowledged before its log entry is synced on a majority, and nothing is applied before it is
committed. Payloads are opaque, and the package knows nothing about HTTP. Only this package uses the Raft core in
themis_native.

    thread      the Raft thread: runs the driver, generates ticks, hosts the peer streams
      driver    one iteration over all groups: propose, log, sync, send, commit, apply (also runs in the simulator)
        dispatch       routes incoming messages to their groups
        read_index     ReadIndex for all groups at once
        quiescence     suspends ticks and heartbeats of idle groups
        peers          node liveness, node heartbeats, known leaders
        reconciler     membership changes and leadership transfer
        replica_tasks  incremental snapshot installation and replica removal
        ingestion      holds a group's entries back while it ingests a sorted run; run_tasks: the worker's part
        commits        delayed commit notifications to followers
        compaction     log compaction; retention: how much log to retain
        backlog        entries that stay on disk for a replica that gets a snapshot
        disk           writes to the two databases, with retries on a full disk
        group          one replica: the Raft core, its state machine, pending requests
          proposals    pending proposals       barriers    pending read barriers
          elections    election timeouts       views       group state for other threads
    log         the raft/ database: entries, hard states, log starts
    membership  plans the next step from the current members to the desired ones
    envelope    the wire format of batched node-to-node messages
    ports       the driver's interfaces; work: its input; outcome: its results and errors
    offline     inspects logs and forces a new membership on a stopped node
    snapshot/   snapshot transfer and installation
"""
