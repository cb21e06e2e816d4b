//! Changes of users, their credentials and their requests that restrict access.

use raft_store_core::Read as _;

use super::{AccessReduction, ComparisonResult, StateComparison, join_applicable};
use crate::authentication::password::Passwords;
use crate::lifecycle::aup::SIGNATURE_REQUESTED;
use crate::lifecycle::invitation::Invitations;
use crate::lifecycle::registration::{RegistrationRequests, RequestStatus};
use crate::restore::diff::RowChange;
use crate::restore::lost_access::was_suspended;
use crate::restore::reapply::has_lost_identity;
use crate::restore::revocation::RevocationTarget;
use crate::restore::revocation_kind::RevocationKind;
use crate::tokens::consent::{ConsentEntry, Consents};
use crate::users::user::{User, Users};

fn has_lost<T: PartialEq>(before: &[T], after: &[T]) -> bool {
    before.iter().any(|entry| !after.contains(entry))
}

fn identity_source(user: &User) -> Option<(&str, &str)> {
    user.managed.as_ref().map(|managed| (managed.source_id.as_str(), managed.external_id.as_str()))
}

pub(crate) fn compare_user(states: &StateComparison<'_>, change: &RowChange<Users>) -> ComparisonResult {
    let (realm, id) = &change.key;
    let (Some(before), Some(after), true) = (&change.before, &change.after, states.has_user(realm, *id)?) else {
        return Ok(None);
    };
    let is_reverted = |kind| !states.is_revoked(kind, realm, &RevocationTarget::User(*id));
    // Anyone with access to the old mailbox can reset the password again.
    let lost_email = before.emails.iter().any(|old| after.emails.iter().all(|new| new.value != old.value));
    let lost_claims = has_lost(&before.assurance, &after.assurance)
        || (!before.home_organization.is_empty() && before.home_organization != after.home_organization)
        || has_lost(&before.roles, &after.roles)
        || has_lost(&before.entitlements, &after.entitlements)
        || (!before.affiliation.is_empty() && before.affiliation != after.affiliation);
    let has_new_primary_email = before
        .primary_email()
        .is_some_and(|old| !lost_email && after.primary_email().is_some_and(|new| new.value != old.value));
    // After the restore, an administrator can resume this user although the source has suspended them.
    let is_suspended_twice =
        before.is_suspended_locally() && !before.is_suspended_by_source() && after.is_suspended_by_source();
    let is_asked_to_sign = |user: &User| user.aup_signed_ms == SIGNATURE_REQUESTED;
    let is_missing = |user: &User| user.managed.as_ref().is_some_and(|managed| managed.missing);
    let parts = [
        (was_suspended(before, after)? && is_reverted(RevocationKind::Suspension), "suspended"),
        (is_suspended_twice, "also suspended by the identity source"),
        (is_missing(after) && !is_missing(before), "no longer found at the identity source"),
        (lost_email, "an email address was removed"),
        (has_new_primary_email, "the primary email address changed"),
        (before.user_name != after.user_name, "renamed"),
        // Policies can deny by an attribute or label, so an added attribute or label is reported too.
        (before.attributes != after.attributes, "attributes changed"),
        (before.labels != after.labels, "labels changed"),
        (lost_claims, "an affiliation, assurance, entitlement or SCIM role was removed"),
        (
            has_lost_identity(before, after) && is_reverted(RevocationKind::Identity),
            "a certificate or linked account was replaced",
        ),
        (identity_source(before) != identity_source(after), "the identity source changed"),
        (
            after.aup_signed_ms < before.aup_signed_ms || (is_asked_to_sign(after) && !is_asked_to_sign(before)),
            "asked to sign the acceptable use policy again",
        ),
        (before.service_account && !after.service_account, "no longer a service account"),
    ];
    Ok(join_applicable(parts).map(|change| AccessReduction::for_user(*id, change)))
}

/// Finds a removed password. A move to an identity source removes the password without a separate audit event.
pub(crate) fn compare_password(states: &StateComparison<'_>, change: &RowChange<Passwords>) -> ComparisonResult {
    let (realm, id) = &change.key;
    let is_reverted = change.after.is_none()
        && states.has_user(realm, *id)?
        && !states.is_revoked(RevocationKind::Password, realm, &RevocationTarget::User(*id));
    Ok(is_reverted.then(|| AccessReduction::for_user(*id, "the password was removed")))
}

/// Finds a restricted consent. A new consent replaces the earlier one, which may have covered more scopes.
#[expect(clippy::unnecessary_wraps, reason = "every comparator has the same signature")]
pub(crate) fn compare_consent(states: &StateComparison<'_>, change: &RowChange<Consents>) -> ComparisonResult {
    let (realm, id, client) = &change.key;
    let (Some(before), Some(after)) = (&change.before, &change.after) else { return Ok(None) };
    let is_covered = |old: &ConsentEntry| {
        let approvals_for_uri = || after.approvals.iter().filter(|new| new.redirect_uri == old.redirect_uri);
        old.scope
            .split_whitespace()
            .all(|scope| approvals_for_uri().any(|new| new.scope.split_whitespace().any(|entry| entry == scope)))
    };
    let is_live = |old: &&ConsentEntry| old.expires_ms == 0 || old.expires_ms > states.last_state.now().0;
    let is_reverted = !before.approvals.iter().filter(is_live).all(is_covered)
        && !states.is_revoked(
            RevocationKind::Consent,
            realm,
            &RevocationTarget::Consent(Box::new((*id, client.clone()))),
        );
    Ok(is_reverted
        .then(|| AccessReduction::for_user(*id, format!("the consent to client {client} covers fewer scopes"))))
}

pub(crate) fn compare_registration_request(
    _: &StateComparison<'_>,
    change: &RowChange<RegistrationRequests>,
) -> ComparisonResult {
    let (Some(before), Some(after)) = (&change.before, &change.after) else { return Ok(None) };
    let is_rejected = before.status()? != RequestStatus::Rejected && after.status()? == RequestStatus::Rejected;
    let has_new_link =
        !before.link_hash.is_empty() && !after.link_hash.is_empty() && before.link_hash != after.link_hash;
    let parts = [(is_rejected, "rejected"), (has_new_link, "its confirmation link was replaced")];
    Ok(join_applicable(parts)
        .map(|description| AccessReduction::new(format!("request {}: {description}", change.key.1))))
}

/// Finds rejected requests to use an invitation with another email address. Invitations that are no longer valid are
/// deleted again instead.
pub(crate) fn compare_invitation(_: &StateComparison<'_>, change: &RowChange<Invitations>) -> ComparisonResult {
    let (Some(before), Some(after)) = (&change.before, &change.after) else { return Ok(None) };
    let rejected =
        before.claimant()?.filter(|_| before.claimant != after.claimant && before.token_hash == after.token_hash);
    Ok(rejected.map(|user| {
        AccessReduction::for_user(
            user,
            format!("the request to use invitation {} was rejected or replaced", change.key.1),
        )
    }))
}
