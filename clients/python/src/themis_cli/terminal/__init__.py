"""What the commands show: `text` escapes and measures it, and `errors` formats the errors of the SDK.

Invariant: stored data and the names of files reach a terminal only through `text.escape_controls`.
"""
