"""Collection schemas: JSON Schema validation, primary keys, defaults, generated attributes and cascades.

Has no I/O, and knows nothing about AQL or storage.
"""
