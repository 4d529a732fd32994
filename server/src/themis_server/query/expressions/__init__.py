"""The operators of expressions, for generated code and for the expressions of indexes. They take any values.

operators   arithmetic and comparison operators
access      attribute and element access
"""
