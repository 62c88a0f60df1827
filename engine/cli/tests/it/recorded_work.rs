//! Records the work of a student in a lab of etcd's keys, and puts it into the class `fall`. The lab `quiz` is an exam.

use jiff::Timestamp;
use labkit_work::{Cause, Cursor, HomeFiles, Journal, JournalHeader, Receipt, Work};
use serde_json::{Value, json};

use crate::home::Home;

pub const ON_TIME: &str = "2020-03-01T10:00:00Z";
pub const LATE: &str = "2020-03-01T12:10:00Z";
pub const EXAM_END: &str = "2020-03-01T12:00:00Z";

/// A student's work on their computer, and its copy on the class server.
pub struct Student {
    work: Work,
    cursor: Cursor,
    pub received: Work,
    pub snapshot: Value,
    /// The end that the server notes on its receipts for an exam.
    pub exam_end: Timestamp,
}

impl Student {
    pub fn new(lab: &str) -> Student {
        let work = Work::new(lab);
        let mut snapshot = json!({
            "lab": lab, "digest": 0, "seed": 1, "chance": 7_000_000, "atMs": 900, "tasks": [0], "ends": [null],
            "steps": [], "answers": {}, "done": {}, "failed": [], "hints": [], "faults": 0,
        });
        if lab == "quiz" {
            snapshot["exam"] = json!({"attempt": 1, "started": ON_TIME, "minutes": 120});
        }
        let exam_end = EXAM_END.parse().unwrap();
        Student { cursor: work.open("laptop").unwrap(), received: work.clone(), work, snapshot, exam_end }
    }

    pub fn put(&mut self, key: &str, claimed: u32, time: &str) -> &mut Student {
        self.etcdctl(&format!("put {key} 1"), claimed, time)
    }

    pub fn etcdctl(&mut self, command: &str, claimed: u32, time: &str) -> &mut Student {
        let steps = self.snapshot["steps"].as_array_mut().unwrap();
        steps.push(json!({"atMs": 100 * steps.len(), "task": 0, "step": {"etcdctl": command}}));
        self.save(Cause::Command(command.to_owned()), claimed, time)
    }

    pub fn answer(&mut self, text: &str, claimed: u32, time: &str) -> &mut Student {
        self.snapshot["answers"]["why"] = text.into();
        self.save(Cause::Command(text.to_owned()), claimed, time)
    }

    pub fn reset(&mut self, time: &str) -> &mut Student {
        let chance = self.snapshot["chance"].as_u64().unwrap() + 1;
        self.snapshot = Student::new(self.work.lab()).snapshot;
        self.snapshot["chance"] = chance.into();
        self.save(Cause::Reset, 0, time)
    }

    pub fn save(&mut self, cause: Cause, claimed: u32, time: &str) -> &mut Student {
        let journal = Journal {
            header: JournalHeader::default(),
            snapshot: &self.snapshot,
            files: HomeFiles::default(),
        };
        let changes = self.work.record(&mut self.cursor, &journal, cause, claimed).unwrap();
        let due = self.snapshot.get("exam").map(|_| self.exam_end);
        let receipt = Receipt { received: time.parse().unwrap(), due };
        self.received.receive(changes.to_text().as_bytes(), receipt).unwrap();
        self
    }

    pub fn send(&self, home: &Home, id: &str) {
        enroll(home, id, 0);
        home.write(
            &format!("fall/work/{id:0>16}/{}.work.jsonl", self.work.lab()),
            self.received.lines().to_text(),
        );
    }

    pub fn export(&self) -> String {
        self.work.export(self.work.latest().unwrap(), None).unwrap()
    }
}

pub fn enroll(home: &Home, id: &str, extra_minutes: u32) {
    let enrollment = json!({"student": {"id": id, "name": id, "number": id, "enrollment": "listed"}, "token": format!("{id:0>16}secret"), "extraMinutes": extra_minutes});
    home.write(&format!("fall/work/{id:0>16}/student.json"), enrollment.to_string());
}
