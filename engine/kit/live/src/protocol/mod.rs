//! The protocol between commands and a running lab. The lab answers a request with any number of `progress` and
//! `warning` replies, then with `done` or `failed`. Both sides are the same build of labkit, so any message
//! can change, apart from the request `stop`.

pub mod replies;
mod reply_type;
pub mod requests;

use async_trait::async_trait;
use labkit_screen::{Exit, Failure};
use labkit_text::{Language, Text};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

pub use requests::Request;

/// A request, with the type of its result. [`requests`] declares them.
pub trait TypedRequest: Into<Request> {
    type Reply: Serialize;

    /// Encodes the result, so that the compiler checks its type where the request is executed.
    fn reply(&self, result: Self::Reply) -> Value {
        json!(result)
    }
}

/// What a request requires of the lab, and what the lab does in addition to executing it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Property {
    /// A lab without tasks rejects it.
    NeedsTasks,
    /// A lab that does not record the student's work rejects it.
    NeedsJournal,
    /// An exam rejects it once the time is up.
    NeedsExamTime,
    /// A cluster with an external etcd rejects it.
    NeedsOwnEtcd,
    /// It is a move in the student's history, so the lab restarts in a new world.
    Moves,
    /// It uses a file or a stream of the host, which a page must not reach.
    NotForPages,
    /// The lab's pending warnings precede the result. Other requests may come from `labkit watch`, which shows none.
    ShowsWarnings,
    /// The lab first warns about actions that a submission cannot contain.
    ReportsOmissions,
    /// The result does not wait until the work is stored, because clients send the request often.
    DefersSaving,
    /// A lab on a real cluster accepts it.
    Portable,
}

/// A connection to a running lab.
#[async_trait]
pub trait Client: Send + Sync {
    /// Sends a request and waits for its result.
    async fn send(&self, request: Request) -> Result<Value, Failure>;
}

impl dyn Client + '_ {
    /// Sends a request and parses its result.
    pub async fn ask<R: TypedRequest<Reply: DeserializeOwned>>(
        &self,
        request: R,
    ) -> Result<R::Reply, Failure> {
        parse_result(self.send(request.into()).await?)
    }
}

/// Parses the result of a request.
pub fn parse_result<T: DeserializeOwned>(result: Value) -> Result<T, Failure> {
    serde_json::from_value(result).map_err(|error| Failure::bug(format!("invalid reply of the lab: {error}")))
}

/// A line that the lab sends back.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Reply {
    Progress {
        done: u64,
        total: u64,
    },
    /// What a slow request is doing.
    Activity(String),
    /// A message for the student that is unrelated to the request, such as a full disk.
    Warning(String),
    Done(Value),
    Failed(ErrorReply),
}

impl Reply {
    /// Returns the last reply to a request.
    pub fn of(result: Result<Value, Failure>, language: Language) -> Reply {
        result.map_or_else(|failure| Reply::Failed(ErrorReply::of(&failure, language)), Reply::Done)
    }
}

/// A [`Failure`] in the language of the person who started the lab.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ErrorReply {
    exit: Exit,
    message: String,
    next: Option<String>,
    /// For a terminal in another language.
    #[schemars(skip)]
    translations: Box<ErrorTexts>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
struct ErrorTexts {
    message: Text,
    next: Option<Text>,
}

impl ErrorReply {
    pub fn of(failure: &Failure, language: Language) -> ErrorReply {
        let localize = |text: &Text| text.for_language(language).to_owned();
        ErrorReply {
            exit: failure.exit,
            message: localize(&failure.message),
            next: failure.next.as_ref().map(localize),
            translations: Box::new(ErrorTexts {
                message: failure.message.clone(),
                next: failure.next.clone(),
            }),
        }
    }
}

impl From<ErrorReply> for Failure {
    fn from(ErrorReply { exit, translations, .. }: ErrorReply) -> Failure {
        Failure { exit, next: translations.next, ..Failure::failed(translations.message) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failure_is_sent_in_the_language_of_the_lab() {
        let reply = Reply::of(
            Err(Failure::usage(serde_json::from_str::<Text>(r#"{"en": "no", "ko": "아니요"}"#).unwrap())
                .next("labkit check")),
            Language::Ko,
        );
        let failed = &json!(reply)["failed"];
        assert_eq!(failed["exit"], "usage");
        assert_eq!(failed["message"], "아니요");
        assert_eq!(failed["next"], "labkit check");
    }
}
