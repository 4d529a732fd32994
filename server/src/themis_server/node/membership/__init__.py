"""A node's place in its cluster: how it enters, reaches its peers, and learns that it must not serve.

enrollment          how a new node gets its cluster: by `join`, or by `founding` it
peer_port           the peer port and its authorization
topology_entry      the node's own entry in the topology
catch_up            whether the node has rejoined its cluster since it started
removal             detects removal from the cluster, and split brain
removed_processes   marks the directories of a machine's removed processes
upgrade_gate        holds a node back while its cluster is too many releases behind
refusals            which requests a node that must not serve still answers
"""
