"""Access control, tested against a table of who may call what."""
