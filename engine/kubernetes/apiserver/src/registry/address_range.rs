//! An IPv4 range that ClusterIPs are allocated from. Counterpart: `pkg/registry/core/service/ipallocator`.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;

use ipnet::Ipv4Net;

/// Random addresses come from the first 65,536 addresses of a range; clients can request any address. Recorded labs
/// depend on this value: a replay must allocate the same addresses.
const RANDOM_ADDRESSES_MAX: u32 = 65_536;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct AddressRange {
    text: String,
    network: Ipv4Net,
}

impl AddressRange {
    /// Parses a range such as `10.96.0.0/12`.
    pub fn parse(text: &str) -> Option<AddressRange> {
        let network =
            labkit_api::cidr::parse_v4(text).filter(|network| (1..=30).contains(&network.prefix_len()))?;
        Some(AddressRange { text: text.to_owned(), network })
    }

    /// The range as it was written.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The first address. In the cluster's own range it belongs to `default/kubernetes`.
    pub fn first(&self) -> Ipv4Addr {
        Ipv4Addr::from(u32::from(self.network.network()) + 1)
    }

    /// The network address and the broadcast address are not part of the range.
    pub fn contains(&self, ip: Ipv4Addr) -> bool {
        self.network.network() < ip && ip < self.network.broadcast()
    }

    /// Returns a free random address. The lower part of the range is used only when the upper part is full.
    pub fn random_free_address(
        &self,
        taken: &BTreeSet<Ipv4Addr>,
        mut random: impl FnMut() -> u32,
    ) -> Option<Ipv4Addr> {
        let size = (u32::from(self.network.hostmask()) - 1).min(RANDOM_ADDRESSES_MAX);
        let reserved = (size / 16).clamp(16, 256).min(size);
        let upper = size - reserved;
        let ip = |offset: u32| Ipv4Addr::from(u32::from(self.first()) + offset);
        let start = if upper == 0 { 0 } else { random() % upper };
        let above = (0..upper).map(|step| reserved + (start + step) % upper);
        above.chain(0..reserved).map(ip).find(|ip| !taken.contains(ip))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_contains_its_addresses() {
        let range = AddressRange::parse("10.96.0.0/12").unwrap();
        assert_eq!(range.first(), Ipv4Addr::new(10, 96, 0, 1));
        assert!(range.contains(Ipv4Addr::new(10, 96, 0, 10)));
        assert!(range.contains(Ipv4Addr::new(10, 111, 255, 254)));
        assert!(!range.contains(Ipv4Addr::new(10, 111, 255, 255)));
        assert!(!range.contains(Ipv4Addr::new(10, 96, 0, 0)));
        assert!(!range.contains(Ipv4Addr::new(10, 95, 255, 255)));
        assert!(AddressRange::parse("10.96.0.0").is_none());
        assert!(AddressRange::parse("10.96.0.0/33").is_none());
    }

    #[test]
    fn random_addresses_are_free_until_the_range_is_full() {
        let range = AddressRange::parse("10.0.0.0/29").unwrap();
        let mut taken = BTreeSet::new();
        for _ in 0..6 {
            taken.insert(range.random_free_address(&taken, || 3).unwrap());
        }
        assert_eq!(taken.len(), 6);
        assert_eq!(range.random_free_address(&taken, || 3), None);
    }
}
