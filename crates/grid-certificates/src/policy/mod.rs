//! Signing policies: the subjects that a CA may certify, read from the files next to its certificate.
//!
//! Two formats are in use, and grid packages ship both: `*.signing_policy`, defined by Globus, and `*.namespaces`,
//! defined by the CAs themselves.

mod namespaces;
mod pattern;
mod signing_policy;

use crate::name::CertificateName;
use pattern::SubjectPattern;

pub(crate) use namespaces::parse_namespaces;
pub(crate) use signing_policy::parse_signing_policy;

/// Maximum number of rules in one file.
const MAX_RULES: usize = 1000;

/// Alternative attribute keywords, each with the keyword that current OpenSSL uses.
const KEYWORD_ALIASES: [(&str, &str); 6] = [
    ("e", "emailaddress"),
    ("email", "emailaddress"),
    ("givenname", "gn"),
    ("streetaddress", "street"),
    ("surname", "sn"),
    ("userid", "uid"),
];

/// A rule in a policy file that permits or denies subjects for one CA.
#[derive(Clone, Debug)]
pub(crate) struct PolicyRule {
    /// The CA that the rule applies to, or `None` for the CA that the file is named after.
    issuer: Option<String>,
    permits: bool,
    subjects: SubjectPattern,
}

/// A syntax error in a policy file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {reason}")]
pub(crate) struct PolicyParseError {
    line: usize,
    reason: &'static str,
}

impl PolicyRule {
    /// Returns whether the rule applies to the CA that the file is named after. `name` is that CA's name, normalized
    /// with [`normalise_name`].
    pub(crate) fn applies_to(&self, name: &str) -> bool {
        self.issuer.as_ref().is_none_or(|issuer| issuer == name)
    }
}

/// Returns whether there is at least one rule and all rules apply to the same CA.
pub(crate) fn has_single_issuer(rules: &[PolicyRule]) -> bool {
    rules.first().is_some_and(|first| rules.iter().all(|rule| rule.issuer == first.issuer))
}

/// Returns whether a CA with these rules may certify `subject`: some rule must permit it, and no rule may deny it.
pub(crate) fn is_allowed(rules: &[PolicyRule], subject: &CertificateName) -> bool {
    let subject = normalise_name(&subject.to_slash_format());
    let matching_rules = || rules.iter().filter(|rule| rule.subjects.matches(&subject));
    matching_rules().any(|rule| rule.permits) && matching_rules().all(|rule| rule.permits)
}

/// Normalizes a slash-format name or pattern for comparison: lower case, single spaces, and current keywords.
pub(crate) fn normalise_name(name: &str) -> String {
    let name = name.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase();
    let canonicalize = |part: &str| {
        let canonical_part = part.split_once('=').and_then(|(key, value)| {
            let (_, canonical) = KEYWORD_ALIASES.iter().find(|(other, _)| *other == key)?;
            Some(format!("{canonical}={value}"))
        });
        canonical_part.unwrap_or_else(|| part.to_owned())
    };
    name.split('/').map(canonicalize).collect::<Vec<_>>().join("/")
}

/// Unescapes and normalizes a name from a policy file. Such names are copied from OpenSSL, which writes non-ASCII bytes
/// as `\xC3` and a slash in a value as `\/`.
fn normalise_escaped_name(name: &str) -> String {
    let mut out = Vec::new();
    let mut rest = name.as_bytes();
    while let Some((first, after)) = rest.split_first() {
        let (byte, remaining) = match (first, after) {
            (b'\\', [b'/', after @ ..]) => (b'/', after),
            (b'\\', [b'x', high, low, after @ ..]) => match (hex_digit(*high), hex_digit(*low)) {
                (Some(high), Some(low)) => (high << 4 | low, after),
                _ => (b'\\', rest.get(1..).unwrap_or_default()),
            },
            _ => (*first, after),
        };
        out.push(byte);
        rest = remaining;
    }
    normalise_name(&String::from_utf8_lossy(&out))
}

fn hex_digit(byte: u8) -> Option<u8> {
    char::from(byte).to_digit(16).and_then(|digit| u8::try_from(digit).ok())
}
