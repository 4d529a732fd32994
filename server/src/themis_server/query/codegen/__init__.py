"""From a plan to a Python program: one function through which rows run, compiled once, called for each execution.

python        a Python function while it is being written
uses          what a plan needs of each document: some attributes, all of it, or only its text
variables     what stands for a variable in the program
expressions   expressions -> Python expressions (with comparisons, and expansions of arrays)
blocks        steps -> loops
programs      the whole program, compiled
"""
