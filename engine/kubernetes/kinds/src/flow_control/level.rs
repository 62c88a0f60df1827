//! Priority levels, and their part of the server's seats.

use serde_json::Value;

/// Validation allows no larger hand. The limit protects against objects that were written to etcd directly.
const HAND_SIZE_MAX: u64 = 60;

/// The spec of a PriorityLevelConfiguration.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LevelSpec {
    pub is_exempt: bool,
    pub shares: u64,
    lendable_percent: u64,
    borrowing_percent_max: Option<u64>,
    /// Without queues, a request that finds no seat is rejected.
    pub queuing: Option<Queuing>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Queuing {
    pub queues: u64,
    pub hand_size: u64,
    pub length_max: u64,
}

/// The seats of a level.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Limits {
    pub nominal: u64,
    /// The part of the nominal seats that other levels can borrow.
    pub lendable: u64,
    /// The nominal seats together with those that the level may borrow.
    pub upper: u64,
}

impl LevelSpec {
    pub fn parse(spec: &Value) -> LevelSpec {
        let is_exempt = spec["type"] == "Exempt";
        let settings = &spec[if is_exempt { "exempt" } else { "limited" }];
        let number = |value: &Value| value.as_u64().map(|number| number.min(u32::MAX.into()));
        let response = &settings["limitResponse"];
        let queuing = (response["type"] == "Queue").then(|| {
            let positive = |name: &str| number(&response["queuing"][name]).unwrap_or_default().max(1);
            let queues = positive("queues");
            let hand_size = positive("handSize").min(queues).min(HAND_SIZE_MAX);
            Queuing { queues, hand_size, length_max: positive("queueLengthLimit") }
        });
        LevelSpec {
            is_exempt,
            shares: number(&settings["nominalConcurrencyShares"]).unwrap_or_default(),
            lendable_percent: number(&settings["lendablePercent"]).unwrap_or_default().min(100),
            borrowing_percent_max: number(&settings["borrowingLimitPercent"]),
            queuing,
        }
    }

    /// Returns the level's part of the server's seats, given the shares of all levels.
    pub fn limits(&self, server_seats: u64, all_shares: u64) -> Limits {
        let nominal = server_seats.saturating_mul(self.shares).div_ceil(all_shares.max(1));
        let part = |percent: u64| nominal.saturating_mul(percent).saturating_add(50) / 100;
        let upper = nominal.saturating_add(self.borrowing_percent_max.map_or(server_seats, part));
        Limits { nominal, lendable: part(self.lendable_percent), upper }
    }
}
