//! `labkit submit`: writes the student's work as a submission.

use std::path::{Path, PathBuf};

use labkit_live::arguments::SubmitArguments;
use labkit_live::commands::submit;
use labkit_live::protocol::requests;
use labkit_live::{Exit, Outcome, Screen};

use super::new::schema;
use crate::control::{ask, select_lab};
use crate::files::{cannot_write, create_parent, write_atomically};

pub fn run(screen: &Screen, arguments: &SubmitArguments) -> Outcome {
    let lab = select_lab(&arguments.selector)?;
    let out = arguments.out.clone().unwrap_or_else(|| PathBuf::from(&lab.name));
    let path = out.join(submit::FILE);
    let shown = path.to_string_lossy();
    if path.exists() && !arguments.force {
        return Err(submit::already_exists(&shown));
    }
    let submitted = ask(screen, &lab, requests::Submit {})?;
    for (file, text) in &submitted.files {
        let target = out.join(file);
        let schema = schema("submission", &target).filter(|_| file == submit::FILE);
        let text = schema.map_or_else(|| text.clone(), |line| format!("{line}\n{text}"));
        let written = create_parent(&target).and_then(|()| write_atomically(&target, text.as_bytes(), 0o666));
        written.map_err(|error| cannot_write(&target, &error))?;
    }
    let out = arguments.out.as_deref().map(Path::to_string_lossy);
    submit::print(screen, &submitted, out.as_deref(), &shown);
    Ok(Exit::Passed)
}
