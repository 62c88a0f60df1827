//! The commands of the shell, and [`COMMANDS`], their list. Most are tools, which implement [`Program`]. The others use
//! the state of a shell or start processes.
//!
//! - `lookup`: finds a command by its name.
//! - `usage`: the arguments that a command accepts.

mod archive;
mod awk;
mod bash;
mod builtins;
mod checksum;
mod date;
mod dd;
mod diff;
mod disk_usage;
mod expr;
mod file_system;
mod find;
mod grep;
mod gzip;
mod hexdump;
mod jobs;
mod jq;
mod lines;
mod listing;
mod lookup;
mod network;
mod ownership;
mod pager;
mod printf;
mod process;
mod regular_expression;
mod reorder;
mod screen;
mod sed;
mod sort;
mod strings;
mod sysctl;
mod system;
mod table;
mod test;
mod text;
mod translate;
mod usage;
mod variables;
mod xargs;
mod yq;

use std::ops::Deref;

use futures::future::BoxFuture;
use futures::{FutureExt, TryFutureExt};
use labkit_gaps::Gap;

pub use self::date::parse_time;
pub use self::diff::{ChangedLines, changed_lines, lines_of};
pub use self::jq::jq;
pub(crate) use self::lookup::{
    Code, ExecError, Executable, Lookup, find_builtin, is_shell, load, look_up, names, shell_command,
};
pub use self::lookup::{is_command, report_missing_program, tool_names};
pub use self::system::KERNEL_RELEASE;
use self::usage::Usage;
pub use self::yq::yq;
use crate::call::{Call, CommandLine};
use crate::program::{Function, Program};
use crate::shell::{Flow, Shell};
use crate::signals::Signal;
use crate::streams::{Io, StreamError};

/// Makes a [`Program`] of an `async fn(&Call) -> CommandResult`.
macro_rules! tool {
    ($run:path) => {{
        const TOOL: Function<()> = Function((), |_, call| Box::pin($run(call)));
        Run::Program(&TOOL)
    }};
}

/// All commands, sorted by name. A command without `usage` parses its arguments itself.
pub(crate) static COMMANDS: &[Command] = &[
    builtin(".", CONTROL),
    builtin(":", CONTROL),
    both("[", tool!(test::run)),
    both("[[", CONDITION),
    builtin("alias", CONTROL),
    in_bin("ash", SHELL),
    in_bin("awk", tool!(awk::run))
        .usage("+ -F|--field-separator= -f|--file= -v|--assign= [PROGRAM] [FILE]..."),
    in_bin("base64", tool!(text::encode)).usage("-d|--decode -i|--ignore-garbage -w|--wrap= [FILE]"),
    in_bin("basename", tool!(text::basename)).usage("FILE [SUFFIX]"),
    builtin("bg", BASH),
    builtin("bind", BASH),
    builtin("break", CONTROL),
    in_bin("cat", tool!(text::cat))
        .usage("-A|--show-all -E|--show-ends -T|--show-tabs -n|--number -v|--show-nonprinting [FILE]..."),
    builtin("cd", CONTROL).usage("[DIRECTORY]"),
    in_bin("chgrp", tool!(ownership::change_owner)).usage("-R|--recursive -f -h GROUP FILE..."),
    in_bin("chmod", tool!(ownership::change_mode)).usage("-R|--recursive -f MODE[,MODE]... FILE..."),
    in_bin("chown", tool!(ownership::change_owner)).usage("-R|--recursive -f -h USER[:[GRP]] FILE..."),
    in_bin("clear", tool!(screen::clear)).usage(""),
    in_bin("column", tool!(table::column))
        .usage("-o|--output-separator= -s|--separator= -t|--table [FILE]..."),
    builtin("command", CONTROL),
    builtin("compgen", BASH),
    builtin("complete", BASH),
    builtin("continue", CONTROL),
    in_bin("cp", tool!(file_system::copy)).usage(
        "-a|--archive -f|--force -i|--interactive -n|--no-clobber -p -r|--recursive -R -v|--verbose \
         SOURCE... DEST",
    ),
    in_bin("curl", tool!(network::curl::run)),
    in_bin("cut", tool!(lines::cut)).usage(
        "-b|--bytes= -c|--characters= -d|--delimiter= -f|--fields= -s|--only-delimited --complement \
         --output-delimiter= [FILE]...",
    ),
    in_bin("date", tool!(date::run))
        .usage("-I|--iso-8601[=] -R|--rfc-email -d|--date= -s= -u|--universal|--utc --rfc-3339= [+FMT]"),
    in_bin("dd", tool!(dd::run)),
    builtin("declare", BASH),
    in_bin("df", tool!(disk_usage::df)).usage("-T|--print-type -h|--human-readable -k -m [FILESYSTEM]..."),
    in_bin("diff", tool!(diff::run))
        .usage("-U= -q|--brief -s|--report-identical-files -u --unified[=] FILE1 FILE2"),
    in_bin("dig", tool!(network::dig::run)),
    in_bin("dirname", tool!(text::dirname)).usage("FILENAME"),
    builtin("dirs", BASH),
    builtin("disown", JOBS).usage("-a [JOB]..."),
    in_bin("du", tool!(disk_usage::du))
        .usage("-a|--all -c|--total -d|--max-depth= -h|--human-readable -k -m -s|--summarize [FILE]..."),
    both("echo", tool!(text::echo)),
    grep("egrep"),
    in_bin("env", SYSTEM).usage("+ -i|--ignore-environment -u|--unset= [NAME=VALUE]... [PROG ARGS]"),
    builtin("eval", CONTROL),
    builtin("exec", CONTROL),
    builtin("exit", CONTROL),
    builtin("export", VARIABLES).usage("-n -p [NAME[=VALUE]]..."),
    in_bin("expr", tool!(expr::run)),
    both("false", tool!(text::fail)),
    builtin("fg", JOBS).usage("[JOB]"),
    grep("fgrep"),
    in_bin("find", FIND),
    in_bin("getent", tool!(network::getent::run)).usage("hosts NAME..."),
    builtin("getopts", BASH),
    grep("grep"),
    in_bin("gunzip", tool!(gzip::run)).usage("-c|--stdout -f|--force -k|--keep [FILE]..."),
    in_bin("gzip", tool!(gzip::run))
        .usage("-1|--fast -9|--best -c|--stdout -d|--decompress -f|--force -k|--keep -n|--no-name [FILE]..."),
    builtin("hash", CONTROL).usage("-r"),
    in_bin("head", tool!(lines::head)).usage("-c|--bytes= -n|--lines= -q|--quiet [FILE]..."),
    in_bin("hexdump", tool!(hexdump::run)).usage("-C [FILE]..."),
    builtin("history", tool!(screen::history)).usage("-c [COUNT]"),
    in_bin("hostname", SYSTEM).usage("-I|--all-ip-addresses -f|--fqdn -i|--ip-address -s|--short"),
    in_bin("id", SYSTEM).usage("-G|--groups -g|--group -n|--name -u|--user"),
    in_bin("ip", tool!(network::ip::run)),
    builtin("jobs", JOBS).usage("-l -p -r [JOB]..."),
    both("kill", PROCESS),
    in_bin("less", PAGER).usage("-F -I -N -R -S -i [FILE]..."),
    builtin("let", BASH),
    in_bin("ln", tool!(file_system::link))
        .usage("-f|--force -n|--no-dereference -s|--symbolic TARGET... LINK|DIR"),
    builtin("local", VARIABLES),
    in_bin("ls", tool!(listing::list)).usage(
        "-1 -A|--almost-all -F -L -R|--recursive -S -a|--all -d|--directory -h|--human-readable -l -n \
         -r|--reverse -t [FILE]...",
    ),
    builtin("mapfile", BASH).usage("-t [ARRAY]"),
    in_bin("mkdir", tool!(file_system::make_directories)).usage("-m|--mode= -p|--parents DIRECTORY..."),
    in_bin("mktemp", tool!(file_system::make_temporary)).usage("-d -p= -t [TEMPLATE]"),
    in_bin("more", PAGER).usage("[FILE]..."),
    in_bin("mount", SYSTEM).usage("-t="),
    in_bin("mv", tool!(file_system::rename))
        .usage("-f|--force -i|--interactive -n|--no-clobber -v|--verbose SOURCE... DEST"),
    in_bin("nc", tool!(network::nc::run)),
    in_bin("nproc", SYSTEM).usage(""),
    in_bin("nslookup", tool!(network::nslookup::run)),
    in_bin("paste", tool!(table::paste)).usage("-d|--delimiters= -s|--serial [FILE]..."),
    in_bin("ping", tool!(network::ping::run)),
    builtin("popd", BASH),
    in_bin("printenv", SYSTEM).usage("[VARIABLE]..."),
    both("printf", tool!(printf::printf)),
    // busybox also accepts these options and ignores them.
    in_bin("ps", PROCESS).usage("-A -a -d -e -f -l -u -w -x"),
    builtin("pushd", BASH),
    both("pwd", SYSTEM).usage("-L -P"),
    builtin("read", VARIABLES).usage("-a= -p= -r -s -t= [NAME]..."),
    builtin("readarray", BASH).usage("-t [ARRAY]"),
    in_bin("readlink", tool!(file_system::read_link)).usage("-f|--canonicalize FILE"),
    builtin("readonly", BASH),
    builtin("return", CONTROL),
    in_bin("rev", tool!(reorder::reverse)).usage("[FILE]..."),
    in_bin("rm", tool!(file_system::remove_files)).usage("-R -f|--force -r|--recursive FILE..."),
    in_bin("rmdir", tool!(file_system::remove_directories)).usage("DIRECTORY..."),
    in_bin("sed", tool!(sed::run)).usage(
        "-E|--regexp-extended -e|--expression= -f|--file= -i|--in-place[=] -n|--quiet|--silent -r SCRIPT/-e \
         SCRIPT... [FILE]...",
    ),
    in_bin("seq", tool!(text::seq)).usage("-s|--separator= -w|--equal-width [FIRST [INC]] LAST"),
    builtin("set", VARIABLES),
    in_bin("sh", SHELL),
    in_bin("sha1sum", tool!(checksum::run)).usage("-c|--check --quiet --status [FILE]..."),
    in_bin("sha256sum", tool!(checksum::run)).usage("-c|--check --quiet --status [FILE]..."),
    in_bin("sha512sum", tool!(checksum::run)).usage("-c|--check --quiet --status [FILE]..."),
    in_bin("shasum", tool!(checksum::run)).usage("-a|--algorithm= -c|--check --quiet --status [FILE]..."),
    builtin("shift", VARIABLES),
    builtin("shopt", BASH),
    in_bin("shuf", tool!(reorder::shuffle))
        .usage("-e|--echo -i|--input-range= -n|--head-count= [FILE | -e ARG...]"),
    in_bin("sleep", PROCESS).usage("[N]..."),
    in_bin("sort", tool!(sort::run)).usage(
        "-V|--version-sort -b|--ignore-leading-blanks -f|--ignore-case -h|--human-numeric-sort -k|--key= \
         -n|--numeric-sort -o|--output= -r|--reverse -s|--stable -t|--field-separator= -u|--unique \
         [FILE]...",
    ),
    builtin("source", CONTROL),
    in_bin("stat", tool!(listing::print_status)).usage("-L|--dereference -c|--format= -f FILE..."),
    in_bin("strings", tool!(strings::run)).usage("-a [FILE]..."),
    in_bin("sysctl", tool!(sysctl::run)).usage("-a|--all -e -n|--values -q -w|--write [KEY[=VALUE]]..."),
    in_bin("tac", tool!(reorder::reverse_lines)).usage("[FILE]..."),
    in_bin("tail", tool!(lines::tail)).usage("-F -c|--bytes= -f|--follow -n|--lines= -q|--quiet [FILE]..."),
    in_bin("tar", tool!(archive::run)),
    in_bin("tee", tool!(text::tee)).usage("-a|--append -i [FILE]..."),
    both("test", tool!(test::run)),
    in_bin("timeout", PROCESS).usage("+ -s|--signal= SECS PROG ARGS"),
    in_bin("touch", tool!(file_system::touch)).usage("-c FILE..."),
    in_bin("tr", tool!(translate::translate))
        .usage("-c|--complement -d|--delete -s|--squeeze-repeats STRING1 [STRING2]"),
    builtin("trap", PROCESS),
    both("true", tool!(text::succeed)),
    in_bin("tty", SYSTEM).usage("-s"),
    builtin("type", CONTROL),
    builtin("typeset", BASH),
    builtin("ulimit", CONTROL),
    builtin("umask", UMASK).usage("-S [MODE]"),
    builtin("unalias", CONTROL),
    in_bin("uname", SYSTEM).usage(
        "-a|--all -m|--machine -n|--nodename -o|--operating-system -r|--kernel-release -s|--kernel-name \
         -v|--kernel-version",
    ),
    in_bin("uniq", tool!(lines::unique))
        .usage("-c|--count -d|--repeated -i|--ignore-case -u|--unique [FILE]"),
    builtin("unset", VARIABLES).usage("-f -v [NAME]..."),
    builtin("wait", PROCESS),
    in_bin("watch", tool!(screen::watch)).usage("+ -d|--differences -n|--interval= -t|--no-title PROG ARGS"),
    in_bin("wc", tool!(lines::count)).usage("-c|--bytes -l|--lines -m|--chars -w|--words [FILE]..."),
    in_bin("wget", tool!(network::wget::run)),
    in_bin("whereis", SYSTEM).usage("-b COMMAND..."),
    in_bin("which", SYSTEM).usage("-a COMMAND..."),
    in_bin("whoami", SYSTEM).usage(""),
    in_bin("xargs", XARGS).usage(
        "+ -0|--null -I= -L= -P|--max-procs= -d|--delimiter= -n|--max-args= -r|--no-run-if-empty \
         -t|--verbose [PROG ARGS]",
    ),
    in_bin("yes", tool!(text::yes)),
    in_bin("zcat", tool!(gzip::run)).usage("[FILE]..."),
];

const BASH: Run = Run::InShell(|name, call| bash::run(name, call).map_ok(Flow::Next).boxed());
const CONDITION: Run = Run::InShell(|_, call| test::run_extended(call).map_ok(Flow::Next).boxed());
const CONTROL: Run = Run::InShell(|name, call| builtins::run(name, call).map(Ok).boxed());
const FIND: Run = Run::InShell(|_, call| find::run(call).map_ok(Flow::Next).boxed());
const JOBS: Run = Run::InShell(|name, call| jobs::run(name, call).map_ok(Flow::Next).boxed());
const PAGER: Run = Run::InShell(|_, call| pager::run(call).map_ok(Flow::Next).boxed());
const PROCESS: Run = Run::InShell(|name, call| process::run(name, call).map_ok(Flow::Next).boxed());
const SHELL: Run = Run::InShell(|_, call| builtins::shell(call).map(|code| Ok(Flow::Next(code))).boxed());
const SYSTEM: Run = Run::InShell(|name, call| system::run(name, call).map_ok(Flow::Next).boxed());
const UMASK: Run = Run::InShell(|_, call| ownership::umask(call).map_ok(Flow::Next).boxed());
const VARIABLES: Run = Run::InShell(|name, call| variables::run(name, call).map(Ok).boxed());
const XARGS: Run = Run::InShell(|_, call| xargs::run(call).map_ok(Flow::Next).boxed());

pub(crate) struct Command {
    pub name: &'static str,
    /// Whether the shell runs it without a new process.
    is_builtin: bool,
    pub is_in_bin: bool,
    pub usage: Option<Usage>,
    run: Run,
}

/// Futures are on the heap, so that commands that run others need little stack.
#[derive(Clone, Copy)]
enum Run {
    Program(&'static dyn Program),
    InShell(for<'a> fn(&'static str, &'a mut Invocation<'_>) -> BoxFuture<'a, Result<Flow, StreamError>>),
}

const fn both(name: &'static str, run: Run) -> Command {
    Command { name, is_builtin: true, is_in_bin: true, usage: None, run }
}

const fn builtin(name: &'static str, run: Run) -> Command {
    Command { is_in_bin: false, ..both(name, run) }
}

const fn in_bin(name: &'static str, run: Run) -> Command {
    Command { is_builtin: false, ..both(name, run) }
}

const fn grep(name: &'static str) -> Command {
    in_bin(name, tool!(grep::run)).usage(
        "-A|--after-context= -B|--before-context= -C|--context= -E|--extended-regexp -F|--fixed-strings \
         -H|--with-filename -I -L|--files-without-match -R -a|--text -c|--count -e|--regexp= -f|--file= \
         -h|--no-filename -i|--ignore-case -l|--files-with-matches -m|--max-count= -n|--line-number \
         -o|--only-matching -q|--quiet|--silent -r|--recursive -s|--no-messages -v|--invert-match \
         -w|--word-regexp -x|--line-regexp --color[=] --colour[=] --exclude= --exclude-dir= --include= \
         --line-buffered PATTERN/-e PATTERN... [FILE]...",
    )
}

impl Command {
    const fn usage(self, synopsis: &'static str) -> Command {
        Command { usage: Some(Usage { name: self.name, synopsis }), ..self }
    }

    /// Runs the command. A program has a shell of its own.
    pub async fn run(&self, words: &[String], shell: &mut Shell, io: Io) -> Flow {
        let mut line = CommandLine::new(words, io.clone());
        if let Some(usage) = self.usage {
            if matches!(line.arguments(), [only] if only == "--help") {
                let _ = io.stderr.write(usage.help()).await;
                return Flow::Next(0);
            }
            match usage.parse(line.arguments()) {
                Ok(options) => line.options = options,
                Err(message) => {
                    let _ = line.print_error(format!("{message}\n\n{}", usage.text())).await;
                    return Flow::Next(usage.failure_code());
                }
            }
        }
        let start = shell.context.files.mark();
        let result = match self.run {
            Run::Program(program) => {
                program.run(&Call { line, context: &shell.context, process: None }).await.map(Flow::Next)
            }
            Run::InShell(run) => run(self.name, &mut Invocation { shell, line }).await,
        };
        shell.context.files.report_gaps(start, &shell.context.working_directory, &words[1..]);
        let flow = match result {
            Ok(flow) => flow,
            Err(error) => Flow::Next(stream_failed(self.name, error, &io).await),
        };
        if matches!(flow, Flow::Next(1..)) && shell.context.files.take_reached_limit() {
            let gap =
                Gap::Difference(labkit_text::text!("a simulated file system or volume holds at most 64 MiB"));
            let _ = io.stderr.write(gap.message() + "\n").await;
        }
        flow
    }
}

/// Reports the error of a command's stream. Returns the exit code.
pub(crate) async fn stream_failed(name: &str, error: StreamError, io: &Io) -> i32 {
    if error == StreamError::Pipe {
        return Signal::PIPE.exit_code();
    }
    let _ = io.stderr.write(format!("{name}: write error: No space left on device\n")).await;
    1
}

/// The call of a command that uses its shell.
struct Invocation<'a> {
    shell: &'a mut Shell,
    line: CommandLine<'a>,
}

impl<'a> Deref for Invocation<'a> {
    type Target = CommandLine<'a>;

    fn deref(&self) -> &CommandLine<'a> {
        &self.line
    }
}
