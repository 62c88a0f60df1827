//! Expands the braces of bash: `a{b,c}` and `{1..3}`. Quoted braces, and those with neither a comma nor a sequence, stay.

use std::collections::BTreeMap;

use super::{Part, Word};

/// Maximum number of words that the braces of a command produce.
const WORDS_MAX: usize = 100_000;
/// Maximum number of characters that are copied for them.
const COPIES_MAX: usize = 4_000_000;
/// Maximum length of the text between the braces of a sequence.
const SEQUENCE_MAX: usize = 64;

#[derive(Debug, thiserror::Error)]
#[error("labkit: the braces of a command can expand to at most {WORDS_MAX} words or 4 million characters")]
pub(crate) struct TooLarge;

#[derive(Clone, Copy)]
enum Atom<'a> {
    /// An unquoted character.
    Letter(char),
    Other(&'a Part),
}

type Words<'a> = Vec<Vec<Atom<'a>>>;

/// The meaning of a brace or a comma that takes part in the expansion.
enum Role {
    Open,
    Comma,
    Close,
    /// The opening brace of a sequence, with the position of the closing one.
    Sequence(Sequence, usize),
}

/// Expands the words of one command, within the limits.
#[derive(Default)]
pub(crate) struct Braces {
    words: usize,
    copies: usize,
}

impl Braces {
    /// Returns `None` if the word has nothing to expand.
    pub fn expand(&mut self, word: &Word) -> Result<Option<Vec<Word>>, TooLarge> {
        if !word.iter().any(|part| matches!(part, Part::Text { text, quoted: false } if text.contains('{'))) {
            return Ok(None);
        }
        let atoms = atoms(word);
        let roles = roles(&atoms);
        if roles.is_empty() {
            return Ok(None);
        }
        // For each open brace: the words before it, and its finished alternatives.
        let mut open: Vec<(Words, Words)> = Vec::new();
        let (mut current, mut at): (Words, usize) = (vec![Vec::new()], 0);
        while let Some(atom) = atoms.get(at) {
            match roles.get(&at) {
                None => {
                    self.copy(current.len())?;
                    current.iter_mut().for_each(|word| word.push(*atom));
                }
                Some(Role::Sequence(sequence, end)) => {
                    current = self.product(&current, &sequence.words())?;
                    at = *end;
                }
                Some(Role::Open) => {
                    open.push((std::mem::replace(&mut current, vec![Vec::new()]), Vec::new()))
                }
                Some(role) => {
                    let (before, mut alternatives) = open.pop().expect("a brace is open");
                    alternatives.append(&mut current);
                    if matches!(role, Role::Comma) {
                        current.push(Vec::new());
                        open.push((before, alternatives));
                    } else {
                        current = self.product(&before, &alternatives)?;
                    }
                }
            }
            at += 1;
        }
        self.words += current.len();
        Ok(Some(current.iter().map(|atoms| word_of(atoms)).collect()))
    }

    fn product<'a>(&mut self, starts: &Words<'a>, ends: &Words<'a>) -> Result<Words<'a>, TooLarge> {
        if starts.len().saturating_mul(ends.len()) > WORDS_MAX - self.words {
            return Err(TooLarge);
        }
        let mut words = Vec::new();
        for start in starts {
            for end in ends {
                self.copy(1 + start.len() + end.len())?;
                words.push([start.as_slice(), end.as_slice()].concat());
            }
        }
        Ok(words)
    }

    fn copy(&mut self, length: usize) -> Result<(), TooLarge> {
        self.copies += length;
        if self.copies > COPIES_MAX { Err(TooLarge) } else { Ok(()) }
    }
}

fn atoms(word: &Word) -> Vec<Atom<'_>> {
    let mut atoms = Vec::new();
    for part in word {
        match part {
            Part::Text { text, quoted: false } => atoms.extend(text.chars().map(Atom::Letter)),
            part => atoms.push(Atom::Other(part)),
        }
    }
    atoms
}

fn word_of(atoms: &[Atom<'_>]) -> Word {
    let mut word = Word::new();
    for atom in atoms {
        match (*atom, word.last_mut()) {
            (Atom::Letter(letter), Some(Part::Text { text, quoted: false })) => text.push(letter),
            (Atom::Letter(letter), _) => word.push(Part::Text { text: letter.to_string(), quoted: false }),
            (Atom::Other(part), _) => word.push(part.clone()),
        }
    }
    word
}

/// Returns the roles by their position.
fn roles(atoms: &[Atom<'_>]) -> BTreeMap<usize, Role> {
    let (mut roles, mut open) = (BTreeMap::new(), Vec::<(usize, Vec<usize>)>::new());
    for (at, atom) in atoms.iter().enumerate() {
        match atom {
            Atom::Letter('{') => open.push((at, Vec::new())),
            Atom::Letter(',') => open.last_mut().into_iter().for_each(|(_, commas)| commas.push(at)),
            Atom::Letter('}') => match open.pop() {
                Some((start, commas)) if commas.is_empty() => {
                    let sequence = Sequence::parse(&atoms[start + 1..at]);
                    roles.extend(sequence.map(|sequence| (start, Role::Sequence(sequence, at))));
                }
                Some((start, commas)) => {
                    roles.extend(commas.into_iter().map(|comma| (comma, Role::Comma)));
                    roles.extend([(start, Role::Open), (at, Role::Close)]);
                }
                None => {}
            },
            _ => {}
        }
    }
    roles
}

/// `{1..9}`, `{01..10..2}` or `{a..z}`.
struct Sequence {
    first: i64,
    last: i64,
    step: u64,
    /// The width to which numbers are padded with zeros. `None` for letters.
    width: Option<usize>,
}

impl Sequence {
    fn parse(atoms: &[Atom<'_>]) -> Option<Sequence> {
        if atoms.len() > SEQUENCE_MAX {
            return None;
        }
        let letter = |atom: &Atom<'_>| if let Atom::Letter(letter) = atom { Some(*letter) } else { None };
        let text: String = atoms.iter().map(letter).collect::<Option<_>>()?;
        let (first, rest) = text.split_once("..")?;
        let (last, step) = rest.split_once("..").unwrap_or((rest, "1"));
        let step = step.parse::<i64>().ok()?.unsigned_abs().max(1);
        if let (&[first], &[last]) = (first.as_bytes(), last.as_bytes())
            && first.is_ascii_alphabetic()
            && last.is_ascii_alphabetic()
        {
            return Some(Sequence { first: first.into(), last: last.into(), step, width: None });
        }
        let is_padded = |number: &str| matches!(number.trim_start_matches('-').as_bytes(), [b'0', _, ..]);
        let width = if is_padded(first) || is_padded(last) { first.len().max(last.len()) } else { 0 };
        Some(Sequence { first: first.parse().ok()?, last: last.parse().ok()?, step, width: Some(width) })
    }

    /// Stops after one word more than the limit.
    fn words(&self) -> Words<'static> {
        let steps = (self.first.abs_diff(self.last) / self.step).min(WORDS_MAX as u64);
        let direction = if self.last < self.first { -1 } else { 1 };
        let word = |index: u64| {
            let value = i128::from(self.first) + direction * i128::from(index * self.step);
            match self.width {
                Some(width) => format!("{value:0width$}").chars().map(Atom::Letter).collect(),
                None => vec![Atom::Letter(char::from(value as u8))],
            }
        };
        (0..=steps).map(word).collect()
    }
}
