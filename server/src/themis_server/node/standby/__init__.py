"""A cluster with a standby site, and the promotion of that site.

barrier             confirms that a standby node has all that the primary is about to rely on
lag                 how far a standby node is behind
primary_guard       keeps a returning primary site from serving if its standby has been promoted
promotion           checks that a promotion is safe, and agrees on a restart
promotion_restart   carries it out at that restart
promotion_report    what the operator is told
"""
