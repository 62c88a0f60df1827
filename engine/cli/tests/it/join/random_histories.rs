//! A student works at random on two computers, with crashes, outages of the server and a deadline. The grade is never below
//! the best that was reached and received in time.

use labkit_sim::Seed;
use labkit_sim::seed::index_below;
use labkit_test_host::seeds;
use nix::sys::signal::Signal;

use super::{Server, course, grade, join};
use crate::class::folder_contents;
use crate::home::Home;
use crate::resume::end_process;

/// Each set of keys has other points. The task never ends, so points can always be lost again.
const LAB: &str = "\
cluster: {etcd: {members: 1}}
tasks:
  - id: put
    checks:
      - {id: a, title: A, points: 1, etcd: {keys: [{key: a, value: x}]}}
      - {id: b, title: B, points: 2, etcd: {keys: [{key: b, value: x}]}}
      - {id: c, title: C, points: 4, etcd: {keys: [{key: c, value: x}]}}
      - {id: d, title: D, points: 8, etcd: {keys: [{key: d, value: x}]}}
";

const POLICY: &str = "\
apiVersion: labkit.dev/v1
kind: GradingPolicy
timeZone: UTC
late: {percentPerDay: 10, percentMax: 50}
labs: {note: {due: 2021-01-01}}
";

const EVENTS_PER_PERIOD: usize = 12;

#[derive(Debug, Clone, Copy)]
enum Event {
    Command(&'static str),
    Stop,
    Kill,
    ToggleServer,
}

const EVENTS: [Event; 12] = [
    Event::Command("etcdctl put a x"),
    Event::Command("etcdctl put b x"),
    Event::Command("etcdctl put c x"),
    Event::Command("etcdctl put c x"),
    Event::Command("etcdctl del c"),
    Event::Command("undo"),
    Event::Command("redo"),
    Event::Command("reset"),
    Event::Command("reset --task"),
    Event::Stop,
    Event::Kill,
    Event::ToggleServer,
];

struct Class {
    computers: [Home; 2],
    server: Option<Server>,
    address: String,
    instructor: Home,
    /// The most points that `labkit check` has shown.
    best: f64,
}

impl Class {
    fn start() -> Class {
        let instructor = course();
        instructor.write_lab("note", LAB);
        let server = Server::start(&instructor, "127.0.0.1:0");
        let computers = [Home::new(), Home::new()];
        computers[1].run(&["join", &join(&computers[0], &server, "Kim")]).exits_with(0);
        Class { computers, address: server.get("address"), server: Some(server), instructor, best: 0.0 }
    }

    fn apply(&mut self, computer: usize, event: Event) {
        let home = &self.computers[computer];
        home.run(&["shell", "note", "--course", "small", "--", "true"]).exits_with(0);
        match event {
            Event::Command(line) => {
                let output = home.run(&Vec::from_iter(line.split(' ')));
                assert!(output.code == Some(0) || output.err.contains("there is nothing to"), "{output:?}");
                self.best = self.best.max(home.json(&["check"])["points"].as_f64().unwrap());
            }
            Event::Stop => drop(home.run(&["stop"]).exits_with(0)),
            Event::Kill => end_process(&home.json(&["status"])["pid"], Signal::SIGKILL),
            Event::ToggleServer if self.server.is_some() => self.server = None,
            Event::ToggleServer => self.serve(),
        }
    }

    /// Applies random events, and then sends the work of both computers.
    fn work(&mut self, seed: Seed, period: &str) {
        let mut rng = seed.stream(period);
        for _ in 0..EVENTS_PER_PERIOD {
            let computer = index_below(&mut rng, self.computers.len());
            self.apply(computer, EVENTS[index_below(&mut rng, EVENTS.len())]);
        }
        self.serve();
        for home in &self.computers {
            home.run(&["join"]).exits_with(0);
        }
    }

    fn serve(&mut self) {
        self.server.get_or_insert_with(|| Server::start(&self.instructor, &self.address));
    }

    /// Moves the receipts so far to a day before the deadline.
    fn pass_deadline(&mut self) {
        self.server = None;
        let received = regex::Regex::new(r#""received":"[\d-]+"#).unwrap();
        let files = folder_contents(&self.instructor.path().join("class"));
        for path in files.into_keys().filter(|path| path.ends_with(".jsonl")) {
            let lines = self.instructor.read(&path);
            self.instructor.write(&path, &*received.replace_all(&lines, r#""received":"2020-01-01"#));
        }
        self.serve();
    }
}

#[test]
fn the_grade_is_the_best_work_after_penalties() {
    for seed in 0..seeds(1, 10) {
        let mut class = Class::start();
        class.work(Seed(seed), "on time");
        let on_time = class.best;
        class.pass_deadline();
        class.work(Seed(seed), "late");
        class.instructor.write("policy.yaml", POLICY);
        let points = grade(&class.instructor, "Kim", &["--policy", "policy.yaml"]);
        let expected = on_time.max(class.best / 2.0);
        assert!((points - expected).abs() < 0.01, "seed {seed}: {points} instead of {expected}");
    }
}
