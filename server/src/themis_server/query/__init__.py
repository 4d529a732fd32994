"""The AQL query engine: from query text to result rows.

The engine evaluates a query over a `Store` that the caller supplies. It knows nothing of data placement, HTTP, asyncio
or the clock. Invariants: unsupported syntax is an error and never ignored; an optimized plan returns the same rows as
the unoptimized one.

    text -> tokens -> syntax tree -> plan -> optimized plan -> generated Python -> rows

Each part imports only those below it. The one exception is an annotation: a `Run` holds the read set of its
transaction.

    engine                   the entry points: execute and explain
    inline_engine            evaluation without waiting and without effect, for the node's event loop
    explain                  EXPLAIN output and row estimates, with `routing`, `unused_indexes` and `index_advisor`
    routing_advisor          the global indexes or the placement that would end a statement's fan-out
    row_shape                the attributes that the rows of a query will have, for EXPLAIN
    executors/               run a planned statement that writes or is part of a transaction
    distributed/             searches and short reads over all nodes
    planning                 the pipeline from text to compiled plan, and the plan cache
    check_constraints        CHECK constraints written as AQL expressions
    mentions                 the attributes and constants in a check, a policy or an index expression
    cost/                    cost-based choices among plans
    guards, plan_templates   the parameter values and the namespaces for which a cached plan holds
    ordering_checks/         fails the writes that misordered numeric strings would cause
    codegen/                 plan -> Python function
    optimizer/               rewrite rules over plans
    graph/                   traversals and path searches
    execution/               the operators that generated code calls
    constraint_check/        predicts what constraints make of the writes of a query
    writes/                  the write set, and the policies that commit it
    transactions/            the read set, and the earlier writes of an open transaction
    update_operators         `inc`, `push` and the like; `array_updates` has their conditions and modifiers
    filters/                 JSON filters in the style of MongoDB
    policies/                row policies and hidden fields: their conditions, and what they let a caller see
    indexing/                the index entries of documents; expressions and predicates of indexes
    parameterization         replaces varying literals with bind parameters
    printer                  syntax tree -> text
    vector_check             errors for vector searches that cannot match
    planner/                 syntax tree -> plan
    expressions/             the operators of expressions
    reference                generates the AQL reference page
    functions/               built-in functions, one family per file
    aggregates/              aggregate functions for COLLECT and WINDOW
    buffers/                 containers that spill to disk, and sorting
    fulltext/                the clauses and scores of full-text searches
    comparisons/             the intervals that comparisons allow, and the strings that they misorder
    documents/               scans, key lookups and decoding
    run                      per-execution state: store, time, randomness, warnings
    scatter/                 index reads on a node that lacks some shards
    commit/                  what a query exchanges with its node in order to write
    store, statistics        the data access protocol, and what plans are costed from
    parser/                  text -> syntax tree
    spill/                   temporary files for the operators, and their memory budget
    values/                  ordering, equality, truthiness and casts
    geometry/                geospatial predicates and measures
    tree, walk               the syntax tree and its traversal
    errors                   error and warning numbers
"""
