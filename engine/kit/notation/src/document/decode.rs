//! Decodes a file to text, whatever program saved it: UTF-8 with or without a byte order mark, UTF-16 with one, and any
//! line endings. All files from users are read through this module. Other formats are refused with a message that names
//! the format, because "byte 0xb0 is not UTF-8" does not help a student.

use std::borrow::Cow;
use std::sync::Arc;

use encoding_rs::{EUC_KR, Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};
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

/// Decodes a file and converts its line endings to `\n`.
pub fn decode(file: &str, bytes: &[u8]) -> Result<String, Diagnostic> {
    let refuse = |message: Text| Err(Diagnostic::of_file(file, message).with_help(save_as_utf8()));
    if let Some((_, name)) = BINARY_FORMATS.iter().find(|(start, _)| bytes.starts_with(start)) {
        return refuse(text!("this is {format}, not a text file", format = name()));
    }
    if bytes.starts_with(b"\xff\xfe\0\0") || bytes.starts_with(b"\0\0\xfe\xff") {
        return refuse(text!("UTF-32 is not supported"));
    }
    if Encoding::for_bom(bytes).is_none() && looks_like_utf16(bytes) {
        return refuse(text!("UTF-16 without a byte order mark is not supported"));
    }
    let (encoding, mark) = Encoding::for_bom(bytes).unwrap_or((UTF_8, 0));
    match encoding.decode_without_bom_handling_and_without_replacement(&bytes[mark..]) {
        Some(text) => match text.find('\0') {
            None => Ok(with_plain_line_ends(text)),
            Some(at) => {
                let message = text!("the file contains a NUL byte");
                Err(Diagnostic::new(file, &text.into(), at..at + 1, message).with_help(save_as_utf8()))
            }
        },
        None if encoding == UTF_8 => Err(encoding_error(file, &bytes[mark..])),
        None => {
            let name = encoding.name();
            refuse(text!("the file is not valid {name}; it may be truncated"))
        }
    }
}

/// Like [`decode`], but guesses the encodings that Windows saves without a mark: UTF-16, and the Korean and the Western
/// code page. A wrong guess garbles only text outside ASCII.
pub fn decode_leniently(file: &str, bytes: &[u8]) -> Result<String, Diagnostic> {
    let is_binary = BINARY_FORMATS.iter().any(|(start, _)| bytes.starts_with(start));
    if is_binary || Encoding::for_bom(bytes).is_some() {
        return decode(file, bytes);
    }
    let candidates = match bytes {
        [0, ..] => vec![UTF_16BE],
        [_, 0, ..] => vec![UTF_16LE],
        _ => vec![UTF_8, EUC_KR, WINDOWS_1252],
    };
    let text = candidates
        .iter()
        .find_map(|encoding| encoding.decode_without_bom_handling_and_without_replacement(bytes));
    decode(file, text.as_deref().map_or(bytes, str::as_bytes))
}

fn save_as_utf8() -> Text {
    text!("save it as plain text with UTF-8 encoding")
}

/// Windows uses `\r\n`, classic Mac OS `\r`.
fn with_plain_line_ends(text: Cow<'_, str>) -> String {
    if text.contains('\r') { text.replace("\r\n", "\n").replace('\r', "\n") } else { text.into_owned() }
}

/// Detects UTF-16 text: for ASCII characters, either all even or all odd bytes are zero.
fn looks_like_utf16(bytes: &[u8]) -> bool {
    let count_zeros = |start: usize| bytes.iter().skip(start).step_by(2).filter(|byte| **byte == 0).count();
    let even = count_zeros(0);
    let odd = count_zeros(1);
    bytes.len().is_multiple_of(2) && even.min(odd) == 0 && even.max(odd) > bytes.len() / 8
}

/// Diagnostic for text that is not UTF-8. Korean text in CP949 is recognized; otherwise the first invalid byte is
/// reported.
fn encoding_error(file: &str, bytes: &[u8]) -> Diagnostic {
    let is_hangul = |c: &char| matches!(c, '가'..='힣');
    let korean = EUC_KR.decode_without_bom_handling_and_without_replacement(bytes);
    if let Some(text) = korean.filter(|text| text.chars().any(|c| is_hangul(&c))) {
        let source: Arc<str> = with_plain_line_ends(text).into();
        let at = source.find(|c: char| !c.is_ascii()).unwrap_or_default();
        let message = text!("the file is encoded in CP949 (EUC-KR), not UTF-8");
        return Diagnostic::new(file, &source, at..at + 1, message).with_help(save_as_utf8());
    }
    let at = std::str::from_utf8(bytes).map_or_else(|error| error.valid_up_to(), str::len);
    // A lossy conversion, so that the line can still be shown.
    let source: Arc<str> = String::from_utf8_lossy(bytes).into();
    let byte = bytes.get(at).copied().unwrap_or_default();
    let message = text!("byte 0x{byte:02x} is not UTF-8");
    let help = text!("save the file as UTF-8");
    Diagnostic::new(file, &source, at..at + 1, message).with_help(help)
}

#[cfg(test)]
mod tests {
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
    fn binary_files_and_other_encodings_are_refused_by_name() {
        check_refusal(&utf16(u16::to_le_bytes, "lab: note\n"), "UTF-16 without a byte order mark");
        check_refusal(&utf16(u16::to_be_bytes, TEXT), "UTF-16 without a byte order mark");
        check_refusal(&[&utf16(u16::to_le_bytes, "\u{feff}lab")[..], b"x"].concat(), "truncated");
        check_refusal(&EUC_KR.encode(TEXT).0, "1:6: the file is encoded in CP949");
        check_refusal(b"PK\x03\x04\x14", "a Word document or a ZIP file");
        check_refusal(b"{\\rtf1\\ansi lab: note}", "RTF");
        check_refusal(b"a: 1\nb: caf\xe9\n", "2:7: byte 0xe9 is not UTF-8");
        check_refusal(b"a: b\0c, and so on", "1:5: the file contains a NUL byte");
    }
}
