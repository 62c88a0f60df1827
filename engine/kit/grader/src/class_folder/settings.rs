//! Reads `class.json`, or its copy if it is damaged.

use std::io;
use std::path::Path;

use labkit_gradebook::stored::read_json;
use labkit_screen::Failure;
use labkit_text::{Text, text};
use serde::de::DeserializeOwned;

use super::{SETTINGS, SETTINGS_COPY};

/// Reads the settings of a class. Also returns a warning if the settings come from the copy.
pub fn read_settings<T: DeserializeOwned + Default>(class: &Path) -> io::Result<(T, Option<Text>)> {
    let error = match read_json(&class.join(SETTINGS)) {
        Ok(settings) => return Ok((settings.unwrap_or_default(), None)),
        Err(error) => error,
    };
    let Ok(Some(copy)) = read_json(&class.join(SETTINGS_COPY)) else { return Err(error) };
    let warning = text!(
        "class.json is damaged, so the copy that the server last wrote is used, without any later edits by hand: {error}"
    );
    Ok((copy, Some(warning)))
}

/// Fails with advice if neither the settings nor their copy can be parsed.
pub fn check_settings(class: &Path) -> Result<(), Failure> {
    match read_settings::<serde_json::Map<_, _>>(class) {
        Err(error) if error.kind() == io::ErrorKind::InvalidData => {
            let problem =
                text!("the settings of the class are damaged, and there is no copy of them: {error}");
            Err(Failure::usage(problem).next(text!("restore class.json from a backup. Without one, write an empty JSON object into it and serve the class: the students' links and work stay, but the staff get new links, and you must schedule exams and release grades again")))
        }
        _ => Ok(()),
    }
}
