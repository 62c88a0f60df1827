//! The limits of a program. All but memory, stack and real time are reached at the same point on every computer.

use std::collections::BTreeMap;
use std::time::Duration;

use labkit_text::{Text, text};

use crate::requests::{Request, Verb};

pub const SOURCE_BYTES_MAX: usize = 100 << 10;

const IS_MODULE: bool = cfg!(target_family = "wasm");

/// Objects are smaller in WebAssembly. What runs in a browser must also run in the grader.
pub(crate) const MEMORY_MIB_MAX: usize = if IS_MODULE { 16 } else { 32 };

/// The stack for parsing and for running. In WebAssembly, the engine sees only a small part of the stack that it uses.
pub(crate) const PARSER_STACK_BYTES: usize = if IS_MODULE { 12 << 10 } else { STACK_BYTES };
pub(crate) const STACK_BYTES: usize = if IS_MODULE { 32 << 10 } else { 1 << 20 };

/// Maximum size of an object, a result or a log line that a program passes to labkit.
pub(crate) const MESSAGE_MIB_MAX: usize = 1;

/// Maximum real time between two waits.
pub(crate) const HANG_SECONDS: u32 = 10;

/// The lab time after which a [`Meter`] starts again.
pub(crate) const PERIOD: Duration = Duration::from_secs(60);

/// Something that a program may use only so much of in a [`PERIOD`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Usage {
    /// Jumps and calls.
    Steps,
    /// Calls from the work queue, and sleeps.
    Wakeups,
    LogLines,
}

#[derive(Debug, Default)]
pub(crate) struct Meter {
    used: [u64; 3],
    /// By verb and kind.
    requests: BTreeMap<(Verb, String), u64>,
}

impl Meter {
    /// Fails once the limit is exceeded.
    pub fn add(&mut self, usage: Usage, amount: u64) -> Result<(), Text> {
        let used = &mut self.used[usage as usize];
        *used += amount;
        match usage {
            Usage::Steps if *used > 10_000_000 => Err(text!(
                "The program has exceeded the limit of 10 million steps a minute. Look for a loop that never ends."
            )),
            Usage::Wakeups if *used > 3000 => Err(text!(
                "The program has exceeded the limit of 3,000 calls and sleeps a minute. Wait longer between them."
            )),
            Usage::LogLines if *used > 1000 => {
                Err(text!("The program has exceeded the limit of 1,000 log lines a minute."))
            }
            _ => Ok(()),
        }
    }

    /// Fails once the limit is exceeded, and names the most frequent request.
    pub fn add_request(&mut self, request: &Request) -> Result<(), Text> {
        *self.requests.entry((request.verb, request.kind.chars().take(100).collect())).or_default() += 1;
        if self.requests.values().sum::<u64>() <= 600 {
            return Ok(());
        }
        let ((verb, kind), times) =
            self.requests.iter().max_by_key(|(_, times)| **times).expect("a request was added");
        let limit = text!(
            "The program has exceeded the limit of 600 requests a minute. The most frequent one: {request}, {times} times.",
            request = verb.describe(kind),
            times = *times
        );
        let changes = matches!(verb, Verb::Update | Verb::UpdateStatus | Verb::Patch | Verb::PatchStatus);
        let advice = changes.then(|| {
            text!("Each write that changes a watched object causes another call, so write only if something differs.")
        });
        Err(Text::joined([limit].iter().chain(&advice), " "))
    }
}

pub fn too_large() -> Text {
    text!("the program exceeds the limit of {size} KiB", size = SOURCE_BYTES_MAX >> 10)
}

pub(crate) fn message_too_large() -> Text {
    text!("The program has exceeded the limit of {MESSAGE_MIB_MAX} MiB for one object or log line.")
}

pub(crate) fn hung() -> Text {
    text!("The program has exceeded the limit of {HANG_SECONDS} seconds of real time for one computation.")
}

/// Returns the limit that an error of the engine stands for. Without memory, it cannot create an error, and throws null.
pub(crate) fn of_error(error: &str) -> Option<Text> {
    match error {
        "null" | "InternalError: out of memory" => {
            Some(text!("The program has exceeded the limit of {MEMORY_MIB_MAX} MiB of memory."))
        }
        _ if error.ends_with("Maximum call stack size exceeded") || error.ends_with("stack overflow") => {
            Some(text!(
                "The program has exceeded the limit of its stack, about 100 nested calls. Look for a function that calls \
             itself without end."
            ))
        }
        _ => None,
    }
}
