//! Tracks the commit index sent to each replica, so that a leader can skip a separate commit message when the next
//! entries will carry it.

use std::collections::HashMap;

use raft::eraftpb::{Message, MessageType};
use raft::StateRole;

use super::Replica;

/// The greatest commit index sent to each replica in a term. If a message is lost, the core's heartbeats repair that.
#[derive(Default)]
pub struct SentCommits {
    term: u64,
    commit: HashMap<u64, u64>,
}

impl SentCommits {
    fn note(&mut self, term: u64, messages: &[Message]) {
        if self.term != term {
            self.term = term;
            self.commit.clear();
        }
        for message in messages {
            if matches!(
                message.get_msg_type(),
                MessageType::MsgAppend | MessageType::MsgHeartbeat
            ) {
                let sent = self.commit.entry(message.to).or_default();
                *sent = message.commit.max(*sent);
            }
        }
    }

    fn reaches(&self, term: u64, to: u64, index: u64) -> bool {
        self.term == term && self.commit.get(&to).is_some_and(|sent| *sent >= index)
    }
}

impl Replica {
    /// Send the commit index to every replica that has not been sent `index` or more; false if there is none.
    pub fn tell_commit(&mut self, index: u64) -> bool {
        let raft = &self.raft;
        if raft.state != StateRole::Leader {
            return false;
        }
        let index = index.min(raft.raft_log.committed);
        let mut untold: Vec<u64> = raft
            .prs()
            .iter()
            .map(|(id, _)| *id)
            .filter(|id| *id != raft.id && !self.sent.reaches(raft.term, *id, index))
            .collect();
        untold.sort_unstable();
        for to in &untold {
            self.raft.send_append(*to);
        }
        !untold.is_empty()
    }

    /// Take the outgoing messages. A follower that is sent a read index is also sent the commit index, without which it
    /// could not apply that far.
    pub fn take_messages(&mut self) -> Vec<Message> {
        let raft = &mut self.raft;
        if raft.state != StateRole::Leader {
            return std::mem::take(&mut raft.msgs);
        }
        self.sent.note(raft.term, &raft.msgs);
        let readers: Vec<u64> = raft
            .msgs
            .iter()
            .filter(|message| message.get_msg_type() == MessageType::MsgReadIndexResp)
            .filter(|message| !self.sent.reaches(raft.term, message.to, message.index))
            .map(|message| message.to)
            .collect();
        for to in readers {
            raft.send_append(to);
        }
        let messages = std::mem::take(&mut raft.msgs);
        self.sent.note(raft.term, &messages);
        messages
    }
}
