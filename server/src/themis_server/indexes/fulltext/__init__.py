"""Full-text indexes: analyzers, query terms, the inverted index file and highlighting."""
