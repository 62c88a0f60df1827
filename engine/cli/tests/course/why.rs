//! Asks `why` about the application of a drill, and compares the answer with `why.txt`.

use labkit_cluster::Cluster;
use labkit_course::drills::{Catalogue, Drill};
use labkit_course::load_lab;
use labkit_live::session::Session;
use labkit_sim::Pace;
use labkit_why::{Explanation, Question, State};

use crate::files::DRILLS;

/// A line of `why.txt`.
struct Expected {
    asked: &'static str,
    broken: &'static str,
}

fn expected(cause: &str) -> Expected {
    let line = include_str!("why.txt").lines().find_map(|line| line.strip_prefix(cause)?.strip_prefix(' '));
    let line = line.unwrap_or_else(|| panic!("why.txt has no line for {cause}"));
    let (asked, broken) = line.split_once(' ').unwrap();
    Expected { asked, broken }
}

/// `why.txt` has a line for each cause.
pub fn check_table() {
    for cause in DRILLS.catalogues.iter().flat_map(|catalogue| catalogue.causes.keys()) {
        expected(cause);
    }
}

/// `why` finds no fault in an application without causes.
pub fn check_healthy(catalogue: &Catalogue) {
    let any_cause = catalogue.causes.keys().next().unwrap();
    let answer = ask(&catalogue.unnumbered(Vec::new()), expected(any_cause).asked);
    let has_remarks = answer.links.iter().skip(1).any(|link| link.at_ms.is_none());
    assert_eq!(answer.state, State::Healthy, "{answer:#?}");
    assert!(!has_remarks, "{answer:#?}");
}

/// `why` names the part that the drill's only cause has broken, and blames no other.
pub fn check_broken(drill: &Drill<'_>) {
    let (cause, _) = drill.causes[0];
    let Expected { asked, broken } = expected(cause);
    let answer = ask(drill, asked);
    let names_node = |text: &str| broken.strip_prefix("node/").is_some_and(|node| text.contains(node));
    let is_in_chain =
        answer.links.iter().skip(1).any(|link| link.subject.starts_with(broken) || names_node(&link.text.en));
    let is_subject = answer.state == State::Stuck && answer.links[0].subject == broken;
    assert!(is_in_chain || is_subject, "{broken} is not named: {answer:#?}");
    assert!(answer.cause.as_ref().is_none_or(|blamed| blamed == broken), "{broken} is broken: {answer:#?}");
}

/// Asks until no link is withheld.
fn ask(drill: &Drill<'_>, object: &str) -> Explanation {
    let lab = load_lab(&drill.files(), &drill.name()).unwrap();
    labkit_sim::run(Pace::Virtual, 1, |world| async move {
        let cluster = Cluster::boot(&world, &lab.lab.cluster).await.unwrap();
        let session = Session::start(lab, cluster, 1).await;
        session.check().await;
        loop {
            let question = Question { object, namespace: None, history: false };
            let answer = session.why(question, false).await.unwrap();
            if answer.withheld == 0 {
                return answer;
            }
        }
    })
}
