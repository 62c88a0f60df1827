//! `labkit completion`: prints a script that completes labkit's commands, their flags, the names of the course's labs,
//! and the questions and answers of the running lab.

use clap::builder::PossibleValuesParser;
use clap::{Arg, Args, Command};
use clap_complete::Shell;
use labkit_commands::arguments::LabSelector;
use labkit_screen::{Exit, Outcome, Screen};

use crate::arguments::Global;
use crate::course;

#[derive(Debug, Args)]
pub struct CompletionArguments {
    /// The shell to print the script for, such as bash, zsh or fish.
    #[arg(value_enum, hide_possible_values = true)]
    pub shell: Shell,
}

pub fn run(screen: &Screen, global: &Global, shell: Shell) -> Outcome {
    screen.print(script(screen, global, shell));
    Ok(Exit::Passed)
}

pub fn script(screen: &Screen, global: &Global, shell: Shell) -> String {
    // This runs whenever a shell starts. Other commands report the mistakes in a course.
    let labs = course::lab_names(global).unwrap_or_default();
    let labs: Vec<&'static str> = labs.into_iter().map(|name| &*name.leak()).collect();
    let takes_lab = |argument: &Arg| {
        LabSelector::has_argument(argument) || ["lab", "labs"].contains(&argument.get_id().as_str())
    };
    let with_labs = |argument: Arg| {
        if takes_lab(&argument) && !labs.is_empty() {
            argument.value_parser(PossibleValuesParser::new(labs.clone()))
        } else {
            argument
        }
    };
    // The generator would also offer the hidden commands.
    let all = super::clap_command(screen);
    let visible = all.get_subcommands().filter(|command| !command.is_hide_set());
    let mut command = Command::new("labkit").version(env!("CARGO_PKG_VERSION")).disable_help_flag(true);
    command = command.disable_version_flag(true).args(all.get_arguments().cloned());
    command = command.subcommands(visible.map(|command| command.clone().mut_args(with_labs)));
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut command, "labkit", &mut script);
    let mut script = String::from_utf8_lossy(&script).into_owned();
    // For fish, it completes only the values of flags.
    if shell == Shell::Fish {
        let commands = all.get_subcommands().filter(|command| command.get_positionals().any(takes_lab));
        let commands = commands.map(Command::get_name).collect::<Vec<_>>().join(" ");
        script += &format!(
            "complete -c labkit -n '__fish_seen_subcommand_from {commands}' -a '{}'\n",
            labs.join(" ")
        );
    }
    script += match shell {
        Shell::Bash => include_str!("answers.bash"),
        Shell::Zsh => include_str!("answers.zsh"),
        Shell::Fish => include_str!("answers.fish"),
        _ => "",
    };
    script
}
