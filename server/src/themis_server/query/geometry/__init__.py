"""Shapes on the earth: reading GeoJSON, distances, areas, and what lies in what.

Its one job: geometry of positions in degrees. Must not know: queries and their warnings; a shape that is none is a
`BadShape`, for the caller to translate.

    equality   whether shapes have the same vertices
    figure     the relations of shapes on the sphere, by S2
    measures   distances and areas in metres, on the sphere or the ellipsoid
"""
