//! The tables that refer to each kind of target, and the effect of deleting the target.

use raft_store_core::TableId;

use crate::tables as t;

/// The kind of object that a reference points to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(missing_docs, reason = "the variant names are self-explanatory")]
pub enum TargetKind {
    User,
    Group,
    Client,
    Role,
    Scope,
    IdentitySource,
}

/// The effect that deleting a target has on a reference to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OnDelete {
    /// The reference is removed in the same transaction.
    Cascade,
    /// The reference loses its effect, and is removed later or kept as history. It cannot apply to a successor, because
    /// the ID is random or the record is older than the successor.
    Invalidate,
    /// The deletion is rejected, with the list of referrers.
    Restrict,
    /// The reference stays in effect.
    Keep,
}

use OnDelete::{Cascade, Invalidate, Keep, Restrict};
use TargetKind::{Client, Group, IdentitySource, Role, Scope, User};

/// The declared effects, except for references to users, which are declared with each table in `tables.rs`.
const DECLARATIONS: &[(TargetKind, OnDelete, &[TableId])] = &[
    (
        Group,
        Restrict,
        &[t::GROUPS, t::REALMS, t::IDENTITY_SOURCES, t::POLICY_VERSIONS, t::POLICY_FILES, t::SUBSCRIPTIONS],
    ),
    (Group, Restrict, &[t::VOS, t::VO_SIGNERS, t::CLAIM_SETS, t::SIGN_IN_RULES]),
    // A scope policy that denies prevents the deletion instead: see `Reference::on_delete`.
    (Group, Cascade, &[t::SCOPE_POLICIES, t::GROUP_MANAGERS, t::GRANTED_ROLES, t::ROLE_ASSIGNMENTS, t::ORGANISATIONS]),
    // A job updates the clients that do not fit in the transaction: see `cascade::remove_access_group`.
    (Group, Cascade, &[t::CLIENTS]),
    (Group, Invalidate, &[t::MEMBERSHIPS, t::GROUP_REMAINS, t::USERS, t::HELD_END_TIMES, t::HELD_ROLE_ENDS]),
    (Group, Invalidate, &[t::INVITATIONS, t::REGISTRATION_REQUESTS, t::GROUP_REQUESTS, t::EXPIRY_NOTICES]),
    (Group, Invalidate, &[t::PROVISIONED_GROUPS, t::INVITATION_LINKS]),
    (Group, Invalidate, &[t::GROUP_BINDINGS, t::REVIEWS, t::REVIEW_ITEMS, t::SCHEDULED_EVENTS, t::APPLIED_ITEMS]),
    (Client, Cascade, &[t::CLIENTS, t::EXCHANGE_POLICIES, t::SUBSCRIPTIONS, t::POLICY_SETS, t::POLICY_VERSIONS]),
    (Client, Cascade, &[t::CLIENT_OWNERS, t::REGISTRATIONS, t::SAML_ENTITIES, t::EXPIRIES, t::CLAIM_SETS]),
    (Client, Cascade, &[t::CLIENT_LOGOS, t::SAML_CLIENT_PROBLEMS, t::SIGN_IN_RULES, t::HOOKS]),
    (Client, Invalidate, &[t::ROLE_CATALOGUES, t::ROLE_ASSIGNMENTS, t::ROLE_PROPOSALS, t::POLICY_FILES]),
    (Client, Invalidate, &[t::CODES, t::DEVICE_CODES, t::PUSHED_REQUESTS, t::REFRESH_FAMILIES, t::CONSENTS]),
    (Client, Invalidate, &[t::SESSION_CLIENTS, t::LAST_USES, t::CLIENT_USES, t::CLIENT_STATS]),
    (Client, Invalidate, &[t::REVIEWS, t::REVIEW_ITEMS, t::SCHEDULED_EVENTS, t::APPLIED_ITEMS]),
    (Role, Restrict, &[t::POLICY_VERSIONS, t::POLICY_FILES, t::CLAIM_SETS, t::SIGN_IN_RULES]),
    (Role, Cascade, &[t::CLIENTS]),
    (Role, Invalidate, &[t::ROLE_CATALOGUES, t::ROLE_ASSIGNMENTS, t::ROLE_PROPOSALS, t::HELD_ROLE_ENDS]),
    (Role, Invalidate, &[t::REVIEWS, t::REVIEW_ITEMS, t::SCHEDULED_EVENTS, t::APPLIED_ITEMS]),
    // A scope is a string that services interpret, with or without its description in the realm. Removing a denial with
    // that description would grant the scope.
    (Scope, Keep, &[t::REALMS, t::CLIENTS, t::SCOPE_POLICIES, t::EXCHANGE_POLICIES]),
    (Scope, Keep, &[t::CODES, t::DEVICE_CODES, t::PUSHED_REQUESTS, t::REFRESH_FAMILIES, t::CONSENTS]),
    (Scope, Cascade, &[t::CLAIM_SETS]),
    (Scope, Invalidate, &[t::APPLIED_ITEMS]),
    (IdentitySource, Restrict, &[t::USERS]),
    (IdentitySource, Cascade, &[t::IDENTITY_SOURCES, t::ORGANISATIONS, t::SCIM_KEYS, t::SYNCHRONISATIONS]),
    (IdentitySource, Cascade, &[t::SAML_SP_KEYS]),
    (IdentitySource, Invalidate, &[t::GROUP_BINDINGS, t::SAML_IDPS, t::APPLIED_ITEMS]),
    // A successor gets these groups only if an administrator sets its `group_parent` to their parent.
    (IdentitySource, Keep, &[t::GROUPS]),
];

/// Returns the declared effect for the references from a table to a kind of target, or `None` if the table must have no
/// such reference.
#[must_use]
pub fn on_delete(table: TableId, target: TargetKind) -> Option<OnDelete> {
    if target == User {
        return t::PERSONAL_DATA
            .iter()
            .any(|(id, users)| *id == table && !matches!(users, t::PersonalData::NoUsers))
            .then_some(Invalidate);
    }
    DECLARATIONS
        .iter()
        .find(|(kind, _, tables)| *kind == target && tables.contains(&table))
        .map(|(_, effect, _)| *effect)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The tables that refer only to users, or mention other objects only in text that affects no decision.
    #[rustfmt::skip]
    const WITHOUT_REFERENCES: &[TableId] = &[
        t::WORKLOAD_ISSUERS, t::RECENT_SIGN_INS,
        t::REALM_SECRETS, t::SIGNING_KEYS, t::REVOKED_TOKENS, t::PASSWORDS, t::SESSIONS, t::LOGIN_FAILURES,
        t::ONE_TIME_LINKS, t::LAST_LOGINS, t::REALM_LOGOS, t::REVOKED_GRANTS, t::REJECTION_BATCHES, t::AUDIT_KEYS,
        t::AUDIT_CHECKPOINTS, t::AUDIT_RETENTIONS, t::CLUSTER_SETTINGS, t::PAST_INCARNATIONS, t::PREVIOUS_CLUSTER_SETTINGS,
        t::USED_ASSERTIONS, t::REGISTRATION_RATES, t::REALM_SCOPES, t::OUTBOX, t::OUTBOX_CONTENTS,
        t::ACCEPTABLE_USE_POLICIES, t::AUP_REMINDERS, t::PENDING_SIGN_INS, t::EMAIL_TEMPLATES, t::EMAIL_COUNTS, t::ERASED_USERS,
        t::TRUSTED_DEVICES, t::DELETION_REQUESTS, t::STORED_PROXIES, t::CERTIFICATE_REQUESTS,
        t::EVENT_REMAINS, t::DAILY_STATS, t::SECOND_FACTORS, t::PENDING_AUTHENTICATOR_APPS, t::USED_CHALLENGES, t::IMPORTS,
        t::POSTED_RESPONSES, t::SAML_NAME_IDS, t::SAML_KEYS, t::FEDERATION_KEYS, t::DELIVERY_CURSORS, t::PROVISIONED_USERS,
        t::ERASED_SUBJECTS, t::REVERTED_RESTRICTIONS, t::QUEUE_LIMITS, t::INCARNATION_TAGS, t::ERASURE_NOTICES,
        t::REALM_RESTORES, t::STAGED_BATCHES, t::RESTORED_HISTORIES,
        t::RECENT_DELIVERIES, t::REJECTED_EVENTS, t::SAML_REJECTIONS, t::AUDIT_INDEX, t::AUDIT_INDEX_RANGES,
        t::AUDIT_ARCHIVES, t::ARCHIVED_PARTS, t::ARCHIVED_PART_FILTERS, t::ARCHIVE_PENDING_ERASURES,
        t::ARCHIVE_FAILURES, t::UNUSED_ARCHIVE_OBJECTS,
    ];

    #[test]
    fn each_table_declares_its_references_or_has_none() {
        for table in t::tables() {
            let is_declared = DECLARATIONS.iter().any(|(.., tables)| tables.contains(&table.id));
            assert_ne!(is_declared, WITHOUT_REFERENCES.contains(&table.id), "{:?}", table.id);
        }
    }
}
