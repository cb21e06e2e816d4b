//! Selects the benchmarks to run.

use anyhow::Context as _;

/// A group of benchmarks that run together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Part {
    Empty,
    Tokens,
    Grants,
    FollowerTokens,
    Introspection,
    Durable,
    Store,
    Tls,
    Code,
    Refresh,
    Assertions,
    Scim,
    SignIn,
    Failover,
    LoadCurve,
    SlowFlush,
    Voms,
}

impl Part {
    const ALL: [Self; 17] = [
        Self::Empty,
        Self::Tokens,
        Self::Grants,
        Self::FollowerTokens,
        Self::Introspection,
        Self::Durable,
        Self::Store,
        Self::Tls,
        Self::Code,
        Self::Refresh,
        Self::Assertions,
        Self::Scim,
        Self::SignIn,
        Self::Failover,
        Self::LoadCurve,
        Self::SlowFlush,
        Self::Voms,
    ];

    const fn name(self) -> &'static str {
        match self {
            Self::Empty => "empty",
            Self::Tokens => "tokens",
            Self::Grants => "grants",
            Self::FollowerTokens => "follower-tokens",
            Self::Introspection => "introspection",
            Self::Durable => "durable",
            Self::Store => "store",
            Self::Tls => "tls",
            Self::Code => "code",
            Self::Refresh => "refresh",
            Self::Assertions => "assertions",
            Self::Scim => "scim",
            Self::SignIn => "sign-in",
            Self::Failover => "failover",
            Self::LoadCurve => "load-curve",
            Self::SlowFlush => "slow-flush",
            Self::Voms => "voms",
        }
    }

    /// Returns whether the suite uses the three-node cluster that several suites share.
    const fn three_nodes(self) -> bool {
        !matches!(self, Self::Empty | Self::Tokens | Self::Grants | Self::Store | Self::Voms)
    }

    /// Returns whether the suite needs signed-in users.
    const fn people(self) -> bool {
        matches!(
            self,
            Self::Introspection | Self::Code | Self::Refresh | Self::Assertions | Self::SignIn | Self::SlowFlush
        )
    }
}

/// The suites selected to run.
#[derive(Clone, Debug)]
pub(crate) struct Parts(Vec<Part>);

impl Parts {
    pub(crate) fn all() -> Self {
        Self(Part::ALL.to_vec())
    }

    /// Parses a comma-separated list of suite names.
    ///
    /// # Errors
    /// When a name is unknown.
    pub(crate) fn parse(text: &str) -> anyhow::Result<Self> {
        let find = |name: &str| Part::ALL.into_iter().find(|part| part.name() == name);
        let part =
            |name| find(name).with_context(|| format!("unknown suite {name:?}: expected one of {}", Part::ALL.map(Part::name).join(", ")));
        text.split(',').map(part).collect::<anyhow::Result<_>>().map(Self)
    }

    pub(crate) fn have(&self, part: Part) -> bool {
        self.0.contains(&part)
    }

    pub(crate) fn have_any(&self, parts: &[Part]) -> bool {
        parts.iter().any(|part| self.have(*part))
    }

    /// Returns whether any selected suite uses the three-node cluster.
    pub(crate) fn three_nodes(&self) -> bool {
        self.0.iter().any(|part| part.three_nodes())
    }

    /// Returns whether any selected suite needs signed-in users.
    pub(crate) fn people(&self) -> bool {
        self.0.iter().any(|part| part.people())
    }
}

#[cfg(test)]
mod tests {
    use super::{Part, Parts};

    #[test]
    fn parts_are_named_with_commas_between_them() {
        let parts = Parts::parse("store,tokens").unwrap();
        assert!(parts.have(Part::Store) && parts.have_any(&[Part::Scim, Part::Tokens]) && !parts.three_nodes());
        assert!(Parts::parse("sign-in").unwrap().people());
        for wrong in ["", "store,", "Store", "store tokens"] {
            assert!(Parts::parse(wrong).is_err(), "{wrong:?}");
        }
    }
}
