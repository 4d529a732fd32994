"""The catalog: its stored records, and this node's copy of them. Invariant: collection ids are never reused.

catalog                          the copy, and the changes of namespaces and collections
barrier                          waits until the copy has caught up
conflicts                        repeats a change that another has overtaken
keys, records                    the stored format
collection, collection_ids       a collection as it is cached; the allocation of ids
schemas, schema_calls            schemas, and where documents are validated against them
schema_changes, staged_schemas   schema changes, and what writers obey while one runs
foreign_keys                     references between collections
graphs, saved_queries            named records, each kind in a `registry`
access, quotas                   users and tokens; the limits of a namespace
drops                            what drops have taken out of the catalog, and retain
exclusions                       which jobs and catalog changes exclude each other
running_jobs                     finds such jobs in the catalog
"""
