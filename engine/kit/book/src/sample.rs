//! A small course with the run of a lab, for tests.

use std::collections::BTreeMap;

use clap::Command;
use labkit_reports::finding::{Fact, Finding};
use labkit_reports::picture::Excerpt;
use labkit_reports::report::{Report, TaskReport};
use labkit_text::Text;
use serde_json::{Value, json};

use crate::chapters::Contents;
use crate::from_lab::run_page;
use crate::page::{AuthorPage, CheckPage, CoursePage, HintPage, LabPage, SessionPage, TaskPage};
use crate::{Language, ReferenceRun};

pub(crate) fn contents(language: Language) -> Contents {
    Contents {
        language,
        chapters_in: language,
        languages: Language::built_in().collect(),
        course: course(language),
        pages: None,
        page_filter: None,
        schemas: schemas(),
        commands: crate::commands::pages(
            Command::new("labkit").subcommands(["etcd", "grade", "up"].map(Command::new)),
        ),
        syllabus: Default::default(),
        files: BTreeMap::new(),
    }
}

/// The sample course, with the labs that the home page shows and links to.
pub(crate) fn contents_for_home(language: Language) -> Contents {
    let mut contents = contents(language);
    let labs = &mut contents.course.sessions[0].labs;
    for (id, number) in [("basics", "0.1"), ("the-first-pod", "1.1"), ("a-node-dies", "5.7")] {
        let mut lab = labs[0].clone();
        (lab.id, lab.folder, lab.number) = (id.to_owned(), id.to_owned(), Some(number.to_owned()));
        lab.prose = format!("# {id}\n");
        labs.push(lab);
    }
    contents
}

fn schemas() -> BTreeMap<String, Value> {
    let schema = json!({
        "title": "Lab",
        "description": "A lab.",
        "type": "object",
        "required": ["steps"],
        "properties": {
            "kind": {"$ref": "#/$defs/LabKind"},
            "steps": {"description": "What is\ndone, see `wait`.", "type": "array", "items": {"$ref": "#/$defs/Step"}},
            "minutes": {"type": ["integer", "null"]},
        },
        "$defs": {
            "LabKind": {"type": "string", "enum": ["Lab"]},
            "Step": {
                "type": "object",
                "properties": {"wait": {"anyOf": [{"type": "string", "format": "duration"}, {"$ref": "#/$defs/Mode"}]}},
            },
            "Pause": {"$ref": "#/$defs/Step", "description": "`pause: {}`"},
            "Mode": {"oneOf": [{"const": "fast", "description": "At once."}, {"const": "slow"}]},
        },
    });
    let files = ["cause", "lab", "course", "grading", "submission"].map(|file| format!("{file}.schema.json"));
    files.into_iter().map(|file| (file, schema.clone())).collect()
}

fn course(language: Language) -> CoursePage {
    let say = |en: &str, ko: &str| if language == Language::Ko { ko } else { en }.to_owned();
    let labs = vec![lab(language)];
    let title = say("How Kubernetes works inside", "쿠버네티스 내부 들여다보기");
    let page = |name: &str, text: &str| AuthorPage {
        file: format!("session-2/{name}.md"),
        place: format!("labs/session-2/{name}.md"),
        title: text.to_owned(),
        written_in: language,
        text: format!("# {text}\n\n{{{{diagram kill-the-leader}}}}\n"),
        linked_pages: Vec::new(),
    };
    let session = SessionPage {
        id: "session-2".to_owned(),
        title: "2. etcd".to_owned(),
        labs,
        chapter: Some(page("index", "What a quorum is")),
        pages: Vec::new(),
        lecturer: Some(page("lecturer", "Teach the session")),
    };
    CoursePage { title, sessions: vec![session], drills: None, exam: None }
}

fn lab(language: Language) -> LabPage {
    let say = |en: &str, ko: &str| if language == Language::Ko { ko } else { en }.to_owned();
    let prose = "# Repeated\n\n{{objectives}}\n\n## Survive\n\n{{task survive}}\n\nDo it.\n\n{{hints survive}}\n\n## Run\n\n{{results}}\n\n{{diagram}}\n\n{{timeline}}\n";
    let check =
        |id: &str, title: String, points| CheckPage { id: id.to_owned(), withheld: false, title, points };
    let lost = say("No acknowledged write is lost", "확인된 쓰기는 남는다");
    let leader = say("The new leader is named", "새 리더의 이름");
    LabPage {
        id: "kill-the-leader".to_owned(),
        folder: "session-2/kill-the-leader".to_owned(),
        title: say("2.4 Kill the leader mid-write", "2.4 쓰기 도중 리더 죽이기"),
        number: Some("2.4".to_owned()),
        name: say("Kill the leader mid-write", "쓰기 도중 리더 죽이기"),
        minutes: 15,
        points_max: 10,
        objectives: vec![say(
            "say which writes survive a crash",
            "장애 뒤에 어떤 쓰기가 남는지 말할 수 있다",
        )],
        components: vec!["etcd × 3".to_owned()],
        needs_student: false,
        requires_student: false,
        course_key: "sample".to_owned(),
        is_guided: false,
        is_exam: false,
        is_withheld: false,
        is_solution_withheld: false,
        tasks: vec![TaskPage {
            id: "survive".to_owned(),
            number: 1,
            title: None,
            points_max: 10,
            checks: vec![check("no-write-lost", lost.clone(), 6), check("new-leader", leader.clone(), 4)],
            withheld_notice: None,
            hints: vec![HintPage { number: 1, text: say("Look at the *term*.", "*TERM*을 보세요.") }],
        }],
        run: Some(run_page(&run(&lost, &leader), language)),
        is_run_pending: false,
        prose: prose.to_owned(),
        written_in: language,
        linked_pages: Vec::new(),
    }
}

/// Returns a run in which the first of two checks has passed.
fn run(passed: &str, failed: &str) -> ReferenceRun {
    let finding =
        Finding::about("", vec![Fact::new("", Text::plain("etcd1 <dead>")).wanting(Text::plain("etcd3"))]);
    let checks = json!([
        {
            "id": "no-write-lost", "title": passed, "points": 6, "pointsMax": 6, "verdict": "passed",
            "atMs": 0,
        },
        {
            "id": "new-leader", "title": failed, "points": 0, "pointsMax": 4, "verdict": "failed",
            "finding": finding, "atMs": 0,
        },
    ]);
    let mut tasks: Vec<TaskReport> =
        serde_json::from_value(json!([{"id": "survive", "checks": checks}])).unwrap();
    tasks[0].checks[0].observed = Text::plain("0 lost of 120");
    let messages = messages();
    let excerpt = Excerpt::of_report(&messages);
    let report = Report { points: 6, points_max: 10, seed: 1, virtual_ms: 12_340, tasks, ..messages };
    ReferenceRun::new(report, excerpt)
}

/// Returns the sample messages: client writes to a cluster with three members, before and after its leader is killed.
fn messages() -> Report {
    let mut messages: Vec<Value> = Vec::new();
    let mut say = |at_ms: u64, (from, to): (&str, &str), kind: &str, text: String, cause: Option<u64>| {
        let id = messages.len() as u64 + 1;
        let fields = if kind == "Put" { json!({"key": "seq"}) } else { json!({}) };
        messages.push(json!({
            "id": id, "atMs": at_ms, "from": from, "to": to, "kind": kind, "text": text, "cause": cause,
            "noise": kind == "Heartbeat", "fields": fields,
        }));
        id
    };
    for seq in 1..=3 {
        let put = say(seq * 500, ("writer", "etcd1"), "Put", "Put key=seq".to_owned(), None);
        say(seq * 500, ("etcd1", "etcd2"), "AppendEntries", "AppendEntries term=1".to_owned(), Some(put));
        say(seq * 500, ("etcd1", "etcd3"), "AppendEntries", "AppendEntries term=1".to_owned(), Some(put));
        say(seq * 500 + 50, ("etcd1", "etcd2"), "Heartbeat", "Heartbeat term=1".to_owned(), None);
    }
    let vote = say(4_200, ("etcd3", "etcd2"), "Vote", "Vote term=2; #1 </script>".to_owned(), None);
    say(4_201, ("etcd3", "etcd3"), "BecomeLeader", "BecomeLeader term=2".to_owned(), Some(vote));
    let put = say(4_300, ("writer", "etcd3"), "Put", "Put key=seq".to_owned(), None);
    say(4_300, ("etcd3", "etcd2"), "AppendEntries", "AppendEntries term=2".to_owned(), Some(put));
    let fault = json!({
        "id": "crash", "verb": "kill", "target": "etcd/etcd1", "atMs": 3_000, "after": 12, "healedMs": 9_000,
        "healedAfter": 16,
    });
    let timeline = serde_json::from_value(json!(messages)).unwrap();
    let fault = serde_json::from_value(fault).unwrap();
    Report { timeline, faults: vec![fault], ..Report::default() }
}
