//! What labkit knows about the contents of the built-in images.

use super::agnhost;

/// Contents of a built-in image. Images that a lab declares, and images that nobody declares, have none: they may
/// contain every program.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Contents {
    /// Variables that the image sets.
    pub environment: &'static [(&'static str, &'static str)],
    /// Id of the user that the image's containers run as.
    pub user: i64,
    /// The image's own programs, besides the usual ones of Linux.
    pub programs: &'static [&'static str],
    /// Paths and texts of the files in a volume of this image. Its containers do not have them.
    pub files: &'static [(&'static str, &'static str)],
    /// Directory whose files the image's web server delivers.
    pub document_root: Option<&'static str>,
    /// Major and minor number of the newest version, if the tags are versions.
    pub newest: Option<(u32, u32)>,
}

/// Words that a tag of an official image can begin with, if it does not begin with a version.
const TAG_WORDS: [&str; 17] = [
    "latest", "stable", "mainline", "alpine", "slim", "perl", "lts", "rolling", "edge", "musl", "glibc",
    "uclibc", "bullseye", "bookworm", "trixie", "jammy", "noble",
];
/// Number of versions after the newest known one that are accepted, because new versions keep being released.
const LATER_VERSIONS: u32 = 5;

const ALPINE: (&str, &str) = ("/etc/os-release", "NAME=\"Alpine Linux\"\nID=alpine\n");
const DEBIAN: (&str, &str) = ("/etc/os-release", "NAME=\"Debian GNU/Linux\"\nID=debian\n");
const UBUNTU: (&str, &str) = ("/etc/os-release", "NAME=\"Ubuntu\"\nID=ubuntu\nID_LIKE=debian\n");

impl Contents {
    /// Whether the image can have this tag. It finds typing errors such as `1.277`, `v1.27` and `lastest`.
    pub fn has_tag(&self, tag: &str) -> bool {
        let Some((major, minor)) = self.newest else { return true };
        let first_word = tag.split('-').next().unwrap_or_default();
        if !tag.starts_with(|letter: char| letter.is_ascii_digit()) {
            return TAG_WORDS
                .contains(&first_word.trim_end_matches(|c: char| c.is_ascii_digit() || c == '.'));
        }
        let mut numbers = first_word.split('.').map(|number| {
            number.trim_end_matches(|letter: char| letter.is_ascii_alphabetic()).parse::<u32>().ok()
        });
        match (numbers.next().flatten(), numbers.next()) {
            (Some(own), Some(Some(own_minor))) if own == major => own_minor <= minor + LATER_VERSIONS,
            (Some(_), Some(None)) | (None, _) => false,
            (Some(own), _) => own <= major + LATER_VERSIONS,
        }
    }
}

/// Returns the contents of a built-in image.
pub(super) fn of(name: &str) -> Contents {
    let contents = |newest, programs| Contents {
        environment: &[],
        user: 0,
        programs,
        files: &[],
        document_root: None,
        newest,
    };
    match name {
        "nginx" => Contents {
            document_root: Some("/usr/share/nginx/html"),
            ..contents(Some((1, 29)), &["nginx", "nginx-debug", "docker-entrypoint.sh", "bash"])
        },
        "httpd" => Contents {
            environment: &[("HTTPD_PREFIX", "/usr/local/apache2")],
            document_root: Some("/usr/local/apache2/htdocs"),
            ..contents(Some((2, 4)), &["httpd", "httpd-foreground", "apachectl", "bash"])
        },
        "redis" => contents(Some((8, 6)), &["redis-server", "redis-cli", "docker-entrypoint.sh", "bash"]),
        "postgres" => Contents {
            environment: &[("LANG", "en_US.utf8"), ("PGDATA", "/var/lib/postgresql/data")],
            ..contents(Some((18, 4)), &["postgres", "psql", "pg_isready", "docker-entrypoint.sh", "bash"])
        },
        "mysql" => contents(Some((9, 7)), &["mysqld", "mysql", "mysqladmin", "docker-entrypoint.sh", "bash"]),
        "busybox" => contents(Some((1, 37)), &[]),
        "alpine" => Contents { files: &[ALPINE], ..contents(Some((3, 23)), &[]) },
        "debian" => Contents { files: &[DEBIAN], ..contents(Some((13, 5)), &["bash"]) },
        "ubuntu" => Contents { files: &[UBUNTU], ..contents(Some((26, 10)), &["bash"]) },
        "quay.io/crio/artifact" => {
            Contents { files: &[("/dir/file", "1\n"), ("/file", "2\n")], ..contents(None, &[]) }
        }
        "registry.k8s.io/e2e-test-images/kitten" => Contents {
            files: &[ALPINE, ("/data.json", "{\n  \"image\": \"kitten.jpg\"\n}\n")],
            ..contents(None, &[])
        },
        "registry.k8s.io/e2e-test-images/nautilus" => Contents {
            files: &[ALPINE, ("/data.json", "{\n  \"image\": \"nautilus.jpg\"\n}\n")],
            ..contents(None, &[])
        },
        "registry.k8s.io/pause" => contents(None, &["pause"]),
        "registry.k8s.io/coredns/coredns" => Contents { user: 65_532, ..contents(None, &["coredns"]) },
        "registry.k8s.io/etcd" => contents(None, &["etcd"]),
        "registry.k8s.io/kube-apiserver" => contents(None, &["kube-apiserver"]),
        "registry.k8s.io/kube-controller-manager" => contents(None, &["kube-controller-manager"]),
        "registry.k8s.io/kube-scheduler" => contents(None, &["kube-scheduler"]),
        "registry.k8s.io/kube-proxy" => contents(None, &["kube-proxy"]),
        "registry.k8s.io/e2e-test-images/agnhost" => contents(None, &[agnhost::PROGRAM, "bash"]),
        "registry.k8s.io/e2e-test-images/sample-apiserver" => contents(None, &["sample-apiserver"]),
        "registry.k8s.io/metrics-server/metrics-server" => {
            Contents { user: 65_534, ..contents(None, &["metrics-server"]) }
        }
        _ => contents(None, &[]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mistyped_tags_do_not_exist() {
        let nginx = of("nginx");
        for tag in
            ["latest", "1", "1.27", "1.27.3", "1.27-alpine", "stable-alpine", "1.30", "2", "alpine3.20"]
        {
            assert!(nginx.has_tag(tag), "{tag}");
        }
        for tag in ["1.277", "1.72", "v1.27", "lastest", "127", "1.x", "alpin"] {
            assert!(!nginx.has_tag(tag), "{tag}");
        }
    }
}
