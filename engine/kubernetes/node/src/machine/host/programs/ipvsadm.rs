//! `ipvsadm -Ln`: lists the virtual servers of the network namespace. Nothing can be changed.

use labkit_gaps::Gap;
use labkit_network::{Kernel, Protocol, ipvs};
use labkit_shell::{Call, CommandResult, OptionError, OptionSpec, Options};

const OPTIONS: &[OptionSpec] = &[
    ("L", "list", false),
    ("l", "", false),
    ("n", "numeric", false),
    ("t", "tcp-service", true),
    ("u", "udp-service", true),
];
const INVALID: i32 = 2;

pub(super) async fn run(kernel: Option<&Kernel>, call: &Call<'_>) -> CommandResult {
    match list(call.arguments(), kernel, call.now()) {
        Ok(text) => {
            call.print(text).await?;
            Ok(0)
        }
        Err(message) => call.print_error(message).await.and(Ok(INVALID)),
    }
}

fn list(arguments: &[String], kernel: Option<&Kernel>, now: jiff::Timestamp) -> Result<String, String> {
    let usage = "ipvsadm -Ln [-t|-u ADDRESS:PORT]";
    let options = Options::parse("ipvsadm", OPTIONS, arguments).map_err(|error| match error {
        OptionError::Unknown(option) => format!("unknown option {option}\nUsage: {usage}"),
        OptionError::ValueMissing(option) => format!("{option}: missing argument"),
    })?;
    if let Some(operand) = options.operands.first() {
        return Err(format!("unexpected argument {operand}"));
    }
    if !options.has("n") {
        return Err(Gap::only("ipvsadm", usage).message());
    }
    let given = [("t", Protocol::Tcp), ("u", Protocol::Udp)];
    let given = given.into_iter().find_map(|(name, protocol)| Some((protocol, options.value(name)?)));
    let only = given.map(|(protocol, text)| text.parse().map(|address| (protocol, address))).transpose();
    let only = only.map_err(|_| "illegal virtual server address[:port] specified")?;
    let listed = match kernel {
        Some(kernel) => kernel.list_ipvs(only, now),
        None => only.is_none().then(|| ipvs::HEAD.to_owned()),
    };
    listed.ok_or_else(|| "No such service".to_owned())
}
