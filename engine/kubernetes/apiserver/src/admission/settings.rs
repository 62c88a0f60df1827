//! The flags that enable, disable and configure admission plugins. Counterpart: `k8s.io/apiserver/pkg/admission/config.go`.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;
use serde_json::Value;

use crate::config::configuration_file::fields_of;

const API_VERSIONS: [&str; 2] = ["apiserver.config.k8s.io/v1", "apiserver.k8s.io/v1alpha1"];

/// An `AdmissionConfiguration`.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct File {
    plugins: Vec<Entry>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Entry {
    name: String,
    path: String,
    configuration: Value,
}

/// The plugins that flags enable or disable. All others run if they are on by default.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PluginSettings {
    enabled: BTreeSet<String>,
    disabled: BTreeSet<String>,
    /// The configurations by the name of their plugin.
    configurations: BTreeMap<String, Value>,
}

impl PluginSettings {
    /// Parses the values of `--enable-admission-plugins` and `--disable-admission-plugins`. `known` contains the names
    /// of all plugins.
    pub fn parse(enable: &str, disable: &str, known: &[&str]) -> Result<PluginSettings, String> {
        let names = |list: &str| -> BTreeSet<String> {
            list.split(',').map(|name| name.trim().to_owned()).filter(|name| !name.is_empty()).collect()
        };
        let settings =
            PluginSettings { enabled: names(enable), disabled: names(disable), ..PluginSettings::default() };
        if let Some(unknown) = settings.enabled.iter().find(|name| !known.contains(&name.as_str())) {
            return Err(format!(
                "enable-admission-plugins plugin {unknown:?} is unknown here; there are {}",
                known.join(", ")
            ));
        }
        match settings.enabled.intersection(&settings.disabled).next() {
            Some(both) => Err(format!(
                "[{both:?}] in enable-admission-plugins and disable-admission-plugins overlapped"
            )),
            None => Ok(settings),
        }
    }

    /// Reads the text of `--admission-control-config-file`, which may be empty. The plugins check their own parts.
    pub(super) fn read_file(&mut self, text: &str, known: &[&str]) -> Result<(), String> {
        if text.is_empty() {
            return Ok(());
        }
        let document: Value = serde_yaml::from_str(text).map_err(|error| error.to_string())?;
        let fields = fields_of(&document, "AdmissionConfiguration", &API_VERSIONS)?;
        let file: File = serde_json::from_value(fields).map_err(|error| error.to_string())?;
        for Entry { name, path, configuration } in file.plugins {
            let why = match () {
                () if !known.contains(&name.as_str()) => "is unknown here",
                () if self.configurations.contains_key(&name) => "is configured twice",
                () if configuration.is_null() && path.is_empty() => continue,
                () if configuration.is_null() => {
                    "has a path; here its settings are in the field configuration"
                }
                () => {
                    self.configurations.insert(name, configuration);
                    continue;
                }
            };
            return Err(format!("plugin {name:?} {why}"));
        }
        Ok(())
    }

    pub(super) fn configuration_of(&self, name: &str) -> Option<&Value> {
        self.configurations.get(name)
    }

    pub fn enables(&self, name: &str, is_on_by_default: bool) -> bool {
        self.enabled.contains(name) || is_on_by_default && !self.disabled.contains(name)
    }
}
