//! Draws what happens in a term. Each event changes the model and the files alike.

use std::collections::BTreeMap;
use std::fs;

use labkit_sim::seed::{Rng, Seed, index_below};
use serde_json::Value;

use super::files;
use super::model::{Arrival, DAY, FUTURE, Lab, MARKS, Override, Student, Term, Work};
use crate::home::Home;
use crate::recorded_work;

const STUDENTS_MAX: usize = 5;
const TEAMS: [&str; 3] = ["", "red", "blue"];

#[derive(Debug, Clone, Copy, PartialEq)]
enum Platform {
    Server,
    Folders,
    Canvas,
    Brightspace,
}

pub struct Story {
    pub home: Home,
    pub term: Term,
    /// What has happened, for the message of a failure.
    pub log: Vec<String>,
    /// The values of `--decide` for the next run.
    pub decisions: Vec<String>,
    rng: Rng,
    now: i64,
    serial: usize,
    /// By lab.
    platforms: Vec<Platform>,
    /// By lab and student.
    histories: BTreeMap<(usize, usize), recorded_work::Student>,
    extra_minutes_now: [i64; STUDENTS_MAX],
}

impl Story {
    /// Begins a term in which each lab has a submission.
    pub fn new(seed: u64) -> Story {
        let term = Term { is_class: seed.is_multiple_of(2), exam_closes: 120, ..Term::default() };
        let mut story = Story {
            home: Home::new(),
            term,
            log: Vec::new(),
            decisions: Vec::new(),
            rng: Seed(seed).stream("term"),
            now: 0,
            serial: 0,
            platforms: Vec::new(),
            histories: BTreeMap::new(),
            extra_minutes_now: [0; STUDENTS_MAX],
        };
        story.term.percent_per_day = story.pick(&[0.0, 10.0, 10.0, 50.0]);
        for team in ["red", story.pick(&TEAMS), story.pick(&TEAMS)] {
            story.enroll(team);
        }
        let mut names = vec!["keys", "essay", if story.term.is_class { "quiz" } else { "note" }];
        names.remove(story.below(names.len()));
        for name in names {
            story.add_lab(name);
            story.submit(story.term.labs.len() - 1);
        }
        story
    }

    pub fn out(&self) -> &'static str {
        if self.term.is_class { "fall/gradebook" } else { "out" }
    }

    pub fn below(&mut self, count: usize) -> usize {
        index_below(&mut self.rng, count)
    }

    fn pick<T: Copy>(&mut self, all: &[T]) -> T {
        all[self.below(all.len())]
    }

    fn past_time(&mut self) -> i64 {
        self.pick(&[60, 130, DAY, 2 * DAY + 30])
    }

    fn enroll(&mut self, team: &'static str) {
        let id = (1001 + self.term.students.len()).to_string();
        let extra_minutes = self.pick(&[0, 0, 90]);
        self.extra_minutes_now[self.term.students.len()] = extra_minutes;
        self.term.students.push(Student { id, team, extra_minutes, make_up: None });
    }

    fn add_lab(&mut self, name: &'static str) {
        let of_downloads = self.pick(&[Platform::Folders, Platform::Canvas, Platform::Brightspace]);
        self.platforms.push(if self.term.is_class { Platform::Server } else { of_downloads });
        let mut lab = Lab { name, points: [9, 1], weight: self.pick(&[1.0, 2.0]), ..Lab::default() };
        if !lab.is_exam() {
            let past = Some(self.past_time());
            lab.due = self.pick(&[None, Some(FUTURE), past, past]);
            lab.has_teams = self.pick(&[false, true]);
        }
        self.term.labs.push(lab);
    }

    /// Writes everything that the instructor keeps.
    pub fn write_files(&self) {
        files::write_course(&self.home, &self.term);
        files::write_roster(&self.home, &self.term);
        files::write_policy(&self.home, &self.term);
        if self.term.is_class {
            files::write_class(&self.home, &self.term, &self.extra_minutes_now);
        }
    }

    pub fn draw_event(&mut self) {
        let lab = self.below(self.term.labs.len());
        let student = self.below(self.term.students.len());
        let event = match self.below(16) {
            0 => self.change_team(student),
            1 if self.term.students.len() < STUDENTS_MAX => {
                self.enroll("");
                "a student joins".to_owned()
            }
            2 | 3 => self.move_deadline(lab),
            4 => {
                self.term.percent_per_day = self.pick(&[0.0, 10.0, 50.0]);
                format!("a day costs {}%", self.term.percent_per_day)
            }
            5 | 6 => self.add_override(lab, student),
            7 => {
                self.term.labs[lab].points = self.pick(&[[9, 1], [4, 6]]);
                format!("lab {lab} is corrected")
            }
            8 if self.term.is_class => self.change_sitting(student),
            9 => self.change_team(student),
            _ => return self.submit(lab),
        };
        self.log.push(event);
    }

    /// One student stays in a team, because a policy with teams needs one. A student who has just joined has none yet.
    fn change_team(&mut self, student: usize) -> String {
        if student > 0 && student < self.term.labs[0].teams.len() {
            self.term.students[student].team = self.pick(&TEAMS);
        }
        format!("student {student} is in the team {:?}", self.term.students[student].team)
    }

    /// A deadline that moves from the future to the past stands for the passing of time.
    fn move_deadline(&mut self, lab: usize) -> String {
        if self.term.labs[lab].is_exam() {
            self.term.exam_closes += self.pick(&[70, DAY]);
            return format!("the exam closes at {}", self.term.exam_closes);
        }
        self.term.labs[lab].due = Some(self.past_time());
        format!("lab {lab} is due at {:?}", self.term.labs[lab].due)
    }

    fn change_sitting(&mut self, student: usize) -> String {
        if self.pick(&[false, true]) {
            self.extra_minutes_now[student] = self.pick(&[0, 600]);
            return format!("student {student} gets other extra minutes for future exams");
        }
        self.now += 1;
        self.term.students[student].make_up = Some((self.now, self.now + 120));
        format!("student {student} gets a make-up at {}", self.now)
    }

    fn add_override(&mut self, index: usize, student: usize) -> String {
        let time = self.past_time();
        let lab = &self.term.labs[index];
        let mut kinds = vec![Override::Points(7), Override::Excused];
        if lab.due.is_some() || lab.is_exam() {
            kinds.extend([Override::Due(time); 3]);
        }
        if lab.due.is_some() && !lab.has_teams && !self.term.is_class {
            kinds.extend([Override::Submitted(time); 2]);
        }
        let given = self.pick(&kinds);
        self.term.labs[index].overrides.insert(student, given);
        format!("student {student} gets {given:?} in lab {index}")
    }

    fn submit(&mut self, lab: usize) {
        let student = self.below(self.term.students.len());
        let passes = [self.pick(&[true, true, false]), self.pick(&[true, false])];
        // The manual leaves open whose answer counts if equal work of two partners has different ones.
        let other = if self.term.is_class { MARKS[0].0 } else { MARKS[1].0 };
        let answer = self.pick(&[None, Some(MARKS[0].0), Some(other)]);
        self.add_work(lab, student, passes, answer.filter(|_| self.term.labs[lab].has_question()));
    }

    pub fn add_work(
        &mut self,
        index: usize,
        student: usize,
        passes: [bool; 2],
        answer: Option<&'static str>,
    ) {
        self.now += self.pick(&[5, 5, 50, 70, 20 * 60]);
        self.serial += 1;
        let folder = self.pick(&[0, 0, 0, 1]);
        let lab = &self.term.labs[index];
        let sitting_end = self.term.sitting(student).1;
        let arrival = match self.platforms[index] {
            Platform::Server if lab.is_exam() => Arrival::InExam(self.now, sitting_end),
            Platform::Server | Platform::Brightspace => Arrival::At(self.now),
            Platform::Canvas => Arrival::Canvas { is_late: lab.due.is_some_and(|due| due < self.now) },
            Platform::Folders => Arrival::InFolder(folder),
        };
        let work = Work { serial: self.serial, student, passes, answer, arrival };
        if self.term.is_class {
            let history = self.histories.entry((index, student));
            let history = history.or_insert_with(|| recorded_work::Student::new(lab.name));
            history.exam_end = files::time(sitting_end);
            files::record(history, &work, self.now);
            history.send(&self.home, &self.term.students[student].id);
            self.log.push(format!("lab {index}: {work:?}"));
        } else {
            let form = self.pick(files::forms_of(lab));
            let letter = self.pick(&['a', 'z']);
            files::write_upload(&self.home, &self.term, &self.term.labs[index], &work, form, letter);
            self.log.push(format!("lab {index}: {work:?} as {form:?}"));
        }
        let all = &mut self.term.labs[index].work;
        if self.platforms[index] == Platform::Folders {
            all.retain(|earlier| (earlier.student, earlier.arrival) != (student, arrival));
        }
        all.push(work);
    }

    /// Draws what the instructor does with the results of a run.
    pub fn react(&mut self, gradebook: &Value) {
        match self.below(8) {
            0 => return self.delete_results(),
            1 if !self.term.is_class => self.delete_download(),
            _ => {}
        }
        if self.below(3) > 0 {
            self.mark();
        }
        for lab in 0..self.term.labs.len() {
            for student in 0..self.term.students.len() {
                let questions = gradebook["students"][student]["grades"][lab]["questions"].as_array();
                for question in
                    questions.into_iter().flatten().filter(|question| question["decision"].is_null())
                {
                    self.decide(lab, student, question["doubt"].as_str().unwrap());
                }
            }
        }
    }

    /// A class keeps its marks, decisions and teams in its own folder.
    fn delete_results(&mut self) {
        if self.term.labs.iter().any(|lab| !lab.deleted.is_empty()) {
            return;
        }
        fs::remove_dir_all(self.home.path().join(self.out())).unwrap();
        self.log.push("the results are deleted".to_owned());
        if !self.term.is_class {
            self.term.marked.clear();
            for lab in &mut self.term.labs {
                lab.has_closed_teams = false;
                lab.is_missing_zero = None;
                lab.was_late.clear();
            }
        }
    }

    fn delete_download(&mut self) {
        let index = self.below(self.term.labs.len());
        let lab = &mut self.term.labs[index];
        if !lab.has_closed_teams {
            return;
        }
        lab.deleted = (0..lab.teams.len()).map(|student| (student, lab.latest_uploads(student))).collect();
        lab.work.clear();
        let downloads = self.home.path().join("downloads");
        let _ = fs::remove_dir_all(downloads.join(lab.name));
        for student in &self.term.students {
            let _ = fs::remove_dir_all(downloads.join(&student.id).join(lab.name));
            let _ = fs::remove_dir(downloads.join(&student.id));
        }
        self.log.push(format!("the downloads of lab {index} are deleted"));
    }

    pub fn read_sheet(&mut self) {
        let rows = fs::read_to_string(self.home.path().join(self.out()).join("written-answers.csv"));
        let rows = rows.unwrap_or_default();
        let on_sheet =
            MARKS.into_iter().filter(|(answer, points)| rows.contains(&format!(",{answer},{points},")));
        self.term.on_sheet = on_sheet.map(|(answer, _)| answer).collect();
    }

    fn mark(&mut self) {
        let sheet = format!("{}/written-answers.csv", self.out());
        let Ok(mut rows) = fs::read_to_string(self.home.path().join(&sheet)) else { return };
        for (answer, points) in MARKS {
            if rows.contains(&format!(",{answer},,")) {
                rows = rows.replace(&format!(",{answer},,"), &format!(",{answer},{points},"));
                self.term.marked.insert(answer);
                self.log.push(format!("{answer} is marked"));
            }
        }
        self.home.write(&sheet, rows);
    }

    fn decide(&mut self, index: usize, student: usize, doubt: &str) {
        let Some(is_strict) = self.pick(&[None, Some(false), Some(true)]) else { return };
        let author = self.term.author(&self.term.labs[index], student);
        let lab = &mut self.term.labs[index];
        let decision = match (doubt, &lab.latest_uploads(student)[..]) {
            ("no-deadline", _) if lab.is_missing_zero.is_none() => {
                lab.is_missing_zero = Some(is_strict);
                format!("={}", if is_strict { "zero" } else { "not-due" })
            }
            ("unknown-time", [work]) if !lab.was_late.contains_key(&(author.clone(), work.serial)) => {
                lab.was_late.insert((author, work.serial), is_strict);
                format!("/{}={}", self.term.students[student].id, if is_strict { "late" } else { "on-time" })
            }
            _ => return,
        };
        self.decisions.push(format!("{}/{doubt}{decision}", lab.name));
    }
}
