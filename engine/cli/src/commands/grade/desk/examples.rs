//! Saves the examples of a desk's decisions in the lab, for `labkit grade` and for the class server.

use std::path::Path;
use std::process::{Command, Output, Stdio};

use labkit_grader::desk::UnsavedExample;
use labkit_local::course_files::SelectedLab;
use labkit_local::storage::files::executable;
use labkit_text::{Language, Text, text};
use serde::Deserialize;

/// The part of the output of `labkit keep --json` that the instructor has to read.
#[derive(Default, Deserialize)]
struct Kept {
    warnings: Vec<String>,
}

/// Saves the examples that are among the results in `out`, including those of a desk that was killed. Returns the warnings.
pub fn save_examples(lab: &SelectedLab, out: &Path, language: Language) -> Vec<Text> {
    let (Some(folder), Some(facts)) = (lab.authors_folder(), &lab.folder.facts) else { return Vec::new() };
    let mut warnings = Vec::new();
    for unsaved in UnsavedExample::all(out, lab.folder.name()) {
        let example = &unsaved.name;
        let is_wanted = facts.decisions.iter().any(|decision| decision.example == *example);
        if is_wanted && !folder.join(example).exists() {
            match run_keep(&folder, &unsaved, language) {
                Ok(output) => warnings.extend(describe(example, &output)),
                // The copy stays for the next time.
                Err(problem) => {
                    warnings.push(text!("{example} is not saved: {problem}"));
                    continue;
                }
            }
        }
        warnings.extend(unsaved.remove().err().map(|error| Text::of_io_error(&error)));
    }
    warnings
}

/// Runs `labkit keep`, which loads the lab with its new checks. Fails if that command has not come to its end.
fn run_keep(lab: &Path, example: &UnsavedExample, language: Language) -> Result<Output, Text> {
    let mut command = Command::new(executable().map_err(|failure| failure.message)?);
    command.args(["--lang", language.code(), "--json", "keep"]);
    command.args([lab, &example.grades].map(|path| Path::new(".").join(path)));
    command
        .arg(format!("--student={}", example.student))
        .arg(format!("--{}", example.name.replacen('/', "=", 1)));
    let output = command.stdin(Stdio::null()).output().map_err(|error| Text::of_io_error(&error))?;
    if output.status.code().is_none() {
        return Err(text!("interrupted"));
    }
    Ok(output)
}

fn describe(example: &str, output: &Output) -> Vec<Text> {
    if !output.status.success() {
        let problem = String::from_utf8_lossy(&output.stderr).trim().to_owned();
        return vec![text!("{example} is not saved: {problem}")];
    }
    let Kept { warnings } = serde_json::from_slice(&output.stdout).unwrap_or_default();
    warnings.iter().map(|warning| Text::plain(format!("{example}: {warning}"))).collect()
}
