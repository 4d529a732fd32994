"""Connection handling shared by the scripted cluster and the proxy.

acceptor.py   accepts and closes connections
framing.py    parses requests
log.py        records requests in order of arrival
faults.py     matches requests against fault rules
"""
