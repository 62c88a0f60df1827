//! Explains the typographic characters that slides and web pages put into commands. The shell treats them as letters.

use super::{Part, Word};

/// Returns a note about the first such character outside of quotes.
pub(crate) fn note_on_word(word: &Word) -> Option<String> {
    word.iter().find_map(|part| match part {
        Part::Text { text, quoted: false } => note(text),
        Part::Value(word) => note_on_word(word),
        _ => None,
    })
}

/// Returns a note about the first such character in a text.
pub(crate) fn note(text: &str) -> Option<String> {
    text.chars().find_map(|letter| {
        let (name, advice) = match letter {
            '\u{a0}' | '\u{202f}' => ("a no-break space", "Replace it with a normal space"),
            '\u{200b}' | '\u{2060}' | '\u{feff}' => ("an invisible character", "Type the command again"),
            '‘' | '’' => ("a typographic quote", "Replace it with '"),
            '“' | '”' | '„' => ("a typographic quote", "Replace it with \""),
            '\u{2010}'..='\u{2015}' | '\u{2212}' => ("a typographic dash", "Replace it with - or --"),
            _ if !letter.is_ascii() && letter.is_whitespace() => {
                ("a typographic space", "Replace it with a normal space")
            }
            _ => return None,
        };
        let code = u32::from(letter);
        Some(format!(
            "labkit: the command contains {name} (U+{code:04X}), which the shell treats as a letter. {advice}"
        ))
    })
}
