"""Graph traversals, path searches and algorithms: what generated code calls for a FOR over a graph.

    search_operators runs a plan step and produces its rows
    edge_join        runs a traversal of depth 1 over ordered index scans
    traversal        depth-first, breadth-first and weighted traversals
    merged_paths     runs a traversal that gives one row for the paths to a vertex
    visits           the paths that lead to no new vertex
    path_arrays      vectorized traversal, where only the ends of paths are needed
    frontier_search  vectorized breadth-first search, where only distinct vertices are needed
    edge_arrays      follows the edges of many vertices at once, for those two
    paths            the path types, and helpers of bidirectional searches
    shortest         unweighted shortest paths
    dijkstra         the weighted shortest path
    k_paths          the k shortest paths, and all paths within a range of lengths
    view             the edge collections of one search, each with its direction
    edges            the edge source protocol, and a source that scans a collection
    cached_edges     an edge source over column files, reused across queries
    indexed_edges    an edge source over secondary indexes, for searches that visit few edges
    edge_lookups     reads the index ranges that filters and sorts on edges select
    targets          the lookups for filters on the `_id` or `_key` of a vertex
    lookahead        skips the paths that cannot reach such a vertex with their next step
    adjacency        adjacency lists in compressed sparse row (CSR) form
    vertices         dense integer ids for vertices
    endpoints        assigns these ids to the `_from` and `_to` values of a scan
    edge_documents   edge documents for result rows
    document_cache   batched, cached loading of vertex and edge documents

    algorithm_operator  runs an algorithm over a whole graph and produces its rows
    numbered_graph      that graph as arrays, in a canonical order
    pagerank, components, communities  the algorithms

A vertex is identified by its canonical reference (see `storage.references`), an edge by a number. Their documents are
loaded only when a row needs them.
"""
