"""Runs a statement as part of a serializable transaction.

    plan ─▶ TrackingStore ─▶ OverlayStore ─▶ RecordingStore ─▶ the node's store
            its own writes    earlier writes   what the commit validates

Invariant: every committed document that can affect a result passes through `RecordingStore`. Neither wrapper forwards
a method that it does not define. This package does no I/O and knows no shards.
"""
