//! Tests `labkit timeline`.

use clap::Parser;
use labkit_commands::timeline::{self, TimelineArguments};
use labkit_screen::Exit::Passed;
use serde_json::Value;

use crate::student::{Student, play};

const LAB: &str = "\
cluster: {etcd: {members: 1}}
tasks:
  - id: write
    checks: [{id: key, title: The key exists, points: 1, etcd: {keys: [{key: c, value: x}]}}]
";

#[derive(Parser)]
struct CommandLine {
    #[command(flatten)]
    arguments: TimelineArguments,
}

async fn output(student: &Student, line: &str) -> String {
    let arguments = CommandLine::parse_from(line.split(' ')).arguments;
    student.check(timeline::run(&student.screen, &student.lab, &arguments), Passed, &[]).await
}

#[test]
fn thorough_a_filtered_timeline_says_how_many_messages_it_omits() {
    play(LAB, None, async |student| {
        student.put("b", b"x").await;
        for _ in 0..800 {
            student.put("a", b"x").await;
        }
        let json = output(student, "timeline --object key/a --format json").await;
        let count = serde_json::from_str::<Value>(&json).unwrap()["leftOut"][0]["count"].as_u64().unwrap();
        assert!(count >= 100, "{count}");
        assert!(
            output(student, "timeline --object key/a").await.contains(&format!("… {count} messages omitted"))
        );
        assert!(!output(student, "timeline --object key/b").await.contains("omitted"));
    });
}
