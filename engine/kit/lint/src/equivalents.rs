//! Applies `equivalent` of a solution, which declares the mutants, probes and checks whose result is intended.

use labkit_course::LabFolder;
use labkit_text::text;

use crate::lint::{LintOptions, LintResult};
use crate::mutants::{self, Survivor};

/// Takes the declared findings out of a result, and reports the declarations that have none.
pub(crate) fn set_aside(lab: &LabFolder, options: LintOptions<'_>, result: &mut LintResult) {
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
            if !has_finding && options.probes && !needs_no_finding(lab, name, options) {
                result.problems.push(text!(
                    "solution: `equivalent` names {name}, but lint has no finding for a mutant or probe with that name"
                ));
            }
        }
    }
}

/// Whether a name in `equivalent` is valid even if this run of lint has found nothing for it.
fn needs_no_finding(lab: &LabFolder, name: &str, options: LintOptions<'_>) -> bool {
    let is_check = name.split_once('/').is_some_and(|(task, _)| lab.lab.task(task).is_some());
    // Which decoys and which mutants of a program have findings depends on the release.
    let may_be_absent = name.starts_with("decoy.") || name.starts_with("program.");
    is_check || may_be_absent || mutants::may_be_untried(lab, name, options.mutants)
}
