"""The AQL query engine: from query text to result rows.

The engine evaluates a query over a `Store` that the caller supplies. It knows nothing of data placement, HTTP, asyncio
or the clock. Invariants: unsupported syntax is an error and never ignored; an optimized plan returns the same rows as
the unoptimized one.

    text -> tokens -> syntax tree -> plan -> optimized plan -> generated Python -> rows

    engine              the entry points: execute and explain
    inline_engine       evaluation without waiting and without effect, for the node's event loop
    planning            the pipeline from text to compiled plan, and the plan cache
    parameterization    replaces varying literals with bind parameters
    parser/             text -> syntax tree
    tree, walk          the syntax tree and its traversal
    printer             syntax tree -> text
    planner/            syntax tree -> plan
    optimizer/          rewrite rules over plans
    cost/, statistics   cost-based choices among plans, and what they are estimated from
    codegen/            plan -> Python function
    execution/          the operators that generated code calls
    writes/             write queries: the write set, commit policies and retries
    transactions/       the read set, and statements of open transactions
    parts/              write queries that exceed one transaction
    ordering_checks/    fails the writes that misordered numeric strings would cause
    constraints         what they can find out about unique indexes and foreign keys
    constraint_values   what those see of a document
    spill               temporary files for the operators, and their memory budget
    explain             EXPLAIN output and row estimates
    unused_indexes      why a scan does not use an index
    index_advisor       the indexes that a statement lacks
    store               the data access protocol; `writing_store` adds what commit policies need
    run                 per-execution state: store, time, randomness, warnings
    values/             ordering, equality, truthiness and casts
    functions/          built-in functions, one family per file
    aggregates/         aggregate functions for COLLECT and WINDOW
    indexing/           the index entries of documents; expressions and predicates of indexes
    scatter/            index reads on a node that lacks some shards
    graph/              traversals and path searches
    filters/            JSON filters in the style of MongoDB
    update_operators    `inc`, `push` and the like; `array_updates` has their conditions and modifiers
    geometry/           geospatial predicates and measures
    check_constraints   CHECK constraints written as AQL expressions
    vector_check        errors for vector searches that cannot match
    errors              error and warning numbers
    reference           generates the AQL reference page
"""
