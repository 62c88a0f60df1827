//! The search index. mdBook's own index contains only ASCII words, so this one replaces it: it contains the words of
//! every language, and ranks labs and chapters before the reference.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use elasticlunr::lang::English;
use elasticlunr::{IndexBuilder, Language, Pipeline};
use regex::Regex;
use serde::Deserialize;
use serde_json::Value;

use crate::error::BookError;

/// mdBook writes the index as a script: this text, the JSON in a string literal, and [`END`].
const START: &str = "window.search = Object.assign(window.search, JSON.parse('";
const END: &str = "'));";

/// Fields of a text, in mdBook's order.
const FIELDS: [&str; 3] = ["title", "body", "breadcrumbs"];

/// Longest word that is searched for, in bytes. Longer ones are keys and hashes.
const WORD_MAX: usize = 80;

/// Folders with pages that repeat the words of the labs.
const REFERENCE: [&str; 2] = ["reference/", "contributing/"];

/// Search ranks longer texts lower. The length of each text in [`REFERENCE`] is multiplied by this factor, so that
/// these texts rank below the labs.
const REFERENCE_LENGTH_FACTOR: u64 = 25;

/// The text of the language switch, and of the chips before a lab's command. It is removed from search results.
static PAGE_HEAD: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"^\s*(?:English|한국어)\s+(?:\d.{0,300}?(?<start>labkit shell ))?")
        .expect("the pattern is valid")
});

/// The parts of mdBook's index that are needed to build another one.
#[derive(Deserialize)]
struct SavedIndex {
    #[serde(rename = "documentStore")]
    store: SavedTexts,
}

#[derive(Deserialize)]
struct SavedTexts {
    /// Texts by their number. Each maps the names of the fields to their content.
    docs: BTreeMap<String, BTreeMap<String, String>>,
}

/// Replaces the index in the folder of a built book.
pub(crate) fn index_all_words(book: &Path) -> Result<(), BookError> {
    let Some(path) = find_index(book)? else { return Ok(()) };
    let script = fs::read_to_string(&path).map_err(BookError::files("read", &path))?;
    let replaced = replace_index(&script).ok_or_else(|| {
        BookError::MdBook(anyhow::anyhow!("{} has an unsupported search index format", path.display()))
    })?;
    fs::write(&path, replaced).map_err(BookError::files("write", &path))
}

/// Finds `searchindex-HASH.js`.
fn find_index(book: &Path) -> Result<Option<PathBuf>, BookError> {
    for entry in fs::read_dir(book).map_err(BookError::files("read", book))? {
        let entry = entry.map_err(BookError::files("read", book))?;
        if entry.file_name().to_string_lossy().starts_with("searchindex") {
            return Ok(Some(entry.path()));
        }
    }
    Ok(None)
}

fn replace_index(script: &str) -> Option<String> {
    let json = unescape(script.trim().strip_prefix(START)?.strip_suffix(END)?);
    let mut search: Value = serde_json::from_str(&json).ok()?;
    let mut saved = SavedIndex::deserialize(&search["index"]).ok()?;
    let mut index =
        IndexBuilder::with_language(Box::new(AllWords(English::new()))).add_fields(FIELDS).build();
    for (number, text) in &mut saved.store.docs {
        if let Some(body) = text.get_mut("body") {
            *body = PAGE_HEAD.replace(body, "$start").into_owned();
        }
        index.add_doc(number, FIELDS.map(|field| text.get(field).map_or("", String::as_str)));
    }
    let mut index = serde_json::to_value(&index).ok()?;
    let urls: Vec<String> = Vec::deserialize(&search["doc_urls"]).ok()?;
    for (number, lengths) in index["documentStore"]["docInfo"].as_object_mut()? {
        let url = urls.get(number.parse::<usize>().ok()?)?;
        if REFERENCE.iter().any(|folder| url.starts_with(folder)) {
            for length in lengths.as_object_mut()?.values_mut() {
                *length = Value::from(length.as_u64()? * REFERENCE_LENGTH_FACTOR);
            }
        }
    }
    search["index"] = index;
    let json = search.to_string().replace('\\', "\\\\").replace('\'', "\\'");
    Some(format!("{START}{json}{END}"))
}

/// Reads the content of a string literal in which only backslashes and quotes are escaped.
fn unescape(literal: &str) -> String {
    let mut text = String::with_capacity(literal.len());
    let mut characters = literal.chars();
    while let Some(character) = characters.next() {
        text.extend(if character == '\\' { characters.next() } else { Some(character) });
    }
    text
}

/// Splits texts into the words of any language. English words are also reduced to their stem.
struct AllWords(English);

impl Language for AllWords {
    fn name(&self) -> String {
        self.0.name()
    }

    fn code(&self) -> String {
        self.0.code()
    }

    /// Splits at spaces and hyphens, as the browser splits a query. The parts of a word such as `etcd/leader` are
    /// indexed, too.
    fn tokenize(&self, text: &str) -> Vec<String> {
        let is_separator = |c: char| c.is_whitespace() || c == '-';
        let mut words = Vec::new();
        for word in text.split(is_separator) {
            let word = word.trim_matches(|c: char| !c.is_alphanumeric()).to_lowercase();
            let parts: Vec<&str> = word.split(|c: char| !c.is_alphanumeric()).collect();
            if parts.len() > 1 {
                words.extend(parts.iter().map(|part| (*part).to_owned()));
            }
            words.push(word);
        }
        words.retain(|word| !word.is_empty() && word.len() <= WORD_MAX);
        words
    }

    /// Returns the English pipeline without its trimmer, which removes non-ASCII letters.
    fn make_pipeline(&self) -> Pipeline {
        let mut pipeline = self.0.make_pipeline();
        pipeline.queue.retain(|step| step.name() != "trimmer");
        pipeline
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_of_every_language_are_indexed() {
        let words = AllWords(English::new()).tokenize("리더를 죽인 뒤의 `etcd/leader`, kube-apiserver");
        assert_eq!(words, ["리더를", "죽인", "뒤의", "etcd", "leader", "etcd/leader", "kube", "apiserver"]);
    }

    #[test]
    fn the_new_index_keeps_the_texts_and_ranks_the_reference_lower() {
        let text = |title: &str| serde_json::json!({"id": "", "title": title, "body": "한국어 15 min 10 points labkit shell a It's a \"스냅샷\"", "breadcrumbs": ""});
        let search = serde_json::json!({
            "doc_urls": ["labs/a/index.html#a", "reference/b.html#b"],
            "index": {"documentStore": {"docs": {"0": text("A"), "1": text("B")}}},
        });
        let json = search.to_string().replace('\\', "\\\\").replace('\'', "\\'");
        let replaced = replace_index(&format!("{START}{json}{END}")).unwrap();
        let json = unescape(replaced.strip_prefix(START).unwrap().strip_suffix(END).unwrap());
        let index = &serde_json::from_str::<Value>(&json).unwrap()["index"];
        assert_eq!(index["pipeline"], serde_json::json!(["stopWordFilter", "stemmer"]));
        assert!(json.contains("스"), "{json}");
        let lengths = &index["documentStore"]["docInfo"];
        assert!(lengths["1"]["body"].as_u64() > lengths["0"]["body"].as_u64(), "{lengths}");
        assert_eq!(index["documentStore"]["docs"]["0"]["body"], "labkit shell a It's a \"스냅샷\"");
    }
}
