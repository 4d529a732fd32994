"""Collection schemas: JSON Schema validation, primary keys, defaults, generated attributes, SQL types and cascades.

Also writer schemas, and what a typed put keeps of a stored document.

Has no I/O, and knows nothing about AQL or storage.
"""
