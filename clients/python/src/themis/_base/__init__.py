"""What the errors and the transports need: it imports nothing else of the SDK."""
