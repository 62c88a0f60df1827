//! Tokens that clients get in exchange for a password. Counterpart of `auth/simple_token.go`. A token exists only in
//! memory and expires five minutes after its last use.

use std::collections::BTreeMap;
use std::time::Duration;

/// `--auth-token-ttl`.
const TTL: Duration = Duration::from_secs(300);

#[derive(Debug, Default)]
pub(crate) struct Tokens {
    /// User and expiry time of each token. Times count from the start of the world.
    tokens: BTreeMap<String, (String, Duration)>,
}

impl Tokens {
    pub fn add(&mut self, token: String, user: String, now: Duration) {
        self.tokens.retain(|_, (_, until)| *until > now);
        self.tokens.insert(token, (user, now + TTL));
    }

    /// Returns the user of a token and extends the token's life.
    pub fn user_of(&mut self, token: &str, now: Duration) -> Option<String> {
        let (user, until) = self.tokens.get_mut(token)?;
        if *until <= now {
            return None;
        }
        *until = now + TTL;
        Some(user.clone())
    }

    pub fn forget_user(&mut self, user: &str) {
        self.tokens.retain(|_, (of, _)| of != user);
    }

    pub fn forget_all(&mut self) {
        self.tokens.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_expires_five_minutes_after_its_last_use() {
        let at = Duration::from_secs;
        let mut tokens = Tokens::default();
        tokens.add("t".to_owned(), "u1".to_owned(), at(0));
        assert_eq!(tokens.user_of("t", at(299)).as_deref(), Some("u1"));
        assert_eq!(tokens.user_of("t", at(598)).as_deref(), Some("u1"));
        assert_eq!(tokens.user_of("t", at(900)), None);
        assert_eq!(tokens.user_of("x", at(1)), None);
    }
}
