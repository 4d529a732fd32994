"""Tests that take turns on one cluster of five nodes, where no node has all data."""
