"""Access to a real server: requests over raw sockets, state set up through its API."""
