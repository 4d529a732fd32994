"""Reads documents from a `Store` without a secondary index, for functions and operators alike. It knows no plans.

scan         full scans and key lookups
decoding     decodes stored entities, entirely or in part
references   resolves `_id` values and URNs
"""
