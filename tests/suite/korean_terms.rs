//! Checks the Korean texts for users against `korean-terms.txt`, so that each thing has one name.

use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};

use regex::Regex;

use crate::support::{files, repository};

/// Files and folders with Korean texts, relative to the repository.
const PLACES: &[&str] = &["README.ko.md", "book/src/ko", "engine", "labs", "tests/suite/kubectl_table"];

/// These have the words of a Korean Moodle, and those of other authors.
const QUOTING: &[&str] = &["semester/weeks.rs", "demands/glossary.rs"];

/// A line of the list: `REGEX => right form   # optional reason`.
struct Term {
    wrong: Regex,
    right: &'static str,
}

impl Term {
    fn parse(line: &'static str) -> Term {
        let (wrong, rest) = line.split_once(" => ").unwrap_or_else(|| panic!("{line}: ` => ` is missing"));
        let right = rest.split_once(" # ").map_or(rest, |(right, _)| right).trim();
        Term { wrong: Regex::new(wrong).unwrap(), right }
    }
}

/// The Korean parts of a line: all of it in Markdown, the text after `ko:` in YAML, strings in catalogues, JSON and Rust.
fn korean_parts<'a>(file: &Path, line: &'a str) -> Vec<&'a str> {
    let mut parts: Vec<&str> = match file.extension().and_then(OsStr::to_str) {
        // The glossary names the terms that the textbook and Kubernetes' documentation use instead.
        Some("md") if line.starts_with("다른 표현:") => Vec::new(),
        Some("md") => vec![line],
        Some("yaml") => line.split("ko:").skip(1).collect(),
        Some("po" | "json" | "rs") => line.split('"').collect(),
        _ => Vec::new(),
    };
    parts.retain(|part| part.contains(|letter| ('가'..='힣').contains(&letter)));
    parts
}

#[test]
fn korean_texts_use_the_terms_of_the_list() {
    let terms: Vec<Term> = include_str!("../korean-terms.txt").lines().map(Term::parse).collect();
    let mut mistakes = Vec::new();
    let is_own_text = |file: &PathBuf| !QUOTING.iter().any(|quoting| file.ends_with(quoting));
    for file in PLACES.iter().copied().flat_map(files).filter(is_own_text) {
        // Some test data is not text.
        let Ok(text) = fs::read_to_string(&file) else { continue };
        let name = file.strip_prefix(repository()).unwrap().display();
        for (index, line) in text.lines().enumerate() {
            for part in korean_parts(&file, line) {
                for Term { wrong, right } in &terms {
                    if let Some(found) = wrong.find(part) {
                        mistakes.push(format!("{name}:{}: `{}` => {right}", index + 1, found.as_str()));
                    }
                }
            }
        }
    }
    assert!(mistakes.is_empty(), "tests/korean-terms.txt has the right forms:\n{}", mistakes.join("\n"));
}
