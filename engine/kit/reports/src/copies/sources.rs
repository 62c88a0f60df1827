//! Compares the source code of programs.
//!
//! A passage is a run of ten tokens, without comments, layout, messages and the names of variables. Passages that the lab
//! gives to everybody, or that many students have, are no evidence. Two programs are similar if they share many of the
//! others, and most of those of the shorter program.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use labkit_sim::seed::fnv1a;
use regex::Regex;
use serde::{Deserialize, Serialize};

use super::{Evidence, Fingerprint, Link};

const PASSAGE_TOKENS: usize = 10;
/// Maximum number of passages in a fingerprint. Those with the lowest hashes are kept, so copies keep the same ones.
const PASSAGES_MAX: usize = 1000;
/// Number of hexadecimal digits of a passage's hash.
const DIGITS: usize = 8;
/// Minimum number of shared passages, which is about ten lines. Honest programs that are shorter may well be equal.
const SHARED_MIN: usize = 100;
const PERCENT_MIN: usize = 70;
/// A passage is an idiom if more than a tenth of the class has it. These are the bounds of that number.
const IDIOM_THRESHOLD_MIN: usize = 5;
const IDIOM_THRESHOLD_MAX: usize = 20;

/// The words that a student cannot rename.
const KEYWORDS: &str = "async await break case catch continue default delete do else false finally for function if in \
    new null of return switch throw true try typeof undefined while";

/// Matches a comment, a string, a word, a comparison or any other character.
static TOKEN: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#"//.*|(?s:/\*.*?\*/)|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`[^`]*`|[\w$]+|[=!]==?|\S"#)
        .expect("the pattern is valid")
});

/// The sorted hashes of the passages of a submission. They are one string, which keeps the JSON of a class short.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Passages(String);

impl Passages {
    /// Returns the passages of the `submitted` sources that are in none of the `given` ones.
    pub fn of(submitted: &[&str], given: &[&str]) -> Passages {
        let submitted = hashes(submitted);
        let given = hashes(given);
        let kept = submitted.difference(&given).take(PASSAGES_MAX);
        Passages(kept.map(|hash| format!("{hash:0DIGITS$x}")).collect::<Vec<_>>().concat())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// Returns the hash of each passage in the sources.
fn hashes(sources: &[&str]) -> BTreeSet<u32> {
    let mut hashes = BTreeSet::new();
    for source in sources {
        for passage in tokens(source).windows(PASSAGE_TOKENS) {
            let hash = fnv1a(passage.join(" ").as_bytes());
            hashes.insert((hash >> 32) as u32);
        }
    }
    hashes
}

/// Returns the tokens of a source, with one spelling for those that a student can change without changing the program.
fn tokens(source: &str) -> Vec<&str> {
    let is_layout =
        |token: &str| token.starts_with("//") || token.starts_with("/*") || matches!(token, ";" | ",");
    let all: Vec<&str> =
        TOKEN.find_iter(source).map(|token| token.as_str()).filter(|token| !is_layout(token)).collect();
    let mut tokens = Vec::new();
    for (index, &token) in all.iter().enumerate() {
        let follows_dot = all[..index].ends_with(&["."]) && !all[..index].ends_with(&[".", "."]);
        let is_field = follows_dot || all.get(index + 1) == Some(&":");
        let is_word = token.starts_with(|c: char| c.is_alphabetic() || matches!(c, '_' | '$'));
        let is_string = token.len() > 1 && token.starts_with(['"', '\'', '`']);
        tokens.push(match token {
            "const" | "let" | "var" => "let",
            "===" => "==",
            "!==" => "!=",
            _ if is_string && token.contains([' ', '$']) => "TEXT",
            _ if is_string => &token[1..token.len() - 1],
            _ if is_word && !is_field && !KEYWORDS.split(' ').any(|keyword| keyword == token) => "NAME",
            _ => token,
        });
    }
    tokens
}

/// Two similar programs, by index. Pairs are ordered by their similarity.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct SimilarPair {
    percent: usize,
    one: usize,
    other: usize,
}

/// Links the submissions with similar programs.
pub(super) fn links(fingerprints: &[&Fingerprint]) -> Vec<Link> {
    let mut pairs = Vec::new();
    // Equal programs count as one. Otherwise a program that many have copied would consist of idioms.
    let mut first_with = BTreeMap::new();
    let mut holders: BTreeMap<&[u8], Vec<usize>> = BTreeMap::new();
    for (index, fingerprint) in fingerprints.iter().enumerate() {
        let passages = fingerprint.passages.0.as_bytes();
        let first = *first_with.entry(passages).or_insert(index);
        if first == index {
            for passage in passages.chunks(DIGITS) {
                holders.entry(passage).or_default().push(index);
            }
        } else if passages.len() / DIGITS >= SHARED_MIN {
            pairs.push(SimilarPair { percent: 100, one: first, other: index });
        }
    }
    pairs.extend(similar_pairs(&holders, fingerprints.len()));
    // A group is reported with its first link, so the weakest comes first.
    pairs.sort_unstable();
    let link = |SimilarPair { percent, one, other }| Link {
        one,
        other,
        evidence: Evidence::SimilarSource { percent },
    };
    pairs.into_iter().map(link).collect()
}

/// Finds the pairs of programs that share enough passages other than idioms. `holders` has the programs that contain
/// each passage.
fn similar_pairs(holders: &BTreeMap<&[u8], Vec<usize>>, class_size: usize) -> Vec<SimilarPair> {
    let holders_max = (class_size / 10).clamp(IDIOM_THRESHOLD_MIN, IDIOM_THRESHOLD_MAX);
    let mut passage_counts = vec![0_usize; class_size];
    let mut shared: BTreeMap<(usize, usize), usize> = BTreeMap::new();
    for holders in holders.values().filter(|holders| holders.len() <= holders_max) {
        for (place, &one) in holders.iter().enumerate() {
            passage_counts[one] += 1;
            for &other in &holders[place + 1..] {
                *shared.entry((one, other)).or_default() += 1;
            }
        }
    }
    let mut pairs = Vec::new();
    for ((one, other), count) in shared {
        let percent = 100 * count / passage_counts[one].min(passage_counts[other]);
        if count >= SHARED_MIN && percent >= PERCENT_MIN {
            pairs.push(SimilarPair { percent, one, other });
        }
    }
    pairs
}
