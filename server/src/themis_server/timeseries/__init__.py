"""Series of points. Pure: arrays in, arrays or bytes out; it knows neither requests nor shards."""
