//! Compares labkit's kubectl with the real one. Each script in `scripts/` runs twice, on two clusters with the same seed:
//! once with each kubectl. For each call of `kubectl`, the standard output, the standard error, the exit code and the
//! requests must be equal.
//!
//! A script is run by `sh` in an empty folder, so it can use here-documents, pipes, variables and loops. It continues
//! after a command fails. Its standard input is empty. The output of other programs, such as `cat`, is compared too.
//!
//! ```sh
//! kubectl create deployment web --image=nginx --replicas=2
//! advance 30s
//! pod=$(kubectl get pods -o name | head -n 1)
//! kubectl label "$pod" tier=front
//! differs "the real kubectl prints a stack trace" kubectl get pods -o 'go-template={{'
//! ```
//!
//! The clusters have the nodes of `labkit up`, and their clocks are stopped, so names, UIDs, times and ages agree.
//! Controllers finish their immediate work after each call. A script has these additional commands:
//!
//! - `advance DURATION` lets time pass on the cluster, for example until Pods run.
//! - `waiting kubectl ...` runs a command that needs the cluster's time to pass, such as `wait`, `rollout status`,
//!   `drain`, `run -i` or the deletion of a running Pod. When the command waits, the clock advances by one minute. Its
//!   reads are not compared, because their number depends on timing, and repeated lines of progress count once.
//! - `following LINES kubectl ...` is like `waiting` for a command that never ends, such as `get -w`. The command is
//!   stopped after it has printed that many lines.
//! - `unordered kubectl ...` compares the lines and the requests of a command in any order.
//! - `differs REASON kubectl ...` declares a known difference, which the book's page on fidelity must list.
//! - `since MINOR kubectl ...` compares a command only if the real kubectl has at least the version 1.MINOR.
//!
//! These prefixes can be combined. Requests for discovery and OpenAPI are not compared. Ages, ports, the folder, times of
//! the client, the headers of log lines and the random names of debug containers and temporary files are masked.
