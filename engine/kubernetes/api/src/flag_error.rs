//! Why a component refuses its flags.

/// It displays upstream's message.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FlagError {
    #[error("unknown flag: --{0}")]
    Unknown(String),
    /// A flag of earlier versions.
    #[error("unknown flag: --{name}: {why}")]
    Removed { name: String, why: &'static str },
    /// The flag's value is wrong, whatever the other flags are.
    #[error("{0}")]
    Invalid(String),
    /// The flags do not fit together.
    #[error("{0}")]
    Inconsistent(String),
}
