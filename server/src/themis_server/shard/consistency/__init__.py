"""Whether a replica may serve a read, and the waits that let it. Nothing here reads entities.

read_guard            the rule; pure
barriers, freshness   shared read barriers; periodic barriers that keep the reported lag low
confirmation          passes the barriers of stable leaders between event loops, by the rule of `leadership`
apply_notifier        wakes requests when a replica has applied entries
"""
