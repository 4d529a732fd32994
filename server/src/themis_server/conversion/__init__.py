"""Converts a namespace between the hashed and the colocated placement, by copying it under new collection ids.

    copying -> indexing -> publishing -> done
       '----------'-----> canceling -> canceled, or failed

Invariant: while both an original and its copy can be read, neither takes writes. Every step can be repeated, on any
node. Must not know: HTTP. The reasons are in docs/internals/conversion.md.

    records    the stored state and progress, and the operators' requests
    copier     copies entities and points
    drain      waits until the nodes have seen a step, and their earlier requests have ended
    converter  the steps
    resumer    the job that takes them
"""
