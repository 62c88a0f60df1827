//! The requests about the student's programs.

use labkit_cluster::programs::LogLine;
use labkit_course::decode_source;
use labkit_screen::Failure;
use labkit_text::{Text, text};

use super::{LiveLab, exam};
use crate::programs::file_of;
use crate::protocol::replies::{LogLineView, ProgramLoad, ProgramLog, Programs};
use crate::protocol::requests::{Load, Logs};

pub(super) fn list(live: &LiveLab) -> Programs {
    let has_tasks = live.session.mode().has_tasks();
    let names: Vec<String> = if has_tasks {
        live.session.lab().cluster.programs.keys().cloned().collect()
    } else {
        live.session.cluster().programs().names()
    };
    let running = live.session.cluster().programs();
    let sources =
        names.iter().filter_map(|name| Some((name.clone(), running.source(name)?.to_string()))).collect();
    let lab = &live.options.lab;
    Programs {
        has_tasks,
        names,
        sources,
        skeletons: lab.skeletons.clone(),
        command_files: lab.command_files.clone(),
    }
}

pub(super) async fn load(live: &LiveLab, request: &Load) -> Result<ProgramLoad, Failure> {
    let name = list(live).select_for_file(request.name.as_deref(), Some(request.file.as_str()))?;
    let source = decode_source(&request.file, request.source.as_bytes());
    Ok(replace(live, name, source).await)
}

/// Loads a file that the editor has saved, if it is named after a program that runs another source.
pub(super) async fn load_saved(live: &LiveLab, path: &str, bytes: &[u8]) -> Option<ProgramLoad> {
    let file = path.rsplit('/').next()?;
    let name = list(live).names.into_iter().find(|name| file_of(name) == file)?;
    let source = decode_source(file, bytes);
    let running = live.session.cluster().programs().source(&name);
    if running.is_some_and(|running| source.as_ref().is_ok_and(|source| source.as_str() == &*running)) {
        return None;
    }
    let permitted = exam::require_time(live).map_err(|failure| failure.message);
    Some(replace(live, name, permitted.and(source)).await)
}

async fn replace(live: &LiveLab, name: String, source: Result<String, Text>) -> ProgramLoad {
    // If the program hangs, a page restarts from the journal. The request reports a failure when it saves again.
    if live.has_unsaved_work() {
        let _ = live.save(None).await;
    }
    let loaded = match source {
        Ok(source) => live.session.load_program(&name, source).await,
        Err(error) => Err(error),
    };
    match loaded {
        Ok(warnings) => ProgramLoad { name, error: None, warnings },
        Err(error) => ProgramLoad { name, error: Some(error), warnings: Vec::new() },
    }
}

pub(super) fn log(live: &LiveLab, request: &Logs) -> Result<ProgramLog, Failure> {
    let known = list(live);
    let wanted = request.name.as_deref();
    let name = known.select(wanted).map_err(|failure| {
        if wanted.is_none() && !known.names.is_empty() {
            return failure;
        }
        failure.next(text!("for the log of a pod, run kubectl logs {pod}", pod = wanted.unwrap_or("POD")))
    })?;
    let programs = live.session.cluster().programs();
    let mut lines = programs.log(&name);
    // After a reset of the lab, the numbers begin at 1 again.
    let last = lines.last().map_or(0, |line| line.number);
    lines.retain(|line| request.after > last || line.number > request.after);
    let view = |line: LogLine| LogLineView {
        number: line.number,
        date: line.date,
        replica: Some(line.replica).filter(|replica| *replica != name),
        is_error: line.is_error,
        text: line.text,
    };
    let lines = lines.into_iter().map(view).collect();
    let is_failing = programs.last_error(&name).is_some() || programs.end(&name).is_some();
    Ok(ProgramLog { is_loaded: programs.source(&name).is_some(), is_failing, name, lines })
}
