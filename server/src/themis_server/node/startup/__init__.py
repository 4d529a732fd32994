"""What must hold before a node serves. Invariant: a start that is refused changes no data file.

preflight     the checks that may refuse a start
first_start   secures a new cluster before its client port opens
admin_reset   gives the user `admin` a one-time password
"""
