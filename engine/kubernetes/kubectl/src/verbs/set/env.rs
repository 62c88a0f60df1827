//! `kubectl set env`: changes or lists the environment variables of containers.

use labkit_api::json::Json;
use labkit_api::validation::is_env_var_name;
use serde_json::{Value, json};

use super::{CONTAINERS, FLAGS, FOR_WORKLOADS, Setter, containers, select};
use crate::changes::{self, NO_RESOURCES};
use crate::command::shared::{FILES, OUTPUT, SELECTOR};
use crate::command::{Command, Flag, run};
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::manifest::decode_text;
use crate::selection::Selection;

pub(super) static COMMAND: Command = Command {
    name: "env",
    summary: "Add, change, remove or list environment variables",
    usage: "(-f FILENAME | TYPE NAME) (KEY=VALUE | KEY-)...",
    examples: "kubectl set env deployment/web MODE=test DEBUG-\n\
        kubectl set env deployment/web --from=configmap/settings",
    flags: &[
        &[
            Flag::array("env", "A variable as KEY=VALUE, or - to read lines from the standard input.")
                .letter('e'),
            Flag::string("from", "Refer to the keys of configmap/NAME or secret/NAME."),
            Flag::slice("keys", "Use only these keys of --from."),
            Flag::bool("list", "Print the variables instead of changing them."),
            Flag::bool("overwrite", "Allow changes to existing values.").default("true"),
            Flag::string("prefix", "Put this text before the name of each variable."),
        ],
        &[CONTAINERS, SELECTOR],
        FLAGS,
        FILES,
        OUTPUT,
    ],
    refused: &["resolve"],
    run: run!(env),
    ..FOR_WORKLOADS
};

/// The changes on a command line.
#[derive(Default)]
struct Update {
    variables: Vec<Value>,
    removed: Vec<String>,
}

async fn env(kubectl: &Kubectl) -> Result {
    let flags = &kubectl.flags;
    let is_change = |operand: &str| operand == "-" || changes::is_change(operand);
    let (operands, changes) = changes::split(&kubectl.operands, "environment", is_change).map_err(|_| {
        error!("all resources must be specified before environment changes: {}", kubectl.operands.join(" "))
    })?;
    if operands.is_empty() && !kubectl.has_manifests() {
        return Err(NO_RESOURCES.into());
    }
    if flags.bool("list") && flags.is_set("output") {
        return Err(error!("--list and --output may not be specified together"));
    }
    let update = Update::read(kubectl, &[flags.strings("env").as_slice(), changes].concat()).await?;
    let (mut items, pattern) = (select(kubectl, operands).await?, flags.string("containers"));
    for item in &mut items {
        let title = format!("{}/{}", item.kind(), item.name);
        if containers(&mut item.object, pattern).is_ok_and(|found| found.is_empty()) {
            kubectl
                .eprintln(format!("Warning: {title} does not have any containers matching {pattern:?}"))
                .await;
        }
    }
    let edit = |object: &mut Value, _: &mut Vec<Error>| {
        containers(object, pattern)?
            .into_iter()
            .try_for_each(|container| update.apply(container, flags.bool("overwrite")))
    };
    if !flags.bool("list") {
        let setter =
            Setter { property: "env", failure: "env update to pod template:", sends_empty_patch: false };
        return setter.run(kubectl, items, edit).await;
    }
    for mut item in items {
        let title = format!("{} {}", item.kind(), item.name);
        // The real command skips objects without containers, so that `set env all --all --list` works.
        for container in containers(&mut item.object, pattern).unwrap_or_default() {
            update.apply(container, flags.bool("overwrite"))?;
            let lines: String =
                container["env"].items().iter().map(|variable| line(variable) + "\n").collect();
            kubectl.print(format!("# {title}, container {}\n{lines}", container["name"].text())).await;
        }
    }
    Ok(())
}

fn line(variable: &Value) -> String {
    let name = variable["name"].text();
    let Some(&(kind, source)) = variable["valueFrom"].entries().first() else {
        return format!("{name}={}", variable["value"].text());
    };
    let text = |field: &str| source[field].text();
    let source = match kind {
        "configMapKeyRef" => format!("configmap {}, key {}", text("name"), text("key")),
        "secretKeyRef" => format!("secret {}, key {}", text("name"), text("key")),
        "fieldRef" => format!("field path {}", text("fieldPath")),
        "resourceFieldRef" if text("containerName").is_empty() => {
            format!("resource field {}", text("resource"))
        }
        "resourceFieldRef" => format!("resource field {}/{}", text("containerName"), text("resource")),
        _ => "invalid valueFrom".to_owned(),
    };
    format!("# {name} from {source}")
}

impl Update {
    async fn read(kubectl: &Kubectl, changes: &[String]) -> Result<Update> {
        let mut update = Update::default();
        for change in changes {
            if change == "-" {
                let text = decode_text(&kubectl.read_stdin().await?);
                let pairs = text.lines().filter_map(|line| line.split('#').next()?.split_once('='));
                update.variables.extend(pairs.map(|(name, value)| json!({"name": name, "value": value})));
            } else if let Some((name, value)) = change.split_once('=') {
                let problems = is_env_var_name(name);
                if !problems.is_empty() {
                    return Err(error!("{name:?} is not a valid key name: {}", problems.join(";")));
                }
                update.variables.push(json!({"name": name, "value": value}));
            } else {
                let name = change
                    .strip_suffix('-')
                    .ok_or_else(|| error!("unknown environment variable: {change}"))?;
                update.removed.push(name.to_owned());
            }
        }
        if update.variables.iter().any(|variable| update.removes(variable)) {
            return Err(error!(
                "can not both modify and remove the same environment variable in the same command"
            ));
        }
        update.variables.extend(references(kubectl).await?);
        for variable in &mut update.variables {
            variable["name"] =
                json!(format!("{}{}", kubectl.flags.string("prefix"), variable["name"].text()));
        }
        Ok(update)
    }

    fn removes(&self, variable: &Value) -> bool {
        self.removed.iter().any(|name| variable["name"] == *name)
    }

    fn apply(&self, container: &mut Value, overwrites: bool) -> Result {
        let mut variables = container["env"].items().to_vec();
        // If a name is given twice, its first value is used.
        for new in self.variables.iter().map(|given| self.first_named(given)) {
            match variables.iter_mut().find(|old| old["name"] == new["name"]) {
                Some(old) if !overwrites && old["value"].text() != new["value"].text() => {
                    let (name, value) = (old["name"].text(), old["value"].text());
                    return Err(error!("'{name}' already has a value ({value}), and --overwrite is false"));
                }
                Some(old) => *old = new.clone(),
                None => variables.push(new.clone()),
            }
        }
        container["env"] = variables.into_iter().filter(|variable| !self.removes(variable)).collect();
        Ok(())
    }

    fn first_named<'a>(&'a self, variable: &'a Value) -> &'a Value {
        self.variables.iter().find(|other| other["name"] == variable["name"]).unwrap_or(variable)
    }
}

/// Returns a variable for each key of the object in `--from`.
async fn references(kubectl: &Kubectl) -> Result<Vec<Value>> {
    let (from, keys) = (kubectl.flags.string("from"), kubectl.flags.strings("keys"));
    if from.is_empty() {
        let message = "when specifying --keys, a configmap or secret must be provided with --from";
        return if keys.is_empty() { Ok(Vec::new()) } else { Err(message.into()) };
    }
    let selection = Selection { operands: vec![from.to_owned()], ..Selection::default() };
    let mut variables = Vec::new();
    for item in selection.resolve(kubectl).await?.all().await? {
        let field = match item.kind() {
            "ConfigMap" => "configMapKeyRef",
            "Secret" => "secretKeyRef",
            _ => return Err(error!("unsupported resource specified in --from")),
        };
        for (key, _) in item.object["data"].entries() {
            if keys.is_empty() || keys.iter().any(|wanted| wanted == key) {
                let name = key.replace(['-', '.'], "_").to_uppercase();
                if name != key {
                    kubectl.eprintln(format!("Warning: key {key} transferred to {name}")).await;
                }
                variables.push(json!({"name": name, "valueFrom": {field: {"name": item.name, "key": key}}}));
            }
        }
    }
    Ok(variables)
}
