"""The soak test of a real cluster: its `availability` during failures and restarts, and resource `leaks` in a long run.

Invariant: both see the nodes only as users do, through the SDK, the admin interfaces and the operating system.
"""
