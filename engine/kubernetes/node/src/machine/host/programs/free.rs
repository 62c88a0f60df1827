//! `free`: the memory of the machine, as its kubelet measures it. There is no cache, and swap stays empty. Counterpart: procps.

use labkit_shell::{Call, OptionSpec};

use super::super::preparation::{Preparation, SWAP_KIBIBYTES};
use super::outcome::{ProgramResult, options};
use crate::machine::Machine;

const OPTIONS: &[OptionSpec] = &[
    ("b", "bytes", false),
    ("k", "kibi", false),
    ("m", "mebi", false),
    ("g", "gibi", false),
    ("h", "human", false),
];

pub(super) async fn run(machine: &Machine, call: &Call<'_>) -> ProgramResult {
    let options = options(OPTIONS, call, 0)?;
    let metrics = machine.resource_metrics();
    let (used, free) = (metrics.node.memory_bytes, machine.available_memory(&metrics));
    let shift = [("b", 0), ("m", 20), ("g", 30)]
        .into_iter()
        .find(|unit| options.has(unit.0))
        .map_or(10, |unit| unit.1);
    let row = |name: &str, sizes: &[i128]| {
        let size = |bytes: i128| if options.has("h") { human(bytes) } else { (bytes >> shift).to_string() };
        sizes.iter().fold(format!("{name:<8}"), |row, bytes| format!("{row} {:>11}", size(*bytes))) + "\n"
    };
    let swap = i128::from(SWAP_KIBIBYTES << 10) * Preparation::of(call).swap_areas().len() as i128;
    let heads = "               total        used        free      shared  buff/cache   available\n";
    call.print(
        [heads, &row("Mem:", &[used + free, used, free, 0, 0, free]), &row("Swap:", &[swap, 0, swap])]
            .concat(),
    )
    .await?;
    Ok(0)
}

fn human(bytes: i128) -> String {
    let power = (bytes.max(1).ilog2() / 10).min(4);
    let (value, unit) =
        (bytes as f64 / 1024_f64.powi(power as i32), ["B", "Ki", "Mi", "Gi", "Ti"][power as usize]);
    if power > 0 && value < 10.0 { format!("{value:.1}{unit}") } else { format!("{}{unit}", value.floor()) }
}
