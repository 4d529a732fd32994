"""Collection schemas: JSON Schema validation, primary keys, defaults and generated attributes.

Works on one document at a time and knows nothing about AQL or storage.
"""
