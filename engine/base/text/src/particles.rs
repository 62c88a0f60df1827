//! Chooses the Korean particles that depend on the sound before them: `{name}을(를)` becomes `web을` or `Pod를`.

/// The last sound of a word.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Sound {
    Vowel,
    /// ㄹ, after which (으)로 is the same as after a vowel.
    Rieul,
    Consonant,
}

use Sound::{Consonant, Rieul, Vowel};

/// Each particle as a catalogue writes it, after a consonant, and after a vowel. `(이)` begins 이라, 이나, 이며 and others.
const PARTICLES: [(&str, &str, &str); 7] = [
    ("을(를)", "을", "를"),
    ("이(가)", "이", "가"),
    ("은(는)", "은", "는"),
    ("와(과)", "과", "와"),
    ("과(와)", "과", "와"),
    ("(으)로", "으로", "로"),
    ("(이)", "이", ""),
];

/// Words that are not read as the rules of [`of_latin`] predict.
const EXCEPTIONS: [(Sound, &[&str]); 2] = [
    (Vowel, &["check", "ip", "vip", "readme", "oidc"]),
    (Consonant, &["get", "put", "set", "job", "web", "nat", "top", "pem", "type"]),
];

/// Appends a part of a template to a text, with one form of each particle.
pub(crate) fn append(text: &mut String, mut template: &str) {
    let first =
        |template: &str| PARTICLES.iter().filter_map(|forms| Some((template.find(forms.0)?, forms))).min();
    while template.contains('(')
        && let Some((start, (open, after_consonant, after_vowel))) = first(template)
    {
        text.push_str(&template[..start]);
        text.push_str(match last_sound(text) {
            Vowel => after_vowel,
            Rieul if *open == "(으)로" => after_vowel,
            Rieul | Consonant => after_consonant,
        });
        template = &template[start + open.len()..];
    }
    text.push_str(template);
}

/// Quotes and other punctuation are silent. So is a remark in parentheses: in `web(v2)`, the particle follows `web`.
fn last_sound(text: &str) -> Sound {
    let before_remark =
        text.strip_suffix(')').and_then(|text| text.rsplit_once('(')).map(|(before, _)| before.trim_end());
    let text = before_remark.filter(|before| !before.is_empty()).unwrap_or(text);
    let text = text.trim_end_matches(|sign: char| !sign.is_alphanumeric() && !matches!(sign, '%' | ' '));
    match text.chars().next_back().unwrap_or(' ') {
        // Unicode orders the syllables by their 28 endings, of which the first is none.
        syllable @ '가'..='힣' => match (u32::from(syllable) - u32::from('가')) % 28 {
            0 => Vowel,
            8 => Rieul,
            _ => Consonant,
        },
        // 일, 칠, 팔, and the final ㄹ of a decomposed syllable, as in the file names of macOS.
        '1' | '7' | '8' | '\u{11af}' => Rieul,
        // 영, 십, 백, 천, 만; 삼; 육; the other final consonants.
        '0' | '3' | '6' | '\u{11a8}'..='\u{11c2}' => Consonant,
        letter if letter.is_ascii_alphabetic() => of_latin(last_word(text)),
        _ => Vowel,
    }
}

/// The last run of Latin letters, or its last part in camel case: `Map` of `ConfigMap`, `IP` of `podIP`.
fn last_word(text: &str) -> &str {
    let before = match text.trim_end_matches(|letter: char| letter.is_ascii_lowercase()) {
        before if before == text => text.trim_end_matches(|letter: char| letter.is_ascii_uppercase()),
        before => before.strip_suffix(|letter: char| letter.is_ascii_uppercase()).unwrap_or(before),
    };
    &text[before.len()..]
}

/// Follows the rules for loanwords (외래어 표기법). An acronym is read letter by letter.
fn of_latin(written: &str) -> Sound {
    let word = written.to_ascii_lowercase();
    if let Some((sound, _)) = EXCEPTIONS.iter().find(|(_, words)| words.contains(&word.as_str())) {
        return *sound;
    }
    let is_vowel = |letter: char| "aeiouy".contains(letter);
    let ends_with = |endings: &[&str]| endings.iter().any(|ending| word.ends_with(ending));
    if !word.contains(is_vowel) || word.len() <= 3 && written == word.to_ascii_uppercase() {
        // 엘, 알; 엠, 엔.
        return match word.chars().next_back() {
            Some('l' | 'r') => Rieul,
            Some('m' | 'n') => Consonant,
            _ => Vowel,
        };
    }
    // A stop closes the syllable after a short vowel (맵, 셋), but gets its own after anything else (루트, 포트).
    let before_stop =
        word.strip_suffix(['b', 'c', 'k', 'p', 't']).and_then(|rest| rest.strip_suffix(is_vowel));
    if ends_with(&["l", "le"]) {
        Rieul
    } else if ends_with(&["m", "me", "n", "ne", "ng", "ck", "app", "ook", "oup", "out"])
        || before_stop.is_some_and(|rest| !rest.ends_with(is_vowel))
    {
        Consonant
    } else {
        Vowel
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `book/theme/book/particles.js` has the same rule for scripts, and is tested with the same file.
    #[test]
    fn a_particle_follows_the_last_sound() {
        let cases = include_str!("../testdata/particles.txt").lines().filter(|line| !line.starts_with('#'));
        for (expected, words) in cases.map(|line| line.split_once(" | ").unwrap()) {
            for word in words.split(", ") {
                let particles =
                    ["을(를)", "이(가)", "은(는)", "와(과)", "(으)로", "(이)라"].map(|particle| {
                        let mut text = word.to_owned();
                        append(&mut text, particle);
                        text[word.len()..].to_owned()
                    });
                assert_eq!(particles.join(" "), expected, "{word}");
            }
        }
        let listed = Vec::from_iter(include_str!("../testdata/particles.txt").split([' ', ',', '\n']));
        for word in EXCEPTIONS.iter().flat_map(|(_, words)| *words) {
            assert!(listed.contains(word), "add {word} to particles.txt");
        }
    }
}
