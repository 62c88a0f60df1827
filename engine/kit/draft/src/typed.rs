//! A command of kubectl as the author has typed it. A lab records only the requests that the command sends.

use std::collections::BTreeMap;

use labkit_notation::shell_words::shell_quoted;
use labkit_steps::TimedStep;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// Flags with which a command reads from the author's computer or terminal.
const LOCAL_FLAGS: [&str; 15] = [
    "--cert",
    "--context",
    "--filename",
    "--from-env-file",
    "--from-file",
    "--kubeconfig",
    "--kustomize",
    "--patch-file",
    "--rm",
    "--stdin",
    "-f",
    "-i",
    "-it",
    "-k",
    "-ti",
];

const LOCAL_COMMANDS: [&str; 5] = ["attach", "cp", "debug", "edit", "port-forward"];

/// One run of kubectl during a demonstration.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Typed {
    /// Without the name of the program.
    pub arguments: Vec<String>,
    /// The content of the files that it names with `-f`, at that time.
    pub files: BTreeMap<String, String>,
    /// What the lab has recorded meanwhile.
    pub steps: Vec<TimedStep>,
}

impl Typed {
    /// The files that a command reads its objects from.
    pub fn file_names(arguments: &[String]) -> Vec<&str> {
        values_of(arguments, ["-f", "--filename"])
    }

    /// Returns the command as steps, if it can run again in another cluster. `add_file` returns the name for a file.
    pub(crate) fn as_steps(&self, add_file: impl FnMut(&str, &str) -> String) -> Option<Vec<Value>> {
        let file_names = Typed::file_names(self.kubectl_arguments());
        if file_names.is_empty() {
            Some(vec![self.as_kubectl_step()?])
        } else {
            self.as_manifest_steps(&file_names, add_file)
        }
    }

    /// The arguments before `--`. The others are a command for a container.
    fn kubectl_arguments(&self) -> &[String] {
        let end = self.arguments.iter().position(|word| word == "--");
        &self.arguments[..end.unwrap_or(self.arguments.len())]
    }

    fn as_kubectl_step(&self) -> Option<Value> {
        let arguments = self.kubectl_arguments();
        if arguments.iter().any(|word| is_local(word)) {
            return None;
        }
        let mut words = self.arguments.clone();
        if values_of(arguments, ["-n", "--namespace"]).is_empty()
            && let Some(namespace) = self.namespace()
        {
            let end = arguments.len();
            words.splice(end..end, ["-n".to_owned(), namespace.to_owned()]);
        }
        let quoted: Vec<_> = words.iter().map(|word| shell_quoted(word)).collect();
        Some(json!({"kubectl": quoted.join(" ")}))
    }

    /// One step for each file of `apply`, `create` or `replace`.
    fn as_manifest_steps(
        &self,
        file_names: &[&str],
        mut add_file: impl FnMut(&str, &str) -> String,
    ) -> Option<Vec<Value>> {
        let has_argument = |wanted: &str| self.kubectl_arguments().iter().any(|word| word == wanted);
        let verb = ["apply", "create", "replace"].into_iter().find(|verb| has_argument(verb))?;
        // No file is added unless all of them are known.
        let contents = file_names.iter().map(|name| self.files.get(*name)).collect::<Option<Vec<_>>>()?;

        let mut steps = Vec::new();
        for (name, content) in file_names.iter().zip(contents) {
            let mut manifest = json!({"file": add_file(name, content)});
            if let Some(namespace) = self.namespace()
                && !content.contains(&format!("namespace: {namespace}"))
            {
                manifest["namespace"] = namespace.into();
            }
            if has_argument("--force") {
                manifest["force"] = true.into();
                steps.push(json!({"apply": manifest}));
            } else {
                steps.push(json!({verb: manifest}));
            }
        }
        Some(steps)
    }

    /// The namespace that the command has used, unless it is `default`. It may be from the kubeconfig.
    fn namespace(&self) -> Option<&str> {
        let of_request =
            self.steps.iter().filter_map(|timed| namespace_in_path(&timed.step.request.as_ref()?.path));
        let of_exec = self.steps.iter().filter_map(|timed| timed.step.exec.as_ref()?.namespace.as_deref());
        let mut used = of_request.chain(of_exec);
        let first = used.next().filter(|namespace| *namespace != "default")?;
        used.all(|namespace| namespace == first).then_some(first)
    }
}

/// Returns the values of a flag, in its short or its long form.
fn values_of<'a>(arguments: &'a [String], flags: [&str; 2]) -> Vec<&'a str> {
    let mut values = Vec::new();
    for (index, word) in arguments.iter().enumerate() {
        let (flag, value) = match word.split_once('=') {
            Some((flag, value)) => (flag, Some(value)),
            None => (word.as_str(), arguments.get(index + 1).map(String::as_str)),
        };
        if flags.contains(&flag) {
            values.extend(value);
        }
    }
    values
}

/// Whether an argument makes a command depend on the author's computer or terminal.
fn is_local(argument: &str) -> bool {
    let name = argument.split('=').next().unwrap_or(argument);
    LOCAL_FLAGS.contains(&name) || LOCAL_COMMANDS.contains(&name)
}

/// `shop` for `/api/v1/namespaces/shop/pods`.
fn namespace_in_path(path: &str) -> Option<&str> {
    let (_, rest) = path.split_once("/namespaces/")?;
    let (namespace, _) = rest.split_once('/')?;
    Some(namespace)
}
