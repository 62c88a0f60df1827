//! Grades homework whose objects the student names. Its points follow from what it does, whatever the names, the order of the
//! files and the objects that are left over. `LABKIT_SEEDS` sets the number of homeworks.

use labkit_course::{Homework, LabFolder};
use labkit_notation::manifests::ManifestFile;
use labkit_replay::{GradeOptions, grade};
use labkit_reports::report::{Report, Unconfirmed};
use labkit_sim::{Rng, Seed};
use labkit_test_host::seeds;
use rand::Rng as _;
use rand::seq::SliceRandom;
use serde_json::{Value, json};

use crate::one_judge::lab_with_tasks;

/// A Deployment with its ConfigMap and its Service. Each of these flags earns points.
#[derive(Clone, Copy)]
struct Tier {
    /// Tells the tiers apart.
    port: usize,
    has_settings: bool,
    is_selected: bool,
    /// Only a trial shows this.
    survives_hang: bool,
}

impl Tier {
    fn right(number: usize) -> Tier {
        Tier { port: 8000 + number, has_settings: true, is_selected: true, survives_hang: true }
    }

    fn points(self) -> u32 {
        1 + 2 * u32::from(self.has_settings) + 3 * u32::from(self.is_selected) + u32::from(self.survives_hang)
    }

    fn objects(self, mut name: impl FnMut() -> String) -> Vec<Value> {
        let workload = name();
        let settings = name();
        let mut container = json!({
            "name": "main", "image": "nginx", "ports": [{"containerPort": self.port}],
            "envFrom": [{"configMapRef": {"name": settings}}],
        });
        if self.survives_hang {
            container["livenessProbe"] = json!({"httpGet": {"port": 80}, "periodSeconds": 2});
        }
        let labels = json!({"app": workload});
        let selected = if self.is_selected { workload.as_str() } else { "nothing" };
        let template = json!({"metadata": {"labels": labels}, "spec": {"containers": [container]}});
        vec![
            json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": workload},
                "spec": {"selector": {"matchLabels": labels}, "template": template}}),
            json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": settings},
                "data": {"MODE": if self.has_settings { "fast" } else { "slow" }}}),
            json!({"apiVersion": "v1", "kind": "Service", "metadata": {"name": name()},
                "spec": {"selector": {"app": selected}, "ports": [{"port": 80}]}}),
        ]
    }
}

fn checks_of_tier(number: usize, has_trial: bool) -> Vec<Value> {
    let workload = format!("${{w{number}}}");
    let with_container =
        |container: Value| json!({"spec": {"template": {"spec": {"containers": [container]}}}});
    let port = with_container(json!({"ports": [{"containerPort": Tier::right(number).port}]}));
    let uses_settings =
        with_container(json!({"envFrom": [{"configMapRef": {"name": format!("${{c{number}.name}}")}}]}));
    let mut checks = vec![
        json!({"id": format!("port-{number}"), "points": 1, "some": {format!("w{number}"): "deployments"},
            "has": {"fields": port}}),
        json!({"id": format!("settings-{number}"), "points": 2, "after": [format!("port-{number}")],
            "some": {format!("c{number}"): "configmaps"},
            "all": [{"has": {"of": workload, "fields": uses_settings}}, {"has": {"fields": {"data": {"MODE": "fast"}}}}]}),
        json!({"id": format!("service-{number}"), "points": 3, "after": [format!("port-{number}")],
            "some": {format!("s{number}"): "services"},
            "has": {"fields": {"spec": {"selector": {"app": format!("${{w{number}.name}}")}}}}}),
    ];
    if has_trial {
        checks.push(json!({"id": format!("hang-{number}"), "points": 1, "after": [format!("port-{number}")],
            "of": workload, "when": ["hang"], "pods": {"are": "Restarted"}}));
    }
    checks.iter_mut().for_each(|check| check["title"] = json!("A check"));
    checks
}

fn lab_of(tier_count: usize, has_trial: bool) -> LabFolder {
    let checks: Vec<Value> = (0..tier_count).flat_map(|number| checks_of_tier(number, has_trial)).collect();
    lab_with_tasks(&[json!({"id": "work", "checks": checks})])
}

/// Grades the objects of these tiers under random names, in random files.
fn grade_tiers(lab: &LabFolder, tiers: &[Tier], rng: &mut Rng) -> Report {
    let mut name = || format!("n{:08x}", rng.r#gen::<u32>());
    let objects: Vec<Value> = tiers.iter().flat_map(|tier| tier.objects(&mut name)).collect();
    let file = |object: &Value| ManifestFile {
        path: format!("{}.yaml", name()),
        content: Ok(serde_yaml::to_string(object).unwrap().into_bytes()),
    };
    let files: Vec<ManifestFile> = objects.iter().map(file).collect();
    let report = grade(lab, &Homework::of(&lab.lab, &files).unwrap().submission, &GradeOptions::default());
    assert_eq!(report.bugs, [""; 0]);
    report
}

#[test]
fn points_depend_neither_on_names_nor_on_the_order_of_files_nor_on_leftovers() {
    for seed in 0..seeds(6, 60) {
        let mut rng = Seed(seed).stream("homework");
        let draw = |number| Tier {
            has_settings: rng.gen_bool(0.7),
            is_selected: rng.gen_bool(0.7),
            survives_hang: rng.gen_bool(0.7),
            ..Tier::right(number)
        };
        let mut tiers: Vec<Tier> = (0..2 + seed as usize % 2).map(draw).collect();
        let lab = lab_of(tiers.len(), true);
        let deserved: u32 = tiers.iter().map(|tier| tier.points()).sum();
        // An earlier attempt is no better than the tier, and may differ from it only in a trial.
        let tier = *tiers.choose(&mut rng).unwrap();
        tiers.push(Tier { survives_hang: false, is_selected: tier.is_selected && rng.gen_bool(0.7), ..tier });
        let report = grade_tiers(&lab, &tiers, &mut rng);
        assert_eq!(report.points, deserved, "seed {seed}: {:?}", report.failed());
        assert!(report.checks().all(|(_, check)| check.unconfirmed.is_none()), "seed {seed}");
    }
}

#[test]
fn thirty_aliases_get_their_verdict() {
    let lab = lab_of(10, false);
    let mut tiers: Vec<Tier> = (0..10).map(Tier::right).collect();
    tiers[3].has_settings = false;
    tiers[8].is_selected = false;
    let report = grade_tiers(&lab, &tiers, &mut Seed(1).stream("names"));
    assert_eq!(report.failed(), ["work/settings-3", "work/service-8"]);
    assert!(report.checks().all(|(_, check)| check.unconfirmed.is_none()));
}

#[test]
fn a_search_that_reaches_its_limit_does_not_confirm_a_failure() {
    // Twelve aliases want the setting that only eleven objects have, which takes every order to prove.
    let check = |number| {
        json!({"id": format!("c{number}"), "title": "A check", "points": 1, "some": {format!("c{number}"): "configmaps"},
            "has": {"fields": {"data": {"MODE": "fast"}}}})
    };
    let lab = lab_with_tasks(&[json!({"id": "work", "checks": (0..12).map(check).collect::<Vec<_>>()})]);
    let tiers: Vec<Tier> =
        (0..12).map(|number| Tier { has_settings: number > 0, ..Tier::right(number) }).collect();
    let report = grade_tiers(&lab, &tiers, &mut Seed(1).stream("names"));
    let unconfirmed: Vec<_> = report.checks().filter_map(|(_, check)| check.unconfirmed).collect();
    assert_eq!((report.points, unconfirmed), (11, vec![Unconfirmed::Choice]));
}
