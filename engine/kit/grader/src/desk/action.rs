//! What the instructor can do at the desk, in a page and in a terminal alike, and which submission comes next.

use labkit_course::FACTS_FILE;
use labkit_text::{Text, text};

use super::{Desk, MarkEdit, Reach, Refusal};

/// Something that changes the lab or the marks.
#[derive(Debug, Clone)]
pub enum Action {
    Right,
    /// With the ids of the differences that are mistakes.
    Wrong(Vec<String>),
    /// Takes back the decision with this example.
    Withdraw(String),
    Mark {
        question: String,
        edit: MarkEdit,
        reach: Reach,
    },
}

/// How the instructor has left the desk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Leaving {
    Finished,
    /// The checks count as they are, whatever is undecided.
    Accepted,
}

/// The result of an action.
#[derive(Debug)]
pub struct Done {
    /// What has changed.
    pub notices: Vec<Text>,
    /// Whether the student's submission needs nothing more, so that the next one is shown.
    pub moves_on: bool,
}

impl Desk {
    pub fn act(&mut self, student: &str, action: Action) -> Result<Done, Refusal> {
        let mut notices = match action {
            Action::Mark { question, edit, reach } => {
                let notice = self.mark(student, &question, edit, reach).map_err(Refusal::Other)?;
                return Ok(Done { notices: vec![notice], moves_on: false });
            }
            _ if !self.has_facts() => {
                let problem =
                    text!("This lab has no {FACTS_FILE}, so you can only mark its submissions by hand.");
                return Err(Refusal::Other(problem));
            }
            Action::Right => self.decide_right(student)?,
            Action::Wrong(mistakes) => self.decide_wrong(student, &mistakes)?,
            Action::Withdraw(example) => self.withdraw(&example).map_err(Refusal::Other)?,
        };
        if let Err(error) = self.store_new_examples() {
            notices.push(text!("The example cannot be kept: {error}", error = Text::of_io_error(&error)));
        }
        Ok(Done { notices, moves_on: !self.marks.needs_marks(student) })
    }

    /// The student to show first. A lab without facts has nothing to decide, so its desk begins with any submission.
    pub fn first(&self) -> Option<&str> {
        let of_class = self.class.first().filter(|_| !self.has_facts()).map(|(student, _)| student.as_str());
        self.unsettled().first().copied().or(of_class)
    }

    /// The next student whose grade is pending, or else the next one in the class.
    pub fn next(&self, student: &str) -> Option<&str> {
        let mut students = self.unsettled();
        if students.iter().all(|other| *other == student) {
            students = self.class.iter().map(|(other, _)| other.as_str()).collect();
        }
        let after = students.iter().skip_while(|other| **other != student).nth(1);
        after.or(students.first()).copied().filter(|next| *next != student)
    }

    /// The students who need a decision, followed by those who only need marks.
    fn unsettled(&self) -> Vec<&str> {
        let mut students = self.pending();
        for (student, _) in &self.class {
            if self.marks.needs_marks(student) && !students.contains(&student.as_str()) {
                students.push(student);
            }
        }
        students
    }
}
