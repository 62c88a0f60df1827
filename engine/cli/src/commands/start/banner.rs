//! The output of `labkit start` and `labkit shell`: the first task, how to connect, and the next commands.

use labkit_commands::{exam, quiz, restore, task};
use labkit_course::{LabFolder, drills};
use labkit_live::protocol::replies::{ExamView, Ready, Resumed};
use labkit_live::readme::{Folds, Part, Readme};
use labkit_live::{LiveLab, LiveOptions};
use labkit_local::storage::{LabState, State};
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::{Failure, Screen, Style};
use labkit_text::{Text, text};

use super::Pace;
use super::plan::StartPlan;

/// A lab that has just started.
pub struct Started {
    /// The lab, with the student's variants filled in.
    lab: LabFolder,
    pub(super) ready: Ready,
    /// What has happened to the lab that ran before.
    messages: Vec<Text>,
    resumed: Option<Resumed>,
    pace: Pace,
    student_advice: Option<Text>,
}

impl Started {
    pub(super) fn new(lab: &LabFolder, ready: Ready, start: StartPlan) -> Started {
        let seed = ready.seed_text.parse().unwrap_or_default();
        let student = ready.student.as_deref();
        // The student has read the advice on entering the ID.
        let is_known = student.is_some() && student == start.saved_student() && !lab.lab.assigns_variants();
        Started {
            student_advice: if is_known { None } else { LiveOptions::student_advice(lab, student, seed) },
            lab: lab.with_variants_of(seed),
            ready,
            resumed: start.resumed(),
            pace: start.pace,
            messages: start.messages,
        }
    }

    pub(super) fn on_real_cluster(lab: &LabFolder, ready: Ready, pace: Pace) -> Started {
        let has_other_variants = !lab.lab.variants.is_empty() && ready.student.is_none();
        let student_advice = has_other_variants.then(|| {
            text!("This lab differs between students. If an instructor will grade your manifests, start it with --student ID.")
        });
        let lab = lab.with_variants_of(ready.seed_text.parse().unwrap_or_default());
        Started { lab, ready, messages: Vec::new(), resumed: None, pace, student_advice }
    }

    /// Returns the messages about the previous lab.
    #[cfg(feature = "book")]
    pub fn into_messages(self) -> Vec<Text> {
        let mut messages = self.messages;
        if self.ready.student.is_some() {
            messages.extend(self.student_advice);
        }
        messages
    }

    /// Puts the files that the lab hands out into the current folder.
    pub fn hand_out_files(&self, screen: &Screen) {
        super::student_files::hand_out(screen, &self.lab);
    }

    /// Prints the introduction and the current task.
    pub fn print(&self, screen: &Screen) {
        let Started { lab, ready, messages, resumed, pace, student_advice } = self;
        let language = screen.language;
        if screen.json {
            return screen.print_json(&Ready { resumed: resumed.clone(), ..ready.clone() });
        }
        let page = Readme::new(
            &lab.lab,
            lab.readme_in(language).map_or("", String::as_str),
            language,
            Folds::Closed,
        );
        screen.print_prose(screen.paint(Style::Bold, &lab.lab.title));
        for message in messages {
            screen.print("");
            screen.print_prose(screen.paint(Style::Cyan, message));
        }
        let introduction = page.text(Part::Introduction);
        // A student who continues has already read the introduction.
        if !introduction.is_empty() && resumed.is_none() {
            screen.print("");
            screen.print_prose(&introduction);
        }
        restore::print_differences(screen, ready);
        self.print_task(screen, &page);
        if let Some(advice) = student_advice {
            screen.print("");
            screen.print_prose(screen.paint(Style::Yellow, advice));
        }
        screen.print("");
        if *pace == Pace::Auto && !lab.lab.guided && ready.exam.is_none() && lab.lab.tasks.len() > 1 {
            screen.print_prose(text!(
                "Each task begins as soon as the one before it is done. With --pace student, you open it yourself."
            ));
        }
        if let Some(id) = &ready.student {
            screen.print_prose(text!("Student ID: {id}"));
        }
    }

    fn print_task(&self, screen: &Screen, page: &Readme) {
        let language = screen.language;
        let tasks = &self.lab.lab.tasks;
        let index = self.ready.task.saturating_sub(1);
        let Some(task) = tasks.get(index) else { return };
        let title = task.title.as_ref().map_or(task.id.as_str(), |title| title.for_language(language));
        let mut instructions = Text::plain(page.text(Part::Task(&task.id)));
        // Only the running lab knows how many tries a student who continues has left.
        if self.resumed.is_none() {
            let with_limits = task.with_limits(instructions, |_| 0);
            instructions =
                Text::plain(quiz::until_open_quiz(screen, with_limits.for_language(language), &[]));
        }
        screen.print("");
        screen.print_lines(task::page(screen, (index + 1, tasks.len()), title, instructions));
    }

    /// Also names the components, for `labkit start`. A shell leaves the room to the task.
    pub(super) fn print_with_components(&self, screen: &Screen) {
        self.print(screen);
        if screen.json {
            return;
        }
        if let Some(cluster) = &self.ready.cluster {
            screen.print_prose(text!(
                "This lab runs on the cluster {cluster}. Its points are practice, and are not saved. It runs until labkit stop, which deletes the objects that the lab has created, and everything in the lab's namespaces."
            ));
        } else {
            let components = self.ready.components.join(", ");
            screen.print_prose(text!("Ready in {boot_ms} ms: {components}", boot_ms = self.ready.boot_ms));
        }
    }

    /// Prints only on the error stream, because the output belongs to a command.
    pub fn print_briefly(&self, screen: &Screen) {
        let name = self.lab.name();
        for message in &self.messages {
            screen.print_error(message);
        }
        if let (Some(advice), Some(_)) = (&self.student_advice, &self.ready.student) {
            screen.print_error(advice);
        }
        for step in &self.ready.trouble {
            screen.warn(LiveLab::different_result(step));
        }
        screen.print_error(text!("Started {name}. To stop it: labkit stop --lab {name}"));
    }
}

pub(super) fn print_how_to_connect(screen: &Screen, place: &LabState, exam: Option<&ExamView>) {
    let command = |line: String| screen.print(screen.paint(Style::Cyan, format!("  {line}")));
    screen.print_prose(text!("Run this command in every terminal that you use:"));
    command(format!("labkit shell {}", place.name));
    screen.print_prose(if place.is_on_real_cluster() {
        text!("You can instead point kubectl at this cluster in your current shell:")
    } else {
        text!("If you have installed kubectl and etcdctl, you can instead set their variables in your current shell:")
    });
    command(format!(". {}", shell_quoted(&place.env().display().to_string())));
    print_commands(screen, place, exam);
}

/// Says that the shell belongs to the lab, and which other labs are running.
pub fn print_connected(screen: &Screen, place: &LabState, exam: Option<&ExamView>) -> Result<(), Failure> {
    let name = &place.name;
    screen.print_prose(text!(
        "This shell is connected to {name}. To connect another terminal, run `labkit shell` in it. To leave, run `exit`."
    ));
    print_commands(screen, place, exam);
    for other in State::open()?.running().into_iter().map(|other| other.name).filter(|other| other != name) {
        let text = text!("{other} is also running. To stop it: labkit stop --lab {other}");
        screen.print_prose(screen.paint(Style::Yellow, text));
    }
    Ok(())
}

fn print_commands(screen: &Screen, place: &LabState, exam: Option<&ExamView>) {
    // An installed kubectl would only report that localhost:8080 has refused the connection.
    if !place.kubeconfig().exists() {
        screen.print_prose(text!("This lab has no API server. Use etcdctl instead of kubectl."));
    }
    if let Some(limit) = exam {
        return exam::print_rules(screen, limit);
    }
    let commands = if !place.mode().has_tasks() {
        "labkit status, labkit fault, labkit clock, labkit timeline, labkit stop"
    } else if place.is_on_real_cluster() {
        "labkit check, labkit watch, labkit hint, labkit next, labkit stop"
    } else if drills::is_drawn(&place.name) {
        "labkit task, labkit check, labkit hint, labkit undo, labkit give-up, labkit stop"
    } else {
        "labkit check, labkit hint, labkit undo, labkit next, labkit help"
    };
    screen.print_prose(text!("Commands: {commands}"));
}
