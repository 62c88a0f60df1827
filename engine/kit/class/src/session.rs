//! What the server remembers about a student. Only the work survives a restart.

use std::collections::BTreeMap;
use std::time::Instant;

use jiff::Timestamp;
use labkit_grader::class_folder::Member;

use crate::protocol;
use crate::token_bucket::{Rate, TokenBucket};
use crate::work::Cache;

/// The requests that one student can send.
const REQUESTS: Rate = Rate { per_second: 10.0, burst: 100.0 };
/// Maximum length of the texts of a vote, in characters.
const VOTE_LENGTH_MAX: usize = 300;
/// Maximum number of quizzes for which a student's vote is remembered.
const VOTES_MAX: usize = 20;

#[derive(Debug)]
pub(crate) struct Session {
    /// As it was on the disk at the last request.
    pub member: Member,
    /// By lab. A lab is missing until its work is first needed.
    pub work: BTreeMap<String, Cache>,
    pub seen: Option<Timestamp>,
    pub hand: Option<Timestamp>,
    pub open_lab: Option<String>,
    /// By the key of the quiz.
    pub votes: BTreeMap<String, Vote>,
    pub requests: TokenBucket,
}

#[derive(Debug)]
pub(crate) struct Vote {
    pub question: String,
    pub choice: String,
    pub at: Timestamp,
}

impl Session {
    pub fn new(member: Member) -> Session {
        Session {
            member,
            work: BTreeMap::new(),
            seen: None,
            hand: None,
            open_lab: None,
            votes: BTreeMap::new(),
            requests: TokenBucket::full(REQUESTS, Instant::now()),
        }
    }

    pub fn update(&mut self, member: Member) {
        // An instructor who has replaced a student's files also replaces the link.
        if self.member.token != member.token {
            self.work.clear();
        }
        self.member = member;
    }

    pub fn vote(&mut self, vote: protocol::Vote, now: Timestamp) {
        let shortened = |text: String| text.chars().take(VOTE_LENGTH_MAX).collect::<String>();
        let cast = Vote { question: shortened(vote.question), choice: shortened(vote.choice), at: now };
        self.votes.insert(shortened(vote.quiz), cast);
        if self.votes.len() > VOTES_MAX {
            let oldest = self.votes.values().map(|vote| vote.at).min();
            self.votes.retain(|_, vote| Some(vote.at) != oldest);
        }
    }
}
