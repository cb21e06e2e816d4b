//! Changes of settings, identity sources, VOs and event subscriptions that may restrict access.
#![expect(clippy::unnecessary_wraps, reason = "every comparator has the same signature")]

use raft_store_core::Read as _;

use super::{AccessReduction, ComparisonResult, StateComparison, change_verb, join_applicable};
use crate::cluster_settings::{LatestSettings, SettingsVersion};
use crate::events::subscription::Subscriptions;
use crate::protocols::voms::{Vo, Vos};
use crate::realms::realm::{Realm, Realms};
use crate::restore::diff::RowChange;
use crate::users::identity_source::{IdentitySource, IdentitySources, SamlIdps};

/// Settings on which no access depends. A change of any other setting is reported.
const NOT_COMPARED: [&str; 14] = [
    "hold_emails",
    "accent_colour",
    "support_url",
    "support_mail",
    "privacy_url",
    "mail_language",
    "operator_name",
    "operator_url",
    "service_description",
    "information_url",
    "technical_contact",
    "security_contact",
    "administrative_contact",
    "saml_idp_categories",
];

// `woad_settings::realm_settings!` below calls this with every entry of its list.
macro_rules! declare {
    ($($(#[$($_attribute:tt)+])+ $name:ident: $_type:ty = $_default:expr,)*) => {
        fn changed_settings(before: &Realm, after: &Realm) -> Vec<(bool, &'static str)> {
            vec![$((before.$name != after.$name, stringify!($name))),*]
        }
    };
}
woad_settings::realm_settings!(declare);

pub(crate) fn compare_realm(states: &StateComparison<'_>, change: &RowChange<Realms>) -> ComparisonResult {
    let (Some(before), Some(after)) = (&change.before, &change.after) else { return Ok(None) };
    let mut settings = changed_settings(before, after);
    let now = states.last_state.now();
    let has_retired_issuer =
        before.accepted_issuers(now).skip(1).any(|old| after.accepted_issuers(now).all(|issuer| issuer != old));
    settings.extend([
        (has_retired_issuer, "previous issuers"),
        (before.issuer != after.issuer, "issuer"),
        (before.hosts.iter().any(|host| !after.hosts.contains(host)), "hosts"),
        (after.rules.is_some() && before.rules != after.rules, "terms of the acceptable use policy"),
    ]);
    settings.retain(|(_, name)| !NOT_COMPARED.contains(name));
    let mut issuer_note = String::new();
    if before.issuer != after.issuer {
        let (id, old, new) = (&change.key, &before.issuer, &after.issuer);
        issuer_note = format!(". The issuer is {old} again; to change it, run `woadctl realm set-issuer {id} {new}`");
    }
    Ok(join_applicable(settings).map(|names| AccessReduction::new(format!("settings changed: {names}{issuer_note}"))))
}

/// Compares the backup schedule, which determines where copies of all data are sent and who can decrypt them.
pub(crate) fn compare_cluster_settings(
    _: &StateComparison<'_>,
    change: &RowChange<LatestSettings>,
) -> ComparisonResult {
    let backup_schedule = |row: &Option<SettingsVersion>| {
        row.as_ref()
            .map(SettingsVersion::settings)
            .transpose()
            .map(|settings| settings.and_then(|settings| settings.backup))
    };
    let (Some(before), after) = (backup_schedule(&change.before)?, backup_schedule(&change.after)?) else {
        return Ok(None);
    };
    let after = after.unwrap_or_default();
    let parts = [
        (before.to != after.to, "backup.to was changed"),
        (
            before.recipients.iter().any(|key| !after.recipients.contains(key)),
            "a key was removed from backup.recipients",
        ),
    ];
    Ok(join_applicable(parts).map(AccessReduction::new))
}

pub(crate) fn compare_identity_source(
    _: &StateComparison<'_>,
    change: &RowChange<IdentitySources>,
) -> ComparisonResult {
    let without_metadata = |row: &IdentitySource| IdentitySource { modified_ms: 0, ..row.clone() };
    let before = change.before.as_ref().map(without_metadata);
    let after = change.after.as_ref().map(without_metadata);
    let verb = change_verb(before.as_ref(), after.as_ref()).filter(|_| before.is_some());
    Ok(verb.map(|verb| AccessReduction::new(format!("identity source {}: {verb}", change.key.1))))
}

pub(crate) fn compare_saml_idp(_: &StateComparison<'_>, change: &RowChange<SamlIdps>) -> ComparisonResult {
    let Some(before) = &change.before else { return Ok(None) };
    let description = match &change.after {
        None => Some("removed from the metadata".to_owned()),
        Some(after) => join_applicable([
            (before.certificates.iter().any(|entry| !after.certificates.contains(entry)), "a certificate was removed"),
            (before.scopes.iter().any(|entry| !after.scopes.contains(entry)), "a scope was removed"),
            (before.categories.iter().any(|entry| !after.categories.contains(entry)), "an entity category was removed"),
        ]),
    };
    Ok(description
        .map(|description| AccessReduction::new(format!("SAML identity provider {}: {description}", before.entity_id))))
}

pub(crate) fn compare_vo(_: &StateComparison<'_>, change: &RowChange<Vos>) -> ComparisonResult {
    let without_metadata = |row: &Vo| Vo { modified_ms: 0, ..row.clone() };
    let before = change.before.as_ref().map(without_metadata);
    let after = change.after.as_ref().map(without_metadata);
    let verb = change_verb(before.as_ref(), after.as_ref()).filter(|_| before.is_some());
    Ok(verb.map(|verb| AccessReduction::new(format!("VO {}: {verb}", change.key.1))))
}

/// Compares an event subscription. A SCIM target that the restored cluster does not know keeps its accounts, and
/// nothing will ever deactivate them.
pub(crate) fn compare_subscription(_: &StateComparison<'_>, change: &RowChange<Subscriptions>) -> ComparisonResult {
    let before = change.before.as_ref();
    let after = change.after.as_ref();
    let is_forgotten = after.is_some_and(|new| {
        new.kind == "scim" && before.is_none_or(|old| (old.created_ms, &old.url) != (new.created_ms, &new.url))
    });
    let Some(verb) = change_verb(before, after).filter(|_| before.is_some() || is_forgotten) else { return Ok(None) };
    let accounts =
        if is_forgotten { "; the accounts that it has created since stay active at the SCIM target" } else { "" };
    Ok(Some(AccessReduction::new(format!("event subscription {}: {verb}{accounts}", change.key.1))))
}
