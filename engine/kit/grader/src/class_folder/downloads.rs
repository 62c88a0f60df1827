//! Lists the students and the work of a class for grading.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

use labkit_gradebook::{ClassTerms, KnownLab};
use labkit_reports::report::{Platform, Source};
use labkit_submissions::roster::{Enrollment, Roster, Student};
use labkit_text::{Text, text};
use serde::Deserialize;

use super::{
    ExamSchedule, Member, Members, Window, describe_problems, follow_roster, read_roster, read_settings,
};
use crate::class_work;
use crate::course_downloads::CourseDownloads;
use crate::download::{Download, Upload};

/// The part of `class.json` that grading needs.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Settings {
    id: Option<String>,
    exams: BTreeMap<String, ExamSchedule>,
    settled: BTreeSet<String>,
}

/// Reads the members of a class, updates them from the roster, and makes them its students. An empty `roster` is
/// first replaced by the class's own. Returns the members who were not merged into others, and warnings about damaged
/// files.
pub fn enrolled(class: &Path, roster: &mut Roster) -> io::Result<(Vec<Member>, Vec<Text>)> {
    let Members { all, damage: mut warnings } = Members::read(class)?;
    if roster.students().is_empty() {
        match read_roster(class) {
            Ok(of_class) => *roster = of_class,
            Err(problems) => warnings.push(text!(
                "the roster cannot be used, so the students stay as they were: {problems}",
                problems = describe_problems(&problems)
            )),
        }
    }
    let (members, member_of_row) = if roster.students().is_empty() {
        (all, Vec::new())
    } else {
        let enrolled = follow_roster(all, roster);
        (enrolled.members, enrolled.of_rows)
    };
    let distinct: Vec<_> = members.iter().filter(|member| member.merged_into.is_none()).cloned().collect();
    replace_students(roster, &distinct, member_of_row.iter().map(|index| &members[*index]));
    Ok((distinct, warnings))
}

/// Makes `members` the students of the roster. `row_members` has the member for each of the roster's present rows, who
/// may have been merged into another.
fn replace_students<'a>(
    roster: &mut Roster,
    members: &[Member],
    row_members: impl Iterator<Item = &'a Member>,
) {
    let index_by_id: BTreeMap<&String, usize> =
        members.iter().enumerate().map(|(index, member)| (&member.student.id, index)).collect();
    let new_index = |row_member: &Member| match &row_member.merged_into {
        Some(key) => members.iter().position(|member| member.key() == key),
        None => index_by_id.get(&row_member.student.id).copied(),
    };
    let student = |member: &Member| Student {
        enrollment: if member.has_left() { Enrollment::ListedEarlier } else { Enrollment::Listed },
        ..member.student.clone()
    };
    let new_indices: Vec<Option<usize>> = row_members.map(new_index).collect();
    roster.replace_students(members.iter().map(student), &new_indices);
    roster.member_keys =
        members.iter().map(|member| (member.student.id.clone(), member.key().to_owned())).collect();
}

impl CourseDownloads {
    /// Lists the work in the folder of a class, and makes its members the students of the roster.
    pub fn of_class(path: &Path, labs: &[KnownLab], roster: &mut Roster) -> io::Result<CourseDownloads> {
        let (settings, damage) = read_settings::<Settings>(path)?;
        let (members, mut warnings) = enrolled(path, roster)?;
        warnings.extend(damage);
        let mut course = CourseDownloads { warnings, ..CourseDownloads::default() };
        let mut terms = ClassTerms {
            keeps_marks: settings.id.is_some(),
            settled: settings.settled,
            ..ClassTerms::default()
        };
        for member in &members {
            let id = &member.student.id;
            for (lab, exam) in &settings.exams {
                let end = exam.due(member);
                if end.is_some() || !exam.sittings.is_empty() {
                    terms.exam_ends.insert((lab.clone(), id.clone()), end);
                }
            }
            // A server has not seen this row of the roster yet.
            if member.token.is_empty() {
                continue;
            }
            let folder = std::path::absolute(member.folder(path))?;
            for lab in class_work::labs(&folder)? {
                if labs.iter().all(|known| known.name != lab) {
                    course.warnings.push(text!("{id} has work for {lab}, which is not in this course"));
                    continue;
                }
                let windows = settings.exams.get(&lab).map(|exam| exam.windows(member)).unwrap_or_default();
                let upload = upload(folder.clone(), &lab, id, &windows)?;
                let downloads = course.by_lab.entry(lab).or_insert_with(|| vec![Download::default()]);
                downloads[0].uploads.extend(upload);
            }
        }
        course.class = Some(terms);
        Ok(course)
    }
}

/// Describes a student's work in one lab. Its time is known only when a version has been chosen.
fn upload(folder: PathBuf, lab: &str, student: &str, windows: &[Window]) -> io::Result<Option<Upload>> {
    let source = Source {
        name: student.to_owned(),
        platform: Some(Platform::Class),
        due: windows.iter().map(|window| window.due()).max().map(|end| end.to_string()),
        ..Source::default()
    };
    let mut files = class_work::files(&folder, lab)?.into_iter();
    let Some(first) = files.next() else { return Ok(None) };
    let beside = files.map(PathBuf::into_os_string).collect();
    let sittings = windows.iter().map(|window| (window.opens, window.due())).collect();
    Ok(Some(Upload { beside, sittings, class_folders: vec![folder], ..Upload::new(source, first) }))
}
