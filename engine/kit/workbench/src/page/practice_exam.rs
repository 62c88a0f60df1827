//! Draws and scores a practice exam for a page, which stores the results. No lab is running then.

use std::collections::BTreeMap;

use jiff::Timestamp;
use labkit_course::drills::Drills;
use labkit_live::{BestScore, BestScores};
use labkit_practice::record::Record;
use labkit_practice::{ExamScore, PracticeExam, Question};
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_screen::Failure;
use labkit_sim::Seed;
use labkit_text::{Language, Text};
use serde::{Deserialize, Serialize};

use super::messages::{Start, malformed, stopped};
use super::question::GradeQuestion;

/// A page offers no choice of the level.
const LEVEL: usize = 1;

/// The kinds of first messages that belong to a practice exam.
#[derive(Debug)]
pub enum ExamMessage {
    /// For [`answer_practice_exam`].
    DrawOrScore,
    /// For [`grade_question`](super::grade_question).
    Question,
    /// Starts a question, or a copy of the work on it.
    Start(Box<Start>),
}

impl ExamMessage {
    pub fn of(message: &str) -> Option<ExamMessage> {
        if serde_json::from_str::<ExamRequest>(message).is_ok() {
            return Some(ExamMessage::DrawOrScore);
        }
        if serde_json::from_str::<GradeQuestion>(message).is_ok() {
            return Some(ExamMessage::Question);
        }
        let start = Start::parse(message).ok()?;
        (start.practice.is_some() || start.is_copy).then(|| ExamMessage::Start(Box::new(start)))
    }
}

/// A page sends this instead of `start`.
#[derive(Debug, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(tag = "type", rename_all = "camelCase", rename_all_fields = "camelCase")]
pub(super) enum ExamRequest {
    DrawExam {
        language: Language,
        seen: BTreeMap<String, Seen>,
        /// The reader's record, which also has the results from other computers.
        #[serde(default)]
        record: String,
    },
    ScoreExam {
        pass_percent: u32,
        questions: Vec<ScoredQuestion>,
    },
}

/// The result of a drill or a question that the reader has tried.
#[derive(Debug, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct Seen {
    is_full: bool,
    #[serde(default)]
    gave_up: bool,
    /// Milliseconds since 1970.
    at: i64,
}

#[derive(Debug, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct ScoredQuestion {
    domain: usize,
    result: Option<Points>,
}

#[derive(Debug, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct Points {
    points: u32,
    points_max: u32,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(tag = "type", rename_all = "camelCase")]
pub(super) enum ExamReply {
    DrawExam { attempt: ExamAttempt, questions: Vec<DrawnQuestion> },
    ScoreExam { score: ExamScore },
}

/// A question as a page stores it.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct DrawnQuestion {
    lab: String,
    /// An index of the exam's domains.
    domain: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    drill: Option<DrawnDrill>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct DrawnDrill {
    id: String,
    application: String,
    topic: String,
    /// The titles of its causes.
    title: String,
}

/// Returns the reply to a message of the type `drawExam` or `scoreExam`. Only a draw calls `load`. The exam starts `now`.
pub fn answer_practice_exam(
    message: &str,
    load: impl FnOnce() -> Result<Drills, Failure>,
    now: Timestamp,
    random: u64,
) -> String {
    let reply = match serde_json::from_str(message) {
        Ok(ExamRequest::DrawExam { language, seen, record }) => {
            let drawn =
                load().and_then(|drills| draw(&drills, &scores(&record, seen), language, now, Seed(random)));
            match drawn {
                Ok(reply) => reply,
                Err(failure) => return stopped(&failure, language),
            }
        }
        Ok(ExamRequest::ScoreExam { pass_percent, questions }) => score(questions, pass_percent),
        Err(error) => return stopped(&malformed(&error.to_string()), Language::En),
    };
    serde_json::to_string(&reply).expect("a reply is plain data")
}

/// Returns the latest score of each question, from the record's `lines` and from the results that the page has not
/// added to it yet.
fn scores(lines: &str, seen: BTreeMap<String, Seen>) -> BestScores {
    let score = |seen: Seen| BestScore {
        gave_up: seen.gave_up,
        at: Timestamp::from_millisecond(seen.at).ok(),
        ..BestScore::new(seen.is_full.into(), 1)
    };
    let mut record = Record::default();
    record.merge(lines.as_bytes());
    record.add_scores(&seen.into_iter().map(|(lab, seen)| (lab, score(seen))).collect());
    record.latest_scores()
}

fn draw(
    drills: &Drills,
    scores: &BestScores,
    language: Language,
    now: Timestamp,
    seed: Seed,
) -> Result<ExamReply, Failure> {
    let exam = PracticeExam::draw(drills, scores, LEVEL, now, seed)?;
    let drawn = |question: Question| {
        let drill = drills.find(&question.lab).zip(question.topic).map(|(drill, topic)| DrawnDrill {
            id: drill.id(),
            application: drill.application().to_owned(),
            topic,
            title: Text::joined(&question.causes, "; ").in_language(language),
        });
        DrawnQuestion { lab: question.lab, domain: question.domain, drill }
    };
    Ok(ExamReply::DrawExam {
        attempt: exam.attempt,
        questions: exam.questions.into_iter().map(drawn).collect(),
    })
}

fn score(questions: Vec<ScoredQuestion>, pass_percent: u32) -> ExamReply {
    let questions: Vec<_> = questions
        .into_iter()
        .map(|ScoredQuestion { domain, result }| {
            let score = result.map(|result| BestScore::new(result.points, result.points_max));
            Question { domain, score, ..Question::default() }
        })
        .collect();
    ExamReply::ScoreExam { score: ExamScore::of(&questions, pass_percent) }
}

#[cfg(test)]
mod tests {
    use labkit_course::drills::{Catalogue, MAIN};
    use serde_json::{Value, json};

    use super::*;

    fn drills() -> Drills {
        let cause = json!({
            "apiVersion": "labkit.dev/v1", "kind": "Cause", "title": {"en": "Shut", "ko": "닫힘"}, "topic": "door",
            "level": 1, "explanation": "Nobody gets in.", "find": [], "break": [], "repair": [],
        });
        let exam = json!({
            "apiVersion": "labkit.dev/v1", "kind": "DrillExam", "drills": 2, "minutes": 30, "passPercent": 66,
            "domains": [{"title": "A", "weight": 1, "topics": ["door"], "questions": ["q-solved", "q-missed"]}],
        });
        let catalogue = Catalogue {
            application: MAIN.to_owned(),
            title: "House".into(),
            lab: Value::Null,
            readme: BTreeMap::new(),
            causes: [("shut".to_owned(), serde_json::from_value(cause).unwrap())].into(),
        };
        Drills { catalogues: vec![catalogue], exam: Some(serde_json::from_value(exam).unwrap()) }
    }

    fn ask(message: &Value) -> Value {
        let reply = answer_practice_exam(&message.to_string(), || Ok(drills()), Timestamp::UNIX_EPOCH, 1);
        serde_json::from_str(&reply).unwrap()
    }

    #[test]
    fn a_draw_uses_the_seen_questions_as_release_0_2_0_stored_them() {
        let seen = json!({
            "q-solved": {"isFull": true, "at": 1_798_971_000_000_i64},
            "q-missed": {"isFull": false, "at": 1_798_972_000_000_i64},
        });
        let reply = ask(&json!({"type": "drawExam", "language": "ko", "seen": seen}));
        assert_eq!(reply["attempt"], json!({"attempt": 1, "started": "1970-01-01T00:00:00Z", "minutes": 30}));
        let questions = reply["questions"].as_array().unwrap();
        assert!(questions.contains(&json!({"lab": "q-missed", "domain": 0})), "{reply}");
        let drill = questions.iter().find_map(|question| question.get("drill")).unwrap();
        assert_eq!([&drill["application"], &drill["topic"], &drill["title"]], ["main", "door", "닫힘"]);
    }

    #[test]
    fn a_question_without_a_result_scores_nothing() {
        let result = json!({"points": 1, "pointsMax": 2, "misses": []});
        let questions = json!([{"lab": "q-a", "domain": 1, "result": result}, {"lab": "q-b", "domain": 1}]);
        let reply = ask(&json!({"type": "scoreExam", "passPercent": 66, "questions": questions}));
        let domains = json!([{"domain": 1, "percent": 25}]);
        assert_eq!(
            reply["score"],
            json!({"percent": 25, "passPercent": 66, "passed": false, "domains": domains})
        );
    }
}
