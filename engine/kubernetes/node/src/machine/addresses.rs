//! The addresses of a machine's pods. Counterpart: the CNI's host-local plugin.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;

/// Addresses of one range. Like host-local, the pool reuses an address only after it has allocated all others.
#[derive(Debug, Clone)]
pub(super) struct AddressPool {
    network: u32,
    size: u32,
    last: u32,
    allocated: BTreeSet<u32>,
}

impl AddressPool {
    /// Creates a pool for a range such as `10.244.1.0/24`, which is also the default for an invalid range.
    pub fn new(cidr: &str) -> AddressPool {
        let range = labkit_api::cidr::parse_v4(cidr).filter(|range| (8..=30).contains(&range.prefix_len()));
        let parsed = range.map(|range| (u32::from(range.network()), u32::from(range.hostmask()) + 1));
        let (network, size) = parsed.unwrap_or((u32::from(Ipv4Addr::new(10, 244, 1, 0)), 256));
        AddressPool { network, size, last: 1, allocated: BTreeSet::new() }
    }

    /// Allocates the next free address. The network's, the gateway's and the broadcast address are reserved.
    pub fn allocate(&mut self) -> Option<Ipv4Addr> {
        let usable = self.size - 3;
        let next = (0..usable).map(|step| 2 + (self.last - 1 + step) % usable);
        let free = next.into_iter().find(|offset| !self.allocated.contains(offset))?;
        self.last = free;
        self.allocated.insert(free);
        Some(Ipv4Addr::from(self.network + free))
    }

    pub fn release(&mut self, address: Ipv4Addr) {
        self.allocated.remove(&u32::from(address).wrapping_sub(self.network));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_reused_only_after_all_others() {
        let mut pool = AddressPool::new("10.244.3.0/29");
        let allocate = |pool: &mut AddressPool| pool.allocate().map(|address| address.octets()[3]);
        assert_eq!([allocate(&mut pool), allocate(&mut pool)], [Some(2), Some(3)]);
        pool.release(Ipv4Addr::new(10, 244, 3, 2));
        assert_eq!(
            [allocate(&mut pool), allocate(&mut pool), allocate(&mut pool)],
            [Some(4), Some(5), Some(6)]
        );
        assert_eq!([allocate(&mut pool), allocate(&mut pool)], [Some(2), None]);
    }
}
