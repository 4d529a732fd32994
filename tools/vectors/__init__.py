"""Makes spec/vectors/*.json: the rules that every language must follow to the byte, as inputs and expected outcomes.

`python -m tools.vectors` writes the files, `python -m tools.vectors --check` says whether they are as they would be
written. One module a rule; each carries a plain reference of its own (the URN grammar, the ring, entity tags, versions,
names) that is written for reading, not for speed. The hashes come from hashlib and from xxHash's reference library.

Invariant: nothing here imports the server or an SDK. A vector that came from the code it judges would judge nothing.
"""
