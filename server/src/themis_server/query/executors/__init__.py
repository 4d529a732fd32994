"""Runs a planned statement that writes or is part of a transaction, and evaluates it again after a conflict.

writes             chooses the commit policy, and keeps the journal of an idempotency key
open_transaction   evaluates a statement of an open transaction
validated          starts a statement whose reads are validated again, as often as that takes
"""
