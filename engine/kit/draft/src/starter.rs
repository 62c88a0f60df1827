//! A starter may have manifests with blanks, which students complete. They cannot be a part of the lab's setup.

use labkit_notation::document::to_compact_yaml;
use labkit_notation::manifests::{FoundObject, ManifestFile, Manifests};
use labkit_steps::Step;
use labkit_text::{Text, text};
use serde_json::json;

use crate::bench::Bench;
use crate::{DraftError, LabFiles, Work};

/// Removes the documents of an assignment's starter that cannot be read, or that the cluster refuses. Returns a note for each.
pub(crate) fn leave_out_blanks(bench: &mut Bench) -> Result<Vec<Text>, DraftError> {
    let setup = &bench.demonstration.tasks[0].setup;
    if !bench.is_assignment() || setup.files.is_empty() || !setup.steps.is_empty() {
        return Ok(Vec::new());
    }
    let file = |(path, content): (&String, &Vec<u8>)| ManifestFile {
        path: path.clone(),
        content: Ok(content.clone()),
    };
    let Manifests { objects, problems, .. } = Manifests::read(&Vec::from_iter(setup.files.iter().map(file)));
    let mut blanks: Vec<(String, Text)> = problems
        .into_iter()
        .map(|problem| (format!("{}:{}", problem.file, problem.line), problem.message))
        .collect();

    // Apply the starter like a student's work, because a refusal there does not end the run.
    let mut trial_bench = bench.clone();
    trial_bench.demonstration.tasks[0].setup = Work::default();
    let refusals = refusals(&trial_bench, &objects)?;
    let mut complete = Vec::new();
    for (object, refusal) in objects.iter().zip(refusals) {
        match refusal {
            Some(refusal) => blanks.push((object.origin.place(""), refusal)),
            None => complete.push(object),
        }
    }
    if !blanks.is_empty() {
        bench.demonstration.tasks[0].setup = Work::of_manifests(files_of(&complete));
    }
    let note = |(place, cause): (String, Text)| {
        text!("{place} of the starter is left out, so students have to complete it: {cause}")
    };
    Ok(blanks.into_iter().map(note).collect())
}

/// Returns the API server's refusal of each object, if there is one.
fn refusals(bench: &Bench, objects: &[FoundObject]) -> Result<Vec<Option<Text>>, DraftError> {
    let step = |object: &FoundObject| {
        let apply = json!({"apply": {"manifest": object.value, "force": true, "createNamespace": true}});
        serde_json::from_value::<Step>(apply).expect("a manifest can be any value")
    };
    let steps: Vec<Step> = objects.iter().map(step).collect();
    let report = bench.trial(0, &[])?.run(steps.clone()).report;
    let mut results = report.steps.iter();
    let refusal = |step: &Step| results.find(|result| result.command == step.command())?.error_text();
    Ok(steps.iter().map(refusal).collect())
}

/// The objects may come from a chart or an overlay, so they get a new file.
fn files_of(objects: &[&FoundObject]) -> LabFiles {
    if objects.is_empty() {
        return LabFiles::new();
    }
    let documents: Vec<String> = objects.iter().map(|object| to_compact_yaml(&object.value)).collect();
    LabFiles::from([("starter.yaml".to_owned(), documents.join("---\n").into_bytes())])
}
