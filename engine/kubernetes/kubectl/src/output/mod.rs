//! Prints objects in the formats of `--output`. Counterpart: `printers` in cli-runtime.
//!
//! - [`Printer`]: `pod/web created`, or the object in the requested format.
//! - [`go_json`], [`indented_json`], [`yaml`]: the bytes that Go's encoders produce.
//! - `template`, `go_template`: JSONPath and Go templates. `columns`: aligns text at tabs. `cells`: ages and escapes.

mod cells;
mod columns;
pub mod go_template;
mod template;

use std::sync::atomic::{AtomicBool, Ordering};

use labkit_api::canonical::{escape_html, sorted};
pub(crate) use labkit_api::go_yaml::yaml;
use labkit_api::json::Json;
use serde::Serialize;
use serde_json::Value;

pub(crate) use self::cells::{age, escape_terminal};
pub(crate) use self::columns::Columns;
use self::template::Template;
pub(crate) use self::template::{complete_path, split_format};
use crate::context::{DryRun, Kubectl};
use crate::error::{Error, Result, error};
use crate::json::{group_kind, kind_of};

/// The formats of a [`Printer`] in upstream's error message.
const FORMATS: &str = "go-template go-template-file json jsonpath jsonpath-as-json jsonpath-file kyaml name template \
    templatefile yaml";

enum Format {
    /// The name, followed by the operation.
    Message,
    Name,
    Json,
    Yaml,
    Template(Template),
}

/// Prints objects as the flags of `command::shared::OUTPUT` request.
pub(crate) struct Printer<'a> {
    kubectl: &'a Kubectl,
    format: Format,
    keeps_order: bool,
    has_printed: AtomicBool,
}

impl<'a> Printer<'a> {
    /// Fails if the format is unknown or its template is invalid.
    pub fn new(kubectl: &'a Kubectl) -> Result<Printer<'a>> {
        Printer::with_format(kubectl, kubectl.flags.string("output"), &[])
    }

    /// Uses `output` instead of `--output`. The error for an unknown format also lists the command's `own_formats`.
    pub fn with_format(kubectl: &'a Kubectl, output: &str, own_formats: &[&str]) -> Result<Printer<'a>> {
        let is_template = !kubectl.flags.is_set("output") && !kubectl.flags.string("template").is_empty();
        let output = if is_template { "go-template" } else { output };
        let format = match output.to_lowercase().as_str() {
            "" => Format::Message,
            "name" => Format::Name,
            "json" => Format::Json,
            "yaml" => Format::Yaml,
            "kyaml" => return Err(Error::unsupported("the output format kyaml")),
            _ => Format::Template(Template::new(kubectl, output)?.ok_or_else(|| {
                let mut formats: Vec<&str> = FORMATS.split(' ').chain(own_formats.iter().copied()).collect();
                formats.sort_unstable();
                let formats = formats.join(",");
                error!("unable to match a printer suitable for the output format {output:?}, allowed formats are: {formats}")
            })?),
        };
        Ok(Printer { kubectl, format, keeps_order: false, has_printed: AtomicBool::new(false) })
    }

    /// Makes JSON keep the order of the fields, as for a Go struct. By default they are sorted, as for a Go map.
    pub fn typed(self) -> Printer<'a> {
        Printer { keeps_order: true, ..self }
    }

    /// Whether the output shows the contents of objects, and not only their names.
    pub fn prints_objects(&self) -> bool {
        !matches!(self.format, Format::Message | Format::Name)
    }

    /// Prints an object or a list. Without `--output`, the line is `pod/web OPERATION`, followed by `(dry run)` or
    /// `(server dry run)` where that applies. YAML documents are separated by `---`.
    pub async fn print(&self, object: &Value, operation: &str) -> Result {
        if let Format::Template(template) = &self.format {
            // A template can print binary data, and fail after a part of its output.
            let mut bytes = Vec::new();
            let result = template.render(object, &mut bytes);
            self.kubectl.print(bytes).await;
            return result;
        }
        let text = self.format(object, operation)?;
        self.kubectl.print(text).await;
        Ok(())
    }

    /// Returns the text that [`Printer::print`] prints.
    pub fn format(&self, object: &Value, operation: &str) -> Result<String> {
        let names = |suffix: &str| {
            objects_in(object).iter().map(|object| format!("{}{suffix}\n", qualified_name(object))).collect()
        };
        Ok(match &self.format {
            Format::Message if !operation.is_empty() => {
                names(&format!(" {operation}{}", dry_run_suffix(self.kubectl.dry_run())))
            }
            Format::Message | Format::Name => names(""),
            Format::Json if self.keeps_order => indented_json(&self.visible(object), 4) + "\n",
            Format::Json => indented_json(&sorted(&self.visible(object)), 4) + "\n",
            Format::Yaml => {
                let separator = if self.has_printed.swap(true, Ordering::Relaxed) { "---\n" } else { "" };
                format!("{separator}{}", yaml(&self.visible(object)))
            }
            Format::Template(template) => {
                let mut bytes = Vec::new();
                template.render(object, &mut bytes)?;
                String::from_utf8_lossy(&bytes).into_owned()
            }
        })
    }

    fn visible(&self, object: &Value) -> Value {
        let mut object = object.clone();
        if !self.kubectl.flags.bool("show-managed-fields") {
            remove_managed_fields(&mut object);
        }
        object
    }
}

/// Whether a value is a list of objects, such as a `List` or a `PodList`.
pub(crate) fn is_list(object: &Value) -> bool {
    object["items"].is_array()
}

/// Returns the items of a list, or else the object itself.
pub(crate) fn objects_in(value: &Value) -> &[Value] {
    if is_list(value) { value["items"].items() } else { std::slice::from_ref(value) }
}

/// Returns the `List` in which kubectl prints several objects.
pub(crate) fn list_of(items: Vec<Value>) -> Value {
    let mut list = serde_json::json!({"apiVersion": "v1", "items": [], "kind": "List", "metadata": {"resourceVersion": ""}});
    list["items"] = items.into();
    list
}

/// Removes `metadata.managedFields` from an object, or from the items of a list.
pub(crate) fn remove_managed_fields(object: &mut Value) {
    if let Some(Value::Array(items)) = object.get_mut("items") {
        items.iter_mut().for_each(remove_managed_fields);
    }
    if let Some(metadata) = object.get_mut("metadata") {
        metadata.remove("managedFields");
    }
}

/// Returns `pod/web` or `deployment.apps/web`.
pub(crate) fn qualified_name(object: &Value) -> String {
    let name = if object.name().is_empty() { "<unknown>" } else { object.name() };
    format!("{}/{name}", group_kind(&kind_of(object)).to_lowercase())
}

/// Returns the text after an operation, with its leading space.
pub(crate) fn dry_run_suffix(dry_run: DryRun) -> &'static str {
    match dry_run {
        DryRun::None => "",
        DryRun::Client => " (dry run)",
        DryRun::Server => " (server dry run)",
    }
}

/// Encodes a value like `json.Marshal`, but in the order of its fields.
pub fn go_json(value: &Value) -> String {
    escape_html(&value.to_string())
}

/// Encodes a value like `json.MarshalIndent`, but in the order of its fields. There is no newline at the end.
pub fn indented_json(value: &Value, indent: usize) -> String {
    let (indent, mut bytes) = (vec![b' '; indent], Vec::new());
    let formatter = serde_json::ser::PrettyFormatter::with_indent(&indent);
    value
        .serialize(&mut serde_json::Serializer::with_formatter(&mut bytes, formatter))
        .expect("a value is JSON");
    escape_html(&String::from_utf8_lossy(&bytes))
}
