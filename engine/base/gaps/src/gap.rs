//! The kinds of gaps, and the one place that words them.

use std::fmt::Display;

use labkit_text::{Language, Text, text};

use crate::collector::{Gaps, Mention};

/// The most characters of a gap's text. Names come from users, and can have any length.
const LENGTH_MAX: usize = 400;

/// Something that a real system does, and labkit does not.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Gap {
    /// A program that is neither simulated nor known to be absent.
    Program {
        name: String,
    },
    /// A tool of labkit's shell that the real image lacks.
    ExtraProgram {
        name: String,
        image: String,
    },
    Option {
        program: String,
        option: String,
    },
    Operand {
        program: String,
        operand: String,
    },
    /// A part of a program, as a user types it: `declare -A`.
    Feature {
        what: String,
    },
    /// A program was used in another way than these.
    Only {
        program: String,
        supported: String,
    },
    /// A missing file in a tree that is not complete.
    Path {
        path: String,
    },
    /// The listing of such a tree.
    Directory {
        path: String,
    },
    /// A change of a system file that no component reads.
    Unread {
        path: String,
    },
    /// A setting that is accepted and ignored.
    NoEffect {
        setting: Text,
    },
    /// An invented success.
    StandIn(StandIn),
    /// An image or a tag that labkit has pulled without knowing it.
    Pull {
        image: String,
    },
    /// An address on the internet for which labkit answers, as a sentence.
    Offline(Text),
    /// Any other difference, as a sentence.
    Difference(Text),
    /// Stands for the gaps beyond the limit of a collector.
    More,
}

/// What stands in for a program that labkit does not have.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StandIn {
    /// The main program of a job or an init container.
    Task { program: String },
    /// Any other main program.
    Server { program: String, has_ports: bool },
    /// A tool in a container's command.
    Tool { program: String },
    /// A program in a probe or a hook.
    Probe { program: String },
    /// The response of a [`StandIn::Server`].
    Answer { host: String, port: u16 },
}

impl Gap {
    pub fn feature(what: impl Display) -> Gap {
        Gap::Feature { what: what.to_string() }
    }

    pub fn only(program: impl Display, supported: impl Display) -> Gap {
        Gap::Only { program: program.to_string(), supported: supported.to_string() }
    }

    /// Takes the name of a setting, such as a flag.
    pub fn no_effect(setting: impl Display) -> Gap {
        Gap::NoEffect { setting: Text::plain(setting.to_string()) }
    }

    pub fn ignored_field(name: &str, path: &str) -> Gap {
        Gap::NoEffect { setting: text!("the field {name} of {path}") }
    }

    /// Adds the gap to the result of the current work. A terminal shows it after the command's own output.
    pub fn report(self) {
        if let Some(gaps) = Gaps::current() {
            gaps.add(&self, Mention::Missing);
        }
    }

    /// Like [`Gap::report`], for a program that prints the gap itself, as its error or in its log. Returns that line. It is
    /// in English, because output must not depend on the language.
    pub fn message(self) -> String {
        if let Some(gaps) = Gaps::current() {
            gaps.add(&self, Mention::InOutput);
        }
        self.line(Language::En)
    }

    /// Returns the text with the mark that tells it from the output of a real program.
    pub fn line(&self, language: Language) -> String {
        format!("labkit: {}", self.text().for_language(language))
    }

    /// Whether the only difference is that labkit has not asked a server on the internet.
    pub fn is_offline(&self) -> bool {
        matches!(self, Gap::Pull { .. } | Gap::Offline(_))
    }

    /// Whether something has worked that may fail on a real system. The other gaps come with an error.
    pub fn hides_failure(&self) -> bool {
        match self {
            Gap::ExtraProgram { .. }
            | Gap::Unread { .. }
            | Gap::NoEffect { .. }
            | Gap::StandIn(_)
            | Gap::Pull { .. }
            | Gap::Offline(_)
            | Gap::Difference(_) => true,
            Gap::Program { .. }
            | Gap::Option { .. }
            | Gap::Operand { .. }
            | Gap::Feature { .. }
            | Gap::Only { .. }
            | Gap::Path { .. }
            | Gap::Directory { .. }
            | Gap::More => false,
        }
    }

    pub fn text(&self) -> Text {
        let text = match self {
            Gap::Program { name } if name == "labkit" => {
                text!("the command labkit runs only in your own terminal. To return there, run exit")
            }
            Gap::Program { name } => text!("no program {name} is simulated here. A real system may have it"),
            Gap::ExtraProgram { name, image } => {
                text!("{name} works here, but the real image {image} does not include it")
            }
            Gap::Option { program, option } => {
                text!("the simulated {program} has no option {option}. The real one may have it")
            }
            Gap::Operand { program, operand } => {
                text!("the simulated {program} does not take the operand {operand}. The real one may take it")
            }
            Gap::Feature { what } => text!("{what} is not simulated"),
            Gap::Only { program, supported } => text!("the simulated {program} supports only {supported}"),
            Gap::Path { path } => text!("{path} is not simulated. A real system may have it"),
            Gap::Directory { path } => {
                text!("{path} has only the files that are simulated. A real one has more")
            }
            Gap::Unread { path } => {
                text!("no part of the simulated system reads {path}, so the change has no effect on it")
            }
            Gap::NoEffect { setting } => text!("{setting} has no effect in this simulation"),
            Gap::StandIn(stand_in) => stand_in.text(),
            Gap::Pull { image } => {
                text!("no registry was asked whether the image {image} exists or needs a pull secret")
            }
            Gap::Offline(text) | Gap::Difference(text) => text.clone(),
            Gap::More => text!("further differences from a real system are not listed"),
        };
        text.map(printable)
    }
}

impl StandIn {
    fn text(&self) -> Text {
        match self {
            StandIn::Task { program } => text!(
                "{program} is not simulated and does no work. A stand-in exits with code 0, because this is a job or an init container"
            ),
            StandIn::Server { program, has_ports: true } => text!(
                "{program} is not simulated and does no work. A stand-in keeps running, and answers HTTP requests on the ports that the container names"
            ),
            StandIn::Server { program, has_ports: false } => text!(
                "{program} is not simulated and does no work. A stand-in keeps running, and answers HTTP requests on any port unless the pod has another server"
            ),
            StandIn::Tool { program } => text!("{program} is not simulated and has no effect"),
            StandIn::Probe { program } => {
                text!("{program} is not simulated. In probes and hooks, it always succeeds")
            }
            StandIn::Answer { host, port } => {
                text!("a stand-in has answered on port {port} of {host}. It accepts every request")
            }
        }
    }
}

fn printable(text: &str) -> String {
    let mut line: String = text.chars().take(LENGTH_MAX).collect();
    if line.len() < text.len() {
        line.push_str("...");
    }
    line.replace(char::is_control, "\u{fffd}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_cannot_control_or_flood_the_terminal() {
        let line = Gap::Program { name: "\u{1b}[2J\n".repeat(1000) }.line(Language::En);
        assert!(!line.contains(char::is_control), "{line}");
        assert_eq!(line.chars().count(), "labkit: ...".len() + LENGTH_MAX);
    }
}
