//! Limits how much work is in memory at once. Parsed work takes many times the size of its text.

use parking_lot::{Condvar, Mutex};

/// Work up to this size needs no share. The number of threads limits its total.
const BYTES_USUAL: u64 = 64 << 10;
/// Only the last share can exceed the budget, so large work is handled one request at a time.
const BUDGET_BYTES: u64 = 1 << 20;

static BYTES_TAKEN: Mutex<u64> = Mutex::new(0);
static RETURNED: Condvar = Condvar::new();

/// A part of the budget, which is returned when this is dropped.
pub(super) struct Share {
    bytes: u64,
}

impl Share {
    /// Takes a share, and waits while the budget is used up. Returns `None` for work that needs none.
    pub fn take(bytes: u64) -> Option<Share> {
        if bytes <= BYTES_USUAL {
            return None;
        }
        let mut taken = BYTES_TAKEN.lock();
        RETURNED.wait_while(&mut taken, |taken| *taken >= BUDGET_BYTES);
        *taken += bytes;
        Some(Share { bytes })
    }
}

impl Drop for Share {
    fn drop(&mut self) {
        *BYTES_TAKEN.lock() -= self.bytes;
        RETURNED.notify_all();
    }
}
