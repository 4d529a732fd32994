"""Starts and limits the child processes of a node. Invariant: a child dies with its node.

launcher      starts every kind of child; `child_setup` is the side of the child
fork_server   forks a worker in half a millisecond: single-threaded, with everything imported; `forks` is the
              side of the node
offload       helper processes for work that may take long; `offload_process` is their main loop
memory        memory limits and accounting
"""
