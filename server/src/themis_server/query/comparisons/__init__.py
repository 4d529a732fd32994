"""What comparisons imply about values, for the optimizer, the operators and index scans alike.

intervals           the values that the restrictions on an index field allow
arithmetic_bounds   solves a comparison of a linear function for the field
numeric_strings     detects a number that is stored as a string and ordered against a number
operands            tells why a schema rules out the other operand of a comparison
"""
