//! Reads the Markdown that was written for other sites, and makes it harmless. Scenarios and workshops share it.
//!
//! - `scan`: finds the code blocks, the comments and the collapsed sections. `code`: a code block.
//! - `escape`: keeps text from being taken for HTML or a directive. `addresses`: makes links.

pub(crate) mod addresses;
pub(crate) mod code;
pub(crate) mod escape;
pub(crate) mod scan;

use std::ops::Range;

use regex::Regex;

/// A range of a text, and what takes its place.
pub(crate) type Replacement = (Range<usize>, String);

pub(crate) fn pattern(expression: &str) -> Regex {
    Regex::new(expression).expect("the pattern is valid")
}

/// Applies replacements to a text. Of those that overlap, only the first one applies.
pub(crate) fn replaced(text: &str, mut replacements: Vec<Replacement>) -> String {
    replacements.sort_by_key(|(range, _)| range.start);
    let mut result = String::new();
    let mut end = 0;
    for (range, new) in replacements {
        if range.start >= end {
            result += &text[end..range.start];
            result += &new;
            end = range.end;
        }
    }
    result + &text[end..]
}
