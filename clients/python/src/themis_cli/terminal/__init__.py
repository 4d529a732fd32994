"""The commands' output: `text` escapes and measures, `errors` formats errors, `table` and `progress` use rich.

Invariant: stored data and the names of files reach a terminal only through `text.escape_controls`, and never as markup.
"""
