//! The flags that limit requests in flight.

/// Limits for the requests that run at the same time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FlowControlOptions {
    /// `--enable-priority-and-fairness`. With it, the priority levels share the sum of both limits.
    pub has_priority_and_fairness: bool,
    /// `--max-requests-inflight`. Without priority and fairness, 0 means no limit.
    pub read_only_max: u32,
    /// `--max-mutating-requests-inflight`.
    pub mutating_max: u32,
}

impl Default for FlowControlOptions {
    fn default() -> FlowControlOptions {
        FlowControlOptions { has_priority_and_fairness: true, read_only_max: 400, mutating_max: 200 }
    }
}

impl FlowControlOptions {
    pub(crate) fn has_flag(name: &str) -> bool {
        matches!(
            name,
            "enable-priority-and-fairness" | "max-requests-inflight" | "max-mutating-requests-inflight"
        )
    }

    /// Sets one of the flags that [`FlowControlOptions::has_flag`] accepts.
    pub(crate) fn set(&mut self, name: &str, value: &str) -> Result<(), String> {
        let limit = || value.parse().map_err(|_| "must be a whole number that is not negative");
        match name {
            "max-requests-inflight" => self.read_only_max = limit()?,
            "max-mutating-requests-inflight" => self.mutating_max = limit()?,
            _ => self.has_priority_and_fairness = value.parse().map_err(|_| "must be true or false")?,
        }
        Ok(())
    }

    pub(crate) fn check(&self) -> Result<(), String> {
        if self.has_priority_and_fairness && self.seats() == 0 {
            let limits = "MaxRequestsInFlight=0 and MaxMutatingRequestsInFlight=0";
            return Err(format!("invalid configuration: {limits}; they must add up to something positive"));
        }
        Ok(())
    }

    /// The seats that the priority levels share.
    pub(super) fn seats(&self) -> u64 {
        u64::from(self.read_only_max) + u64::from(self.mutating_max)
    }
}
