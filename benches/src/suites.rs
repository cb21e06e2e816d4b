//! Selects the benchmarks to run.

use anyhow::Context as _;

/// A group of benchmarks that run together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Suite {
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

impl Suite {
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
    const fn needs_three_nodes(self) -> bool {
        !matches!(self, Self::Empty | Self::Tokens | Self::Grants | Self::Store | Self::Voms)
    }

    /// Returns whether the suite needs signed-in users.
    const fn needs_users(self) -> bool {
        matches!(
            self,
            Self::Introspection | Self::Code | Self::Refresh | Self::Assertions | Self::SignIn | Self::SlowFlush
        )
    }
}

/// The suites selected to run.
#[derive(Clone, Debug)]
pub(crate) struct SuiteSelection(Vec<Suite>);

impl SuiteSelection {
    pub(crate) fn all() -> Self {
        Self(Suite::ALL.to_vec())
    }

    /// Parses a comma-separated list of suite names.
    ///
    /// # Errors
    /// When a name is unknown.
    pub(crate) fn parse(text: &str) -> anyhow::Result<Self> {
        let find = |name: &str| Suite::ALL.into_iter().find(|suite| suite.name() == name);
        let parse_suite = |name| {
            find(name).with_context(|| {
                format!("unknown suite {name:?}: expected one of {}", Suite::ALL.map(Suite::name).join(", "))
            })
        };
        text.split(',').map(parse_suite).collect::<anyhow::Result<_>>().map(Self)
    }

    pub(crate) fn contains(&self, suite: Suite) -> bool {
        self.0.contains(&suite)
    }

    pub(crate) fn contains_any(&self, suites: &[Suite]) -> bool {
        suites.iter().any(|suite| self.contains(*suite))
    }

    /// Returns whether any selected suite uses the three-node cluster.
    pub(crate) fn needs_three_nodes(&self) -> bool {
        self.0.iter().any(|suite| suite.needs_three_nodes())
    }

    /// Returns whether any selected suite needs signed-in users.
    pub(crate) fn needs_users(&self) -> bool {
        self.0.iter().any(|suite| suite.needs_users())
    }
}

#[cfg(test)]
mod tests {
    use super::{Suite, SuiteSelection};

    #[test]
    fn suites_are_parsed_from_a_comma_separated_list() {
        let suites = SuiteSelection::parse("store,tokens").unwrap();
        assert!(
            suites.contains(Suite::Store)
                && suites.contains_any(&[Suite::Scim, Suite::Tokens])
                && !suites.needs_three_nodes()
        );
        assert!(SuiteSelection::parse("sign-in").unwrap().needs_users());
        for wrong in ["", "store,", "Store", "store tokens"] {
            assert!(SuiteSelection::parse(wrong).is_err(), "{wrong:?}");
        }
    }
}
