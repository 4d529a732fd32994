"""The runtime library that generated code calls: scans, operators, sorting, aggregation and writes.

scan              full scans and key lookups
index_scan        secondary index scans
routed_scan       lookups in unique and global indexes
geo_search        geospatial index scans
tie_breakers      the order of a search's hits with equal scores
search_loop       what the next two share
vector_search     nearest-neighbor scans
fulltext_search   inverted index scans
text_clauses      a full-text condition as an index query, and for one document
clause_decoding   those clauses as generated code passes them
search_box        parses the text of MATCH_TEXT
text_scores       the relevance of one document
search_warnings   the warning about a search that has to scan
hash_join         hash tables for joins, in memory or on disk
key_join          batched joins by key
gather            rows from the fragments of a distributed query
documents         decodes stored entities, entirely or in part
references        resolves `_id` values and URNs
spellings         the stored values that may equal a reference
operators         arithmetic and comparison operators
access            attribute and element access
speculation       catches the errors of early evaluation
numeric_strings   the warning for numbers stored as strings
rows              sorting and subquery caching
row_buffer        the input of a blocking operator
sorted_runs       external merge sort of packed rows
arithmetic_bounds solves a comparison of a linear function for the field
incremental_sort  a sort that streams from an index
distinct          duplicate elimination
grouping          hash and sort aggregation for COLLECT
aggregation       batched aggregation for COLLECT
scripts           the statements of a script
windows           WINDOW
size_checks       the limits on the values of an inline query
profiling         rows and time per step
writer, upsert    write operations
input_progress    the time that a write earns by collecting its input
upsert_search     the planned access path of an UPSERT
derived_values    the entries that equalities determine in an expression or partial index
example_index     the hash index of an UPSERT
journal           the replicated record of a query's idempotency key
"""
