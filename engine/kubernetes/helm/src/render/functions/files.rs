//! The methods of `.Files` and of `.Capabilities.APIVersions`.

use base64::prelude::{BASE64_STANDARD, Engine};
use labkit_kubectl::formats::go_template::{Data, Map};

use super::Parameter::{Dict, Text, UnreadDict};
use super::encodings::to_yaml;
use super::text::base;
use super::{Arguments, Function, Outcome, function, glob, text_list};

pub(super) const FUNCTIONS: &[Function] = &[
    function("VersionSet.Has", &[UnreadDict, Text], |given| {
        Ok(Data::Bool(given.map(0).get(&given.text(1)).is_some()))
    }),
    function("Files.Get", &[UnreadDict, Text], |given| Ok(content(given))),
    function("Files.Lines", &[UnreadDict, Text], |given| {
        Ok(text_list(content(given).to_string().split_terminator('\n')))
    }),
    function("Files.Glob", &[UnreadDict, Text], |given| {
        let pattern = glob(&given.text(1))?;
        let found: Map =
            given.map(0).entries().into_iter().filter(|(path, _)| pattern.is_match(path)).collect();
        Ok(Data::Map(found.with_type("Files")))
    }),
    function("Files.AsConfig", &[Dict], |given| as_yaml(given, Data::to_string)),
    function("Files.AsSecrets", &[Dict], |given| {
        as_yaml(given, |content| BASE64_STANDARD.encode(content.bytes()))
    }),
];

/// A file that does not exist is empty.
fn content(given: Arguments<'_>) -> Data {
    given.map(0).get(&given.text(1)).unwrap_or(Data::text(""))
}

/// Returns the `data` of a ConfigMap or a Secret, with the last part of each path as its key.
fn as_yaml(given: Arguments<'_>, encode: fn(&Data) -> String) -> Outcome {
    let files = given.map(0).entries().into_iter();
    Ok(to_yaml(&files.map(|(path, content)| (base(&path).to_owned(), encode(&content))).collect()))
}
