"""Crosses the traits of a collection with the actions on it: `python -m robustness.model_based.traits --seed N`.

pairs.py        the traits, the actions, and the table of the pairs that a run has covered
definitions.py  the collections, indexes and constraints that some traits call for
subject.py      a namespace with some traits, and its model; writes.py has its data and its mistakes
checks.py       for each trait, the proof that it still holds
scenario.py     one action on one subject; short_disk.py takes the space away meanwhile
history.py      the actions undo, revert, copy, erase and drop
transfers.py    the actions restore, import, migration and split
run.py          draws the subjects, and deals the actions to them in rounds
"""
