//! `kubectl`: runs a command of the built-in kubectl.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_flags::{FlagSet, Syntax};
use labkit_notation::identity::Identity;
use labkit_notation::shell_words::{self, shell_quoted};
use labkit_run::state::Run;
use labkit_run::{StepFailure, StepResult, Validator, text_verb};
use labkit_text::{Text, text};

use crate::step_verb::{RequestTarget, StepContext, StepVerb};

/// Words that only a shell understands.
const OPERATORS: [&str; 7] = ["|", "||", "&&", ";", "<", ">", ">>"];

text_verb! {
    /// `kubectl: create deployment web --image=nginx`
    Kubectl, {"type": "string", "minLength": 1}
}

impl Kubectl {
    /// Splits the step into its command and its standard input. The command ends at the first line break that is neither
    /// quoted nor escaped.
    fn parts(&self) -> (&str, &str) {
        let text = self.0.trim_start();
        let mut cuts = text.match_indices('\n').map(|(end, _)| (&text[..end], &text[end + 1..]));
        cuts.find(|(command, _)| shell_words::split(command).is_ok()).unwrap_or((text, ""))
    }

    fn words(&self) -> Result<Vec<String>, Text> {
        let (command, _) = self.parts();
        shell_words::split(&command.replace("\\\n", ""))
    }

    /// The words without the flags that precede the command.
    pub fn words_from_command(&self) -> Vec<String> {
        let words = self.words().unwrap_or_default();
        let start = FlagSet::new(Syntax::Pflag, []).find_subcommand(&words).unwrap_or(words.len());
        words[start..].to_vec()
    }

    /// Returns the step with another flag for kubectl itself, or `None` if its quotes are unbalanced.
    pub fn with_flag(&self, flag: &str) -> Option<Kubectl> {
        let mut words = self.words().ok()?;
        let end = words.iter().position(|word| word == "--").unwrap_or(words.len());
        words.insert(end, flag.to_owned());
        let words: Vec<String> = words.iter().map(|word| shell_quoted(word)).collect();
        let (_, input) = self.parts();
        Some(Kubectl(format!("{}\n{input}", words.join(" "))))
    }

    /// Finds mistakes that kubectl itself would not report, or would report misleadingly.
    fn mistake(&self) -> Option<Text> {
        let (command, input) = self.parts();
        let words = match self.words() {
            Ok(words) => words,
            Err(error) => return Some(error),
        };
        // An operator inside a quoted script is part of a longer word.
        let is_operator = |token: &&str| OPERATORS.contains(token) && words.iter().any(|word| word == token);
        if words[0] == "kubectl" {
            Some(text!("leave out the word `kubectl`"))
        } else if let Some(operator) = command.split_whitespace().find(is_operator) {
            Some(text!("this step runs kubectl without a shell, so it cannot use `{operator}`"))
        } else if !input.trim().is_empty() && !words.iter().any(|word| selects_stdin(word)) {
            Some(text!(
                "the lines after the first are standard input, but the command does not read it; add `-f -` or `-i`, or \
                 write one step for each command"
            ))
        } else {
            None
        }
    }
}

/// Whether an argument makes kubectl read its standard input.
fn selects_stdin(word: &str) -> bool {
    matches!(word, "-" | "-f-" | "-i" | "-it" | "-ti" | "-iq" | "-qi")
        || word.starts_with("--stdin")
        || word.ends_with("=-")
        || word.ends_with("/dev/stdin")
}

impl StepVerb for Kubectl {
    fn is_portable(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, run: &'a Arc<Run>, step: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let words = self.words()?;
            let user = step.identity.map(Identity::user_info);
            let (_, input) = self.parts();
            let finished = run.run_kubectl((words, input.as_bytes()), user).await;
            let output = finished.stdout.trim_end().to_owned();
            let error = finished.stderr.trim_end().to_owned();
            match finished.code {
                // Warnings come first, as in a terminal.
                0 => Ok(format!("{}{output}", finished.stderr).trim_end().to_owned()),
                code if error.is_empty() => Err(StepFailure { output, error: text!("exit code {code}") }),
                _ => {
                    Err(StepFailure { output, error: error.strip_prefix("error: ").unwrap_or(&error).into() })
                }
            }
        })
    }

    fn command(&self) -> String {
        let (command, _) = self.parts();
        format!("kubectl {command}")
    }

    fn validate(&self, at: &str, _: StepContext<'_>, validator: &mut Validator<'_>) {
        validator.api_server(at);
        if let Some(mistake) = self.mistake() {
            validator.report(at, mistake);
        }
    }

    /// kubectl can send any request.
    fn is_equivalent_to(&self, verbs: &[&str]) -> bool {
        verbs.contains(&"request")
    }

    fn request_target(&self) -> RequestTarget {
        RequestTarget::ApiServer
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn step(text: &str) -> Kubectl {
        Kubectl(text.to_owned())
    }

    #[test]
    fn the_lines_after_the_command_are_its_input() {
        for (text, words, input) in [
            ("get pods", "get|pods", ""),
            ("apply -f -\n# it's a pod\nkind: Pod\n", "apply|-f|-", "# it's a pod\nkind: Pod\n"),
            ("run web \\\n  --image=nginx\n", "run|web|--image=nginx", ""),
            ("exec -i web -- sh -c 'a\nb'\nc", "exec|-i|web|--|sh|-c|a\nb", "c"),
        ] {
            assert_eq!(
                (step(text).words().unwrap().join("|").as_str(), step(text).parts().1),
                (words, input)
            );
            assert_eq!(step(text).mistake(), None);
        }
    }

    #[test]
    fn shell_habits_are_reported() {
        for (text, expected) in [
            ("kubectl get pods", "leave out"),
            ("get pods | grep web", "cannot use `|`"),
            ("get pods\nget nodes", "one step for each command"),
            ("get pods -o 'name\n", "unclosed"),
        ] {
            assert!(step(text).mistake().unwrap().en.contains(expected), "{text}");
        }
        assert_eq!(step("exec web -- sh -c 'ls | wc'").mistake(), None);
    }

    #[test]
    fn a_flag_is_added_before_the_command_of_a_container() {
        let expected = step("run get --image=busybox --dry-run=server -- echo 'a b'\n");
        assert_eq!(
            step("run get --image=busybox -- echo 'a b'").with_flag("--dry-run=server"),
            Some(expected)
        );
    }
}
