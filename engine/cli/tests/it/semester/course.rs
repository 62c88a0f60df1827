//! A course of small labs with variants, and its students.

use labkit_course::variants::student_seed;
use labkit_course::{LabFolder, MemoryFiles, load_lab};
use labkit_sim::Seed;

use crate::home::Home;

pub const LABS: usize = 5;
const HEAD: &str = "apiVersion: labkit.dev/v1\n";

pub struct Course(Vec<LabFolder>);

pub struct Person {
    pub first_name: String,
    pub last_name: String,
    pub number: String,
    pub login: String,
}

/// What a student submits for a lab.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Work {
    /// The index of the student who made the file.
    pub author: usize,
    pub knows_the_word: bool,
    pub days_late: usize,
}

impl Course {
    /// Writes the course into `labs/`. In `lab-N`, the word earns 4 points and the student's own number 6 + N.
    pub fn write(home: &Home) -> Course {
        let names: Vec<String> = (0..LABS).map(|lab| format!("lab-{lab}")).collect();
        let sessions = format!("sessions: [{{id: one, title: {{en: One}}, labs: [{}]}}]\n", names.join(", "));
        home.write("labs/course.yaml", format!("{HEAD}kind: Course\ntitle: {{en: Semester}}\n{sessions}"));
        let labs = names.iter().enumerate().map(|(index, name)| {
            let points = 6 + index;
            let lab = format!(
                "{HEAD}kind: Lab\nmetadata: {{name: {name}}}\ntitle: {{en: Lab {index}}}\nminutes: 1\n\
                 cluster: {{etcd: {{members: 1}}}}\nvariants: {{number: {{integer: [1000, 999999999]}}}}\n\
                 tasks:\n- id: find\n  checks:\n  \
                 - {{id: word, title: {{en: Word}}, points: 4, answer: {{id: word, equals: \"'raft'\"}}}}\n  \
                 - {{id: number, title: {{en: Number}}, points: {points}, answer: {{id: number, equals: \"int(${{number}})\"}}}}\n"
            );
            let empty = format!("{HEAD}kind: Submission\nlab: {name}\n");
            let files = [("lab.yaml", lab), ("README.md", "# Lab\n\n{{task find}}\n".to_owned()), ("start/submission.yaml", empty)];
            files.iter().for_each(|(path, text)| drop(home.write(&format!("labs/{name}/{path}"), text)));
            let files = files.map(|(path, text)| (path.to_owned(), text.into_bytes()));
            load_lab(&MemoryFiles(files.into()), "").expect("the lab is valid")
        });
        Course(labs.collect())
    }

    /// Returns the submission of a student who has started a lab with `--student ID` and found the number.
    pub fn submission(&self, lab: usize, id: &str, knows_the_word: bool) -> String {
        let seed = student_seed(self.0[lab].name(), id);
        let (number, chance) = (&self.0[lab].draw_variants(Seed(seed)).1["number"], seed >> 33);
        let word = if knows_the_word { "raft" } else { "paxos" };
        format!(
            "{HEAD}kind: Submission\nlab: lab-{lab}\nanswers: {{word: {word}, number: {number}}}\n\
             played:\n  student: '{id}'\n  chance: {chance}\n  tasks: [{{id: find, lasted: 1ms}}]\n"
        )
    }
}

impl Person {
    pub fn new(index: usize) -> Person {
        Person::named(index, "Student", &letters(index).to_uppercase())
    }

    pub fn named(index: usize, first_name: &str, last_name: &str) -> Person {
        Person {
            first_name: first_name.to_owned(),
            last_name: last_name.to_owned(),
            number: (20_260_000 + index).to_string(),
            login: format!("user-{}", letters(index)),
        }
    }

    pub fn name(&self) -> String {
        format!("{} {}", self.first_name, self.last_name)
    }

    pub fn email(&self) -> String {
        format!("{}@school.example", self.login)
    }
}

/// Returns `a` to `z`, then `ba`, `bb` and so on.
fn letters(index: usize) -> String {
    let last = char::from(b'a' + (index % 26) as u8);
    if index < 26 { last.to_string() } else { format!("{}{last}", letters(index / 26)) }
}
