//! Paths as text, without a look at any file.

/// Returns the absolute form of `path`, which is relative to `directory`.
pub fn absolute(directory: &str, path: &str) -> String {
    let directory = if path.starts_with('/') { "" } else { directory };
    let mut whole = String::with_capacity(directory.len() + path.len() + 2) + "/";
    directory.split('/').chain(path.split('/')).for_each(|part| enter(&mut whole, part));
    whole
}

/// Appends one component to an absolute path, or removes one for `..`.
pub(super) fn enter(path: &mut String, part: &str) {
    match part {
        "" | "." => {}
        ".." => path.truncate(parent(path).len()),
        _ if path == "/" => path.push_str(part),
        _ => path.extend(["/", part]),
    }
}

/// Returns the parent directory of a path.
pub fn parent(path: &str) -> &str {
    match path.rfind('/') {
        None | Some(0) => "/",
        Some(end) => &path[..end],
    }
}

/// Returns the last component of a path.
pub(crate) fn base(path: &str) -> &str {
    path.trim_end_matches('/').rsplit('/').next().unwrap_or_default()
}

/// Returns the prefix that all paths in a directory share: `/etc/` for `/etc`.
pub(crate) fn inside(directory: &str) -> String {
    if directory == "/" { "/".to_owned() } else { format!("{directory}/") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_are_made_absolute() {
        for (path, expected) in
            [("a", "/tmp/a"), ("../a/./b", "/a/b"), ("/x/../../y/", "/y"), (".", "/tmp"), ("/", "/")]
        {
            assert_eq!(absolute("/tmp", path), expected);
        }
        assert_eq!((parent("/a"), parent("/a/b"), base("/a/b/"), base("/")), ("/", "/a", "b", ""));
    }
}
