//! Reads, merges and writes kubeconfig files. If several files have an entry with the same name, the first one is used.

use std::collections::BTreeMap;
use std::io::ErrorKind;

use labkit_api::json::Json;
use labkit_shell::{absolute, parent};
use serde_json::{Map, Value, json};

use crate::context::Kubectl;
use crate::error::{Error, Result, distinct, error};
use crate::manifest::{decode_text, parse_yaml};
use crate::output::yaml;

/// One of the three lists of a kubeconfig.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Section {
    Cluster,
    User,
    Context,
}

impl Section {
    pub const ALL: [Section; 3] = [Section::Cluster, Section::User, Section::Context];

    /// Finds a section by the name of its list, such as `clusters`.
    pub fn named(list: &str) -> Option<Section> {
        Section::ALL.into_iter().find(|section| list.strip_suffix('s') == Some(section.noun()))
    }

    pub fn noun(self) -> &'static str {
        match self {
            Section::Cluster => "cluster",
            Section::User => "user",
            Section::Context => "context",
        }
    }

    /// Returns the fields of an entry in the order of Go's struct.
    pub fn fields(self) -> impl Iterator<Item = &'static str> {
        let fields = match self {
            Section::Cluster => {
                "server tls-server-name insecure-skip-tls-verify certificate-authority certificate-authority-data \
                 proxy-url disable-compression extensions"
            }
            Section::User => {
                "client-certificate client-certificate-data client-key client-key-data token tokenFile as as-uid \
                 as-groups as-user-extra username password auth-provider exec extensions"
            }
            Section::Context => "cluster user namespace extensions",
        };
        fields.split(' ')
    }

    /// Sorts the fields, and omits the empty ones that are optional.
    fn normalize(self, entry: &Value) -> Value {
        let field = |name: &'static str| match &entry[name] {
            value if !(value.is_null() || *value == "" || *value == false) => Some((name, value.clone())),
            _ => ["server", "cluster", "user"].contains(&name).then(|| (name, json!(""))),
        };
        self.fields().filter_map(field).collect()
    }
}

/// The contents of one file.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct File {
    pub path: String,
    pub current_context: String,
    pub entries: BTreeMap<(Section, String), Value>,
    /// `preferences` and `extensions`, unless they are empty.
    others: Map<String, Value>,
}

impl File {
    fn parse(path: &str, bytes: &[u8]) -> Result<File, String> {
        let config = parse_yaml(&decode_text(bytes))?;
        if !(config.is_object() || config.is_null()) {
            return Err(
                "couldn't get version/kind; json parse error: the file is not a YAML mapping".to_owned()
            );
        }
        let mut file = File { path: path.to_owned(), ..File::default() };
        file.current_context = config["current-context"].text().to_owned();
        for section in Section::ALL {
            for entry in config[format!("{}s", section.noun())].items() {
                let name = entry["name"].text();
                if file
                    .entries
                    .insert((section, name.to_owned()), section.normalize(&entry[section.noun()]))
                    .is_some()
                {
                    return Err(format!("duplicate name {name:?} in the list of {}s", section.noun()));
                }
            }
        }
        let others = ["preferences", "extensions"].map(|name| (name.to_owned(), config[name].clone()));
        file.others.extend(others.into_iter().filter(|(_, value)| !value.is_null() && *value != json!({})));
        Ok(file)
    }

    pub fn to_value(&self) -> Value {
        let mut config = json!({"kind": "Config", "apiVersion": "v1"});
        for section in Section::ALL {
            let entries = self.entries.iter().filter(|((other, _), _)| *other == section);
            let entry = |((_, name), entry): (&(_, String), _)| json!({"name": name, section.noun(): section.normalize(entry)});
            let entries: Vec<Value> = entries.map(entry).collect();
            config[format!("{}s", section.noun())] =
                if entries.is_empty() { Value::Null } else { entries.into() };
        }
        config["current-context"] = self.current_context.as_str().into();
        self.others.iter().for_each(|(name, value)| config[name] = value.clone());
        config
    }
}

/// The files of `--kubeconfig`, of `$KUBECONFIG`, or the host's default file.
pub(crate) struct Kubeconfig<'a> {
    kubectl: &'a Kubectl,
    files: Vec<File>,
    /// The files as they were read.
    stored: Vec<File>,
    /// The index of the file for new entries: the first that exists, or else the last.
    default: usize,
}

impl<'a> Kubeconfig<'a> {
    /// A missing file counts as empty, except that of `--kubeconfig` for a verb other than `config`.
    pub fn load(kubectl: &'a Kubectl) -> Result<Kubeconfig<'a>> {
        let (host, explicit) = (&kubectl.host, kubectl.flags.string("kubeconfig"));
        let paths = match host.variable("KUBECONFIG").filter(|list| list.contains(|c| c != ':')) {
            _ if !explicit.is_empty() => vec![explicit.to_owned()],
            Some(list) => distinct(list.split(':').filter(|path| !path.is_empty()).map(str::to_owned)),
            None => vec![host.default_kubeconfig().unwrap_or_default()],
        };
        let (mut files, mut default) = (Vec::new(), None);
        for (index, path) in paths.iter().enumerate() {
            let failed = |cause: String| error!("error loading config file {path:?}: {cause}");
            match host.read(path) {
                Ok(bytes) => {
                    files.push(File::parse(path, &bytes).map_err(failed)?);
                    default.get_or_insert(index);
                }
                Err(cause) if cause.kind() != ErrorKind::NotFound && !path.is_empty() => {
                    return Err(failed(Error::file("open", path, &cause).to_string()));
                }
                Err(cause) if !explicit.is_empty() && !kubectl.path.starts_with("kubectl config") => {
                    return Err(Error::file("stat", path, &cause));
                }
                Err(_) => files.push(File { path: path.clone(), ..File::default() }),
            }
        }
        Ok(Kubeconfig { kubectl, stored: files.clone(), files, default: default.unwrap_or(paths.len() - 1) })
    }

    /// Returns the contents of all files as one.
    pub fn merged(&self) -> File {
        let mut merged = File { current_context: self.current_context().to_owned(), ..File::default() };
        for file in self.files.iter().rev() {
            merged.entries.extend(file.entries.clone());
            merged.others.extend(file.others.clone());
        }
        merged
    }

    pub fn current_context(&self) -> &str {
        self.files
            .iter()
            .map(|file| file.current_context.as_str())
            .find(|name| !name.is_empty())
            .unwrap_or_default()
    }

    /// Returns the sorted names in a section.
    pub fn names(&self, section: Section) -> Vec<String> {
        self.merged()
            .entries
            .into_keys()
            .filter(|(other, _)| *other == section)
            .map(|(_, name)| name)
            .collect()
    }

    pub fn get(&self, section: Section, name: &str) -> Option<&Value> {
        self.files[self.index_of(section, name)].entries.get(&(section, name.to_owned()))
    }

    /// Returns the absolute path for a path in an entry, which is relative to the entry's file.
    pub fn resolve(&self, section: Section, name: &str, path: &str) -> String {
        let file =
            absolute(&self.kubectl.host.working_directory(), &self.files[self.index_of(section, name)].path);
        absolute(parent(&file), path)
    }

    /// Returns the path of the file for new entries.
    pub fn default_path(&self) -> &str {
        &self.files[self.default].path
    }

    /// Returns the file that has an entry, or else the file for new entries.
    pub fn file_of(&mut self, section: Section, name: &str) -> &mut File {
        let index = self.index_of(section, name);
        &mut self.files[index]
    }

    /// Returns an entry, which is created if necessary.
    pub fn entry(&mut self, section: Section, name: &str) -> &mut Value {
        self.file_of(section, name).entries.entry((section, name.to_owned())).or_insert(json!({}))
    }

    pub fn set_current_context(&mut self, name: &str) {
        let has_one = self.files.iter().position(|file| !file.current_context.is_empty());
        let index = has_one.filter(|_| name.is_empty()).unwrap_or(self.default);
        name.clone_into(&mut self.files[index].current_context);
    }

    /// Writes the files that have changed.
    pub fn save(&self) -> Result {
        let host = &self.kubectl.host;
        for (file, _) in self.files.iter().zip(&self.stored).filter(|(file, stored)| file != stored) {
            if file.path.is_empty() {
                host.default_kubeconfig()?;
            }
            let directory = parent(&absolute(&host.working_directory(), &file.path)).to_owned();
            host.create_directories(&directory).map_err(|cause| Error::file("mkdir", &directory, &cause))?;
            let written = host.write(&file.path, yaml(&file.to_value()).as_bytes(), 0o600);
            written.map_err(|cause| Error::file("open", &file.path, &cause))?;
        }
        Ok(())
    }

    fn index_of(&self, section: Section, name: &str) -> usize {
        let key = (section, name.to_owned());
        self.files.iter().position(|file| file.entries.contains_key(&key)).unwrap_or(self.default)
    }
}
