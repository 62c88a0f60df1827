//! `labkit new translation`: writes an empty catalogue of labkit's messages.

use std::path::Path;

use labkit_files::Files;
use labkit_local::storage::files::create_files;
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::{Language, text};
use serde::Serialize;

use crate::arguments::Global;

#[derive(Serialize)]
struct TranslationJson<'a> {
    language: Language,
    file: &'a Path,
}

pub fn translation(screen: &Screen, global: &Global, language: Language) -> Outcome {
    if language == Language::En {
        return Err(Failure::usage(text!("labkit's messages are in English already")));
    }
    let folder = crate::course::folder(global)?.unwrap_or_default().join("locales");
    let name = format!("{language}.po");
    let path = folder.join(&name);
    let shown = path.display();
    if path.symlink_metadata().is_ok() {
        return Err(Failure::usage(text!("{shown} already exists")));
    }
    create_files(&folder, &Files::from([(name.into(), labkit_text::template(language).into())]))?;
    if screen.json {
        screen.print_json(&TranslationJson { language, file: &path });
    } else {
        screen.print_prose(text!(
            "Wrote {shown}. Fill in the `msgstr` lines. Messages that you leave empty stay in English."
        ));
    }
    Ok(Exit::Passed)
}
