"""Collection schemas: JSON Schema validation, primary keys, defaults, generated attributes, SQL types and cascades.

Has no I/O, and knows nothing about AQL or storage.
"""
