//! A browser cannot copy a process.

#![expect(dead_code, reason = "it has the interface of `process`")]

pub(super) enum Fork {
    Original(Worker),
    Copy(Reply),
}

pub(super) enum Worker {}

pub(super) enum Reply {}

pub(super) fn fork() -> Option<Fork> {
    None
}

pub(super) fn first_to_answer<'a>(_: impl Iterator<Item = &'a Worker>) -> usize {
    0
}

impl Worker {
    pub fn result<T>(self) -> Option<T> {
        match self {}
    }
}

impl Reply {
    pub fn send<T>(self, _: &T) -> ! {
        match self {}
    }
}
