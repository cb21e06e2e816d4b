//! Changes of clients that restrict access.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Table as _};

use super::{AccessReduction, ComparisonResult, Restriction, StateComparison, join_applicable};
use crate::clients::client::registration::{ClientOwner, ClientOwners};
use crate::clients::client::{self, Client, Clients, locked_fields};
use crate::clients::workload::WorkloadIssuers;
use crate::ids::{ClientId, RealmId};
use crate::restore::diff::RowChange;
use crate::restore::reapply::find_credential_conflict;
use crate::restore::revocation::{RevocationTarget, Revocations};
use crate::restore::revocation_kind::RevocationKind;
use crate::tokens::custom_claim::{ClaimOwner, ClaimSets};

/// Fields that only describe a client, lists that are compared by their entries, and credentials, which a restore keeps.
/// A change of any other field is reported.
const NOT_COMPARED: [&str; 8] = [
    "client_description",
    "client_uri",
    "tos_uri",
    "policy_uri",
    "redirect_uris",
    "post_logout_redirect_uris",
    "workload_issuer",
    "workload_claims",
];

// `woad_settings::client_fields!` below calls this with every entry of its list.
macro_rules! declare {
    ($($(#[$($_attribute:tt)+])+ $name:ident: $_type:ty,)*) => {
        fn changed_fields(before: &Client, after: &Client) -> Vec<(bool, &'static str)> {
            vec![$((before.$name != after.$name, stringify!($name))),*]
        }
    };
}
woad_settings::client_fields!(declare);

fn describe_removed<'a>(
    description: &str,
    before: impl IntoIterator<Item = &'a str>,
    after: &[&str],
) -> (bool, String) {
    let removed: Vec<&str> = before.into_iter().filter(|entry| !after.contains(entry)).collect();
    (!removed.is_empty(), format!("{description} removed: {}", removed.join(" ")))
}

fn redirect_uris(client: &Client) -> Vec<&str> {
    client.redirect_uris.iter().chain(&client.post_logout_redirect_uris).map(String::as_str).collect()
}

fn describe_changes(before: &Client, after: &Client) -> Option<String> {
    let has_lost = |before: &[i32], after: &[i32]| before.iter().any(|entry| !after.contains(entry));
    let trust_anchor = |client: &Client| client.trust.as_ref().map(|trust| trust.anchor.clone());
    let follows_document = |field: &str| before.follows_document(field) && after.follows_document(field);
    // The restored client's next request derives these again from the scopes that are open to registration.
    let has_derived_scopes = follows_document(locked_fields::SCOPE);
    let has_derived_grants = has_derived_scopes
        && follows_document(locked_fields::GRANT_TYPES)
        && before.document.as_ref().is_some_and(|status| !status.requests_refresh_grant);
    let mut fields = changed_fields(before, after);
    fields.extend([
        (!has_derived_grants && has_lost(&before.grant_types, &after.grant_types), "grant_types"),
        (has_lost(&before.response_types, &after.response_types), "response_types"),
        (before.code_challenge_method != after.code_challenge_method, "code_challenge_method"),
        (
            before.token_endpoint_auth_signing_alg != after.token_endpoint_auth_signing_alg,
            "token_endpoint_auth_signing_alg",
        ),
        (
            before.has_legacy_role_access() && !after.has_legacy_role_access() && after.role_audiences.is_empty(),
            "role_audiences",
        ),
        (before.saml != after.saml, "SAML settings"),
        (trust_anchor(before) != trust_anchor(after), "trust anchor"),
    ]);
    fields.retain(|(differs, name)| *differs && !NOT_COMPARED.contains(name));
    let names: Vec<&str> = fields.iter().map(|(_, name)| *name).collect();
    join_applicable([
        describe_removed(
            "scopes",
            before.scope.split_whitespace().filter(|_| !has_derived_scopes),
            &after.scope.split_whitespace().collect::<Vec<_>>(),
        ),
        describe_removed("redirect URIs", redirect_uris(before), &redirect_uris(after)),
        (!names.is_empty(), format!("changed: {}", names.join(", "))),
    ])
}

#[expect(clippy::unnecessary_wraps, reason = "every comparator has the same signature")]
pub(crate) fn compare_client(states: &StateComparison<'_>, change: &RowChange<Clients>) -> ComparisonResult {
    let (realm, id) = &change.key;
    let is_reverted = |kind| !states.is_revoked(kind, realm, &RevocationTarget::Client(id.clone()));
    let description = match (&change.before, &change.after) {
        // The next consent would create the client again, without the administrator's changes.
        (None, Some(after)) if after.overrides_document() => {
            let changes = join_applicable([
                (!after.active && is_reverted(RevocationKind::ClientSuspension), "suspended"),
                (after.customises_document(), "restricted or changed"),
            ]);
            changes.map(|changes| format!("created from its metadata document, then {changes}"))
        }
        (None, _) => None,
        (Some(_), None) => is_reverted(RevocationKind::ClientDeletion).then(|| "removed".to_owned()),
        (Some(before), Some(after)) => {
            let is_disabled = before.active && !after.active && is_reverted(RevocationKind::ClientSuspension);
            let settings = describe_changes(before, after);
            join_applicable([
                (is_disabled, "disabled"),
                (before.created_ms != after.created_ms, "replaced by a new client with the same id"),
                (settings.is_some(), settings.as_deref().unwrap_or_default()),
            ])
        }
    };
    Ok(description.map(|description| AccessReduction::new(format!("client {id}: {description}"))))
}

/// Finds a new owner, whose status and policies limit the scopes that the owners chose. They may still know the secret.
pub(crate) fn compare_owner(states: &StateComparison<'_>, change: &RowChange<ClientOwners>) -> ComparisonResult {
    let (realm, id, _) = &change.key;
    let is_accountable = |owner: &Option<ClientOwner>| owner.as_ref().is_some_and(|owner| !owner.by_consent);
    let is_limiting = is_accountable(&change.after)
        && !is_accountable(&change.before)
        && client::get(states.restore_point, realm, id)?
            .is_some_and(|client| client.row.can_act_for_itself() && !client.row.owner_scope.is_empty());
    Ok(is_limiting
        .then(|| AccessReduction::new(format!("client {id}: got another owner, whose access limits its scopes"))))
}

/// Reports every change of custom claims, because a service may deny access by a claim or by its absence.
pub(crate) fn compare_claim_set(states: &StateComparison<'_>, change: &RowChange<ClaimSets>) -> ComparisonResult {
    let (realm, ..) = &change.key;
    let owner = ClaimOwner::from_key(&change.key)?;
    if let ClaimOwner::Client(id) = &owner
        && !states.has_client(realm, id)?
    {
        return Ok(None);
    }
    Ok((change.before != change.after).then(|| AccessReduction::new(format!("custom claims of {owner}: changed"))))
}

#[expect(clippy::unnecessary_wraps, reason = "every comparator has the same signature")]
pub(crate) fn compare_workload_issuer(
    states: &StateComparison<'_>,
    change: &RowChange<WorkloadIssuers>,
) -> ComparisonResult {
    let (realm, name) = &change.key;
    let target = RevocationTarget::WorkloadIssuer(name.as_str().into());
    let is_reverted = !states.is_revoked(RevocationKind::WorkloadIssuer, realm, &target);
    let description = match (&change.before, &change.after) {
        (None, _) => None,
        (Some(_), None) => is_reverted.then(|| "removed".to_owned()),
        (Some(before), Some(after)) => join_applicable([
            (is_reverted && !before.has_same_keys(after), "its URL or keys changed"),
            (after.max_lifetime_seconds < before.max_lifetime_seconds, "its maximum lifetime was shortened"),
        ]),
    };
    Ok(description.map(|description| AccessReduction::new(format!("workload issuer {name}: {description}"))))
}

/// Lists the clients that are left without credentials, because their latest ones do not fit the restored state.
pub(in crate::restore) fn list_credential_conflicts(
    states: &StateComparison<'_>,
    revocations: &Revocations,
) -> Result<Vec<Restriction>, AbortError> {
    let copying = revocations.iter().filter(|revocation| {
        matches!(revocation.kind, RevocationKind::ClientSecret | RevocationKind::ClientDeletion)
            && !revocations.distrusted_credentials.contains(revocation)
    });
    let mut restrictions = Vec::new();
    for (realm, target) in copying.map(|revocation| (&*revocation.realm, &revocation.target)).collect::<BTreeSet<_>>() {
        if let (Ok(realm), RevocationTarget::Client(id)) = (RealmId::parse(realm), target)
            && let Some(restored) = client::get(states.restore_point, &realm, id)?
            && let Some(last) = client::get(states.last_state, &realm, id)?
            && let Some(reason) = find_credential_conflict(states.restore_point, &realm, &restored.row, &last.row)?
        {
            let reduction =
                AccessReduction::new(format!("client {id}: {reason}, so it has no credentials until you set them"));
            restrictions.extend(states.build_restriction(Some(&realm), Clients::NAME, reduction)?);
        }
    }
    Ok(restrictions)
}

/// Returns a warning if a client returns to a workload issuer that it had left, and that keeps a later URL or keys.
pub(super) fn describe_new_issuer_keys(
    states: &StateComparison<'_>,
    realm: &RealmId,
    id: &ClientId,
) -> Result<Option<String>, AbortError> {
    let Some(restored) = client::get(states.restore_point, realm, id)? else { return Ok(None) };
    let name = restored.row.workload_issuer;
    let has_left = client::get(states.last_state, realm, id)?.is_none_or(|last| last.row.workload_issuer != name);
    let issuer = RevocationTarget::WorkloadIssuer(name.as_str().into());
    Ok((has_left && states.is_revoked(RevocationKind::WorkloadIssuer, realm, &issuer))
        .then(|| format!("; it returns to the workload issuer {name}, whose URL or keys have changed: check them")))
}
