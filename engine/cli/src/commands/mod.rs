//! The list of commands, whose doc comments clap prints as help, and one module for each, with its arguments. The commands
//! that also work on the workstation are in `labkit_commands`.

#[cfg(feature = "book")]
mod access;
#[cfg(feature = "book")]
mod book;
mod certs;
mod claim;
#[cfg(feature = "book")]
mod class;
mod completion;
mod course_file;
mod draft;
mod drill;
pub mod etcd;
pub mod etcdctl;
mod grade;
pub mod helm;
mod history;
mod home;
mod host;
mod join;
pub mod kubectl;
mod lint;
mod named_submission;
mod new;
mod next;
mod node;
mod pack;
mod record;
mod relay;
mod resume;
mod review;
mod run;
mod schema;
mod shell;
pub mod ssh;
mod start;
mod stop;
mod submission_folder;
mod submit;
mod timeline;
mod tour;
mod trial;
mod up;
mod watch;

use clap::{CommandFactory, Parser, Subcommand};
use labkit_commands::arguments::LabSelector;
use labkit_commands::help::examples;
use labkit_commands::{HostCommand, LabCommand};
use labkit_screen::{Outcome, Screen};
use labkit_text::text;

use crate::arguments::Global;
use crate::control::block_on;
use host::ThisComputer;
use new::NewCommand;

/// Hands-on labs for learning Kubernetes internals. Use kubectl and etcdctl against a control plane that boots
/// in milliseconds.
#[derive(Debug, Parser)]
#[command(name = "labkit", version = labkit_work::Release::version_line(), disable_help_subcommand = false, infer_subcommands = false)]
pub struct Arguments {
    #[command(flatten)]
    pub global: Global,
    /// List all labs of the course, with your points.
    #[arg(long)]
    pub labs: bool,
    #[command(subcommand)]
    pub command: Option<Command>,
}

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Take a 60-second tour.
    ///
    /// Boots a cluster, runs a pod with kubectl, shows how Kubernetes replaces deleted pods, and explains one failed
    /// check. Start here if you are new to labkit.
    #[command(after_help = examples(&["labkit tour", "labkit tour --lang ko"]))]
    Tour(tour::TourArguments),
    /// Join a class, so that its server receives your work.
    ///
    /// With a link, fetches the course and sets your student ID. Your work is then sent as it changes, waits while you
    /// are offline, and follows you to other computers. Without a link, sends the work that is waiting, and shows its
    /// state, the exams and the announcements.
    #[command(after_help = examples(&[
        "labkit join 'https://example.edu/k8s/#join=TOKEN'",
        "labkit join",
        "labkit join --hand",
        "labkit join --exam midterm",
    ]))]
    Join(join::JoinArguments),
    /// Start or continue a lab, and open a shell for it.
    ///
    /// Opens your own shell, with kubectl and etcdctl connected to the lab. If you have not installed them, the shell uses
    /// the ones that are built into labkit. In bash, zsh and fish, the prompt shows the lab, and the Tab key completes
    /// commands. Run `labkit shell` in each terminal that you use. Inside such a shell, `labkit shell LAB` switches it to
    /// another lab. The lab keeps running after you exit the shell. Your ~/.kube/config is not modified.
    #[command(after_help = examples(&[
        "labkit shell kill-the-leader",
        "labkit shell",
        "labkit shell 2.4 --student ID",
        "labkit shell -c 'kubectl get pods | grep web'",
        "labkit shell up -- kubectl get nodes",
    ]))]
    Shell(shell::ShellArguments),
    /// Review what you have missed, in about five minutes.
    ///
    /// A wrong prediction or answer, a hint, and a drill or an exam question that you have missed return on the next day.
    /// After each right answer they return later: in 3, 7, 16 and 35 days. A lab returns as a short question or drill
    /// with other values, so your work and your points in it do not change.
    #[command(after_help = examples(&["labkit review", "labkit review b", "labkit review --read 2.4/1"]))]
    Review(review::ReviewArguments),
    /// Practice on an incident whose cause you do not know.
    ///
    /// Starts a small application that is broken by one to three causes, and opens a shell. Repair it, and run
    /// `labkit check`, which then explains the causes. A drill is a lab with a name such as drill-42, so all other
    /// commands work with it, including submit, grade and pack. A random drill prefers the causes that you have not
    /// seen yet, or failed last time.
    #[command(after_help = examples(&[
        "labkit drill",
        "labkit drill --topic network --level 2",
        "labkit drill 42",
        "labkit drill 42 --explain",
        "labkit drill --history",
        "labkit drill --exam",
    ]))]
    Drill(drill::DrillArguments),
    /// Start a lab in the background, without opening a shell.
    ///
    /// The control plane runs until you run `labkit stop`, even if you close this terminal. The command prints the first
    /// task and a shell command that points kubectl and etcdctl at the lab. Your ~/.kube/config is not modified. Your
    /// work is saved automatically. If the lab's process exited without `labkit stop`, the lab resumes where you left
    /// off.
    #[command(after_help = examples(&[
        "labkit start kill-the-leader",
        "labkit start ./labs/my-lab --foreground",
        "labkit start 2.4 --student kim",
        "labkit start kill-the-leader --continue",
        "labkit start keep-it-running --cluster minikube",
    ]))]
    Start(start::StartArguments),
    #[command(flatten)]
    Lab(LabCommand),
    #[command(flatten)]
    Host(HostCommand),
    /// Check continuously while you work.
    ///
    /// Shows the text of the current task, which checks pass and why the others fail, and reruns the checks whenever the
    /// lab changes. Keep it open in a second terminal. Keys: t shows only the task, j and k scroll its text, n begins the
    /// next task, h gives a hint, l lists the labs, c checks now, and q quits without stopping the lab. If the output is
    /// not a terminal, the command prints one line per change. With --json, it prints one JSON document per line.
    #[command(after_help = examples(&["labkit watch", "labkit watch --json | jq .points"]))]
    Watch(LabSelector),
    /// Run labkit's built-in kubectl.
    ///
    /// It has the commands, flags and output of the real kubectl, and names those that it does not support. It uses
    /// $KUBECONFIG, or else the running lab, and never changes ~/.kube/config. Run `labkit kubectl --help` to list its
    /// commands.
    #[command(after_help = examples(&["labkit kubectl get pods", "labkit kubectl apply -f web.yaml"]))]
    Kubectl {
        #[arg(trailing_var_arg = true, allow_hyphen_values = true, hide = true)]
        arguments: Vec<std::ffi::OsString>,
    },
    /// Run labkit's built-in Helm.
    ///
    /// It installs, upgrades and rolls back charts as Helm 4 does, and names the features that it does not support.
    /// Every repository serves labkit's own charts. Run `labkit helm --help` to list its commands.
    #[command(after_help = examples(&["labkit helm create web", "labkit helm install web ./web"]))]
    Helm {
        #[arg(trailing_var_arg = true, allow_hyphen_values = true, hide = true)]
        arguments: Vec<std::ffi::OsString>,
    },
    /// Run labkit's built-in etcdctl.
    ///
    /// It has the commands, flags and output of etcdctl 3.5, and names those that it does not support. It uses
    /// --endpoints or $ETCDCTL_ENDPOINTS, or else the running lab, or else 127.0.0.1:2379. Run `labkit etcdctl --help`
    /// to list its commands.
    #[command(after_help = examples(&["labkit etcdctl put color blue", "labkit etcdctl endpoint status -w table"]))]
    Etcdctl {
        #[arg(trailing_var_arg = true, allow_hyphen_values = true, hide = true)]
        arguments: Vec<std::ffi::OsString>,
    },
    /// Check or renew the control plane certificates.
    ///
    /// Runs `kubeadm certs` on the control plane nodes, in the same way as `labkit node`. Available in a lab that has
    /// control plane nodes, or with `labkit up --control-plane`.
    #[command(after_help = examples(&[
        "labkit certs check-expiration",
        "labkit certs renew",
        "labkit certs --node master2 renew apiserver",
    ]))]
    Certs(certs::CertsArguments),
    /// Stop the running lab.
    ///
    /// Stops the control plane and removes its files. Your work is saved. Run `labkit shell LAB` to resume it,
    /// and add --fresh to start over. On a real cluster, it deletes the objects that the lab has created, and names yours.
    #[command(after_help = examples(&["labkit stop", "labkit stop 2.4", "labkit stop --all"]))]
    Stop(stop::StopArguments),
    /// Print a script that completes labkit's commands in your shell.
    ///
    /// The script also completes the names of the labs in the current course. `labkit shell` loads it automatically.
    #[command(after_help = examples(&[
        "eval \"$(labkit completion bash)\"     # ~/.bashrc",
        "eval \"$(labkit completion zsh)\"      # ~/.zshrc",
        "labkit completion fish | source      # ~/.config/fish/config.fish",
    ]))]
    Completion(completion::CompletionArguments),
    /// Run a cluster without tasks in the foreground.
    ///
    /// Use this for your own experiments or for test suites that need an API server. Accepts a subset of the
    /// kube-apiserver flags. In another terminal, run `labkit shell up` to work with the cluster. Commands such as
    /// `labkit fault`, `labkit clock` and `labkit timeline` work as in a lab. Press Ctrl-C or run `labkit stop` to stop
    /// the cluster and remove its files.
    #[command(after_help = examples(&[
        "labkit up",
        "labkit up --nodes 3 --etcd 3",
        "labkit up --nodes 0 --secure-port 6443 --controllers \"*,-deployment-controller\"",
        "labkit up --authorization-mode Node,RBAC --token-auth-file tokens.csv",
        "labkit up --control-plane --network",
        "labkit up --config kubeadm.yaml",
    ]))]
    Up(up::UpArguments),
    /// Allow labkit to use a real cluster.
    ///
    /// With --cluster CONTEXT, the commands run, grade, lint and start use a cluster from your kubeconfig instead of the
    /// simulation. They write only to a cluster that you have claimed. The claim is stored in the cluster, in the namespace
    /// labkit-system. Grading runs students' code there, so claim only a cluster that you can throw away.
    #[command(after_help = examples(&["labkit claim kind-grader", "labkit claim kind-grader --release"]))]
    Claim(claim::ClaimArguments),
    /// Grade a submission in virtual time.
    ///
    /// By default, grades start/ (the state that students start from), so that you can see every check fail. In the
    /// simulation, the same lab, submission and seed always produce an identical report.
    #[command(after_help = examples(&[
        "labkit run kill-the-leader --solution",
        "labkit run kill-the-leader --submission ~/submissions/kill-the-leader",
        "labkit run kill-the-leader --submission ~/submissions/kill-the-leader --student kim",
        "labkit run kill-the-leader --seed 7 --report report.json",
        "labkit run keep-it-running --solution --cluster kind-grader",
    ]))]
    Run(run::RunArguments),
    /// Grade all submissions in a folder, in parallel.
    ///
    /// DIR must contain one folder per student, named after the student, with a submission.yaml, manifests, source files
    /// or a browser's export in it (or in a subfolder named after the lab, as created by `labkit submit`). The student's
    /// ID determines which variants are used, and --roster maps the names in a download to IDs. With --all, every lab of
    /// the course is graded into one gradebook. The grades do not depend on the number of jobs. Submissions are treated
    /// as data: each one is read and replayed in an unprivileged process with limited time and memory. A submission that
    /// exceeds its limits does not affect the others, and its report states which limit was exceeded. With --out, each
    /// report is written as soon as it is ready, so finished reports are kept if you press Ctrl-C or the disk fills up.
    /// Use --resume to grade the remaining submissions.
    ///
    /// Exit codes: 0 when every submission was graded, regardless of its score; 1 when some were not, because they
    /// exceeded their limits or grading was interrupted; 2 when the command or the lab is invalid; 3 when labkit itself
    /// failed on a submission.
    #[command(after_help = examples(&[
        "labkit grade kill-the-leader submissions/",
        "labkit grade kill-the-leader submissions/ --out grades/",
        "labkit grade kill-the-leader submissions/ --out grades/ --resume",
        "labkit grade --all downloads/ --roster roster.csv --policy grading.yaml --out grades/",
        "labkit grade kill-the-leader submissions/ --format csv > grades.csv",
        "labkit grade kill-the-leader submissions/ --on kubernetes --image registry.example/labkit --shards 8 > job.yaml",
        "labkit grade kill-the-leader submission/ --student kim --format gradescope > results.json",
    ]))]
    Grade(grade::GradeArguments),
    /// Validate and test labs.
    ///
    /// Validates every file, then grades the lab with several seeds: start/ must score below full marks, solution/ and
    /// right/ must get full marks, and those in wrong/ must lose points. Finally, the command lists mistakes in the
    /// solution that cost no points, other correct approaches that cost points, shortcuts that earn points, and checks
    /// that may test nothing.
    #[command(after_help = examples(&[
        "labkit lint",
        "labkit lint kill-the-leader",
        "labkit lint labs/my-lab --seeds 20",
    ]))]
    Lint(lint::LintArguments),
    /// Write a lab from your demonstration, or save your work in a running lab as its solution.
    ///
    /// After `labkit new lab NAME --demonstrate`, `--task` begins a task, and the command without it writes the lab.
    ///
    /// In any other lab, it writes solution/submission.yaml in the lab's folder, or another correct or a wrong solution.
    /// The values of variants are replaced by templates, and a wrong solution lists the checks that it fails.
    #[command(after_help = examples(&["labkit record --task 'Repair the shop'", "labkit record", "labkit record --wrong too-few"]))]
    Record(record::RecordArguments),
    /// Save a student's submission as a right or a wrong solution of a lab.
    #[command(after_help = examples(&["labkit keep ./volumes grades/ --student 1001 --wrong too-large"]))]
    Keep(grade::KeepArguments),
    /// Write a copy of the course for students, without solutions.
    ///
    /// The copy contains the specified labs (all labs by default) with their instructions, start/, and the files that
    /// they refer to. Students run `labkit shell LAB` in it.
    #[command(after_help = examples(&[
        "labkit pack --student --out handout/",
        "labkit pack midterm --exam --minutes 60",
    ]))]
    Pack(pack::PackArguments),
    /// Create a lab or a course.
    #[command(subcommand)]
    New(NewCommand),
    /// Generate JSON Schemas for lab files, for use in your editor.
    ///
    /// The schemas are written to the schemas/ folder, where files created by `labkit new lab` expect them: next to
    /// labs/, inside a course folder, or next to a standalone lab. With --check, only reports whether the schemas are
    /// up to date.
    #[command(after_help = examples(&["labkit schema", "labkit schema --check"]))]
    Schema(schema::SchemaArguments),
    /// Run a single etcd member in the foreground, using etcd's flags.
    ///
    /// To form a cluster, run three members in separate terminals or on separate machines. Give each member its own
    /// --name and URLs, and give all of them the same --initial-cluster. You can connect to the cluster with the
    /// standard etcdctl. A write is acknowledged once a majority of members have written it to disk, so you can kill a
    /// member at any time and start it again with the same command line. It then reads its log and its last snapshot
    /// from the data directory. The --initial-* flags apply only to the first start. Press Ctrl-C to stop the member.
    #[command(after_help = examples(&[
        "labkit etcd",
        "labkit etcd --name etcd1 --data-dir /tmp/etcd1 \\\n    \
         --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 \\\n    \
         --listen-peer-urls http://127.0.0.1:2380 --initial-advertise-peer-urls http://127.0.0.1:2380 \\\n    \
         --initial-cluster etcd1=http://127.0.0.1:2380,etcd2=http://127.0.0.1:2480,etcd3=http://127.0.0.1:2580",
        "ETCDCTL_API=3 etcdctl --endpoints 127.0.0.1:2379 endpoint status -w table",
    ]))]
    Etcd(etcd::EtcdArguments),
    /// Build or serve the course book.
    #[cfg(feature = "book")]
    #[command(subcommand)]
    Book(book::BookCommand),
    /// Serve a class: collect the students' work, see who is stuck, and hold exams.
    #[cfg(feature = "book")]
    #[command(subcommand)]
    Class(class::ClassCommand),
    /// Say that a task is finished. A lab's shell runs this command before each prompt.
    #[command(hide = true)]
    Announce(LabSelector),
    /// Run a lab's control plane. `labkit start` runs this command.
    #[command(hide = true)]
    Daemon(start::StartArguments),
    /// Grade the submissions that `labkit grade` sends to this process.
    #[command(hide = true)]
    GradeWorker(grade::WorkerArguments),
    /// Run a command in the grader's sandbox, and connect it to its cluster.
    #[command(hide = true)]
    Relay(relay::RelayArguments),
}

/// Builds the clap command with its help texts.
pub fn clap_command(screen: &Screen) -> clap::Command {
    let footer = text!(
        "Run `labkit` without a command to see the course and your next step, or `labkit help COMMAND` for details."
    );
    labkit_commands::help::command(screen, Arguments::command(), &footer)
}

/// Runs the command of the command line, or [`home`] if there is none.
pub fn run(screen: &Screen, arguments: Arguments) -> Outcome {
    let global = &arguments.global;
    let screen = &Screen { is_in_class: crate::course::is_in_class(global), ..screen.clone() };
    let Some(command) = arguments.command else { return home::run(screen, global, arguments.labs) };
    match command {
        Command::Tour(arguments) => tour::run(screen, global, &arguments),
        Command::Join(arguments) => join::run(screen, global, &arguments),
        Command::Shell(arguments) => shell::run(screen, global, &arguments),
        Command::Review(arguments) => review::run(screen, global, &arguments),
        Command::Drill(arguments) => drill::run(screen, global, &arguments),
        Command::Start(arguments) => start::run(screen, global, &arguments),
        Command::Watch(selector) => watch::run(screen, global, &selector),
        Command::Host(HostCommand::Timeline(arguments)) => timeline::run(screen, &arguments),
        Command::Host(HostCommand::Node(arguments)) => node::run(screen, arguments),
        Command::Kubectl { arguments } => kubectl::run(&arguments),
        Command::Helm { arguments } => helm::run(&arguments),
        Command::Etcdctl { arguments } => etcdctl::run(&arguments),
        Command::Certs(arguments) => certs::run(screen, &arguments),
        Command::Keep(arguments) => grade::keep(screen, global, &arguments),
        Command::Record(arguments) => record::run(screen, global, &arguments),
        Command::Stop(arguments) => stop::run(screen, arguments),
        Command::Completion(arguments) => completion::run(screen, global, arguments.shell),
        Command::Up(arguments) => up::run(screen, &arguments),
        Command::Claim(arguments) => claim::run(screen, &arguments),
        Command::Run(arguments) => run::run(screen, global, &arguments),
        Command::Grade(arguments) => grade::run(screen, global, &arguments),
        #[cfg(feature = "book")]
        Command::Lint(arguments) => lint::run(screen, global, &arguments, book::check),
        #[cfg(not(feature = "book"))]
        Command::Lint(arguments) => lint::run(screen, global, &arguments, |_, _| Ok(())),
        Command::Pack(arguments) => pack::run(screen, global, &arguments),
        Command::New(NewCommand::Lab(arguments)) if arguments.draft.demonstrate => {
            let stage = new::demonstration(screen, &arguments)?;
            let lab = Some(stage.lab_folder().display().to_string());
            shell::run(
                screen,
                global,
                &shell::ShellArguments { lab, fresh: stage.is_new, ..Default::default() },
            )
        }
        Command::New(NewCommand::Lab(arguments)) => new::lab(screen, global, &arguments),
        Command::New(NewCommand::Course(arguments)) => new::course(screen, &arguments),
        Command::New(NewCommand::Translation { new_language }) => {
            new::translation(screen, global, new_language)
        }
        Command::Schema(arguments) => schema::run(screen, global, &arguments),
        Command::Etcd(arguments) => etcd::run(screen, &arguments),
        #[cfg(feature = "book")]
        Command::Book(command) => book::run(screen, global, command),
        #[cfg(feature = "book")]
        Command::Class(command) => class::run(screen, global, command),
        Command::Daemon(arguments) => start::daemon(screen, global, &arguments),
        Command::GradeWorker(arguments) => grade::worker(screen, global, &arguments),
        Command::Lab(LabCommand::Next(arguments)) if drill::exam::is_current(&arguments.selector) => {
            drill::exam::next(screen, global)
        }
        Command::Lab(LabCommand::Next(arguments)) => next::run(screen, global, &arguments),
        Command::Lab(LabCommand::Trial(arguments)) if arguments.outside.is_given() => {
            trial::run(screen, global, &arguments)
        }
        Command::Relay(arguments) => relay::run(&arguments),
        Command::Announce(selector) => next::announce(screen, &selector),
        Command::Lab(LabCommand::Submit(arguments)) => submit::run(screen, global, &arguments),
        Command::Lab(LabCommand::Goto(arguments)) if drill::exam::is_current(&arguments.selector) => {
            drill::exam::goto(screen, global, &arguments.task)
        }
        Command::Lab(LabCommand::Resume(selector)) => resume::run(screen, global, &selector),
        Command::Lab(command) => {
            history::require_running(&command)?;
            block_on(labkit_commands::run(screen, command, &ThisComputer { screen, global }))
        }
    }
}
