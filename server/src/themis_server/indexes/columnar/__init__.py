"""Columnar copies of frequently scanned attributes, in memory-mapped files."""
