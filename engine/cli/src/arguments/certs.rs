//! The command line of `labkit certs`.

use clap::{Args, Subcommand};

use super::LabSelector;

#[derive(Debug, Args)]
#[command(subcommand_help_heading = "Verbs", subcommand_value_name = "VERB", disable_help_subcommand = true)]
pub struct CertsArguments {
    #[command(subcommand)]
    pub verb: CertsVerb,
    /// Only this node [default: all nodes of the control plane].
    #[arg(long, global = true, value_name = "NODE")]
    pub node: Option<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Clone, PartialEq, Subcommand)]
pub enum CertsVerb {
    /// Show when each certificate expires, on the lab's clock.
    CheckExpiration,
    /// Renew certificates for a year. A component uses its new certificate after a restart.
    Renew {
        /// A certificate as `check-expiration` lists it, or all.
        #[arg(default_value = "all")]
        certificate: String,
    },
}
