//! Tests every lab of the course as `labkit lint` does: start/ does not pass, the solution gets full marks, and each
//! wrong solution fails exactly the checks that it names. With five or more seeds, as in `just soak`, every mutant of
//! the solution must also lose points or be declared equivalent, the probes must find nothing, and the same seed must
//! give the same report.

use labkit_lab::executor::in_order;
use labkit_lab::{LabFolder, lint_drills, lint_lab, lint_without_mutants};
use labkit_tests::chaos::seeds;
use labkit_tests::course::{drills, grade_own, lab, lab_names};

#[track_caller]
fn check_lab(lab: &LabFolder) {
    let name = lab.name();
    // Lint grades many submissions with each seed, so a fifth of the usual number is enough.
    let lint_seeds = seeds() / 5;
    let result = if lint_seeds == 0 {
        lint_without_mutants(&with_fewer_programs(lab), 1)
    } else {
        lint_lab(lab, lint_seeds)
    };
    assert_eq!(result.problems, [], "{name}");
    assert!(result.runs >= result.seeds * 4, "{name}: start, solution and two wrong ones");
    let pasted =
        labkit_sim::run(labkit_sim::Pace::Virtual, 1, |world| labkit_live::paste(world, lab)).unwrap();
    assert!(4 * pasted.points <= pasted.points_max, "{name}: {pasted:?}");
    if lint_seeds > 0 {
        let survivors: Vec<&str> = result.survivors.iter().map(|survivor| survivor.mutant.as_str()).collect();
        assert_eq!(survivors, [""; 0], "{name}: mistakes that cost nothing, and are not declared equivalent");
        assert_eq!(result.findings, [], "{name}: pauses that cost points, or shortcuts that earn some");
        assert!(result.mutants > 0 && result.mutants > 2 * result.equivalent.len() as u64, "{name}");
        the_same_seed_gives_the_same_report(lab);
    }
}

/// A program takes dozens of runs to grade, so only every fourth wrong one is kept.
fn with_fewer_programs(lab: &LabFolder) -> LabFolder {
    let step = if lab.skeletons.is_empty() { 1 } else { 4 };
    let mut fewer = lab.clone();
    fewer.wrong = fewer.wrong.into_iter().step_by(step).collect();
    fewer
}

fn the_same_seed_gives_the_same_report(lab: &LabFolder) {
    let report = |seed| grade_own(lab, "solution", &lab.solution, seed).to_json();
    let (first, again) = (report(5), report(5));
    let differing = first.lines().zip(again.lines()).find(|(first, again)| first != again);
    assert_eq!(differing, None, "{}: two runs of one seed differ", lab.name());
    assert_eq!(again.len(), first.len());
}

macro_rules! test_labs {
    ($($test:ident)*) => {
        /// One test per lab, named after the lab.
        mod lint {
            $(
                #[test]
                fn $test() {
                    super::check_lab(&super::lab(&stringify!($test).replace('_', "-")));
                }
            )*
        }

        #[test]
        fn every_lab_has_a_test() {
            let tested = [$(stringify!($test).replace('_', "-")),*];
            let missing: Vec<String> = lab_names().into_iter().filter(|lab| !tested.contains(lab)).collect();
            assert_eq!(missing, [""; 0]);
        }
    };
}

test_labs! {
    run_a_pod keep_it_running find_it_by_name write_it_down keep_the_data read_a_failure
    fact_check_the_textbook follow_one_pod remove_one_organ the_first_pod two_files_same_flags
    inside_the_store key_value_by_hand kill_the_leader leases_and_locks lost_quorum raft_in_slow_motion
    restore_a_snapshot time_machine apply_twice lost_update rest_by_curl two_servers_die webhook_outage
    who_are_you black_friday finalizers level_not_edge quarantine rollout_and_undo thirteen_arrows
    your_own_controller a_node_dies be_the_scheduler crash_loop filter_score_bind pending_detective preemption
    service_plumbing the_pod_that_returns black_box_outage boot_the_textbook break_a_certificate
    drain_with_a_budget follow_the_audit_trail leader_election ask_the_cloud three_interfaces replace_a_member
    single_sign_on scale_on_metrics spread_the_replicas open_the_door secrets_at_rest final_exam
    write_a_controller clean_up_outside write_a_webhook pack_the_nodes elect_a_leader
}

/// Without `just soak`, only every tenth cause is tested, and only the main application's drawn drills.
#[test]
fn drills_are_broken_and_their_repairs_earn_all_points() {
    let is_quick = seeds() < 5;
    for (index, catalogue) in drills().catalogues.iter().enumerate() {
        let causes = catalogue.causes.keys().map(String::as_str).step_by(if is_quick { 20 } else { 1 });
        let drawn = if is_quick && index > 0 { 0 } else { seeds().try_into().unwrap() };
        let result = lint_drills(catalogue, &Vec::from_iter(causes), drawn, &in_order);
        assert_eq!(result.problems, [], "{}", result.lab);
    }
}

#[test]
fn the_practice_exam_covers_every_topic() {
    let drills = drills();
    let domains = &drills.exam.as_ref().unwrap().domains;
    let topics = domains.iter().flat_map(|domain| &domain.topics).map(String::as_str);
    assert_eq!(drills.topics(), topics.collect());
}

/// Students share and submit drills by number, so a change of the catalogue must be deliberate.
#[test]
fn the_numbers_of_drills_keep_their_causes() {
    let catalogue = drills().catalogues.remove(0);
    let causes = (1..=1000).flat_map(|number| catalogue.draw(number).causes);
    let names: Vec<&str> = causes.map(|(name, _)| name.as_str()).collect();
    assert!(catalogue.causes.keys().all(|name| names.contains(&name.as_str())));
    assert_eq!(labkit_sim::seed::fnv1a(names.join(" ").as_bytes()), 5_287_980_285_517_652_138);
}
