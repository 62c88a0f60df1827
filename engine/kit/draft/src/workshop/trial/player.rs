//! Enters the commands of a lesson, and notes what the page has to show so that a reader gets the same results.

use std::sync::LazyLock;
use std::time::Duration;

use labkit_api::json::is_terminating;
use labkit_cluster::node::HOME;
use labkit_cluster::shell::is_within;
use labkit_lint::effect::{Effect, is_same, kind_of, written};
use labkit_live::home;
use labkit_text::{Language, Text, text};
use labkit_workbench::{Ending, READING_TIME, Typist};
use regex::Regex;
use serde_json::Value;

use super::names::Names;
use super::state::State;
use super::supplies::{Supplies, is_written_manifest, resolved};
use super::{Disturbed, Legacy, Step, Trial, local};
use crate::markup::code::{EDITORS, with_input};
use crate::markup::pattern;
use crate::workshop::lesson::{Lesson, Role, Snippet, commands_of_script, head, writing};
use crate::workshop::source::{Source, name_of};

/// The time after the last command in which pods can start.
const ENDING_TIME: Duration = Duration::from_secs(45);

/// The programs that a lesson runs on the workstation, even if it has not left the shell of a container.
const OF_WORKSTATION: [&str; 4] = ["helm", "k", "kubectl", "minikube"];

/// Maximum number of shells inside each other.
const SHELLS_MAX: usize = 3;

/// Maximum size of a file that a later lesson can inherit, in bytes.
const INHERITED_BYTES_MAX: usize = 64 << 10;

/// Matches `git clone`, with its address and the commands that follow it.
static CLONE: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"^(?:sudo )?git clone\s.*?(\S+[:/]\S+/[^\s;&]+)[^;&]*(?:(?:;|&&)\s*(.*))?$"));

/// Matches a download of what has become a file of the home folder, with the commands that read it.
static DOWNLOAD: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"^(?:curl|wget)\s[^|]*?(~/[^\s|]+)[^|]*(\|.*)?$"));

pub(super) struct Player<'a> {
    source: &'a Source<'a>,
    lesson: &'a Lesson,
    language: Language,
    typist: Typist,
    supplies: Supplies<'a>,
    names: Names,
    state: State,
    trial: Trial,
    /// The index of the current snippet, and that of the last command.
    index: usize,
    last_command: usize,
    /// Whether a command holds a port in the background.
    has_job: bool,
    /// The folders that were made for a `cd`, each with the index of that command.
    made_folders: Vec<(usize, String)>,
}

impl<'a> Player<'a> {
    pub fn new(
        source: &'a Source<'a>,
        lesson: &'a Lesson,
        language: Language,
        inherited: &'a Legacy,
        typist: Typist,
    ) -> Player<'a> {
        let supplies = Supplies::new(source, lesson, inherited);
        Player {
            source,
            lesson,
            language,
            typist,
            supplies,
            names: Names::default(),
            state: State::default(),
            trial: Trial::default(),
            index: 0,
            last_command: 0,
            has_job: false,
            made_folders: Vec::new(),
        }
    }

    pub async fn play(mut self) -> Trial {
        self.typist.live().session().wait_for_setup().await;
        self.observe();
        for (index, snippet) in
            self.lesson.snippets.iter().enumerate().filter(|(_, snippet)| snippet.is_command())
        {
            self.index = index;
            self.leave_inner_shells(snippet).await;
            self.trial.shown.entry(index).or_default();
            if self.typist.is_in_inner_shell() {
                self.enter(&snippet.text).await;
            } else {
                self.adapt_and_enter(&snippet.text).await;
            }
            self.last_command = index;
        }
        tokio::time::sleep(ENDING_TIME).await;
        self.observe();
        for (index, folder) in &self.made_folders {
            if self.supplies.handed_out.keys().any(|path| is_within(&format!("{HOME}/{path}"), folder)) {
                self.trial.shown.entry(*index).or_default().retain(|shown| !shown.text.starts_with("mkdir "));
            }
        }
        let legacy = Legacy {
            objects: self.state.objects().filter_map(written).collect(),
            files: self.texts_in_home(),
            nodes: Vec::new(),
        };
        Trial { handed_out: self.supplies.handed_out, end: self.state, legacy, ..self.trial }
    }

    fn snippet(&self) -> &'a Snippet {
        &self.lesson.snippets[self.index]
    }

    /// Adds the `exit` that a lesson leaves to its reader.
    async fn leave_inner_shells(&mut self, next: &Snippet) {
        let program = next.text.split_whitespace().next().unwrap_or_default();
        let is_elsewhere = OF_WORKSTATION.contains(&program)
            || (next.section != self.lesson.snippets[self.last_command].section && program != "exit");
        for _ in 0..SHELLS_MAX {
            if is_elsewhere && self.typist.is_in_inner_shell() {
                self.typist.follow("exit").await;
                self.show(self.last_command, Role::Command { may_fail: false }, "exit");
            }
        }
    }

    async fn adapt_and_enter(&mut self, written: &str) {
        let node = self.state.worker().unwrap_or_default();
        let mut command = local::adapt(written, node)
            .filter(|command| command.split('#').next().map(str::trim) != Some("exit"));
        if let Some(clone) = CLONE.captures(written).filter(|clone| self.source.is_own_repository(&clone[1]))
        {
            command = clone.get(2).map(|rest| rest.as_str().to_owned());
        }
        let Some(command) = command else { return self.leave_out(written) };
        self.apply_shown_manifest(&command).await;
        let filled = match self.names.fill(&command, &self.state) {
            Ok(filled) => filled,
            Err(placeholder) => {
                self.trial.causes.note_placeholder(self.snippet(), &placeholder);
                return self.show(self.index, Role::Listing { names: Vec::new() }, written);
            }
        };
        for assignment in &filled.assignments {
            self.enter_added(self.index, assignment).await;
        }
        if self.write_for_editor(&filled.command).await {
            return self.leave_out(written);
        }
        let supplied = self.supplies.provide(&self.typist, self.index, &filled.command);
        for (listing, path) in &supplied.rewrites {
            self.write_listing(*listing, path).await;
        }
        let command =
            match DOWNLOAD.captures(&supplied.command).filter(|_| supplied.command != filled.command) {
                Some(download) if let Some(readers) = download.get(2) => {
                    format!("cat {} {}", &download[1], readers.as_str())
                }
                Some(_) => return self.leave_out(written),
                None => supplied.command.clone(),
            };
        match command.split_whitespace().collect::<Vec<_>>()[..] {
            // A lab cannot hand out an empty folder.
            ["cd", folder, ..] if folder != "-" && !folder.contains(['$', ';']) => {
                let path = resolved(&self.typist, folder);
                if self.typist.live().files().is_directory(&path).is_none() {
                    self.made_folders.push((self.index, path));
                    self.enter_added(self.index, &format!("mkdir -p {folder}")).await;
                }
                self.enter(&command).await;
            }
            // The folder can have a file that the lab hands out.
            ["mkdir", folder, ..] if !folder.starts_with('-') => {
                self.enter(&command.replacen("mkdir", "mkdir -p", 1)).await
            }
            _ => self.enter(&command).await,
        }
    }

    /// A lesson may show a manifest, and leave it to its text to say that the reader applies it.
    async fn apply_shown_manifest(&mut self, command: &str) {
        let Some(listing) = self.supplies.shown_manifest(self.index, command, &self.state) else { return };
        self.supplies.claim(listing);
        let command = with_input("kubectl apply -f -", self.lesson.snippets[listing].text.trim_end());
        let index = std::mem::replace(&mut self.index, listing);
        self.enter(command.trim_end()).await;
        self.index = index;
    }

    /// Handles a command that opens an editor for a file whose content the lesson shows. Returns whether it is one.
    async fn write_for_editor(&mut self, command: &str) -> bool {
        let words: Vec<&str> = command.trim_start_matches("sudo ").split_whitespace().collect();
        let [editor, file] = words[..] else { return false };
        if !EDITORS.contains(&editor) {
            return false;
        }
        let path = resolved(&self.typist, file);
        let is_shown_before =
            self.supplies.listing_for(self.index, command, &path).is_some_and(|listing| listing < self.index);
        let mut later = self.lesson.snippets.iter().enumerate().skip(self.index + 1);
        let next = later
            .find(|(_, snippet)| snippet.role != Role::Comment)
            .filter(|(_, snippet)| !snippet.is_command());
        if !next.is_some_and(|(_, next)| is_written_manifest(&next.text)) {
            self.supplies.provide_from_workshop(&self.typist, command, file);
        }
        let is_new = self.typist.live().files().is_directory(&path).is_none();
        match next.filter(|(_, next)| is_new || is_written_manifest(&next.text)) {
            Some((listing, _)) => {
                self.supplies.claim(listing);
                self.write_listing(listing, file).await;
                true
            }
            None => is_new && is_shown_before,
        }
    }

    /// Turns a listing into the command that writes it.
    async fn write_listing(&mut self, listing: usize, path: &str) {
        for command in commands_of_script(&writing(path, self.lesson.snippets[listing].text.trim_end())) {
            self.enter_added(listing, &command.text).await;
        }
    }

    /// Enters a command that the lesson does not have, and shows it with the snippet `place`.
    async fn enter_added(&mut self, place: usize, command: &str) {
        self.typist.follow(command).await;
        self.show(place, Role::Command { may_fail: false }, command);
    }

    /// Enters a command for the current snippet.
    async fn enter(&mut self, command: &str) {
        let snippet = self.snippet();
        let ports = self.port_count();
        let mut command = command.to_owned();
        let mut ending = self.typist.try_patiently(&command).await;
        if self.has_job && matches!(&ending, Ending::Failed(error) if error.contains("listen")) {
            self.enter_added(self.index, "kill $!").await;
            self.has_job = false;
            return Box::pin(self.enter(&command)).await;
        }
        let mut advice = None;
        if ending == Ending::Endless {
            let has_port = self.port_count() > ports;
            self.typist.interrupt().await;
            if has_port && head(&command) == command {
                command.insert_str(command.find(" #").unwrap_or(command.len()), " &");
                ending = self.typist.try_patiently(&command).await;
                self.has_job = true;
            } else {
                advice = Some(text!("This keeps running. Press Ctrl-C to go on."));
            }
        }
        tokio::time::sleep(READING_TIME).await;
        let may_fail = snippet.role == Role::Command { may_fail: true };
        self.show(self.index, Role::Command { may_fail }, &command);
        if let Some(advice) = advice {
            self.comment(&advice);
        }
        let text = &self.lesson.sections[snippet.section].text;
        if may_fail || self.trial.causes.note(snippet, &command, &ending, text) {
            self.trial.successes += 1;
        } else if let Ending::Failed(error) = &ending {
            self.trial.causes.add_namesakes(snippet, &self.supplies.namesakes(error));
        }
        let effect = self.observe();
        let disturbed = self.disturbed_by(&command, &effect);
        if !effect.changes.is_empty() || disturbed.is_some() {
            self.trial.steps.push(Step { line: snippet.line, section: snippet.section, effect, disturbed });
        }
    }

    fn observe(&mut self) -> Effect {
        self.state.update(self.typist.live().session().run())
    }

    /// Finds the workload that has lost a pod to a command, although nothing else has changed.
    fn disturbed_by(&self, command: &str, effect: &Effect) -> Option<Disturbed> {
        if !effect.changes.is_empty() || !command.split_whitespace().any(|word| word == "delete") {
            return None;
        }
        let is_left = |pod: &Value| {
            self.state
                .objects()
                .any(|now| is_same(pod, now) && now["metadata"]["uid"] == pod["metadata"]["uid"])
        };
        let deleted = effect
            .before
            .iter()
            .find(|old| kind_of(old) == "Pod" && !is_terminating(old) && !is_left(old))?;
        let workload = self.state.workload_of(deleted);
        Some(Disturbed { selector: self.state.selector_of(workload)?, workload: written(workload)? })
    }

    fn port_count(&self) -> usize {
        self.typist.live().session().cluster().workstation_port_count()
    }

    fn leave_out(&mut self, command: &str) {
        let command = command.split_whitespace().filter(|word| *word != "\\").collect::<Vec<_>>().join(" ");
        self.comment(&text!("Not needed here: {command}"));
    }

    fn comment(&mut self, text: &Text) {
        self.show(self.index, Role::Comment, &format!("# {}", text.in_language(self.language)));
    }

    fn show(&mut self, place: usize, role: Role, text: &str) {
        let snippet = Snippet { role, text: text.to_owned(), ..self.lesson.snippets[place].clone() };
        self.trial.shown.entry(place).or_default().push(snippet);
    }

    fn texts_in_home(&self) -> std::collections::BTreeMap<String, String> {
        let files = self.typist.live().files();
        let is_kept = |(path, size): &(String, usize)| *size <= INHERITED_BYTES_MAX && !path.starts_with('.');
        let with_text = |(path, _): (String, usize)| {
            Some((
                name_of(&path).to_owned(),
                String::from_utf8(files.read(&format!("{HOME}/{path}")).ok()?).ok()?,
            ))
        };
        home::list(files).into_iter().filter(is_kept).filter_map(with_text).collect()
    }
}
