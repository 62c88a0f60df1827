//! `-o custom-columns` and `-o custom-columns-file`.

use labkit_api::canonical::go_text;
use labkit_api::json_path::{JsonPath, MissingKeys};
use serde_json::Value;

use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::output::{Columns, complete_path, escape_terminal, objects_in, split_format};

pub(super) struct CustomColumns<'a> {
    kubectl: &'a Kubectl,
    /// The line of headers, until it has been printed.
    header: String,
    /// As upstream, an invalid path is reported after the header.
    paths: Result<Vec<JsonPath>, String>,
    columns: Columns,
}

impl<'a> CustomColumns<'a> {
    /// Returns `None` if `--output` has another format.
    pub fn new(kubectl: &'a Kubectl) -> Result<Option<CustomColumns<'a>>> {
        let (format, argument) = split_format(kubectl, kubectl.flags.string("output"));
        let pairs = match format {
            "custom-columns" | "custom-columns-file" if argument.is_empty() => {
                return Err(error!("custom-columns format specified but no custom columns given"));
            }
            "custom-columns" => argument.split(',').map(parse_column).collect::<Result<Vec<_>>>()?,
            "custom-columns-file" => {
                let read = kubectl.read_file(argument);
                let bytes = read.map_err(|cause| error!("error reading template {argument}, {cause}"))?;
                parse_file(&String::from_utf8_lossy(&bytes))?
            }
            _ => return Ok(None),
        };
        let (names, paths): (Vec<String>, Vec<String>) = pairs.into_iter().unzip();
        // As upstream, the header of a file is always printed.
        let has_header = !kubectl.flags.bool("no-headers") || format == "custom-columns-file";
        Ok(Some(CustomColumns {
            kubectl,
            header: if has_header { names.join("\t") + "\n" } else { String::new() },
            paths: paths.iter().map(|path| JsonPath::parse(path)).collect(),
            columns: Columns::table(),
        }))
    }

    /// Prints an object or a list.
    pub async fn print(&mut self, object: &Value) -> Result {
        let mut text = std::mem::take(&mut self.header);
        let result = self.paths.as_ref().map_err(String::clone).and_then(|paths| {
            objects_in(object).iter().try_for_each(|object| line(paths, object).map(|line| text += &line))
        });
        self.kubectl.print(self.columns.align(&text)).await;
        Ok(result?)
    }
}

fn line(paths: &[JsonPath], object: &Value) -> Result<String, String> {
    let mut cells = Vec::new();
    for path in paths {
        let values = path.find(object, MissingKeys::Allow)?.concat();
        let texts: Vec<String> = values.into_iter().map(go_text).collect();
        cells.push(if texts.is_empty() { "<none>".to_owned() } else { escape_terminal(&texts.join(",")) });
    }
    Ok(cells.join("\t") + "\n")
}

fn parse_column(column: &str) -> Result<(String, String)> {
    let Some((name, path)) = column.split_once(':') else {
        return Err(error!("unexpected custom-columns spec: {column}, expected <header>:<json-path-expr>"));
    };
    Ok((name.to_owned(), complete_path(path)?))
}

fn parse_file(text: &str) -> Result<Vec<(String, String)>> {
    let mut lines = text.lines();
    let mut words = |name: &str| match lines.next() {
        Some(line) => Ok(line.split_whitespace().collect::<Vec<_>>()),
        None => Err(error!(
            "invalid template, missing {name} line. Expected format is one line of space separated headers, one \
             line of space separated column specs."
        )),
    };
    let (names, paths) = (words("header")?, words("spec")?);
    if names.len() != paths.len() {
        let (names, paths) = (names.len(), paths.len());
        return Err(error!("number of headers ({names}) and field specifications ({paths}) don't match"));
    }
    names.into_iter().zip(paths).map(|(name, path)| Ok((name.to_owned(), complete_path(path)?))).collect()
}
