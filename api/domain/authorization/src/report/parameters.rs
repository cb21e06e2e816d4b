//! The parameters of a report.

use std::str::FromStr;

use crate::find;
use crate::refused::Refused;

/// The parameter values of a report, by name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Parameters(Vec<(String, String)>);

impl<N: Into<String>, V: Into<String>> FromIterator<(N, V)> for Parameters {
    fn from_iter<I: IntoIterator<Item = (N, V)>>(all: I) -> Self {
        Self(
            all.into_iter()
                .map(|(name, value)| (name.into(), value.into()))
                .filter(|(_, value)| !value.is_empty())
                .collect(),
        )
    }
}

impl Parameters {
    pub(super) fn get(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|(known, _)| known == name).map(|(_, value)| value.as_str())
    }

    pub(super) fn required(&self, name: &'static str) -> Result<&str, Refused> {
        self.get(name).ok_or_else(|| Refused::field(name, "is required for this report"))
    }

    pub(super) fn number<T: FromStr>(&self, name: &'static str) -> Result<Option<T>, Refused> {
        self.get(name)
            .map(|text| text.trim().parse().map_err(|_| Refused::field(name, "must be a whole number")))
            .transpose()
    }

    /// Rejects parameters that the report would ignore, because the caller would mistake an unfiltered list for a
    /// filtered one.
    pub(super) fn are_among(&self, known: &[&str]) -> Result<(), Refused> {
        match self.0.iter().find(|(name, _)| name != "after" && !known.contains(&name.as_str())) {
            Some((name, _)) => {
                Err(Refused::field("parameter", format!("this report has no parameter {}", find::quoted(name))))
            }
            None => Ok(()),
        }
    }
}
