//! `labkit kubectl`: the built-in kubectl. It also runs if labkit is called through a link named `kubectl`.

use std::ffi::OsString;

use labkit_commands::arguments::LabSelector;
use labkit_local::storage::environment::variable;
use labkit_local::storage::running::select_cluster;
use labkit_local::storage::{LAB_VARIABLE, State};
use labkit_text::Language;

use crate::demonstration::typed;

pub fn run(arguments: &[OsString]) -> ! {
    let arguments: Vec<String> = arguments.iter().map(|word| word.to_string_lossy().into_owned()).collect();
    std::process::exit(typed::noting(&arguments, || {
        labkit_kubectl::computer::run(&arguments, kubeconfig_of_lab)
    }))
}

/// Returns the path of the running lab's kubeconfig. Like all messages of kubectl, the error is in English.
pub(super) fn kubeconfig_of_lab() -> Result<String, String> {
    match (select_cluster(&LabSelector { name: None }), variable("KUBECONFIG")) {
        (Ok(lab), _) if !lab.kubeconfig().exists() => {
            Err(format!("the lab {} has no API server. Use etcdctl instead.", lab.name))
        }
        (Err(_), Some(_)) if let Some(name) = stopped_lab() => {
            Err(format!("the lab {name} is stopped. To continue it, run labkit resume."))
        }
        (_, Some(path)) => Err(format!(
            "KUBECONFIG is {path}, which selects no server. If its lab has stopped, run labkit shell."
        )),
        (Ok(lab), None) => Ok(lab.kubeconfig().to_string_lossy().into_owned()),
        (Err(failure), None) => Err(format!(
            "KUBECONFIG is not set, and {}. To start or select a lab, run labkit shell.",
            failure.message.for_language(Language::En)
        )),
    }
}

/// Returns the lab of this terminal if it does not run. A cluster of `labkit up` cannot continue.
fn stopped_lab() -> Option<String> {
    let lab = State::open().ok()?.lab(&variable(LAB_VARIABLE)?);
    (!lab.is_running() && !State::is_name_for_up(&lab.name)).then_some(lab.name)
}
