"""A workload derived from TPC-C (revision 5.11): its tables, five transactions and consistency conditions.

It is not a TPC-C result: tables are smaller, clients do not think, and Delivery is not deferred. Money is in cents.
"""
