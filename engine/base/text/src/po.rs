//! Reads and writes catalogues as gettext's PO files.

use std::fmt::Write;

use polib::message::MessageView;

use crate::catalogue::{Entry, built_in};
use crate::{Catalogue, Language, Message, Text, placeholders, plural, text};

const DEFAULT_HEADER: &str = "msgid \"\"\nmsgstr \"Plural-Forms: nplurals=2; plural=(n != 1);\"\n";

/// A mistake in a PO file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CatalogueError {
    /// Counted from 1.
    pub line: usize,
    pub message: Text,
}

impl Catalogue {
    /// Parses a PO file. A translation can leave out a placeholder of its message, but cannot add one.
    pub fn parse(source: &str) -> Result<Catalogue, Vec<CatalogueError>> {
        let in_header = |message| vec![CatalogueError { line: 1, message }];
        // polib requires a header, of which only the plural rule matters here.
        let header = if source.contains("Plural-Forms:") { "" } else { DEFAULT_HEADER };
        let file = polib::po_file::parse_from_reader([header, &normalize(source)?].concat().as_bytes())
            .map_err(|error| in_header(text!("the header is invalid: {error}")))?;
        let (rule, form_count) = (&file.metadata.plural_rules.expr, file.metadata.plural_rules.nplurals);
        if !(0..1000).all(|count| plural::evaluate(rule, count).is_some_and(|form| form < form_count)) {
            return Err(in_header(text!("`Plural-Forms` has an invalid rule: {rule}")));
        }
        let (mut entries, mut errors) = (Vec::new(), Vec::new());
        for message in file.messages().filter(|message| !message.msgid().is_empty()) {
            match entry(message, form_count) {
                Ok(entry) => entries.push(entry),
                Err(problem) => {
                    errors.push(CatalogueError {
                        line: message.source().parse().unwrap_or(1),
                        message: problem,
                    });
                }
            }
        }
        entries.sort_by(|a, b| (&a.id, &a.context).cmp(&(&b.id, &b.context)));
        let catalogue = Catalogue { plural_rule: rule.clone().into(), entries: entries.into() };
        if errors.is_empty() { Ok(catalogue) } else { Err(errors) }
    }
}

fn entry(message: &dyn MessageView, form_count: usize) -> Result<Entry, Text> {
    let (id, plural) = (message.msgid(), message.msgid_plural().unwrap_or_default());
    let mut forms = message.msgstr_plural().cloned().unwrap_or_default();
    forms.extend(message.msgstr().map(str::to_owned));
    if message.is_fuzzy() || forms.iter().all(String::is_empty) {
        forms.clear();
    } else if message.is_plural() && (forms.len() != form_count || forms.iter().any(String::is_empty)) {
        return Err(text!("this entry needs all plural forms: the header has `nplurals={form_count}`"));
    }
    let known = [placeholders(id), placeholders(plural)].concat();
    if let Some(name) = forms.iter().flat_map(|form| placeholders(form)).find(|name| !known.contains(name)) {
        return Err(text!("the English message has no placeholder `{{{name}}}`"));
    }
    let [id, context, plural] =
        [id, message.msgctxt().unwrap_or_default(), plural].map(|text| text.to_owned().into());
    Ok(Entry { id, context, plural, forms: forms.join("\0").into() })
}

/// Checks the syntax of each line, because polib reports no positions and skips or panics on malformed lines. Returns
/// the file as polib expects it, with the line of each entry as its reference (`#: 12`).
fn normalize(source: &str) -> Result<String, Vec<CatalogueError>> {
    let (mut output, mut errors) = (String::new(), Vec::new());
    let (mut previous, mut is_fuzzy) = ("msgstr", false);
    for (line, content) in (1..).zip(source.trim_start_matches('\u{feff}').lines().map(str::trim)) {
        if content.is_empty() || content.starts_with('#') {
            is_fuzzy = (is_fuzzy || content.starts_with("#,") && content.contains("fuzzy"))
                && !content.starts_with("#~");
            continue;
        }
        let (keyword, string) = content.split_at(content.find('"').unwrap_or(content.len()));
        let keyword = keyword.trim_end();
        let is_form =
            matches!(keyword.as_bytes(), [b'm', b's', b'g', b's', b't', b'r', b'[', b'0'..=b'9', b']']);
        let starts_entry = previous.starts_with("msgstr") && matches!(keyword, "msgctxt" | "msgid");
        let is_in_order = match (previous, keyword) {
            (_, "") => !output.is_empty(),
            ("msgctxt", "msgid") | ("msgid", "msgid_plural" | "msgstr") | ("msgid_plural", "msgstr[0]") => {
                true
            }
            _ => starts_entry || is_form && previous.starts_with("msgstr[") && previous < keyword,
        };
        if !is_string(string) {
            let message = text!("expected a string in double quotes; write `\\\"` for a quote inside it");
            errors.push(CatalogueError { line, message });
        } else if !is_in_order && errors.is_empty() {
            let message = text!("unexpected line: an entry consists of `msgid` and then `msgstr`");
            errors.push(CatalogueError { line, message });
        }
        if starts_entry {
            let flags = if std::mem::take(&mut is_fuzzy) { "#, fuzzy\n" } else { "" };
            let _ = write!(output, "\n#: {line}\n{flags}");
        }
        let _ = writeln!(output, "{}", format!("{keyword} {string}").trim_start());
        previous = if keyword.is_empty() { previous } else { keyword };
    }
    if errors.is_empty() && !previous.starts_with("msgstr") {
        let message = text!("the last entry has no `msgstr`");
        errors.push(CatalogueError { line: source.trim_end().lines().count(), message });
    }
    if errors.is_empty() { Ok(output) } else { Err(errors) }
}

const ESCAPES: [(&str, &str); 5] =
    [("\\", "\\\\"), ("\"", "\\\""), ("\n", "\\n"), ("\r", "\\r"), ("\t", "\\t")];

fn is_string(text: &str) -> bool {
    let text = ESCAPES.iter().fold(text.to_owned(), |text, (_, escaped)| text.replace(escaped, " "));
    let inside = text.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
    inside.is_some_and(|inside| !inside.contains(['"', '\\', '\0']))
}

impl Message<'_> {
    /// Writes an entry of a PO file with one line for each string, so that changes merge well.
    pub fn to_po(self, forms: &[&str]) -> String {
        let line = |keyword: &str, text: &str| {
            let text =
                ESCAPES.iter().fold(text.to_owned(), |text, (plain, escaped)| text.replace(plain, escaped));
            format!("{keyword} \"{text}\"\n")
        };
        let optional =
            |keyword, text: &str| if text.is_empty() { String::new() } else { line(keyword, text) };
        let mut entry = optional("msgctxt", self.context)
            + &line("msgid", self.id)
            + &optional("msgid_plural", self.plural);
        for index in 0..forms.len().max(1) {
            let keyword =
                if self.plural.is_empty() { "msgstr".to_owned() } else { format!("msgstr[{index}]") };
            entry += &line(&keyword, forms.get(index).unwrap_or(&""));
        }
        entry
    }
}

/// A PO file with all of labkit's messages and no translations.
pub fn template(language: Language) -> String {
    let header = format!(
        r#"# labkit's messages. An empty translation falls back to English. Keep the names in braces.
# Set Plural-Forms for your language: https://www.gnu.org/software/gettext/manual/html_node/Plural-forms.html
msgid ""
msgstr ""
"Project-Id-Version: labkit\n"
"Language: {language}\n"
"MIME-Version: 1.0\n"
"Content-Type: text/plain; charset=UTF-8\n"
"Content-Transfer-Encoding: 8bit\n"
"Plural-Forms: nplurals=2; plural=(n != 1);\n"
"#
    );
    // A test checks that each built-in catalogue has all messages.
    let messages = built_in()[0].1.entries.iter().map(Entry::message);
    messages.fold(header, |file, message| {
        file + "\n" + &message.to_po(if message.plural.is_empty() { &[""] } else { &["", ""] })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const POLISH: &str = r#"msgid ""
msgstr "Plural-Forms: nplurals=3; plural=(n==1 ? 0 : n%10>=2 && n%10<=4 && (n%100<10 || n%100>=20) ? 1 : 2);\n"
"#;

    #[test]
    fn an_installed_catalogue_translates_messages() {
        let entries = r#"
#
msgid "{count} file"
msgid_plural "{count} files"
msgstr[0] "{count} plik"
msgstr[1] "{count} pliki"
msgstr[2] "{count} "
  "plików"
msgctxt "verb"
msgid "open"
msgstr "otwórz"

#, fuzzy
msgid "open"
msgstr "otwarty"
"#;
        let source = format!("\u{feff}{POLISH}{entries}").replace('\n', " \r\n");
        crate::install(Language::of_tag("pl"), Catalogue::parse(&source).unwrap());
        let polish = |text: Text| text.in_language(Language::of_tag("pl_PL"));
        let files = [1, 2, 5, 12, 22].map(|count| polish(text!("{count} file" | "{count} files")));
        assert_eq!(files, ["1 plik", "2 pliki", "5 plików", "12 plików", "22 pliki"]);
        assert_eq!([text!("open", context = "verb"), text!("open")].map(polish), ["otwórz", "open"]);
    }

    #[track_caller]
    fn check(source: &str, line: usize, message: &str) {
        let errors = Catalogue::parse(source).unwrap_err();
        assert!(
            errors.len() == 1 && errors[0].line == line && errors[0].message.en.contains(message),
            "{errors:?}"
        );
    }

    #[test]
    fn mistakes_are_reported_with_their_line() {
        for string in ["", "\"", "あ", r#""a"b""#, r#""a\""#, r#""\q""#] {
            check(&format!("{POLISH}msgid \"a\"\nmsgstr {string}"), 4, "double quotes");
        }
        check("\"a\"", 1, "unexpected line");
        check(&format!("{POLISH}msgid \"a\"\n"), 3, "no `msgstr`");
        check("msgid \"`Plural-Forms`\"\nmsgstr \"{b}\"", 1, "no placeholder");
        check(&format!("{POLISH}msgid \"a\"\nmsgid \"b\"\nmsgstr \"c\""), 4, "unexpected line");
        check(&format!("{POLISH}\nmsgid \"{{a}}\"\nmsgstr \"{{b}}\""), 4, "no placeholder `{b}`");
        check(&format!("{POLISH}msgid \"a\"\nmsgid_plural \"b\"\nmsgstr[0] \"c\""), 3, "nplurals=3");
        check("msgid \"a\"\nmsgstr \"{b}\"", 1, "no placeholder");
        for rule in ["n", "n %", "n / 0", "(0", "0 0", &"(".repeat(100_000)] {
            check(
                &format!("msgid \"\"\nmsgstr \"Plural-Forms: nplurals=2; plural={rule};\""),
                1,
                "invalid rule",
            );
        }
    }
}
