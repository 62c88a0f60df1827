//! The directives of a page, such as `{{task ID}}`, and who sees each.

use labkit_text::text;

use super::mentions::is_number;
use super::{Kind, LabText};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Directive<'a> {
    Objectives,
    Task(&'a str),
    Hints(&'a str),
    Results,
    Timeline,
    /// `{{picture}}` or `{{diagram}}`. It shows the page's own lab, unless it names another.
    Figure {
        name: &'a str,
        lab: Option<&'a str>,
        options: &'a str,
    },
    /// Applies to the next code block or `<details>` element.
    Fold,
    /// Applies to a question, its options, and a quotation with the outcome.
    Quiz,
    /// Applies to the blocks up to the end of the next quotation, which are speaker notes.
    Notes,
    /// Applies to its whole section, including the heading.
    Solution,
    /// Applies to the rest of its section, up to the next task. That text explains the answers.
    Afterwards,
    /// Applies to the rest of its section, which a student looks up on request.
    Runbook,
    /// Applies to the next paragraph.
    Text(LabText<'a>),
    /// Applies to the next paragraph, which asks for the answer with this id. Each host adds how to answer.
    Question(&'a str),
    /// Applies to the next paragraph, which is meant for the students of one host.
    Only(Host),
    Begin,
    Commands,
    Course,
    Drills,
    Exam,
    Labs,
    /// Lets a reader run the commands of a page that belongs to no lab.
    Playground,
    Kubectl(&'a str),
    Schema(&'a str),
}

/// Where a student works on a lab.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Host {
    /// The workbench in the lab's page.
    Page,
    /// A terminal of the student's computer.
    Terminal,
}

/// Returns the command that answers a question, with dots in place of the answer.
pub fn answer_command(question: &str) -> String {
    format!("labkit answer {question} ...")
}

/// The place where a page is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reader {
    /// The book shows all that its pages contain. For students, those are the pages of their copy of the course.
    Book,
    /// The students' copy of a page.
    Student { solutions: bool },
    /// The students' copy of an exam's page.
    Exam,
    /// `labkit task`, with or without `--commands`.
    Terminal { commands: bool },
}

/// How much a reader sees of a directive and the blocks that it applies to. Where directives nest, the least wins.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Shown {
    Nothing,
    /// The directive without its blocks.
    Directive,
    /// The question and the options of a quiz, without the right answer.
    Question,
    All,
}

impl<'a> Directive<'a> {
    /// The names that a lab's README can use.
    pub const IN_LABS: [&'static str; 20] = [
        "hints",
        "task",
        "diagram",
        "picture",
        "afterwards",
        "fold",
        "notes",
        "objectives",
        "quiz",
        "results",
        "runbook",
        "solution",
        "timeline",
        "objective",
        "title",
        "hint",
        "advice",
        "explanation",
        "question",
        "only",
    ];
    /// The names that only the other pages of a book can use.
    pub const IN_CHAPTERS: [&'static str; 9] =
        ["begin", "commands", "course", "drills", "exam", "kubectl", "labs", "playground", "schema"];

    pub(super) fn shown_to(self, reader: Reader) -> Shown {
        use Reader::{Book, Exam, Student, Terminal};
        match (self, reader) {
            (Self::Text(_), _) => Shown::Nothing,
            (Self::Notes, Book) => Shown::All,
            (Self::Notes, _) => Shown::Nothing,
            (Self::Solution | Self::Results, Book | Student { solutions: true }) => Shown::All,
            (Self::Solution | Self::Results, _) => Shown::Nothing,
            (Self::Quiz, Book | Student { .. }) => Shown::All,
            (Self::Quiz, Exam | Terminal { .. }) => Shown::Question,
            (Self::Fold, Terminal { commands: false }) => Shown::Directive,
            (Self::Fold | Self::Hints(_) | Self::Figure { .. } | Self::Timeline, Exam) => Shown::Nothing,
            (Self::Fold | Self::Hints(_) | Self::Figure { .. } | Self::Timeline, _) => Shown::All,
            (Self::Afterwards, Exam) => Shown::Nothing,
            (Self::Afterwards, _) => Shown::All,
            (Self::Objectives | Self::Task(_) | Self::Runbook | Self::Question(_), _) => Shown::All,
            // An exam is read in both hosts, so the host leaves the paragraph out.
            (Self::Only(_), _) => Shown::All,
            (
                Self::Begin
                | Self::Commands
                | Self::Course
                | Self::Drills
                | Self::Exam
                | Self::Labs
                | Self::Playground
                | Self::Kubectl(_)
                | Self::Schema(_),
                _,
            ) => Shown::All,
        }
    }

    /// Reads `{{name argument}}`. Returns `None` for text that only resembles a directive, such as `{{if eq .a .b}}`.
    pub(super) fn parse(name: &'a str, argument: &'a str) -> Option<Kind<'a>> {
        let invalid = |message| Some(Kind::Invalid(message));
        match LabText::parse(name, argument) {
            Some(Ok(text)) => return Some(Kind::Directive(Self::Text(text))),
            Some(Err(message)) => return invalid(message),
            None => {}
        }
        let (first, rest) = argument.split_once(char::is_whitespace).unwrap_or((argument, ""));
        let directive = match (name, argument) {
            ("task" | "hints", "") => {
                return invalid(text!("`{name}` requires a task id: {{{{{name} ID}}}}"));
            }
            ("lab" | "session", number) if is_number(number) => return None,
            ("lab" | "session", _) => {
                return invalid(text!(
                    "`{name}` requires a number: {example}",
                    example = "{{lab 2.4}}, {{session 2}}"
                ));
            }
            ("question", id) if !id.is_empty() && rest.is_empty() => Self::Question(id),
            ("question", _) => {
                return invalid(text!("write this directive as {forms}", forms = "{{question ID}}"));
            }
            ("only", "page") => Self::Only(Host::Page),
            ("only", "terminal") => Self::Only(Host::Terminal),
            ("only", _) => {
                let forms = "{{only page}}, {{only terminal}}";
                return invalid(text!("write this directive as {forms}"));
            }
            ("task", id) => Self::Task(id),
            ("hints", id) => Self::Hints(id),
            ("kubectl", table) => Self::Kubectl(table),
            ("schema", file) => Self::Schema(file),
            ("picture" | "diagram", options) if first.is_empty() || first.contains('=') => {
                Self::Figure { name, lab: None, options }
            }
            ("picture" | "diagram", _) => Self::Figure { name, lab: Some(first), options: rest },
            ("afterwards", "") => Self::Afterwards,
            ("begin", "") => Self::Begin,
            ("commands", "") => Self::Commands,
            ("course", "") => Self::Course,
            ("drills", "") => Self::Drills,
            ("exam", "") => Self::Exam,
            ("fold", "") => Self::Fold,
            ("labs", "") => Self::Labs,
            ("notes", "") => Self::Notes,
            ("objectives", "") => Self::Objectives,
            ("playground", "") => Self::Playground,
            ("quiz", "") => Self::Quiz,
            ("results", "") => Self::Results,
            ("runbook", "") => Self::Runbook,
            ("solution", "") => Self::Solution,
            ("timeline", "") => Self::Timeline,
            _ if Self::IN_LABS.contains(&name) || Self::IN_CHAPTERS.contains(&name) => {
                return invalid(text!("`{name}` takes no argument"));
            }
            _ => return (rest.is_empty() || first.contains('=')).then_some(Kind::Unknown(name)),
        };
        Some(Kind::Directive(directive))
    }
}
