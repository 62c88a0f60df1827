//! Students work through a live lab with the same commands, and others submit disguised copies of their files.

use std::time::Duration;

use labkit_cluster::Cluster;
use labkit_cluster::etcd::PutRequest;
use labkit_course::{LabFolder, MemoryFiles, Submission};
use labkit_live::session::{Session, load_submission};
use labkit_notation::duration::LabDuration;
use labkit_replay::{GradeOptions, grade, summarize_work};
use labkit_reports::copies::{Evidence, Finding, Fingerprint, find};
use labkit_sim::{Pace, Seed, run};
use rand::Rng as _;
use serde_json::json;

use crate::lab_from_yaml;

const TASKS: &str = "
  - id: put
    checks:
      - {id: last, title: {en: Last}, points: 1, etcd: {keys: [{key: k9, value: v}]}}
      - {id: id, title: {en: Id}, points: 1, answer: {id: id, oneOf: '[answers.id]'}}";

fn lab() -> LabFolder {
    let solution = " [{etcdctl: put k8 v}, {wait: 1s}, {etcdctl: put k9 v}]";
    lab_from_yaml("{etcd: {members: 1}}", " []", TASKS, solution)
}

/// Works through the lab. Students with an odd number paste a script with a `sleep` in each line; the others type.
fn play(lab: &LabFolder, student: u64) -> Submission {
    let mut random = Seed(student).stream("student");
    run(Pace::Virtual, random.r#gen::<u64>() >> 12, |world| async move {
        let cluster = Cluster::boot(&world, &lab.lab.cluster).await.unwrap();
        let session = Session::start(lab.clone(), cluster, 1).await;
        for command in 0..10 {
            let pause = if student % 2 == 1 { command * 1000 } else { random.gen_range(1000..12_000) };
            tokio::time::sleep(Duration::from_millis(pause + random.gen_range(60..72))).await;
            let put = PutRequest::new(format!("k{command}"), "v");
            session.cluster().etcd_client("etcdctl").put(put).await.unwrap();
        }
        session.answer("id", json!("none")).await.unwrap();
        tokio::time::sleep(Duration::from_millis(100)).await;
        session.export().await
    })
}

/// Grades a file as the grader does.
fn fingerprint(lab: &LabFolder, text: String) -> Fingerprint {
    let files = MemoryFiles([("submission.yaml".to_owned(), text.into_bytes())].into());
    let submission = load_submission(&files, "", &lab.lab).unwrap();
    summarize_work(lab, &submission, &grade(lab, &submission, &GradeOptions::default())).fingerprint
}

fn findings(prints: &[Fingerprint]) -> Vec<Finding> {
    let names: Vec<String> = (0..prints.len()).map(|index| index.to_string()).collect();
    find(&names.iter().map(String::as_str).zip(prints).collect::<Vec<_>>())
}

fn retime(submission: &mut Submission, time: impl Fn(u64) -> u64) {
    for at in submission.steps.iter_mut().filter_map(|step| step.at.as_mut()) {
        *at = LabDuration(Duration::from_millis(time(at.0.as_millis() as u64)));
    }
}

const DISGUISES: u64 = 6;

fn disguised(mut copy: Submission, disguise: u64) -> String {
    let played = copy.played.as_mut().unwrap();
    played.student = Some("somebody else".to_owned());
    // All but the first two disguises also hide the seed.
    played.chance += u64::from(disguise > 1) * (1 + disguise);
    match disguise {
        0 => return format!("# My own work\r\n{:#}", json!(copy)),
        1 => retime(&mut copy, |_| 4200),
        2 => copy.played = None,
        3 => retime(&mut copy, |at| at + 2500),
        4 => retime(&mut copy, |at| at * 13 / 10 + 700),
        _ => {
            copy.steps.remove(1);
            let mut added = copy.steps[7].clone();
            added.at = added.at.map(|at| LabDuration(at.0 + Duration::from_millis(333)));
            copy.steps.insert(8, added);
        }
    }
    copy.to_yaml()
}

#[test]
fn independent_runs_are_not_flagged_and_disguised_copies_are() {
    let lab = lab();
    let students = labkit_test_host::number_in("LABKIT_SEEDS").unwrap_or(0).max(2 * DISGUISES);
    let plays: Vec<Submission> = (0..students).map(|student| play(&lab, student)).collect();
    let mut prints: Vec<Fingerprint> = plays.iter().map(|play| fingerprint(&lab, play.to_yaml())).collect();
    assert_eq!(findings(&prints), []);

    let copies = (students / 4).max(DISGUISES);
    prints.extend(
        (0..copies).map(|n| fingerprint(&lab, disguised(plays[2 * n as usize].clone(), n % DISGUISES))),
    );
    let shared_runs = findings(&prints).into_iter().filter(|found| found.evidence != [Evidence::SeedRemoved]);
    let found: Vec<Vec<String>> = shared_runs.map(|found| found.students).collect();
    let expected: Vec<Vec<String>> =
        (0..copies).map(|n| vec![(2 * n).to_string(), (students + n).to_string()]).collect();
    assert_eq!(found, expected);
}

#[test]
fn a_single_submission_is_flagged_if_it_is_the_solution_or_has_lost_its_seed() {
    let mut lab = lab();
    let evidence = |lab: &LabFolder, submission: &Submission| -> Vec<Evidence> {
        findings(&[fingerprint(lab, submission.to_yaml())])
            .into_iter()
            .flat_map(|found| found.evidence)
            .collect()
    };
    let mut edited = lab.solution.clone();
    edited.steps.remove(1);
    edited.steps.push(serde_json::from_value(json!({"etcdctl": "get k9"})).unwrap());
    assert_eq!(evidence(&lab, &edited), [Evidence::Solution]);
    assert_eq!(evidence(&lab, &lab.start), []);
    assert_eq!(evidence(&lab, &Submission { played: None, ..play(&lab, 1) }), [Evidence::SeedRemoved]);

    // A recorded solution has the same steps as an honest student.
    lab.solution = play(&lab, 1);
    assert_eq!(evidence(&lab, &play(&lab, 3)), []);
    assert_eq!(evidence(&lab, &lab.solution), [Evidence::Solution]);
}

#[test]
fn a_generated_id_links_a_copy_without_times_unless_the_page_shows_it() {
    let (mut lab, id) = (lab(), "9f1b33bd-db01-4764-89c7-91971b1e3565");
    let (mut original, mut copy) = (play(&lab, 0), Submission::new("made"));
    original.answers.insert("id".to_owned(), json!(id));
    copy.answers.insert("id".to_owned(), json!(id.to_uppercase()));
    let found = |lab: &LabFolder| findings(&[&original, &copy].map(|one| fingerprint(lab, one.to_yaml())));
    assert_eq!(found(&lab)[0].evidence, [Evidence::SameId { id: id.to_owned() }]);
    lab.readme.values_mut().for_each(|page| page.push_str(id));
    assert_eq!(found(&lab), []);
}
