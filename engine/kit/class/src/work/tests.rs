//! Scripted computers exchange work with a store on the disk.

use std::cell::RefCell;
use std::fs;
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use labkit_checks::Task;
use labkit_grader::class_work;
use labkit_text::Language;
use labkit_work::{
    BRANCHES_MAX, Cause, Changes, Cursor, HomeFile, HomeFiles, Journal, JournalHeader, RECORDS_MAX, Receipt,
    Work,
};
use serde_json::{Value, json};
use warp::http::StatusCode;

use super::{Cache, Store, Summary};
use crate::protocol::Acknowledgement;
use crate::refusal::Refusal;

const LAB: &str = "keys";
const RELEASED: &str = "../../cli/tests/samples/0.1.0-f5be279c/class/class/work";

struct Server {
    folder: tempfile::TempDir,
    tasks: Vec<Task>,
    cache: Cache,
    warnings: RefCell<Vec<String>>,
    receipt: Receipt,
}

struct Computer {
    work: Work,
    cursor: Cursor,
    journal: Journal<Value>,
    unsent: Changes,
    base: Option<String>,
}

fn date(second: i64) -> Timestamp {
    Timestamp::from_second(1_900_000_000 + second).unwrap()
}

fn new_snapshot() -> Value {
    json!({"lab": LAB, "atMs": 0, "tasks": [0], "ends": [null], "steps": [], "answers": {}, "done": {}})
}

impl Server {
    fn new() -> Server {
        let check = |id, points| json!({"id": id, "title": id, "points": points, "answer": {"id": id, "equals": "1"}});
        let task = json!({"id": "work", "checks": [check("a", 9), check("b", 1)]});
        Server {
            folder: tempfile::tempdir().unwrap(),
            tasks: vec![serde_json::from_value(task).unwrap()],
            cache: Cache::default(),
            warnings: RefCell::default(),
            receipt: Receipt { received: date(0), due: None },
        }
    }

    /// Each request arrives a second after the previous one.
    fn request<T>(&mut self, answer: impl FnOnce(&mut Store<'_>, Receipt) -> T) -> T {
        self.receipt.received += jiff::SignedDuration::from_secs(1);
        let mut store = Store {
            folder: self.folder.path().to_owned(),
            lab: LAB,
            is_exam: self.receipt.due.is_some(),
            tasks: &self.tasks,
            cache: &mut self.cache,
            warn: Box::new(|warning| {
                self.warnings.borrow_mut().push(warning.for_language(Language::En).to_owned())
            }),
        };
        answer(&mut store, self.receipt)
    }

    fn post(&mut self, lines: &str, base: Option<&str>) -> Result<Acknowledgement, Refusal> {
        self.request(|store, receipt| store.receive_records(lines.as_bytes(), base, receipt))
    }

    fn records(&mut self) -> String {
        self.request(|store, _| store.records()).unwrap()
    }

    fn journal(&mut self) -> Journal<Value> {
        serde_json::from_str(&self.request(|store, _| store.journal()).unwrap()).unwrap()
    }

    fn restart(&mut self) {
        self.cache = Cache::default();
        self.request(|store, _| store.refresh());
    }

    fn summary(&self) -> &Summary {
        self.cache.summary.as_ref().unwrap()
    }

    fn file(&self) -> PathBuf {
        class_work::work_file(self.folder.path(), LAB).path
    }

    fn work(&self) -> Work {
        class_work::read(self.folder.path(), LAB).unwrap().work
    }
}

impl Computer {
    fn new(id: &str) -> Computer {
        let work = Work::new(LAB);
        let header = JournalHeader { at: date(0), ..JournalHeader::default() };
        let journal = Journal { header, snapshot: new_snapshot(), files: HomeFiles::default() };
        Computer { cursor: work.open(id).unwrap(), work, journal, unsent: Changes::default(), base: None }
    }

    /// Saves after five seconds.
    fn save(&mut self, cause: Cause, points: u32) {
        self.journal.header.at += jiff::SignedDuration::from_secs(5);
        self.journal.snapshot["atMs"] = json!(self.journal.snapshot["atMs"].as_u64().unwrap() + 5000);
        self.unsent.extend(self.work.record(&mut self.cursor, &self.journal, cause, points).unwrap());
    }

    fn run(&mut self, command: &str, points: u32) {
        self.journal.snapshot["steps"].as_array_mut().unwrap().push(json!({"step": {"etcdctl": command}}));
        self.save(Cause::Command(command.to_owned()), points);
    }

    fn reset(&mut self) {
        self.journal.snapshot = new_snapshot();
        self.save(Cause::Reset, 0);
    }

    fn write(&mut self, path: &str, base64: &str) {
        let file = HomeFile { mode: 0o644, owner: None, base64: base64.to_owned() };
        self.journal.files.0.insert(path.to_owned(), file);
    }

    /// Sends its new records, and all of them if the server asks. Returns the first reply.
    fn send(&mut self, server: &mut Server) -> Acknowledgement {
        let reply = server.post(&std::mem::take(&mut self.unsent).to_text(), self.base.as_deref()).unwrap();
        self.base.clone_from(&reply.revision);
        if reply.needs_all {
            self.base = server.post(&self.work.lines().to_text(), None).unwrap().revision;
        }
        reply
    }

    /// Sends its journal as a new entry without a history, as after an import.
    fn send_imported(&mut self, server: &mut Server) {
        let imported = Work::parse(self.journal.to_json().as_bytes()).unwrap().work;
        server.post(&imported.lines().to_text(), None).unwrap();
    }
}

/// The two ways in which work arrives.
const SENDERS: [fn(&mut Computer, &mut Server); 2] =
    [|computer, server| drop(computer.send(server)), Computer::send_imported];

#[test]
fn two_computers_send_only_their_new_records_and_get_the_union() {
    let mut server = Server::new();
    let mut home = Computer::new("home");
    let mut campus = Computer::new("campus");
    for _ in 0..3 {
        home.run("put home 1", 0);
        assert!(!home.send(&mut server).needs_all);
        campus.run("put campus 1", 0);
        campus.run("put campus 2", 0);
        assert!(!campus.send(&mut server).needs_all);
    }
    assert_eq!(home.send(&mut server).latest, campus.work.key_of(campus.cursor.entry().unwrap()));
    server.restart();
    assert!(!home.send(&mut server).needs_all);
    home.work.merge(&campus.work).unwrap();
    assert_eq!(server.records(), home.work.lines().to_text());
}

#[test]
fn an_idle_computer_repairs_a_file_that_is_cut_anywhere() {
    let mut server = Server::new();
    let mut computer = Computer::new("home");
    computer.run("put a 1", 9);
    computer.reset();
    computer.write("notes", "YQ==");
    computer.save(Cause::Progress, 0);
    computer.send(&mut server);
    let whole = fs::read_to_string(server.file()).unwrap();
    let mut start = 0;
    for line in whole.split_inclusive('\n') {
        for (length, is_noticed) in [(start, start == 0), (start + line.len() / 2, true)] {
            fs::write(server.file(), &whole[..length]).unwrap();
            assert!(computer.send(&mut server).needs_all, "{length}");
            assert_eq!(server.records(), computer.work.lines().to_text(), "{length}");
            assert_eq!(!server.warnings.take().is_empty(), is_noticed, "{length}");
        }
        start += line.len();
    }
}

#[test]
fn the_entries_after_a_damaged_line_keep_their_receipts() {
    let mut server = Server::new();
    let mut computer = Computer::new("home");
    computer.run("put a 1", 9);
    computer.run("put b 1", 10);
    computer.send(&mut server);
    fs::write(server.file(), fs::read_to_string(server.file()).unwrap().replace("put a", "pot a")).unwrap();
    assert!(computer.send(&mut server).needs_all);
    server.restart();
    assert_eq!((server.summary().points, server.summary().receipt.received), (10, date(1)));
}

#[test]
fn practice_is_kept_but_not_continued_when_the_lab_becomes_an_exam() {
    let mut server = Server::new();
    let mut practice = Computer::new("home");
    practice.run("put practice 1", 9);
    practice.send(&mut server);
    server.receipt.due = Some(date(100));
    assert!(!server.records().contains("practice"));
    let mut exam = Computer::new("campus");
    exam.journal.snapshot["exam"] = json!({});
    exam.save(Cause::Start, 0);
    assert_eq!(exam.send(&mut server).latest, exam.work.key_of(exam.cursor.entry().unwrap()));
    assert_eq!(server.journal().snapshot, exam.journal.snapshot);
    assert_eq!(server.work().points_reached(), 9);
}

#[test]
fn a_journal_that_is_imported_again_after_an_exam_is_not_late() {
    let mut server = Server::new();
    server.receipt.due = Some(date(1));
    let mut released = Computer::new("home");
    released.run("put a 1", 0);
    released.send_imported(&mut server);
    released.save(Cause::Progress, 0);
    let upgraded = Work::parse(released.journal.to_json().as_bytes()).unwrap().work;
    assert!(!server.post(&upgraded.lines().to_text(), None).unwrap().is_late);
    assert_eq!(server.work().entries().count(), 2);
}

#[test]
fn work_that_could_not_be_written_is_neither_acknowledged_nor_shown() {
    let mut server = Server::new();
    let mut computer = Computer::new("home");
    computer.run("put a 1", 9);
    fs::remove_dir(server.folder.path()).unwrap();
    let refusal = server.post(&computer.unsent.to_text(), None).unwrap_err();
    assert_eq!(refusal.status, StatusCode::INSUFFICIENT_STORAGE);
    assert!(server.cache.summary.is_none());
    fs::create_dir(server.folder.path()).unwrap();
    computer.send(&mut server);
    assert_eq!(server.work().points_reached(), 9);
}

#[test]
fn the_wall_has_the_points_of_an_unfinished_task_after_a_reset_and_a_restart() {
    for send in SENDERS {
        let mut server = Server::new();
        let mut computer = Computer::new("home");
        computer.journal.snapshot["passed"] = json!(["a"]);
        computer.run("put a 1", 9);
        send(&mut computer, &mut server);
        assert_eq!((server.summary().points, server.summary().open_check), (9, Some(1)));
        computer.reset();
        send(&mut computer, &mut server);
        server.restart();
        let summary = server.summary();
        assert_eq!((summary.points, summary.open_check, summary.attempts), (9, Some(0), 2));
    }
}

#[test]
fn a_check_is_progress_when_it_first_passes() {
    let mut server = Server::new();
    let mut computer = Computer::new("home");
    let mut progressed = Vec::new();
    for (passed, points) in [(None, 0), (None, 0), (Some("a"), 9), (None, 0), (Some("a"), 9), (Some("b"), 1)]
    {
        computer.journal.snapshot["passed"] = json!(passed.as_slice());
        computer.run("put x 1", points);
        computer.send(&mut server);
        progressed.push(server.summary().progressed);
    }
    assert_eq!(progressed, [1, 1, 3, 3, 3, 6].map(date));
}

#[test]
fn an_entry_keeps_its_first_receipt_and_extra_time_makes_it_timely() {
    let mut server = Server::new();
    server.receipt.due = Some(date(1));
    let mut computer = Computer::new("home");
    computer.run("put a 1", 0);
    assert!(!computer.send(&mut server).is_late);
    assert!(!server.post(&computer.work.lines().to_text(), None).unwrap().is_late);
    computer.run("put b 1", 0);
    assert!(computer.send(&mut server).is_late);
    server.receipt.due = Some(date(3));
    assert!(!computer.send(&mut server).is_late);
}

#[test]
fn work_grows_with_the_steps_and_not_with_the_saves() {
    const STEPS: usize = 4;
    // A term is 15 sessions of two hours, with a save every five seconds.
    let saves = if labkit_test_host::takes_all() { 15 * 2 * 720 } else { 300 };
    let mut server = Server::new();
    let mut computer = Computer::new("home");
    for step in 1..=STEPS {
        computer.run(&"x".repeat(200), 0);
        for _ in 0..saves / STEPS {
            computer.save(Cause::Progress, 0);
            computer.send(&mut server);
            assert!(fs::metadata(server.file()).unwrap().len() < 18_000 + 2200 * step as u64);
        }
    }
    assert_eq!(server.work().entries().count(), STEPS);
    assert!(server.work().bytes() < 1100 * STEPS);
}

#[test]
fn a_thousand_attempts_are_pruned_to_the_limit_and_the_best_stays() {
    let mut server = Server::new();
    let mut lines = Changes::default();
    for attempt in 0..1000 {
        let mut computer = Computer::new("home");
        computer.journal.header.at = date(attempt);
        computer.run(&format!("put attempt {attempt}"), if attempt == 3 { 9 } else { 0 });
        lines.extend(computer.unsent);
    }
    server.post(&lines.to_text(), None).unwrap();
    server.restart();
    assert_eq!((server.summary().attempts, server.summary().points), (BRANCHES_MAX, 9));
    assert!(server.journal().to_json().contains("put attempt 999"));
}

#[test]
fn bad_input_is_refused_and_leaves_the_work_as_it_was() {
    let mut server = Server::new();
    let mut computer = Computer::new("home");
    computer.run("put a 1", 9);
    computer.send(&mut server);
    let before = fs::read(server.file()).unwrap();
    let mut unreadable = Computer::new("other");
    unreadable.journal.header.at = date(100);
    unreadable.journal.snapshot["ends"] = json!("another format");
    unreadable.run("put b 1", 0);
    let about = |release, lab| json!({"about": {"madeWith": {"labkit": release}, "lab": lab}}).to_string();
    for (lines, status) in [
        ("{}\n".to_owned(), 400),
        (unreadable.unsent.to_text(), 400),
        (about("0.2.0", "note"), 400),
        ("{}\n".repeat(RECORDS_MAX + 1), 413),
        (about("99.0.0", LAB), 503),
    ] {
        assert_eq!(server.post(&lines, None).unwrap_err().status, status, "{lines:.80}");
    }
    assert_eq!(fs::read(server.file()).unwrap(), before);
}

#[test]
fn a_released_folder_opens_whole_and_keeps_its_receipts_after_a_save() {
    let mut server = Server::new();
    let released = Path::new(env!("CARGO_MANIFEST_DIR")).join(RELEASED);
    let folder = server.folder.path().to_owned();
    fs::create_dir(folder.join("other")).unwrap();
    for (sample, name) in [
        ("48a26f566b1a8dec/keys", "keys"),
        ("48a26f566b1a8dec/other/keys.latest", "other/keys.latest"),
        ("076565e3051bbf10/keys", "other/keys.644fccfda740b7b2"),
    ] {
        let path = |folder: &Path, name: &str| folder.join(format!("{name}.labkit.json"));
        fs::copy(path(&released, sample), path(&folder, name)).unwrap();
    }
    fs::write(folder.join("other/keys.cut.labkit.json"), "{").unwrap();
    server.restart();
    assert_eq!(server.summary().points, 10);
    assert!(!server.file().exists());

    let mut computer = Computer::new("home");
    computer.run("put new 1", 0);
    computer.send(&mut server);
    let work = server.work();
    let mut receipts = Vec::from_iter(work.entries().map(|(id, _)| work.receipt(id).unwrap().received));
    receipts.sort();
    let stamps = ["08:55.232841785", "08:55.536555626", "09:47.227821183"];
    assert_eq!(
        receipts[..3],
        stamps.map(|time| format!("2026-12-31T14:{time}Z").parse::<Timestamp>().unwrap())
    );
    assert_eq!(receipts[3..], [date(2)]);
    fs::remove_dir_all(folder.join("other")).unwrap();
    assert_eq!(server.work(), work);
    assert!(matches!(&server.warnings.take()[..], [warning] if warning.contains("keys.cut.labkit.json")));
}
