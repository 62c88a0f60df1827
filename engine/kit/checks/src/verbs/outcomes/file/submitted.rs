//! `file` without `in`: a file of the submission itself, such as its README.

use labkit_notation::manifests::is_left_by_tool;
use labkit_notation::submitted_files::SubmittedFile;
use labkit_run::findings::{Datum, Fact, Finding};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Validator};
use labkit_text::text;

use super::content::Content;
use super::{FileCheck, Files};

pub(super) fn evaluate(check: &FileCheck, run: &Run) -> CheckResult {
    let path = &check.path;
    let Some(file) = run.submitted_file(path) else {
        return CheckResult::unmet(Finding::of_note(text!(
            "this check reads {path} in the folder that you submit; to test it, run labkit run LAB --submission FOLDER"
        )));
    };
    let mut similar = None;
    let content = match file {
        SubmittedFile::Missing => Content::Missing,
        SubmittedFile::Elsewhere(other) => {
            similar = Some(Fact::new(text!("similar file"), Datum::plain(&other)));
            Content::Missing
        }
        SubmittedFile::Directory => Content::Directory,
        SubmittedFile::Link => Content::Link,
        SubmittedFile::Unreadable => Content::Unreadable,
        SubmittedFile::TooLarge => Content::TooLarge,
        SubmittedFile::Binary => Content::Binary,
        SubmittedFile::Text(text) => Content::Text(text),
    };
    let mut facts = check.unmet(&Files { content, authority: None }, run.cluster.world().clock().now());
    if facts.is_empty() {
        return CheckResult::of_outcome(Ok(None));
    }
    facts.extend(similar);
    CheckResult::of_outcome(Ok(Some(Finding::about(text!("{path} in the submission"), facts))))
}

pub(super) fn validate(check: &FileCheck, at: &str, validator: &mut Validator<'_>) {
    let of_path = format!("{at}/path");
    if check.path.starts_with('/') {
        validator.report(
            &of_path,
            text!("an absolute path needs `in`, with the node or the container that has the file"),
        );
    } else if check.path.split('/').any(|name| matches!(name, "" | "." | "..") || name.contains('\\')) {
        validator.report(
            &of_path,
            text!("write the path from the top of the submission, such as scripts/deploy.sh"),
        );
    } else if let Some(name) = check.path.split('/').find(|name| is_left_by_tool(name)) {
        validator.report(&of_path, text!("labkit does not read `{name}` in a submission"));
    }
    if check.certificate.as_ref().is_some_and(|certificate| certificate.signed_by.is_some()) {
        validator.report(&format!("{at}/certificate/signedBy"), text!("`signedBy` needs `in`"));
    }
}
