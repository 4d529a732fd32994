"""Cost-based planning: chooses indexes, join orders and join methods for the parameter values of each execution.

The rules give a statement its default plan. If it has alternatives, each execution estimates them, and takes another
cached plan if one is clearly cheaper. No choice changes the rows or their order.

    join_graph    the collections, predicates and access paths of a join; shared by namespaces, so it holds no data
    sampling      evaluates expressions over a sample
    cardinality   estimates numbers of rows
    join_search   the cost model, and the search for the cheapest order
    reordering    rewrites a join into another order
    semi_joins    narrows a scan by the join values of an existence test
    memberships   tests IN a large subquery by lookups
    choices       the alternatives of a whole plan
"""
