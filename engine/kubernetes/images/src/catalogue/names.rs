//! Names of images: which ones are copies of another, and which ones do not exist.

use std::borrow::Cow;

/// Prefix of Docker's official images. A name without a path, such as `nginx`, refers to one of them.
const OFFICIAL: &str = "docker.io/library/";

/// Registries with copies of official images.
const COPIES: [&str; 5] = [
    "ecr-public.aws.com/docker/library/",
    "mirror.gcr.io/library/",
    "public.ecr.aws/docker/library/",
    "public.ecr.aws/nginx/",
    "registry.k8s.io/e2e-test-images/",
];

/// Other places of the samples that the documentation uses.
const SAMPLE_COPIES: [&str; 2] =
    ["gcr.io/google_samples/", "us-docker.pkg.dev/google-samples/containers/gke/"];

/// Former name of `registry.k8s.io`.
const OLD_KUBERNETES_REGISTRY: &str = "k8s.gcr.io/";

/// Docker's official images that labkit knows.
const OFFICIAL_NAMES: [&str; 14] = [
    "alpine",
    "busybox",
    "debian",
    "httpd",
    "mariadb",
    "memcached",
    "mysql",
    "nginx",
    "postgres",
    "python",
    "rabbitmq",
    "redis",
    "tomcat",
    "ubuntu",
];

/// Words that mark the name of an official image as wrong: `nginx-wrong`, `invalid-image`.
const WRONG_WORDS: [&str; 5] = ["fake", "invalid", "nosuch", "typo", "wrong"];

/// Names and tags with one of these words do not exist. Hyphens in them do not matter.
const MISSING_WORDS: [&str; 5] = ["missing", "nonexistent", "nonexisting", "notexist", "doesntexist"];

/// Returns the repository that this one is a copy of, or the repository itself.
pub(super) fn original(repository: &str) -> Cow<'_, str> {
    if let Some(path) = repository.strip_prefix(OLD_KUBERNETES_REGISTRY) {
        return original(&format!("registry.k8s.io/{path}")).into_owned().into();
    }
    if let Some(name) = SAMPLE_COPIES.iter().find_map(|registry| repository.strip_prefix(registry)) {
        return format!("gcr.io/google-samples/{name}").into();
    }
    let copied = COPIES.iter().find_map(|registry| repository.strip_prefix(registry));
    match copied.filter(|name| is_official(name)) {
        Some(name) => format!("{OFFICIAL}{name}").into(),
        None => repository.into(),
    }
}

/// Whether the image of a component of Kubernetes has a tag that is no release, such as `1.36.0` or `v1.99.0`.
pub(super) fn is_unreleased(repository: &str, tag: &str) -> bool {
    const MINOR_MAX: u8 = 40;
    let is_component = |name| ["apiserver", "controller-manager", "scheduler", "proxy"].contains(&name);
    let (version, preview) = tag.split_once('-').unwrap_or((tag, "rc."));
    let numbers = version.strip_prefix("v1.").and_then(|rest| rest.split_once('.'));
    let is_release = numbers.is_some_and(|(minor, patch)| {
        minor.parse::<u8>().is_ok_and(|minor| minor <= MINOR_MAX) && patch.parse::<u8>().is_ok()
    }) && ["alpha.", "beta.", "rc."].iter().any(|word| preview.starts_with(word));
    // Labs name these images without a tag, although the registry has no `latest`.
    repository.strip_prefix("registry.k8s.io/kube-").is_some_and(is_component)
        && !is_release
        && tag != "latest"
}

/// Whether the repository has nearly the name of an official image. Other names without a path are accepted, because
/// labs use them for images of their own.
pub(super) fn is_misspelled(repository: &str) -> bool {
    let Some(name) = repository.strip_prefix(OFFICIAL).filter(|name| !is_official(name)) else {
        return false;
    };
    let is_variation = |known: &&str| {
        strsim::osa_distance(name, known) == 1
            || without_repeats(name) == without_repeats(known)
            || name.strip_prefix(*known).is_some_and(is_surplus)
    };
    let words = name.replace('-', "");
    OFFICIAL_NAMES.iter().any(is_variation) || WRONG_WORDS.iter().any(|word| words.contains(word))
}

/// Whether the end of a name is filler or a tag without its colon: `redis123`, `redisxx`, `nginx-1.27`, `nginx-latest`.
fn is_surplus(end: &str) -> bool {
    let end = end.trim_start_matches(['-', '_', '.']);
    ["latest", "alpine", "abc"].contains(&end)
        || end.chars().all(|c| c.is_ascii_digit() || ".xyz".contains(c))
}

fn without_repeats(name: &str) -> Vec<char> {
    let mut letters: Vec<char> = name.chars().collect();
    letters.dedup();
    letters
}

/// Whether the name or tag says that the image is missing.
pub(super) fn name_implies_missing(name: &str) -> bool {
    let words = name.replace('-', "");
    name.ends_with(":404") || MISSING_WORDS.iter().any(|word| words.contains(word))
}

fn is_official(name: &str) -> bool {
    OFFICIAL_NAMES.contains(&name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn copies_of_official_images_have_one_original() {
        for (repository, expected) in [
            ("registry.k8s.io/e2e-test-images/busybox", "docker.io/library/busybox"),
            ("public.ecr.aws/docker/library/nginx", "docker.io/library/nginx"),
            ("public.ecr.aws/nginx/nginx", "docker.io/library/nginx"),
            ("k8s.gcr.io/pause", "registry.k8s.io/pause"),
            ("k8s.gcr.io/e2e-test-images/httpd", "docker.io/library/httpd"),
            ("registry.k8s.io/e2e-test-images/agnhost", "registry.k8s.io/e2e-test-images/agnhost"),
            ("docker.io/bitnami/nginx", "docker.io/bitnami/nginx"),
        ] {
            assert_eq!(original(repository), expected);
        }
    }

    #[test]
    fn a_misspelled_image_has_nearly_the_name_of_another() {
        for name in [
            "ngnix",
            "reddis",
            "ubunt",
            "redis123",
            "nginxxx",
            "busyboxxx",
            "rediisss",
            "nginx-1.27",
            "wrong-image",
        ] {
            assert!(is_misspelled(&format!("docker.io/library/{name}")), "{name}");
        }
        for repository in [
            "docker.io/library/nginx",
            "docker.io/library/shop",
            "docker.io/library/nginx-proxy",
            "docker.io/shop/ngnix",
            "ghcr.io/web",
        ] {
            assert!(!is_misspelled(repository), "{repository}");
        }
    }
}
