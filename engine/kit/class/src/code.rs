//! The code with which people join a workshop, such as `KX7-4MP`. It is short enough to type, so guesses are limited.
//!
//! Only wrong codes count. A lecture hall behind one address can therefore join at once, and mistype it 500 times.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Instant;

use crate::secrets::{is_same_token, random_bytes};
use crate::token_bucket::{Rate, TokenBucket};

/// No two of these look alike.
const ALPHABET: &[u8] = b"23456789ABCDEFGHJKMNPQRSTVWXYZ";
const LENGTH: usize = 6;

/// With 729 million codes, guessing from any number of addresses has a chance of about 0.1% a day.
const OF_ONE_ADDRESS: Rate = Rate { per_second: 1.0, burst: 500.0 };
const OF_ALL_ADDRESSES: Rate = Rate { per_second: 10.0, burst: 5000.0 };

pub(crate) fn new_code() -> String {
    let letter = |byte: &u8| char::from(ALPHABET[usize::from(*byte) % ALPHABET.len()]);
    let mut code: String = random_bytes().iter().take(LENGTH).map(letter).collect();
    code.insert(LENGTH / 2, '-');
    code
}

/// Returns a typed text as a code, in any letter case and with or without the hyphen.
pub(crate) fn parse(typed: &str) -> Option<String> {
    let mut code = typed.replace(['-', ' '], "").to_ascii_uppercase();
    let is_code = code.len() == LENGTH && code.bytes().all(|letter| letter.is_ascii_alphanumeric());
    is_code.then(|| {
        code.insert(LENGTH / 2, '-');
        code
    })
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Guess {
    Right,
    Wrong,
    /// The code was not compared.
    OverLimit,
}

#[derive(Debug)]
pub(crate) struct Guesses {
    all: TokenBucket,
    by_address: BTreeMap<Option<IpAddr>, TokenBucket>,
}

impl Guesses {
    pub fn new(now: Instant) -> Guesses {
        Guesses { all: TokenBucket::full(OF_ALL_ADDRESSES, now), by_address: BTreeMap::new() }
    }

    pub fn check(&mut self, code: &str, typed: &str, address: Option<IpAddr>, now: Instant) -> Guess {
        if self.all.is_empty(now) || self.by_address.get(&address).is_some_and(|bucket| bucket.is_empty(now))
        {
            return Guess::OverLimit;
        }
        if is_same_token(code, typed) {
            return Guess::Right;
        }
        self.by_address.retain(|_, bucket| !bucket.is_full(now));
        self.by_address.entry(address).or_insert_with(|| TokenBucket::full(OF_ONE_ADDRESS, now)).take(now);
        self.all.take(now);
        Guess::Wrong
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn a_code_can_be_typed_in_any_case_and_without_its_hyphen() {
        let code = new_code();
        assert_eq!(parse(&code.to_lowercase().replace('-', "")), Some(code));
        assert_eq!([parse("KX7-4M"), parse("KX7/4M"), parse("가나")], [None, None, None]);
    }

    #[test]
    fn only_wrong_codes_count_and_only_for_their_address() {
        let now = Instant::now();
        let mut guesses = Guesses::new(now);
        let [hall, guesser] = [1, 2].map(|host| Some(IpAddr::from([192, 0, 2, host])));
        assert!((0..3000).all(|_| guesses.check("A", "A", hall, now) == Guess::Right));
        assert!((0..500).all(|_| guesses.check("A", "B", guesser, now) == Guess::Wrong));
        assert_eq!(guesses.check("A", "A", guesser, now), Guess::OverLimit);
        assert_eq!(guesses.check("A", "A", hall, now), Guess::Right);
        assert_eq!(guesses.check("A", "A", guesser, now + Duration::from_secs(1)), Guess::Right);
    }
}
