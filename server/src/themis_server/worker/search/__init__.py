"""Vector and full-text search in the segments of an index. `derived` decides when segments are built.

indexes           finds a query's indexes, which `segment_reader` keeps current
segment_writer    builds, flushes and merges their segments, as background jobs
neighbor_search   the k-nearest-neighbor search
text_operator     the text search: hits, totals and facets from one set of matches
fulltext          the matches and scores of a text
match_columns     their attributes, as the codes of a column file
visible_rows      the rows of either search that a restricted caller sees
row_mask          the rows of either search that can pass a query's filters
"""
