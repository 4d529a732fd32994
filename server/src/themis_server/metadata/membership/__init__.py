"""How nodes enter the cluster, find each other and show that they are alive.

join             admits a new node
address_change   announces the new address of a restarted node
gossip           exchanges the topology between peers
nodes            the leased reports of all nodes
"""
