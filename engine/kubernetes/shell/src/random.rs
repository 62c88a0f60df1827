//! The random values of a process. A replay must draw the same ones, although it lacks the checks of the live lab and
//! the commands on the workstation, and although other processes of the machine run in another order.

use labkit_sim::{Difference, Rng, current_component};
use parking_lot::Mutex;
use rand::{Rng as _, RngCore as _};

use crate::context::ProcessContext;

impl ProcessContext {
    /// Whether a replay runs this process, too.
    pub fn is_replayed(&self) -> bool {
        !self.is_preview && self.runtime.is_replayed()
    }

    /// Returns the next stream that this pod or machine has for a purpose. Returns `None` in earlier editions, whose
    /// processes share their streams.
    pub fn random_stream(&self, purpose: &str) -> Option<Rng> {
        let world = self.component.world();
        if !world.edition().has(Difference::RepeatableKeys) {
            return None;
        }
        let series = if self.is_replayed() {
            format!("{purpose}/{}/{}", self.component.name(), self.host_name())
        } else {
            // A resumed lab has not repeated the earlier draws, so a single series would give the same values again.
            format!("{purpose}/{}", self.now().as_millisecond())
        };
        Some(world.draw(&series).rng)
    }

    /// Returns a random number. A preview always gets 0.
    pub(crate) fn random_below(&self, end: u64) -> u64 {
        if self.is_preview {
            return 0;
        }
        match self.random_stream("number") {
            Some(mut rng) => rng.gen_range(0..end),
            None => self.component.random(|rng| rng.gen_range(0..end)),
        }
    }
}

/// An open `/dev/urandom`. How much is read from it does not affect the next reader.
pub(crate) struct RandomDevice(Option<Box<Mutex<Rng>>>);

impl RandomDevice {
    pub fn open(context: &ProcessContext) -> RandomDevice {
        RandomDevice(context.random_stream("urandom").map(|rng| Box::new(Mutex::new(rng))))
    }

    pub fn fill(&self, bytes: &mut [u8]) {
        if let Some(rng) = &self.0 {
            rng.lock().fill_bytes(bytes);
        } else if let Some(component) = current_component() {
            component.random(|rng| rng.fill_bytes(bytes));
        }
    }
}
