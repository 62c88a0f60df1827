//! `iptables-save`, without its comments that contain the time.

use labkit_network::Kernel;
use labkit_network::iptables::{TableName, Tables};
use labkit_shell::{Call, CommandResult, OptionError, OptionSpec, Options};

const OPTIONS: &[OptionSpec] = &[("t", "table", true)];

pub(super) async fn run(kernel: Option<&Kernel>, call: &Call<'_>) -> CommandResult {
    let options = match Options::parse("iptables-save", OPTIONS, call.arguments()) {
        Ok(options) => options,
        Err(OptionError::Unknown(option) | OptionError::ValueMissing(option)) => {
            return call.print_error(format!("unrecognized option '{option}'")).await;
        }
    };
    if let Some(surplus) = options.operands.first() {
        return call.print_error(format!("extra operand '{surplus}'")).await;
    }
    let tables = match options.value("t") {
        None => vec![TableName::Filter, TableName::Nat],
        Some("filter") => vec![TableName::Filter],
        Some("nat") => vec![TableName::Nat],
        Some(other) => return call.print_error(format!("table '{other}' does not exist")).await,
    };
    for table in tables {
        call.print(kernel.map_or_else(|| Tables::default().save(table), |kernel| kernel.save(table))).await?;
    }
    Ok(0)
}
