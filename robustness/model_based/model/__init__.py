"""The reference model: AQL as the manual describes it, without any optimization. It imports nothing of the server."""
