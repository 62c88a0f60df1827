//! `sysctl` of a machine, which also reads files. Counterpart: procps.

use labkit_gaps::Gap;
use labkit_shell::{Call, OptionSpec, Options};

use super::super::preparation::{IP_FORWARD, Preparation, assignment, path_of_parameter};
use super::outcome::{ProgramResult, failure, options};
use crate::machine::Machine;

const OPTIONS: &[OptionSpec] = &[
    ("a", "all", false),
    ("n", "values", false),
    ("p", "load", false),
    ("q", "quiet", false),
    ("w", "write", false),
    ("", "system", false),
];

struct Sysctl<'a> {
    machine: &'a Machine,
    call: &'a Call<'a>,
    options: Options,
    preparation: Preparation,
}

pub(super) async fn run<'a>(machine: &'a Machine, call: &'a Call<'a>) -> ProgramResult {
    let options = options(OPTIONS, call, usize::MAX)?;
    let sysctl = Sysctl { machine, call, options, preparation: Preparation::of(call) };
    let options = &sysctl.options;
    let mut code = 0;
    if options.has("system") {
        for path in sysctl.preparation.parameter_files() {
            sysctl.say(format!("* Applying {path} ...\n")).await?;
            code = code.max(sysctl.load(&path).await?);
        }
    } else if options.has("p") {
        let default = ["/etc/sysctl.conf".to_owned()];
        for path in if options.operands.is_empty() { &default[..] } else { &options.operands } {
            code = code.max(sysctl.load(&call.path(path)).await?);
        }
    } else if options.has("a") {
        for name in sysctl.preparation.parameters().keys() {
            sysctl.show(name).await?;
        }
        call.fail(0, Gap::Directory { path: "/proc/sys".to_owned() }.message() + "\n").await?;
    } else if options.operands.is_empty() {
        return failure(1, "sysctl: no variables specified");
    } else {
        for operand in &options.operands {
            code = code.max(match assignment(operand) {
                Some((name, value)) => sysctl.set(name, value).await?,
                None => sysctl.show(operand).await?,
            });
        }
    }
    Ok(code)
}

impl Sysctl<'_> {
    async fn load(&self, path: &str) -> ProgramResult {
        if let Err(error) = self.call.files().read(path) {
            return failure(255, format!("sysctl: cannot open \"{path}\": {error}"));
        }
        let mut code = 0;
        for line in self.preparation.lines_of(path) {
            code = code.max(match assignment(&line) {
                Some((name, value)) => self.set(name, value).await?,
                None => self.call.print_error(format!("{path}: invalid syntax, continuing...")).await?,
            });
        }
        Ok(code)
    }

    async fn show(&self, name: &str) -> ProgramResult {
        let Some(value) = self.preparation.parameter(name) else {
            if !self.preparation.lacks_module_for(name) {
                self.call.files().report_if_lacking(&path_of_parameter(name));
            }
            return self.missing(name).await;
        };
        self.call.print(self.line(name, &value)).await?;
        Ok(0)
    }

    async fn set(&self, name: &str, value: &str) -> ProgramResult {
        let name = &name.replace('/', ".");
        if self.preparation.lacks_module_for(name) {
            return self.missing(name).await;
        }
        // labkit cannot tell a misspelled parameter from one that it lacks.
        let Some(old) = self.preparation.parameter(name) else {
            let known = Vec::from_iter(self.preparation.parameters().into_keys()).join(", ");
            return Ok(self.call.fail(1, Gap::only("sysctl", known).message() + "\n").await?);
        };
        if value.parse::<i32>().is_err() {
            return Ok(self.call.print_error(format!("setting key \"{name}\": Invalid argument")).await?);
        }
        if let Err(error) = self.preparation.set_parameter(name, value) {
            return Ok(self.call.print_error(format!("setting key \"{name}\": {error}")).await?);
        }
        self.say(self.line(name, value)).await?;
        // Only kubeadm reads this parameter. The packets of a running node are forwarded in any case.
        let is_simulated = name == IP_FORWARD && (value == "1" || !self.machine.has_kubelet());
        if old != value && !is_simulated {
            self.call.fail(0, Gap::no_effect(name).message() + "\n").await?;
        }
        Ok(0)
    }

    async fn missing(&self, name: &str) -> ProgramResult {
        let path = path_of_parameter(name);
        Ok(self.call.print_error(format!("cannot stat {path}: No such file or directory")).await?)
    }

    fn line(&self, name: &str, value: &str) -> String {
        if self.options.has("n") { format!("{value}\n") } else { format!("{name} = {value}\n") }
    }

    async fn say(&self, text: String) -> ProgramResult {
        if !self.options.has("q") {
            self.call.print(text).await?;
        }
        Ok(0)
    }
}
