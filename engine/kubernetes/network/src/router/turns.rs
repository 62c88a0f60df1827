//! Selects backends by their weights and endpoints in turn, without chance: with the weights 90 and 10, exactly one of
//! any ten consecutive requests goes to the second backend. Counterpart: nginx's smooth weighted round-robin.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::net::SocketAddrV4;

use labkit_api::ObjectKey;

use super::{Backend, Route};

/// What a proxy remembers of earlier requests.
#[derive(Debug, Default)]
pub struct Turns {
    /// By the source of a route.
    shares: BTreeMap<String, Shares>,
    /// Number of requests to each Service.
    requests: BTreeMap<ObjectKey, usize>,
}

#[derive(Debug, Default)]
struct Shares {
    weights: Vec<i64>,
    /// How far each backend is behind its share.
    credits: Vec<i64>,
}

impl Turns {
    /// Returns `None` if no backend has a weight.
    pub fn backend<'a>(&mut self, route: &'a Route) -> Option<&'a Backend> {
        let weights: Vec<i64> = route.backends.iter().map(|backend| backend.weight).collect();
        let shares = self.shares.entry(route.source.clone()).or_default();
        if shares.weights != weights {
            *shares = Shares { credits: vec![0; weights.len()], weights };
        }
        for (credit, weight) in shares.credits.iter_mut().zip(&shares.weights) {
            *credit += weight;
        }
        let candidates = (0..shares.weights.len()).filter(|index| shares.weights[*index] > 0);
        let chosen = candidates.min_by_key(|index| Reverse(shares.credits[*index]))?;
        shares.credits[chosen] -= shares.weights.iter().sum::<i64>();
        route.backends.get(chosen)
    }

    pub fn endpoint(&mut self, backend: &Backend) -> Option<SocketAddrV4> {
        let endpoints = backend.endpoints.as_ref()?;
        let requests = self.requests.entry(backend.service.clone()).or_default();
        let index = requests.checked_rem(endpoints.len())?;
        *requests = requests.wrapping_add(1);
        Some(endpoints[index])
    }
}
