"""Builds and checks the results that handlers return.

Must not know: the handlers, or how a request is admitted.

    catalog       pages of catalog objects, and the results of idempotent changes
    listed_drops  drops among the writes of the history
    previews      shortened documents for listings
    violations    the documents that violate a schema or a graph
    csv_rows      query results as CSV
    replays       checks that what a replayed response acknowledges is still stored
"""
