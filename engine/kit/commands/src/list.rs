//! The list of the commands for a running lab. clap prints its doc comments as help.

use clap::Subcommand;
use labkit_screen::{Outcome, Screen};

use crate::arguments::LabSelector;
use crate::help::examples;
use crate::host::CommandHost;
use crate::restore::{self, RestoreArguments};
use crate::snapshot::{self, SnapshotArguments};
use crate::{
    announce, answer, check, clock, explain, fault, give_up, goto, hint, history, lesson, load, logs, next,
    node, quiz, raft, reset, skeleton, status, student, submit, task, timeline, trial, undo, why,
};

// The commands that are the same on every host. A doc comment would replace the help of `labkit`.
#[derive(Debug, Subcommand)]
pub enum LabCommand {
    /// Show the text of the current task.
    ///
    /// The first task is shown with the introduction of the lab. To read another task, give its number or ID.
    #[command(after_help = examples(&["labkit task", "labkit task 1", "labkit task --commands"]))]
    Task(task::TaskArguments),
    /// Check the running lab and explain any checks that fail.
    ///
    /// Run it as often as you like. For a check that fails, it prints what was expected, what was found, and where to
    /// look. It also lists the questions that are still open.
    #[command(after_help = examples(&["labkit check"]))]
    Check(LabSelector),
    /// Open the next task, or the next lab.
    ///
    /// If the current task is unfinished, its score becomes final, so labkit asks first. In a script, it does not ask,
    /// and does not go on to the next lab.
    #[command(after_help = examples(&["labkit next", "labkit next --skip"]))]
    Next(next::NextArguments),
    /// Open another task of an exam.
    ///
    /// Works in an exam whose tasks can be done in any order. Each task continues as you have left it, and your work in
    /// all tasks counts. Going back restarts the cluster, which takes a few seconds. In a practice exam, it opens
    /// another question.
    #[command(after_help = examples(&["labkit goto 4"]))]
    Goto(goto::GotoArguments),
    /// Get the next hint for the checks that still fail.
    ///
    /// Each run reveals one more hint. The first hints are general, and later ones are more specific.
    #[command(after_help = examples(&["labkit hint"]))]
    Hint(LabSelector),
    /// Give up a drill and read its explanation.
    ///
    /// The drill counts as failed in your history, even if you repair it afterwards. It keeps running.
    #[command(after_help = examples(&["labkit give-up"]))]
    GiveUp(LabSelector),
    /// Answer one of the lab's questions.
    ///
    /// Some tasks ask about your observations. If no ID is given, the questions are listed.
    #[command(after_help = examples(&["labkit answer", "labkit answer leader etcd2", "labkit answer etcd2"]))]
    Answer(answer::AnswerArguments),
    /// Answer a quiz and see the outcome.
    ///
    /// A quiz asks you to predict what will happen. It earns no points. Whether you chose the right option is
    /// recorded for `labkit review`. If no prediction is given, the quiz is shown.
    #[command(after_help = examples(&["labkit quiz", "labkit quiz b", "labkit quiz 2 a"]))]
    Quiz(quiz::QuizArguments),
    /// Read the lab's closing section, which explains what happened.
    ///
    /// `labkit check` shows it once, when you have solved the last task.
    #[command(after_help = examples(&["labkit lesson", "labkit lesson --now"]))]
    Lesson(lesson::LessonArguments),
    /// Write the file that your program starts from.
    ///
    /// Writes PROGRAM.js to the current folder, and labkit.d.ts, from which editors complete the API. A PROGRAM.js that
    /// you have changed is never overwritten. In a cluster without tasks, the skeleton is a small working controller.
    #[command(after_help = examples(&["labkit skeleton", "labkit skeleton websites --print"]))]
    Skeleton(skeleton::SkeletonArguments),
    /// Start or replace your program in the cluster.
    ///
    /// A program is a controller, a scheduler, a scheduler plugin or an admission webhook in JavaScript. If the file has
    /// an error, the previous version keeps running. In a lab's page, saving PROGRAM.js in the list of files also loads it.
    #[command(after_help = examples(&["labkit load", "labkit load websites.js", "labkit load second-try.js --name websites"]))]
    Load(load::LoadArguments),
    /// Show the log of your program.
    ///
    /// Shows the program's errors and the output of console.log, with the lab's time. The lab keeps the last 1,000
    /// entries. For the log of a pod, use `kubectl logs`.
    #[command(after_help = examples(&["labkit logs", "labkit logs websites --tail 20", "labkit logs -f"]))]
    Logs(logs::LogsArguments),
    /// Inject or heal a fault.
    ///
    /// If no verb is given, lists the faults and the available targets. TARGET is a name such as etcd/etcd1, scheduler,
    /// kubelet/worker2 or node/worker2 (the whole machine), or a role such as etcd/leader, scheduler/leader or
    /// controllerManager/leader. The name of a program or a static pod also works, such as kube-apiserver or
    /// etcd-master. LINK specifies the two sides of a connection, separated by `|`, for example "etcd1 |
    /// etcd2, etcd3".
    #[command(after_help = examples(&[
        "labkit fault",
        "labkit fault kill etcd/leader",
        "labkit fault partition \"etcd1 | etcd2, etcd3\"",
        "labkit fault delay \"etcd1 | etcd2\" 200ms",
        "labkit fault api lost-reply program/websites --write 2",
        "labkit fault stale-cache controllerManager 5s --resource pods",
        "labkit fault stop scheduler",
        "labkit fault heal",
    ]))]
    Fault(fault::FaultArguments),
    /// Fast-forward the lab's clock.
    ///
    /// Timers that expire along the way fire in order, so you do not have to wait 40 seconds for a node to become
    /// NotReady. If no duration is given, prints the current lab time.
    #[command(after_help = examples(&["labkit clock +40s", "labkit clock +5m"]))]
    Clock(clock::ClockArguments),
    /// Pause the lab's clock.
    ///
    /// Requests are still served, but timers do not fire, so there are no heartbeats, lease expirations or retries.
    /// Continue with `labkit step` or `labkit resume`.
    #[command(after_help = examples(&["labkit pause"]))]
    Pause(LabSelector),
    /// Advance the paused clock by one step.
    ///
    /// A step is one second unless you specify a duration. Timers that expire during the step fire in order, and then
    /// the clock is paused again.
    #[command(after_help = examples(&[
        "labkit pause",
        "kubectl create deployment web --image=nginx",
        "labkit step",
        "labkit step 200ms",
    ]))]
    Step(clock::StepArguments),
    /// Resume the lab's clock.
    ///
    /// In a terminal, this command also continues a lab that was stopped, as `labkit shell LAB` does.
    #[command(after_help = examples(&["labkit resume", "labkit resume 2.4"]))]
    Resume(LabSelector),
    /// Step through Raft, one message at a time.
    ///
    /// If no verb is given, shows each member's role, term, last index, committed index and applied index. While
    /// messages are held, the lab's clock is paused: no election starts unless you advance time with `labkit step`, and
    /// a write waits until you have delivered the messages that commit it.
    #[command(after_help = examples(&[
        "labkit raft hold",
        "etcdctl --command-timeout=10m put a 1     (in another terminal)",
        "labkit raft deliver",
        "labkit raft deliver 3",
        "labkit raft release",
    ]))]
    Raft(raft::RaftArguments),
    /// Show what happened in a trial.
    ///
    /// A trial is a check that tries something in a second cluster, such as deleting a pod. This command shows its
    /// steps, its results and its timeline. If no name is given and no trial of the current task has failed, it lists
    /// the trials.
    ///
    /// With `-- COMMAND`, it tests an operator in any language. It starts the command with a kubeconfig of its own, disturbs
    /// each of its writes, and runs the checks of a lab. With --samples, it needs no lab, and compares each run with an
    /// undisturbed one.
    #[command(after_help = examples(&[
        "labkit trial",
        "labkit trial --list",
        "labkit trial drain --component worker1",
        "labkit trial crashes --seed 7",
        "labkit trial --lab 8.1 -- kopf run -A websites.py",
        "labkit trial --definitions config/crd --samples config/samples -- ./bin/manager",
    ]))]
    Trial(trial::TrialArguments),
    /// Tell why an object is stuck, or why it was created, changed, restarted or deleted.
    ///
    /// Follows the causes back to a command, a fault or a timer, and names the command that shows the same on a real
    /// cluster. It also works for a deleted object, and while the API server is down. In a drill and in a lab's last
    /// task, Your turn, each run adds one step and counts as a hint.
    #[command(after_help = examples(&[
        "labkit why",
        "labkit why pod/web",
        "labkit why service/frontend -n shop",
        "labkit why deployment/web --history",
    ]))]
    Why(why::WhyArguments),
    /// Explain a decision made in the running lab.
    ///
    /// `labkit explain schedule POD` shows how the scheduler chose a node. `labkit explain packet FROM TO:PORT` follows
    /// the next packet from a pod through the rules of kube-proxy and the network policies, without sending it. `labkit
    /// explain request` shows what the API server decided about a request.
    #[command(after_help = examples(&[
        "labkit explain schedule web",
        "labkit explain packet client web:80",
        "labkit explain request",
    ]))]
    Explain(explain::ExplainArguments),
    /// Show the components, their addresses and your points.
    #[command(after_help = examples(&["labkit status", "labkit status --json"]))]
    Status(LabSelector),
    /// Take back the last command that changed something.
    ///
    /// The cluster, your answers and the current task return to the moment before that command. Run it again to go
    /// further back. Your files and your best work are kept, and tries and hints stay used. An exam has no undo unless
    /// it says so.
    #[command(after_help = examples(&["labkit undo", "labkit undo 3"]))]
    Undo(undo::UndoArguments),
    /// Take back the last undo.
    #[command(after_help = examples(&["labkit redo"]))]
    Redo(LabSelector),
    /// List your attempts and commands with their points, or return to one.
    ///
    /// Marks where you are, and the work that counts. Commands that change nothing are not listed.
    #[command(after_help = examples(&["labkit history", "labkit history --all", "labkit history 3f9a1c"]))]
    History(history::HistoryArguments),
    /// Restart the running lab from the beginning, or restart one task.
    ///
    /// Ports and files stay the same, so your terminals keep working. Your best work still counts, and `labkit undo`
    /// takes the reset back. In an exam, only your last work is graded, so labkit asks first.
    #[command(after_help = examples(&["labkit reset", "labkit reset --task", "labkit reset --task 2"]))]
    Reset(reset::ResetArguments),
    /// Save the running lab's state so that you can return to it later.
    ///
    /// Saves everything that you have done so far. `labkit restore` brings the lab back to this moment as often as you
    /// like, even after `labkit stop`, so you can experiment and then undo your changes.
    #[command(after_help = examples(&["labkit snapshot", "labkit snapshot before-the-crash"]))]
    Snapshot(SnapshotArguments),
    /// Return the running lab to a snapshot or to an entry of its history.
    ///
    /// Restarts the lab and replays the steps of the snapshot at their original times, as fast as possible. Ports,
    /// files and generated names stay the same, so your terminals keep working.
    #[command(after_help = examples(&["labkit restore", "labkit restore before-the-crash", "labkit restore --list"]))]
    Restore(RestoreArguments),
    /// Show, enter or correct your student ID.
    ///
    /// Your work in the running lab is kept. labkit remembers the ID for the other labs of the course.
    #[command(after_help = examples(&["labkit student", "labkit student 20260001"]))]
    Student(student::StudentArguments),
    /// Save your best work as a submission.
    ///
    /// Your writes, faults and answers are saved to DIR/submission.yaml with their timestamps. `labkit run LAB
    /// --submission DIR` grades it the same way your instructor will.
    #[command(after_help = examples(&["labkit submit --out ~/submissions/kill-the-leader", "labkit submit --all"]))]
    Submit(submit::SubmitArguments),
}

// The commands that each host runs in its own way: only the student's computer has a last run, and the streams differ.
#[derive(Debug, Subcommand)]
pub enum HostCommand {
    /// Show what happened, message by message.
    ///
    /// Shows the messages and faults of the running lab, or of the last run if no lab is running. Heartbeats are
    /// omitted. With --at, shows the store or an object as it was at the given revision; etcd keeps every revision
    /// until it is compacted.
    #[command(after_help = examples(&[
        "labkit timeline",
        "labkit timeline deploy/web",
        "labkit timeline --component scheduler --limit 20",
        "labkit timeline --object pod/web --at 42",
        "labkit timeline --format html > timeline.html",
    ]))]
    Timeline(timeline::TimelineArguments),
    /// Run a command on a node of the cluster, or open a shell there.
    ///
    /// Works like SSH: you can run `ps`, `systemctl status kubelet`, `journalctl -u kubelet`, `crictl ps`, and the
    /// usual file utilities. Exits with the exit code of the command.
    #[command(after_help = examples(&[
        "labkit node master",
        "labkit node workstation",
        "labkit node master -- vi /etc/kubernetes/manifests/kube-scheduler.yaml",
        "labkit node master -- cat /etc/kubernetes/manifests/kube-apiserver.yaml",
        "labkit node worker1 -- journalctl -u kubelet -f",
        "labkit node worker1 -- 'ps aux | grep kubelet'",
    ]))]
    Node(node::NodeArguments),
}

pub async fn run(screen: &Screen, command: LabCommand, host: &dyn CommandHost) -> Outcome {
    let may_end_task = match &command {
        LabCommand::Clock(arguments) => Some(arguments.selector.clone()),
        LabCommand::Fault(arguments) => Some(arguments.selector.clone()),
        LabCommand::Answer(arguments) if !arguments.complete => Some(arguments.selector.clone()),
        _ => None,
    };
    let exit = dispatch(screen, command, host).await?;
    if let Some(selector) = may_end_task {
        announce::run(screen, &*host.cluster(&selector)).await;
    }
    Ok(exit)
}

async fn dispatch(screen: &Screen, command: LabCommand, host: &dyn CommandHost) -> Outcome {
    match command {
        LabCommand::Task(arguments) => task::run(screen, &*host.lab(&arguments.selector), arguments).await,
        LabCommand::Check(selector) => check::run(screen, &*host.lab(&selector)).await,
        LabCommand::Next(arguments) => next::run(screen, host, &arguments).await,
        LabCommand::Goto(arguments) => {
            goto::run(screen, &*host.lab(&arguments.selector), arguments.task).await
        }
        LabCommand::Hint(selector) => hint::run(screen, &*host.lab(&selector)).await,
        LabCommand::GiveUp(selector) => give_up::run(screen, &*host.lab(&selector)).await,
        LabCommand::Answer(arguments) => {
            answer::run(screen, &*host.lab(&arguments.selector), &arguments).await
        }
        LabCommand::Quiz(arguments) => {
            let words: Vec<String> = arguments.number.into_iter().chain(arguments.prediction).collect();
            quiz::run(screen, &*host.lab(&arguments.selector), &words).await
        }
        LabCommand::Lesson(arguments) => {
            lesson::run(screen, &*host.lab(&arguments.selector), arguments.now).await
        }
        LabCommand::Skeleton(arguments) => skeleton::run(screen, host, &arguments).await,
        LabCommand::Load(arguments) => load::run(screen, host, &arguments).await,
        LabCommand::Logs(arguments) => {
            logs::run(screen, &*host.cluster(&arguments.selector), &arguments).await
        }
        LabCommand::Fault(arguments) => {
            fault::run(screen, &*host.cluster(&arguments.selector), arguments.verb).await
        }
        LabCommand::Clock(arguments) => {
            let by = arguments.by.map(|by| by + &arguments.unit.unwrap_or_default());
            clock::run(screen, &*host.cluster(&arguments.selector), by.as_deref()).await
        }
        LabCommand::Pause(selector) => clock::pause(screen, &*host.cluster(&selector)).await,
        LabCommand::Step(arguments) => {
            clock::step(screen, &*host.cluster(&arguments.selector), arguments.by.as_deref()).await
        }
        LabCommand::Resume(selector) => clock::resume(screen, &*host.cluster(&selector)).await,
        LabCommand::Raft(arguments) => {
            raft::run(screen, &*host.cluster(&arguments.selector), arguments.verb).await
        }
        LabCommand::Trial(arguments) => {
            arguments.outside.refuse()?;
            trial::run(screen, &*host.lab(&arguments.selector), &arguments).await
        }
        LabCommand::Why(arguments) => why::run(screen, &*host.cluster(&arguments.selector), &arguments).await,
        LabCommand::Explain(arguments) => {
            explain::run(screen, &*host.cluster(&arguments.selector), arguments.verb).await
        }
        LabCommand::Status(selector) => {
            status::run(screen, &*host.cluster(&selector), |status| host.best_scores(status)).await
        }
        LabCommand::Reset(arguments) => reset::run(screen, host, arguments).await,
        LabCommand::Undo(arguments) => {
            undo::undo(screen, &*host.lab(&arguments.selector), arguments.count).await
        }
        LabCommand::Redo(selector) => undo::redo(screen, &*host.lab(&selector)).await,
        LabCommand::History(arguments) => history::run(screen, host, arguments).await,
        LabCommand::Snapshot(SnapshotArguments { snapshot, selector }) => {
            snapshot::run(screen, &*host.lab(&selector), &*host.store(&selector)?, &snapshot).await
        }
        LabCommand::Restore(RestoreArguments { list: true, selector, .. }) => {
            restore::list(screen, &*host.lab(&selector), &*host.store(&selector)?).await
        }
        LabCommand::Restore(arguments) => restore::run(screen, host, &arguments).await,
        LabCommand::Student(arguments) => {
            student::run(screen, &*host.lab(&arguments.selector), arguments.id).await
        }
        LabCommand::Submit(arguments) => {
            let selector = &arguments.selector;
            submit::run(screen, &*host.lab(selector), &*host.store(selector)?, &arguments).await
        }
    }
}
