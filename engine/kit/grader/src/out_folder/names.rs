//! The files that a run may write, relative to their folder. The hidden ones and the sheet of the answers are not among them.

use std::path::PathBuf;

/// They are beside the gradebook, or without one in the folder of the lab.
const OF_RUN: [&str; 2] = ["report.html", "lowered-grades.csv"];

pub(crate) fn names_of_gradebook() -> Vec<PathBuf> {
    ["gradebook.csv", "gradebook.json"].into_iter().chain(OF_RUN).map(PathBuf::from).collect()
}

/// Returns the files in the folder of a lab. `students` are the names of their files, without an extension.
pub(crate) fn names_of_lab(students: &[String], has_gradebook: bool) -> Vec<PathBuf> {
    let mut names = Vec::from(["summary.csv", "summary.json", "summary.md", "junit.xml"].map(PathBuf::from));
    if !has_gradebook {
        names.extend(OF_RUN.map(PathBuf::from));
    }
    for student in students {
        names.extend(
            ["json", "md", "results.json"].map(|extension| format!("reports/{student}.{extension}").into()),
        );
        if has_gradebook {
            names.push(format!("feedback/{student}.html").into());
        }
    }
    names
}
