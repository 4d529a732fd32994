"""Catalog changes beyond creating and dropping a collection. They check and change records, and touch no data.

indexes, key_index    index definitions; the index of a primary key
collection_changes    truncate and rename
retention             what a drop retains, and its purge
reattachment          brings retained collections back; `namespace_reattachment` their namespace
foreign_key_changes   the checks that protect foreign keys
cascades              the records of large cascading deletes
change_logs           gives a collection its change log
"""
