//! Compiles each `locales/LANGUAGE.po` into a sorted table, so that labkit parses no catalogue when it starts.

use std::fmt::Write;
use std::path::PathBuf;
use std::{env, fs};

fn main() {
    println!("cargo::rerun-if-changed=locales");
    let mut paths: Vec<PathBuf> = fs::read_dir("locales").unwrap().map(|file| file.unwrap().path()).collect();
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "po"));
    paths.sort();
    let mut code = String::new();
    for path in paths {
        let file = polib::po_file::parse(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        let mut messages: Vec<_> = file.messages().collect();
        messages.sort_by_key(|message| (message.msgid(), message.msgctxt()));
        let mut entries = String::new();
        for message in messages {
            let forms = match message.msgstr_plural() {
                _ if message.is_fuzzy() || !message.is_translated() => String::new(),
                Ok(forms) => forms.join("\0"),
                Err(_) => message.msgstr().unwrap().to_owned(),
            };
            let (id, context) = (message.msgid(), message.msgctxt().unwrap_or_default());
            let plural = message.msgid_plural().unwrap_or_default();
            writeln!(entries, "Entry::new({id:?}, {context:?}, {plural:?}, {forms:?}),").unwrap();
        }
        let (tag, rule) = (path.file_stem().unwrap(), &file.metadata.plural_rules.expr);
        let entries = format!("{{ static ENTRIES: &[Entry] = &[{entries}]; ENTRIES }}");
        writeln!(code, "(Language::new({tag:?}), Catalogue::new({rule:?}, {entries})),").unwrap();
    }
    fs::write(PathBuf::from(env::var_os("OUT_DIR").unwrap()).join("built_in.rs"), format!("&[{code}]"))
        .unwrap();
}
