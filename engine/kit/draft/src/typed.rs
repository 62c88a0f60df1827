//! A command of kubectl as the author has typed it. A lab records only the requests that the command sends.

use std::collections::BTreeMap;

use labkit_notation::shell_words::shell_quoted;
use labkit_steps::Step;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// Flags with which a command reads from the author's computer or terminal.
const LOCAL_FLAGS: [&str; 13] = [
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
    "-k",
];

const LOCAL_COMMANDS: [&str; 5] = ["attach", "cp", "debug", "edit", "port-forward"];

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Typed {
    /// Without the name of the program.
    pub arguments: Vec<String>,
    /// The content of the files that it names with `-f`, at that time.
    pub files: BTreeMap<String, String>,
    /// What the lab has recorded meanwhile, with the times in milliseconds.
    pub steps: Vec<(u64, Step)>,
}

impl Typed {
    /// The files that a command reads its objects from.
    pub fn file_names(arguments: &[String]) -> Vec<&str> {
        values_of(arguments, ["-f", "--filename"])
    }

    /// Returns the command as steps, if it can run again in another cluster. `add_file` returns the name for a file.
    pub(crate) fn as_steps(&self, mut add_file: impl FnMut(&str, &str) -> String) -> Option<Vec<Value>> {
        let own = self.arguments.split(|word| word == "--").next()?;
        let names = Typed::file_names(own);
        let namespace = self.namespace();
        if names.is_empty() {
            let is_local = |word: &String| {
                let flag = word.split('=').next().unwrap_or(word);
                LOCAL_FLAGS.contains(&flag)
                    || ["-it", "-ti"].contains(&flag)
                    || LOCAL_COMMANDS.contains(&flag)
            };
            if own.iter().any(is_local) {
                return None;
            }
            let mut words = self.arguments.clone();
            if values_of(own, ["-n", "--namespace"]).is_empty() {
                words.splice(
                    own.len()..own.len(),
                    namespace.into_iter().flat_map(|name| ["-n".to_owned(), name.to_owned()]),
                );
            }
            let words = Vec::from_iter(words.iter().map(|word| shell_quoted(word)));
            return Some(vec![json!({"kubectl": words.join(" ")})]);
        }
        let verb =
            ["apply", "create", "replace"].into_iter().find(|verb| own.iter().any(|word| word == verb))?;
        let contents = names.iter().map(|name| self.files.get(*name)).collect::<Option<Vec<_>>>()?;
        let step = |(name, content): (&&str, &String)| {
            let mut manifest = json!({"file": add_file(name, content)});
            if let Some(namespace) =
                namespace.filter(|namespace| !content.contains(&format!("namespace: {namespace}")))
            {
                manifest["namespace"] = namespace.into();
            }
            if own.iter().any(|word| word == "--force") {
                manifest["force"] = true.into();
                return json!({"apply": manifest});
            }
            json!({verb: manifest})
        };
        Some(names.iter().zip(contents).map(step).collect())
    }

    /// The namespace that the command has used, unless it is `default`. It may be from the kubeconfig.
    fn namespace(&self) -> Option<&str> {
        let of_request = self.steps.iter().filter_map(|(_, step)| {
            step.request
                .as_ref()?
                .path
                .split_once("/namespaces/")?
                .1
                .split_once('/')
                .map(|(namespace, _)| namespace)
        });
        let of_exec = self.steps.iter().filter_map(|(_, step)| step.exec.as_ref()?.namespace.as_deref());
        let mut used = of_request.chain(of_exec);
        let first = used.next().filter(|namespace| *namespace != "default")?;
        used.all(|namespace| namespace == first).then_some(first)
    }
}

fn values_of<'a>(arguments: &'a [String], flags: [&str; 2]) -> Vec<&'a str> {
    let value = |(index, word): (usize, &'a String)| match word.split_once('=') {
        Some((flag, value)) => flags.contains(&flag).then_some(value),
        None => arguments.get(index + 1).filter(|_| flags.contains(&word.as_str())).map(String::as_str),
    };
    arguments.iter().enumerate().filter_map(value).collect()
}
