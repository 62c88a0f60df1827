//! `nft list`: lists kube-proxy's table in the network namespace. Nothing can be changed.

use labkit_gaps::Gap;
use labkit_network::Kernel;
use labkit_network::nftables::{Listed, TABLE_NAME};
use labkit_shell::{Call, CommandResult};

const USAGE: &str = "nft list ruleset|tables|table ip TABLE|{chain|set|map} ip TABLE NAME";

pub(super) async fn run(kernel: Option<&Kernel>, call: &Call<'_>) -> CommandResult {
    let list = |listed: Listed<'_>| kernel?.list_nftables(listed, call.now());
    // The arguments are one text, and the family `ip` is the default.
    let mut words: Vec<&str> = call.arguments().iter().flat_map(|text| text.split_whitespace()).collect();
    if words.get(2) == Some(&"ip") {
        words.remove(2);
    }
    let text = match words[..] {
        ["list", "ruleset"] => Some(list(Listed::Table).unwrap_or_default()),
        ["list", "tables"] => {
            Some(list(Listed::Table).map_or_else(String::new, |_| format!("table ip {TABLE_NAME}\n")))
        }
        ["list", "table", TABLE_NAME] => list(Listed::Table),
        ["list", "chain", TABLE_NAME, name] => list(Listed::Chain(name)),
        ["list", "set", TABLE_NAME, name] => list(Listed::Set(name)),
        ["list", "map", TABLE_NAME, name] => list(Listed::Map(name)),
        ["list", "table" | "chain" | "set" | "map", _, ..] => None,
        _ => return call.refuse(Gap::only("nft", USAGE)).await,
    };
    let Some(text) = text else {
        return call
            .fail(1, format!("Error: No such file or directory\n{}\n", call.arguments().join(" ")))
            .await;
    };
    call.print(text).await?;
    Ok(0)
}
