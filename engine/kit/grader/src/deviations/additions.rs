//! Finds the fields of a student's object that the solution's lacks. No fact can foresee them.

use labkit_api::json::Json;
use labkit_course::{PART_OF, Submission};
use labkit_lint::effect::{without_defaults, without_templates, written};
use labkit_notation::manifests::Origin;
use labkit_notation::objects::ObjectRef;
use labkit_reports::finding::{Datum, Fact, Finding};
use labkit_reports::report::Deviation;
use labkit_steps::Step;
use labkit_text::text;
use serde_json::{Value, json};

/// The fields whose own fields are compared. Of the others, only the presence counts.
const NESTING: [&str; 5] = ["spec", "template", "jobTemplate", "containers", "securityContext"];

/// A custom resource can have any number of fields.
const ADDITIONS_MAX: usize = 20;

struct Addition<'a> {
    fields: Vec<&'a str>,
    value: &'a Value,
}

/// Compares two stored objects. `selection` is what their alias selects from.
pub(super) fn between(
    wanted: &Value,
    own: &Value,
    alias: &str,
    selection: &Value,
    submission: &Submission,
    solution: &Submission,
) -> Vec<Deviation> {
    let (Some(model), Some(manifest)) = (written(wanted), written(own)) else { return Vec::new() };
    let model = without_defaults(&model);
    let manifest = without_defaults(&manifest);
    let mut additions = Vec::new();
    // A default that the solution spells out has a fact of its own.
    let spelled = source_of(wanted, solution).map_or(&Value::Null, |(object, _)| &object["spec"]);
    collect(&["spec"], &[&model["spec"], spelled], &manifest["spec"], &mut additions);
    additions.truncate(ADDITIONS_MAX);
    let source = source_of(own, submission);
    let deviation = |Addition { fields, value }: &Addition<'_>| {
        let field = *fields.last().expect("a path has a field");
        let word = field.to_ascii_lowercase();
        let id = format!("{alias}-without-{word}");
        let object = wanted["kind"].text();
        let title = text!("{object} does not set {field}");
        let has =
            json!({"of": format!("${{{alias}}}"), "fields": without_templates(&pattern(fields, wanted))});
        let path = format!(".{}", fields.join(".").replace("containers", "containers[0]"));
        let fact = Fact::of_field(path.as_str(), (*value).clone()).wanting(Datum::Nothing);
        let places = Vec::from_iter(source.map(|(_, origin)| origin.place(&path)));
        Deviation {
            new_fact: Some(
                json!({"id": id, "title": title, "points": 1, "some": {alias: selection}, "has": has, PART_OF: format!("added-{word}")}),
            ),
            finding: Finding { places, ..Finding::about_object(&ObjectRef::of(own), vec![fact]) }.finished(),
            id,
            title,
            ..Deviation::default()
        }
    };
    additions.iter().map(deviation).collect()
}

/// Returns the manifest of a stored object.
fn source_of<'a>(stored: &Value, submission: &'a Submission) -> Option<(&'a Value, &'a Origin)> {
    let mut manifests = submission.steps.iter().filter_map(Step::found_object);
    manifests.find(|(object, _)| object["kind"] == stored["kind"] && object.name() == stored.name())
}

/// `models` are the solution's values at this place, one for each of its containers.
fn collect<'a>(fields: &[&'a str], models: &[&Value], own: &'a Value, additions: &mut Vec<Addition<'a>>) {
    if let Value::Array(items) = own {
        let models: Vec<&Value> = models.iter().flat_map(|model| model.items()).collect();
        return items.iter().for_each(|item| collect(fields, &models, item, additions));
    }
    // Other names would not make the id of a check.
    for (name, value) in own
        .entries()
        .into_iter()
        .filter(|(name, _)| name.chars().all(|letter| letter.is_ascii_alphanumeric()))
    {
        let fields = [fields, &[name]].concat();
        let models: Vec<&Value> = models.iter().filter_map(|model| model.get(name)).collect();
        if NESTING.contains(&name) {
            collect(&fields, &models, value, additions);
        } else if models.is_empty()
            && name != "metadata"
            && additions.iter().all(|known| known.fields.last() != Some(&name))
        {
            additions.push(Addition { fields, value });
        }
    }
}

/// Returns the pattern for the solution's value of a field, which is a default or nothing.
fn pattern(fields: &[&str], stored: &Value) -> Value {
    match fields {
        [] if stored.is_null() => json!({"$oneOf": [null]}),
        [] => stored.clone(),
        ["containers", rest @ ..] => {
            json!({"containers": {"$each": pattern(rest, &stored["containers"][0])}})
        }
        [field, rest @ ..] => json!({*field: pattern(rest, &stored[field])}),
    }
}
