//! Applies `equivalent` of a solution, which declares the mutants, probes and checks whose result is intended.

use labkit_course::LabFolder;
use labkit_text::text;

use crate::lint::{LintOptions, LintResult};
use crate::mutants::{self, Survivor};

/// The prefixes of the mutants and probes that only earlier releases have. Their mutants of objects have a slash
/// instead.
const RETIRED: [&str; 9] =
    ["client.", "labels.", "names.", "order.", "outage.", "pinned.", "program.", "replicas.", "value."];

/// Takes the declared findings out of a result, and reports the declarations that have none.
pub(crate) fn set_aside(lab: &LabFolder, options: LintOptions<'_>, result: &mut LintResult) {
    let mut retired = Vec::new();
    for equivalent in &lab.solution.equivalent {
        for name in &equivalent.mutants {
            let survivors: Vec<Survivor> =
                result.survivors.extract_if(.., |survivor| survivor.mutant == *name).collect();
            let findings = result.findings.extract_if(.., |finding| finding.probe == *name).count();
            result.silent_checks.retain(|silent| silent.check != *name);
            let has_finding = !survivors.is_empty() || findings > 0;
            for survivor in survivors {
                result.equivalent.push(Survivor { because: Some(equivalent.because.clone()), ..survivor });
            }
            if has_finding || !options.probes || needs_no_finding(lab, name, options) {
                continue;
            }
            if name.contains('/') || RETIRED.iter().any(|start| name.starts_with(start)) {
                retired.push(name.as_str());
            } else {
                result.problems.push(text!(
                    "solution: `equivalent` names {name}, but lint has no finding for a mutant or probe with that name"
                ));
            }
        }
    }
    if !retired.is_empty() {
        let names = retired.join(", ");
        result.warnings.push(text!(
            "solution: `equivalent` has names that lint no longer uses, and that you can remove: {names}"
        ));
    }
}

/// Whether a name in `equivalent` is valid even if this run of lint has found nothing for it.
fn needs_no_finding(lab: &LabFolder, name: &str, options: LintOptions<'_>) -> bool {
    let is_check = name.split_once('/').is_some_and(|(task, _)| lab.lab.task(task).is_some());
    // Earlier releases also reported a decoy that earns partial credit.
    is_check || name.starts_with("decoy.") || mutants::may_be_untried(lab, name, options.mutants)
}
