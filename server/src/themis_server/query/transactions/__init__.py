"""What a statement sees of the writes that are not committed yet. This package does no I/O and knows no shards.

earlier_writes   shows a statement the documents that its open transaction has written
overlay          uncommitted versions of documents, with their index entries
"""
