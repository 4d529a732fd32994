"""Searches of graphs: what generated code calls for a FOR with a direction.

vertices         those of a collection of edges, by numbers
spellings        the same from what a scan finds
adjacency        all its edges in the order of their ends
edges            the edges of vertices, from one collection
kept_edges       the same from columns, for one query after the other
indexed_edges    the same by indexes, for searches that meet few of them
edge_documents   what rows show of them
network          the edges that a search follows, from several collections, each in its direction
walking          traversals: every path from one vertex on
levels           those that only want each vertex once, breadth first
paths            what searches between two vertices find
shortest         one or all paths of the fewest edges
lightest         the path whose edges weigh least
more_paths       the k best paths, all paths of a length
shown            documents of vertices and edges, kept while they are few
searching        from a step of the plan to its rows

A vertex is a reference (see execution.references): a text that is the same however an edge spells it. An edge is a
number. Both become documents only where a row shows them.
"""
