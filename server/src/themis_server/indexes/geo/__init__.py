"""Geospatial indexes: GeoJSON parsing, and the grid cells that cover a shape."""
