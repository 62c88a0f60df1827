//! `labkit grade --on kubernetes`: describes an Indexed Job that grades a class in several pods. Each pod runs `labkit
//! grade` for one shard and writes the reports to a shared volume. `--resume` then creates the summary from the reports
//! without grading again.
//!
//! The Job is printed and not created, so labkit needs no access to a real cluster.

use std::path::Path;

use labkit_course::LabFolder;
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::{Exit, Failure};
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::options::RunOptions;
use crate::class_folder::is_class_folder;

/// Default number of pods.
const SHARDS: u64 = 4;

/// Stands for the lab in the name and the labels of a Job that grades a whole course.
const ALL: &str = "all";

/// Maximum length of a pod's hostname: the Job's name, a hyphen and the completion index.
const HOST_MAX: usize = 63;

/// Memory that a pod needs in addition to that of the submissions, in MiB.
const POD_MEMORY_MIB: u64 = 256;

/// Memory for the objects and the connections of one real cluster, in MiB.
const CLUSTER_MEMORY_MIB: u64 = 256;

/// Where a pod has the Secret with the kubeconfig, and the key in it.
const KUBECONFIG_FOLDER: &str = "/kubeconfig";
const KUBECONFIG_KEY: &str = "config";

/// How long a finished Job and its logs stay.
const FINISHED_TTL_SECONDS: u64 = 24 * 60 * 60;

/// A file or folder that the pods need.
struct Input<'a> {
    /// The flag that precedes it. Empty for the submissions of one lab.
    flag: &'static str,
    local: &'a Path,
    /// Its name on the volume.
    name: String,
}

/// The options of a Job besides those of the run.
#[derive(Debug)]
pub struct JobOptions<'a> {
    pub image: &'a str,
    /// The name of the PersistentVolumeClaim.
    pub claim: &'a str,
    /// `UID` or `UID:GID`.
    pub run_as: &'a str,
    /// Number of submissions that a pod grades in parallel. The default is one.
    pub jobs: Option<u64>,
    /// The folder of the course. `None` for the built-in one.
    pub course: Option<&'a Path>,
    /// The name of the Secret with the kubeconfig of the real clusters.
    pub kubeconfig_secret: Option<&'a str>,
}

#[derive(Debug)]
pub struct GradingJob {
    pub manifest: Value,
    /// How to prepare the volume, run the Job and collect the grades.
    pub instructions: Text,
}

/// A value with which the Job could be created, but its pods could never start or find the lab.
#[derive(Debug)]
pub enum JobError {
    LabByPath(String),
    Image(String),
    Claim(String),
    User(String),
    Secret(String),
    NoSecret,
    /// The students build an image.
    Build,
}

impl From<JobError> for Failure {
    fn from(error: JobError) -> Failure {
        match error {
            JobError::LabByPath(path) => {
                Failure::usage(text!("pods cannot access {path}; specify a lab from the course instead"))
                    .next(text!("for your own course, copy its labs/ to the volume and pass --course"))
            }
            JobError::Image(image) => Failure::usage(text!(
                "--image {image:?} is not an image reference such as registry.example/labkit:1"
            )),
            JobError::Claim(claim) => Failure::usage(text!(
                "--claim {claim:?} is not a valid name; use lowercase letters, digits, `-` and `.`"
            )),
            JobError::Secret(secret) => Failure::usage(text!(
                "--kubeconfig-secret {secret:?} is not a valid name; use lowercase letters, digits, `-` and `.`"
            )),
            JobError::NoSecret => Failure::usage(text!("the pods need a kubeconfig to reach the clusters"))
                .next(text!("add --kubeconfig-secret NAME")),
            JobError::Build => Failure::usage(text!(
                "the pods of the Job cannot build the students' images, because they have neither a container engine nor your files"
            ))
            .next(text!("grade without --on, and repeat --cluster to use several clusters at once")),
            JobError::User(text) => Failure::usage(text!(
                "--run-as {text:?} is not a user other than root, such as 1000 or 1000:1000"
            )),
        }
    }
}

impl GradingJob {
    /// Describes the Job for a lab, or for the whole course.
    pub fn new(
        options: &RunOptions,
        pods: &JobOptions<'_>,
        lab: Option<&LabFolder>,
    ) -> Result<GradingJob, JobError> {
        check_names(options, pods)?;
        check_clusters(options, pods, lab)?;
        let lab = lab.map(LabFolder::name);
        let user = parse_user(pods.run_as).ok_or_else(|| JobError::User(pods.run_as.to_owned()))?;
        let inputs = inputs(options, pods.course);
        Ok(GradingJob {
            manifest: job(options, pods, lab, &inputs, user),
            instructions: with_secret(comment(options, pods.claim, lab, &inputs, user.0), pods),
        })
    }
}

fn check_names(options: &RunOptions, pods: &JobOptions<'_>) -> Result<(), JobError> {
    if let Some(path) = options.lab.as_ref().filter(|lab| lab.contains('/') || *lab == ".") {
        return Err(JobError::LabByPath(path.clone()));
    }
    if !is_image(pods.image) {
        return Err(JobError::Image(pods.image.to_owned()));
    }
    if !is_object_name(pods.claim) {
        return Err(JobError::Claim(pods.claim.to_owned()));
    }
    Ok(())
}

fn check_clusters(
    options: &RunOptions,
    pods: &JobOptions<'_>,
    lab: Option<&LabFolder>,
) -> Result<(), JobError> {
    let clusters = &options.clusters;
    if clusters.contexts.is_empty() {
        return Ok(());
    }
    if clusters.build.is_some() || lab.is_some_and(|lab| clusters.missing_build(lab).is_some()) {
        return Err(JobError::Build);
    }
    let secret = pods.kubeconfig_secret.ok_or(JobError::NoSecret)?;
    if is_object_name(secret) { Ok(()) } else { Err(JobError::Secret(secret.to_owned())) }
}

fn is_object_name(name: &str) -> bool {
    name.len() <= 253 && name.split('.').all(|label| is_name(label, "-"))
}

/// The default is one pod for each real cluster.
fn shards(options: &RunOptions) -> u64 {
    let clusters = options.clusters.contexts.len() as u64;
    options.shards.unwrap_or(if clusters > 0 { clusters } else { SHARDS })
}

/// Begins the instructions with the Secret, if the Job needs one.
fn with_secret(instructions: Text, pods: &JobOptions<'_>) -> Text {
    let Some(secret) = pods.kubeconfig_secret else { return instructions };
    let create = format!("kubectl create secret generic {secret} --from-file={KUBECONFIG_KEY}=KUBECONFIG");
    text!(
        "Run this Job in a cluster that is not claimed for labkit, because the students' code runs in those that are.\n\
         It needs a kubeconfig with embedded credentials, without plugins, and with addresses that its pods can reach:\n     {create}\n{instructions}"
    )
}

/// Parses `UID` or `UID:GID`. Returns `None` for root.
fn parse_user(text: &str) -> Option<(u32, u32)> {
    let (user, group) = text.split_once(':').unwrap_or((text, text));
    user.parse().ok().filter(|user| *user > 0).zip(group.parse().ok())
}

/// Whether a text consists of lowercase letters and digits, with `separators` only between them.
fn is_name(text: &str, separators: &str) -> bool {
    let is_plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit();
    text.starts_with(is_plain)
        && text.ends_with(is_plain)
        && text.chars().all(|c| is_plain(c) || separators.contains(c))
}

/// Whether a text has the form `HOST:PORT/PATH/NAME:TAG@DIGEST`, of which only the name is required.
fn is_image(image: &str) -> bool {
    let (folders, last) = image.rsplit_once('/').unwrap_or(("library", image));
    let (name, version) = last.split_once([':', '@']).unwrap_or((last, "latest"));
    is_name(name, "._-")
        && is_name(&version.to_lowercase(), "._-:@")
        && folders.split('/').all(|folder| is_name(&folder.to_lowercase(), "._-:"))
}

fn inputs<'a>(options: &'a RunOptions, course: Option<&'a Path>) -> Vec<Input<'a>> {
    let input =
        |flag: &'static str, local: &'a Path, name: &str| Input { flag, local, name: name.to_owned() };
    let submissions = &options.submissions;
    let is_archive = submissions.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("zip"));
    let flag = if options.lab.is_none() { "--all" } else { "" };
    let mut inputs =
        vec![input(flag, submissions, if is_archive { "submissions.zip" } else { "submissions" })];
    let rosters = options.rosters.iter().zip(1..);
    inputs.extend(
        rosters.map(|(path, number): (_, u32)| input("--roster", path, &format!("roster-{number}.csv"))),
    );
    inputs.extend(options.policy.as_deref().map(|path| input("--policy", path, "grading.yaml")));
    inputs.extend(course.map(|path| input("--course", path, "labs")));
    inputs
}

/// Returns the arguments that the pods and the final run share. With other options, `--resume` would grade the class
/// again.
fn shared_words(
    options: &RunOptions,
    lab: Option<&str>,
    inputs: &[Input<'_>],
    path: fn(&Input<'_>) -> String,
    word: fn(&str) -> String,
) -> Vec<String> {
    let mut words = vec!["grade".to_owned()];
    words.extend(lab.map(str::to_owned));
    for input in inputs {
        words.extend([input.flag.to_owned(), path(input)]);
    }
    let switches = [
        ("--replay-only", options.replay_only),
        ("--full-reports", options.full_reports),
        ("--unsandboxed-programs", options.unsandboxed_programs),
    ];
    for (flag, is_set) in switches {
        if is_set {
            words.push(flag.to_owned());
        }
    }
    for context in &options.clusters.contexts {
        words.extend(["--cluster".to_owned(), word(context)]);
    }
    words.retain(|word| !word.is_empty());
    words
}

/// Returns the instructions that precede the Job.
fn comment(options: &RunOptions, claim: &str, lab: Option<&str>, inputs: &[Input<'_>], user: u32) -> Text {
    let access = access(options, inputs, user);
    let job = job_name(lab.unwrap_or(ALL), shards(options));
    let copies: String =
        inputs.iter().map(|input| format!("     {} -> {}\n", input.local.display(), input.name)).collect();
    let out = shell_quoted(&options.out.as_deref().unwrap_or(Path::new("grades")).to_string_lossy());
    let local_path = |input: &Input<'_>| shell_quoted(&input.local.to_string_lossy());
    let words = shared_words(options, lab, inputs, local_path, shell_quoted).join(" ");
    // `--for=condition=complete` would wait in vain for a Job that has failed.
    let wait = format!("kubectl wait --for=jsonpath='{{.status.conditions[0].type}}' --timeout=1h job/{job}");
    text!(
        "1. Copy these files to the volume of the PersistentVolumeClaim {claim}, which must be ReadWriteMany:\n{copies}\
         2. {access}\n\
         3. Replace any earlier Job, and wait for its end. If it has failed, the logs say why:\n     kubectl delete job/{job} --ignore-not-found --cascade=foreground\n     kubectl apply -f FILE && {wait}\n     kubectl get job/{job} && kubectl logs job/{job}\n\
         4. Copy the content of grades/ from the volume to {out}, then run:\n     labkit {words} --out {out} --resume"
    )
}

/// Returns the step that opens the volume to the pods.
fn access(options: &RunOptions, inputs: &[Input<'_>], user: u32) -> Text {
    if !is_class_folder(&options.submissions) {
        return text!(
            "Shared volumes ignore fsGroup, so give the pods access. In the volume, run:\n     mkdir -p grades && chmod -R a+rX . && chmod -R a+w grades"
        );
    }
    let names = inputs.iter().map(|input| input.name.as_str()).collect::<Vec<_>>().join(" ");
    text!(
        "The folder of a class contains everybody's links. Copy it with cp -RLp, and give only the pods' user access. In the volume, run this as root, or as the user of --run-as:\n     mkdir -p grades && chmod -R go= {names} grades && chown -R {user} {names} grades"
    )
}

/// Returns the name of the Job. A name that is too long is shortened and gets a hash, so that labs with a common prefix
/// have different Jobs.
fn job_name(lab: &str, shards: u64) -> String {
    let name = format!("labkit-grade-{lab}");
    let room = HOST_MAX - format!("-{}", shards.saturating_sub(1)).len();
    if name.len() <= room {
        return name;
    }
    let number = format!("-{:08x}", labkit_sim::seed::fnv1a(lab.as_bytes()) >> 32);
    format!("{}{number}", name[..room - number.len()].trim_end_matches('-'))
}

fn pod_arguments(options: &RunOptions, lab: Option<&str>, inputs: &[Input<'_>], jobs: u64) -> Vec<String> {
    let mut words =
        shared_words(options, lab, inputs, |input| format!("/class/{}", input.name), str::to_owned);
    let mut flag = |name: &str, value: String| words.extend([name.to_owned(), value]);
    flag("--out", "/class/grades".to_owned());
    flag("--shards", shards(options).to_string());
    flag("--jobs", jobs.to_string());
    flag("--memory", options.limits.memory_mib.to_string());
    flag("--time-limit", options.limits.cpu_seconds.to_string());
    // A restarted pod continues with the remaining submissions.
    words.push("--resume".to_owned());
    words
}

fn container(options: &RunOptions, pods: &JobOptions<'_>, lab: Option<&str>, inputs: &[Input<'_>]) -> Value {
    let jobs = pods.jobs.unwrap_or(1);
    let clusters = options.clusters.contexts.len() as u64;
    let clusters_mib = clusters.div_ceil(shards(options)) * CLUSTER_MEMORY_MIB;
    let memory = format!("{}Mi", POD_MEMORY_MIB + jobs * options.limits.memory_mib + clusters_mib);
    let mut env = vec![json!({"name": "HOME", "value": "/tmp"})];
    let mut mounts =
        vec![json!({"name": "class", "mountPath": "/class"}), json!({"name": "tmp", "mountPath": "/tmp"})];
    if pods.kubeconfig_secret.is_some() {
        env.push(json!({"name": "KUBECONFIG", "value": format!("{KUBECONFIG_FOLDER}/{KUBECONFIG_KEY}")}));
        mounts.push(json!({"name": "kubeconfig", "mountPath": KUBECONFIG_FOLDER, "readOnly": true}));
    }
    json!({
        "name": "grade",
        "image": pods.image,
        "args": pod_arguments(options, lab, inputs, jobs),
        "env": env,
        "resources": {
            "requests": {"cpu": jobs.to_string(), "memory": memory},
            "limits": {"memory": memory},
        },
        "securityContext": {
            "allowPrivilegeEscalation": false,
            "capabilities": {"drop": ["ALL"]},
            "readOnlyRootFilesystem": true,
        },
        "volumeMounts": mounts,
    })
}

fn job(
    options: &RunOptions,
    pods: &JobOptions<'_>,
    lab: Option<&str>,
    inputs: &[Input<'_>],
    (user, group): (u32, u32),
) -> Value {
    let shards = shards(options);

    let clusters = options.clusters.contexts.len() as u64;
    let mut volumes = vec![
        json!({"name": "class", "persistentVolumeClaim": {"claimName": pods.claim}}),
        json!({"name": "tmp", "emptyDir": {}}),
    ];
    if let Some(secret) = pods.kubeconfig_secret {
        volumes.push(json!({"name": "kubeconfig", "secret": {"secretName": secret, "defaultMode": 0o440}}));
    }
    let lab_name = lab.unwrap_or(ALL);
    let name = job_name(lab_name, shards);
    let labels = json!({
        "app.kubernetes.io/name": "labkit",
        "app.kubernetes.io/component": "grade",
        "labkit.dev/lab": lab_name,
    });
    let container = container(options, pods, lab, inputs);
    json!({
        "apiVersion": "batch/v1",
        "kind": "Job",
        "metadata": {"name": name, "labels": labels},
        "spec": {
            "completionMode": "Indexed",
            "completions": shards,
            // A cluster grades one submission at a time.
            "parallelism": if clusters > 0 { shards.min(clusters) } else { shards },
            "backoffLimitPerIndex": 2,
            "maxFailedIndexes": shards,
            "ttlSecondsAfterFinished": FINISHED_TTL_SECONDS,
            // A missing file or an invalid roster is the same in every pod and every try.
            "podFailurePolicy": {"rules": [{"action": "FailJob", "onExitCodes": {"operator": "In", "values": [Exit::Usage as u8]}}]},
            "template": {
                "metadata": {"labels": labels},
                "spec": {
                    "restartPolicy": "Never",
                    "automountServiceAccountToken": false,
                    "enableServiceLinks": false,
                    "securityContext": {
                        "runAsNonRoot": true,
                        "runAsUser": user,
                        "runAsGroup": group,
                        "fsGroup": group,
                        "seccompProfile": {"type": "RuntimeDefault"},
                    },
                    "containers": [container],
                    "volumes": volumes,
                },
            },
        },
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_image_references_are_accepted() {
        for image in ["labkit", "localhost:5000/a/lab_kit:V1.2", "registry.example/labkit:1@sha256:0a1b"] {
            assert!(is_image(image), "{image}");
        }
        for image in ["", "Labkit", "labkit:", "my labkit", "https://registry.example/labkit", "labkit/"] {
            assert!(!is_image(image), "{image}");
        }
    }

    #[test]
    fn a_job_name_leaves_room_for_the_completion_index() {
        assert_eq!(job_name("kill-the-leader", 4), "labkit-grade-kill-the-leader");
        assert_eq!(job_name(&"a".repeat(48), 10), format!("labkit-grade-{}", "a".repeat(48)));
        let names: Vec<String> = [("b", 10_000), ("c", 10_000), ("", 4)]
            .map(|(end, shards)| job_name(&format!("{}{end}", "a".repeat(60)), shards))
            .into();
        for (name, last) in names.iter().zip(["9999", "9999", "3"]) {
            assert!(format!("{name}-{last}").len() <= 63, "{name}");
        }
        assert!(names[0] != names[1], "{names:?}");
    }
}
