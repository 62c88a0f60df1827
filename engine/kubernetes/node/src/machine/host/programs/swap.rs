//! `swapon` and `swapoff`, for the areas in `/etc/fstab`. No memory is ever swapped out. Counterpart: util-linux.

use labkit_gaps::Gap;
use labkit_shell::{Call, OptionSpec};

use super::super::preparation::{Preparation, SWAP_KIBIBYTES, SWAPS, type_of_area};
use super::outcome::{ProgramResult, failure, options};

const ALL: OptionSpec = ("a", "all", false);

pub(super) async fn swapon(call: &Call<'_>) -> ProgramResult {
    let options = options(&[ALL, ("s", "summary", false), ("", "show", false)], call, usize::MAX)?;
    let preparation = Preparation::of(call);
    let mut areas = preparation.swap_areas();
    if !options.has("a") && options.operands.is_empty() {
        return show(call, &areas, options.has("s")).await;
    }
    let configured = preparation.configured_swap_areas();
    if options.operands.iter().any(|area| !configured.contains(area)) {
        return failure(255, Gap::only("swapon", "/etc/fstab").message());
    }
    for area in configured {
        if (options.has("a") || options.operands.contains(&area)) && !areas.contains(&area) {
            areas.push(area);
        }
    }
    set_areas(call, &areas)
}

pub(super) async fn swapoff(call: &Call<'_>) -> ProgramResult {
    let options = options(&[ALL], call, usize::MAX)?;
    if options.has("a") {
        return set_areas(call, &[]);
    }
    if options.operands.is_empty() {
        return failure(16, "swapoff: bad usage\nTry 'swapoff --help' for more information.");
    }
    let mut areas = Preparation::of(call).swap_areas();
    if let Some(unused) = options.operands.iter().find(|area| !areas.contains(area)) {
        return failure(4, format!("swapoff: {unused}: swapoff failed: Invalid argument"));
    }
    areas.retain(|area| !options.operands.contains(area));
    set_areas(call, &areas)
}

/// Without swap, there is no output at all.
async fn show(call: &Call<'_>, areas: &[String], is_summary: bool) -> ProgramResult {
    let Some(width) = areas.iter().map(String::len).max() else { return Ok(0) };
    if is_summary {
        call.print(call.files().read(SWAPS).unwrap_or_default()).await?;
        return Ok(0);
    }
    let type_width = areas.iter().map(|area| type_of_area(area).len()).max().unwrap_or_default();
    let mut table = format!("{:<width$} {:<type_width$} SIZE USED PRIO\n", "NAME", "TYPE");
    let gibibytes = SWAP_KIBIBYTES >> 20;
    for area in areas {
        table += &format!("{area:<width$} {:<type_width$} {gibibytes:>3}G   0B   -2\n", type_of_area(area));
    }
    call.print(table).await?;
    Ok(0)
}

fn set_areas(call: &Call<'_>, areas: &[String]) -> ProgramResult {
    match Preparation::of(call).set_swap_areas(areas) {
        Ok(()) => Ok(0),
        Err(error) => failure(255, format!("{}: {SWAPS}: {error}", call.name())),
    }
}
