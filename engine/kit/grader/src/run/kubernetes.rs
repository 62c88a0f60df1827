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
const DEFAULT_SHARDS: u64 = 4;

/// Stands for the lab in the name and the labels of a Job that grades a whole course.
const ALL_LABS: &str = "all";

/// Maximum length of a pod's hostname: the Job's name, a hyphen and the completion index.
const HOSTNAME_LENGTH_MAX: usize = 63;

/// Maximum length of the name of a Kubernetes object.
const OBJECT_NAME_LENGTH_MAX: usize = 253;

/// Where a pod has the shared volume.
const VOLUME_FOLDER: &str = "/class";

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
    /// The flag that precedes it. `None` for the submissions of one lab.
    flag: Option<&'static str>,
    local: &'a Path,
    /// Its name on the volume.
    name: String,
}

/// The user and the group that the pods run as.
#[derive(Clone, Copy)]
struct RunAs {
    user: u32,
    group: u32,
}

/// Where a `labkit grade` command runs.
#[derive(Clone, Copy)]
enum Place {
    Pod,
    /// The instructor's shell, which needs quoted words.
    Shell,
}

/// The validated settings from which the manifest and the instructions are written.
struct JobPlan<'a> {
    options: &'a RunOptions,
    pods: &'a JobOptions<'a>,
    /// `None` for the whole course.
    lab: Option<&'a str>,
    inputs: Vec<Input<'a>>,
    run_as: RunAs,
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
        let run_as = parse_run_as(pods.run_as).ok_or_else(|| JobError::User(pods.run_as.to_owned()))?;
        let inputs = inputs(options, pods.course);
        let plan = JobPlan { options, pods, lab: lab.map(LabFolder::name), inputs, run_as };
        Ok(GradingJob { manifest: plan.manifest(), instructions: with_secret(plan.instructions(), pods) })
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
    name.len() <= OBJECT_NAME_LENGTH_MAX && name.split('.').all(|label| is_name(label, "-"))
}

/// Returns the number of pods. The default is one for each real cluster.
fn shards(options: &RunOptions) -> u64 {
    let clusters = options.clusters.contexts.len() as u64;
    options.shards.unwrap_or(if clusters > 0 { clusters } else { DEFAULT_SHARDS })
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
fn parse_run_as(text: &str) -> Option<RunAs> {
    let (user, group) = text.split_once(':').unwrap_or((text, text));
    let run_as = RunAs { user: user.parse().ok()?, group: group.parse().ok()? };
    (run_as.user != 0).then_some(run_as)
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

/// Lists the files and folders that must be copied to the volume.
fn inputs<'a>(options: &'a RunOptions, course: Option<&'a Path>) -> Vec<Input<'a>> {
    let submissions = &options.submissions;
    let is_archive = submissions.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("zip"));
    let mut inputs = vec![Input {
        flag: options.lab.is_none().then_some("--all"),
        local: submissions,
        name: if is_archive { "submissions.zip" } else { "submissions" }.to_owned(),
    }];
    for (index, local) in options.rosters.iter().enumerate() {
        inputs.push(Input { flag: Some("--roster"), local, name: format!("roster-{}.csv", index + 1) });
    }
    if let Some(local) = &options.policy {
        inputs.push(Input { flag: Some("--policy"), local, name: "grading.yaml".to_owned() });
    }
    if let Some(local) = course {
        inputs.push(Input { flag: Some("--course"), local, name: "labs".to_owned() });
    }
    inputs
}

impl JobPlan<'_> {
    /// Returns the arguments that the pods and the final run share. With other options, `--resume` would grade the
    /// class again.
    fn shared_arguments(&self, place: Place) -> Vec<String> {
        let options = self.options;
        let mut words = vec!["grade".to_owned()];
        words.extend(self.lab.map(str::to_owned));
        for input in &self.inputs {
            words.extend(input.flag.map(str::to_owned));
            words.push(match place {
                Place::Pod => format!("{VOLUME_FOLDER}/{}", input.name),
                Place::Shell => shell_quoted(&input.local.to_string_lossy()),
            });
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
            words.push("--cluster".to_owned());
            words.push(match place {
                Place::Pod => context.clone(),
                Place::Shell => shell_quoted(context),
            });
        }
        words.retain(|word| !word.is_empty());
        words
    }

    /// Returns the instructions that precede the Job.
    fn instructions(&self) -> Text {
        let JobPlan { options, lab, ref inputs, .. } = *self;
        let claim = self.pods.claim;
        let access = self.access_instruction();
        let job = job_name(lab.unwrap_or(ALL_LABS), shards(options));
        let copies: String = inputs
            .iter()
            .map(|input| format!("     {} -> {}\n", input.local.display(), input.name))
            .collect();
        let out = shell_quoted(&options.out.as_deref().unwrap_or(Path::new("grades")).to_string_lossy());
        let words = self.shared_arguments(Place::Shell).join(" ");
        // `--for=condition=complete` would wait in vain for a Job that has failed.
        let wait =
            format!("kubectl wait --for=jsonpath='{{.status.conditions[0].type}}' --timeout=1h job/{job}");
        text!(
            "1. Copy these files to the volume of the PersistentVolumeClaim {claim}, which must be ReadWriteMany:\n{copies}\
             2. {access}\n\
             3. Replace any earlier Job, and wait for its end. If it has failed, the logs say why:\n     kubectl delete job/{job} --ignore-not-found --cascade=foreground\n     kubectl apply -f FILE && {wait}\n     kubectl get job/{job} && kubectl logs job/{job}\n\
             4. Copy the content of grades/ from the volume to {out}, then run:\n     labkit {words} --out {out} --resume"
        )
    }

    /// Returns the step that opens the volume to the pods.
    fn access_instruction(&self) -> Text {
        if !is_class_folder(&self.options.submissions) {
            return text!(
                "Shared volumes ignore fsGroup, so give the pods access. In the volume, run:\n     mkdir -p grades && chmod -R a+rX . && chmod -R a+w grades"
            );
        }
        let user = self.run_as.user;
        let names = self.inputs.iter().map(|input| input.name.as_str()).collect::<Vec<_>>().join(" ");
        text!(
            "The folder of a class contains everybody's links. Copy it with cp -RLp, and give only the pods' user access. In the volume, run this as root, or as the user of --run-as:\n     mkdir -p grades && chmod -R go= {names} grades && chown -R {user} {names} grades"
        )
    }

    fn pod_arguments(&self, jobs: u64) -> Vec<String> {
        let options = self.options;
        let mut words = self.shared_arguments(Place::Pod);
        let mut flag = |name: &str, value: String| words.extend([name.to_owned(), value]);
        flag("--out", format!("{VOLUME_FOLDER}/grades"));
        flag("--shards", shards(options).to_string());
        flag("--jobs", jobs.to_string());
        flag("--memory", options.limits.memory_mib.to_string());
        flag("--time-limit", options.limits.cpu_seconds.to_string());
        // A restarted pod continues with the remaining submissions.
        words.push("--resume".to_owned());
        words
    }

    fn container(&self) -> Value {
        let JobPlan { options, pods, .. } = *self;
        let jobs = pods.jobs.unwrap_or(1);
        let clusters = options.clusters.contexts.len() as u64;
        let clusters_mib = clusters.div_ceil(shards(options)) * CLUSTER_MEMORY_MIB;
        let memory = format!("{}Mi", POD_MEMORY_MIB + jobs * options.limits.memory_mib + clusters_mib);
        let mut env = vec![json!({"name": "HOME", "value": "/tmp"})];
        let mut mounts = vec![
            json!({"name": "class", "mountPath": VOLUME_FOLDER}),
            json!({"name": "tmp", "mountPath": "/tmp"}),
        ];
        if pods.kubeconfig_secret.is_some() {
            env.push(json!({"name": "KUBECONFIG", "value": format!("{KUBECONFIG_FOLDER}/{KUBECONFIG_KEY}")}));
            mounts.push(json!({"name": "kubeconfig", "mountPath": KUBECONFIG_FOLDER, "readOnly": true}));
        }
        json!({
            "name": "grade",
            "image": pods.image,
            "args": self.pod_arguments(jobs),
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

    fn manifest(&self) -> Value {
        let JobPlan { options, pods, lab, run_as, .. } = *self;
        let shards = shards(options);
        let clusters = options.clusters.contexts.len() as u64;
        let mut volumes = vec![
            json!({"name": "class", "persistentVolumeClaim": {"claimName": pods.claim}}),
            json!({"name": "tmp", "emptyDir": {}}),
        ];
        if let Some(secret) = pods.kubeconfig_secret {
            volumes
                .push(json!({"name": "kubeconfig", "secret": {"secretName": secret, "defaultMode": 0o440}}));
        }
        let lab_name = lab.unwrap_or(ALL_LABS);
        let name = job_name(lab_name, shards);
        let labels = json!({
            "app.kubernetes.io/name": "labkit",
            "app.kubernetes.io/component": "grade",
            "labkit.dev/lab": lab_name,
        });
        let container = self.container();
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
                "podFailurePolicy": {"rules": [{
                    "action": "FailJob",
                    "onExitCodes": {"operator": "In", "values": [Exit::Usage as u8]},
                }]},
                "template": {
                    "metadata": {"labels": labels},
                    "spec": {
                        "restartPolicy": "Never",
                        "automountServiceAccountToken": false,
                        "enableServiceLinks": false,
                        "securityContext": {
                            "runAsNonRoot": true,
                            "runAsUser": run_as.user,
                            "runAsGroup": run_as.group,
                            "fsGroup": run_as.group,
                            "seccompProfile": {"type": "RuntimeDefault"},
                        },
                        "containers": [container],
                        "volumes": volumes,
                    },
                },
            },
        })
    }
}

/// Returns the name of the Job. A name that is too long is shortened and gets a hash, so that labs with a common prefix
/// have different Jobs.
fn job_name(lab: &str, shards: u64) -> String {
    let name = format!("labkit-grade-{lab}");
    let room = HOSTNAME_LENGTH_MAX - format!("-{}", shards.saturating_sub(1)).len();
    if name.len() <= room {
        return name;
    }
    let hash = format!("-{:08x}", labkit_sim::seed::fnv1a(lab.as_bytes()) >> 32);
    format!("{}{hash}", name[..room - hash.len()].trim_end_matches('-'))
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
