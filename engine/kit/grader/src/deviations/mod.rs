//! Finds how a submission differs from the solution of a drafted assignment, by a replay with the lab's facts.
//! `additions` finds the fields that only the submission has, and `own_value` its values in the other ones.

mod additions;
mod own_value;

use std::collections::{BTreeMap, BTreeSet};

use labkit_api::json::Json;
use labkit_course::{Facts, LabFolder, PART_OF, PODS_WORK, Ruling, Submission, hash_of};
use labkit_notation::objects::ObjectRef;
use labkit_notation::written::written;
use labkit_objects::Object;
use labkit_objects::kinds::Pod;
use labkit_replay::{GradeOptions, GradedRun, Grading, Keep, for_verdicts};
use labkit_reports::report::{
    CheckReport, Deviation, Doubt, Gains, OwnValue, Question, Reading, Report, Verdict, Work,
};
use labkit_run::findings::pod_status;
use labkit_text::{Text, text};
use serde::Deserialize;
use serde_json::{Value, json};

/// Maximum number of a submission's pods that the desk lists.
const PODS_MAX: usize = 20;

/// The objects that the aliases stand for in a run.
type Chosen = BTreeMap<String, Value>;

/// A lab with its facts as checks, and the objects of its solution.
pub(crate) struct Model {
    lab: LabFolder,
    chosen: Chosen,
}

impl Model {
    /// Replays the solution. Returns `None` if the lab has no valid facts.
    pub fn of(lab: &LabFolder) -> Option<Model> {
        let lab = lab.with_facts()?;
        let run = Grading::of(&lab, &lab.solution, &for_verdicts("solution", 1)).run(Keep::Observation);
        let chosen = chosen_objects(&run.report, &run.observation.objects());
        Some(Model { lab, chosen })
    }

    /// Replays a submission, and notes its differences and its pods in `work`. `graded` is its report without the facts.
    /// Returns the bugs of that replay. With one, differences may be missing, so there must be no grade.
    pub fn compare(&self, submission: &Submission, graded: &Report, work: &mut Work) -> Vec<String> {
        let options = GradeOptions {
            seed: graded.seed,
            skips_timeline: true,
            reveal_answers: true,
            ..GradeOptions::default()
        };
        let GradedRun { report, observation, .. } =
            Grading::of(&self.lab, submission, &options).run(Keep::Observation);
        let objects = observation.objects();
        let chosen = chosen_objects(&report, &objects);
        let in_task = |(task, _): &(&str, &CheckReport)| *task == self.facts().task;
        let is_check = |id: &str| graded.checks().filter(in_task).any(|(_, check)| check.id == id);
        let of_facts = report.checks().filter(|(_, check)| !is_check(&check.id));
        let results = graded.checks().chain(of_facts).filter(in_task).map(|(_, check)| check);
        let mut failed: Vec<&CheckReport> =
            results.filter(|check| check.verdict == Verdict::Failed).collect();
        let missing: Vec<&String> = self.chosen.keys().filter(|alias| !chosen.contains_key(*alias)).collect();
        for alias in &missing {
            let following: Vec<&CheckReport> =
                failed.iter().copied().filter(|check| self.uses(&check.id, alias)).collect();
            work.deviations.extend(self.missing_object(alias, &following, is_check));
        }
        failed.retain(|check| !missing.iter().any(|alias| self.uses(&check.id, alias)));
        // A workload that does not run explains its pods already.
        let is_about_running = |check: &&CheckReport| {
            self.facts().find(&check.id).is_some_and(|fact| fact.get("runs").is_some())
        };
        if !is_check(PODS_WORK) && failed.iter().any(is_about_running) {
            failed.retain(|check| check.id != PODS_WORK);
        }
        let is_detail = |id: &str| {
            self.facts().lineage(id).skip(1).any(|whole| failed.iter().any(|check| check.id == whole))
        };
        for check in failed.iter().filter(|check| is_check(&check.id) || !is_detail(&check.id)) {
            let CheckReport { id, title, finding, .. } = (*check).clone();
            let value = self.own_value(&id, &chosen, &objects);
            work.deviations.push(Deviation { id, title, finding, value, ..Deviation::default() });
        }
        for (alias, own) in &chosen {
            let Some(wanted) = self.chosen.get(alias) else { continue };
            let mut added = additions::between(
                wanted,
                own,
                alias,
                &self.selection(alias),
                submission,
                &self.lab.solution,
            );
            added.retain(|new| self.facts().find(&new.id).is_none());
            work.deviations.append(&mut added);
        }
        let hash = hash_of(&json!([submission.steps, submission.unapplied, submission.files]));
        work.deviations.iter_mut().for_each(|deviation| deviation.work.clone_from(&hash));
        work.pods = pods(objects);
        report.bugs.clone()
    }

    fn facts(&self) -> &Facts {
        self.lab.facts.as_ref().expect("a model has facts")
    }

    /// Returns what a submission has instead, if a fact is about the fields of one object.
    fn own_value(&self, id: &str, chosen: &Chosen, objects: &[Value]) -> Option<OwnValue> {
        let has = self.facts().find(id)?.get("has")?;
        let object = if let Some((_, object)) =
            chosen.iter().find(|(alias, _)| has["of"] == format!("${{{alias}}}"))
        {
            object
        } else {
            let of = ObjectRef::deserialize(&has["of"]).ok()?;
            objects.iter().find(|object| of.names(object))?
        };
        own_value::of(&has["fields"], object)
    }

    fn definitions(&self) -> impl Iterator<Item = &Value> {
        self.lab.definition()["tasks"].items().iter().flat_map(|task| task["checks"].items())
    }

    fn uses(&self, id: &str, alias: &str) -> bool {
        self.definitions().any(|check| check["id"] == id && check["some"].get(alias).is_some())
    }

    fn selection(&self, alias: &str) -> Value {
        self.definitions().find_map(|check| check["some"].get(alias)).cloned().unwrap_or_default()
    }

    /// Stands for all checks and facts about an object that a submission lacks, so that no decision confirms them unseen.
    fn missing_object(
        &self,
        alias: &str,
        following: &[&CheckReport],
        is_check: impl Fn(&str) -> bool,
    ) -> Option<Deviation> {
        let wanted = &self.chosen[alias];
        let id = format!("{alias}-is-there");
        let title = text!("{object} exists", object = format!("{} {}", wanted["kind"].text(), wanted.name()));
        let mut consequences: Vec<String> = following.iter().map(|check| check.id.clone()).collect();
        consequences.retain(|check| is_check(check) && *check != id);
        let exists = json!({"id": id, "title": title, "points": 1, "some": {alias: self.selection(alias)}, "has": format!("${{{alias}}}")});
        let new_fact = Some(exists);
        Some(Deviation {
            id,
            title,
            finding: following.first()?.finding.clone(),
            consequences,
            new_fact,
            ..Deviation::default()
        })
    }
}

fn chosen_objects(report: &Report, objects: &[Value]) -> Chosen {
    let choices = report.checks().filter_map(|(_, check)| {
        BTreeMap::<String, ObjectRef>::deserialize(check.evidence.get("some")?).ok()
    });
    let stored = |(alias, of): (String, ObjectRef)| {
        Some((alias, objects.iter().find(|object| of.names(object))?.clone()))
    };
    choices.flatten().collect::<BTreeMap<_, _>>().into_iter().filter_map(stored).collect()
}

/// Lists the pods in the namespaces that a person has written to.
fn pods(objects: Vec<Value>) -> Vec<[String; 3]> {
    let namespaces: BTreeSet<String> =
        objects.iter().filter_map(written).map(|object| object.namespace().to_owned()).collect();
    let own = objects
        .into_iter()
        .filter(|object| object["kind"] == "Pod" && namespaces.contains(object.namespace()));
    let row = |object: Object| {
        let pod = object.typed::<Pod>()?;
        Some([
            format!("{}/{}", pod.id.namespace, pod.id.name),
            pod_status(pod).text().en,
            pod.node().to_owned(),
        ])
    };
    own.map(Object::of_json).filter_map(row).take(PODS_MAX).collect()
}

/// Returns what the decisions say about a difference. `checks` are the ids of those in `lab.yaml`.
pub(crate) fn ruling<'a>(facts: &'a Facts, checks: &[String], deviation: &Deviation) -> Ruling<'a> {
    let ruling = ruling_for_class(facts, checks, deviation);
    // New checks can give the aliases other objects, so that a decided submission shows the same work as other differences.
    match facts.decisions.iter().find(|decision| !decision.work.is_empty() && decision.work == deviation.work)
    {
        Some(decision) if ruling == Ruling::Open && deviation.costs_points(checks) => {
            Ruling::Mistake(Some(decision))
        }
        Some(decision) if ruling == Ruling::Open => Ruling::Accepted(decision),
        _ => ruling,
    }
}

fn ruling_for_class<'a>(facts: &'a Facts, checks: &[String], deviation: &Deviation) -> Ruling<'a> {
    // A check that only forbids some values leaves the others free.
    let is_check = |id: &str| {
        checks.iter().any(|check| check == id) && facts.exceptions_of(id).iter().all(|value| value.is_right)
    };
    let of = |id: &str| facts.ruling(id, is_check(id));
    if let Some(ruling) =
        deviation.value.as_ref().and_then(|value| facts.ruling_of_value(&deviation.id, &value.fields))
    {
        return ruling;
    }
    let mut consequences = deviation.consequences.iter().map(|id| of(id));
    match of(&deviation.id) {
        Ruling::Open | Ruling::Accepted(_)
            if let Some(mistake) = consequences.find(|ruling| matches!(ruling, Ruling::Mistake(_))) =>
        {
            mistake
        }
        Ruling::Open
            if let Some(whole) = deviation.new_fact.as_ref().and_then(|fact| fact[PART_OF].as_str()) =>
        {
            of(whole)
        }
        own => own,
    }
}

/// The ids of the checks in the task that the facts belong to.
pub(crate) fn checks_of(lab: &LabFolder, facts: &Facts) -> Vec<String> {
    lab.lab.task(&facts.task).iter().flat_map(|task| &task.checks).map(|check| check.id.clone()).collect()
}

/// Asks about the differences that no decision covers. The other readings are at the desk.
pub(crate) fn question(lab: &LabFolder, work: &Work, points: u32) -> Option<Question> {
    let facts = lab.facts.as_ref()?;
    let checks = checks_of(lab, facts);
    work.deviations.iter().find(|deviation| ruling(facts, &checks, deviation) == Ruling::Open)?;
    Some(as_drafted(points))
}

/// Asks whether the checks count as they are.
pub(crate) fn as_drafted(points: u32) -> Question {
    let reading = Reading::new(AS_DRAFTED, text!("the checks count as they are"), points, Gains::new());
    Question::new(Doubt::UndecidedDifferences, Text::default(), vec![reading])
}

/// The reading that accepts the lab as it is.
pub const AS_DRAFTED: &str = "as-drafted";
