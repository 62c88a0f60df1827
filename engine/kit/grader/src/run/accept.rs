//! `--accept` and `--withdraw`: the instructor's decisions about work that does not count.

use std::path::Path;

use super::error::RunError;
use super::host::Host;
use super::inputs::Inputs;
use super::options::RunOptions;
use crate::acceptance::Acceptance;
use crate::results::read_graded_labs;

/// Stores the decisions on the command line, unless one of them is invalid.
pub(super) fn store(host: &dyn Host, options: &RunOptions, inputs: &Inputs) -> Result<(), RunError> {
    let decisions = parse_decisions(options)?;
    if decisions.is_empty() {
        return Ok(());
    }
    let out = options.out.as_ref().expect("a decision requires an output folder");
    let graded = read_graded_labs(out, &[]).map_err(|error| RunError::Read(out.to_owned(), error))?;
    let mut writes = Vec::new();
    for decision in &decisions {
        let class = inputs.classes.iter().find(|(lab, _)| lab.name() == decision.lab);
        let mut submissions = class.into_iter().flat_map(|(_, class)| &class.submissions);
        let submitted = submissions.find(|submitted| submitted.student == decision.student);
        let files = decision.files(&graded, submitted).map_err(RunError::InvalidDecision)?;
        writes.extend(files.into_iter().map(|file| (decision, file)));
    }
    for (decision, file) in writes {
        decision.store(&file).map_err(|error| RunError::Write(file.clone(), error))?;
        if inputs.context.class.is_some() {
            let key = file.parent().and_then(Path::file_name).unwrap_or_default().to_string_lossy();
            let class = &options.submissions;
            let work = Some((&*key, decision.lab.as_str()));
            host.record_change(class, work, decision.describe())
                .map_err(|error| RunError::Write(class.to_owned(), error))?;
        }
    }
    Ok(())
}

/// Parses the withdrawals and then the acceptances, which is the order in which they apply.
fn parse_decisions(options: &RunOptions) -> Result<Vec<Acceptance>, RunError> {
    let mut decisions = Vec::new();
    for value in &options.withdraw {
        decisions.push(parse_work(value).ok_or_else(|| malformed(value, "LAB/STUDENT"))?);
    }
    for value in &options.accept {
        decisions.push(parse_acceptance(value).ok_or_else(|| malformed(value, "LAB/STUDENT@VERSION"))?);
    }
    Ok(decisions)
}

/// Parses `LAB/STUDENT@VERSION`. A student's ID can contain `@`.
fn parse_acceptance(value: &str) -> Option<Acceptance> {
    let (work, version) = value.rsplit_once('@')?;
    Some(Acceptance { version: Some(version.parse().ok()?), ..parse_work(work)? })
}

/// Parses `LAB/STUDENT` as a withdrawal.
fn parse_work(value: &str) -> Option<Acceptance> {
    let (lab, student) = value.split_once('/')?;
    Some(Acceptance { lab: lab.to_owned(), student: student.to_owned(), version: None })
}

fn malformed(value: &str, form: &'static str) -> RunError {
    RunError::MalformedDecision { value: value.to_owned(), form }
}
