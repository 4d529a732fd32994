"""The runtime library that generated code calls: scans, operators, sorting, aggregation and writes.

index_scan        secondary index scans
routed_scan       lookups in unique and global indexes
geo_search        geospatial index scans
search_loop       what the next two share
vector_search     nearest-neighbor scans
fulltext_search   inverted index scans
hash_join         hash tables for joins, in memory or on disk
key_join          batched joins by key
gather            rows from the fragments of a distributed query
read_ahead        batches the probes of a loop's rows
spellings         the stored values that may equal a reference
speculation       catches the errors of early evaluation
incremental_sort  a sort that streams from an index
distinct          duplicate elimination
grouping          hash and sort aggregation for COLLECT
aggregation       batched aggregation for COLLECT
scripts           the statements of a script
script_cascades   adds the cascades of such a statement to the write set
windows           WINDOW
size_checks       the limits on the values of an inline query
profiling         rows and time per step
writer, upsert    write operations
upsert_search     the planned access path of an UPSERT
derived_values    the entries that equalities determine in an expression or partial index
"""
