"""What a shard knows of the shard map and the catalog, so that it can reject writes that rest on outdated ones.

Must not know: the metadata itself. All of this arrives in log entries.

    ownership     the hash ranges that the shard owns
    schemas       the catalog revisions that the writers of a collection must have seen
    lost_catalog  forgets the revisions that a promotion has lost
"""
