//! The files that a container's web server delivers.

use std::net::Ipv4Addr;

use super::Machine;
use labkit_shell::absolute;

/// How a web server answers for a directory without `index.html`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Directories {
    Forbidden,
    /// A page with the names in the directory.
    Listed,
}

pub(super) fn not_found() -> (u16, String) {
    (404, "404 page not found\n".to_owned())
}

impl Machine {
    /// Returns the code and body of a response to `GET path`, or `None` if no web server with a document root listens on
    /// the port.
    pub(super) fn page(&self, address: Ipv4Addr, port: u16, path: &str) -> Option<(u16, String)> {
        let (uid, id) = self.container_at(address, port)?;
        let root = self.locked().container(&uid, &id)?.program.image.document_root?;
        Some(self.page_below(root, &uid, &id, path, Directories::Forbidden))
    }

    /// Returns the response of a web server that delivers the container's files below `root`.
    pub(super) fn page_below(
        &self,
        root: &str,
        uid: &str,
        id: &str,
        path: &str,
        directories: Directories,
    ) -> (u16, String) {
        let Some(files) = self.files(uid, id) else { return not_found() };
        let path = percent_encoding::percent_decode_str(path).decode_utf8_lossy();
        // The path is made absolute first, so that `..` cannot leave the root.
        let path = absolute("/", &format!("{root}{}", absolute("/", &path)));
        let index = absolute(&path, "index.html");
        let file = match files.is_directory(&path) {
            Some(true) if files.node(&index).is_some() => index,
            Some(true) if directories == Directories::Forbidden => {
                return (403, "403 Forbidden\n".to_owned());
            }
            Some(true) => {
                let names = files.list(&path).unwrap_or_default();
                let links = names.iter().map(|name| format!("<a href=\"{name}\">{name}</a>\n"));
                return (200, format!("<pre>\n{}</pre>\n", links.collect::<String>()));
            }
            _ => path,
        };
        match files.read(&file) {
            Ok(content) => (200, String::from_utf8_lossy(&content).into_owned()),
            Err(_) => not_found(),
        }
    }
}
