"""Parses and strictly validates case files (CASES.md).

An unknown key, an undefined variable or a duplicate expectation is reported with its file, case and key path; the case
is never skipped. This package does not run cases.
"""

from themis_conformance.format.library import Library, load_library
from themis_conformance.format_error import CaseFormatError

__all__ = ["CaseFormatError", "Library", "load_library"]
