//! Turns bytes into text. [`to_text`] is the only function that chooses an encoding, and it leaves that to `encoding_rs` and
//! `chardetng`. The others refuse what is no text file, with a message that says what it is.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8};
use labkit_text::{Text, text};

use crate::diagnostic::Diagnostic;

type Name = fn() -> Text;

/// Magic numbers of common binary formats, with their names.
const BINARY_FORMATS: [(&[u8], Name); 13] = [
    (b"PK\x03\x04", || text!("a Word document or a ZIP file")),
    (b"{\\rtf", || text!("a WordPad or TextEdit document (RTF)")),
    (b"\xd0\xcf\x11\xe0", || text!("a Word or Hangul document (DOC, HWP)")),
    (b"HWP Document File", || text!("a Hangul document (HWP)")),
    (b"%PDF", || text!("a PDF")),
    (b"\x89PNG", || text!("an image (PNG)")),
    (b"\xff\xd8\xff", || text!("an image (JPEG)")),
    (b"\x1f\x8b", || text!("an archive (gzip)")),
    (b"7z\xbc\xaf", || text!("an archive (7z)")),
    (b"Rar!", || text!("an archive (RAR)")),
    (b"ALZ\x01", || text!("an archive (ALZ)")),
    (b"EGGA", || text!("an archive (EGG)")),
    (b"bplist00", || text!("a macOS property list")),
];

/// The result of [`to_text`].
#[derive(Debug)]
pub struct Decoded {
    /// With `\n` as the line ending, and without a byte order mark.
    pub text: String,
    /// The name of the encoding, if it had to be guessed. With only a few words outside ASCII, a guess is often wrong.
    pub guess: Option<&'static str>,
    /// Whether some bytes are invalid in the encoding, and have become U+FFFD.
    has_errors: bool,
}

/// Returns `None` for bytes that have a byte order mark or are UTF-8.
fn guess_encoding(bytes: &[u8]) -> Option<&'static Encoding> {
    if Encoding::for_bom(bytes).is_some() || str::from_utf8(bytes).is_ok() {
        return None;
    }
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    Some(detector.guess(None, Utf8Detection::Deny))
}

/// Decodes bytes, and never fails.
pub fn to_text(bytes: &[u8]) -> Decoded {
    let guess = guess_encoding(bytes);
    let (text, _, has_errors) = guess.unwrap_or(UTF_8).decode(bytes);
    let text =
        if text.contains('\r') { text.replace("\r\n", "\n").replace('\r', "\n") } else { text.into_owned() };
    Decoded { text, guess: guess.map(Encoding::name), has_errors }
}

/// Tells the user if the encoding of a file is guessed, or may be one that labkit cannot read.
pub fn encoding_notice(file: &str, bytes: &[u8]) -> Option<Text> {
    if binary_format(bytes).is_some() {
        return None;
    }
    let decoded = to_text(bytes);
    if decoded.text.contains('\0') {
        return Some(text!(
            "{file} has NUL bytes, so it is not read as text; it may be UTF-16 without a byte order mark"
        ));
    }
    let encoding = decoded.guess?;
    Some(text!("{file} is not UTF-8, so labkit has guessed its encoding: {encoding}"))
}

fn binary_format(bytes: &[u8]) -> Option<Text> {
    BINARY_FORMATS.iter().find(|(start, _)| bytes.starts_with(start)).map(|(_, name)| name())
}

/// Decodes a text file in any encoding.
pub fn decode_leniently(file: &str, bytes: &[u8]) -> Result<String, Diagnostic> {
    let refuse = |message: Text| Err(Diagnostic::of_file(file, message).with_help(save_as_utf8()));
    if let Some(format) = binary_format(bytes) {
        return refuse(text!("this is {format}, not a text file"));
    }
    let decoded = to_text(bytes);
    if let Some(at) = decoded.text.find('\0') {
        let message = text!("the file contains a NUL byte");
        return Err(
            Diagnostic::new(file, &decoded.text.into(), at..at + 1, message).with_help(save_as_utf8())
        );
    }
    if decoded.has_errors {
        return refuse(text!("the file has bytes that are invalid in its encoding; it may be truncated"));
    }
    Ok(decoded.text)
}

/// Decodes a text file that must not be misread, such as a `lab.yaml`. Fails if the encoding would be a guess.
pub fn decode(file: &str, bytes: &[u8]) -> Result<String, Diagnostic> {
    let text = decode_leniently(file, bytes)?;
    let Some(encoding) = guess_encoding(bytes).map(Encoding::name) else { return Ok(text) };
    let at = text.find(|c: char| !c.is_ascii()).unwrap_or_default();
    let message = text!("the file is not UTF-8; its encoding may be {encoding}");
    Err(Diagnostic::new(file, &text.into(), at..at + 1, message).with_help(save_as_utf8()))
}

fn save_as_utf8() -> Text {
    text!("save it as plain text with UTF-8 encoding")
}

#[cfg(test)]
mod tests {
    use encoding_rs::{EUC_KR, WINDOWS_1252};

    use super::*;

    const TEXT: &str = "lab: 리더\nminutes: 5\n";

    fn utf16(bytes_of: fn(u16) -> [u8; 2], text: &str) -> Vec<u8> {
        text.encode_utf16().flat_map(bytes_of).collect()
    }

    #[track_caller]
    fn check_text(bytes: &[u8]) {
        assert_eq!(decode("a.yaml", bytes).as_deref(), Ok(TEXT));
    }

    #[track_caller]
    fn check_refusal(bytes: &[u8], says: &str) {
        let refusal = decode("a.yaml", bytes).expect_err("the file is not text").to_string();
        assert!(refusal.starts_with("a.yaml:") && refusal.contains(says), "{refusal}");
    }

    #[test]
    fn text_is_decoded_from_all_common_encodings_and_line_endings() {
        check_text(TEXT.as_bytes());
        check_text(format!("\u{feff}{TEXT}").as_bytes());
        check_text(&utf16(u16::to_le_bytes, &format!("\u{feff}{TEXT}")));
        check_text(&utf16(u16::to_be_bytes, &format!("\u{feff}{TEXT}")));
        check_text(TEXT.replace('\n', "\r\n").as_bytes());
        check_text(TEXT.replace('\n', "\r").as_bytes());
        check_text(&utf16(u16::to_le_bytes, &format!("\u{feff}{}", TEXT.replace('\n', "\r\n"))));
    }

    #[test]
    fn a_code_page_is_guessed_and_named() {
        for (encoding, text) in [(WINDOWS_1252, "word: Größe\n"), (EUC_KR, "word: 안녕하세요\n")] {
            let decoded = to_text(&encoding.encode(text).0);
            assert_eq!((decoded.text.as_str(), decoded.guess), (text, Some(encoding.name())));
            assert_eq!(to_text(text.as_bytes()).guess, None);
        }
    }

    #[test]
    fn binary_files_and_other_encodings_are_refused_by_name() {
        check_refusal(&utf16(u16::to_le_bytes, "lab: note\n"), "a NUL byte");
        check_refusal(&[&utf16(u16::to_le_bytes, "\u{feff}lab")[..], b"x"].concat(), "truncated");
        check_refusal(
            &EUC_KR.encode("lab: 리더 선출").0,
            "1:6: the file is not UTF-8; its encoding may be EUC-KR",
        );
        check_refusal(b"PK\x03\x04\x14", "a Word document or a ZIP file");
        check_refusal(b"{\\rtf1\\ansi lab: note}", "RTF");
        check_refusal(b"a: 1\nb: caf\xe9\n", "2:7: the file is not UTF-8");
        check_refusal(b"a: b\0c, and so on", "1:5: the file contains a NUL byte");
    }
}
