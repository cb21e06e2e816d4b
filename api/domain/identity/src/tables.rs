//! All on-disk IDs of this crate (100 to 999, never reused), and the lifecycle of each table.

use raft_store_core::backfill::IndexBackfill;
use raft_store_core::{AbortError, IndexId, MarkerId, SetId, Table, TableDescriptor, TableId, Tx};

use crate::authentication::{
    backchannel_logout, factor, hook, password, password_reset_link, required_action, session, sign_in_rule, signin,
    trusted_device,
};
use crate::clients::{cedar_policies, client, workload};
use crate::events::audit::archive;
use crate::events::{audit, delivery_log, outbox, rejection, schedule, stats, subscription};
use crate::ids::{RealmId, UserId};
use crate::lifecycle::erasure::TraceScanner;
use crate::lifecycle::{
    aup, certificate_request, client_use, deletion_request, email_rate_limit, email_template, erasure, expiry,
    group_request, import_ledger, invitation, last_use, membership_expiry_cursor, registration,
};
use crate::mentions::MentionIndex;
use crate::protocols::oauth::{authorize, code, device, exchange, refresh};
use crate::protocols::{federation_key, voms};
use crate::realms::realm;
use crate::realms::realm_data::{OnRealmPurge, TablePurge};
use crate::restore::restriction::{clients, extensions, groups, policies, realms, users};
use crate::restore::single_realm::rule::TransferRule;
use crate::restore::single_realm::{self, conversions};
use crate::restore::table_lifecycle::{Lifecycle, OnExtract, OnRestore, OnScrub, TableLifecycle};
use crate::restore::{hold_deadlines, keep_latest, scrub_records};
use crate::tokens::{consent, custom_claim, keys, realm_scope, scope_policy, token};
use crate::users::{access_review, admin_role, app_role, group, identity_source, organisation, user};
use crate::{cluster_settings, restore};

/// The personal data that a table holds, and how it is handled when a user is deleted.
///
/// The audit chains are not tables. They hold IDs, never names, and are retained (`docs/administer/audit.md`). So are
/// the markers that revoke tokens: without them, revoked tokens could become valid again.
#[derive(Clone, Copy)]
pub(crate) enum PersonalData {
    /// The table holds no personal data.
    NoUsers,
    /// The user's own record, which is removed last. An erasure also searches for the user in the records of other
    /// users.
    UserRecord,
    /// Records that a [step of the deletion](crate::users::user::purge_step) removes with this function. The number is
    /// the weight of one record against the limit of a step.
    Purged(usize, PurgeFn),
    /// Records of one user that expire within days, and grant no access once the user is deleted. An erasure removes
    /// them.
    Expiring,
    /// Like [`Self::Expiring`], but the records may also refer to other users. An erasure removes those with one of the
    /// user's addresses, and replaces the user's ID in the others.
    ExpiringShared,
    /// The progress of a running job that iterates over all users, as the ID of the last one processed. An erasure
    /// leaves it unchanged, because another ID would cause users to be skipped.
    Cursor,
    /// Records that are retained, for a reason given with the table. An erasure replaces the user's ID with another
    /// one.
    Retained,
}

/// A function that removes at most the given number of records of a user who is being deleted, and returns the number
/// removed.
pub(crate) type PurgeFn = fn(&mut Tx<'_>, &RealmId, UserId, usize) -> Result<usize, AbortError>;

/// Declares all tables. A table type can get its ID only from here, so that no table is missing from `tables()`, with
/// which every store is opened, or is overlooked by a deletion or a restore.
///
/// The arrow is followed by, in this order: [`PersonalData`], the list of [`OnRestore`] actions, [`OnScrub`] and
/// [`OnExtract`]. A table whose key does not begin with a [`RealmId`] must also declare its [`OnRealmPurge`]; the
/// records of all other tables are removed with their realm.
macro_rules! tables {
    (
        $($id:literal $name:ident: $table:ty =>
            $personal_data:expr, [$($restore:expr),+], $scrub:expr, $extract:expr $(, $purge:expr)?;)+
    ) => {
        $(
            pub(crate) const $name: TableId = TableId($id);
            const _: () = assert!(<$table as Table>::ID.0 == $id, "the table uses another table's id");
        )+

        /// Returns every table of this crate.
        #[must_use]
        pub fn tables() -> Vec<TableDescriptor> {
            vec![$(TableDescriptor::for_table::<$table>()),+]
        }

        /// The personal data that each table holds.
        pub(crate) const PERSONAL_DATA: &[(TableId, PersonalData)] = &[$(($name, $personal_data)),+];

        /// The search for references to a user in each table, in the same order.
        pub(crate) const SEARCHES: &[(TableId, TraceScanner)] = &[$(($name, TraceScanner::for_table::<$table>())),+];

        /// The actions of a restore, a scrubbed copy and an extract on each table.
        pub(crate) const LIFECYCLES: &[&dyn TableLifecycle] =
            &[$(&Lifecycle::<$table>::new($personal_data, &[$($restore),+], $scrub, $extract)),+];

        /// The removal of a purged realm's records from each table.
        pub(crate) const REALM_PURGES: &[TablePurge] = &[$(TablePurge::for_table::<$table>(&[$($purge)?])),+];
    };
}

use OnExtract::{OmittedForGroups, OmittedForUsers, Unrelated, Written};
use OnRealmPurge::{ByRealmName, ClusterData, RealmRecord};
use OnRestore::{End, Hold, HoldOnRead, KeepLatest, KeepLatestBy, List, Reapply, RollBack, Transfer};
use OnScrub::{Keep, Omit, Renew, Rewrite};
use PersonalData::{Cursor, Expiring, ExpiringShared, NoUsers, Purged, Retained, UserRecord};

tables! {
    100 REALMS: realm::Realms => NoUsers, [List(realms::compare_realm)], Rewrite(scrub_records::scrub_realm), Unrelated, RealmRecord;
    101 REALM_SECRETS: realm::secrets::RealmSecrets => NoUsers, [RollBack], Renew, Unrelated;
    102 SIGNING_KEYS: keys::SigningKeys => NoUsers, [KeepLatestBy(keep_latest::plan_signing_keys)], Renew, Unrelated;
    // Retains the ID of the user who last changed a client's status, which no longer resolves after the deletion.
    // Contacts and links belong to the client itself.
    103 CLIENTS: client::Clients => Retained, [Reapply, List(clients::compare_client), Transfer(conversions::CLIENTS)], Rewrite(scrub_records::scrub_client), Unrelated;
    104 REVOKED_TOKENS: token::revoked_token::RevokedTokens => NoUsers, [Reapply], Omit, Unrelated;
    105 USERS: user::Users => UserRecord,
        [Reapply, List(users::compare_user), Hold(hold_deadlines::ACCOUNTS)], Rewrite(scrub_records::scrub_user), Written;
    106 PASSWORDS: password::Passwords => Purged(1, |tx, realm, user, _| password::purge(tx, realm, user)),
        [Reapply, List(users::compare_password)], Omit, OmittedForUsers;
    107 GROUPS: group::Groups => NoUsers, [List(groups::compare_group)], Rewrite(scrub_records::scrub_group), Written;
    108 MEMBERSHIPS: group::Memberships => Purged(1, group::purge_memberships),
        [Reapply, List(groups::compare_membership), Hold(hold_deadlines::MEMBERSHIPS)], Keep, Written;
    109 GROUP_MANAGERS: group::GroupManagers => Purged(1, group::purge_manager_roles), [Reapply], Keep, Written;
    110 SESSIONS: session::Sessions => Purged(1, session::purge), [End], Omit, OmittedForUsers;
    111 LOGIN_FAILURES: signin::AttemptCounters => ExpiringShared, [KeepLatest], Omit, Unrelated;
    // Redeeming a link sets a password. A restore reapplies that, which invalidates all of the user's links.
    112 ONE_TIME_LINKS: password_reset_link::OneTimeLinks => Expiring, [Reapply, Transfer(conversions::ONE_TIME_LINKS)], Omit, Unrelated;
    113 CODES: code::Codes => Expiring, [KeepLatest, Transfer(TransferRule::OMIT)], Omit, Unrelated;
    114 REFRESH_FAMILIES: refresh::RefreshFamilies => Purged(1, refresh::purge),
        [Reapply, KeepLatestBy(keep_latest::plan_refresh_families), Transfer(conversions::REFRESH_FAMILIES)], Omit, OmittedForUsers;
    115 CONSENTS: consent::Consents => Purged(1, consent::purge),
        [Reapply, List(users::compare_consent), Transfer(conversions::CONSENTS)], Omit, OmittedForUsers;
    116 SCOPE_POLICIES: scope_policy::ScopePolicies => Purged(1, scope_policy::purge),
        [List(policies::compare_scope_policy)], Rewrite(scrub_records::scrub_scope_policy), OmittedForUsers;
    117 LAST_LOGINS: signin::LastLogins => Purged(1, |tx, realm, user, _| signin::purge(tx, realm, user).map(usize::from)),
        [RollBack], Omit, OmittedForUsers;
    330 RECENT_SIGN_INS: signin::RecentSignIns => Purged(1, signin::recent::purge), [RollBack], Omit, OmittedForUsers;
    118 REALM_LOGOS: realm::Logos => NoUsers, [RollBack], Keep, Unrelated;
    119 REVOKED_GRANTS: token::RevokedGrants => NoUsers, [Reapply], Omit, Unrelated;
    120 REJECTION_BATCHES: rejection::RejectionBatches => NoUsers, [RollBack, Transfer(TransferRule::STAY)], Omit, Unrelated, ByRealmName;
    121 AUDIT_KEYS: audit::AuditKeys => NoUsers, [RollBack], Omit, Unrelated, ClusterData;
    122 AUDIT_CHECKPOINTS: audit::Checkpoints => NoUsers, [RollBack, Transfer(TransferRule::STAY)], Omit, Unrelated, ByRealmName;
    123 AUDIT_RETENTIONS: audit::Retentions => NoUsers, [KeepLatestBy(keep_latest::plan_retentions), Transfer(TransferRule::WITH_AUDIT_LOG)], Keep, Unrelated, ByRealmName;
    124 GROUP_REMAINS: group::DeletedGroups => NoUsers, [RollBack], Keep, Unrelated;
    125 CLUSTER_SETTINGS: cluster_settings::LatestSettings => NoUsers, [List(realms::compare_cluster_settings)], Omit, Unrelated, ClusterData;
    126 PAST_INCARNATIONS: restore::PastIncarnations => NoUsers, [RollBack], Keep, Unrelated, ClusterData;
    127 PREVIOUS_CLUSTER_SETTINGS: cluster_settings::PreviousSettings => NoUsers, [RollBack], Omit, Unrelated, ClusterData;
    128 HELD_END_TIMES: restore::HeldEndTimes => Purged(1, restore::purge_held), [RollBack], Keep, Written;
    129 VOS: voms::Vos => NoUsers, [List(realms::compare_vo), Transfer(conversions::VOS)], Keep, Unrelated;
    130 VO_SIGNERS: voms::VoSigners => NoUsers, [KeepLatestBy(keep_latest::plan_vo_signers)], Omit, Unrelated;
    139 EXCHANGE_POLICIES: exchange::policy::ExchangePolicies => NoUsers,
        [List(policies::compare_exchange_policy)], Rewrite(scrub_records::scrub_exchange_policy), Unrelated;
    136 USED_ASSERTIONS: client::used_assertion::UsedAssertions => NoUsers, [KeepLatest], Omit, Unrelated;
    131 DEVICE_CODES: device::DeviceCodes => Expiring, [End], Omit, Unrelated;
    // Releasing a client may rewrite its whole record, so only a few fit into one log entry.
    132 CLIENT_OWNERS: client::registration::ClientOwners => Purged(25, client::registration::purge_ownerships),
        [Reapply, List(clients::compare_owner)], Keep, OmittedForUsers;
    // Removed or transferred to another owner together with the row in `CLIENT_OWNERS`.
    133 REGISTRATIONS: client::registration::Registrations => Retained, [Hold(hold_deadlines::REGISTRATIONS)], Keep, Unrelated;
    134 REGISTRATION_RATES: client::registration::RegistrationRates => ExpiringShared, [RollBack], Omit, Unrelated;
    140 REALM_SCOPES: realm_scope::RealmScopes => NoUsers,
        [List(policies::compare_realm_scope)], Rewrite(scrub_records::scrub_realm_scope), Unrelated;
    // Holds addresses for at most eleven days. An email in doubt is kept until an operator has decided.
    142 OUTBOX: outbox::Outbox => ExpiringShared, [HoldOnRead(hold_deadlines::MESSAGES), Transfer(conversions::OUTBOX)], Omit, Unrelated, ByRealmName;
    145 OUTBOX_CONTENTS: outbox::MessageContents => ExpiringShared, [RollBack], Omit, Unrelated, ByRealmName;
    144 ACCEPTABLE_USE_POLICIES: aup::AupDocuments => NoUsers,
        [List(policies::compare_aup)], Rewrite(scrub_records::scrub_aup), Unrelated;
    154 AUP_REMINDERS: aup::AupReminders => Cursor, [RollBack], Omit, Unrelated;
    141 PENDING_SIGN_INS: required_action::PendingSignIns => Expiring, [End], Omit, Unrelated;
    147 REGISTRATION_REQUESTS: registration::RegistrationRequests => Purged(1, registration::purge),
        [List(users::compare_registration_request)], Omit, OmittedForUsers;
    // Holds the invited email address until the invitation is accepted or expires.
    148 INVITATIONS: invitation::Invitations => ExpiringShared, [Reapply, List(users::compare_invitation), Transfer(conversions::INVITATIONS)], Omit, OmittedForGroups;
    // Holds its creator's ID until it expires. A restore could otherwise undo its uses or its revocation.
    360 INVITATION_LINKS: invitation::link::InvitationLinks => Retained, [End, Transfer(conversions::INVITATION_LINKS)], Omit, OmittedForGroups;
    149 GROUP_REQUESTS: group_request::GroupRequests => Purged(1, group_request::purge),
        [List(groups::compare_request)], Omit, OmittedForUsers;
    // Also refers to some members, until all have been notified that their membership expires.
    155 EXPIRY_NOTICES: membership_expiry_cursor::ExpiryNotices => Cursor, [RollBack], Omit, Unrelated;
    150 EMAIL_TEMPLATES: email_template::EmailTemplates => NoUsers, [RollBack], Omit, Unrelated;
    151 EXPIRIES: expiry::ExpiryStates => Purged(1, expiry::purge), [HoldOnRead(hold_deadlines::EXPIRIES)], Omit, OmittedForUsers;
    153 LAST_USES: last_use::LastUses => Purged(1, last_use::purge),
        [HoldOnRead(hold_deadlines::LAST_USES)], Omit, OmittedForUsers;
    // Holds hashed email addresses for some hours.
    152 EMAIL_COUNTS: email_rate_limit::EmailCounts => ExpiringShared, [RollBack], Omit, Unrelated;
    // Holds keyed hashes that recognise an erased user, and the user to search for while the erasure is in progress.
    146 ERASED_USERS: erasure::ErasedUsers => NoUsers, [KeepLatestBy(keep_latest::plan_erasures)], Omit, Unrelated;
    156 EVENT_REMAINS: audit::RedactedEvents => NoUsers, [Reapply, Transfer(TransferRule::WITH_AUDIT_LOG)], Omit, Unrelated, ByRealmName;
    157 DAILY_STATS: stats::DailyStats => NoUsers, [RollBack], Omit, Unrelated;
    143 GRANTED_ROLES: admin_role::RoleGrants => Purged(1, |tx, realm, user, _| admin_role::purge(tx, realm, user)),
        [Reapply, Hold(hold_deadlines::ROLES)], Keep, OmittedForUsers;
    158 SECOND_FACTORS: factor::SecondFactors => Purged(1, |tx, realm, user, _| factor::purge(tx, realm, user)),
        [Reapply], Omit, OmittedForUsers;
    159 PENDING_AUTHENTICATOR_APPS: factor::PendingAuthenticatorApps => Expiring, [End], Omit, Unrelated;
    160 USED_CHALLENGES: factor::UsedChallenges => NoUsers, [KeepLatest], Omit, Unrelated;
    310 TRUSTED_DEVICES: trusted_device::TrustedDevices => Purged(1, |tx, realm, user, _| trusted_device::purge(tx, realm, user)),
        [End, Transfer(conversions::TRUSTED_DEVICES)], Omit, OmittedForUsers;
    // Kept for two weeks, so that clients are also notified of a deletion.
    161 SESSION_CLIENTS: backchannel_logout::SessionClients => Expiring, [RollBack], Omit, Unrelated;
    // Holds the user whom the client expects to sign in, for at most an hour.
    162 PUSHED_REQUESTS: authorize::PushedRequests => ExpiringShared, [End], Omit, Unrelated;
    163 IDENTITY_SOURCES: identity_source::IdentitySources => NoUsers, [List(realms::compare_identity_source)], Omit, Unrelated;
    164 SCIM_KEYS: identity_source::ScimKeys => NoUsers, [End, Transfer(conversions::SCIM_KEYS)], Omit, Unrelated;
    // Holds the names of some users whom the last synchronisation skipped, until the next one.
    165 SYNCHRONISATIONS: identity_source::SyncStates => ExpiringShared, [RollBack], Omit, Unrelated;
    // Holds keyed hashes and masked IDs. They outlive a user, so that a later import does not create the user again.
    166 IMPORTS: import_ledger::Imports => NoUsers, [RollBack], Omit, Unrelated;
    167 SAML_IDPS: identity_source::SamlIdps => NoUsers, [List(realms::compare_saml_idp)], Omit, Unrelated;
    // Sealed, and kept for at most five minutes.
    168 POSTED_RESPONSES: identity_source::PostedSamlResponses => ExpiringShared, [RollBack], Omit, Unrelated;
    169 SAML_NAME_IDS: session::SamlNameIds => Expiring, [RollBack], Omit, Unrelated;
    170 SAML_ENTITIES: client::saml::SamlEntities => NoUsers, [RollBack], Omit, Unrelated;
    171 SAML_KEYS: federation_key::SamlKeys => NoUsers, [KeepLatest], Omit, Unrelated;
    172 FEDERATION_KEYS: federation_key::FederationKeys => NoUsers, [KeepLatest], Omit, Unrelated;
    390 SAML_SP_KEYS: federation_key::SamlSpKeys => NoUsers, [KeepLatest], Omit, Unrelated;
    // An identity provider's status message may name a user. It is kept for a week.
    391 SAML_REJECTIONS: identity_source::SamlRejections => ExpiringShared, [RollBack], Omit, Unrelated;
    392 SAML_CLIENT_PROBLEMS: client::saml_maintenance::SamlClientProblems => NoUsers, [RollBack], Omit, Unrelated;
    173 ROLE_CATALOGUES: app_role::RoleCatalogues => NoUsers,
        [Reapply, List(groups::compare_catalogue)], Rewrite(scrub_records::scrub_catalogue), Unrelated;
    174 ROLE_ASSIGNMENTS: app_role::RoleAssignments => Purged(1, app_role::purge),
        [Reapply, List(groups::compare_assignment), Hold(hold_deadlines::APP_ROLES)], Keep, OmittedForUsers;
    // Kept for a week, with the ID of the proposer.
    175 ROLE_PROPOSALS: app_role::RoleProposals => ExpiringShared, [List(groups::compare_proposal)], Omit, OmittedForUsers;
    176 POLICY_SETS: cedar_policies::PolicySets => NoUsers, [List(policies::compare_policy_set)], Omit, Unrelated;
    177 POLICY_VERSIONS: cedar_policies::PolicyVersions => NoUsers, [RollBack], Omit, Unrelated;
    // A policy may keep a deleted user's ID, which no longer resolves. It is free text, so no scrubbed copy has it.
    178 POLICY_FILES: cedar_policies::PolicyFiles => Retained, [RollBack], Omit, Unrelated;
    179 SUBSCRIPTIONS: subscription::Subscriptions => NoUsers, [List(realms::compare_subscription)], Omit, Unrelated;
    180 DELIVERY_CURSORS: subscription::DeliveryCursors => NoUsers, [HoldOnRead(hold_deadlines::SUBSCRIPTIONS), Transfer(conversions::DELIVERY_CURSORS)], Omit, Unrelated;
    // Holds the user's ID, and the service's response if it rejected the user, until the service has deleted the user
    // too.
    181 PROVISIONED_USERS: subscription::ProvisionedUsers => Retained, [KeepLatestBy(keep_latest::copy_scim_accounts)], Omit, Unrelated;
    182 REVIEWS: access_review::AccessReviews => NoUsers, [Hold(hold_deadlines::REVIEWS)], Omit, OmittedForGroups;
    // Holds only IDs, as proof that access was reviewed.
    183 REVIEW_ITEMS: access_review::ReviewItems => Retained, [RollBack], Omit, Unrelated;
    184 ORGANISATIONS: organisation::Organisations => NoUsers,
        [List(groups::compare_organisation)], Rewrite(scrub_records::scrub_organisation), OmittedForGroups;
    185 CLIENT_STATS: stats::ClientStats => NoUsers, [RollBack], Omit, Unrelated;
    186 APPLIED_ITEMS: crate::realms::applied_config::AppliedItems => NoUsers, [RollBack], Omit, Unrelated;
    // Holds the user's ID, encrypted, for as long as one of their tokens may be valid.
    187 ERASED_SUBJECTS: token::ErasedSubjects => Retained, [RollBack], Omit, Unrelated;
    // Holds the ID of a role's holder until an operator applies or drops the date.
    188 HELD_ROLE_ENDS: restore::HeldRoleEnds => Retained, [RollBack], Keep, Unrelated;
    // Holds user IDs until an operator acknowledges the list.
    189 REVERTED_RESTRICTIONS: restore::RevertedRestrictions => Retained, [RollBack, Transfer(TransferRule::ADD)], Omit, Unrelated, ByRealmName;
    // The leader counts the queues again within seconds.
    195 QUEUE_LIMITS: outbox::QueueLimits => NoUsers, [RollBack], Omit, Unrelated, ByRealmName;
    196 INCARNATION_TAGS: restore::IncarnationTags => NoUsers, [RollBack], Keep, Unrelated, ClusterData;
    // Holds an erased user's ID, encrypted, for two weeks.
    197 ERASURE_NOTICES: erasure::ErasureNotices => Retained, [RollBack], Omit, Unrelated;
    // Derived from accounts and memberships by the leader.
    198 SCHEDULED_EVENTS: schedule::ScheduledEvents => Purged(1, schedule::purge), [RollBack], Omit, OmittedForUsers;
    199 GROUP_BINDINGS: identity_source::GroupBindings => NoUsers, [RollBack], Omit, Unrelated;
    200 PROVISIONED_GROUPS: subscription::ProvisionedGroups => NoUsers, [KeepLatestBy(keep_latest::copy_scim_groups)], Omit, Unrelated;
    // These two hold an endpoint's error messages, which may contain a user's ID, for two weeks.
    201 RECENT_DELIVERIES: delivery_log::RecentDeliveries => Retained, [RollBack], Omit, Unrelated;
    202 REJECTED_EVENTS: delivery_log::RejectedEvents => Retained, [RollBack], Omit, Unrelated;
    203 CLAIM_SETS: custom_claim::ClaimSets => NoUsers, [List(clients::compare_claim_set)], Omit, Unrelated;
    204 WORKLOAD_ISSUERS: workload::WorkloadIssuers => NoUsers, [List(clients::compare_workload_issuer)], Omit, Unrelated;
    205 CLIENT_LOGOS: client::ClientLogos => NoUsers, [RollBack], Omit, Unrelated;
    206 SIGN_IN_RULES: sign_in_rule::RuleLists => NoUsers, [List(extensions::compare_rule_list)], Omit, Unrelated;
    207 HOOKS: hook::Hooks => NoUsers, [List(extensions::compare_hook)], Omit, Unrelated;
    208 STORED_PROXIES: user::stored_proxy::StoredProxies => Purged(1, user::stored_proxy::purge), [End, Transfer(conversions::STORED_PROXIES)], Omit, OmittedForUsers;
    209 CERTIFICATE_REQUESTS: certificate_request::CertificateRequests => Purged(1, certificate_request::purge),
        [KeepLatestBy(keep_latest::drop_decided_certificate_requests), Transfer(conversions::CERTIFICATE_REQUESTS)], Omit, OmittedForUsers;
    320 CLIENT_USES: client_use::ClientUses => Purged(1, client_use::purge), [RollBack], Omit, OmittedForUsers;
    321 DELETION_REQUESTS: deletion_request::DeletionRequests => Purged(1, deletion_request::purge),
        [KeepLatestBy(keep_latest::copy_deletion_requests)], Omit, OmittedForUsers;
    500 REALM_RESTORES: single_realm::RealmRestores => NoUsers, [RollBack, Transfer(TransferRule::STAY)], Omit, Unrelated;
    // Sealed, and stored only while the realm is out of service, when no user can be deleted.
    501 STAGED_BATCHES: single_realm::StagedBatches => NoUsers, [RollBack, Transfer(TransferRule::STAY)], Omit, Unrelated;
    502 RESTORED_HISTORIES: single_realm::RestoredHistories => NoUsers,
        [RollBack, Transfer(TransferRule::WITH_AUDIT_LOG)], Omit, Unrelated;
    // Holds hashes of the IDs and IP addresses in audit events. An erasure removes them when it redacts the events.
    400 AUDIT_INDEX: audit::IndexEntries => NoUsers, [RollBack, Transfer(TransferRule::STAY)], Omit, Unrelated, ByRealmName;
    401 AUDIT_INDEX_RANGES: audit::IndexedRanges => NoUsers, [RollBack, Transfer(TransferRule::STAY)], Omit, Unrelated, ByRealmName;
    450 AUDIT_ARCHIVES: archive::Archives => NoUsers, [RollBack, Transfer(TransferRule::STAY)], Omit, Unrelated, ByRealmName;
    // A part's object outlives the backups that refer to it. A restore reapplies later erasures to it.
    451 ARCHIVED_PARTS: archive::ArchivedParts => NoUsers, [RollBack, Transfer(TransferRule::STAY)], Omit, Unrelated, ByRealmName;
    // Holds bits of the same hashes as the audit index. An erasure replaces a filter together with its part.
    452 ARCHIVED_PART_FILTERS: archive::PartFilters => NoUsers, [RollBack, Transfer(TransferRule::STAY)], Omit, Unrelated, ByRealmName;
    453 ARCHIVE_PENDING_ERASURES: archive::PendingErasures => NoUsers, [Reapply, Transfer(TransferRule::STAY)], Omit, Unrelated, ByRealmName;
    454 ARCHIVE_FAILURES: archive::ArchiveFailures => NoUsers, [RollBack, Transfer(TransferRule::STAY)], Omit, Unrelated, ByRealmName;
    455 UNUSED_ARCHIVE_OBJECTS: archive::UnusedObjects => NoUsers, [RollBack], Omit, Unrelated, ClusterData;
}

/// Returns the indexes that were added to tables which already had records.
#[must_use]
pub fn late_indexes() -> Vec<IndexBackfill> {
    vec![
        IndexBackfill::for_index::<refresh::ExchangedByUser>(),
        IndexBackfill::for_index::<user::UsersByFullName>(),
        IndexBackfill::for_index::<consent::ConsentsByClient>(),
        IndexBackfill::for_index::<client::ClientsWithHomePage>(),
        IndexBackfill::for_index::<outbox::MessagesByQueue>(),
        IndexBackfill::for_index::<outbox::EmailsByRecipient>(),
        IndexBackfill::for_index::<outbox::SettledByState>(),
        IndexBackfill::for_index::<admin_role::AdministratorGrants>(),
        IndexBackfill::for_index::<factor::FactorsByCredential>(),
        IndexBackfill::for_index::<app_role::AssignmentsByRole>(),
        IndexBackfill::for_index::<user::UsersByCanonicalIdentity>(),
        IndexBackfill::for_index::<invitation::ClaimedInvitations>(),
        IndexBackfill::for_index::<client::registration::RegistrationsByRealmExpiry>(),
        IndexBackfill::for_index::<MentionIndex<user::Users>>(),
        IndexBackfill::for_index::<MentionIndex<client::Clients>>(),
        IndexBackfill::for_index::<MentionIndex<client::registration::Registrations>>(),
        IndexBackfill::for_index::<MentionIndex<registration::RegistrationRequests>>(),
        IndexBackfill::for_index::<MentionIndex<access_review::ReviewItems>>(),
        IndexBackfill::for_index::<MentionIndex<subscription::ProvisionedUsers>>(),
    ]
}

pub(crate) const REALM_BY_HOST: IndexId = IndexId(100);
pub(crate) const REALM_BY_ISSUER: IndexId = IndexId(101);
pub(crate) const ACTIVE_KEY: IndexId = IndexId(102);
pub(crate) const USER_BY_NAME: IndexId = IndexId(103);
pub(crate) const USER_BY_EMAIL: IndexId = IndexId(104);
pub(crate) const USER_BY_EXTERNAL_ID: IndexId = IndexId(105);
pub(crate) const USER_BY_LINKED_IDENTITY: IndexId = IndexId(106);
pub(crate) const ADMINISTRATORS: IndexId = IndexId(107);
pub(crate) const USERS_BEING_DELETED: IndexId = IndexId(108);
pub(crate) const GROUP_BY_NAME: IndexId = IndexId(109);
pub(crate) const GROUP_BY_EXTERNAL_ID: IndexId = IndexId(110);
pub(crate) const MEMBERS_BY_GROUP: IndexId = IndexId(111);
pub(crate) const MANAGED_BY_USER: IndexId = IndexId(112);
pub(crate) const SESSIONS_BY_USER: IndexId = IndexId(113);
pub(crate) const FAMILIES_BY_USER: IndexId = IndexId(114);
pub(crate) const VO_BY_NAME: IndexId = IndexId(115);
pub(crate) const VO_BY_PORT: IndexId = IndexId(116);
pub(crate) const DEVICE_CODE_BY_USER_CODE: IndexId = IndexId(131);
pub(crate) const CLIENTS_BY_OWNER: IndexId = IndexId(120);
pub(crate) const REGISTRATIONS_BY_EXPIRY: IndexId = IndexId(121);
pub(crate) const ROLES_BY_GROUP: IndexId = IndexId(138);
pub(crate) const EXCHANGED_BY_USER: IndexId = IndexId(141);
pub(crate) const MESSAGES_BY_DUE_TIME: IndexId = IndexId(135);
pub(crate) const UNSETTLED_BY_STATE: IndexId = IndexId(136);
pub(crate) const MESSAGE_BY_TOPIC: IndexId = IndexId(137);
pub(crate) const MESSAGES_BY_QUEUE: IndexId = IndexId(180);
pub(crate) const EMAILS_BY_RECIPIENT: IndexId = IndexId(380);
pub(crate) const SETTLED_BY_STATE: IndexId = IndexId(470);
pub(crate) const CLIENTS_BY_ROLE_AUDIENCE: IndexId = IndexId(181);
pub(crate) const SCHEDULED_EVENTS_BY_TIME: IndexId = IndexId(182);
pub(crate) const FACTORS_BY_CREDENTIAL: IndexId = IndexId(183);
pub(crate) const ASSIGNMENTS_BY_ROLE: IndexId = IndexId(350);
pub(crate) const BINDINGS_BY_EXTERNAL_ID: IndexId = IndexId(184);
pub(crate) const CLIENTS_BY_ACCESS_GROUP: IndexId = IndexId(185);
pub(crate) const CLIENTS_BY_WORKLOAD_ISSUER: IndexId = IndexId(186);
pub(crate) const CLIENTS_BY_ORIGIN_HOST: IndexId = IndexId(190);
pub(crate) const DOCUMENT_CLIENTS_BY_REALM: IndexId = IndexId(194);
pub(crate) const REQUEST_BY_LINK: IndexId = IndexId(144);
pub(crate) const REQUESTS_BY_STATUS: IndexId = IndexId(145);
pub(crate) const REQUESTS_BY_EMAIL: IndexId = IndexId(146);
pub(crate) const REQUESTS_BY_ACCOUNT: IndexId = IndexId(147);
pub(crate) const USERS_BY_FULL_NAME: IndexId = IndexId(148);
pub(crate) const USERS_BY_CANONICAL_IDENTITY: IndexId = IndexId(390);
pub(crate) const GROUP_REQUESTS_BY_USER: IndexId = IndexId(155);
pub(crate) const PENDING_GROUP_REQUESTS: IndexId = IndexId(156);
pub(crate) const CERTIFICATE_REQUESTS_BY_USER: IndexId = IndexId(209);
pub(crate) const CERTIFICATE_REQUESTS_BY_SUBJECT: IndexId = IndexId(391);
pub(crate) const PENDING_DELETION_REQUESTS: IndexId = IndexId(320);
pub(crate) const ADMINISTRATOR_GRANTS: IndexId = IndexId(355);
pub(crate) const INVITATION_BY_TOKEN: IndexId = IndexId(150);
pub(crate) const CLAIMED_INVITATIONS: IndexId = IndexId(430);
pub(crate) const INVITATION_LINK_BY_TOKEN: IndexId = IndexId(360);
pub(crate) const CONSENTS_BY_CLIENT: IndexId = IndexId(170);
pub(crate) const CLIENTS_WITH_HOME_PAGE: IndexId = IndexId(171);
pub(crate) const CLIENTS_BY_OLD_SECRET_EXPIRY: IndexId = IndexId(375);
pub(crate) const ERASED_BY_FINGERPRINT: IndexId = IndexId(164);
pub(crate) const ERASURES_IN_PROGRESS: IndexId = IndexId(165);
pub(crate) const LOGOUTS_DUE: IndexId = IndexId(172);
pub(crate) const ORGANISATION_BY_DOMAIN: IndexId = IndexId(173);
pub(crate) const ORGANISATION_BY_SOURCE: IndexId = IndexId(174);
pub(crate) const MENTIONS_IN_USERS: IndexId = IndexId(400);
pub(crate) const MENTIONS_IN_CLIENTS: IndexId = IndexId(401);
pub(crate) const MENTIONS_IN_REGISTRATIONS: IndexId = IndexId(402);
pub(crate) const MENTIONS_IN_REGISTRATION_REQUESTS: IndexId = IndexId(403);
pub(crate) const MENTIONS_IN_REVIEW_ITEMS: IndexId = IndexId(404);
pub(crate) const MENTIONS_IN_PROVISIONED_USERS: IndexId = IndexId(405);
pub(crate) const REGISTRATIONS_BY_REALM_EXPIRY: IndexId = IndexId(410);
pub(crate) const ARCHIVED_PARTS_BY_LOCATION: IndexId = IndexId(450);

pub(crate) const ALL_REALMS: SetId = SetId(100);
pub(crate) const REALM_SETTINGS: SetId = SetId(101);
pub(crate) const REALM_KEYS: SetId = SetId(102);
pub(crate) const USERS_WITH_EMAIL: SetId = SetId(103);
pub(crate) const REALM_ADMINISTRATORS: SetId = SetId(104);
pub(crate) const SUBGROUPS: SetId = SetId(105);
pub(crate) const GROUPS_OF_USER: SetId = SetId(106);
pub(crate) const MEMBERS_OF_GROUP: SetId = SetId(107);
pub(crate) const MANAGERS_OF_GROUP: SetId = SetId(108);
pub(crate) const GROUPS_MANAGED_BY: SetId = SetId(109);
pub(crate) const SESSIONS_OF_USER: SetId = SetId(110);
pub(crate) const FAMILIES_OF_USER: SetId = SetId(111);
pub(crate) const CONSENTS_OF_USER: SetId = SetId(112);
pub(crate) const REALM_POLICIES: SetId = SetId(113);
pub(crate) const ALL_VOS: SetId = SetId(114);
pub(crate) const REALM_EXCHANGE_POLICIES: SetId = SetId(119);
pub(crate) const OWNERS_OF_CLIENT: SetId = SetId(120);
pub(crate) const CLIENTS_OF_OWNER: SetId = SetId(121);
pub(crate) const SCOPES_OF_REALM: SetId = SetId(122);
pub(crate) const ROLES_OF_HOLDER: SetId = SetId(129);
pub(crate) const EXCHANGED_OF_USER: SetId = SetId(132);
pub(crate) const HELD_DATES_OF_USER: SetId = SetId(133);
pub(crate) const ROLES_OF_ALL_GROUPS: SetId = SetId(130);
pub(crate) const MANAGER_GRANTS_OF_GROUP: SetId = SetId(131);
pub(crate) const WAITING_MESSAGES: SetId = SetId(126);
pub(crate) const UNSETTLED_MESSAGES: SetId = SetId(127);
pub(crate) const REQUESTS_WITH_EMAIL: SetId = SetId(136);
pub(crate) const GROUP_REQUESTS_OF_USER: SetId = SetId(147);
pub(crate) const REQUESTS_OF_ACCOUNT: SetId = SetId(137);

pub(crate) const EMAIL_TEMPLATES_OF_REALM: SetId = SetId(134);
pub(crate) const ERASED_WITH_FINGERPRINT: SetId = SetId(154);
pub(crate) const ERASED_OF_REALM: SetId = SetId(155);
pub(crate) const SOURCES_OF_REALM: SetId = SetId(163);
pub(crate) const KEYS_OF_SOURCE: SetId = SetId(164);
pub(crate) const ASSIGNMENTS_OF_HOLDER: SetId = SetId(165);
pub(crate) const ASSIGNMENTS_OF_GROUPS: SetId = SetId(166);
pub(crate) const SUBSCRIPTIONS_OF_REALM: SetId = SetId(167);
pub(crate) const ORGANISATIONS_OF_REALM: SetId = SetId(168);
pub(crate) const CLIENTS_WITH_ROLE_AUDIENCE: SetId = SetId(181);
pub(crate) const BINDINGS_OF_DIRECTORY_GROUP: SetId = SetId(184);
pub(crate) const CLIENTS_WITH_ACCESS_GROUP: SetId = SetId(185);
pub(crate) const CLIENTS_WITH_WORKLOAD_ISSUER: SetId = SetId(186);
pub(crate) const WORKLOAD_ISSUERS_OF_REALM: SetId = SetId(187);
pub(crate) const CLAIM_SETS_OF_KIND: SetId = SetId(188);
pub(crate) const CLIENTS_WITH_ORIGIN_HOST: SetId = SetId(190);
pub(crate) const DOCUMENT_CLIENTS: SetId = SetId(194);
pub(crate) const SIGN_IN_RULES_OF_REALM: SetId = SetId(206);
pub(crate) const HOOKS_OF_REALM: SetId = SetId(207);
pub(crate) const CERTIFICATE_REQUESTS_OF_USER: SetId = SetId(209);
pub(crate) const CATALOGUES_OF_REALM: SetId = SetId(470);
pub(crate) const POLICY_SETS_OF_REALM: SetId = SetId(471);

/// The IDs of this crate's markers. The key of each must begin with the realm, with which the marker is removed.
pub(crate) const MARKER_IDS: std::ops::RangeInclusive<u16> = 100..=999;
pub(crate) const REALM_NOT_BEFORE: MarkerId = MarkerId(100);
pub(crate) const CLIENT_NOT_BEFORE: MarkerId = MarkerId(101);
// 102 was a marker for grants, and must not be reused.
pub(crate) const USER_NOT_BEFORE: MarkerId = MarkerId(103);
pub(crate) const CONSENT_NOT_BEFORE: MarkerId = MarkerId(104);
pub(crate) const GROUP_NAMES_CHANGED: MarkerId = MarkerId(105);
pub(crate) const POLICIES_SAVED: MarkerId = MarkerId(106);
pub(crate) const TRUST_NOT_BEFORE: MarkerId = MarkerId(310);
/// The exception to the rule above: it belongs to the cluster, and its key is empty.
pub(crate) const ANY_REALM_PURGED: MarkerId = MarkerId(440);
