//! Parses the command lines of Go programs, such as kubectl, etcd and the kubelet. Counterparts: pflag, cobra and Go's
//! `flag`.
//!
//! - `flag`: [`Flag`], the definition of a flag.
//! - `flag_set`: [`FlagSet`], which parses words into a [`CommandLine`] or a [`FlagError`]. Most programs need only this.
//! - `lexer`: [`Lexer`], for programs that have no list of their flags.
//! - `search`: finds one flag among words that are otherwise ignored.
//! - `value`: booleans, integers and lists in Go's formats.
//!
//! The crate performs no I/O. Each program has its own subcommands, defaults, help and exit codes. Programs that use
//! C's `getopt` have their parser in `labkit_shell`.

mod command_line;
mod error;
mod flag;
mod flag_set;
mod lexer;
mod search;
mod value;

pub use command_line::CommandLine;
pub use error::{ErrorKind, FlagError, Spelling};
pub use flag::{Flag, Kind};
pub use flag_set::{FlagSet, Operands};
pub use lexer::{Lexer, Syntax, Token};
pub use search::{flag_names, flag_value, flag_values};
pub use value::{ValueError, parse_bool, parse_int};
