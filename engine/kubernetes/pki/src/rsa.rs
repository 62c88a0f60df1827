//! Generates RSA keys from a random stream. `ring` signs with such keys, but cannot generate them.
//!
//! Invariant: the keys protect only simulated clusters, so the arithmetic does not take constant time.

use der::Tag;
use labkit_sim::Rng;
use num_bigint::BigUint;
use rand::RngCore;

use crate::asn1;

/// The sizes of a modulus that `ring` signs with, in bits.
pub const RSA_BITS: [usize; 3] = [2048, 3072, 4096];
const PUBLIC_EXPONENT: u32 = 65_537;
/// Division by the primes below this number rejects seven of eight candidates, at a fraction of the cost of a test.
const SMALL_PRIMES_END: u32 = 8192;

/// Returns a new key in PKCS #1 format.
pub(crate) fn generate(rng: &mut Rng, bits: usize) -> Vec<u8> {
    let is_prime = |n: &u32| (2..=n.isqrt()).all(|divisor| !n.is_multiple_of(divisor));
    let small: Vec<u32> = (3..SMALL_PRIMES_END).filter(is_prime).collect();
    let mut primes = [(); 2].map(|()| prime(rng, bits / 2, &small));
    primes.sort();
    let ([q, p], e) = (primes, BigUint::from(PUBLIC_EXPONENT));
    let d = e.modinv(&((&p - 1_u32) * (&q - 1_u32))).expect("the exponent divides neither factor");
    let (d_p, d_q) = (&d % (&p - 1_u32), &d % (&q - 1_u32));
    let q_inverse = q.modinv(&p).expect("the primes differ");
    let numbers = [BigUint::ZERO, &p * &q, e, d, p, q, d_p, d_q, q_inverse];
    asn1::encode(Tag::Sequence, &numbers.map(|number| asn1::unsigned(&number.to_bytes_be())).concat())
}

/// Fermat's test is enough for random numbers of this size. Its exceptions are too rare to be drawn.
fn prime(rng: &mut Rng, bits: usize, small: &[u32]) -> BigUint {
    let (mut bytes, one) = (vec![0; bits / 8], BigUint::from(1_u32));
    loop {
        rng.fill_bytes(&mut bytes);
        // With the two highest bits set, the product of two primes has its full length.
        bytes[0] |= 0xc0;
        bytes[bits / 8 - 1] |= 1;
        let number = BigUint::from_bytes_be(&bytes);
        let passes = |base: u32| BigUint::from(base).modpow(&(&number - 1_u32), &number) == one;
        if small.iter().all(|prime| &number % *prime != BigUint::ZERO)
            && &number % PUBLIC_EXPONENT != one
            && [2, 3].into_iter().all(passes)
        {
            return number;
        }
    }
}
