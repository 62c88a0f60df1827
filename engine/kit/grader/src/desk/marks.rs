//! Marks by hand at the desk. The gradebook names what can be marked, and its next run applies the marks.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use labkit_gradebook::{
    AnswerSheet, EmptyRows, Grade, Marking, MarksFile, Rubric, RubricItem, StoredGradebook, WrittenMark,
    signed,
};
use labkit_text::{Text, text};

use super::{Desk, Standing};
use crate::class_folder::marks_of_results;

/// The labels of the first items of a submission's rubrics. The later letters are the keys of other actions.
const ITEM_LETTERS: &str = "abcdefghijkl";

/// The marks of one lab.
pub(super) struct HandMarks {
    lab: String,
    file: MarksFile,
    gradebook: Option<StoredGradebook>,
    sheet: AnswerSheet,
    /// By student, with the marks as `sheet` has them.
    grades: BTreeMap<String, Grade>,
}

/// A change of a mark, or of its rubric.
#[derive(Debug, Clone)]
pub enum MarkEdit {
    /// Gives an item, by its name.
    Apply(String),
    TakeBack(String),
    /// Adds an item to the rubric, and gives it.
    Add {
        text: String,
        points: f64,
    },
    Change(RubricItem),
    Delete(String),
    /// Sets the points and the comment that are the mark's own.
    Enter {
        points: Option<f64>,
        comment: String,
    },
    /// Copies the mark of the submission that this one has replaced.
    KeepEarlier,
}

/// Whose marks an edit changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reach {
    Student,
    /// Everybody with the same differences.
    Group,
}

/// A student's mark for a question or for the whole submission, with all items that it can get.
pub struct RubricView<'a> {
    pub title: Text,
    /// The written answer, unless the files are the answer.
    pub answer: Option<&'a str>,
    pub mark: &'a WrittenMark,
    pub items: Vec<ItemView>,
    /// Describes the mark of a replaced submission, which the instructor has to keep or drop.
    pub replaced: Option<Text>,
}

pub struct ItemView {
    /// A letter, or a number once the letters are used up.
    pub label: String,
    pub item: RubricItem,
    pub is_applied: bool,
    /// Whether the whole group has it.
    pub is_applied_to_group: bool,
    /// The number of students who have it.
    pub count: usize,
}

impl HandMarks {
    pub fn read(lab: &str, out: &Path) -> io::Result<HandMarks> {
        let gradebook = StoredGradebook::read(out)?;
        let file = marks_of_results(out);
        let mut sheet = file.read()?;
        complete(&mut sheet, gradebook.as_ref());
        let grades = gradebook.as_ref().map(|gradebook| gradebook.grades_in(lab)).unwrap_or_default();
        let mut marks = HandMarks { lab: lab.to_owned(), file, gradebook, sheet, grades };
        marks.update_grades();
        Ok(marks)
    }

    fn update_grades(&mut self) {
        for grade in self.grades.values_mut() {
            for mark in
                grade.written.iter_mut().chain(&mut grade.adjustment).chain(&mut grade.earlier_written)
            {
                *mark = self.sheet.updated(&self.lab, mark);
            }
        }
    }

    fn mark(&self, student: &str, question: &str) -> Option<&WrittenMark> {
        self.grades.get(student)?.marks().find(|mark| mark.question == question)
    }

    fn has_item(&self, student: &str, question: &str, item: &RubricItem) -> bool {
        self.mark(student, question).is_some_and(|mark| mark.items.contains(item))
    }

    pub fn needs_marks(&self, student: &str) -> bool {
        self.grades.get(student).is_some_and(Grade::needs_marks)
    }

    pub fn has_deduction(&self, student: &str) -> bool {
        let Some(grade) = self.grades.get(student) else { return false };
        let lacks_points =
            |mark: &WrittenMark| mark.earned().is_some_and(|points| points < f64::from(mark.points_max));
        grade.written.iter().any(lacks_points)
            || grade.adjustment.as_ref().is_some_and(|mark| mark.change() < 0.0)
    }

    /// Combines the state of a submission's differences with that of its marks.
    pub fn standing(&self, student: &str, of_differences: Standing) -> Standing {
        if self.needs_marks(student) {
            Standing::Open
        } else if of_differences == Standing::Right && self.has_deduction(student) {
            Standing::Wrong
        } else {
            of_differences
        }
    }

    /// Makes an edit in the latest version of the marks, which the wall may be changing too. Says what has changed.
    fn edit(
        &self,
        sheet: &mut AnswerSheet,
        students: &[&str],
        question: &str,
        edit: MarkEdit,
    ) -> Result<Text, Text> {
        let rubric = Rubric { lab: &self.lab, question };
        let shown =
            self.mark(students[0], question).ok_or_else(|| text!("There is nothing to mark here."))?;
        let items = sheet.items(rubric);
        let find = |name: &str| {
            items
                .iter()
                .find(|item| item.name == name)
                .ok_or_else(|| text!("The rubric no longer has this item."))
        };
        let count = students.len();
        match edit {
            MarkEdit::Apply(name) => {
                let item = &find(&name)?.text;
                self.change_marks(sheet, students, question, |marking| marking.items.extend([name.clone()]));
                Ok(text!("gave “{item}” to {count} submission" | "gave “{item}” to {count} submissions"))
            }
            MarkEdit::TakeBack(name) => {
                let item = &find(&name)?.text;
                self.change_marks(sheet, students, question, |marking| {
                    marking.items.retain(|given| *given != name)
                });
                Ok(text!(
                    "took “{item}” back from {count} submission"
                        | "took “{item}” back from {count} submissions"
                ))
            }
            MarkEdit::Add { text, points } => {
                let item = RubricItem { name: sheet.free_item_name(rubric), text, points };
                item.validate(question, shown.points_max)?;
                sheet.set_item(rubric, &item);
                self.edit(sheet, students, question, MarkEdit::Apply(item.name))
            }
            MarkEdit::Change(item) => {
                find(&item.name)?;
                item.validate(question, shown.points_max)?;
                sheet.set_item(rubric, &item);
                Ok(item.describe_change())
            }
            MarkEdit::Delete(name) => {
                let notice = find(&name)?.describe_deletion();
                sheet.delete_item(rubric, &name);
                Ok(notice)
            }
            MarkEdit::Enter { points, comment } => {
                let entered = Marking { points, comment, ..Marking::default() };
                entered.validate(question, shown.points_max)?;
                self.change_marks(sheet, students, question, |marking| {
                    marking.points = entered.points;
                    marking.comment.clone_from(&entered.comment);
                });
                Ok(text!("saved the points and the comment"))
            }
            MarkEdit::KeepEarlier => {
                let earlier =
                    self.grades[students[0]].replaced_adjustment().filter(|_| shown.is_of_submission());
                sheet.set(
                    &shown.key,
                    earlier.ok_or_else(|| text!("There is no earlier mark to keep."))?.marking(),
                );
                Ok(text!("kept the mark of an earlier submission"))
            }
        }
    }

    fn change_marks(
        &self,
        sheet: &mut AnswerSheet,
        students: &[&str],
        question: &str,
        change: impl Fn(&mut Marking),
    ) {
        for student in students {
            let Some(mark) = self.mark(student, question) else { continue };
            let current = WrittenMark { unknown_items: Vec::new(), ..sheet.updated(&self.lab, mark) };
            let mut marking = current.marking();
            change(&mut marking);
            // Without points or an item, the mark of a replaced submission would be asked about again.
            let has_replaced =
                self.grades[*student].earlier_written.iter().any(WrittenMark::is_of_submission);
            if mark.is_of_submission() && has_replaced && current.is_given() && marking.items.is_empty() {
                marking.points.get_or_insert(0.0);
            }
            sheet.set(&mark.key, marking);
        }
    }
}

/// Adds the marks that only the gradebook has, because they come from its spreadsheet.
fn complete(sheet: &mut AnswerSheet, gradebook: Option<&StoredGradebook>) {
    sheet.take_over(&AnswerSheet::default(), gradebook, EmptyRows::ChangeNothing);
}

impl RubricView<'_> {
    /// Such as `3 / 5` for an answer, and `−1` for the whole submission.
    pub fn score(&self) -> String {
        if !self.mark.is_of_submission() {
            let points = self.mark.earned().map_or_else(|| "–".to_owned(), |points| points.to_string());
            format!("{points} / {}", self.mark.points_max)
        } else if self.mark.has_effect() {
            signed(self.mark.change())
        } else {
            String::new()
        }
    }
}

impl Desk {
    /// Returns the rubrics of a student's questions, followed by that of the whole submission.
    pub fn rubrics(&self, student: &str) -> Vec<RubricView<'_>> {
        let marks = &self.marks;
        let (Some(grade), Some(work)) = (marks.grades.get(student), self.work_of(student)) else {
            return Vec::new();
        };
        let group = self.group(student);
        let numbers = (ITEM_LETTERS.len() + 1..).map(|number| number.to_string());
        let mut labels = ITEM_LETTERS.chars().map(String::from).chain(numbers);
        let mut views = Vec::new();
        for mark in grade.marks() {
            let question = &mark.question;
            let mut items = Vec::new();
            for (item, label) in
                marks.sheet.items(Rubric { lab: &marks.lab, question }).into_iter().zip(&mut labels)
            {
                items.push(ItemView {
                    label,
                    is_applied: mark.items.contains(&item),
                    is_applied_to_group: group.iter().all(|other| marks.has_item(other, question, &item)),
                    count: self
                        .class
                        .iter()
                        .filter(|(other, _)| marks.has_item(other, question, &item))
                        .count(),
                    item,
                });
            }
            let answer = work.written.get(question);
            let replaced = grade.replaced_adjustment().filter(|_| mark.is_of_submission());
            views.push(RubricView {
                title: answer.map_or_else(|| text!("Marks by hand"), |answer| answer.question.clone()),
                answer: answer.filter(|_| !work.is_manifests).map(|answer| answer.text.as_str()),
                mark,
                items,
                replaced: replaced.map(|earlier| {
                    text!(
                        "The work has changed since you marked it. The earlier one had {mark}",
                        mark = earlier.describe()
                    )
                }),
            });
        }
        views
    }

    /// Returns a student, followed by the others who have the same differences, apart from accepted ones. It leaves out
    /// those whose earlier mark is undecided, because an item would replace that mark unseen.
    pub fn group<'a>(&'a self, student: &'a str) -> Vec<&'a str> {
        let own = self.work_of(student).map(|work| self.unaccepted_differences(work));
        let mut group = vec![student];
        for (other, work) in self.class.iter().filter(|(other, _)| other != student) {
            let is_undecided =
                self.marks.grades.get(other).is_none_or(|grade| grade.replaced_adjustment().is_some());
            if !is_undecided && Some(self.unaccepted_differences(work)) == own {
                group.push(other);
            }
        }
        group
    }

    pub(super) fn mark(
        &mut self,
        student: &str,
        question: &str,
        edit: MarkEdit,
        reach: Reach,
    ) -> Result<Text, Text> {
        let students = if reach == Reach::Group { self.group(student) } else { vec![student] };
        let changed = self.marks.file.change(|sheet| {
            complete(sheet, self.marks.gradebook.as_ref());
            self.marks.edit(sheet, &students, question, edit).map(|notice| (notice, sheet.clone()))
        });
        let (notice, sheet) = changed.map_err(|error| Text::of_io_error(&error))??;
        self.marks.sheet = sheet;
        self.marks.update_grades();
        Ok(notice)
    }
}
