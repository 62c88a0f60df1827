//! A student works on two computers, whose clocks may be wrong. Processes are killed in the middle of a write, replies are
//! lost, and computers are offline. The grade is always the best that the server has acknowledged, after its penalty.

use std::fs;
use std::path::Path;

use labkit_work::{Changes, Work, WorkFile};
use rand::{Rng, SeedableRng};
use rand_chacha::ChaCha8Rng;

use crate::{LAB, Lab, grade, half_after, minute, policy, received, snapshot_at};

const MINUTES: i64 = 60;
const WORDS: [&str; 14] = [
    "1",
    "1",
    "2",
    "3",
    "-4",
    "wait",
    "read",
    "answer",
    "undo",
    "redo",
    "reset",
    "reset-task",
    "snapshot",
    "restore",
];

struct Computer {
    name: &'static str,
    file: WorkFile,
    lab: Lab,
    unsent: Changes,
    is_online: bool,
    /// The most points after any command that was saved here. The test computes them without the work.
    reached: u32,
}

fn read(file: &WorkFile) -> Work {
    let mut work = Work::new(LAB);
    file.read_into(&mut work).unwrap();
    work
}

/// Leaves what a process leaves that is killed while it appends.
fn store_part(file: &WorkFile, changes: &Changes, rng: &mut ChaCha8Rng) {
    let mut content = fs::read(&file.path).unwrap_or_default();
    let text = format!("\n{}", changes.to_text());
    content.extend(&text.as_bytes()[..rng.gen_range(0..=text.len())]);
    fs::write(&file.path, content).unwrap();
}

impl Computer {
    fn new(name: &'static str, folder: &Path, rng: &mut ChaCha8Rng) -> Computer {
        let lab = Lab::resume(Work::new(LAB), name, minute(rng.gen_range(-1000..1000)));
        let file = WorkFile { path: folder.join(name) };
        Computer { name, file, lab, unsent: Changes::default(), is_online: true, reached: 0 }
    }

    fn store(&mut self) {
        let changes = std::mem::take(&mut self.lab.unsaved);
        self.file.store(&self.lab.work, &changes).unwrap();
        self.unsent.extend(changes);
    }

    fn work(&mut self, word: &str) {
        self.lab.play(word);
        self.store();
        self.reached = self.reached.max(self.lab.snapshot.points());
        let saved = self.lab.work.last_version(self.lab.cursor.entry().unwrap()).unwrap();
        assert_eq!(snapshot_at(&self.lab.work, saved), self.lab.snapshot);
    }

    fn reload(&mut self) {
        self.lab = Lab::resume(read(&self.file), self.name, self.lab.date);
        assert!(self.lab.work.points_reached() >= self.reached);
        self.unsent = self.lab.work.lines();
        self.store();
    }

    /// Returns whether the server has stored everything.
    fn send(&mut self, server: &WorkFile, now: i64, rng: &mut ChaCha8Rng) -> bool {
        self.store();
        let mut work = read(server);
        let merged = work.receive(self.unsent.to_text().as_bytes(), received(now)).unwrap();
        assert_eq!((merged.damaged, merged.orphans), (0, 0));
        if rng.gen_ratio(1, 6) {
            store_part(server, &merged.changes, rng);
            return false;
        }
        server.store(&work, &merged.changes).unwrap();
        if rng.gen_ratio(3, 4) {
            let fetched = self.lab.work.merge(&work).unwrap();
            self.file.store(&self.lab.work, &fetched).unwrap();
            self.unsent = Changes::default();
        }
        true
    }
}

/// Returns the grade.
fn check(seed: u64) -> f64 {
    let rng = &mut ChaCha8Rng::seed_from_u64(seed);
    let folder = tempfile::tempdir().unwrap();
    let server = WorkFile { path: folder.path().join("server") };
    let mut computers = ["laptop", "library"].map(|name| Computer::new(name, folder.path(), rng));
    let deadline = rng.gen_range(0..MINUTES);
    // The grade for what was acknowledged, and for everything that the student ever saw.
    let mut least: f64 = 0.0;
    let mut most: f64 = 0.0;
    for now in 0..MINUTES {
        let share = if now > deadline { 0.5 } else { 1.0 };
        let computer = &mut computers[rng.gen_range(0..2)];
        let word = WORDS[rng.gen_range(0..WORDS.len())];
        match rng.gen_range(0..20) {
            0 => computer.is_online = !computer.is_online,
            1 => computer.reload(),
            2 => {
                computer.lab.play(word);
                most = most.max(share * f64::from(computer.lab.snapshot.points()));
                store_part(&computer.file, &computer.lab.unsaved, rng);
                computer.reload();
            }
            3..7 if computer.is_online => {
                if computer.send(&server, now, rng) {
                    least = least.max(share * f64::from(computer.reached));
                }
            }
            _ => computer.work(word),
        }
        most = most.max(share * f64::from(computer.reached));
    }
    let work = read(&server);
    let grade = grade(&work, &policy(&half_after(deadline))).counted.map_or(0.0, |counted| counted.value());
    assert!((least..=most).contains(&grade), "seed {seed}: {grade} is not between {least} and {most}");

    let [laptop, library] = computers.map(|computer| computer.lab.work);
    assert_eq!(
        merged(&[&laptop, &library, &work]),
        merged(&[&work, &library, &laptop, &library]),
        "seed {seed}"
    );
    grade
}

fn merged(copies: &[&Work]) -> Work {
    let mut all = copies[0].clone();
    for copy in &copies[1..] {
        all.merge(copy).unwrap();
    }
    all
}

#[test]
fn the_grade_is_never_below_the_best_that_was_received_in_time() {
    let seeds = labkit_test_host::seeds(20, 1000);
    let total: f64 = (0..seeds).map(check).sum();
    assert!(total > 2.0 * seeds as f64, "the histories earn too little to show anything");
}
