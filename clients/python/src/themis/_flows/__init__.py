"""The operations, written once as flows for both clients, with their results and iterators."""
