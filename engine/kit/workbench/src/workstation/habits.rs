//! The commands that people type on a workstation out of habit: `help`, `k`, `ssh`, the programs of nodes, and typos.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::Gap;
use labkit_cluster::node::Workstation;
use labkit_cluster::shell::{self, Call, CommandResult, ProcessContext, Program};
use labkit_commands::help::is_command;
use labkit_commands::keyboard_advice;
use labkit_notation::document::did_you_mean;
use labkit_text::{Language, text};

/// The exit code of a shell for an unknown command.
const EXIT_NOT_FOUND: i32 = 127;

/// Adds these commands to a workstation.
pub(super) fn install(workstation: &mut Workstation, language: Language) {
    let habits: Arc<dyn Program> = Arc::new(Habits { language });
    workstation.programs.extend(["help", "ssh"].map(|name| (name, habits.clone())));
    workstation.programs.push(("k", Arc::new(ShortKubectl)));
    workstation.fallback = Some(habits);
}

/// Runs `help` and `ssh`, and answers each command that the workstation does not have.
struct Habits {
    language: Language,
}

impl Program for Habits {
    fn run<'a>(&'a self, call: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        Box::pin(async move {
            let name = call.name();
            let arguments = call.arguments();
            let message = match (name, arguments) {
                ("help", _) => return call.print(help().for_language(self.language)).await.map(|()| 0),
                ("ssh", _) if let Some((node, command)) = shell::ssh_operands(arguments) => {
                    return run(call, &["labkit", "node", &node, "--"], &command).await;
                }
                ("ssh", _) => {
                    let gap = Gap::only("ssh", "ssh [-qt] [-i FILE] [-o OPTION] NODE [COMMAND]");
                    return call.print_error(gap.message()).await;
                }
                ("crictl" | "journalctl" | "systemctl", _) => {
                    text!("this program is only on the nodes. Run it there: labkit node NODE -- {name}")
                }
                _ => return call.fail(EXIT_NOT_FOUND, not_found(call, self.language)).await,
            };
            call.print_error(message.for_language(self.language)).await
        })
    }
}

/// `k`, the usual alias of kubectl.
struct ShortKubectl;

impl Program for ShortKubectl {
    fn run<'a>(&'a self, call: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        Box::pin(run(call, &["kubectl"], call.arguments()))
    }

    fn complete<'a>(&'a self, arguments: &'a [String], at: &'a ProcessContext) -> BoxFuture<'a, Vec<String>> {
        Box::pin(async move {
            match at.runtime.installed().into_iter().find(|(name, _)| *name == "kubectl") {
                Some((_, kubectl)) => kubectl.complete(arguments, at).await,
                None => Vec::new(),
            }
        })
    }
}

/// Returns the shell's message for an unknown command, with advice. Reports the program as missing unless it is a
/// typo.
fn not_found(call: &Call<'_>, language: Language) -> String {
    let name = call.name();
    let similar = did_you_mean(name, ["kubectl", "etcdctl", "labkit"]);
    // A real system does not have a misspelled program either.
    if similar.is_none() {
        shell::report_missing_program(call.context, name);
    }
    let advice = match similar {
        Some(near) => text!("Did you mean {near}?"),
        None if is_command(name) => text!("Did you mean {near}?", near = format!("labkit {name}")),
        None => keyboard_advice(name).unwrap_or_else(|| text!("Type help for a list of commands.")),
    };
    format!("sh: {name}: not found\n{}\n", advice.for_language(language))
}

/// Runs another program of the workstation with the streams of this call.
pub(super) async fn run(call: &Call<'_>, first: &[&str], rest: &[String]) -> CommandResult {
    let words = first.iter().map(|word| (*word).to_owned()).chain(rest.iter().cloned()).collect();
    match shell::spawn(words, call.context.clone(), call.io.clone()).await {
        Ok(code) => Ok(code),
        Err(why) => call.print_error(why).await,
    }
}

fn help() -> labkit_text::Text {
    text!(
        "This is a simulated computer that is connected to the cluster.

  kubectl, k      use the Kubernetes API
  etcdctl         use etcd
  ssh NODE        open a shell on a node, like labkit node NODE
  vi FILE         edit a file
  labkit check    check your work
  labkit help     list the commands for hints, faults and the clock

Tab completes commands and arguments. Ctrl-C interrupts a command.
"
    )
}
