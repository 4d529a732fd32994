"""The search box: one call for hits, their total, facets and highlights.

Invariant: a search is one AQL statement, and paths, words and values reach it only as bind parameters.

    request       a search with its options, and the paths in it
    defaults      the fields and the analyzer that follow from the catalog
    statement     compiles a search to AQL
    runner        runs that statement as a query
"""
