//! Random actions in live labs. The score of the live lab must be the same as that of the exported submission.
//! Each lab has one run, unless `LABKIT_SEEDS` sets the number of all runs.

use std::time::Duration;

use http::Method;
use labkit_cluster::Cluster;
use labkit_cluster::client::Client;
use labkit_cluster::etcd::{Compare, DeleteRangeRequest, PutRequest, RangeRequest, RequestOp, TxnRequest};
use labkit_course::{LabFolder, Submission};
use labkit_live::session::Session;
use labkit_notation::duration::LabDuration;
use labkit_replay::{GradeOptions, grade};
use labkit_reports::report::Report;
use labkit_sim::{Pace, Rng, Seed, run};
use labkit_test_host::number_in;
use rand::seq::SliceRandom;
use rand::{Rng as _, RngCore};
use serde_json::{Value, json};

use crate::cases::{Cases, Kind};
use crate::files::{from_its_file, in_repository, lab, lab_folders, lab_name};

const QUICK_PLAYS: [u64; 7] = [0, 15, 16, 32, 48, 64, FIRST_BREAK];

/// Every seventh run has a break, which is longer than Events are kept. The first of them, which is always run, is in a
/// lab that is fast to simulate.
const BREAK_STEP: u64 = 7;
const FIRST_BREAK: u64 = 5;
const BREAK: Duration = Duration::from_secs(70 * 60);

pub fn add_to(cases: &mut Cases) {
    for play in 0..number_in("LABKIT_SEEDS").unwrap_or(lab_folders().count() as u64) {
        let folder = folder_of(play);
        let name = format!("labs::{}::random_play-{play}", lab_name(folder));
        let test = move || check(&lab(folder), play);
        if QUICK_PLAYS.contains(&play) {
            cases.quick(name, test);
        } else {
            cases.thorough(name, Kind::Other, &[in_repository(folder)], test);
        }
    }
    cases.quick("random_play::a_quick_run_earns_points", a_quick_run_earns_points);
}

fn folder_of(play: u64) -> &'static str {
    let mut folders: Vec<&str> = lab_folders().collect();
    folders.sort_unstable();
    folders[usize::try_from(play).unwrap() % folders.len()]
}

/// Few runs earn points by chance, and the others cannot show that grading loses some.
fn a_quick_run_earns_points() {
    assert!(QUICK_PLAYS.into_iter().any(|play| played(&lab(folder_of(play)), play).0.points > 0));
}

fn check(lab: &LabFolder, play: u64) {
    let (live, submission) = played(lab, play);
    let options = GradeOptions { seed: play, ..GradeOptions::default() };
    let graded = grade(lab, &from_its_file(lab, &submission), &options);
    assert_eq!(verdicts(&live), verdicts(&graded), "live and graded:\n{}", submission.to_yaml());
}

/// Checks with points.
fn verdicts(report: &Report) -> Vec<String> {
    let passed = report.checks().filter(|(_, check)| check.points > 0);
    passed.map(|(task, check)| format!("{task}/{}", check.id)).collect()
}

fn played(lab: &LabFolder, play: u64) -> (Report, Submission) {
    run(Pace::Virtual, play, |world| async move {
        let cluster = Cluster::boot(&world, &lab.lab.cluster).await.unwrap();
        let session = Session::start(lab.clone(), cluster, play).await;
        let mut student = Student { rng: Seed(play).stream("student"), session };
        let actions = student.rng.gen_range(5..40);
        let break_after = (play % BREAK_STEP == FIRST_BREAK).then(|| student.rng.gen_range(0..actions));
        for action in 0..actions {
            student.act().await;
            let pause = Duration::from_millis(student.rng.gen_range(0..5_000));
            tokio::time::sleep(if break_after == Some(action) { BREAK } else { pause }).await;
        }
        let (report, exported) = (student.session.check_at_rest().await, student.session.export().await);
        let saved = serde_json::to_vec(&student.session.snapshot(0)).unwrap();
        let saved = labkit_course::MemoryFiles([("submission.yaml".to_owned(), saved)].into());
        let mut converted = labkit_live::session::load_submission(&saved, "", student.session.lab()).unwrap();
        converted.played.iter_mut().for_each(|played| played.variant_seed = None);
        assert_eq!(converted.to_yaml(), exported.to_yaml(), "saved work is graded like a submission");
        (report, exported)
    })
}

struct Student {
    rng: Rng,
    session: Session,
}

impl Student {
    fn allows(&self, verb: &str) -> bool {
        self.session.lab().submission.allow.iter().any(|allowed| verb == allowed)
    }

    fn client(&self) -> Option<Client> {
        Some(self.session.cluster().client("kubectl")?.with_timeout(Duration::from_secs(10)))
    }

    async fn act(&mut self) {
        match self.rng.gen_range(0..20) {
            0..=2 => self.create().await,
            3 => self.delete_a_pod().await,
            4 => self.change().await,
            5 => self.write_to_the_store().await,
            6 => self.stop_or_start().await,
            7 => self.power().await,
            8..=9 => {
                // Long periods are slow to simulate while a load generator is running.
                let is_written_to = self.session.lab().setup.iter().any(|step| step.load.is_some());
                let spans: &[u64] = if is_written_to { &[1, 5, 10] } else { &[1, 10, 45, 300] };
                let by = *spans.choose(&mut self.rng).unwrap();
                self.session.fast_forward(LabDuration::seconds(by)).await.unwrap();
            }
            10..=13 => self.answer().await,
            14 => drop(self.session.check().await),
            15..=16 => self.use_a_shell().await,
            17 => self.try_a_deletion().await,
            18 => self.run_a_transaction().await,
            _ if self.rng.gen_bool(0.3) => drop(self.session.next().await),
            _ => drop(self.session.hint()),
        }
    }

    async fn create(&mut self) {
        let Some(client) = self.client().filter(|_| self.allows("create")) else { return };
        let names = ["whole", "without-controller-manager", "without-scheduler", "without-kubelet", "other"];
        let name = *names.choose(&mut self.rng).unwrap();
        let containers = json!([{"name": "web", "image": "nginx"}]);
        let (path, body) = if self.rng.gen_bool(0.4) {
            let metadata = if self.rng.gen_bool(0.5) {
                json!({"name": "web", "labels": {"app": "web"}})
            } else {
                json!({"generateName": "web-", "labels": {"app": "web"}})
            };
            let body = json!({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": {"containers": containers}});
            ("/api/v1/namespaces/default/pods", body)
        } else {
            let labels = json!({"app": name});
            let replicas = self.rng.gen_range(1..4);
            let body = json!({
                "apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name, "labels": labels},
                "spec": {
                    "replicas": replicas, "selector": {"matchLabels": labels},
                    "template": {"metadata": {"labels": labels}, "spec": {"containers": containers}},
                },
            });
            ("/apis/apps/v1/namespaces/default/deployments", body)
        };
        drop(client.raw(Method::POST, path, Some(body)).await);
    }

    /// Picks a pod. Its name was probably generated by the API server.
    async fn some_pod(&mut self, client: &Client) -> Option<String> {
        let (_, pods) = client.raw(Method::GET, "/api/v1/namespaces/default/pods", None).await.ok()?;
        let pods: Value = serde_json::from_slice(&pods).ok()?;
        let pods = pods["items"].as_array()?;
        Some(pods.choose(&mut self.rng)?["metadata"]["name"].as_str()?.to_owned())
    }

    async fn delete_a_pod(&mut self) {
        let Some(client) = self.client().filter(|_| self.allows("delete")) else { return };
        let Some(name) = self.some_pod(&client).await else { return };
        let path = format!("/api/v1/namespaces/default/pods/{name}");
        let evicts = self.rng.gen_bool(0.5);
        let (method, path, body) = if evicts {
            let metadata = json!({"name": name, "namespace": "default"});
            let eviction = json!({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": metadata});
            (Method::POST, format!("{path}/eviction"), Some(eviction))
        } else {
            (Method::DELETE, path, None)
        };
        drop(client.raw(method, &path, body).await);
    }

    /// Sends a deletion as a dry run, in either of the two ways.
    async fn try_a_deletion(&mut self) {
        let Some(client) = self.client() else { return };
        let Some(name) = self.some_pod(&client).await else { return };
        let options = json!({"apiVersion": "v1", "kind": "DeleteOptions", "dryRun": ["All"]});
        let (query, body) = if self.rng.gen_bool(0.5) { ("?dryRun=All", None) } else { ("", Some(options)) };
        drop(
            client.raw(Method::DELETE, &format!("/api/v1/namespaces/default/pods/{name}{query}"), body).await,
        );
    }

    /// Types into a shell in a pod. Some of the commands stop its container or change what it serves.
    async fn use_a_shell(&mut self) {
        let Some(client) = self.client().filter(|_| self.allows("create")) else { return };
        let Some(name) = self.some_pod(&client).await else { return };
        let query = format!("command=sh&stdin=true&tty={}&stdout=true", self.rng.gen_bool(0.5));
        let target = format!("/api/v1/namespaces/default/pods/{name}/exec?{query}");
        let Ok(shell) = client.upgrade(&target, "v5.channel.k8s.io").await else { return };
        let lines: [&[u8]; 5] =
            [b"kill 1\n", b"rm -r /usr/share/nginx\n", b"sleep 3\n", b"echo \xff > /tmp/a\n", b"exit\n"];
        for _ in 0..self.rng.gen_range(1..4) {
            // Channel 0 is the standard input. The shell may have ended.
            let frame = [&[0], *lines.choose(&mut self.rng).unwrap()].concat();
            drop(shell.sender.send(frame.into()).await);
            tokio::time::sleep(Duration::from_millis(self.rng.gen_range(1..2_000))).await;
        }
    }

    /// Reads a key, and writes it if it is unchanged. Sometimes the transaction has a wrong revision.
    async fn run_a_transaction(&mut self) {
        if !self.allows("etcdctl") {
            return;
        }
        let etcdctl = self.session.cluster().etcd_client("etcdctl");
        let key = *["note", "color", "report"].choose(&mut self.rng).unwrap();
        let Ok(read) = etcdctl.range(RangeRequest::key(key)).await else { return };
        let revision =
            read.kvs.first().map_or(0, |found| found.mod_revision) + i64::from(self.rng.gen_bool(0.3));
        let put_if_unchanged = TxnRequest {
            compare: vec![Compare::mod_revision(key.to_owned(), revision)],
            success: vec![RequestOp::Put(PutRequest::new(key.to_owned(), "x"))],
            failure: Vec::new(),
        };
        drop(etcdctl.txn(put_if_unchanged).await);
    }

    async fn change(&mut self) {
        let Some(client) = self.client().filter(|_| self.allows("patch")) else { return };
        let merge = "application/merge-patch+json";
        let (path, body) = match self.rng.gen_range(0..3) {
            0 => (
                "/api/v1/nodes/worker1".to_owned(),
                json!({"spec": {"unschedulable": self.rng.gen_bool(0.5)}}),
            ),
            1 => {
                let name = ["whole", "web"].choose(&mut self.rng).unwrap();
                let replicas = self.rng.gen_range(0..6);
                (
                    format!("/apis/apps/v1/namespaces/default/deployments/{name}/scale"),
                    json!({"spec": {"replicas": replicas}}),
                )
            }
            _ => {
                let Some(name) = self.some_pod(&client).await else { return };
                let labels = json!({"metadata": {"labels": {"app": "mine"}}});
                (format!("/api/v1/namespaces/default/pods/{name}"), labels)
            }
        };
        drop(client.raw_with_content_type(Method::PATCH, &path, Some(body), merge).await);
    }

    async fn write_to_the_store(&mut self) {
        if !self.allows("etcdctl") {
            return;
        }
        let etcdctl = self.session.cluster().etcd_client("etcdctl");
        let key = format!("seq/{}", self.rng.next_u32() % 200);
        let wrote = async {
            if self.rng.gen_bool(0.7) {
                drop(etcdctl.put(PutRequest::new("note", key.clone())).await)
            } else {
                drop(etcdctl.delete_range(DeleteRangeRequest::key(key.clone())).await)
            }
        };
        drop(tokio::time::timeout(Duration::from_secs(5), wrote).await);
    }

    async fn stop_or_start(&mut self) {
        if !self.allows("stop") {
            return;
        }
        let names = ["controllerManager", "scheduler", "kubelet/worker1", "apiServer", "etcd1"];
        let name = *names.choose(&mut self.rng).unwrap();
        drop(if self.rng.gen_bool(0.5) {
            self.session.stop(name).await
        } else {
            self.session.start_component(name).await
        });
    }

    async fn power(&mut self) {
        if self.rng.gen_bool(0.4) {
            let all: Vec<String> = self.session.faults().into_iter().map(|fault| fault.id).collect();
            let Some(id) = all.choose(&mut self.rng) else { return };
            drop(self.session.heal(id).await);
            return;
        }
        let fault = match self.session.lab().metadata.name.as_str() {
            "a-node-dies" => json!({"id": "", "powerOff": "node/worker2"}),
            "kill-the-leader" => json!({"id": "", "kill": "etcd/leader"}),
            _ => return,
        };
        drop(self.session.fault(serde_json::from_value(fault).unwrap()).await);
    }

    /// Answers a question of the current task, usually correctly.
    async fn answer(&mut self) {
        let task = self.session.task().clone();
        let asked: Vec<String> = task
            .checks
            .iter()
            .filter_map(|check| check.answer.as_ref())
            .map(|answer| answer.id.clone())
            .collect();
        let Some(id) = asked.choose(&mut self.rng) else { return };
        let right = self.session.correct_answers(id).await;
        let value = match right.first().filter(|_| self.rng.gen_bool(0.8)) {
            Some(right) => right.clone(),
            None => json!("nothing"),
        };
        // This fails if the task has just ended.
        drop(self.session.answer(id, value).await);
    }
}
