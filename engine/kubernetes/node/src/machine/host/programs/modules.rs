//! `modprobe` and `lsmod`. Counterpart: kmod.

use labkit_gaps::Gap;
use labkit_shell::{Call, OptionSpec};

use super::super::preparation::{KNOWN_MODULES, Preparation};
use super::outcome::{ProgramResult, failure, options};
use crate::machine::Machine;

const OPTIONS: &[OptionSpec] = &[("a", "all", false), ("r", "remove", false)];

pub(super) async fn modprobe(machine: &Machine, call: &Call<'_>) -> ProgramResult {
    let options = options(OPTIONS, call, usize::MAX)?;
    let is_removal = options.has("r");
    let modules = match &options.operands[..] {
        [] => return failure(1, "modprobe: ERROR: missing parameters. See -h."),
        all if is_removal || options.has("a") => all,
        // The other operands are parameters of the module.
        all => &all[..1],
    };
    let known = KNOWN_MODULES.map(|(name, _)| name);
    for module in modules.iter().map(|module| module.replace('-', "_")) {
        if !known.contains(&module.as_str()) {
            return failure(1, Gap::only("modprobe", known.join(", ")).message());
        }
        if is_removal && machine.has_kubelet() {
            call.fail(0, Gap::no_effect(format!("modprobe -r {module}")).message() + "\n").await?;
        }
        if let Err(error) = Preparation::of(call).set_loaded(&module, !is_removal) {
            return failure(1, format!("modprobe: ERROR: {module}: {error}"));
        }
    }
    Ok(0)
}

pub(super) async fn lsmod(call: &Call<'_>) -> ProgramResult {
    options(&[], call, 0)?;
    let preparation = Preparation::of(call);
    let mut table = "Module                  Size  Used by\n".to_owned();
    for (name, size) in KNOWN_MODULES.into_iter().filter(|(name, _)| preparation.is_loaded(name)) {
        table += &format!("{name:<19} {size:>8}  0\n");
    }
    call.print(table).await?;
    Ok(0)
}
