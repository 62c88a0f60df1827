//! Asks `why` about the broken application of each drill.

use labkit_lab::drills::Drill;
use labkit_lab::why::{Explanation, Question, State};
use labkit_lab::{load_drills, load_lab};
use labkit_sim::Pace;

use crate::{course_files, in_session};

const EXPECTED: &str = include_str!("../../testdata/why/drills.txt");

/// Asks until no link is withheld.
fn ask(drill: &Drill<'_>, object: &str) -> Explanation {
    let lab = load_lab(&drill.files(), &drill.name()).unwrap();
    in_session(&lab, Pace::Virtual, 1, async |session| {
        session.check().await;
        loop {
            let answer = session.why(Question { object, namespace: None, history: false }).await.unwrap();
            if answer.withheld == 0 {
                return answer;
            }
        }
    })
}

/// `LABKIT_CAUSES=all` tries every cause, and a list of names tries those.
#[test]
fn why_names_the_broken_part_of_a_drill_and_blames_no_other() {
    let catalogue = load_drills(&course_files()).unwrap().unwrap();
    let chosen = std::env::var("LABKIT_CAUSES").unwrap_or("none,role-verb,etcd-manifest".to_owned());
    let is_chosen = |name: &str| chosen == "all" || chosen.split(',').any(|own| own == name);
    let rows = EXPECTED.lines().skip(1).map(|line| Vec::from_iter(line.split(' ')));
    let rows = Vec::from_iter(rows);
    let mut misses = Vec::new();
    for (name, cause) in catalogue.causes.iter() {
        let row = rows.iter().find(|row| row[0] == name).unwrap_or_else(|| panic!("drills.txt lacks {name}"));
        if !is_chosen(name) {
            continue;
        }
        let mut drill = catalogue.draw(1);
        drill.causes = vec![(name, cause)];
        let (answer, broken) = (ask(&drill, row[1]), row[2]);
        let lines =
            Vec::from_iter(answer.links.iter().map(|link| format!("  {}: {}", link.subject, link.text.en)));
        println!("{name}: {:?}\n{}", answer.cause, lines.join("\n"));
        let in_text = |text: &str| broken.strip_prefix("node/").is_some_and(|node| text.contains(node));
        let is_named = answer.links.iter().any(|link| link.subject == broken || in_text(&link.text.en));
        if answer.state != State::Stuck || !is_named || answer.cause.is_some_and(|cause| cause != broken) {
            misses.push(name);
        }
    }
    assert_eq!(misses, [""; 0]);
    if is_chosen("none") {
        let mut healthy = catalogue.draw(1);
        healthy.causes.clear();
        let answer = ask(&healthy, "service/frontend");
        assert_eq!(answer.state, State::Healthy, "{answer:?}");
    }
}
