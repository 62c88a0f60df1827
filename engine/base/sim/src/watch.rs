//! A channel for the newest value, with the interface of `tokio::sync::watch`. Receivers wake in the order in which
//! they began to wait. Tokio's wake in a random order, which only an unstable interface can seed.

use std::ops::Deref;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};

use parking_lot::{RwLock, RwLockReadGuard};
use tokio::sync::Notify;

#[derive(Debug)]
struct Shared<T> {
    value: RwLock<T>,
    /// Incremented with every change.
    version: AtomicU64,
    senders: AtomicUsize,
    changed: Notify,
}

/// The channel closes when the last sender is dropped.
#[derive(Debug)]
pub struct Sender<T> {
    shared: Arc<Shared<T>>,
}

#[derive(Debug)]
pub struct Receiver<T> {
    shared: Arc<Shared<T>>,
    /// The version that this receiver has seen.
    version: u64,
}

/// All senders are gone.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("all senders of the channel are gone")]
pub struct Closed;

/// A read lock on the value. Drop it before the next `await`.
#[derive(Debug)]
pub struct Ref<'a, T>(RwLockReadGuard<'a, T>);

impl<T> Deref for Ref<'_, T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

pub fn channel<T>(value: T) -> (Sender<T>, Receiver<T>) {
    let sender = Sender::new(value);
    let receiver = sender.subscribe();
    (sender, receiver)
}

impl<T> Sender<T> {
    pub fn new(value: T) -> Sender<T> {
        Sender {
            shared: Arc::new(Shared {
                value: RwLock::new(value),
                version: AtomicU64::new(0),
                senders: AtomicUsize::new(1),
                changed: Notify::new(),
            }),
        }
    }

    /// Returns a receiver that has seen the current value.
    pub fn subscribe(&self) -> Receiver<T> {
        Receiver { shared: self.shared.clone(), version: self.shared.version.load(Ordering::Acquire) }
    }

    pub fn borrow(&self) -> Ref<'_, T> {
        Ref(self.shared.value.read())
    }

    /// Stores a value and wakes the receivers. Returns the previous one.
    pub fn send_replace(&self, value: T) -> T {
        let mut previous = value;
        self.send_modify(|present| std::mem::swap(present, &mut previous));
        previous
    }

    pub fn send_modify(&self, modify: impl FnOnce(&mut T)) {
        self.send_if_modified(|value| {
            modify(value);
            true
        });
    }

    /// Wakes the receivers if `modify` returns true. Returns what it returned.
    pub fn send_if_modified(&self, modify: impl FnOnce(&mut T) -> bool) -> bool {
        let mut value = self.shared.value.write();
        if !modify(&mut value) {
            return false;
        }
        self.shared.version.fetch_add(1, Ordering::Release);
        drop(value);
        self.shared.changed.notify_waiters();
        true
    }
}

impl<T: Default> Default for Sender<T> {
    fn default() -> Sender<T> {
        Sender::new(T::default())
    }
}

impl<T> Clone for Sender<T> {
    fn clone(&self) -> Sender<T> {
        self.shared.senders.fetch_add(1, Ordering::Relaxed);
        Sender { shared: self.shared.clone() }
    }
}

impl<T> Drop for Sender<T> {
    fn drop(&mut self) {
        if self.shared.senders.fetch_sub(1, Ordering::AcqRel) == 1 {
            self.shared.changed.notify_waiters();
        }
    }
}

impl<T> Receiver<T> {
    pub fn borrow(&self) -> Ref<'_, T> {
        Ref(self.shared.value.read())
    }

    /// Returns the current value and marks it as seen.
    pub fn borrow_and_update(&mut self) -> Ref<'_, T> {
        let value = self.shared.value.read();
        self.version = self.shared.version.load(Ordering::Acquire);
        Ref(value)
    }

    /// Marks the current value as seen.
    pub fn mark_unchanged(&mut self) {
        self.version = self.shared.version.load(Ordering::Acquire);
    }

    /// Waits for a value that this receiver has not seen.
    pub async fn changed(&mut self) -> Result<(), Closed> {
        loop {
            let changed = self.shared.changed.notified();
            let version = self.shared.version.load(Ordering::Acquire);
            if version != self.version {
                self.version = version;
                return Ok(());
            }
            if self.shared.senders.load(Ordering::Acquire) == 0 {
                return Err(Closed);
            }
            changed.await;
        }
    }

    /// Waits until the value meets the condition. Returns at once if the current value does.
    pub async fn wait_for(&mut self, mut condition: impl FnMut(&T) -> bool) -> Result<Ref<'_, T>, Closed> {
        loop {
            let is_met = condition(&self.borrow_and_update());
            if is_met {
                return Ok(self.borrow());
            }
            self.changed().await?;
        }
    }
}

impl<T> Clone for Receiver<T> {
    fn clone(&self) -> Receiver<T> {
        Receiver { shared: self.shared.clone(), version: self.version }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use parking_lot::Mutex;

    use super::*;

    fn run(future: impl Future<Output = ()>) {
        crate::run(crate::Pace::Virtual, 1, |_| future);
    }

    #[test]
    fn receivers_wake_in_the_order_in_which_they_wait() {
        run(async {
            let sender = Sender::new(0);
            let woken = Arc::new(Mutex::new(Vec::new()));
            for number in 0..50 {
                let (mut receiver, woken) = (sender.subscribe(), woken.clone());
                crate::spawn(async move {
                    let value = *receiver.wait_for(|value| *value == 7).await.unwrap();
                    woken.lock().push((number, value));
                });
            }
            tokio::time::sleep(Duration::from_millis(1)).await;
            assert_eq!(sender.send_replace(7), 0);
            tokio::time::sleep(Duration::from_millis(1)).await;
            assert_eq!(*woken.lock(), (0..50).map(|number| (number, 7)).collect::<Vec<_>>());
        });
    }

    #[test]
    fn a_change_before_the_wait_is_seen_and_the_last_value_outlives_the_sender() {
        run(async {
            let (sender, mut receiver) = channel("a");
            sender.send_modify(|value| *value = "b");
            assert!(!sender.send_if_modified(|_| false));
            receiver.changed().await.unwrap();
            assert_eq!(*receiver.borrow(), "b");
            sender.send_replace("c");
            drop(sender);
            assert_eq!(receiver.changed().await, Ok(()));
            assert_eq!(receiver.changed().await, Err(Closed));
            assert_eq!(*receiver.borrow(), "c");
            assert!(receiver.wait_for(|value| *value == "d").await.is_err());
        });
    }
}
