//! The requests of the instructor and the assistants. [`calls`] lists those that send and get JSON, with who may make them.
//!
//! - `wall`: the live view. `lecture`: announcements, hands and the QR code. `exams`: sittings and extra time.
//! - `people`: the students and the roster. `assistants`: their links.
//! - `grades`: the gradebook and its files. `reviews` and `answers`: what needs a person. `deadlines`: the policy.
//! - `findings`: the students with the same finding. `preview`: the grades that a request would change.
//! - `desk`: decisions about a drafted lab, and marks by hand. `names`: finds the members that a gradebook or a policy refers to.

mod answers;
mod assistants;
mod deadlines;
mod desk;
mod exams;
mod findings;
mod grades;
mod lecture;
mod names;
mod people;
mod preview;
mod reviews;
mod wall;

use labkit_grader::class_folder::Member;
use labkit_text::{Language, Text};
use schemars::JsonSchema;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::folder::{Author, Change};
use crate::refusal::Refusal;
use crate::room::Room;

/// The instructor or an assistant, during a request.
pub(crate) struct Staff<'a> {
    pub room: &'a Room,
    pub author: Author,
    pub language: Language,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Access {
    InstructorOnly,
    AlsoAssistants,
}

type Handler = dyn Fn(&Staff<'_>, &[u8]) -> Result<Vec<u8>, Refusal>;

/// A route `POST staff/PATH` that takes and returns JSON.
pub(crate) struct Call {
    pub path: &'static str,
    pub access: Access,
    pub run: Box<Handler>,
    #[cfg(test)]
    pub request_schema: fn(&mut schemars::SchemaGenerator) -> schemars::Schema,
    #[cfg(test)]
    pub reply_schema: fn(&mut schemars::SchemaGenerator) -> schemars::Schema,
}

pub(crate) fn calls() -> Vec<Call> {
    use Access::{AlsoAssistants, InstructorOnly};
    vec![
        call("announce", AlsoAssistants, lecture::announce),
        call("hand", AlsoAssistants, lecture::lower_hand),
        call("questions", AlsoAssistants, answers::questions),
        call("answers", AlsoAssistants, answers::of_question),
        call("mark", AlsoAssistants, answers::mark),
        call("item", AlsoAssistants, answers::change_item),
        call("moved", InstructorOnly, lecture::dismiss_move),
        call("exam", InstructorOnly, exams::schedule),
        call("sitting", InstructorOnly, exams::set_sitting),
        call("extra", InstructorOnly, exams::give_extra_time),
        call("people", InstructorOnly, people::list),
        call("student", InstructorOnly, people::correct),
        call("drop", InstructorOnly, people::set_dropped),
        call("merge", InstructorOnly, people::merge),
        call("link", InstructorOnly, people::link),
        call("revoke", InstructorOnly, people::revoke),
        call("assistant", InstructorOnly, assistants::link),
        call("withdraw", InstructorOnly, assistants::withdraw),
        call("grades", InstructorOnly, grades::table),
        call("feedback", InstructorOnly, grades::feedback),
        call("findings", InstructorOnly, findings::of_lab),
        call("desk", InstructorOnly, desk::submit),
        call("release", InstructorOnly, grades::release),
        call("changes", InstructorOnly, grades::changes),
        call("reviews", InstructorOnly, reviews::list),
        call("settle", InstructorOnly, reviews::settle),
        call("decide", InstructorOnly, reviews::decide),
        call("preview", InstructorOnly, preview::changed_grades),
        call("accept", InstructorOnly, reviews::accept),
        call("policy", InstructorOnly, deadlines::view),
        call("penalty", InstructorOnly, deadlines::set_penalty),
        call("deadline", InstructorOnly, deadlines::set_deadline),
        call("override", InstructorOnly, deadlines::set_override),
    ]
}

fn call<Request, Reply>(
    path: &'static str,
    access: Access,
    handler: fn(&Staff<'_>, Request) -> Result<Reply, Refusal>,
) -> Call
where
    Request: DeserializeOwned + JsonSchema + 'static,
    Reply: Serialize + JsonSchema + 'static,
{
    Call {
        path,
        access,
        run: Box::new(move |staff, body| {
            let request = crate::body::parse(body)?;
            let reply = handler(staff, request)?;
            Ok(serde_json::to_vec(&reply)?)
        }),
        #[cfg(test)]
        request_schema: schemars::SchemaGenerator::subschema_for::<Request>,
        #[cfg(test)]
        reply_schema: schemars::SchemaGenerator::subschema_for::<Reply>,
    }
}

impl Staff<'_> {
    pub fn is_instructor(&self) -> bool {
        self.author == Author::Instructor
    }

    pub fn require(&self, access: Access) -> Result<(), Refusal> {
        if self.is_instructor() || access == Access::AlsoAssistants {
            Ok(())
        } else {
            Err(Refusal::not_allowed())
        }
    }

    /// Finds a member by key. One who was merged into another does not exist for the staff.
    pub fn member(&self, key: &str) -> Result<Member, Refusal> {
        self.room
            .folder
            .member(key)?
            .filter(|member| member.merged_into.is_none())
            .ok_or_else(Refusal::not_found)
    }

    fn change(&self, what: Text) -> Change {
        Change::new(&self.author, what)
    }
}
