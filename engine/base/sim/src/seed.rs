//! The only source of randomness. Each consumer uses its own named stream, so that an additional random number in one
//! component does not change the numbers of another.

use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::SeedableRng;

/// The random number generator of a stream. It implements `RngCore` of rand 0.8, which openraft requires.
pub type Rng = ChaCha8Rng;

/// A world's seed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Seed(pub u64);

impl Seed {
    /// Returns a stream. The same seed and name always give the same numbers.
    pub fn stream(self, name: &str) -> Rng {
        ChaCha8Rng::seed_from_u64(self.0 ^ fnv1a(name.as_bytes()))
    }

    /// Derives another seed. The same name gives the same seed.
    pub fn derive(self, name: &str) -> Seed {
        Seed(self.0.rotate_left(17) ^ fnv1a(name.as_bytes()))
    }
}

/// Draws a number below `count`. `gen_range` with `usize` would draw other numbers where that type has 32 bits.
pub fn index_below(rng: &mut Rng, count: usize) -> usize {
    rand::Rng::gen_range(rng, 0..count as u64) as usize
}

/// 64-bit FNV-1a hash. Unlike the hashers of std, it gives the same result in every build and on every platform.
pub fn fnv1a(bytes: &[u8]) -> u64 {
    bytes
        .iter()
        .fold(0xcbf2_9ce4_8422_2325, |hash, byte| (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3))
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::RngCore;

    #[test]
    fn streams_are_reproducible_and_apart() {
        let draw = |seed, name| Seed(seed).stream(name).next_u64();
        assert_eq!(draw(1, "etcd1"), draw(1, "etcd1"));
        assert_ne!(draw(1, "etcd1"), draw(1, "etcd2"));
        assert_ne!(draw(1, "etcd1"), draw(2, "etcd1"));
    }
}
