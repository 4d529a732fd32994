"""Full-text indexes: analyzers and the inverted index file."""
