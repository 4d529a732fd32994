"""Turns the bodies of particular operations into the values that the layers below the API take.

Must not know: the handlers, or how a request is admitted.

    query_requests          a query and its options
    document_requests       reads and writes of documents by a filter, which become queries
    batch_items             the items of batch writes
    transaction_operations  the operations of a transaction
    points                  the points of time series
    foreign_keys            the foreign keys of a schema
    writer_schemas          the schemas that typed clients send with their writes
    names                   entity names, in requests and headers
"""
