"""Finds, updates and deletes documents for clients that write no AQL.

Invariant: attribute names and values reach a query only as bind parameters.

    statements    translates filters, sorts and projections to AQL
    keyset        the order of a page, and the cursor that continues it
    projection    the parts of a document that a find returns
    runner        runs those statements, also in transactions
    listing       reads a page without filter and sort from storage
    updater       the atomic update of one document
    sequences     counters on top of the updater
"""
