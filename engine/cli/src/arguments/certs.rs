//! The command line of `labkit certs`.

use clap::{Args, Subcommand};
use labkit_live::arguments::LabSelector;

#[derive(Debug, Args)]
#[command(subcommand_help_heading = "Verbs", subcommand_value_name = "VERB", disable_help_subcommand = true)]
pub struct CertsArguments {
    #[command(subcommand)]
    pub verb: CertsVerb,
    /// Run only on this node [default: all control plane nodes].
    #[arg(long, global = true, value_name = "NODE")]
    pub node: Option<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Clone, PartialEq, Subcommand)]
pub enum CertsVerb {
    /// Show when each certificate expires, according to the lab's clock.
    CheckExpiration,
    /// Renew certificates for one year. A component uses its new certificate after a restart.
    Renew {
        /// The certificate to renew, as listed by `check-expiration`, or `all`.
        #[arg(default_value = "all")]
        certificate: String,
    },
}
