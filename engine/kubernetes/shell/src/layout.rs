//! Declares which parts of a directory tree are simulated completely. Only there does "No such file or directory" tell
//! the whole truth, and only a file with a reader takes a change in silence.

/// The directories that a Linux distribution fills.
pub const SYSTEM_TREES: &[&str] = &[
    "/bin", "/boot", "/dev", "/etc", "/lib", "/lib32", "/lib64", "/proc", "/run", "/sbin", "/sys", "/usr",
    "/var",
];

/// How a simulated file system differs from a real one. Each entry stands for a path and everything below it.
#[derive(Debug)]
pub struct Layout {
    /// Where a real system has more files.
    pub partial: &'static [&'static str],
    /// The exceptions to `partial`.
    pub complete: &'static [&'static str],
    /// Where a change affects a real system.
    pub settings: &'static [&'static str],
    /// Those of the `settings` that a component of labkit reads.
    pub read: &'static [&'static str],
}

impl Layout {
    /// Whether a real system may have this path, or more entries in it.
    pub fn is_partial(&self, path: &str) -> bool {
        path == "/" || (is_in_any(path, self.partial) && !is_in_any(path, self.complete))
    }

    /// Whether a change of this path would matter only on a real system.
    pub fn is_unread(&self, path: &str) -> bool {
        let has_reader = self.read.iter().any(|read| is_within(path, read) || is_within(read, path));
        is_in_any(path, self.settings) && !has_reader
    }
}

fn is_in_any(path: &str, trees: &[&str]) -> bool {
    trees.iter().any(|tree| is_within(path, tree))
}

/// Whether a path is a directory or below it.
pub fn is_within(path: &str, directory: &str) -> bool {
    let rest = path.strip_prefix(directory.trim_end_matches('/'));
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

#[cfg(test)]
mod tests {
    use super::*;

    const LAYOUT: Layout = Layout {
        partial: SYSTEM_TREES,
        complete: &["/etc/app"],
        settings: &["/etc"],
        read: &["/etc/app/conf"],
    };

    #[test]
    fn a_tree_is_partial_apart_from_its_exceptions() {
        let paths = ["/", "/etc", "/etc/apple", "/etc/app", "/etc/app/x", "/etcetera", "/root/x"];
        assert_eq!(paths.map(|path| LAYOUT.is_partial(path)), [true, true, true, false, false, false, false]);
    }

    #[test]
    fn a_directory_is_read_if_a_file_in_it_is() {
        let paths = ["/etc/other", "/etc/app/other", "/etc/app/conf", "/etc/app", "/tmp/x"];
        assert_eq!(paths.map(|path| LAYOUT.is_unread(path)), [true, true, false, false, false]);
    }
}
