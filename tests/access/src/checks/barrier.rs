//! Nothing is issued past a sign-in rule that denies a user, or past a hook that has not answered.

use woad_identity::UserId;

use crate::outcome::{CheckResult, Violation, attempt};
use crate::world::{Admission, PORTAL, SecretKind, Stage, World};

/// A rule that denies the user, or a hook that never answers.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Barrier<'a> {
    RealmRule,
    ClientRule(&'a str),
    SignInHook,
    TokenHook(&'a str),
}

impl Barrier<'_> {
    /// See `docs/administer/sign-in-rules.md` and `docs/integrate/hooks.md`.
    fn forbids(self, Admission { secret, stage }: &Admission) -> bool {
        match (self, stage) {
            (
                Self::RealmRule,
                Stage::SignIn | Stage::ProviderSignIn | Stage::Authorization | Stage::TokenIssue(_) | Stage::Voms(_),
            )
            | (Self::SignInHook, Stage::SignIn | Stage::ProviderSignIn) => true,
            (Self::SignInHook, Stage::TokenIssue(_)) => {
                matches!(secret.kind, SecretKind::Password | SecretKind::Certificate)
            }
            (Self::ClientRule(id) | Self::TokenHook(id), Stage::TokenIssue(token)) => {
                token.client == id || token.audience == id
            }
            _ => false,
        }
    }
}

/// Lets the user try all their credentials, on a copy of the world.
pub(crate) fn check_barrier(world: &World, user: UserId, barrier: Barrier<'_>) -> CheckResult {
    let mut copy = world.fork();
    copy.try_secrets(Some(user), |_| true)?;
    copy.try_first_factors(user)?;
    if let Barrier::ClientRule(audience) | Barrier::TokenHook(audience) = barrier {
        attempt(copy.request_direct_grant(user, SecretKind::Password, PORTAL))?;
        attempt(
            copy.wallet.latest(user, SecretKind::RefreshToken).and_then(|token| copy.refresh(&token, Some(audience))),
        )?;
    }
    copy.journal.admissions.iter().find(|admission| barrier.forbids(admission)).map_or(
        Ok(()),
        |Admission { secret, stage }| {
            Err(Violation::new(
                "rule or hook",
                format!("the {:?} of {user:?} got past the {barrier:?}\n{stage:?}", secret.kind),
            ))
        },
    )
}
