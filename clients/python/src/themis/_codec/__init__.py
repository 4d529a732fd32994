"""Converts between Python values and JSON: documents, filters, schemas and data frames. It does no I/O."""
