//! The command lines of `labkit shell` and `labkit completion`.

use std::ffi::OsString;

use clap::Args;
use clap_complete::Shell;

#[derive(Debug, Args)]
pub struct ShellArguments {
    /// The lab's name, its number (such as 2.4), or the path to its folder [default: the lab that was started last, or
    /// your next lab if none is running].
    pub lab: Option<String>,
    /// Use this student's variants of the lab, as `labkit grade` does [default: $LABKIT_STUDENT, or the same variants
    /// as `labkit run`].
    #[arg(long, value_name = "ID")]
    pub student: Option<String>,
    /// Start from the beginning, even if the lab has saved work.
    #[arg(long)]
    pub fresh: bool,
    /// Run this line in your shell, and exit with its exit code.
    #[arg(short = 'c', value_name = "LINE", conflicts_with = "shell_command")]
    pub line: Option<String>,
    /// Run this command instead of a shell, and exit with its exit code.
    #[arg(last = true, value_name = "COMMAND")]
    pub shell_command: Vec<OsString>,
}

impl ShellArguments {
    pub fn is_interactive(&self) -> bool {
        self.line.is_none() && self.shell_command.is_empty()
    }
}

#[derive(Debug, Args)]
pub struct CompletionArguments {
    /// The shell to print the script for, such as bash, zsh or fish.
    #[arg(value_enum, hide_possible_values = true)]
    pub shell: Shell,
}
