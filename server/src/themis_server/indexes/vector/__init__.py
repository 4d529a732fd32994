"""Vector indexes: segments of quantized vectors, their IVF partitioning, and top-k ranking."""
