//! A refresh token, authorization code, device code, assertion, proof of possession, pushed
//! authorization request or second-factor code can be used only once. A confidential client that presents its refresh
//! token again within the grace period gets the same successor, and a device that polls again gets the same refresh
//! token.

use std::collections::BTreeSet;

use super::TimeInterval;
use crate::invariant;
use crate::verdict::Violation;

/// The kind of a single-use credential.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum CredentialKind {
    AuthorizationCode,
    /// A service's assertion.
    ClientAssertion,
    /// A code from an authenticator app, or a recovery code.
    MfaCode,
    /// A proof that a client holds a key.
    DpopProof,
    /// The request URI of a pushed authorization request.
    PushedRequestUri,
    /// A public client's refresh token.
    PublicRefreshToken,
    /// A confidential client's refresh token.
    ConfidentialRefreshToken,
    /// A device code that its user has approved.
    DeviceCode,
}

/// The outcome of presenting a credential.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum RedemptionOutcome {
    /// The credential was accepted.
    Granted { refresh_token: Option<String> },
    /// The request was rejected.
    Rejected,
    /// There was no conclusive response.
    Unknown,
}

/// All presentations of one code or token.
#[derive(Clone, Debug)]
pub(crate) struct CredentialHistory {
    pub(crate) kind: CredentialKind,
    pub(crate) attempts: Vec<(TimeInterval, RedemptionOutcome)>,
}

impl CredentialHistory {
    /// Returns whether the credential was presented more than once, concurrently or in sequence.
    pub(crate) fn is_contended(&self) -> bool {
        self.attempts.len() > 1
    }

    /// Returns whether the credential was accepted at least once.
    pub(crate) fn was_accepted(&self) -> bool {
        self.attempts.iter().any(|(_, outcome)| matches!(outcome, RedemptionOutcome::Granted { .. }))
    }

    /// Returns a violation if the credential was accepted too often.
    pub(crate) fn check(&self) -> Option<Violation> {
        let granted: Vec<Option<&str>> = self
            .attempts
            .iter()
            .filter_map(|(_, outcome)| {
                if let RedemptionOutcome::Granted { refresh_token } = outcome {
                    Some(refresh_token.as_deref())
                } else {
                    None
                }
            })
            .collect();
        let times = self.attempts.len();
        match self.kind {
            CredentialKind::AuthorizationCode if granted.len() > 1 => Some(Violation::new(
                invariant::CREDENTIAL_SINGLE_USE,
                format!("a code presented {times} times was redeemed {} times", granted.len()),
            )),
            CredentialKind::PublicRefreshToken if granted.len() > 1 => Some(Violation::new(
                invariant::REFRESH_TOKEN_SINGLE_USE,
                format!("a refresh token presented {times} times was accepted {} times", granted.len()),
            )),
            CredentialKind::ConfidentialRefreshToken if granted.iter().collect::<BTreeSet<_>>().len() > 1 => {
                Some(Violation::new(
                    invariant::REFRESH_TOKEN_SINGLE_USE,
                    format!("a refresh token presented {times} times has several successors"),
                ))
            }
            CredentialKind::ClientAssertion if granted.len() > 1 => Some(Violation::new(
                invariant::CREDENTIAL_SINGLE_USE,
                format!("an assertion presented {times} times was accepted {} times", granted.len()),
            )),
            CredentialKind::MfaCode if granted.len() > 1 => Some(Violation::new(
                invariant::CREDENTIAL_SINGLE_USE,
                format!("a second-factor code presented {times} times was accepted {} times", granted.len()),
            )),
            CredentialKind::DpopProof if granted.len() > 1 => Some(Violation::new(
                invariant::CREDENTIAL_SINGLE_USE,
                format!("a proof presented {times} times was accepted {} times", granted.len()),
            )),
            CredentialKind::PushedRequestUri if granted.len() > 1 => Some(Violation::new(
                invariant::CREDENTIAL_SINGLE_USE,
                format!("a pushed authorization request produced {} codes", granted.len()),
            )),
            CredentialKind::DeviceCode if granted.iter().collect::<BTreeSet<_>>().len() > 1 => Some(Violation::new(
                invariant::DEVICE_CODE_SINGLE_USE,
                format!("a device code presented {times} times produced several refresh tokens"),
            )),
            CredentialKind::AuthorizationCode
            | CredentialKind::ClientAssertion
            | CredentialKind::MfaCode
            | CredentialKind::DpopProof
            | CredentialKind::PushedRequestUri
            | CredentialKind::PublicRefreshToken
            | CredentialKind::ConfidentialRefreshToken
            | CredentialKind::DeviceCode => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::interval;
    use super::*;

    fn check(kind: CredentialKind, attempts: &[RedemptionOutcome]) -> Option<&'static str> {
        let attempts = attempts.iter().map(|outcome| (interval(0, 1), outcome.clone())).collect();
        CredentialHistory { kind, attempts }.check().map(|violation| violation.invariant)
    }

    #[test]
    fn second_success_is_a_violation_unless_it_repeats_the_successor_within_the_grace_period() {
        let first_grant = RedemptionOutcome::Granted { refresh_token: Some("1".to_owned()) };
        let second_grant = RedemptionOutcome::Granted { refresh_token: Some("2".to_owned()) };
        assert_eq!(
            check(
                CredentialKind::AuthorizationCode,
                &[first_grant.clone(), RedemptionOutcome::Rejected, RedemptionOutcome::Unknown]
            ),
            None
        );
        assert_eq!(
            check(CredentialKind::AuthorizationCode, &[first_grant.clone(), first_grant.clone()]),
            Some(invariant::CREDENTIAL_SINGLE_USE)
        );
        assert_eq!(check(CredentialKind::ClientAssertion, &[first_grant.clone(), RedemptionOutcome::Rejected]), None);
        assert_eq!(
            check(CredentialKind::ClientAssertion, &[first_grant.clone(), first_grant.clone()]),
            Some(invariant::CREDENTIAL_SINGLE_USE)
        );
        assert_eq!(
            check(CredentialKind::MfaCode, &[first_grant.clone(), first_grant.clone()]),
            Some(invariant::CREDENTIAL_SINGLE_USE)
        );
        assert_eq!(
            check(CredentialKind::PublicRefreshToken, &[first_grant.clone(), first_grant.clone()]),
            Some(invariant::REFRESH_TOKEN_SINGLE_USE)
        );
        assert_eq!(check(CredentialKind::ConfidentialRefreshToken, &[first_grant.clone(), first_grant.clone()]), None);
        assert_eq!(
            check(CredentialKind::DeviceCode, &[first_grant.clone(), first_grant.clone(), RedemptionOutcome::Rejected]),
            None
        );
        assert_eq!(
            check(CredentialKind::DeviceCode, &[first_grant.clone(), second_grant.clone()]),
            Some(invariant::DEVICE_CODE_SINGLE_USE)
        );
        assert_eq!(
            check(CredentialKind::ConfidentialRefreshToken, &[first_grant, second_grant]),
            Some(invariant::REFRESH_TOKEN_SINGLE_USE)
        );
    }
}
