//! What labkit can be unsure of when it grades, and the questions that this leaves to the instructor.
//!
//! Invariant: a question exists only if its readings can give different grades. While one is open, there is no grade.

use std::collections::BTreeMap;

use labkit_sim::seed::fnv1a;
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Everything that can keep a grade from being certain, apart from a failure of the grader.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Doubt {
    /// Several submissions of unknown order.
    TwoSubmissions,
    /// The time of the submission, or its deadline, is missing or cannot be read.
    UnknownTime,
    /// Students have submitted nothing for a lab that has no deadline.
    NoDeadline,
    /// An exam was begun again after its time was up.
    LaterAttempt,
    /// Work for an exam does not come from its handout.
    OutsideExam,
    /// Several students have worked with the same variants, which are not their own.
    SharedVariants,
    /// An answer is right only by a value that the submission says it has observed.
    ReportedValue,
    /// The submission lists more wrong answers than it counts.
    UncountedTries,
    /// The points rest on something that only an earlier edition of the simulation lets pass.
    EarlierEdition,
    /// The submission says that its lab has shown points that the replay does not earn.
    UnconfirmedClaim,
    /// The lab is about the student's own program, and a stand-in has run in its place.
    ProgramNotRun,
    /// A real cluster could not pull an image, because of its name or of the registry.
    ImageNotPulled,
    /// A search among objects or versions has reached its bound.
    SearchLimit,
    /// The encoding of a file or a name was guessed, and a wrong guess could explain lost points.
    GuessedEncoding,
    /// The work differs from the solution of a drafted assignment in a way that no decision covers.
    UndecidedDifferences,
}

/// A doubt about one piece of work.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Question {
    pub doubt: Doubt,
    /// The key of the decision. It changes with the work.
    pub id: String,
    /// What is known about this work. It can be empty.
    pub detail: Text,
    pub readings: Vec<Reading>,
    /// The id of the reading that the instructor has chosen.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub decision: Option<String>,
}

/// A possible answer to a [`Question`].
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Reading {
    /// The word that chooses it on the command line.
    pub id: String,
    pub label: Text,
    /// The points of the checks if only this question is decided. `None` if it changes only the total.
    pub points: Option<f64>,
    /// What it adds to the points of the replay, by `task/check`. Points of no single check have the doubt's name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(skip)]
    pub gains: Gains,
}

pub type Gains = BTreeMap<String, i64>;

/// A student's file or name whose encoding was guessed.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Guess {
    /// Names the file and the encoding.
    pub notice: Text,
    pub stake: Stake,
}

/// What changes if a [`Guess`] is wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Stake {
    /// Nothing that is graded, as with a comment.
    Nothing,
    /// The work that is replayed.
    Work,
    /// Whose work it is, and so its variants.
    Student,
}

impl Doubt {
    pub const ALL: [Doubt; 15] = [
        Doubt::TwoSubmissions,
        Doubt::UnknownTime,
        Doubt::NoDeadline,
        Doubt::LaterAttempt,
        Doubt::OutsideExam,
        Doubt::SharedVariants,
        Doubt::ReportedValue,
        Doubt::UncountedTries,
        Doubt::EarlierEdition,
        Doubt::UnconfirmedClaim,
        Doubt::ProgramNotRun,
        Doubt::ImageNotPulled,
        Doubt::SearchLimit,
        Doubt::GuessedEncoding,
        Doubt::UndecidedDifferences,
    ];

    /// The name on the command line and in JSON.
    pub fn name(self) -> String {
        let name = serde_json::to_value(self).expect("a doubt is a word");
        name.as_str().unwrap_or_default().to_owned()
    }

    /// Whether one decision holds for all work in a lab, including work that arrives later.
    pub fn is_about_lab(self) -> bool {
        matches!(self, Doubt::NoDeadline | Doubt::ProgramNotRun | Doubt::UndecidedDifferences)
    }

    /// Returns the id of a question. `about` identifies the author and the work.
    pub fn question_id(self, lab: &str, about: &[&str]) -> String {
        let about = if self.is_about_lab() { &[] } else { about };
        format!("{:016x}", fnv1a([&[lab, &self.name()], about].concat().join("\0").as_bytes()))
    }

    /// Says what is unknown, and asks.
    pub fn question(self) -> Text {
        match self {
            Doubt::TwoSubmissions => {
                text!("There are several submissions, and their order is unknown. Which one counts?")
            }
            Doubt::UnknownTime => text!(
                "The time of the submission is unknown. Was it late? For an exact time, add the Moodle worksheet, or an override with `submitted`."
            ),
            Doubt::NoDeadline => text!(
                "The lab has no deadline. Does missing work count as zero in the totals? You can also set its `due` in the policy."
            ),
            Doubt::LaterAttempt => {
                text!("The student began the exam again after the time was up. Does this attempt count?")
            }
            Doubt::OutsideExam => text!(
                "The work does not come from the exam's handout, so it may have been done with hints and without a time limit. Does it count?"
            ),
            Doubt::SharedVariants => text!(
                "Several students have worked with the same variants, so they could pass on their answers. Which variants count?"
            ),
            Doubt::ReportedValue => text!(
                "An answer matches a value that the submission reports, but the replay measures another one. Does the reported value count?"
            ),
            Doubt::UncountedTries => {
                text!("The submission lists more wrong answers than it counts as tries. Which number counts?")
            }
            Doubt::EarlierEdition => text!(
                "The submission names an earlier edition of the simulation, which lets pass what a real cluster refuses. Did the student use an earlier labkit?"
            ),
            Doubt::UnconfirmedClaim => text!(
                "The submission says that the student's lab showed more points than the replay earns. Which points count?"
            ),
            Doubt::ProgramNotRun => text!(
                "Nobody has run the student's program, because the simulation uses a stand-in. To run it, grade with --cluster and --build. Do the points with the stand-in count?"
            ),
            Doubt::ImageNotPulled => text!(
                "The cluster could not pull an image. If the registry has failed, grade again without --resume. Is it the student's mistake?"
            ),
            Doubt::SearchLimit => text!(
                "The work has more objects or versions than labkit tries, and one of the others may earn more. Which points count?"
            ),
            Doubt::GuessedEncoding => text!(
                "labkit has guessed an encoding, and a wrong guess could have cost points. If a text or a name is garbled, convert it to UTF-8 and grade again. Otherwise, which points count?"
            ),
            Doubt::UndecidedDifferences => text!(
                "The work differs from the solution, and labkit cannot tell whether your task allows that. To decide by a few examples, open the desk: on the wall, or with --out and --desk. Or do the drafted checks count as they are?"
            ),
        }
    }
}

impl Question {
    /// Creates a question without an id. The grader gives it one when it knows the work and its author.
    pub fn new(doubt: Doubt, detail: Text, readings: Vec<Reading>) -> Question {
        Question { doubt, id: String::new(), detail, readings, decision: None }
    }

    /// Returns `None` if all readings give the same points.
    pub fn if_it_matters(self) -> Option<Question> {
        let differs = self.readings.iter().any(|reading| reading.points != self.readings[0].points);
        differs.then_some(self)
    }

    pub fn decided(&self) -> Option<&Reading> {
        self.readings.iter().find(|reading| Some(&reading.id) == self.decision.as_ref())
    }

    pub fn is_open(&self) -> bool {
        self.decided().is_none()
    }
}

impl Reading {
    /// A reading of work whose replay has earned `points`.
    pub fn new(id: &str, label: Text, points: u32, gains: Gains) -> Reading {
        let points = Some(f64::from(with_gains(points, &gains)));
        Reading { id: id.to_owned(), label, points, gains }
    }

    /// Tells a student that the instructor has chosen this reading.
    pub fn notice(&self) -> Text {
        text!("Your instructor has decided: {reading}.", reading = self.label)
    }

    /// Describes the decision for a class's log of changes.
    pub fn for_log(&self) -> Text {
        text!("decided: {reading}", reading = self.label)
    }
}

pub(super) fn with_gains(points: u32, gains: &Gains) -> u32 {
    u32::try_from(gains.values().fold(i64::from(points), |sum, gain| sum.saturating_add(*gain))).unwrap_or(0)
}
