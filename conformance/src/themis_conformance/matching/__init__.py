"""Compares actual values with expectations.

Equality is exact: a number is not a string, 1 is not true, and an unexpected member is a mismatch. An object whose keys
all begin with `$$` is a matcher. The package is independent of cases, adapters and HTTP.
"""

from themis_conformance.matching.match import MISSING, HeaderText, mismatches, subset_mismatches
from themis_conformance.matching.matchers import MATCHERS, check_expectation, is_matcher
from themis_conformance.matching.normalization import normalize

__all__ = [
    "MATCHERS",
    "MISSING",
    "HeaderText",
    "check_expectation",
    "is_matcher",
    "mismatches",
    "normalize",
    "subset_mismatches",
]
