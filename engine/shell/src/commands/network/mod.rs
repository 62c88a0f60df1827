//! Commands that use the network.
//!
//! `exchange`: URLs and HTTP requests, for `wget` and `curl`.

mod curl;
mod dig;
mod exchange;
mod getent;
mod ip;
mod iptables_save;
mod ipvsadm;
mod nc;
mod nft;
mod nslookup;
pub(super) mod options;
mod ping;
mod wget;

use super::call::{CommandResult, ProgramCall};

pub(super) async fn run(name: &str, call: &ProgramCall<'_>) -> CommandResult {
    match name {
        "curl" => curl::run(call).await,
        "dig" => dig::run(call).await,
        "getent" => getent::run(call).await,
        "ip" => ip::run(call).await,
        "iptables-save" => iptables_save::run(call).await,
        "ipvsadm" => ipvsadm::run(call).await,
        "nft" => nft::run(call).await,
        "nc" => nc::run(call).await,
        "nslookup" => nslookup::run(call).await,
        "ping" => ping::run(call).await,
        _ => wget::run(call).await,
    }
}
