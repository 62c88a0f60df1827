//! The image catalogue: declares how the containers of each image behave.

mod builtin;
mod names;
mod needs;
mod problems;
mod reads;
mod variants;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use labkit_api::duration::{format_duration, parse_duration};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::image_name::ImageName;
use crate::uses::Uses;
use builtin::BuiltIn;
use needs::{Needs, Writes};
use reads::{ConfigurationFile, ConfiguredBy, Reads};

/// Path of the health check in the gRPC protocol. An image declares its answer like that of any other path.
pub const GRPC_HEALTH_PATH: &str = "/grpc.health.v1.Health/Check";

/// The built-in image that stands for all images whose name ends with `kubectl`.
const KUBECTL: &str = "registry.k8s.io/kubectl";

/// Images by name. A name without a tag matches every tag that is not listed separately. Copies of Docker's official
/// images in other registries are the same image: `busybox` and `registry.k8s.io/e2e-test-images/busybox`.
///
/// Other images can be pulled, too. Their containers run a stand-in, which says so in the log. The pull fails in these
/// cases:
///
/// - The name is a variation of an official image, or says that it is wrong: `ngnix`, `redis123`, `wrong-image`. A lab
///   can declare such an image.
/// - The tag cannot exist. labkit knows this only for built-in images: `nginx:latst`, `nginx:1.277`.
/// - The name or the tag contains `missing`, `doesnotexist` or the like, with or without hyphens, or the tag is
///   `404`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct Catalogue(pub BTreeMap<String, Image>);

/// An image: its pull behaviour, and the default behaviour of its containers.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct Image {
    /// Size of the image, which `kubectl describe` shows.
    pub size_bytes: u64,
    pub pull: Pull,
    /// HTTP services on the pod's address, reachable by probes and checks.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub serves: Vec<HttpService>,
    /// When and how the container exits on its own. If omitted, it runs forever.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exits: Option<Exits>,
    pub on_sigterm: OnSigterm,
    /// Resources that each container uses while it runs, as `kubectl top` shows them.
    #[serde(skip_serializing_if = "is_default")]
    pub uses: Uses,
    /// A built-in program of labkit that the containers run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub runs: Option<AddOn>,
    /// Lines that the container prints when it starts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub logs: Vec<String>,
    /// Id of the user that the containers run as. By default it is root, unless the pod sets `runAsNonRoot`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<i64>,
    /// Variables that the image sets.
    #[serde(skip_serializing_if = "is_default")]
    pub environment: BTreeMap<String, String>,
    /// Texts of files by their absolute path. A text that begins with `#!` is an executable shell script.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) files: BTreeMap<String, String>,
    /// The command of a container that has none. The container's arguments follow it.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) entrypoint: Vec<String>,
    /// Commands that start the image's program. If omitted, every command that the shell does not have starts it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) programs: Option<Vec<String>>,
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) shell: Shell,
    /// Variables that the program needs to start. They are not checked if the container has a `command`.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) needs: Vec<Needs>,
    /// Paths that the program must write to. Without a volume there, it fails on a read-only root or as another user.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) writes: Vec<Writes>,
    /// The directory of the program's configuration. With a volume in it, `writes` and `ifTaken` do not apply, and the log says that labkit ignores the configuration.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) configuration: Option<String>,
    /// The settings that the simulated program takes into account. labkit reports any other argument as a gap, and
    /// any other variable or volume that `configuredBy` covers.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) reads: Reads,
    /// The variables and files that configure the real program.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) configured_by: ConfiguredBy,
    /// An argument that names a file, without which the program does not start.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) configuration_file: Option<ConfigurationFile>,
    #[serde(skip_serializing)]
    #[schemars(skip)]
    pub(crate) built_in: BuiltIn,
    /// Whether no catalogue lists the image.
    #[serde(skip)]
    pub is_unknown: bool,
    /// Whether a lab declares the image, so that it has nothing but what is declared.
    #[serde(skip)]
    pub(crate) is_of_lab: bool,
}

/// The shell of an image.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Shell {
    /// `bash`, `sh` and the usual tools.
    #[default]
    Bash,
    /// `sh` and the usual tools.
    Sh,
    /// No shell and no tools, as in a distroless image.
    None,
}

/// The protocol of a port.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "PortProtocol")]
pub enum Protocol {
    /// The port answers HTTP requests.
    #[default]
    Http,
    /// The port accepts TCP connections, and closes them when the client sends data.
    Other,
}

/// How an image is pulled.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct Pull {
    /// How long the pull takes if the image is not on the node yet. By default, the node's setting applies.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub takes: Option<TextDuration>,
    /// The reason why the image cannot be pulled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fails: Option<PullFailure>,
    /// Whether the student builds the image and loads it into the nodes, so that it needs no pull.
    #[serde(skip)]
    pub is_loaded: bool,
}

/// Why an image cannot be pulled.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum PullFailure {
    /// The tag does not exist.
    NotFound,
    /// The repository does not exist, or it is private.
    AccessDenied,
    /// Neither labkit nor the lab declares the image. A real registry may have it.
    #[serde(skip)]
    NotInLab,
}

/// `exits: {after: 5s, code: 1}`
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct Exits {
    /// How long the container runs.
    pub after: TextDuration,
    /// The exit code. 0 means success.
    pub code: i32,
}

/// A built-in program of labkit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "OwnProgram")]
pub enum AddOn {
    /// The metrics server: collects the usage from the kubelets and serves `metrics.k8s.io/v1beta1`.
    MetricsServer,
    /// CoreDNS: resolves the names of services and pods on port 53.
    CoreDns,
}

/// How a container reacts when it is asked to stop.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum OnSigterm {
    /// The container exits immediately with code 0.
    #[default]
    Exits,
    /// The container keeps running until it is killed after the grace period (code 137).
    Ignores,
}

/// An HTTP service: `{port: 8080, paths: {/healthz: {code: 200}}}`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct HttpService {
    pub port: u16,
    /// The delay between the container's start and the opening of the port.
    #[serde(default, skip_serializing_if = "TextDuration::is_zero")]
    pub opens_after: TextDuration,
    /// Responses by path. `*` stands for all other paths, which otherwise return 404.
    #[serde(default)]
    pub paths: BTreeMap<String, HttpAnswer>,
    /// A directory whose files are served for the paths that have no response.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub root: Option<String>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub protocol: Protocol,
    /// A variable or a flag that can choose another port: `PORT`, `--port`. Its value is `8080`, `:8080` or `127.0.0.1:8080`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port_from: Option<String>,
    /// A variable or a flag that can choose one address to listen on: `HOST`, `--bind`. Only the pod itself reaches 127.0.0.1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address_from: Option<String>,
    /// If set, the program prints this text and exits with code 1 when another container listens on the port.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub if_taken: Option<String>,
}

/// `{code: 200, body: "ok", then: {after: 10s, code: 500}}`
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct HttpAnswer {
    /// The HTTP status code.
    pub code: u16,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub body: String,
    /// A shell script whose output follows the body. `$0` is the path, and `$@` has the container's arguments. If it fails, the status code is 500.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub script: Option<String>,
    /// A change of the status code at a set time after the container starts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub then: Option<LaterAnswer>,
}

/// `{after: 10s, code: 500}`
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct LaterAnswer {
    pub after: TextDuration,
    pub code: u16,
}

/// A duration that is written as text, like `metav1.Duration`: `5s`, `1m30s`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct TextDuration(pub Duration);

/// Size of an image that does not declare one: 50 MB.
const SIZE_DEFAULT: u64 = 50_000_000;

impl Default for Image {
    fn default() -> Image {
        Image {
            size_bytes: SIZE_DEFAULT,
            pull: Pull::default(),
            serves: Vec::new(),
            exits: None,
            on_sigterm: OnSigterm::Exits,
            uses: Uses::default(),
            runs: None,
            logs: Vec::new(),
            user: None,
            environment: BTreeMap::new(),
            files: BTreeMap::new(),
            entrypoint: Vec::new(),
            programs: None,
            shell: Shell::Bash,
            needs: Vec::new(),
            writes: Vec::new(),
            configuration: None,
            reads: Reads::default(),
            configured_by: ConfiguredBy::default(),
            configuration_file: None,
            built_in: BuiltIn::default(),
            is_unknown: false,
            is_of_lab: false,
        }
    }
}

impl Image {
    /// A directory that the real program writes to, and the simulated one does not.
    pub fn unwritten_directory(&self) -> Option<&str> {
        self.built_in.unwritten.as_deref()
    }

    /// Whether a real registry may lack an image that labkit pulls under this name.
    pub fn is_doubtful(&self, name: &ImageName) -> bool {
        self.is_unknown || name.tag().is_some_and(|tag| self.built_in.is_doubtful(tag))
    }

    /// Returns the paths and texts of the image's own files.
    pub fn files(&self) -> Vec<(String, &str)> {
        self.files.iter().map(|(path, text)| (path.clone(), text.as_str())).collect()
    }
}

impl AddOn {
    /// Returns the name under which the crate `cluster` registers the program.
    pub(crate) fn name(self) -> &'static str {
        match self {
            AddOn::MetricsServer => "metrics-server",
            AddOn::CoreDns => "coredns",
        }
    }
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl Default for HttpAnswer {
    fn default() -> HttpAnswer {
        HttpAnswer { code: 200, body: String::new(), script: None, then: None }
    }
}

impl Catalogue {
    /// Returns the images that every node knows.
    pub fn builtin() -> Catalogue {
        builtin::CATALOGUE.clone()
    }

    /// Returns the built-in images with these. A name without a tag replaces every tag, however its registry is written.
    pub fn builtin_with(images: &BTreeMap<String, Image>) -> Catalogue {
        let repository = |key: &str| ImageName::parse(key).ok().map(|name| name.repository);
        let mut catalogue = Catalogue::builtin();
        let replaced: Vec<String> =
            images.keys().filter(|key| !with_tag(key)).filter_map(|key| repository(key)).collect();
        if !replaced.is_empty() {
            catalogue.0.retain(|key, _| repository(key).is_none_or(|own| !replaced.contains(&own)));
        }
        let of_lab =
            |(name, image): (&String, &Image)| (name.clone(), Image { is_of_lab: true, ..image.clone() });
        catalogue.0.extend(images.iter().map(of_lab));
        catalogue
    }

    /// Returns the declaration of an image. See [`Catalogue`] for images that are not listed.
    pub fn find(&self, name: &ImageName) -> Cow<'_, Image> {
        // Most keys are not parsed, because they lack the last part of the repository.
        let last_part = name.repository.rsplit('/').next().unwrap_or_default();
        let repository = names::original(&name.repository);
        let similar = self.0.iter().filter(|(key, _)| key.contains(last_part));
        let declared: Vec<(bool, ImageName, &Image)> = similar
            .filter_map(|(key, image)| Some((with_tag(key), ImageName::parse(key).ok()?, image)))
            .filter(|(_, own, _)| names::original(&own.repository) == repository)
            .collect();
        let tagged = || declared.iter().filter(|(is_tagged, ..)| *is_tagged);
        let same_tag = || tagged().find(|(_, own, _)| name.tag().is_some() && own.tag() == name.tag());
        if let Some((.., image)) = tagged().find(|(_, own, _)| own == name).or_else(same_tag) {
            return Cow::Borrowed(image);
        }
        let of_any_tag = declared.iter().find(|(is_tagged, ..)| !is_tagged).map(|(.., image)| *image);
        let of_any_tag =
            of_any_tag.or_else(|| self.0.get(KUBECTL).filter(|_| last_part.ends_with("kubectl")));
        let has_tag = |image: &Image| {
            name.tag()
                .is_none_or(|tag| image.built_in.has_tag(tag) && !names::is_unreleased(&repository, tag))
        };
        let fails = if names::name_implies_missing(&name.to_string()) || !of_any_tag.is_none_or(has_tag) {
            Some(PullFailure::NotFound)
        } else if declared.is_empty() && names::is_misspelled(&repository) {
            Some(PullFailure::AccessDenied)
        } else {
            None
        };
        match of_any_tag {
            Some(image) if fails.is_none() => Cow::Borrowed(image),
            image => {
                let is_debug = name.tag().is_some_and(|tag| tag.contains("debug"));
                let shell =
                    if repository.contains("distroless") && !is_debug { Shell::None } else { Shell::Bash };
                let unknown = || Image { is_unknown: true, shell, ..Image::default() };
                Cow::Owned(Image {
                    pull: Pull { fails, ..Pull::default() },
                    ..image.cloned().unwrap_or_else(unknown)
                })
            }
        }
    }
}

fn with_tag(key: &str) -> bool {
    key.rsplit('/').next().is_some_and(|last| last.contains([':', '@']))
}

impl PullFailure {
    /// Returns containerd's error message, as the kubelet reports it.
    pub fn message(self, name: &ImageName) -> String {
        let (code, why) = match self {
            PullFailure::NotFound => ("NotFound", format!("{name}: not found")),
            PullFailure::NotInLab => (
                "NotFound",
                format!("{name}: not found. labkit: this lab has only its own images, and common ones such as nginx and busybox"),
            ),
            PullFailure::AccessDenied => (
                "Unknown",
                "pull access denied, repository does not exist or may require authorization: server message: \
                 insufficient_scope: authorization failed"
                    .to_owned(),
            ),
        };
        format!(
            "rpc error: code = {code} desc = failed to pull and unpack image \"{name}\": failed to resolve \
             reference \"{name}\": {why}"
        )
    }
}

impl TextDuration {
    pub(crate) fn is_zero(&self) -> bool {
        self.0.is_zero()
    }
}

impl fmt::Display for TextDuration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&format_duration(self.0))
    }
}

impl Serialize for TextDuration {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for TextDuration {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<TextDuration, D::Error> {
        let text = String::deserialize(deserializer)?;
        parse_duration(&text).map(TextDuration).map_err(serde::de::Error::custom)
    }
}

impl JsonSchema for TextDuration {
    fn schema_name() -> Cow<'static, str> {
        "Duration".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({
            "type": "string",
            "description": "A duration: `500ms`, `5s`, `1m30s`, `2h`.",
            "pattern": "^([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+$|^0$",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn find(catalogue: &Catalogue, name: &str) -> Image {
        catalogue.find(&ImageName::parse(name).unwrap()).into_owned()
    }

    #[test]
    fn a_name_without_a_tag_matches_every_tag_that_is_not_listed() {
        let mut catalogue = Catalogue::default();
        catalogue.0.insert("shop/api".to_owned(), Image { size_bytes: 1, ..Image::default() });
        catalogue.0.insert("shop/api:v2".to_owned(), Image { size_bytes: 2, ..Image::default() });
        assert_eq!(find(&catalogue, "shop/api").size_bytes, 1);
        assert_eq!(find(&catalogue, "docker.io/shop/api:v1").size_bytes, 1);
        assert_eq!(find(&catalogue, "shop/api:v2").size_bytes, 2);
    }

    #[test]
    fn a_misspelled_image_cannot_be_pulled() {
        use PullFailure::{AccessDenied, NotFound};
        let mut catalogue = Catalogue::builtin();
        catalogue.0.insert("shop:1".to_owned(), Image::default());
        for (name, expected) in [
            ("my/own:7", None),
            ("python:3.14", None),
            ("web", None),
            ("shop:2", None),
            ("ngnix", Some(AccessDenied)),
            ("redis123", Some(AccessDenied)),
            ("nginx:does-not-exist", Some(NotFound)),
            ("ubuntu:focal", None),
            ("webserver:404", Some(NotFound)),
            ("my/own:missing", Some(NotFound)),
            ("foo:non-existent", Some(NotFound)),
            ("nginx:1.27", None),
            ("nginx:1.277", Some(NotFound)),
            ("nginx:latst", Some(NotFound)),
            ("registry.k8s.io/kube-scheduler:v1.35.2", None),
            ("registry.k8s.io/kube-scheduler:v1.99.0", Some(NotFound)),
            ("registry.k8s.io/kube-scheduler:v1.36.3-x", Some(NotFound)),
        ] {
            assert_eq!(find(&catalogue, name).pull.fails, expected, "{name}");
        }
    }

    #[test]
    fn an_image_is_the_same_in_another_registry() {
        let catalogue = Catalogue::builtin();
        for name in ["docker.io/library/busybox:1.37", "registry.k8s.io/e2e-test-images/busybox:1.37.0-1"] {
            assert_eq!(find(&catalogue, name), find(&catalogue, "busybox"), "{name}");
        }
        let copy = find(&catalogue, "us-docker.pkg.dev/google-samples/containers/gke/hello-app:2.0");
        assert_eq!(copy, catalogue.0["gcr.io/google-samples/hello-app:2.0"]);
    }

    #[test]
    fn a_declared_image_replaces_the_built_in_one() {
        let declared =
            ["docker.io/library/bash", "alicek106/rr-test"].map(|name| (name.to_owned(), Image::default()));
        let catalogue = Catalogue::builtin_with(&declared.into());
        assert_eq!(["bash", "alicek106/rr-test:curl"].map(|name| find(&catalogue, name).exits), [None, None]);
    }

    #[test]
    fn an_image_survives_serialization() {
        let image: Image = serde_json::from_value(serde_json::json!({
            "pull": {"takes": "3s"}, "exits": {"after": "5s", "code": 1},
            "serves": [{"port": 8080, "paths": {"/healthz": {"then": {"after": "10s", "code": 500}}}}],
        }))
        .unwrap();
        assert_eq!(image.exits, Some(Exits { after: TextDuration(Duration::from_secs(5)), code: 1 }));
        assert_eq!(image.serves[0].paths["/healthz"].code, 200);
        let error = serde_json::from_str::<Image>(r#"{"exits": {"after": "soon"}}"#).unwrap_err();
        assert!(error.to_string().contains("soon"), "{error}");
    }
}
