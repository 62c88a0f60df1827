//! Collects the names that a lab's expressions can use.

use labkit_run::KnownNames;
use labkit_steps::faults::FaultSpec;

use crate::lab::Lab;

pub(super) fn known_names(lab: &Lab) -> KnownNames {
    let owned = |names: Vec<&str>| names.into_iter().map(str::to_owned).collect();
    let earlier_faults = lab.submission.earlier.iter().filter_map(|step| step.fault.as_ref());
    let of_trials = || lab.checks().flat_map(|check| check.trials()).flat_map(|trial| &trial.steps);
    let faults = lab.faults().chain(of_trials().filter_map(|step| step.fault.as_ref()));
    let loads = lab.setup_steps().chain(of_trials()).filter(|step| step.load.is_some());
    KnownNames {
        faults: faults.map(|fault| fault.id.clone()).collect(),
        fault_kinds: FaultSpec::VERBS,
        earlier_faults: earlier_faults.map(|fault| fault.id.clone()).collect(),
        loads: loads.filter_map(|step| step.id.clone()).collect(),
        answers: owned(lab.answer_ids()),
        variants: lab.variants.keys().chain(lab.inputs.keys()).cloned().collect(),
    }
}
