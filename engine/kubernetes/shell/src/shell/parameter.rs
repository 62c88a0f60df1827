//! Expands a parameter: `$name`, the elements of an array, and the operators of `${name...}`.

use std::ops::Range;

use labkit_gaps::Gap;

use super::Shell;
use crate::streams::Io;
use crate::syntax::{Operation, Parameter, Word};
use crate::words::{self, Piece, WORD_MAX};

/// Variables that bash sets and labkit does not.
const NOT_SIMULATED: [&str; 8] =
    ["BASHPID", "BASH_COMMAND", "BASH_SOURCE", "BASH_VERSINFO", "FUNCNAME", "LINENO", "OSTYPE", "PPID"];

/// What a parameter refers to.
struct Selected {
    /// Empty if the parameter is not set.
    values: Vec<String>,
    /// `@` or `*`, if the parameter refers to all elements.
    all: Option<char>,
}

impl Shell {
    /// Returns the pieces of a parameter. Only a list without elements has none.
    pub(super) async fn parameter(&mut self, parameter: &Parameter, io: &Io) -> Result<Vec<Piece>, String> {
        let Parameter { name, arguments: (word, _), quoted, .. } = parameter;
        let Selected { values, all } = self.select(parameter, io).await?;
        let is_set = |empty_is_unset: bool| match values.as_slice() {
            [only] => !empty_is_unset || !only.is_empty(),
            several => !several.is_empty(),
        };
        let values = match parameter.operation {
            Some(Operation::Default { empty_is_unset }) if !is_set(empty_is_unset) => {
                return self.instead(word, *quoted, io).await;
            }
            Some(Operation::Replace { empty_is_unset }) if is_set(empty_is_unset) => {
                return self.instead(word, *quoted, io).await;
            }
            Some(Operation::Replace { .. }) => Vec::new(),
            Some(Operation::Assign { empty_is_unset }) if !is_set(empty_is_unset) => {
                let text = self.text(word, io).await?;
                self.assign(name, text.clone())?;
                vec![text]
            }
            Some(Operation::Require { empty_is_unset }) if !is_set(empty_is_unset) => {
                let text = self.text(word, io).await?;
                return Err(format!("{name}: {}", if text.is_empty() { "parameter not set" } else { &text }));
            }
            Some(Operation::Whole) => Vec::from_iter(self.stored(name).cloned()),
            _ if values.is_empty() && all.is_none() && self.options.refuses_unset && name != "!" => {
                return Err(format!("{name}: parameter not set"));
            }
            _ => self.transform(parameter, Selected { values, all }, io).await?,
        };
        if all == Some('@') || (all.is_some() && !quoted) {
            let boundary = Piece { is_boundary: true, ..Piece::written(" ".to_owned(), true) };
            let pieces =
                values.into_iter().flat_map(|value| [boundary.clone(), Piece::expanded(value, *quoted)]);
            return Ok(pieces.skip(1).collect());
        }
        let separator: String = self.separators().chars().take(1).collect();
        Ok(vec![Piece::expanded(values.join(&separator), *quoted)])
    }

    async fn select(&mut self, parameter: &Parameter, io: &Io) -> Result<Selected, String> {
        let name = parameter.name.as_str();
        if self.is_bash && NOT_SIMULATED.contains(&name) && self.stored(name).is_none() {
            self.print_error(&Gap::feature(format!("${name}")).message(), io).await;
        }
        let Some(index) = &parameter.index else {
            return Ok(match name {
                "@" | "*" => Selected { values: self.positional[1..].to_vec(), all: name.chars().next() },
                _ => Selected { values: Vec::from_iter(self.value(name)), all: None },
            });
        };
        let (index, elements) = (self.text(index, io).await?, self.elements(name));
        if matches!(index.as_str(), "@" | "*") {
            return Ok(Selected { values: elements, all: index.chars().next() });
        }
        let index = position(self.arithmetic(&index)?, elements.len());
        Ok(Selected { values: Vec::from_iter(index.and_then(|at| elements.get(at).cloned())), all: None })
    }

    /// Expands the word of `${name:-word}` or `${name:+word}`, whose own quotes keep their effect.
    async fn instead(&mut self, word: &Word, quoted: bool, io: &Io) -> Result<Vec<Piece>, String> {
        let mut pieces = self.pieces(word, io).await?;
        for piece in &mut pieces {
            piece.quoted |= quoted;
            piece.is_split = !piece.quoted;
        }
        pieces.push(Piece::expanded(String::new(), false));
        Ok(pieces)
    }

    /// Applies an operator that changes the values.
    async fn transform(
        &mut self,
        parameter: &Parameter,
        selected: Selected,
        io: &Io,
    ) -> Result<Vec<String>, String> {
        let (Selected { mut values, all }, (first, second)) = (selected, &parameter.arguments);
        match parameter.operation {
            Some(Operation::Length) if all.is_some() => Ok(vec![values.len().to_string()]),
            Some(Operation::Length) => Ok(vec![values.concat().chars().count().to_string()]),
            Some(Operation::Indirect) if all.is_some() => {
                Ok((0..values.len()).map(|at| at.to_string()).collect())
            }
            Some(Operation::Indirect) => Ok(Vec::from_iter(self.value(&values.concat()))),
            Some(Operation::Case { is_upper, is_all }) => each(&values, |value| {
                let end = if is_all { value.len() } else { value.chars().next().map_or(0, char::len_utf8) };
                let (changed, rest) = value.split_at(end);
                Some((if is_upper { changed.to_uppercase() } else { changed.to_lowercase() }) + rest)
            }),
            Some(Operation::RemovePrefix { longest }) => {
                let pattern = words::pattern(&self.pieces(first, io).await?);
                each(&values, |value| Some(words::without_prefix(value, &pattern, longest).to_owned()))
            }
            Some(Operation::RemoveSuffix { longest }) => {
                let pattern = words::pattern(&self.pieces(first, io).await?);
                each(&values, |value| Some(words::without_suffix(value, &pattern, longest).to_owned()))
            }
            Some(Operation::Substitute(occurrence)) => {
                let pattern = words::pattern(&self.pieces(first, io).await?);
                let new = self.text(second.as_ref().unwrap_or(&Word::new()), io).await?;
                each(&values, |value| words::substituted(value, &pattern, &new, occurrence))
            }
            Some(Operation::Slice) if all.is_some() => {
                if parameter.index.is_none() {
                    values.insert(0, self.positional[0].clone());
                }
                let range = self.slice(parameter, values.len(), io).await?;
                Ok(values[range].to_vec())
            }
            Some(Operation::Slice) => {
                let letters: Vec<char> = values.concat().chars().collect();
                let range = self.slice(parameter, letters.len(), io).await?;
                Ok(vec![String::from_iter(&letters[range])])
            }
            _ => Ok(values),
        }
    }

    /// Returns the range that `${name:offset:length}` selects among `count` items. Negative numbers count from the end.
    async fn slice(&mut self, parameter: &Parameter, count: usize, io: &Io) -> Result<Range<usize>, String> {
        let offset = self.text(&parameter.arguments.0, io).await?;
        let start = position(self.arithmetic(&offset)?, count).filter(|start| *start <= count);
        let Some(start) = start else { return Ok(0..0) };
        let Some(length) = &parameter.arguments.1 else { return Ok(start..count) };
        let length = self.text(length, io).await?;
        match position(self.arithmetic(&length)?, count - start) {
            Some(length) => Ok(start..start + length.min(count - start)),
            None => Err(format!("{}: substring expression < 0", length.trim())),
        }
    }
}

/// Converts an index, which counts from the end if it is negative.
fn position(index: i64, count: usize) -> Option<usize> {
    let distance = usize::try_from(index.unsigned_abs()).unwrap_or(usize::MAX);
    if index < 0 { count.checked_sub(distance) } else { Some(distance) }
}

/// Changes each value. Fails if a change fails, or if the results are too long.
fn each(values: &[String], change: impl Fn(&str) -> Option<String>) -> Result<Vec<String>, String> {
    let mut length = 0;
    let changed = values.iter().map(|value| {
        let value = change(value)?;
        length += value.len();
        (length <= WORD_MAX).then_some(value)
    });
    changed.collect::<Option<_>>().ok_or_else(|| "out of memory".to_owned())
}
