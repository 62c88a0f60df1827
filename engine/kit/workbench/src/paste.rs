//! Measures the points of a student who pastes a page's open commands into the workstation, and skips every task that
//! they do not solve.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use futures::future::BoxFuture;
use jiff::Timestamp;
use labkit_cluster::client::{Input, Output, Session};
use labkit_cluster::node::SessionOptions;
use labkit_cluster::{Gap, Gaps};
use labkit_course::page::{Block, Directive, Kind, Page, Reader, answer_command, by_task};
use labkit_course::{Lab, LabFolder, Submission};
use labkit_live::session::TaskPace;
use labkit_live::{BestScore, Host, LiveLab, LiveOptions, Machine};
use labkit_notation::shell_words::shell_quoted;
use labkit_replay::GradeOptions;
use labkit_reports::report::{Pasted, Report};
use labkit_screen::Failure;
use labkit_sim::World;
use labkit_text::{Language, Text};
use labkit_work::Changes;

use crate::workstation;

/// The pause after each block.
pub const READING_TIME: Duration = Duration::from_secs(3);
/// The student waits this long for a block, such as a watch, and then continues in another terminal.
pub(crate) const COMMAND_TIMEOUT: Duration = Duration::from_secs(30);
/// The same for a block that advances the lab's clock.
const FAST_FORWARD_TIMEOUT: Duration = Duration::from_secs(2 * 3600);

/// What a student gets who pastes a page's commands.
#[derive(Debug)]
pub struct PasteResult {
    pub points: Pasted,
    /// The gaps that the commands print, unless the page quotes them.
    pub unexplained_gaps: Vec<Text>,
}

/// Pastes the commands of the lab's English page, and returns the points that this earns. The world must run in
/// virtual time. Returns `None` if the lab's cluster does not boot.
pub fn paste(world: World, lab: &LabFolder) -> BoxFuture<'_, Option<PasteResult>> {
    Box::pin(async move {
        let page = lab.readme_in(Language::En)?;
        let live = start(&world, lab, TaskPace::Auto, Language::En).await?;
        let session = live.session();
        let gaps = Gaps::silent();
        let page = session.fill_in_variants(page);
        let blocks = Page::parse(&page).blocks_for(Reader::Terminal { commands: false });
        let mut task_number = 0;
        for (task, blocks) in by_task(&blocks).collect::<Vec<_>>() {
            task_number += usize::from(task.is_some());
            session.wait_for_setup().await;
            while live.task_number() < task_number && session.next().await.is_ok() {}
            for script in blocks.iter().filter_map(script) {
                run(&live, script, &gaps).await;
                tokio::time::sleep(READING_TIME).await;
            }
        }
        tokio::time::sleep(COMMAND_TIMEOUT).await;
        let Report { points, points_max, .. } = session.check().await;
        let prose = page.split_whitespace().collect::<Vec<_>>().join(" ");
        let mut unexplained_gaps: Vec<_> = gaps.met().iter().map(Gap::text).collect();
        unexplained_gaps.retain(|gap| !prose.contains(&gap.en));
        Some(PasteResult { points: Pasted { points, points_max }, unexplained_gaps })
    })
}

/// Starts a lab that saves nothing. Returns `None` if the lab's cluster does not boot.
pub(crate) async fn start(
    world: &World,
    lab: &LabFolder,
    pace: TaskPace,
    language: Language,
) -> Option<Arc<LiveLab>> {
    let mut options = LiveOptions::new(lab.clone(), None, language);
    options.pace = pace;
    let cluster = options.boot_cluster(world, None).await.ok()?;
    let (session, _) = options.start_session(cluster, None).await;
    Some(Arc::new(LiveLab::new(session, options, HostWithoutStorage)))
}

/// Runs a script on the workstation, and discards its output.
async fn run(live: &Arc<LiveLab>, script: String, gaps: &Arc<Gaps>) {
    let time_max = patience(&script);
    let command = vec![on_terminal_of(live.session().lab(), &script)];
    let options = SessionOptions { gaps: Some(gaps.clone()), ..SessionOptions::on_machine(command, false) };
    let Session { input, mut output } = workstation::open(live, Language::En, None).open_session(options);
    let ended = labkit_sim::spawn(async move {
        // The script may have ended already.
        let _ = input.send(Input::StdinEnd).await;
        while !matches!(output.recv().await, None | Some(Output::End(_))) {}
    });
    // After the timeout, the script keeps running, as it would in the student's other terminal.
    let _ = tokio::time::timeout(time_max, ended).await;
}

pub(crate) fn patience(script: &str) -> Duration {
    if script.contains("labkit clock") { FAST_FORWARD_TIMEOUT } else { COMMAND_TIMEOUT }
}

/// Returns the command of the workstation that runs a script where the lab's students work.
pub(crate) fn on_terminal_of(lab: &Lab, script: &str) -> String {
    match &lab.terminal {
        Some(node) => format!("labkit node {node} -- {}", shell_quoted(script)),
        None => script.to_owned(),
    }
}

/// Returns the commands of a code block that the book lets a reader click, or the command for a question.
pub(crate) fn script(block: &Block<'_>) -> Option<String> {
    if let Some(Directive::Question(id)) = block.directive() {
        return Some(answer_command(id));
    }
    let Kind::Code { language, code } = &block.kind else { return None };
    match language.as_deref().unwrap_or_default() {
        "" | "sh" | "bash" | "shell" if !code.trim_start().starts_with("$ ") => {
            return Some(code.trim_end().to_owned());
        }
        "" | "sh" | "bash" | "shell" | "console" => {}
        _ => return None,
    }
    // The lines without a prompt are output, unless a backslash continues the command.
    let mut commands: Vec<&str> = Vec::new();
    for line in code.lines() {
        let is_continued = commands.last().is_some_and(|last| last.ends_with('\\'));
        commands.extend(if is_continued { Some(line) } else { line.strip_prefix("$ ") });
    }
    Some(commands.join("\n"))
}

/// A host that stores nothing, and whose real time is the lab's.
struct HostWithoutStorage;

#[async_trait]
impl Host for HostWithoutStorage {
    fn machine(&self) -> &dyn Machine {
        self
    }

    async fn store(&self, _: Changes) -> Result<(), Text> {
        Ok(())
    }

    fn record_score(&self, _: BestScore) -> Result<(), Text> {
        Ok(())
    }
}

#[async_trait]
impl Machine for HostWithoutStorage {
    async fn grade(&self, _: LabFolder, _: Submission, _: GradeOptions) -> Result<Report, Failure> {
        Err(Failure::usage("lint creates no submissions"))
    }

    fn uptime(&self) -> Duration {
        Duration::ZERO
    }

    async fn sleep(&self, duration: Duration) {
        tokio::time::sleep(duration).await;
    }

    fn calendar(&self) -> fn() -> Timestamp {
        || Timestamp::UNIX_EPOCH
    }
}
