//! Fills in the template of a new lab or course. Inserts names and the schema line for editors, and removes a language
//! that is not wanted.

use std::path::{Component, Path, PathBuf};

use labkit_text::Language;

/// The values to insert into a template.
#[derive(Debug)]
pub struct TemplateValues<'a> {
    /// Placeholders and their values, such as `@@NAME@@` and `lease-expires`.
    pub names: &'a [(&'a str, &'a str)],
    pub languages: &'a [Language],
    /// Absolute path of the schemas/ folder.
    pub schemas: &'a Path,
}

impl TemplateValues<'_> {
    /// The wanted languages in which the template is written.
    fn written(&self) -> Vec<Language> {
        [Language::En, Language::Ko]
            .into_iter()
            .filter(|language| self.languages.contains(language))
            .collect()
    }

    /// Returns `None` for a README that is not wanted. A course in other languages gets the English one to translate.
    pub fn name_of(&self, path: &Path) -> Option<PathBuf> {
        let language = match path.to_str() {
            Some("README.md") if self.written().is_empty() => self.languages.first().unwrap_or(&Language::En),
            Some("README.md") => self.languages.iter().find(|language| **language == Language::En)?,
            Some("README.ko.md") => self.languages.iter().find(|language| **language == Language::Ko)?,
            _ => return Some(path.to_owned()),
        };
        Some(language.markdown_file("README").into())
    }

    /// Returns the content of the file `target`.
    pub fn fill(&self, text: &str, target: &Path) -> String {
        let mut text = match self.written()[..] {
            [] => in_one_language(text, Language::En),
            [only] => in_one_language(text, only),
            _ => text.to_owned(),
        };
        for (mark, name) in self.names {
            text = text.replace(mark, name);
        }
        let mut filled = String::new();
        for line in text.lines() {
            match line.strip_prefix("@@SCHEMA:").and_then(|rest| rest.strip_suffix("@@")) {
                Some(kind) => filled += &schema_line(kind, target, self.schemas),
                None => filled += line,
            }
            filled.push('\n');
        }
        filled
    }
}

/// Keeps one language of the template's texts. They have the form `{en: One, ko: 하나}`, or `en: One` with `ko: 하나` on
/// the next line.
fn in_one_language(text: &str, language: Language) -> String {
    let mut lines: Vec<String> = Vec::new();
    let mut indent = "";
    for line in text.lines() {
        let field = line.trim_start_matches([' ', '-']);
        match language {
            Language::En if field.starts_with("ko: ") => {}
            // The English line may be the first of a list item. The Korean line then needs its indent and dash.
            Language::Ko if field.starts_with("en: ") => indent = &line[..line.len() - field.len()],
            Language::Ko if field.starts_with("ko: ") => lines.push(format!("{indent}{field}")),
            _ => lines.push(keep_language(line, language)),
        }
    }
    let readme = language.markdown_file("README");
    lines.join("\n").replace("README.md and README.ko.md", &readme)
}

/// Replaces `{en: One, ko: 하나}` in a line by the text in one language.
fn keep_language(line: &str, language: Language) -> String {
    let pair = |line: &str| {
        let (before, rest) = line.split_once("{en: ")?;
        let (english, rest) = rest.split_once(", ko: ")?;
        let (korean, after) = rest.split_once('}')?;
        Some(format!("{before}{}{after}", if language == Language::Ko { korean } else { english }))
    };
    pair(line).unwrap_or_else(|| line.to_owned())
}

/// Returns the comment in a file's first line that names its schema for editors.
pub fn schema_line(kind: &str, target: &Path, schemas: &Path) -> String {
    let whole = std::path::absolute(target).unwrap_or_else(|_| target.to_owned());
    let folder: Vec<Component<'_>> = whole.parent().unwrap_or(Path::new("")).components().collect();
    let schemas: Vec<Component<'_>> = schemas.components().collect();
    let same = folder.iter().zip(&schemas).take_while(|(one, other)| one == other).count();
    let down: PathBuf = schemas[same..].iter().collect();
    let up = "../".repeat(folder.len() - same);
    format!("# yaml-language-server: $schema={up}{}/{kind}.schema.json", down.display())
}

/// Makes the schema line of a copied `lab.yaml` or `submission.yaml` right for its new place.
pub fn update_schema_line(bytes: &mut Vec<u8>, target: &Path, schemas: &Path) {
    let kind = target.file_stem().unwrap_or_default().to_string_lossy();
    if ["lab", "submission"].contains(&&*kind)
        && bytes.starts_with(b"# yaml-language-server:")
        && let Some(end) = bytes.iter().position(|byte| *byte == b'\n')
    {
        bytes.splice(..end, schema_line(&kind, target, schemas).into_bytes());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(languages: &[Language], template: &str, expected: &str) {
        let values = TemplateValues {
            names: &[("@@NAME@@", "mine")],
            languages,
            schemas: Path::new("/home/kim/schemas"),
        };
        assert_eq!(values.fill(template, Path::new("/home/kim/labs/mine/lab.yaml")), expected);
    }

    #[test]
    fn files_begin_with_a_schema_line() {
        check(
            &[Language::En, Language::Ko],
            "@@SCHEMA:lab@@\nname: @@NAME@@\ntitle: {en: A, ko: 가}\n",
            "# yaml-language-server: $schema=../../schemas/lab.schema.json\nname: mine\ntitle: {en: A, ko: 가}\n",
        );
    }

    #[test]
    fn templates_keep_only_the_wanted_language() {
        let template = "title: {en: \"@@NAME@@: a, b\", ko: 가 나}\nhints:\n  - en: One.\n    ko: 하나.\n  - afterFailed: x\n    en: Two.\n    ko: 둘.\n";
        check(
            &[Language::En],
            template,
            "title: \"mine: a, b\"\nhints:\n  - en: One.\n  - afterFailed: x\n    en: Two.\n",
        );
        check(
            &[Language::Ko],
            template,
            "title: 가 나\nhints:\n  - ko: 하나.\n  - afterFailed: x\n    ko: 둘.\n",
        );
    }
}
