//! `tr`.

use super::printf::unescape;
use crate::call::{Call, CommandResult};

const CLASSES: [(&str, &str); 12] = [
    ("[:alnum:]", "0-9A-Za-z"),
    ("[:alpha:]", "A-Za-z"),
    ("[:blank:]", "\t "),
    ("[:cntrl:]", "\0-\x1f\x7f"),
    ("[:digit:]", "0-9"),
    ("[:graph:]", "!-~"),
    ("[:lower:]", "a-z"),
    ("[:print:]", " -~"),
    ("[:punct:]", "!-/:-@[-`{-~"),
    ("[:space:]", "\t-\r "),
    ("[:upper:]", "A-Z"),
    ("[:xdigit:]", "0-9A-Fa-f"),
];

/// Runs `tr [-cds] SET1 [SET2]`.
pub(super) async fn translate(call: &Call<'_>) -> CommandResult {
    let sets: Vec<Vec<char>> = call.operands().iter().map(|set| letters(&unescape(set))).collect();
    let Some(from) = sets.first() else { return call.print_error("missing operand").await };
    let to = sets.get(1).filter(|to| !to.is_empty());
    if to.is_none() && !call.has("d") && !call.has("s") {
        return call.print_error("missing operand").await;
    }
    if let Some(surplus) = call.operands().get(1).filter(|_| call.has("d") && !call.has("s")) {
        return call.print_error(format!("extra operand '{surplus}'")).await;
    }
    // The letters whose repetitions `-s` removes.
    let squeezed = to.unwrap_or(from);
    let mut last = None;
    while let Some(piece) = call.io.stdin.text().await {
        let mut text = String::new();
        for letter in piece.chars() {
            let at = from.iter().position(|known| *known == letter);
            let at = if call.has("c") { at.is_none().then_some(usize::MAX) } else { at };
            let letter = match (at, to) {
                (Some(_), _) if call.has("d") => continue,
                (Some(at), Some(to)) => *to.get(at).or(to.last()).unwrap_or(&letter),
                _ => letter,
            };
            let is_in_set = squeezed.contains(&letter) != (call.has("c") && to.is_none());
            if call.has("s") && last == Some(letter) && is_in_set {
                continue;
            }
            last = Some(letter);
            text.push(letter);
        }
        call.print(text).await?;
    }
    Ok(0)
}

/// Expands the ranges and classes of a set, such as `a-z` and `[:digit:]`.
fn letters(set: &str) -> Vec<char> {
    let set = CLASSES.iter().fold(set.to_owned(), |set, (name, ranges)| set.replace(name, ranges));
    let all: Vec<char> = set.chars().collect();
    let mut letters = Vec::new();
    let mut at = 0;
    while at < all.len() {
        if all.get(at + 1) == Some(&'-') && at + 2 < all.len() {
            letters.extend(all[at]..=all[at + 2]);
            at += 3;
        } else {
            letters.push(all[at]);
            at += 1;
        }
    }
    letters
}
