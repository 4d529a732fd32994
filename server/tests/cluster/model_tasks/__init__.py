"""Everyday tasks of search, vector, graph and time series databases, each with a result computed in plain Python."""
