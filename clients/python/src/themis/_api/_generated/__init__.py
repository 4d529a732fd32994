"""Generated from spec/ by `python -m tools.codegen`: do not edit."""
