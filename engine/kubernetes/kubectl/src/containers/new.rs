//! Flags and checks for the containers that `run` and `debug` create.

use regex::Regex;

use crate::command::Flag;
use crate::context::Kubectl;

pub(crate) const FLAGS: &[Flag] = &[
    Flag::string("image", "The image of the container."),
    Flag::string("image-pull-policy", "When to pull the image: Always, IfNotPresent or Never."),
    Flag::array("env", "An environment variable, as NAME=VALUE. Can be repeated."),
    Flag::bool("attach", "Attach to the container when it runs. This is the default with -i."),
];

pub(crate) const PULL_POLICIES: [&str; 4] = ["", "Always", "IfNotPresent", "Never"];
pub(crate) const TTY_NEEDS_STDIN: &str = "-i/--stdin is required for containers with -t/--tty=true";

pub(crate) fn attaches(kubectl: &Kubectl) -> bool {
    kubectl.flags.bool(if kubectl.flags.is_set("attach") { "attach" } else { "stdin" })
}

/// Whether a text has the form `[HOST[:PORT]/]PATH[:TAG][@DIGEST]`.
pub(crate) fn is_image_name(text: &str) -> bool {
    let (label, part) = ("[[:alnum:]]([[:alnum:]-]*[[:alnum:]])?", "[a-z0-9]+(([._]|__|-+)[a-z0-9]+)*");
    let host = format!(r"({label}(\.{label})*|\[[[:xdigit:]:]+\])(:[0-9]+)?");
    let (tag, digest) = ("[[:word:]][[:word:].-]{0,127}", "[[:alpha:]][[:word:]+.-]*:[[:xdigit:]]{32,}");
    let name = Regex::new(&format!("^({host}/)?{part}(/{part})*(:{tag})?(@{digest})?$"));
    name.expect("the expression is valid").is_match(text)
}
