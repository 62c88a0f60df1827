//! How the work in a lab relates to that on the class server, and how this is described.

use labkit_text::{Text, text};

#[derive(Debug, PartialEq)]
pub enum Standing {
    /// There is no work, or it is practice in a lab that the class has as an exam, or the reverse.
    Nothing,
    Saved,
    Waiting,
    /// The server has newer work, and this computer has none that the server lacks.
    Behind,
    Late,
    Refused(String),
}

impl Standing {
    /// Returns the name in JSON output.
    pub fn name(&self) -> &'static str {
        match self {
            Standing::Nothing => "none",
            Standing::Saved => "saved",
            Standing::Waiting => "waiting",
            Standing::Behind => "behind",
            Standing::Late => "late",
            Standing::Refused(_) => "refused",
        }
    }

    fn describe(&self, lab: &str) -> Text {
        match self {
            Standing::Nothing => text!("not sent to the class server"),
            Standing::Saved => text!("saved on the class server"),
            Standing::Waiting => text!("waiting to be sent to the class server"),
            Standing::Behind => text!(
                "the class server has newer work from another computer. To continue with it, run labkit join --keep-server {lab}"
            ),
            Standing::Late => text!(
                "your latest work arrived after the exam had closed; the last work that arrived in time counts"
            ),
            Standing::Refused(reason) => text!("the class server has refused the work: {reason}"),
        }
    }

    /// Returns a line about the lab if the student has to act.
    pub fn warning(&self, lab: &str) -> Option<Text> {
        let is_fine = matches!(self, Standing::Nothing | Standing::Saved | Standing::Waiting);
        // A drill belongs to the class only if the course lists it.
        let is_drill = matches!(self, Standing::Refused(_)) && labkit_course::drills::is_drawn(lab);
        (!is_fine && !is_drill).then(|| self.line(lab))
    }

    pub fn line(&self, lab: &str) -> Text {
        Text::joined(&[Text::plain(lab), self.describe(lab)], ": ")
    }
}
