//! `labkit grade --on kubernetes`: prints an Indexed Job that grades a class in several pods. Each pod runs `labkit
//! grade` for one shard and writes the reports to a shared volume. `--resume` then creates the summary from the reports
//! without grading again.

use labkit_lab::{Text, text};
use labkit_live::{Exit, Failure, Outcome, Screen};
use serde_json::{Value, json};

use crate::arguments::{Global, GradeArguments};
use crate::course::SelectedLab;

/// Default number of pods.
const SHARDS: u64 = 4;

/// Maximum length of a pod's hostname: the Job's name, a hyphen and the completion index.
const HOST_MAX: usize = 63;

/// Memory that a pod needs in addition to that of the submissions, in MiB.
const POD_MEMORY_MIB: u64 = 256;

pub fn write(screen: &Screen, global: &Global, arguments: &GradeArguments, found: &SelectedLab) -> Outcome {
    if arguments.lab.contains('/') || arguments.lab == "." {
        let path = &arguments.lab;
        let message = text!(
            "pods cannot access {path}; specify a lab from the course instead",
            "{path}: Pod에서 볼 수 없는 경로입니다. 강의에 있는 실습의 이름을 쓰세요"
        );
        return Err(Failure::usage(message).next(text!(
            "for your own course, copy its labs/ to the volume and pass --course",
            "직접 만든 강의라면 labs/를 볼륨에 복사하고 --course를 붙이세요"
        )));
    }
    let job = job(global, arguments, found.folder.name());
    if screen.json {
        screen.print_json(&job);
        return Ok(Exit::Passed);
    }
    let yaml = serde_yaml::to_string(&job).expect("a Job is plain data");
    screen.print(format!("{}{yaml}", screen.localize(comment(global, arguments, found.folder.name()))));
    Ok(Exit::Passed)
}

/// Returns instructions as a YAML comment above the Job.
fn comment(global: &Global, arguments: &GradeArguments, lab: &str) -> Text {
    let (claim, job, dir) = (&arguments.claim, job_name(lab, shards(arguments)), arguments.dir.display());
    let labs = match global.course {
        Some(_) => text!(", and your course's labs/", ", 그리고 강의의 labs/"),
        None => Text::default(),
    };
    // The instructions must repeat these options. With other options, `--resume` would grade the class again.
    let mut same =
        global.course.as_ref().map(|course| format!(" --course {}", course.display())).unwrap_or_default();
    if arguments.replay_only {
        same.push_str(" --replay-only");
    }
    text!(
        "# 1. Copy {dir} to submissions/ on the volume that is bound to PVC {claim}{labs}.\n\
         #    Pods on several nodes write to the volume, so its access mode must be ReadWriteMany.\n\
         # 2. kubectl apply -f FILE; kubectl wait --for=condition=complete --timeout=1h job/{job}\n\
         # 3. Copy grades/ from the volume, then run: labkit grade {lab} {dir} --out grades --resume{same}\n",
        "# 1. {claim} 클레임의 볼륨에 {dir}을(를) submissions/로 복사합니다{labs}.\n\
         #    여러 노드의 Pod가 함께 쓰므로 접근 모드가 ReadWriteMany여야 합니다.\n\
         # 2. kubectl apply -f FILE; kubectl wait --for=condition=complete --timeout=1h job/{job}\n\
         # 3. 볼륨의 grades/를 가져와서: labkit grade {lab} {dir} --out grades --resume{same}\n",
        labs
    )
}

fn shards(arguments: &GradeArguments) -> u64 {
    arguments.shards.unwrap_or(SHARDS)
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

fn job(global: &Global, arguments: &GradeArguments, lab: &str) -> Value {
    let shards = shards(arguments);
    let jobs = arguments.jobs.unwrap_or(1);
    let number = |number: u64| number.to_string();
    let mut words = vec!["grade".to_owned(), lab.to_owned(), "/class/submissions".to_owned()];
    let mut flag = |name: &str, value: String| words.extend([name.to_owned(), value]);
    flag("--out", "/class/grades".to_owned());
    flag("--shards", number(shards));
    flag("--jobs", number(jobs));
    flag("--memory", number(arguments.memory));
    flag("--time-limit", number(arguments.time_limit));
    if global.course.is_some() {
        flag("--course", "/class/labs".to_owned());
    }
    words.extend(arguments.replay_only.then(|| "--replay-only".to_owned()));
    // A restarted pod continues with the remaining submissions.
    words.push("--resume".to_owned());
    let memory = format!("{}Mi", POD_MEMORY_MIB + jobs * arguments.memory);
    let name = job_name(lab, shards);
    let labels = json!({"app.kubernetes.io/name": "labkit", "app.kubernetes.io/component": "grade", "labkit.dev/lab": lab});
    let container = json!({
        "name": "grade",
        "image": arguments.image,
        "args": words,
        "env": [{"name": "HOME", "value": "/tmp"}],
        "resources": {
            "requests": {"cpu": number(jobs), "memory": memory},
            "limits": {"memory": memory},
        },
        "securityContext": {
            "allowPrivilegeEscalation": false,
            "capabilities": {"drop": ["ALL"]},
            "readOnlyRootFilesystem": true,
        },
        "volumeMounts": [{"name": "class", "mountPath": "/class"}, {"name": "tmp", "mountPath": "/tmp"}],
    });
    json!({
        "apiVersion": "batch/v1",
        "kind": "Job",
        "metadata": {"name": name, "labels": labels},
        "spec": {
            "completionMode": "Indexed",
            "completions": shards,
            "parallelism": shards,
            "backoffLimitPerIndex": 2,
            "maxFailedIndexes": shards,
            "template": {
                "metadata": {"labels": labels},
                "spec": {
                    "restartPolicy": "Never",
                    "automountServiceAccountToken": false,
                    "enableServiceLinks": false,
                    "securityContext": {
                        "runAsNonRoot": true,
                        "runAsUser": 65532,
                        "runAsGroup": 65532,
                        "fsGroup": 65532,
                        "seccompProfile": {"type": "RuntimeDefault"},
                    },
                    "containers": [container],
                    "volumes": [
                        {"name": "class", "persistentVolumeClaim": {"claimName": arguments.claim}},
                        {"name": "tmp", "emptyDir": {}},
                    ],
                },
            },
        },
    })
}

#[cfg(test)]
mod tests {
    use super::*;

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
