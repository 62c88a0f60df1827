//! Tests the comparison of times and IDs on large generated classes. `tests/it/copies.rs` uses real live runs.

use labkit_sim::Seed;
use rand::Rng as _;

use super::*;

fn timed(at_ms: impl IntoIterator<Item = u64>) -> Fingerprint {
    let step = |at_ms| StepTime { task: None, at_ms, skips_time: false };
    Fingerprint { times: Times::of(at_ms.into_iter().map(step)), ..Fingerprint::default() }
}

/// The times of a student who types a command with probability `typed`, and otherwise pastes it after a `sleep`.
fn play(seed: u64, typed: f64) -> Vec<u64> {
    let mut random = Seed(seed).stream("play");
    let sleeps = [1200, 0, 5000, 0, 3000, 10_000, 0, 2000, 30_000, 7000, 0, 4000];
    let mut at = 0;
    let step = |sleep: u64| {
        let pause =
            if random.gen_bool(typed) { (random.gen_range(7.0..10.5f64)).exp() as u64 } else { sleep };
        at += pause + random.gen_range(60..72);
        at
    };
    sleeps.map(step).into()
}

fn findings(class: &[Fingerprint]) -> Vec<Finding> {
    let names: Vec<String> = (0..class.len()).map(|index| index.to_string()).collect();
    find(&names.iter().map(String::as_str).zip(class).collect::<Vec<_>>())
}

#[test]
fn a_copy_of_an_attempt_that_does_not_count_is_found() {
    let student = |seed, earlier| Fingerprint {
        seed: Some(seed),
        attempt_seeds: [earlier, seed].into(),
        ..Fingerprint::default()
    };
    let found = findings(&[student(2, 1), student(4, 3), student(1, 1)]);
    let students = vec!["0".to_owned(), "2".to_owned()];
    assert_eq!(found, [Finding { students, evidence: vec![Evidence::SameSeed { seed: 1 }] }]);
}

#[test]
fn independent_times_never_match() {
    for round in 0..labkit_test_host::seeds(1, 2) {
        for (size, typed) in [(1000, 1.0), (1000, 0.3), (1000, 0.0), (30, 0.1), (3, 0.0), (2, 0.0)] {
            let class: Vec<Fingerprint> = (0..size).map(|n| timed(play(round * 1000 + n, typed))).collect();
            assert_eq!(findings(&class), [], "round {round}: {size} students who type {typed}");
        }
    }
}

#[test]
fn edited_times_are_found_in_a_large_class() {
    let mut class: Vec<Fingerprint> = (0..1000).map(|n| timed(play(n, 1.0))).collect();
    for original in 0..50 {
        let mut times = play(original as u64, 1.0);
        match original % 3 {
            0 => drop(times.remove(original % 12)),
            1 => times.insert(9, times[8] + 1234 * (times[9] - times[8]) / 3000),
            _ => {}
        }
        let (scale, shift) = ([1.0, 1.0, 1.37, 0.8, 2.0][original % 5], [0, 4321][original % 2]);
        class.push(timed(times.into_iter().map(|at| (at as f64 * scale).round() as u64 + shift)));
    }
    let found: Vec<Vec<String>> = findings(&class).into_iter().map(|finding| finding.students).collect();
    let expected: Vec<Vec<String>> = (0..50).map(|n| vec![n.to_string(), (1000 + n).to_string()]).collect();
    assert_eq!(found, expected);
}

#[test]
fn copies_of_one_run_are_a_single_finding() {
    let print = Fingerprint { seed: Some(70_000), ..timed(play(1, 1.0)) };
    let found = findings(&vec![print; 40]);
    let evidence = [Evidence::SameSeed { seed: 70_000 }, Evidence::SameTimes { intervals: 12 }];
    assert_eq!((found.len(), found[0].students.len(), &found[0].evidence[..]), (1, 40, &evidence[..]));
}

const SKELETON: &str =
    "async function reconcile(key, api) {\n  const site = await api.get('Website', key);\n";

/// The skeleton, followed by random statements that use `variable`.
fn program(seed: u64, lines: usize, variable: &str) -> String {
    let mut random = Seed(seed).stream("program");
    let line = |_| {
        let [field, other, limit] = [0; 3].map(|_| random.gen_range(0..50u32));
        format!(
            "  if ({variable}.spec.f{field} === {limit}) await api.patch({variable}, {{f{other}: 'x'}});\n"
        )
    };
    format!("{SKELETON}{}}}", (0..lines).map(line).collect::<String>())
}

fn with_source(source: &str) -> Fingerprint {
    Fingerprint { passages: Passages::of(&[source], &[SKELETON]), ..Fingerprint::default() }
}

#[test]
fn a_disguised_program_is_found_in_a_large_class() {
    let mut class: Vec<Fingerprint> = (0..200).map(|n| with_source(&program(n, 16, "site"))).collect();
    let disguised = program(7, 17, "w").replace(";\n", " // it's mine\n\n").replace("'x'", "\"x\",");
    class.push(with_source(&disguised.replace("===", "/* equal */ ==")));
    let found = findings(&class);
    assert_eq!(found.len(), 1, "{found:?}");
    assert_eq!(found[0].students, ["7", "200"]);
    assert!(matches!(found[0].evidence[..], [Evidence::SimilarSource { percent: 90.. }]), "{found:?}");
}

#[test]
fn equal_programs_are_reported_unless_they_are_short_or_given() {
    let (short, long) = (program(1, 3, "site"), program(1, 12, "site"));
    assert_eq!(findings(&vec![with_source(&short); 2]), []);
    let given = Fingerprint { passages: Passages::of(&[&long], &[&long]), ..Fingerprint::default() };
    assert_eq!(findings(&vec![given; 2]), []);
    assert_eq!(findings(&vec![with_source(&long); 40])[0].students.len(), 40);
}

#[test]
fn an_id_counts_only_if_one_of_the_runs_has_generated_it() {
    let count = |id: &str, own: &[bool], others: usize| {
        let holder = |(seed, is_own): (u64, &bool)| Fingerprint {
            seed: Some(seed),
            ids: [(id.to_owned(), *is_own)].into(),
            ..Fingerprint::default()
        };
        let others = vec![Fingerprint::default(); others];
        findings(&(0..).zip(own).map(holder).chain(others).collect::<Vec<_>>()).len()
    };
    let (uid, pod) = ("9f1b33bd-db01-4764-89c7-91971b1e3565", "cart-5bf5b85455-gr87m");
    assert_eq!(count(uid, &[false, true], 1000), 1);
    assert_eq!(count(uid, &[false, false], 0), 0, "two wrong answers from the book");
    assert_eq!(count(uid, &[true, true, true], 0), 0, "a manifest from a tutorial");
    assert_eq!([30, 1000].map(|others| count(pod, &[true, false], others)), [1, 0], "pod names can collide");
}
