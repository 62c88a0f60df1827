//! What a component starts from: the flags that connect it to the others, and the files that its process sees.

use labkit_node::SystemFiles;
use labkit_pki::{Certificate, Kubeconfig, Leaf};
use labkit_shell::{absolute, parent};

use crate::spec::Flags;

const NO_CONFIGURATION: &str = "invalid configuration: no configuration has been provided, try setting \
                                KUBERNETES_MASTER environment variable";

/// The flags and the files of one run of a component. Errors are the messages that the component would log.
#[derive(Debug)]
pub(crate) struct Launch {
    /// Addresses, and the paths of certificates and kubeconfigs.
    pub flags: Flags,
    /// The files of its container. The kubelet, and a component that starts with the cluster, see those of the node.
    pub files: SystemFiles,
}

impl Launch {
    /// Returns the value of a flag, unless it is missing or empty.
    pub fn flag(&self, name: &str) -> Option<&str> {
        self.flags.get(name).map(String::as_str).filter(|value| !value.is_empty())
    }

    /// Reads a file, as Go's `os.ReadFile` does.
    pub fn read(&self, path: &str) -> Result<String, String> {
        self.files.read(path).map_err(|why| format!("open {path}: {}", why.to_lowercase()))
    }

    /// Returns the present texts of all files that the flags name.
    pub fn texts(&self) -> Vec<Option<String>> {
        self.flags.values().map(|path| self.files.read(path).ok()).collect()
    }

    /// Reads the certificate and the key that two flags name. Returns `None` if both flags are missing.
    pub fn pair(&self, certificate: &str, key: &str) -> Result<Option<Leaf>, String> {
        match [certificate, key].map(|flag| self.flag(flag).unwrap_or_default()) {
            ["", ""] => Ok(None),
            ["", _] | [_, ""] => Err(format!("--{certificate} and --{key} must both be present")),
            [path, key] => {
                let leaf = Leaf::load(&self.read(path)?, &self.read(key)?);
                leaf.map(Some).map_err(|why| format!("{path}: {why}"))
            }
        }
    }

    /// Reads the CAs that a flag names. Without the flag, the component trusts none.
    pub fn authorities(&self, flag: &str) -> Result<Vec<Certificate>, String> {
        let Some(path) = self.flag(flag) else { return Ok(Vec::new()) };
        Certificate::parse_all(&self.read(path)?).map_err(|why| format!("{path}: {why}"))
    }

    /// Reads the file of `--kubeconfig`, with the files that it names.
    pub fn kubeconfig(&self) -> Result<Kubeconfig, String> {
        let path = self.flag("kubeconfig").ok_or(NO_CONFIGURATION)?;
        let text = self.files.read(path).map_err(|why| format!("stat {path}: {}", why.to_lowercase()))?;
        // A `hostPath` of the type `FileOrCreate` with a wrong path gives an empty file.
        if text.trim().is_empty() {
            return Err(NO_CONFIGURATION.to_owned());
        }
        Kubeconfig::load(&text, &|other| self.read(&absolute(parent(&absolute("/", path)), other)))
            .map_err(|why| format!("error loading config file \"{path}\": {why}"))
    }
}
