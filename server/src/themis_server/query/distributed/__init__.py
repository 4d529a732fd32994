"""Plans and runs reads that involve several nodes, on top of `query.scatter`.

searches      full-text and vector search over all nodes
search_tasks  the part of each node in those
short_reads   prefers probes to fragments while few documents match
selection     evaluates a probe's filters on the node that has the documents
"""
