//! The parameters of a report.

use std::str::FromStr;

use crate::error::AuthorizationError;
use crate::find;

/// The parameter values of a report, by name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReportParameters(Vec<(String, String)>);

impl<N: Into<String>, V: Into<String>> FromIterator<(N, V)> for ReportParameters {
    fn from_iter<I: IntoIterator<Item = (N, V)>>(pairs: I) -> Self {
        Self(
            pairs
                .into_iter()
                .map(|(name, value)| (name.into(), value.into()))
                .filter(|(_, value)| !value.is_empty())
                .collect(),
        )
    }
}

impl ReportParameters {
    pub(super) fn get(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    pub(super) fn required(&self, name: &'static str) -> Result<&str, AuthorizationError> {
        self.get(name).ok_or_else(|| AuthorizationError::invalid_field(name, "is required for this report"))
    }

    pub(super) fn number<T: FromStr>(&self, name: &'static str) -> Result<Option<T>, AuthorizationError> {
        self.get(name)
            .map(|text| {
                text.trim().parse().map_err(|_| AuthorizationError::invalid_field(name, "must be a whole number"))
            })
            .transpose()
    }

    /// Rejects parameters that the report would ignore, because the caller would mistake an unfiltered list for a
    /// filtered one.
    pub(super) fn reject_unknown(&self, allowed_names: &[&str]) -> Result<(), AuthorizationError> {
        match self.0.iter().find(|(name, _)| name != "after" && !allowed_names.contains(&name.as_str())) {
            Some((name, _)) => Err(AuthorizationError::invalid_field(
                "parameter",
                format!("this report has no parameter {}", find::truncate_for_error(name)),
            )),
            None => Ok(()),
        }
    }
}
