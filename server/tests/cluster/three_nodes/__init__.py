"""Tests whose files take turns on one cluster of three nodes, where every node has all data."""
