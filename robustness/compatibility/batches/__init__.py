"""Programs that print what an SDK sends and returns for batches of awkward keys and values, to compare releases."""
