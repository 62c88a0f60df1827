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
            let answer =
                session.why(Question { object, namespace: None, history: false }, false).await.unwrap();
            if answer.withheld == 0 {
                return answer;
            }
        }
    })
}

/// `LABKIT_CAUSES=all` tries every cause and every healthy application, and a list of names tries those.
#[test]
fn why_names_the_broken_part_of_a_drill_and_blames_no_other() {
    let drills = load_drills(&course_files()).unwrap().unwrap();
    let chosen =
        std::env::var("LABKIT_CAUSES").unwrap_or("main,role-verb,etcd-manifest,namespace-label".to_owned());
    let is_chosen = |name: &str| chosen == "all" || chosen.split(',').any(|own| own == name);
    let rows = Vec::from_iter(EXPECTED.lines().skip(1).map(|line| Vec::from_iter(line.split(' '))));
    let row = |name: &str| {
        rows.iter().find(|row| row[0] == name).unwrap_or_else(|| panic!("drills.txt lacks {name}"))
    };
    let mut misses = Vec::new();
    for catalogue in &drills.catalogues {
        let mut drill = catalogue.draw(1);
        let object = row(drill.causes[0].0)[1];
        for (name, cause) in &catalogue.causes {
            let broken = row(name)[2];
            if !is_chosen(name) {
                continue;
            }
            drill.causes = vec![(name, cause)];
            let answer = ask(&drill, object);
            let in_text = |text: &str| broken.strip_prefix("node/").is_some_and(|node| text.contains(node));
            let is_named = answer
                .links
                .iter()
                .skip(1)
                .any(|link| link.subject.starts_with(broken) || in_text(&link.text.en))
                || (answer.state == State::Stuck && answer.links[0].subject == broken);
            if !is_named || answer.cause.as_ref().is_some_and(|cause| cause != broken) {
                misses.push((name, Vec::from_iter(answer.links.into_iter().map(|link| link.text.en))));
            }
        }
        if is_chosen(&catalogue.application) {
            drill.causes.clear();
            let answer = ask(&drill, object);
            let has_remarks = answer.links.iter().skip(1).any(|link| link.at_ms.is_none());
            assert_eq!((answer.state, has_remarks), (State::Healthy, false), "{answer:?}");
        }
    }
    assert!(misses.is_empty(), "{misses:#?}");
}
