"""One attempt at a transaction, its buffer, and the policy that runs it again."""
