# Faults planted in the server's replication, reads and transactions; `planting.py` says what the fields mean.
# When the code of a fault changes the mutant follows it: a rule that is worth a mutant does not go away.

- name: fsync skipped
  about: A log write is taken for durable although only the machine's memory has it.
  changes:
    - function: themis_server.replication.log:Log.sync
      old: self._engine.sync()
      new: pass
  caught_by:
    [a logged entry is remembered, a vote is remembered, what is committed stays committed, a node starts from its disks]

- name: acknowledged before it is committed
  about: A write is answered as soon as the leader has it.
  changes:
    - function: themis_server.replication.group:Group.propose
      old: return []
      new: |
        if not self.id:
            return []
        from themis_server.statemachine.commands.command import MutateResult, Outcome
        return [Completion(handle, MutateResult((Outcome(1, proposed),))) for part in handles for handle in part]
  caught_by: [what is acknowledged is committed, responses match the log]

- name: vote not persisted
  about: After a restart a replica votes a second time in the same term.
  changes:
    - function: themis_server.replication.log:Log.save_hard_state
      old: write.put(keys.hard_state(group), _encoder.encode(hard_state))
      new: write.put(keys.hard_state(group), _encoder.encode(HardState(hard_state.term, 0, hard_state.commit)))
  caught_by: [a vote is remembered, one leader per term]

- name: votes forgotten with the replica
  about: A replica that was removed and comes back has forgotten what it voted.
  changes:
    - function: themis_server.replication.log:Log.tombstone
      old: return HardState(promised.term, promised.vote)
      new: return None
  caught_by: [a vote is remembered, one leader per term]
  seeds: 200

- name: conflicting log entries not truncated
  about: Entries of a deposed leader stay behind the shorter log of its successor.
  changes:
    - function: themis_server.replication.log:Log.truncate_from
      old: write.delete_range(*keys.log_range(group, first, (1 << 64) - 2))
      new: pass
  caught_by: [logs match, a node starts from its disks, what is committed stays committed]
  seeds: 400

- name: entry applied twice
  about: After a restart the last entry that was applied is applied again.
  changes:
    - function: themis_server.replication.group:Group.__init__
      old: applied=applied,
      new: applied=max(applied - 1, start.index),
  caught_by: [entries are applied in order]

- name: membership forgotten
  about: A change of the members is in force only until the next restart.
  changes:
    - function: themis_server.replication.group:Group._change_membership
      old: "self.machine.state.membership = self.raft.apply_conf_change(kind, data)"
      new: "self.raft.apply_conf_change(kind, data)"
  caught_by:
    - the cluster becomes whole again
    - one leader per term
    - what is committed stays committed
    - no step fails
    - a node starts from its disks
  seeds: 300

- name: idempotency table lost on failover
  about: What idempotent writes answered is kept where nobody finds it again.
  changes:
    - function: themis_server.statemachine.idempotency.idempotency:unexpired
      old: return record if record.expires_ms > now_ms else None
      new: return record if record.expires_ms > now_ms and now_ms < 0 else None
  caught_by: [commands match the model, a retried command is applied once]

- name: version clock goes back
  about: A leader whose wall clock is behind gives out versions that are smaller than those before.
  changes:
    - function: themis_server.statemachine.contents.entities:EntityWriter.next_version
      old: state.last_version = proposed if proposed > state.last_version else state.last_version + 1
      new: state.last_version = proposed
    - function: themis_server.statemachine.contents.entities:EntityWriter.evaluate
      old: state.last_version = proposed if proposed > state.last_version else state.last_version + 1
      new: state.last_version = proposed
  caught_by: [commands match the model, versions rise]

- name: read without a barrier
  about: Whoever believes that it leads serves strong reads.
  changes:
    - function: themis_server.shard.consistency.read_guard:check_read
      old: 'if not before.confirmed and (not is_alone'
      new: 'if not before.confirmed and not view.is_leader and (not is_alone'
    - function: themis_server.shard.replica:Replica.begin_read
      old: not self.view.leads_alone
      new: not self.view.is_leader
  caught_by: [strong reads are linearizable, reads meet their reported lag]
  seeds: 300

- name: barrier ends before the state has reached it
  about: A read is served as soon as leadership is proven, before the entries are applied.
  changes:
    - function: themis_server.replication.barriers:ReadBarriers.reached
      old: 'if confirmed.index > applied:'
      new: 'if confirmed.index > applied + 1000:'
  caught_by: [strong reads are linearizable, reads meet their reported lag]
  seeds: 300

- name: confirmation of an earlier round counted
  about: Who has once agreed that a leader leads counts in all its later rounds.
  changes:
    - function: themis_server.replication.read_index:ReadIndexTracker._begin_round
      old: "group.halves, {me})"
      new: "group.halves, vars(self).setdefault('kept', {}).setdefault((group.id, group.raft.term), {me}))"
  caught_by: [strong reads are linearizable, reads meet their reported lag, session reads are monotonic]
  seeds: 300

- name: a quorum of one half in a joint phase
  about: In a change of the members, a round of leadership needs the agreement of the old voters or of the new ones.
  changes:
    - function: themis_server.replication.read_index:_is_quorum
      old: 'if 2 * len(half & agreed) <= len(half):'
      new: 'if all(2 * len(one & agreed) <= len(one) for one in halves):'
  caught_by: [strong reads are linearizable, reads meet their reported lag]
  seeds: 500
  needs: [ambush]

- name: disagreement counted as agreement
  about: A peer that does not follow the leader any more confirms it all the same.
  changes:
    - function: themis_server.replication.read_index:ReadIndexTracker.on_leader_check
      old: rejected = [group_id for group_id, term in check.groups if not self._agrees(group_id, term, sender)]
      new: rejected = []
  caught_by: [strong reads are linearizable, reads meet their reported lag, session reads are monotonic]
  seeds: 500
  needs: [raft_lost]

- name: index of a read noted by a leader that does not know what is committed
  about: A leader begins a round before an entry of its own term is committed.
  changes:
    - function: themis_server.replication.read_index:ReadIndexTracker.begin
      old: 'if waits or (leads and not group.knows_commit):'
      new: 'if waits:'
  caught_by: [strong reads are linearizable, reads meet their reported lag, session reads are monotonic]
  seeds: 300

- name: quorum read ignores a longer log
  about: A peer confirms a follower although it has later entries.
  changes:
    - function: themis_server.replication.read_index:ReadIndexTracker.on_leader_check
      old: 'group.raft.last_index <= last_index'
      new: 'True'
  caught_by: [strong reads are linearizable, reads meet their reported lag, session reads are monotonic]
  seeds: 300
  needs: [queries]

- name: quorum read with unapplied entries
  about: A follower counts itself although its own log has entries that may be committed.
  changes:
    - function: themis_server.replication.read_index:_may_read_quorum
      old: 'group.raft.last_index == group.view.applied and '
      new: ''
  caught_by: [strong reads are linearizable, reads meet their reported lag, session reads are monotonic]
  seeds: 300
  needs: [queries]

- name: any requester makes a quorum
  about: A leader answers a learner, or one of five voters, without a round.
  changes:
    - function: themis_server.replication.read_index:ReadIndexTracker._needs_no_round
      old: ' and _is_quorum(group.halves, {group.node_id, sender})'
      new: ''
  caught_by: [strong reads are linearizable, reads meet their reported lag, session reads are monotonic]
  seeds: 300
  needs: [minority]

- name: new leader answers a follower at once
  about: A leader gives out its commit index before an entry of its term is committed.
  changes:
    - function: themis_server.replication.read_index:ReadIndexTracker.on_read_request
      old: 'group.knows_commit and '
      new: ''
  caught_by: [strong reads are linearizable, reads meet their reported lag, session reads are monotonic]
  seeds: 300
  needs: [queries]

- name: claim confirmed by a later term
  about: Voters that have elected another leader confirm the old one.
  changes:
    - function: themis_server.shard.consistency.leadership:is_confirmed
      old: '.get(group) == claim.term'
      new: '.get(group, 0) >= claim.term'
  caught_by: [strong reads are linearizable, reads meet their reported lag, session reads are monotonic]
  seeds: 300
  needs: [queries]

- name: claim of a new leader
  about: A leader claims to be current before an entry of its term is applied.
  changes:
    - function: themis_server.replication.group:Group.publish_leadership
      old: ' and self.machine.state.applied_term == term'
      new: ''
  caught_by: [strong reads are linearizable, reads meet their reported lag, session reads are monotonic]
  seeds: 300
  needs: [queries]

- name: silence confirms a leader
  about: A voter that does not answer counts as being in the leader's term.
  changes:
    - function: themis_server.shard.consistency.confirmation:LeaderConfirmer._on_answer
      old: 'self._terms_in(peer, response)'
      new: 'self._terms_in(peer, response) or check.terms[self._me]'
  caught_by: [strong reads are linearizable, reads meet their reported lag, session reads are monotonic]
  seeds: 300
  needs: [depose]

- name: terms of an earlier barrier
  about: A leader reuses the terms that a voter reported before the read began.
  changes:
    - function: themis_server.shard.consistency.confirmation:LeaderConfirmer._on_answer
      old: 'self._terms_in(peer, response)'
      new: 'vars(self).setdefault(str((peer, *check.undecided)), self._terms_in(peer, response))'
  caught_by: [strong reads are linearizable, reads meet their reported lag, session reads are monotonic]
  seeds: 300
  needs: [depose]

- name: one voter confirms a leader
  about: A leader of five voters goes on after the first answer.
  changes:
    - function: themis_server.shard.consistency.confirmation:LeaderConfirmer._on_answer
      old: 'not is_confirmed(group, leadership, check.terms)'
      new: 'check.terms[peer].get(group) != leadership.term'
  caught_by: [strong reads are linearizable, reads meet their reported lag, session reads are monotonic]
  seeds: 300
  needs: [depose]

- name: barrier ends with its first group
  about: A read of several groups goes on when one of them is confirmed.
  changes:
    - function: themis_server.shard.consistency.barriers:NodeBarrier._complete
      old: 'if not unconfirmed and not batch.failures:'
      new: 'if not unconfirmed.issuperset(groups) and not batch.failures:'
  caught_by: [strong reads are linearizable, reads meet their reported lag, session reads are monotonic]
  seeds: 300
  needs: [queries]

- name: read joins a barrier in flight
  about: A read shares a barrier that began before it.
  changes:
    - function: themis_server.shard.consistency.barriers:NodeBarrier.join_then
      old: 'self._loop.create_future(), self._next'
      new: 'self._loop.create_future(), next((b for b in self._in_flight if b.unconfirmed >= {*groups}), self._next)'
  caught_by: [strong reads are linearizable, reads meet their reported lag, session reads are monotonic]
  seeds: 60
  needs: [queries]

- name: read from a removed replica
  about: A replica goes on to serve reads when it is no member any more.
  changes:
    - function: themis_server.shard.consistency.read_guard:is_state_intact
      old: not installs & 1 and not view.removed
      new: not installs & 1
  caught_by: [removed replicas never serve]
  seeds: 300

- name: read in the middle of an installation
  about: A replica serves reads while a snapshot takes the place of its state.
  changes:
    - function: themis_server.shard.consistency.read_guard:is_state_intact
      old: return view.installs == installs and not installs & 1 and not view.removed
      new: return not view.removed
  caught_by: [partial state is never served, reads return what was written, session reads are monotonic]
  seeds: 400

- name: bounded read that lies about its lag
  about: A follower says that it lags not at all.
  changes:
    - function: themis_server.shard.consistency.read_guard:lag_between
      old: return max(math.ceil((now_s - fresh_at_s) * _MS_PER_S), 0)
      new: return 0
  caught_by: [reads meet their reported lag]

- name: session ignored
  about: A replica serves a reader who has seen more than it has.
  changes:
    - function: themis_server.shard.consistency.read_guard:check_read
      old: 'if before.version < need.version:'
      new: 'if before.version < 0:'
  caught_by: [session reads are monotonic]

- name: refused although it may happen
  about: A leader that is deposed says of its open proposals that nothing happened.
  changes:
    - function: themis_server.replication.group:Group.lost_leadership
      old: return self.barriers.reject(NotLeader(self.raft.leader))
      new: |
        open_ones = [Completion(ended.handle, NotLeader(0)) for ended in self.proposals.abandon("")]
        return open_ones + self.barriers.reject(NotLeader(self.raft.leader))
  caught_by: [rejected writes have no effect]
  seeds: 200

- name: snapshot without its last entity
  about: What is sent of a state lacks the last entity.
  changes:
    - function: themis_server.storage.runs.export:_read
      old: position = start
      new: |
        position = start
        if start[:1] == b"E" and (entities := view.page(start, end, 1 << 30, 1 << 40)):
            end = end if len(end) == len(entities[-1][0]) else entities[-1][0]
  caught_by: [equal states at equal indexes, commands match the model, reads return what was written, the same entries give the same results]
  seeds: 200

- name: damaged chunk accepted
  about: The receiver of a snapshot compares no checksums.
  changes:
    - function: themis_server.replication.snapshot.staging:Staging.add
      old: zlib.crc32(chunk.pairs) != chunk.checksum
      new: "False"
    - function: themis_server.replication.snapshot.staging:Staging.end
      old: totals != self.totals
      new: "False"
  caught_by: [equal states at equal indexes, no step fails]
  seeds: 400

- name: backlog skips an entry
  about: A leader sends from its disk the entries after the one that a replica needs.
  changes:
    - function: themis_server.replication.backlog:Backlog.messages_for
      old: after + 1
      new: after + 2
  caught_by: [the cluster becomes whole again]
  seeds: 400

- name: cut-off installation not repeated
  about: A crash in the middle of an installation leaves half of a state.
  changes:
    - function: themis_server.replication.snapshot.recover:recover
      old: installed = install.redo(log, state, can_repair=can_repair)
      new: installed = []
  caught_by: [a node starts from its disks, equal states at equal indexes, entries are applied in order, the cluster becomes whole again]
  seeds: 1000
  needs: [crash_in_install]

- name: atomic command half made
  about: The writes before the one that fails stay.
  changes:
    - function: themis_server.statemachine.data:DataMachine._apply_atomically
      old: attempt = Overlay(overlay)
      new: attempt = overlay
  caught_by: [replicas hold what was written, commands match the model, reads return what was written]

- name: rules begin with the program
  about: A replica goes by the newest rules as soon as it runs the release that knows them.
  changes:
    - function: themis_server.statemachine.data:DataMachine.__init__
      old: self.state = load_state(reader, shard)
      new: |
        self.state = load_state(reader, shard)
        self.state.rules = rules.NEWEST
  caught_by: [commands match the model, equal states at equal indexes]

- name: index written above its cursor
  about: While an index is built, writes put entries of documents into it that the build has not reached.
  changes:
    - function: themis_server.statemachine.contents.indexes:IndexMaintainer._write_entries
      old: "affected = [active for active in indexes if uuid < active.built.cursor]"
      new: affected = indexes
  caught_by: [indexes match the documents]
  seeds: 60

# Transactions

- name: prepare takes no shared lock
  about: What a transaction only read may change before it commits, which allows write skew.
  changes:
    - function: themis_server.statemachine.transactions.participant:Participant.prepare
      old: "*intents.locks_of(command),"
      new: intents.locks_of(command).exclusive, frozenset(),
  caught_by: [the history is strictly serializable, the bank keeps its total]
  needs: [transactions]

- name: plain write ignores locks
  about: A write outside a transaction changes an entity that has an intent.
  changes:
    - function: themis_server.statemachine.data:DataMachine._execute
      old: self._transactions.lock_conflict(command, overlay)
      new: "None"
  caught_by: [no update is lost, the history is strictly serializable]
  needs: [transactions]

- name: transaction ignores locks
  about: A transaction prepares or commits on an entity that another has locked.
  changes:
    - function: themis_server.statemachine.transactions.participant:Participant._rejection
      old: return self.lock_conflict(command, overlay)
      new: pass
  caught_by: [no update is lost, the history is strictly serializable]
  needs: [transactions]

- name: strong reads ignore intents
  about: A read misses an acknowledged transaction whose intent is not resolved yet.
  changes:
    - function: themis_server.shard.consistency.read_guard:blocking_intents
      old: need.level != Level.EVENTUAL or
      new: not need.entity_keys or need.level == Level.EVENTUAL and
  caught_by: [the history is strictly serializable]
  needs: [transactions]

- name: sessions ignore intents
  about: An eventual read misses a transaction of its own session.
  changes:
    - function: themis_server.shard.consistency.read_guard:blocking_intents
      old: one.version <= need.version
      new: "False"
  caught_by: [a session sees its transaction]
  needs: [transactions]

- name: push aborts without a record
  about: Recovery discards the intents of a slow coordinator, which then commits.
  changes:
    - function: themis_server.statemachine.transactions.participant:Participant.push
      old: self._record(command.transaction, TransactionRecord(False), overlay)
      new: pass
  caught_by: &partial
    - a transaction is all or nothing
    - a transaction is applied once
    - a reported failure has no effect
    - an acknowledged commit is applied
    - a session sees its transaction
    - a statement sees whole transactions
  needs: [stalling, late_commands]

- name: commit in doubt released
  about: A coordinator that does not know its outcome discards the intents.
  changes:
    - function: themis_server.gateway.transactions.coordinator:TransactionCoordinator.release
      old: self.phase is Phase.IN_DOUBT
      new: "False"
  caught_by: *partial
  needs: [lost_answers]

- name: commit ignores an abort record
  about: A slow coordinator commits after recovery has aborted its transaction.
  changes:
    - function: themis_server.statemachine.transactions.participant:Participant.commit
      old: "overlay)) is not None:"
      new: "overlay)) is not None and decided.status != StepStatus.ABORTED:"
  caught_by: *partial
  needs: [stalling, late_commands]

- name: expired record taken for an abort
  about: A coordinator that lost the answer to its commit finds no record, and runs the transaction again.
  changes:
    - function: themis_server.gateway.transactions.coordinator:TransactionCoordinator._abort_unless_committed
      old: StepStatus.ABORTED)
      new: StepStatus.ABORTED, StepStatus.EXPIRED)
  caught_by: *partial
  needs: [early_expiry]

- name: records deleted before intents are resolved
  about: Recovery finds no record of a committed transaction, and discards its intents.
  changes:
    - function: themis_server.gateway.transactions.recovery:TransactionRecovery.expire_once
      old: await self._shards.await_intents()
      new: pass
  caught_by: [a transaction is all or nothing, a session sees its transaction]
  needs: [early_expiry]

- name: no horizon
  about: Once its record is deleted, a transaction can commit although it was aborted, or commit again.
  changes:
    - function: themis_server.statemachine.transactions.participant:Participant._decision
      old: started_us(transaction) <= self._horizon.expired_us
      new: "False"
  caught_by: *partial
  needs: [early_expiry]

- name: late duplicate intent applied
  about: A prepare that arrives again after the commit is applied a second time.
  changes:
    - function: themis_server.statemachine.transactions.participant:Participant.resolve
      old: elif intent.version in command.committed
      new: elif command.committed
  caught_by: [a transaction is applied once]
  needs: [late_commands]

- name: failure reported without a record
  about: A retry reports the conflict that its own first request has caused.
  changes:
    - function: themis_server.gateway.transactions.service:TransactionService._attempt
      old: is_failed and options.identity is not None
      new: is_failed
  caught_by: [a reported failure has no effect, a repeated request gets the same answer]
  needs: [transactions]

- name: commit ignores its idempotency key
  about: A retry of a committed transaction commits again.
  changes:
    - function: themis_server.statemachine.transactions.participant:Participant._try_commit
      old: if receipt is not None and stored is not None and (earlier
      new: if False and (earlier
  caught_by: [a transaction is applied once, a reported failure has no effect, a repeated request gets the same answer]
  needs: [transactions]

- name: intents not reloaded
  about: A replica forgets its locks when it restarts or installs a snapshot.
  changes:
    - function: themis_server.statemachine.transactions.participant:Participant.__init__
      old: intents.load_intents(reader, shard)
      new: ()
  caught_by: [equal states at equal indexes, the same entries give the same results, no intent is left]
  needs: [transactions]

- name: abandoned transaction never aborted
  about: The intents of a dead coordinator stay forever.
  changes:
    - function: themis_server.gateway.transactions.recovery:TransactionRecovery._recover
      old: age_s * _MS_PER_S >= intent.lease_ms
      new: "False"
  caught_by: [no intent is left]
  needs: [dying]

# Range moves

- name: keys of other shards taken
  about: A shard writes whatever a gateway sends it, however old the token table is by which it was placed.
  changes:
    - function: themis_server.statemachine.guards.ownership:OwnedRanges.rejection
      old: "(always or table_epoch < current.record.epoch) and"
      new: "False and"
  caught_by: [commands match the model]
  needs: [moves]

- name: late change of ownership
  about: A second assignment of a shard's first ranges takes effect.
  changes:
    - function: themis_server.statemachine.guards.ownership:OwnedRanges.change
      old: "record.revision != self.current.record.revision + 1"
      new: "record.revision < 0"
  caught_by: [commands match the model]
  needs: [late_steps]

- name: adopt before release
  about: The target writes while the source still serves reads.
  changes:
    - function: themis_server.maintenance.moves.mover:_Mover._hand_over
      old: "release = ReleaseRanges("
      new: |
        yield from self._send(move.target, AdoptRanges(move.id, move.committed_at, move.source, 1))
        release = ReleaseRanges(
  caught_by: [one shard owns a hash]
  needs: [moves]

- name: unfreeze before the attempt is abandoned
  about: The source accepts writes again although the commit may have happened, or still may.
  changes:
    - function: themis_server.maintenance.moves.mover:_Mover._reopen
      old: "move = self._move"
      new: |
        move = self._move
        yield from self._send(move.source, Unfreeze(move.id, attempt))
  caught_by: [every move ends, the cluster becomes whole again, commands match the model]
  needs: [lost_steps, late_steps]

- name: abandoned attempt commits
  about: A delayed commit takes effect after the source was unfrozen.
  changes:
    - function: themis_server.metadata.topology.moves:commit
      old: " or move.attempt != attempt"
      new: ""
  caught_by: [every move ends, the cluster becomes whole again, no update is lost, reads return what was written, commands match the model, replicas hold what was written]
  needs: [late_steps]

- name: freeze without draining
  about: A range is handed over while a transaction has an intent in it.
  changes:
    - function: themis_server.statemachine.moves.participant:MoveParticipant.freeze_if_drained
      old: self._locks_moving_keys, intents
      new: self._locks_moving_keys, ()
  caught_by: [a copy equals its source, a transaction is all or nothing, the history is strictly serializable, a session sees its transaction, a move leaves nothing behind, counts match the data, no update is lost, a scan returns the shard's own rows]
  needs: [locked_cutovers]

- name: frozen range written
  about: The source accepts writes after the target has received the last changes.
  changes:
    - function: themis_server.statemachine.guards.ownership:OwnedRanges.rejection
      old: "phase == Phase.FROZEN and"
      new: "False and"
  caught_by: [no update is lost, reads return what was written, commands match the model, replicas hold what was written, a scan returns the shard's own rows]
  needs: [moves]
  seed_min: 29  # in seed 28 the move's own comparison notices it first

- name: deletion not logged
  about: The target keeps an entity that was deleted after it was copied.
  changes:
    - function: themis_server.statemachine.moves.participant:MoveParticipant.observe
      old: "changed.append(key)"
      new: "changed += [key] * (after is not None)"
  caught_by: [a copy equals its source, no update is lost, reads return what was written, commands match the model, replicas hold what was written, a scan returns the shard's own rows, no step fails]
  needs: [moves]  # a step fails if the source subtracts the entity from its statistics again

- name: import without the step check
  about: An import that arrives again overwrites newer rows.
  changes:
    - function: themis_server.statemachine.moves.participant:MoveParticipant.apply
      old: " and command.step == before.step"
      new: ""
  caught_by: [a copy equals its source, no update is lost, reads return what was written, commands match the model, replicas hold what was written, a scan returns the shard's own rows]
  needs: [late_steps]

- name: foreign rows not filtered
  about: A scan returns rows that the shard is importing, or has given away.
  changes:
    - function: themis_server.shard.replica:owned_rows
      old: "if rows else"
      new: "if False else"
  caught_by: [a scan returns the shard's own rows]
  needs: [moves]

- name: former owner serves reads
  about: A shard answers for a key that it has released.
  changes:
    - function: themis_server.shard.consistency.read_guard:check_read
      old: "need.ranges_since and"
      new: "False and"
  caught_by: [only its owner serves a key, a scan returns the shard's own rows]
  needs: [moves]

- name: idempotency records stay behind
  about: A retry at the new owner is applied a second time.
  changes:
    - function: themis_server.statemachine.data:DataMachine._import_records
      old: "self._records.import_moved(records, now_ms, ahead_ms, overlay)"
      new: "pass"
  caught_by: [commands match the model, a transaction is applied once, a reported failure has no effect, a repeated request gets the same answer]
  needs: [moves]

- name: idempotency records expire by the wall clock
  about: A retry at a leader whose clock is days ahead is applied a second time.
  changes:
    - function: themis_server.statemachine.data:DataMachine.apply
      old: self.state.clock_ms + entry.elapsed_ms
      new: self._unix_ms
  caught_by: [commands match the model]
  needs: [wall_clock]
  seeds: 300

- name: statistics not handed over
  about: The source still counts the rows that it has released.
  changes:
    - function: themis_server.statemachine.moves.participant:MoveParticipant._hand_over
      old: "else -1"
      new: "else 0"
  caught_by: [counts match the data]
  needs: [moves]

- name: canceled copy not purged
  about: The target of a canceled move keeps what it has imported.
  changes:
    - function: themis_server.statemachine.moves.participant:MoveParticipant._abort
      old: "phase=Phase.PURGING"
      new: "phase=Phase.IDLE"
  caught_by: [a move leaves nothing behind, a copy equals its source, a scan returns the shard's own rows]
  needs: [cancels]

- name: change missing from the manifest
  about: The source of a move does not list the rows that change during the copy.
  changes:
    - function: themis_server.statemachine.moves.participant:MoveParticipant._record_delta
      old: "if self._has_manifest:"
      new: "if False:"
  caught_by: [a move leaves nothing behind, a copy equals its source, a scan returns the shard's own rows]
  needs: [moves]

- name: exported row missing from its run
  about: A worker tallies an entity, but does not write it.
  changes:
    - function: themis_server.maintenance.moves.tasks:export
      old: "writer.add(rows)"
      new: "writer.add(rows[1:])"
  caught_by: [a copy equals its source, a move leaves nothing behind, counts match the data, a scan returns the shard's own rows]
  needs: [moves]

- name: export ignores changes
  about: A worker takes its view for the state at the beginning of the move.
  changes:
    - function: themis_server.maintenance.moves.tasks:_changes
      old: "move_rows.add(changes, key, delta)"
      new: "pass"
  caught_by: [a copy equals its source, a move leaves nothing behind, counts match the data, a scan returns the shard's own rows]
  needs: [moves]

- name: run imported twice
  about: A mover that has lost an answer sends a run over rows that the target has.
  changes:
    - function: themis_server.statemachine.moves.participant:MoveParticipant.account_run
      old: "self._raise_high_water(run.cursor, overlay)"
      new: "pass"
  caught_by: [a copy equals its source, a move leaves nothing behind, counts match the data, a scan returns the shard's own rows]
  needs: [lost_steps]

- name: tombstone missing
  about: The purge of a source passes over an entity.
  changes:
    - function: themis_server.maintenance.moves.tasks:tombstones
      old: "(key, None) for key in listed"
      new: "(key, None) for key in listed[1:]"
  caught_by: [a copy equals its source, a move leaves nothing behind, counts match the data, a scan returns the shard's own rows]
  needs: [moves]

- name: index entry not purged
  about: The purge of a source passes over an index entry, and then deletes its document unread.
  changes:
    - function: themis_server.maintenance.moves.tasks:_delete_entries
      old: "writer.add(moved)"
      new: "writer.add(moved[1:])"
  caught_by: [indexes match the documents]
  needs: [moves]

- name: range digests are not compared
  about: A transaction commits although a document in its range has changed.
  changes:
    - function: themis_server.statemachine.transactions.read_validation:ReadValidator.validate
      old: digest != read.digest
      new: "False"
  caught_by: [no update is lost, the history is strictly serializable, the bank keeps its total]
  needs: [range_reads]
  seeds: 30

- name: writes ignore range locks
  about: A write enters a range between its validation and the commit.
  changes:
    - function: themis_server.statemachine.transactions.participant:Participant.lock_conflict
      old: self._reads.readers_of(writes, readers, overlay)
      new: set()
  caught_by: [no update is lost, the history is strictly serializable, the bank keeps its total]
  needs: [range_reads]
  seeds: 30

- name: run confirmed but not ingested
  about: A replica applies the entry of a run before all its rows are in.
  changes:
    - function: themis_server.replication.ingestion:Ingestions._ingest
      old: yield from slices
      new: yield from zip(range(2), slices)
  caught_by: [replicas hold what was written, equal states at equal indexes, no step fails]
  needs: [sorted_runs]

- name: run proposed without a majority
  about: The entry of a run is proposed when only the leader has it.
  changes:
    - function: themis_server.shard.ingestion.proposer:Proposer._stage_everywhere
      old: 2 * len(staged & members.voters) > len(members.voters)
      new: staged
  caught_by: [a majority has a proposed run, the cluster becomes whole again]
  needs: [sorted_runs]

- name: run ingested over its keys
  about: A run replaces entities, whose index entries and counts stay.
  changes:
    - function: themis_server.replication.run_tasks:overlaps_state
      old: return True
      new: return False
  caught_by: [counts match the data]
  needs: [sorted_runs]

- name: write during a ticket overlooked
  about: A run is ingested although one of its keys was written after the leader had looked.
  changes:
    - function: themis_server.statemachine.ingestion:IngestParticipant._admits_entities
      old: overlay.get(keys.count(self._shard, collection)) == ticket.statistics
      new: "True"
  caught_by: [counts match the data]
  needs: [sorted_runs]

- name: run with the entries of old indexes
  about: A run is ingested although the indexes have changed since its load was built.
  changes:
    - function: themis_server.statemachine.ingestion:IngestParticipant._admits
      old: overlay.get(keys.indexes(self._shard, collection)) != ticket.layout
      new: "False"
  caught_by: [indexes match the documents]
  needs: [sorted_runs]

- name: run of an open ticket removed
  about: Replicas remove a run that a committed entry may still need.
  changes:
    - function: themis_server.shard.ingestion.sweeper:Sweeper.closed_through
      old: version if ticket is None else ticket.number - 1
      new: version
  caught_by: [a run stays while its ticket is open, a majority has a proposed run, the cluster becomes whole again, no step fails]
  needs: [sorted_runs]

- name: no snapshot for a lost run
  about: A replica waits forever for a run that the others have removed.
  changes:
    - function: themis_server.shard.ingestion.service:IngestionService._supply
      old: await self._request_snapshot(view)
      new: pass
  caught_by: [the cluster becomes whole again]
  needs: [sorted_runs]

- name: purge ignores the standby
  about: The source deletes the moved rows before the standby's target has the last of them.
  changes:
    - function: themis_server.maintenance.moves.mover:_Mover._hand_over
      old: yield AwaitStandby()
      new: pass
  caught_by: [no older write is lost]
  promotion: BusyMove
  seeds: 300

- name: cutover ignores the standby
  about: A promotion finds a cutover whose source has not even finished the copy.
  changes:
    - function: themis_server.maintenance.moves.mover:_Mover._transfer
      old: "yield AwaitStandby()\n    yield from self._change(lambda"
      new: yield from self._change(lambda
  caught_by: [all work ends]
  promotion: BusyMove

- name: end of a move ignores the standby
  about: A promotion finds a shard in a move that the topology has forgotten.
  changes:
    - function: themis_server.maintenance.moves.mover:_Mover._finish
      old: yield AwaitStandby()
      new: pass
  caught_by: [all work ends]
  promotion: CanceledMove

- name: promotion trusts the token table
  about: The shards and the metadata disagree about a cutover for good.
  changes:
    - function: themis_server.metadata.recovery.interrupted_moves:decide
      old: "for move in topology.moves:"
      new: "for move in ():"
  caught_by: [all work ends, every collection is readable]
  promotion: BusyMove

- name: replacement ignores the standby
  about: A collection is published although the standby has only a part of it.
  changes:
    - function: themis_server.schema_changes.steps:ChangeSteps._validate
      old: await self._gateway.standby.barrier()
      new: pass
  caught_by: [a replaced collection is whole]
  promotion: Replacement

- name: restore ignores the standby
  about: A restored collection is published although the standby has only a part of it.
  changes:
    - function: themis_server.backup.staging:Staging.await_standby
      old: await self._gateway.standby.barrier()
      new: pass
  caught_by: [a replaced collection is whole]
  promotion: Restore

- name: drop ignores the standby
  about: The shards delete a collection that the standby's catalog still has.
  changes:
    - function: themis_server.gateway.ddl.catalog:CatalogChanges._remove
      old: "await self._shards.standby.barrier()  # or its catalog"
      new: "pass  #"
  caught_by: [a replaced collection is whole, every collection is readable, every collection is writable]
  promotion: Truncate

- name: record expiry ignores the standby
  about: A promotion aborts an intent whose commit record is deleted.
  changes:
    - function: themis_server.gateway.transactions.recovery:TransactionRecovery.expire_once
      old: await self._shards.standby.barrier()
      new: pass
  caught_by: [no older write is lost]
  promotion: Transactions
  seeds: 300

- name: shards keep a lost catalog
  about: After a promotion, a shard waits for catalog revisions that no longer exist.
  changes:
    - function: themis_server.statemachine.guards.lost_catalog:forget_after
      old: "if int.from_bytes(stored) > revision:"
      new: "if False:"
  caught_by: [every collection is writable]
  promotion: Redefine

- name: resolved intents leave no vector
  about: A reader sees a transaction in the shard that has resolved it, after it has read another shard too early.
  changes:
    - function: themis_server.gateway.transactions.coordinator:_resolve
      old: if owner == shard]), versions)
      new: if owner == shard]), ())
  caught_by: [a statement sees whole transactions]
  needs: [transactions]
  seeds: 200

- name: open intents do not lower the floor
  about: A read that passed an unresolved intent is taken to have its transaction.
  changes:
    - function: themis_server.shard.consistency.read_guard:stamp_of
      old: "if before.intents:"
      new: "if False:"
  caught_by: [a statement sees whole transactions]
  needs: [transactions]
  seeds: 200

- name: a view has no vectors
  about: A view is taken as whole although a replica in it lacks the intent of a transaction that it shows.
  changes:
    - function: themis_server.statemachine.transactions.read_stamps:view_stamps
      old: stamps.append(ReadStamp(group, epoch, floor, vectors,
      new: stamps.append(ReadStamp(group, epoch, floor, [],
  caught_by: [a statement sees whole transactions]
  needs: [transactions]
  seeds: 200

- name: a restore point is cut by time
  about: It has each shard's writes up to one reading of a clock, which splits transactions.
  changes:
    - function: themis_server.gateway.history.point_recorder:PointRecorder._labeled
      old: now_ms = now.taken_ms
      new: |
        from themis_server.statemachine.version import from_unix_ms
        now_ms = now.taken_ms
        cut = from_unix_ms(now_ms - 20)
        point = replace(point, versions=tuple([(group, min(at, cut)) for group, at in point.versions]), intents=())
  caught_by: [a restore point is a serial state, the wallets keep their total]
  history: true
  seeds: 15

- name: a restore point lacks the committed intents
  about: It has a transaction in its home shard, and not in those that have yet to resolve it.
  changes:
    - function: themis_server.statemachine.history.restore_points:RestorePoint.contains
      old: return (shard, change.intent) in self.intents
      new: return False
  caught_by: [a restore point is a serial state, the wallets keep their total]
  history: true
  seeds: 15
