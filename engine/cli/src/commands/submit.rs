//! `labkit submit`: writes the student's work as a submission.

use std::path::{Path, PathBuf};

use labkit_lab::text;
use labkit_live::commands::submit;
use labkit_live::protocol::Request;
use labkit_live::protocol::replies::ExportedSubmission;
use labkit_live::{Exit, Failure, Outcome, Screen};

use super::new::schema;
use crate::arguments::SubmitArguments;
use crate::control::{ask, select_lab};
use crate::files::{cannot_write, create_parent, write_atomically};

const SUBMISSION: &str = "submission.yaml";

pub fn run(screen: &Screen, arguments: &SubmitArguments) -> Outcome {
    let lab = select_lab(&arguments.selector)?;
    let out = arguments.out.clone().unwrap_or_else(|| PathBuf::from(&lab.name));
    let path = out.join(SUBMISSION);
    let shown = path.to_string_lossy();
    if path.exists() && !arguments.force {
        return Err(Failure::usage(text!("{shown} already exists", "{shown}이(가) 이미 있습니다")).next(
            text!(
                "choose another folder with --out, or replace it with --force",
                "--out으로 다른 폴더를 지정하거나 --force로 덮어쓰세요"
            ),
        ));
    }
    let submitted: ExportedSubmission = ask(screen, &lab, Request::Submit {})?;
    for (file, text) in &submitted.files {
        let target = out.join(file);
        let schema = schema("submission", &target).filter(|_| file == SUBMISSION);
        let text = schema.map_or_else(|| text.clone(), |line| format!("{line}\n{text}"));
        let written = create_parent(&target).and_then(|()| write_atomically(&target, text.as_bytes(), 0o666));
        written.map_err(|error| cannot_write(&target, &error))?;
    }
    if screen.json {
        screen.print_json(&submitted);
    } else {
        submit::print(
            screen,
            &submitted,
            arguments.out.as_deref().map(Path::to_string_lossy).as_deref(),
            &shown,
        );
    }
    Ok(Exit::Passed)
}
