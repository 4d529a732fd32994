"""The decisions of disaster recovery. `node.recovery` carries them out on a stopped node.

quorum_loss   plans the recovery of Raft groups that have lost their quorum
writeback     whether cached metadata can be written back to a restored etcd
"""
