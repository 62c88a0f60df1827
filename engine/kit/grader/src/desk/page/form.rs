//! Carries out what a form of the page asks for. Each form has all that is needed, so a host keeps no state for a page.

use labkit_gradebook::{RubricItem, parse_points};
use labkit_text::{Text, text};

use super::Request;
use crate::desk::{Action, Desk, Done, Leaving, MarkEdit, Reach, Refusal};

/// The fields of a form. A name can occur several times.
pub struct Form(pub Vec<(String, String)>);

impl Form {
    pub fn get(&self, name: &str) -> Option<&str> {
        self.all(name).next()
    }

    fn all<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a str> {
        self.0.iter().filter(move |(other, _)| other == name).map(|(_, value)| value.as_str())
    }

    /// Returns the trimmed text of a field, with plain line breaks.
    fn text(&self, name: &str) -> String {
        self.get(name).unwrap_or_default().trim().replace("\r\n", "\n")
    }

    fn mistakes(&self) -> Vec<String> {
        self.all("mistake").map(str::to_owned).collect()
    }

    /// Returns `None` for a form that only asks for a submission.
    fn action(&self) -> Result<Option<Action>, Text> {
        if let Some(example) = self.get("withdraw") {
            return Ok(Some(Action::Withdraw(example.to_owned())));
        }
        Ok(match (self.get("verdict"), self.get("mark")) {
            (Some("right"), _) => Some(Action::Right),
            (Some("wrong"), _) => Some(Action::Wrong(self.mistakes())),
            (_, Some(verb)) => {
                let for_group = verb.strip_suffix("-group");
                let reach = if for_group.is_some() { Reach::Group } else { Reach::Student };
                let edit = self.edit(for_group.unwrap_or(verb))?;
                edit.map(|edit| Action::Mark { question: self.text("question"), edit, reach })
            }
            _ => None,
        })
    }

    fn edit(&self, verb: &str) -> Result<Option<MarkEdit>, Text> {
        let name = self.text("item");
        let entered = self.text("points");
        let points =
            || parse_points(&entered).ok_or_else(|| text!("Enter the points as a number, such as -1."));
        Ok(Some(match verb {
            "apply" => MarkEdit::Apply(name),
            "take-back" => MarkEdit::TakeBack(name),
            "add" => MarkEdit::Add { text: self.text("text"), points: points()? },
            "change" => MarkEdit::Change(RubricItem { name, text: self.text("text"), points: points()? }),
            "delete" => MarkEdit::Delete(name),
            "enter" => {
                let points = if entered.is_empty() { None } else { Some(points()?) };
                MarkEdit::Enter { points, comment: self.text("comment") }
            }
            "keep" => MarkEdit::KeepEarlier,
            "drop" => MarkEdit::Enter { points: Some(0.0), comment: String::new() },
            _ => return Ok(None),
        }))
    }
}

impl Desk {
    /// Does what a form asks for, and returns the request for the page that follows.
    pub fn submit(&mut self, form: &Form) -> Request {
        if let Some(how) = form.get("close") {
            let leaving = if how == "accept" { Leaving::Accepted } else { Leaving::Finished };
            return Request { leaving: Some(leaving), ..Request::default() };
        }
        let student = form.get("student");
        // The instructor stays with a submission until it is decided.
        let same = Request {
            student: student.map(str::to_owned),
            marked: form.get("has-marked").map(|_| form.mistakes()),
            ..Request::default()
        };
        let action = match form.action() {
            Ok(Some(action)) => action,
            Ok(None) => {
                return Request { student: form.get("show").map(str::to_owned), ..Request::default() };
            }
            Err(problem) => return Request { refusal: Some(Refusal::Other(problem)), ..same },
        };
        let is_withdrawal = matches!(action, Action::Withdraw(_));
        match self.act(student.unwrap_or_default(), action) {
            Ok(Done { notices, moves_on }) => {
                let next = if moves_on && !is_withdrawal { Request::default() } else { same };
                Request { notices, has_changed: true, ..next }
            }
            Err(refusal) => Request { refusal: Some(refusal), ..same },
        }
    }
}
