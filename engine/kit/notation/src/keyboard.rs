//! Recovers a word that was typed while the Korean keyboard layout (Dubeolsik) was active: `ㅕㅜㅑㅅ` is `unit`.

/// The keys for the parts of a syllable, in the order of Unicode. Shift is ignored, as case is in answers.
const INITIALS: [&str; 19] =
    ["r", "r", "s", "e", "e", "f", "a", "q", "q", "t", "t", "d", "w", "w", "c", "z", "x", "v", "g"];
const VOWELS: [&str; 21] = [
    "k", "o", "i", "o", "j", "p", "u", "p", "h", "hk", "ho", "hl", "y", "n", "nj", "np", "nl", "b", "m",
    "ml", "l",
];
const FINALS: [&str; 28] = [
    "", "r", "r", "rt", "s", "sw", "sg", "e", "f", "fr", "fa", "fq", "ft", "fx", "fv", "fg", "a", "q", "qt",
    "t", "t", "d", "w", "c", "z", "x", "v", "g",
];
/// The keys for the consonants that stand alone, from `ㄱ` to `ㅎ`.
const CONSONANTS: [&str; 30] = [
    "r", "r", "rt", "s", "sw", "sg", "e", "e", "f", "fr", "fa", "fq", "ft", "fx", "fv", "fg", "a", "q", "q",
    "qt", "t", "t", "d", "w", "w", "c", "z", "x", "v", "g",
];

/// Replaces Hangul by the keys that produce it.
pub fn in_latin_layout(text: &str) -> String {
    let mut keys = String::new();
    for character in text.chars() {
        let offset_from = |first: char| character as usize - first as usize;
        match character {
            'ㄱ'..='ㅎ' => keys.push_str(CONSONANTS[offset_from('ㄱ')]),
            'ㅏ'..='ㅣ' => keys.push_str(VOWELS[offset_from('ㅏ')]),
            '가'..='힣' => {
                let syllable = offset_from('가');
                keys.push_str(INITIALS[syllable / FINALS.len() / VOWELS.len()]);
                keys.push_str(VOWELS[syllable / FINALS.len() % VOWELS.len()]);
                keys.push_str(FINALS[syllable % FINALS.len()]);
            }
            _ => keys.push(character),
        }
    }
    keys
}
