"""Spherical geometry for the geo functions: distances, areas, containment and intersection.

Positions are in degrees. Must not know: queries and their warnings; an invalid shape raises `InvalidShape` for the
caller to translate.

    equality   whether shapes have the same vertices
    prepared   spatial predicates on the sphere, by S2
    measures   distances and areas in meters, on the sphere or the ellipsoid
"""
