//! Shared checks of the commands whose operands are objects followed by changes, such as `label pod web tier=front`.

use crate::context::{DryRun, Kubectl};
use crate::error::{Result, error};

pub(crate) const NO_RESOURCES: &str =
    "one or more resources must be specified as <resource> <name> or <resource>/<name>";

/// Whether an operand has the form `KEY=VALUE` or `KEY-`.
pub(crate) fn is_change(operand: &str) -> bool {
    (operand.contains('=') && !operand.starts_with('=')) || (operand.ends_with('-') && operand != "-")
}

/// Splits the operands into those that select objects and the changes, which `noun` names in the error.
pub(crate) fn split<'a>(
    operands: &'a [String],
    noun: &str,
    is_change: fn(&str) -> bool,
) -> Result<(&'a [String], &'a [String])> {
    let count = operands.iter().take_while(|operand| !is_change(operand)).count();
    match operands[count..].iter().find(|operand| !is_change(operand)) {
        Some(late) => Err(error!("all resources must be specified before {noun} changes: {late}")),
        None => Ok(operands.split_at(count)),
    }
}

/// Rejects combinations of `--all`, selectors, `--local` and `--dry-run` that contradict each other.
pub(crate) fn check_flags(kubectl: &Kubectl) -> Result {
    let flags = &kubectl.flags;
    for selector in ["selector", "field-selector"] {
        if flags.bool("all") && !flags.string(selector).is_empty() {
            return Err(error!("cannot set --all and --{selector} at the same time"));
        }
    }
    if flags.bool("local") && kubectl.dry_run() == DryRun::Server {
        return Err(error!("cannot specify --local and --dry-run=server - did you mean --dry-run=client?"));
    }
    Ok(())
}

/// Whether the command only prints the changed objects.
pub(crate) fn is_offline(kubectl: &Kubectl) -> bool {
    kubectl.flags.bool("local") || kubectl.dry_run() == DryRun::Client
}
