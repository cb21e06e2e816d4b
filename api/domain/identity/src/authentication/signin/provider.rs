//! Sign-in at an upstream identity provider.

use raft_store_core::{Read as _, StoredRecord, Timestamp, Tx, TxDecision};

use super::device_cookie::DeviceToken;
use super::last_login;
use super::outcome::{NewSession, SignInContext, SignInProgress, start_with_evidence};
use crate::access::Caller;
use crate::authentication::required_action::or_admission_step;
use crate::authentication::session::{Amr, AuthenticationEvidence, UpstreamEvidence};
use crate::ids::SourceId;
use crate::realms::realm::Realms;
use crate::tokens::token::UserAuthentication;
use crate::users::access_blocker::{self, AccessBlocker, AccessMethod};
use crate::users::user::Users;
use crate::{RecordKey as _, TxResult, fail};

/// A verified response of an upstream provider.
#[derive(Clone, Debug)]
pub struct ProviderSignIn<'a> {
    /// The provider's identity source.
    pub source: &'a SourceId,
    /// When the user authenticated at the provider, if it said so.
    pub authenticated_at: Option<Timestamp>,
    /// The details to keep with the session. Its source and time of arrival are filled in.
    pub details: UpstreamEvidence,
}

impl ProviderSignIn<'_> {
    fn to_evidence(&self, tx: &Tx<'_>, method: Amr) -> AuthenticationEvidence {
        let now = tx.now();
        if tx.level() < UpstreamEvidence::SINCE {
            return AuthenticationEvidence::new(method, now);
        }
        let details = UpstreamEvidence { source: self.source.to_string(), received_ms: now.0, ..self.details.clone() };
        AuthenticationEvidence {
            upstream: (method == Amr::External).then(|| Box::new(details)),
            ..AuthenticationEvidence::new(method, self.authenticated_at.map_or(Timestamp(0), |time| time.min(now)))
        }
    }
}

/// Creates a session for a user whom a provider has just authenticated, or a pending sign-in if an action is required.
/// The caller has verified the provider's response, and has read the user in this transaction. `device` is the cookie
/// of a browser that may have signed in before.
///
/// # Errors
/// Inner error: an access blocker that the user cannot resolve themselves. Nothing is written in that case.
pub fn with_provider(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    user: StoredRecord<Users>,
    sign_in: &ProviderSignIn<'_>,
    new: &NewSession,
    device: Option<&str>,
    caller: &Caller,
) -> TxResult<SignInProgress, AccessBlocker> {
    if let Some(blocker) = access_blocker::find(tx, &user, AccessMethod::PendingSignIn)? {
        return fail(blocker);
    }
    let id = user.id();
    let previous_login = last_login::last_login(tx, &realm.key, id)?;
    let required_action = access_blocker::find_after_proof(tx, &user, &new.params.amr)?;
    let subject = UserAuthentication { user: id, amr: &new.params.amr, upstream_acr: &sign_in.details.acr };
    let required_action = or_admission_step(required_action, tx, realm, subject, &[])?;
    if required_action.is_none() {
        last_login::record_login(tx, &realm.key, id)?;
    }
    let device = device.map(|text| DeviceToken::verify(tx, &realm.key, id, text)).transpose()?.flatten();
    let context = SignInContext {
        user,
        previous_login,
        required_action,
        device,
        certificate: None,
        source: Some(sign_in.source),
    };
    let evidence = new.params.amr.iter().map(|method| sign_in.to_evidence(tx, *method)).collect();
    Ok(TxDecision::Commit(Ok(start_with_evidence(tx, realm, context, new, evidence, caller)?)))
}
