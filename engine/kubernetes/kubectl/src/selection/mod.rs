//! Finds the objects that operands, selectors and files refer to. Counterpart: `resource.Builder` in cli-runtime.
//!
//! ```text
//! let selection = Selection { latest: true, ..Selection::from_flags(kubectl, operands) };
//! let objects = selection.resolve(kubectl).await?;
//! objects.for_each(|item| change(kubectl, item)).await    // or `next`, `all` or `partial`
//! ```
//!
//! - `operands`: `TYPE NAME...` and `TYPE/NAME...`. `files`: `-f`. `overlay`: `-k`.
//! - `objects`: [`Objects`] and [`Item`], the result.

mod files;
mod objects;
mod operands;
pub(crate) mod overlay;

pub(crate) use self::files::is_url;
pub(crate) use self::objects::{Item, Objects};
use crate::context::Kubectl;
use crate::error::{Result, error};

/// The error for a command line that selects nothing.
const NOTHING_SELECTED: &str = "You must provide one or more resources by argument or filename.\n\
    Example resource specifications include:\n   '-f rsrc.yaml'\n   '--filename=rsrc.json'\n   \
    '<resource> <name>'\n   '<resource>'";
const LOCAL_NEEDS_FILES: &str = "you must specify resources by --filename when --local is set.\n\
    Example resource specifications include:\n   '-f rsrc.yaml'\n   '--filename=rsrc.json'";

/// Describes the objects that a command works on.
#[derive(Debug, Clone, Default)]
pub(crate) struct Selection {
    /// `TYPE[,TYPE...] [NAME...]` or `TYPE/NAME...`.
    pub operands: Vec<String>,
    pub files: Vec<String>,
    pub recursive: bool,
    /// The directory of `-k`, or empty.
    pub overlay: String,
    /// Selects from the server's objects, or from those in the files.
    pub selector: String,
    pub field_selector: String,
    /// Whether a type without names selects all its objects: always for `get`, and with `--all` for `delete`.
    pub all: bool,
    pub all_namespaces: bool,
    /// Whether files are read without contacting the server.
    pub local: bool,
    pub subresource: String,
    /// The size of the pages of a list, or 0.
    pub chunk_size: i64,
    /// Whether an object in a file is replaced by its current state on the server.
    pub latest: bool,
    /// Whether named objects are not requested, so that their `Item::object` is null.
    pub names_only: bool,
    /// Whether a list is returned as one item per page, with an empty name, instead of one item per object.
    pub keeps_lists: bool,
    /// Whether several types are an error.
    pub single_type: bool,
    /// The `Accept` header of the requests, such as `server::TABLE`. Empty for JSON objects.
    pub accept: &'static str,
    /// More query parameters for the requests.
    pub params: Vec<(&'static str, String)>,
}

impl Selection {
    /// Selects by operands and by the flags of `command::shared`, as far as the command has them.
    pub fn from_flags(kubectl: &Kubectl, operands: &[String]) -> Selection {
        let flags = &kubectl.flags;
        Selection {
            operands: operands.to_vec(),
            files: flags.strings("filename"),
            recursive: flags.bool("recursive"),
            overlay: flags.string("kustomize").to_owned(),
            selector: flags.string("selector").trim().to_owned(),
            field_selector: flags.string("field-selector").trim().to_owned(),
            all: flags.bool("all"),
            all_namespaces: flags.bool("all-namespaces"),
            local: flags.bool("local"),
            subresource: flags.string("subresource").to_owned(),
            chunk_size: flags.int("chunk-size"),
            ..Selection::default()
        }
    }

    /// Selects `NAME` or `TYPE/NAME` for each operand, and ignores the flags. A plain name has the type `default_type`.
    pub fn named(default_type: &str, operands: &[String]) -> Selection {
        let qualify =
            |name: &String| if name.contains('/') { name.clone() } else { format!("{default_type}/{name}") };
        Selection { operands: operands.iter().map(qualify).collect(), ..Selection::default() }
    }

    /// Whether the objects come from `-f` or `-k`.
    pub fn has_manifests(&self) -> bool {
        !self.files.is_empty() || !self.overlay.is_empty()
    }

    /// Checks the command line, looks up the types and reads the files. [`Objects`] then requests the objects one by
    /// one.
    pub async fn resolve(self, kubectl: &Kubectl) -> Result<Objects<'_>> {
        let namespace = match kubectl.namespace() {
            _ if self.all_namespaces => "",
            Err(_) if self.local => kubectl.flags.string("namespace"),
            namespace => namespace?,
        };
        if self.local && !self.operands.is_empty() {
            return Err(LOCAL_NEEDS_FILES.into());
        }
        if !self.has_manifests() {
            return operands::resolve(kubectl, self, namespace).await;
        }
        let paths =
            if self.overlay.is_empty() { files::expand(kubectl, &self)? } else { overlay::paths(&self)? };
        match self.operands.first() {
            None => files::resolve(kubectl, self, namespace, paths).await,
            Some(first) if first.contains('/') => {
                Err(error!("resource/name arguments cannot be provided when a path is specified"))
            }
            Some(_) => Err(error!(
                "when paths, URLs, or stdin is provided as input, you may not specify resource arguments as well"
            )),
        }
    }
}
