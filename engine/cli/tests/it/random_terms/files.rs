//! Writes the files of a term: its course, its roster, its policy, and the work in each form that students bring.

use std::fs;

use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use super::model::{Arrival, Lab, Override, PERCENT_MAX, Term, Work};
use crate::home::Home;
use crate::recorded_work::{ON_TIME, Student};
use crate::submission_forms::zipped;

const HEAD: &str = "apiVersion: labkit.dev/v1\n";
/// The only lab that takes manifests.
const OF_OBJECTS: &str = "note";
const NAMES: [&str; 5] = ["Student Red", "Student Oak", "Student Sky", "Student Elm", "Student Bay"];

/// How an upload holds its work.
#[derive(Debug, Clone, Copy)]
pub enum Form {
    File,
    Zip,
    Export,
    Manifests,
    /// Manifests, beside a `submission.yaml` that earns nothing.
    ManifestsAndWorseFile,
    /// A `submission.yaml`, beside manifests that earn nothing.
    FileAndWorseManifests,
}

pub fn forms_of(lab: &Lab) -> &'static [Form] {
    if lab.name == OF_OBJECTS {
        &[Form::File, Form::Manifests, Form::ManifestsAndWorseFile, Form::FileAndWorseManifests]
    } else {
        &[Form::File, Form::Zip, Form::Export]
    }
}

pub fn time(minute: i64) -> Timestamp {
    ON_TIME.parse::<Timestamp>().unwrap() + SignedDuration::from_mins(minute)
}

pub fn write_course(home: &Home, term: &Term) {
    let entry = |lab: &Lab| json!({"lab": lab.name, "exam": lab.is_exam()});
    let sessions =
        json!([{"id": "one", "title": "One", "labs": Vec::from_iter(term.labs.iter().map(entry))}]);
    home.write(
        "labs/course.yaml",
        format!("{HEAD}kind: Course\nid: term\ntitle: Term\nsessions: {sessions}\n"),
    );
    for lab in &term.labs {
        let name = lab.name;
        home.write(&format!("labs/{name}/lab.yaml"), definition(lab).to_string());
        home.write(&format!("labs/{name}/README.md"), "# Lab\n\n{{task work}}\n");
        home.write(&format!("labs/{name}/start/submission.yaml"), submission(lab, &[], None));
        home.write(
            &format!("labs/{name}/solution/submission.yaml"),
            submission(lab, &["a".into(), "b".into()], None),
        );
    }
}

fn definition(lab: &Lab) -> Value {
    let is_of_objects = lab.name == OF_OBJECTS;
    let mut checks = Vec::new();
    for (key, points) in ["a", "b"].into_iter().zip(lab.points) {
        let mut check = json!({"id": key, "title": key, "points": points});
        if is_of_objects {
            check["resource"] =
                json!({"of": {"kind": "ConfigMap", "name": key}, "object": {"data": {"value": "1"}}});
        } else {
            check["etcd"] = json!({"keys": [{"key": key, "value": "1"}]});
        }
        checks.push(check);
    }
    if lab.has_question() {
        checks.push(json!({"id": "why", "title": "Why?", "points": 0, "answer": {"id": "why", "instructorPoints": 5}}));
    }
    let mut definition = json!({
        "apiVersion": "labkit.dev/v1", "kind": "Lab", "metadata": {"name": lab.name}, "title": lab.name, "minutes": 5,
        "cluster": {"etcd": {"members": 1}},
        "tasks": [{"id": "work", "title": "Work", "checks": checks}],
    });
    if is_of_objects {
        definition["cluster"]["apiServer"] = json!({});
    }
    definition
}

pub fn write_roster(home: &Home, term: &Term) {
    let mut roster = String::from("id,name,team\n");
    for (student, name) in term.students.iter().zip(NAMES) {
        roster += &format!("{},{name},{}\n", student.id, student.team);
    }
    home.write(if term.is_class { "fall/roster.csv" } else { "roster.csv" }, roster);
}

pub fn write_policy(home: &Home, term: &Term) {
    let mut labs = serde_json::Map::new();
    let mut overrides = Vec::new();
    for lab in &term.labs {
        let mut rules = json!({"weight": lab.weight, "teams": lab.has_teams});
        if let Some(due) = lab.due {
            rules["due"] = time(due).to_string().into();
        }
        labs.insert(lab.name.to_owned(), rules);
        for (student, given) in &lab.overrides {
            let (field, value) = match *given {
                Override::Due(due) => ("due", json!(time(due).to_string())),
                Override::Submitted(submitted) => ("submitted", json!(time(submitted).to_string())),
                Override::Points(points) => ("points", json!(points)),
                Override::Excused => ("excused", json!(true)),
            };
            overrides.push(json!({"student": term.students[*student].id, "lab": lab.name, field: value}));
        }
    }
    let policy = json!({
        "apiVersion": "labkit.dev/v1", "kind": "GradingPolicy", "timeZone": "UTC", "labs": labs, "overrides": overrides,
        "late": {"percentPerDay": term.percent_per_day, "percentMax": PERCENT_MAX},
    });
    // The wall grades with the server's copy of the last valid policy.
    let files: &[&str] =
        if term.is_class { &["fall/grading.yaml", "fall/.grading.yaml"] } else { &["grading.yaml"] };
    for file in files {
        home.write(file, policy.to_string());
    }
}

/// Writes the sittings and the members. `extra_minutes_now` were given after all sittings.
pub fn write_class(home: &Home, term: &Term, extra_minutes_now: &[i64]) {
    let mut sittings = Vec::new();
    for (index, student) in term.students.iter().enumerate() {
        let id = &student.id;
        let key = format!("{id:0>16}");
        let member = json!({
            "student": {"id": id, "name": NAMES[index], "number": id, "team": student.team, "enrollment": "listed"},
            "token": format!("{key}secret"),
            "extraMinutes": extra_minutes_now[index],
            "extraTimeChanges": [{"at": "2021-01-01T00:00:00Z", "minutesBefore": student.extra_minutes}],
        });
        home.write(&format!("fall/work/{key}/student.json"), member.to_string());
        if let Some((opens, closes)) = student.make_up {
            sittings.push(json!({"id": index, "opens": time(opens), "closes": time(closes), "sections": [], "students": [key]}));
        }
    }
    let mut exams = json!({});
    if term.labs.iter().any(Lab::is_exam) {
        exams["quiz"] = json!({"opens": time(0), "closes": time(term.exam_closes), "sittings": sittings});
    }
    home.write("fall/class.json", json!({"id": "fall", "exams": exams}).to_string());
}

/// The keys or objects that a piece of work creates. One that earns nothing makes it unique.
fn keys_of(work: &Work) -> Vec<String> {
    let earning = ["a", "b"].into_iter().zip(work.passes).filter(|(_, passes)| *passes);
    [format!("c{}", work.serial)].into_iter().chain(earning.map(|(key, _)| key.to_owned())).collect()
}

/// Adds an attempt to a history.
pub fn record(history: &mut Student, work: &Work, minute: i64) {
    let time = time(minute).to_string();
    history.reset(&time);
    for key in keys_of(work) {
        history.put(&key, 0, &time);
    }
    if let Some(answer) = work.answer {
        history.answer(answer, 0, &time);
    }
}

fn manifest(key: &str) -> Value {
    json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": key}, "data": {"value": "1"}})
}

fn submission(lab: &Lab, keys: &[String], answer: Option<&str>) -> String {
    let step = |key: &String| match lab.name {
        OF_OBJECTS => json!({"create": {"manifest": manifest(key)}}),
        _ => json!({"etcdctl": format!("put {key} 1")}),
    };
    let steps = Value::from_iter(keys.iter().map(step));
    let answers = answer.map(|answer| format!("answers: {{why: {answer}}}\n")).unwrap_or_default();
    format!("{HEAD}kind: Submission\nlab: {}\nsteps: {steps}\n{answers}", lab.name)
}

/// Writes an upload as its platform names it. `letter` decides how the names of its manifests sort.
pub fn write_upload(home: &Home, term: &Term, lab: &Lab, work: &Work, form: Form, letter: char) {
    let files = files_of(lab, work, form, letter);
    let name = NAMES[work.student];
    let folder = match work.arrival {
        Arrival::InFolder(0) => format!("downloads/{}/{}", lab.name, term.students[work.student].id),
        Arrival::InFolder(_) => format!("downloads/{}/{}", term.students[work.student].id, lab.name),
        Arrival::At(minute) => {
            let written = time(minute).strftime("%b %-d, %Y %-I%M %p");
            format!("downloads/{}/7{}-9 - {name} - {written}", lab.name, work.student)
        }
        Arrival::Canvas { is_late } => {
            let late = if is_late { "LATE_" } else { "" };
            let owner = name.split(' ').rev().collect::<String>().to_lowercase();
            // A download has only the latest attempt.
            for entry in fs::read_dir(home.path().join("downloads").join(lab.name)).into_iter().flatten() {
                let entry = entry.unwrap();
                if entry.file_name().to_string_lossy().starts_with(&owner) {
                    fs::remove_file(entry.path()).unwrap();
                }
            }
            let start =
                format!("downloads/{}/{owner}_{late}7{}_{}", lab.name, work.student, 500 + work.serial);
            match &files[..] {
                [(file, content)] => home.write(&format!("{start}_{file}"), content),
                _ => home.write(&format!("{start}_work.zip"), zip_of(&files)),
            };
            return;
        }
        Arrival::InExam(..) => panic!("an exam is held on a server"),
    };
    let _ = fs::remove_dir_all(home.path().join(&folder));
    for (file, content) in files {
        home.write(&format!("{folder}/{file}"), content);
    }
}

fn files_of(lab: &Lab, work: &Work, form: Form, letter: char) -> Vec<(String, Vec<u8>)> {
    let keys = keys_of(work);
    let file = |keys| vec![("submission.yaml".to_owned(), submission(lab, keys, work.answer).into_bytes())];
    let manifests = |keys: &[String]| {
        let name = |key: &str| if key == "a" { format!("{letter}.yaml") } else { format!("m-{key}.yaml") };
        Vec::from_iter(keys.iter().map(|key| (name(key), manifest(key).to_string().into_bytes())))
    };
    match form {
        Form::File => file(&keys),
        Form::Zip => vec![(format!("{letter}.zip"), zip_of(&file(&keys)))],
        Form::Export => {
            let mut history = Student::new(lab.name);
            record(&mut history, work, 0);
            vec![(format!("{}.labkit.json", lab.name), history.export().into_bytes())]
        }
        Form::Manifests => manifests(&keys),
        Form::ManifestsAndWorseFile => [manifests(&keys), file(&keys[..1])].concat(),
        Form::FileAndWorseManifests => [manifests(&keys[..1]), file(&keys)].concat(),
    }
}

fn zip_of(files: &[(String, Vec<u8>)]) -> Vec<u8> {
    zipped(&Vec::from_iter(files.iter().map(|(name, content)| (name.as_str(), content.as_slice()))))
}
