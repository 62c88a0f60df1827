//! Answers a page's request for the review, the topics and the next drill. No lab is running then.

use std::collections::BTreeMap;

use jiff::Timestamp;
use labkit_course::drills::Drills;
use labkit_course::syllabus::Syllabus;
use labkit_live::{BestScore, BestScores};
use labkit_practice::record::{Event, Record};
use labkit_practice::today::{Calendar, ReviewView, Today, TopicView};
use labkit_practice::{DrillFilter, History, choose_drill};
use labkit_screen::Failure;
use labkit_sim::Seed;
use labkit_text::{Language, text};
use labkit_work::Work;
use serde::{Deserialize, Serialize};

use super::messages::{malformed, stopped};

/// A page sends this instead of `start`. A host with its own storage uses only the record among the student's data.
#[derive(Debug, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct TodayRequest {
    #[serde(rename = "type")]
    _kind: TodayKind,
    pub language: Language,
    /// Milliseconds since 1970.
    now: i64,
    utc_offset_minutes: i16,
    /// The text of `assets/syllabus.json`.
    #[serde(default)]
    syllabus: String,
    /// The lines that the page has stored.
    #[serde(default)]
    pub record: String,
    /// Lines, journals or exports, each of one lab.
    #[serde(default)]
    works: Vec<String>,
    /// The best score in each lab.
    #[serde(default)]
    scores: BTreeMap<String, StoredScore>,
    /// The latest result of each question in a practice exam.
    #[serde(default)]
    exam_results: BTreeMap<String, ExamResult>,
    /// Also choose such a drill.
    drill: Option<WantedDrill>,
}

#[derive(Debug, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
enum TodayKind {
    Today,
}

/// The numbers are those of JavaScript. A damaged one arrives as `null`.
#[derive(Debug, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct StoredScore {
    points: Option<f64>,
    points_max: Option<f64>,
    /// Milliseconds since 1970, or 0.
    changed: Option<f64>,
    #[serde(default)]
    gave_up: bool,
}

#[derive(Debug, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct ExamResult {
    #[serde(default)]
    is_full: bool,
    /// Milliseconds since 1970.
    at: Option<f64>,
}

#[derive(Debug, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct WantedDrill {
    application: Option<String>,
    topic: Option<String>,
    level: usize,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct TodayReply {
    #[serde(rename = "type")]
    kind: TodayKind,
    /// The lines that the page adds to its record.
    added: String,
    /// The number of lines and works that could not be read.
    pub damaged: usize,
    /// The name of the lab to continue or to begin.
    pub next_lab: Option<String>,
    review: ReviewView,
    topics: Vec<TopicView>,
    drills: Vec<DrillStrength>,
    /// The ID of the drill that was chosen, such as `ledger-42`.
    drawn: Option<String>,
    /// Only a host with its own storage sends this.
    pub on_disk: Option<ProgressOnDisk>,
}

/// The causes of a topic of the drills, by their latest result.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct DrillStrength {
    topic: String,
    repaired: usize,
    failed: usize,
    unseen: usize,
}

#[derive(Debug, Default, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ProgressOnDisk {
    pub scores: BTreeMap<String, ScoreOnDisk>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct ScoreOnDisk {
    pub points: u32,
    pub points_max: u32,
}

/// Returns the reply to a message of the type `today`, from the data in it. Without `drills`, the course has none.
pub fn answer_today(message: &str, drills: Option<&Drills>, random: u64) -> String {
    let request: TodayRequest = match serde_json::from_str(message) {
        Ok(request) => request,
        Err(error) => return stopped(&malformed(&error.to_string()), Language::En),
    };
    match request.answer_alone(drills, Seed(random)) {
        Ok(reply) => reply.to_json(),
        Err(failure) => stopped(&failure, request.language),
    }
}

impl TodayRequest {
    /// Returns `None` for a message of another type.
    pub fn parse(message: &str) -> Option<TodayRequest> {
        serde_json::from_str(message).ok()
    }

    fn answer_alone(&self, drills: Option<&Drills>, seed: Seed) -> Result<TodayReply, Failure> {
        let syllabus: Syllabus =
            serde_json::from_str(&self.syllabus).map_err(|error| malformed(&error.to_string()))?;
        let mut stored = Record::default();
        let mut damaged = stored.merge(self.record.as_bytes());
        let mut record = stored.clone();
        for work in &self.works {
            if Work::parse(work.as_bytes()).and_then(|parsed| record.add_work(&parsed.work)).is_err() {
                damaged += 1;
            }
        }
        self.add_exam_results(&mut record);
        let scores: BestScores =
            self.scores.iter().filter_map(|(lab, score)| Some((lab.clone(), score.parse()?))).collect();
        record.add_scores(&scores);
        let reply = self.answer(&record, &syllabus, drills, seed)?;
        Ok(TodayReply { added: record.missing_from(&stored), damaged, ..reply })
    }

    /// The page keeps its practice exam itself, also if `labkit book serve` runs the questions.
    pub fn add_exam_results(&self, record: &mut Record) {
        for (lab, result) in &self.exam_results {
            record.add(Event::of_exam(lab, result.is_full, date_of(result.at).unwrap_or_default()));
        }
    }

    /// The record has only the first date of each result, but the page dates a score whenever its lab is open.
    fn lab_opened_last(&self, syllabus: &Syllabus) -> Option<&str> {
        let labs = self.scores.iter().filter(|(lab, _)| syllabus.lab(lab).is_some());
        let (lab, _) = labs.max_by_key(|(_, score)| date_of(score.changed))?;
        Some(lab)
    }

    /// Answers from a record that is complete.
    pub fn answer(
        &self,
        record: &Record,
        syllabus: &Syllabus,
        drills: Option<&Drills>,
        seed: Seed,
    ) -> Result<TodayReply, Failure> {
        let now = Timestamp::from_millisecond(self.now).map_err(|error| malformed(&error.to_string()))?;
        let calendar = Calendar { now, utc_offset_seconds: 60 * i32::from(self.utc_offset_minutes) };
        let today = Today::of(record, syllabus, drills, calendar);
        let history = drills.map(|drills| History::of(drills, &record.latest_scores()));
        let mut drawn = None;
        if let Some(WantedDrill { application, topic, level }) = &self.drill {
            let Some((drills, history)) = drills.zip(history.as_ref()) else {
                return Err(Failure::usage(text!("this course has no drills")));
            };
            let filter =
                DrillFilter { application: application.as_deref(), topic: topic.as_deref(), level: *level };
            drawn = Some(choose_drill(drills, history, filter, seed)?.id());
        }
        let strengths = history.iter().flat_map(History::strengths).map(|strength| DrillStrength {
            topic: strength.topic.to_owned(),
            repaired: strength.repaired,
            failed: strength.failed,
            unseen: strength.unseen,
        });
        Ok(TodayReply {
            kind: TodayKind::Today,
            added: String::new(),
            damaged: 0,
            next_lab: today.next_lab(self.lab_opened_last(syllabus)).map(|lab| lab.name.clone()),
            review: today.review.view(self.language),
            topics: today.topics.iter().map(|topic| topic.view(self.language)).collect(),
            drills: strengths.collect(),
            drawn,
            on_disk: None,
        })
    }
}

impl TodayReply {
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("a reply is plain data")
    }
}

impl StoredScore {
    fn parse(&self) -> Option<BestScore> {
        Some(BestScore {
            points: self.points? as u32,
            points_max: self.points_max? as u32,
            gave_up: self.gave_up,
            at: date_of(self.changed),
        })
    }
}

fn date_of(milliseconds: Option<f64>) -> Option<Timestamp> {
    Timestamp::from_millisecond(milliseconds? as i64).ok()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    const DAY_MS: i64 = 24 * 60 * 60 * 1000;
    /// 2027-01-03T10:10:00Z
    const MISSED_MS: i64 = 1_798_971_000_000;

    fn ask(record: &str, now: i64) -> Value {
        let lesson = json!({"name": "web", "folder": "web", "number": "1.1", "title": "Web", "tasks": ["a"], "quizzes": []});
        let syllabus = json!({
            "sessions": [{"id": "one", "title": "One", "lessons": [lesson]}],
            "questions": {"q-missed": {"title": "Missed", "minutes": 5}},
        });
        let snapshot =
            json!({"lab": "web", "atMs": 1, "steps": [], "done": {}, "effort": {"hints": {"a": 1}}});
        let journal = json!({"kept": {"at": "2027-01-03T09:00:00Z"}, "snapshot": snapshot});
        let request = json!({
            "type": "today", "language": "en", "now": now, "utcOffsetMinutes": 0, "syllabus": syllabus.to_string(),
            "record": record, "works": [journal.to_string(), "not work"],
            "scores": {"web": {"points": 1, "pointsMax": 1, "changed": null, "gaveUp": false}},
            "examResults": {"q-missed": {"isFull": false, "at": MISSED_MS}},
        });
        serde_json::from_str(&answer_today(&request.to_string(), None, 1)).unwrap()
    }

    #[test]
    fn the_next_lab_is_the_one_opened_last_unless_it_is_done() {
        let lessons = ["a", "b", "c"].map(
            |name| json!({"name": name, "folder": name, "number": "1.1", "title": name, "tasks": [], "quizzes": []}),
        );
        let syllabus =
            json!({"sessions": [{"id": "one", "title": "One", "lessons": lessons}], "questions": {}});
        let score = |points: u32, changed: i64| json!({"points": points, "pointsMax": 2, "changed": changed});
        let mut record = String::new();
        for (scores, expected) in [
            (json!({}), json!("a")),
            (json!({"a": score(1, 1), "c": score(1, 2)}), json!("c")),
            (json!({"a": score(1, 3), "c": score(1, 2)}), json!("a")),
            (json!({"a": score(2, 4), "c": score(1, 2)}), json!("b")),
            (json!({"a": score(2, 4), "b": score(2, 5), "c": score(2, 6)}), Value::Null),
        ] {
            let request = json!({
                "type": "today", "language": "en", "now": MISSED_MS, "utcOffsetMinutes": 0,
                "syllabus": syllabus.to_string(), "record": record, "scores": scores,
            });
            let reply: Value = serde_json::from_str(&answer_today(&request.to_string(), None, 1)).unwrap();
            assert_eq!(reply["nextLab"], expected, "{scores}");
            record += reply["added"].as_str().unwrap();
        }
    }

    #[test]
    fn the_work_and_the_results_of_release_0_2_0_are_added_to_the_record_once() {
        let first = ask("", MISSED_MS);
        assert_eq!(first["review"]["state"], "ahead", "{first}");
        assert_eq!(first["damaged"], 1);
        let second = ask(first["added"].as_str().unwrap(), MISSED_MS + DAY_MS);
        assert_eq!(second["added"], "");
        let items = &second["review"]["items"];
        assert_eq!(items[0]["section"]["href"], "labs/web/index.html#task-a");
        assert_eq!(items[0]["event"], json!({"kind": "reading", "lab": "web"}));
        assert_eq!(items[1]["lab"], "review-1-q-missed");
    }
}
