"""Every feature of a collection and a database, timed through each SDK and the commands, beside MongoDB.

A task (`tasks/`) is written once, as calls that are plain data (`calls.py`). A program for each SDK and one for MongoDB
(`clients/`) execute them, and `scenario.py` measures those programs and their servers from the outside.
"""
