"""The client's CPU time for batches: our SDKs beside the previous release's and MongoDB's drivers.

Each contender is a process of its own (`client.py`, `client.mjs`) that talks to a real server and measures itself.
"""
