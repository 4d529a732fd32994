"""The test runner behind `./themis test`, `pytest` and `tox`: it selects, schedules, records and totals the tests.

Invariants: the first tier and the other parts together run every test of the sample, and a test is left out of a full
run only if the record shows that it has passed.

`suite` runs before `.venv` exists, so it and what it imports use only the standard library.
"""
