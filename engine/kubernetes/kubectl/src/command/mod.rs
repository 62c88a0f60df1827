//! The table of commands: [`Command`] and [`Flag`]. Counterparts: cobra and pflag.
//!
//! - `flags`: [`Flag`], and [`Flags`], the values on a command line. `shared`: flags that many commands have.
//! - `parse`: finds the command and parses its flags.
//! - `help`, `completion`: generated from the table.
//!
//! ```text
//! pub(super) static COMMAND: Command = Command {
//!     name: "label",
//!     summary: "Add, change or remove labels",
//!     usage: "(-f FILENAME | TYPE NAME) KEY=VALUE...",
//!     flags: &[
//!         &[Flag::bool("overwrite", "Allow changes to existing labels."), field_manager("kubectl-label")],
//!         &[ALL, DRY_RUN, LOCAL, SELECTOR],
//!         FILES,
//!         OUTPUT,
//!     ],
//!     operands: Operands::Objects,
//!     run: run!(label),
//!     ..Command::DEFAULT
//! };
//!
//! async fn label(kubectl: &Kubectl) -> Result {
//!     let printer = Printer::new(kubectl)?;
//!     let objects = Selection::from_flags(kubectl, &kubectl.operands[..2]).resolve(kubectl).await?;
//!     objects.for_each(|item| label_one(kubectl, &printer, item)).await
//! }
//! ```

mod completion;
mod flags;
pub(crate) mod help;
pub(crate) mod parse;
pub(crate) mod shared;

use futures::future::BoxFuture;

pub use self::completion::Candidate;
pub(crate) use self::completion::{candidates, respond as respond_to_shell};
pub(crate) use self::flags::{Flag, Flags};
use crate::context::Kubectl;
use crate::error::Result;

/// Makes the field `run` of a [`Command`] from an `async fn(&Kubectl) -> Result`.
macro_rules! run {
    ($function:expr) => {
        Some(|kubectl| Box::pin($function(kubectl)))
    };
}
pub(crate) use run;

pub(crate) type Run = for<'a> fn(&'a Kubectl) -> BoxFuture<'a, Result>;

/// A verb, or a subcommand of one.
pub(crate) struct Command {
    pub name: &'static str,
    pub aliases: &'static [&'static str],
    /// One line without a period.
    pub summary: &'static str,
    /// The text after the command's name in its usage line.
    pub usage: &'static str,
    /// Command lines for the help text, one per line.
    pub examples: &'static str,
    /// Groups of flags. Of two flags with the same name, the first is used. A flag also hides a global one.
    pub flags: &'static [&'static [Flag]],
    /// The names of the flags that only the real kubectl supports. For one with a letter, use [`Flag::refused`].
    pub refused: &'static [&'static str],
    pub subcommands: &'static [&'static Command],
    /// The names of the subcommands that only the real kubectl supports.
    pub refused_subcommands: &'static [&'static str],
    pub operands: Operands,
    /// `None` for a command that only groups its subcommands.
    pub run: Option<Run>,
}

/// The words that a shell offers for the operands of a command. The command checks its operands itself.
#[derive(Clone, Copy)]
pub(crate) enum Operands {
    None,
    /// `TYPE NAME...` or `TYPE/NAME...`.
    Objects,
    /// Like `Objects`, for these types only.
    ObjectsOf(&'static [&'static str]),
    /// Resource types.
    Types,
    /// The names of the objects of one type, such as `pods`.
    Names(&'static str),
    /// The names in a list of the kubeconfig: `clusters`, `contexts` or `users`.
    Kubeconfig(&'static str),
    Words(&'static [&'static str]),
    Files,
}

impl Command {
    pub const DEFAULT: Command = Command {
        name: "",
        aliases: &[],
        summary: "",
        usage: "",
        examples: "",
        flags: &[],
        refused: &[],
        subcommands: &[],
        refused_subcommands: &[],
        operands: Operands::None,
        run: None,
    };

    fn subcommand(&self, word: &str) -> Option<&'static Command> {
        self.subcommands
            .iter()
            .copied()
            .find(|command| command.name == word || command.aliases.contains(&word))
    }

    fn own_flags(&self) -> impl Iterator<Item = &'static Flag> + use<> {
        self.flags.iter().copied().flatten()
    }

    /// Returns the command's own flags, followed by the global ones.
    fn all_flags(&self) -> impl Iterator<Item = &'static Flag> + use<> {
        self.own_flags().chain(shared::GLOBAL)
    }

    fn flag(&self, name: &str) -> Option<&'static Flag> {
        self.all_flags().find(|flag| flag.name() == name)
    }
}

/// The name of the command at the root of the table.
pub(crate) const PROGRAM: &str = "kubectl";
