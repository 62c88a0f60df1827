//! Runs the programs that need no shell.

use super::call::{CommandResult, ProgramCall};
use super::{
    archive, awk, dd, disk_usage, expr, file_system, grep, hexdump, lines, listing, network, sed, sysctl,
    test, text,
};

pub(super) async fn run(name: &str, call: ProgramCall<'_>) -> CommandResult {
    match name {
        "[" | "[[" | "test" => test::run(&call).await,
        "awk" => awk::run(&call).await,
        "chmod" | "cp" | "ln" | "mkdir" | "mv" | "readlink" | "rm" | "rmdir" | "touch" => {
            file_system::run(name, &call).await
        }
        "curl" | "dig" | "getent" | "ip" | "iptables-save" | "ipvsadm" | "nc" | "nft" | "nslookup"
        | "ping" | "wget" => network::run(name, &call).await,
        "cut" | "head" | "sort" | "tail" | "uniq" | "wc" => lines::run(name, &call).await,
        "dd" => dd::run(&call).await,
        "df" => disk_usage::df(&call).await,
        "du" => disk_usage::du(&call).await,
        "expr" => expr::run(&call).await,
        "grep" => grep::run(&call).await,
        "hexdump" => hexdump::run(&call).await,
        "ls" | "stat" => listing::run(name, &call).await,
        "sed" => sed::run(&call).await,
        "sysctl" => sysctl::run(&call).await,
        "tar" => archive::run(&call).await,
        name => text::run(name, &call).await,
    }
}
