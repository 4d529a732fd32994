"""The change feed of a collection: the change events of all shards, merged. A consumer leaves no state on the server.

position   where a consumer is: a cursor for each shard, as an opaque text
start_time the position of a time
batch      collects changes, and moves the position past them
reader     one batch of changes after a position, waiting for the first if asked to
view       what a caller with custom roles sees of changes and positions
signatures which positions give their consumer replaced revisions
watcher    wakes waiting readers when a shard applies a write
gaps       the errors for a feed that cannot be continued
tail       the latest writes, for the validation of a large UPSERT

With change images, a feed reads change logs instead of events:

change_logs   activates and reads them
images        one batch of revisions, with the ends of their transactions
listing       a collection as it was at an offset of its log
"""
