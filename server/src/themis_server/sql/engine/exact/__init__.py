"""Rewrites a statement in DuckDB's dialect, so that its answer is exact.

    rewriter     finds the types of operands, and applies the rules until they stay
    numbers      rules for quotients, products, powers, averages, medians, and decimals of different scales
    formats      the rule for decimals in `format` and `printf`
    times        rules for nanoseconds, times in strings, and abbreviated zones
    members      the rule for `->` and `->>` on lists and structs
    nulls        gives a table without rows the columns that a statement names, and a column of nulls a type
    planner      binds statements over the columns of tables
    trees        reads and changes DuckDB's syntax trees

A rewritten statement keeps the names of its columns and its parameters. What no rule makes exact, `misuses` refuses.
"""
