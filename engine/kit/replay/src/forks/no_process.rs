//! A browser cannot copy a process.

#![expect(dead_code, reason = "it has the interface of `process`")]

pub(super) enum Side {
    Original(Fork),
    Copy(Reply),
}

pub(super) enum Fork {}

pub(super) enum Reply {}

pub(super) fn fork() -> Option<Side> {
    None
}

pub(super) fn first_to_answer<'a>(_: impl Iterator<Item = &'a Fork>) -> usize {
    0
}

impl Fork {
    pub fn result<T>(self) -> Option<T> {
        match self {}
    }
}

impl Reply {
    pub fn send<T>(self, _: &T) -> ! {
        match self {}
    }
}
