//! Answers a page's questions about work that no lab is running: for backups, links and the page "My work". It needs
//! neither the lab's files nor a cluster, and keeps nothing.

use jiff::Timestamp;
use labkit_text::{Language, text};
use labkit_work::{Changes, Parsed, Version, Work, WorkError};
use serde::{Deserialize, Serialize, de};

use super::messages::{malformed, stopped};

/// A page sends this instead of `start`.
#[derive(Debug, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(tag = "type", rename_all = "camelCase")]
pub(super) enum WorkQuestions {
    Work { language: Language, questions: Vec<WorkQuestion> },
}

#[derive(Debug, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct WorkQuestion {
    /// Lines, journals or exports of one lab. The action applies to their union.
    copies: Vec<String>,
    action: WorkAction,
}

#[derive(Debug, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(tag = "verb", rename_all = "camelCase")]
enum WorkAction {
    Summarize,
    /// Returns the changes that add the copies to the stored lines.
    Merge {
        stored: String,
    },
    /// Returns the version that counts, with the history. `student` is the ID for work that has none.
    Export {
        student: Option<String>,
    },
    /// Returns the latest version without the history, for a link.
    Share,
}

/// One answer for each question.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(tag = "type", rename_all = "camelCase")]
pub(super) enum WorkAnswers {
    Work { answers: Vec<WorkAnswer> },
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub(super) enum WorkAnswer {
    Done {
        summary: WorkSummary,
        /// The result of `merge`.
        #[cfg_attr(test, schemars(with = "std::collections::BTreeMap<String, Option<String>>"))]
        changes: Changes,
        /// The result of `export` and `share`.
        text: String,
        /// The number of lines in the copies that could not be read.
        lost: usize,
    },
    Refused {
        message: String,
        /// The release that wrote a copy, if that is the reason.
        newer_release: Option<String>,
    },
}

/// The facts about work that a page shows without the engine.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct WorkSummary {
    lab: String,
    student: Option<String>,
    #[cfg_attr(test, schemars(with = "String"))]
    saved_at: Timestamp,
    /// The most points in any attempt. An exam shows none.
    best_points: Option<u32>,
}

impl WorkSummary {
    /// Returns `None` if the work has no entries.
    pub fn of(work: &Work) -> Option<WorkSummary> {
        let latest = work.latest()?.entry;
        let is_exam = work.entry(latest)?.is_exam;
        Some(WorkSummary {
            lab: work.lab().to_owned(),
            student: work.student().map(str::to_owned),
            saved_at: work.last_moment(latest)?.date,
            best_points: if is_exam { None } else { Some(work.points_reached()) },
        })
    }
}

/// Whether the first message of a page is for [`answer`].
pub fn is_question(message: &str) -> bool {
    serde_json::from_str::<WorkQuestions>(message).is_ok()
}

/// Returns the reply to a message of the type `work`.
pub fn answer(message: &str) -> String {
    let WorkQuestions::Work { language, questions } = match serde_json::from_str(message) {
        Ok(questions) => questions,
        Err(error) => return stopped(&malformed(&error.to_string()), Language::En),
    };
    let answers = questions
        .iter()
        .map(|question| answer_one(question).unwrap_or_else(|error| refusal(&error, language)))
        .collect();
    serde_json::to_string(&WorkAnswers::Work { answers }).expect("answers are plain data")
}

fn answer_one(question: &WorkQuestion) -> Result<WorkAnswer, WorkError> {
    let (mut work, lost) = union(&question.copies)?;
    let mut changes = Changes::default();
    let mut text = String::new();
    match &question.action {
        WorkAction::Summarize => {}
        WorkAction::Merge { stored } => {
            let mut merged = Work::new(work.lab());
            // The lab reports damage to the stored lines when it starts.
            merged.merge_lines(stored.as_bytes())?;
            changes = merged.merge(&work)?;
            work = merged;
        }
        WorkAction::Export { student } => {
            let version = work.best().map_or_else(|| latest(&work), |best| best.version);
            text = work.export(version, student.as_deref())?;
        }
        WorkAction::Share => text = work.shareable_journal(latest(&work))?.to_json(),
    }
    let summary = WorkSummary::of(&work).expect("parsed work has an entry");
    Ok(WorkAnswer::Done { summary, changes, text, lost })
}

/// Merges copies of the same work. Also returns the number of lines that could not be read.
fn union(copies: &[String]) -> Result<(Work, usize), WorkError> {
    let Some((first, others)) = copies.split_first() else {
        return Err(WorkError::Malformed(de::Error::missing_field("copies")));
    };
    let Parsed { mut work, mut lost, .. } = Work::parse(first.as_bytes())?;
    for copy in others {
        let parsed = Work::parse(copy.as_bytes())?;
        work.merge(&parsed.work)?;
        lost += parsed.lost;
    }
    Ok((work, lost))
}

fn latest(work: &Work) -> Version {
    work.latest().expect("parsed work has an entry")
}

fn refusal(error: &WorkError, language: Language) -> WorkAnswer {
    let message = error.message(text!("the saved work")).for_language(language).to_owned();
    let newer_release = match error {
        WorkError::Newer(newer) => newer.version().map(ToString::to_string),
        _ => None,
    };
    WorkAnswer::Refused { message, newer_release }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// A journal of release 0.1.0 with one step.
    fn journal(day: u8, step: &str, points: u32) -> String {
        let header = json!({"at": format!("2026-03-{day:02}T10:00:00Z"), "secret": 424_242_424_242_u64});
        let done = json!({"first": [{"points": points}]});
        let snapshot = json!({"lab": "web", "chance": u64::MAX, "atMs": 1000, "steps": [step], "done": done});
        let files = json!({".kube/config": {"mode": 384, "base64": "a2V5"}});
        json!({"kept": header, "snapshot": snapshot, "files": files}).to_string()
    }

    fn ask(copies: &[&str], action: &Value) -> Value {
        let questions = json!([{"copies": copies, "action": action}]);
        let message = json!({"type": "work", "language": "en", "questions": questions}).to_string();
        assert!(is_question(&message));
        serde_json::from_str::<Value>(&answer(&message)).unwrap()["answers"][0].take()
    }

    fn new_lines(stored: &str, copy: &str) -> String {
        let answer = ask(&[copy], &json!({"verb": "merge", "stored": stored}));
        Changes::deserialize(&answer["done"]["changes"]).unwrap().to_text()
    }

    #[test]
    fn an_export_has_the_best_work_and_a_link_the_latest_and_neither_has_credentials() {
        let mut stored = new_lines("", &journal(1, "solved", 10));
        stored += &new_lines(&stored, &journal(2, "practice", 0));
        for (verb, step, has_history) in [("export", "solved", true), ("share", "practice", false)] {
            let answer = ask(&[&stored], &json!({"verb": verb}));
            assert_eq!(answer["done"]["summary"]["bestPoints"], 10);
            let text = answer["done"]["text"].as_str().unwrap();
            assert!(!text.contains("424242424242") && !text.contains(".kube"), "{text}");
            let file: Value = serde_json::from_str(text).unwrap();
            assert_eq!(file["snapshot"]["steps"], json!([step]));
            assert_eq!(file["snapshot"]["chance"], u64::MAX);
            assert_eq!(file["history"].is_string(), has_history);
        }
    }

    #[test]
    fn merging_a_copy_again_changes_nothing() {
        let copy = journal(1, "solved", 10);
        let stored = new_lines("", &copy);
        let export = ask(&[&stored], &json!({"verb": "export", "student": "kim"}));
        assert_eq!(new_lines(&stored, &copy), "");
        assert_eq!(new_lines(&stored, &stored), "");
        assert_eq!(new_lines(&stored, export["done"]["text"].as_str().unwrap()), "");
    }

    #[test]
    fn damage_another_lab_and_a_newer_release_are_reported() {
        let summarize = json!({"verb": "summarize"});
        let copy = journal(1, "solved", 10);
        let cut = new_lines("", &copy) + "{\"entry\":";
        assert_eq!(ask(&[&cut], &summarize)["done"]["lost"], 1);
        let mixed = ask(&[&copy, &copy.replace("web", "db")], &summarize);
        assert_eq!(mixed["refused"]["message"], "the saved work belongs to the lab db, not to web");
        let newer = ask(&[r#"{"madeWith": {"labkit": "99.0.0"}}"#], &summarize);
        assert_eq!(newer["refused"]["newerRelease"], "99.0.0");
        assert!(ask(&[], &summarize)["refused"].is_object());
    }
}
