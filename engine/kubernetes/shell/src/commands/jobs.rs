//! Commands on the jobs of a shell: `jobs`, `fg` and `disown`.

use super::Invocation;
use crate::call::CommandResult;

pub(super) async fn run(name: &str, call: &mut Invocation<'_>) -> CommandResult {
    let jobs = match call.operands() {
        [] if name == "jobs" || call.has("a") => Ok(call.shell.listed_jobs()),
        [] => call.shell.job("%").map(|job| vec![job]).map_err(|_| "no current job".to_owned()),
        [_, _, ..] if name == "fg" => Err("too many arguments".to_owned()),
        names => names.iter().map(|name| call.shell.job(name)).collect(),
    };
    let mut jobs = match jobs {
        Ok(jobs) => jobs,
        Err(message) => return call.print_error(message).await,
    };
    jobs.retain(|job| job.is_running() || !call.has("r"));
    match name {
        "disown" => jobs.iter().for_each(|job| call.shell.disown(job.id)),
        "fg" => {
            let job = jobs.remove(0);
            call.print(format!("{}\n", job.text)).await?;
            return Ok(call.shell.foreground(job).await);
        }
        _ if call.has("p") => {
            let ids: String = jobs.iter().map(|job| format!("{}\n", job.id)).collect();
            call.print(ids).await?;
        }
        _ => {
            let shows_ids = call.has("l");
            let lines = call.shell.report_jobs(&jobs, shows_ids);
            call.print(lines).await?;
        }
    }
    Ok(0)
}
