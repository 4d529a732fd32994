"""What users and operators see of queries. Invariant: bind parameter values are never shown or logged.

tracked                     what the manager needs of a query in any language
finished                    retains the last batch of a query
query_info                  the description of a query
query_access                who may see and stop it
slow_log, slow_statements   the latest slow queries; their totals by statement
query_metrics               the metrics
"""
