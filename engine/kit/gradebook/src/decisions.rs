//! Stores which reading the instructor has chosen for each question.
//!
//! The decisions about a class are in its folder, so that every gradebook of the class follows them, including the wall's.
//! An output folder has those of its own runs.

use std::collections::BTreeMap;
use std::path::Path;
use std::{fs, io};

use labkit_files::{Access, replace};
use labkit_reports::report::{Doubt, GradedSubmission, Question, Source};
use labkit_submissions::roster::Roster;
use labkit_text::Text;

use crate::result_paths::DECISIONS_IN_RESULTS;
use crate::stored::{lock, read_json};

/// The file in the folder of a class.
pub const DECISIONS: &str = "decisions.json";

/// The ids of the chosen readings, by the ids of their questions.
type Chosen = BTreeMap<String, String>;

/// All decisions that a run follows.
#[derive(Debug, Clone, Default)]
pub struct Decisions {
    chosen: Chosen,
    /// For a run without an output folder, which has listed no questions and stores nothing.
    for_this_run: Vec<Decision>,
}

/// A value of `--decide`.
#[derive(Debug, Clone, PartialEq)]
pub struct Decision {
    /// `None` for all labs.
    pub lab: Option<String>,
    pub doubt: Doubt,
    /// `None` for all students.
    pub student: Option<String>,
    pub reading: String,
}

impl Decision {
    pub const FORM: &str = "LAB/DOUBT[/STUDENT]=READING";

    pub fn parse(value: &str) -> Option<Decision> {
        let (about, reading) = value.rsplit_once('=')?;
        let (lab, rest) = about.split_once('/').map_or((None, about), |(lab, rest)| (Some(lab), rest));
        let (name, student) = rest.split_once('/').map_or((rest, None), |(name, id)| (name, Some(id)));
        Some(Decision {
            lab: lab.map(str::to_owned),
            doubt: Doubt::ALL.into_iter().find(|doubt| doubt.name().eq_ignore_ascii_case(name))?,
            student: student.map(str::to_owned),
            reading: reading.to_lowercase(),
        })
    }

    pub fn is_about(&self, lab: &str, student: &str, question: &Question) -> bool {
        self.lab.as_ref().is_none_or(|name| name == lab)
            && self.doubt == question.doubt
            && self.student.as_ref().is_none_or(|id| id == student)
    }
}

impl Decisions {
    /// A damaged file is an error, because ignoring it would take grades back.
    pub fn read(out: Option<&Path>, class: Option<&Path>) -> io::Result<Decisions> {
        let files = [out.map(|out| out.join(DECISIONS_IN_RESULTS)), class.map(|class| class.join(DECISIONS))];
        let mut chosen = Chosen::new();
        for file in files.iter().flatten() {
            chosen.extend(read_json::<Chosen>(file)?.unwrap_or_default());
        }
        Ok(Decisions { chosen, for_this_run: Vec::new() })
    }

    /// Returns the id of the reading that is chosen for a student's question.
    pub fn about(&self, lab: &str, student: &str, question: &Question) -> Option<String> {
        let given = self.for_this_run.iter().rfind(|decision| decision.is_about(lab, student, question));
        given.map(|decision| &decision.reading).or(self.chosen.get(&question.id)).cloned()
    }

    /// Like [`Decisions::about`], before the work is graded and the readings are known.
    pub fn about_id(&self, lab: &str, student: &str, doubt: Doubt, id: String) -> Option<String> {
        self.about(lab, student, &Question { id, ..Question::new(doubt, Text::default(), Vec::new()) })
    }

    pub fn choose(&mut self, question: &Question, reading: &str) {
        self.chosen.insert(question.id.clone(), reading.to_owned());
    }

    pub fn add_for_this_run(&mut self, decision: Decision) {
        self.for_this_run.push(decision);
    }

    /// Stores all decisions in an output folder.
    pub fn store_in_results(&self, out: &Path) -> io::Result<()> {
        if self.chosen.is_empty() {
            return Ok(());
        }
        fs::create_dir_all(out)?;
        add_to(&out.join(DECISIONS_IN_RESULTS), self.chosen.clone())
    }

    /// Adds pairs of a question's and a reading's id to the decisions of a class.
    pub fn add_to_class(class: &Path, chosen: impl IntoIterator<Item = (String, String)>) -> io::Result<()> {
        let _lock = lock(class, "decisions")?;
        add_to(&class.join(DECISIONS), chosen.into_iter().collect())
    }
}

/// Returns the id of a question about a piece of work. The members of a team share it.
pub fn question_id(lab: &str, doubt: Doubt, graded: &GradedSubmission, roster: &Roster) -> String {
    let team = graded.source.as_ref().and_then(|source| source.group.as_ref());
    // The instructor can correct the ID of a class's member. A separate file is also graded without the class.
    let member_key = if is_of_class(graded) { roster.member_keys.get(&graded.student) } else { None };
    let author = team.or(member_key).unwrap_or(&graded.student);
    doubt.question_id(lab, &[author, &graded.work_digest])
}

/// Whether the work that counts is on a class server, which knows the times of its exams itself.
pub fn is_of_class(graded: &GradedSubmission) -> bool {
    graded.source.as_ref().is_some_and(Source::is_of_class)
        && graded.choice.as_ref().is_none_or(|choice| choice.version.is_some())
}

fn add_to(file: &Path, new: Chosen) -> io::Result<()> {
    let before: Chosen = read_json(file)?.unwrap_or_default();
    let after: Chosen = before.clone().into_iter().chain(new).collect();
    if after == before {
        return Ok(());
    }
    replace(file, serde_json::to_vec_pretty(&after)?, Access::Private)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_decision_is_about_all_students_unless_it_names_one() {
        let student = |value| Decision::parse(value).map(|decision| decision.student);
        assert_eq!(
            [student("exam/later-attempt=zero"), student("later-attempt=zero")],
            [Some(None), Some(None)]
        );
        assert_eq!(student("exam/later-attempt/a/b=c=zero"), Some(Some("a/b=c".to_owned())));
        assert_eq!([student("exam/later=zero"), student("exam/later-attempt")], [None, None]);
    }
}
