//! `kubectl edit`: opens objects in an editor until the server accepts the changes or the user gives up. The file is
//! removed only if it has no unsaved changes.

use labkit_api::canonical::sorted;
use labkit_api::json::Json;
use labkit_api::patch::with_last_applied;
use labkit_api::protobuf::is_known;
use labkit_sim::effects;
use serde_json::{Value, json};

use crate::command::shared::{FILES, OUTPUT, RECORD, SUBRESOURCE, VALIDATE, field_manager};
use crate::command::{Command, Flag, Operands, run};
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::json::kind_of;
use crate::manifest::{decode_text, documents};
use crate::output::{
    Printer, go_json, indented_json, objects_in, qualified_name, remove_managed_fields, yaml,
};
use crate::patches::{merge_diff, strategic_diff};
use crate::selection::{Item, Selection};
use crate::server::PatchType;

const HEADER: &str = "\
# Please edit the object below. Lines beginning with a '#' will be ignored,
# and an empty file will abort the edit. If an error occurs while saving this file will be
# reopened with the relevant failures.
#
";

pub(super) static COMMAND: Command = Command {
    name: "edit",
    summary: "Change objects in the editor of KUBE_EDITOR or EDITOR",
    usage: "(-f FILENAME | TYPE [NAME...])",
    examples: "kubectl edit deployment web\nKUBE_EDITOR=nano kubectl edit service web",
    flags: &[
        &[
            Flag::string("output", "The format of the file, yaml or json. Also prints the result.")
                .letter('o'),
            Flag::bool("output-patch", "Print the patch that is sent."),
            Flag::bool("save-config", "Record the result as the last applied configuration."),
        ],
        &[SUBRESOURCE, VALIDATE, field_manager("kubectl-edit")],
        FILES,
        &[RECORD],
        OUTPUT,
    ],
    refused: &["windows-line-endings"],
    operands: Operands::Objects,
    run: run!(edit),
    ..Command::DEFAULT
};

struct Session<'a> {
    kubectl: &'a Kubectl,
    printer: Printer<'a>,
    /// The objects before the edit, without `managedFields`.
    items: Vec<Item>,
    path: String,
    is_json: bool,
}

async fn edit(kubectl: &Kubectl) -> Result {
    let selection =
        Selection { all: true, latest: true, ..Selection::from_flags(kubectl, &kubectl.operands) };
    let mut items = selection.resolve(kubectl).await?.all().await?;
    items.iter_mut().for_each(|item| remove_managed_fields(&mut item.object));
    let mut objects: Vec<Value> = items.iter().map(|item| item.object.clone()).collect();
    let shown = match objects.len() {
        0 => return Err("edit cancelled, no objects found".into()),
        1 => objects.swap_remove(0),
        _ => json!({"apiVersion": "v1", "items": objects, "kind": "List", "metadata": {}}),
    };
    let (original, suffix) = match kubectl.flags.string("output") {
        "" | "yaml" => (yaml(&shown), ".yaml"),
        "json" => (indented_json(&sorted(&shown), 4) + "\n", ".json"),
        other => {
            return Err(error!(
                "unable to match a printer suitable for the output format {other:?}, allowed formats are: json,kyaml,yaml"
            ));
        }
    };
    let printer = Printer::new(kubectl)?;
    let path = kubectl.host.temporary_file("kubectl-edit-", suffix);
    let path = path.map_err(|cause| Error::file("create", "a temporary file", &cause))?;
    let session = Session { kubectl, printer, items, path, is_json: suffix == ".json" };

    let result = session.run(&original).await;
    match &result {
        // The message has already named the file.
        Err(Error::Exit { .. }) => {}
        Err(_) if session.read().is_ok_and(|text| text != original) => {
            kubectl.eprintln(format!("A copy of your changes has been stored to {:?}", session.path)).await;
        }
        // A temporary file that cannot be removed does no harm.
        _ => _ = effects::ignore(|| kubectl.host.remove(&session.path)),
    }
    result
}

impl Session<'_> {
    async fn run(&self, original: &str) -> Result {
        let (mut text, mut problems) = (original.to_owned(), String::new());
        loop {
            let edited = self.open(&problems, &text).await?;
            let objects = parse(&edited);
            let is_same_as = |other: &str| edited == other || (objects.is_ok() && objects == parse(other));
            if !problems.is_empty() && is_same_as(&text) {
                return Err("Edit cancelled, no valid changes were saved.".into());
            }
            if is_same_as(original) || objects.as_ref().is_ok_and(Vec::is_empty) {
                let reason = if is_same_as(original) { "no changes made" } else { "saved file was empty" };
                self.kubectl.eprintln(format!("Edit cancelled, {reason}.")).await;
                return Ok(());
            }
            problems = match objects {
                Ok(objects) => self.save(objects).await?,
                Err(cause) => {
                    let cause =
                        format!("<nil>: Invalid value: \"The edited file failed validation\": {cause}");
                    self.report_invalid(&self.items[0], &[cause]).await
                }
            };
            if problems.is_empty() {
                return Ok(());
            }
            text = edited;
        }
    }

    /// Shows a text in the editor, below the header and the comments in `problems`, and returns the edited text.
    async fn open(&self, problems: &str, text: &str) -> Result<String> {
        let content = if self.is_json { text.to_owned() } else { format!("{HEADER}{problems}{text}") };
        let written = effects::ignore(|| self.kubectl.host.write(&self.path, content.as_bytes(), 0o600));
        written.map_err(|cause| Error::file("write", &self.path, &cause))?;
        self.kubectl.host.edit(&self.path).await?;
        self.read()
    }

    /// Returns the file without the comments at its start. Later lines with `#` can be part of a value.
    fn read(&self) -> Result<String> {
        let text = decode_text(&self.kubectl.read_file(&self.path)?);
        Ok(text.split_inclusive('\n').skip_while(|line| line.starts_with('#')).collect())
    }

    /// Sends the changes. Returns the comments for the objects that the server found invalid.
    async fn save(&self, objects: Vec<Value>) -> Result<String> {
        let (mut problems, mut can_retry, mut is_deleted) = (String::new(), false, false);
        for mut object in objects {
            let item = self.original_of(&mut object)?;
            let subject = format!("{} {:?}", item.resource.qualified(), item.name);
            match self.send(item, object).await {
                Ok((object, operation)) => self.printer.print(&object, operation).await?,
                Err(Error::Status(status)) if status.reason == "Invalid" => {
                    let causes = status.details.iter().flat_map(|details| &details.causes);
                    let causes: Vec<_> =
                        causes.map(|cause| format!("{}: {}", cause.field, cause.message)).collect();
                    problems += &self.report_invalid(item, &causes).await;
                }
                Err(error) if error.is_not_found() => {
                    is_deleted = true;
                    self.kubectl.eprintln(format!("error: {subject} could not be found on the server")).await;
                }
                Err(error) => {
                    can_retry = true;
                    self.kubectl.eprintln(format!("error: {subject} could not be patched: {error}")).await;
                }
            }
        }
        let text = match &self.path {
            path if can_retry => format!("You can run `kubectl replace -f {path}` to try this update again."),
            path if is_deleted => {
                format!("The edits you made on deleted resources have been saved to {path:?}")
            }
            _ => return Ok(problems),
        };
        Err(Error::Exit { text, code: 1 })
    }

    /// Finds the object from which an edited one was made, and restores its namespace if that was removed.
    fn original_of(&self, object: &mut Value) -> Result<&Item> {
        let has_same_uid = |item: &&Item| item.object["metadata"]["uid"] == object["metadata"]["uid"];
        let Some(item) = self.items.iter().find(has_same_uid) else {
            return Err(error!("no original object found for {}", qualified_name(object)));
        };
        if kind_of(object) != kind_of(&item.object) || object.name() != item.name {
            return Err("At least one of apiVersion, kind and name was changed".into());
        }
        match (object.namespace(), &item.namespace) {
            (given, expected) if given == expected || expected.is_empty() => {}
            ("", expected) => object["metadata"]["namespace"] = expected.as_str().into(),
            (given, expected) => {
                return Err(Error::other_namespace(given, expected));
            }
        }
        Ok(item)
    }

    /// Returns the object after the change, and the word for the change.
    async fn send(&self, item: &Item, mut object: Value) -> Result<(Value, &'static str)> {
        if self.kubectl.flags.bool("save-config") {
            object = with_last_applied(&object);
        }
        if object == item.object {
            return Ok((object, "skipped"));
        }
        self.kubectl.record(&mut object);
        // kubectl has no types for CustomResourceDefinitions and APIServices.
        let gvk = kind_of(&object);
        let is_extension = ["apiextensions.k8s.io", "apiregistration.k8s.io"].contains(&gvk.group.as_str());
        let (kind, patch) = match is_known(&gvk) && !is_extension {
            true => (PatchType::Strategic, strategic_diff(&item.object, &object)),
            false => (PatchType::Merge, merge_diff(&item.object, &object)),
        };
        if self.kubectl.flags.bool("output-patch") {
            self.kubectl.println(format!("Patch: {}", go_json(&patch))).await;
        }
        Ok((self.kubectl.patch(item.path(), kind, &patch).write_options().json().await?, "edited"))
    }

    /// Prints that an object is invalid, and returns the causes as comments.
    async fn report_invalid(&self, item: &Item, causes: &[String]) -> String {
        let subject = format!("{} {:?}", item.resource.qualified(), item.name);
        self.kubectl.eprintln(format!("error: {subject} is invalid")).await;
        let colon = if causes.is_empty() { "" } else { ":" };
        let causes: String =
            causes.iter().map(|cause| format!("# * {}\n", cause.replace('\n', "\n# "))).collect();
        format!("# {subject} was not valid{colon}\n{causes}#\n")
    }
}

/// Returns the objects in the edited text.
fn parse(text: &str) -> Result<Vec<Value>, String> {
    let (documents, failure) = documents(text.as_bytes());
    if let Some(cause) = failure {
        return Err(cause.trim_start_matches("error converting YAML to JSON: ").to_owned());
    }
    let check = |object: Value| match ["apiVersion", "kind"].iter().find(|field| object[field].is_null()) {
        _ if !object.is_object() => Err("invalid object to validate".to_owned()),
        Some(field) => Err(format!("{field} not set")),
        None => Ok(object),
    };
    documents.iter().flat_map(objects_in).cloned().map(check).collect()
}
