//! The stored bytes of tables that have no golden file of their own: table ID, key, and a row with every field set.

use std::fmt::Write as _;

use raft_store_core::{Key as _, Row as _, Table};

use crate::authentication::{backchannel_logout, factor, hook, required_action, session, sign_in_rule, trusted_device};
use crate::clients::{cedar_policies, client, workload};
use crate::events::schedule::{ScheduledEvents, Transition};
use crate::events::{outbox, stats, subscription};
use crate::golden::{compare, hex};
use crate::ids::{GroupId, InvitationId, MessageId, UserId};
use crate::lifecycle::{client_use, deletion_request, import_ledger, invitation};
use crate::opaque_token::TokenHash;
use crate::protocols::federation_key;
use crate::realms::applied_config;
use crate::restore;
use crate::testing::{id, vo};
use crate::tokens::{custom_claim, token};
use crate::users::admin_role::{Role, RoleHolder};
use crate::users::app_role::{self, RoleDefinition, RoleName};
use crate::users::identity_source::{GroupBindings, MetadataFeed, SyncStates};
use crate::users::{access_review, admin_role, organisation};

const USER: UserId = UserId([1; 16]);
const GROUP: GroupId = GroupId([2; 16]);

type Row<T> = <T as Table>::Row;

/// Appends the line of one record to a string: `record!(lines, Table, key, { fields })`.
macro_rules! record {
    ($lines:ident, $table:ty, $key:expr, { $($fields:tt)* }) => {{
        let (key, row): (<$table as Table>::Key, _) = ($key, Row::<$table> { $($fields)* });
        writeln!($lines, "{}: {} {}", <$table>::ID, hex(&key.to_bytes()), hex(&row.encode_fields())).unwrap();
    }};
}

fn text(text: &str) -> String {
    text.to_owned()
}

#[test]
fn tables_of_login_and_lifecycle() {
    let mut lines = String::new();
    let hash = TokenHash::digest(b"token");
    record!(lines, admin_role::RoleGrants, (vo(), RoleHolder::Group(GROUP), Role::Auditor), {
        since_ms: 1, expires_ms: 2
    });
    record!(lines, outbox::MessageContents, (text("vo"), MessageId([3; 16])), { sealed: vec![1], retain_until_ms: 2 });
    record!(lines, invitation::Invitations, (vo(), InvitationId([3; 16])), {
        email: text("e"), name: text("n"), language: text("l"), groups: vec![vec![4]], inviter: vec![5], token_hash: vec![6],
        created_revision: 7, message_id: vec![8], created_ms: 9, link_expires_ms: 10, expires_ms: 11, claimant: vec![12],
        claimed_ms: 13, parent_link: Vec::new()
    });
    record!(lines, stats::DailyStats, (vo(), 1, 2), {
        sign_ins: 1, users: vec![2], tokens: 3, retain_until_ms: 4, failed_sign_ins: 5
    });
    record!(lines, factor::PendingAuthenticatorApps, (vo(), USER, hash), { sealed_secret: vec![1], expires_ms: 2 });
    record!(lines, factor::UsedChallenges, (vo(), hash), { expires_ms: 1 });
    let name_id = woad_saml::NameId {
        value: text("v"),
        format: text("f"),
        name_qualifier: text("q"),
        sp_name_qualifier: text("s"),
    };
    let participant = backchannel_logout::SessionParticipant {
        pairwise_sid: String::new(),
        sid: text("s"),
        client: text("c"),
        expires_at_ms: 3,
        terminated: true,
        name_id: Some(name_id),
    };
    record!(lines, backchannel_logout::SessionClients, (vo(), USER), { entries: vec![participant] });
    record!(lines, import_ledger::Imports, (vo(), [3; 16]), { imported_at_ms: 1, masked_id: vec![2], suspended: true });
    record!(lines, session::SamlNameIds, (vo(), [3; 32], USER), { expires_ms: 1 });
    record!(lines, client::saml::SamlEntities, (vo(), [3; 32]), { client: text("c") });
    record!(lines, federation_key::SamlKeys, vo(), { sealed_active: vec![1], ..Default::default() });
    record!(lines, federation_key::FederationKeys, vo(), { sealed_active: vec![1], ..Default::default() });
    record!(lines, token::ErasedSubjects, (vo(), USER), { expires_ms: 1 });
    compare("tables-sign-in.txt", &lines);
}

#[test]
fn tables_of_authorization() {
    let mut lines = String::new();
    let editor = RoleName::parse("wiki/editor").unwrap();
    let single_entry = |number: u64| [(text("n"), number)].into();
    let definition =
        RoleDefinition { created_revision: 1, description: text("d"), includes: single_entry(3), needs_approval: true };
    record!(lines, app_role::RoleCatalogues, (vo(), text("wiki")), { roles: [(text("editor"), definition)].into() });
    record!(lines, app_role::RoleAssignments, (vo(), RoleHolder::User(USER), editor.clone()), {
        created_revision: 1, since_ms: 2, starts_ms: 3, expires_ms: 4
    });
    record!(lines, app_role::RoleProposals, (vo(), RoleHolder::Group(GROUP), editor), {
        role_revision: 1, starts_ms: 2, assignment_expires_ms: 3, proposed_by: vec![4], expires_ms: 5
    });
    record!(lines, cedar_policies::PolicySets, (vo(), id("wiki")), { version: 1 });
    record!(lines, cedar_policies::PolicyVersions, (vo(), id("wiki"), 1), { files: single_entry(1), saved_at_ms: 2, policies: 3, tests: 4, ..Default::default() });
    record!(lines, cedar_policies::PolicyFiles, (vo(), id("wiki"), text("a.cedar"), 1), { text: text("t") });
    record!(lines, subscription::Subscriptions, (vo(), text("crm")), {
        kind: text("k"), url: text("u"), events: vec![text("e")], application: text("a"), groups: vec![vec![5]], secret: vec![6],
        previous_secret: vec![7], previous_secret_until_ms: 8, created_ms: 9, scim: None
    });
    record!(lines, subscription::DeliveryCursors, (vo(), text("crm")), {
        position: 1, disabled: true, failures: 3, failing_since_ms: 4, next_ms: 5, last_error: text("a"), delivered: 7, delivered_ms: 8,
        reconciled_ms: 9, ..Default::default()
    });
    record!(lines, subscription::ProvisionedUsers, (vo(), text("crm"), USER), {
        remote_id: text("i"), digest: vec![2], active: true, rejection: text("r"), ..Default::default()
    });
    record!(lines, access_review::AccessReviews, (vo(), 1), {
        name: text("n"), application: text("a"), group: vec![3], revokes_unanswered: true, created_ms: 5, opened_ms: 6,
        ends_ms: 7, closed_ms: 8, retained_until_ms: 9, ..Default::default()
    });
    record!(lines, access_review::ReviewItems, (vo(), 1, RoleHolder::User(USER), text("editor")), {
        decision: text("a"), decided_by: vec![2], decided_at_ms: 3, retained_until_ms: 4
    });
    record!(lines, organisation::Organisations, (vo(), GROUP), {
        name: text("n"), domains: vec![text("d")], source: text("m"), logo: vec![4]
    });
    record!(lines, stats::ClientStats, (vo(), 1, text("wiki")), { tokens: 1, retain_until_ms: 2 });
    record!(lines, applied_config::AppliedItems, (vo(), text("clients"), text("wiki")), {
        field_digests: single_entry(1), secrets_set_at_ms: 2, audit_object: text("o")
    });
    compare("tables-authorization.txt", &lines);
}

#[test]
fn priorities_and_limits_of_the_outbox() {
    let mut lines = String::new();
    record!(lines, outbox::Outbox, (text("vo"), MessageId([3; 16])), { priority: 4, ..Default::default() });
    record!(lines, outbox::QueueLimits, (text("vo"), 2, text("https://a.example")), { rejected_priority: 3 });
    record!(lines, outbox::Outbox, (text("vo"), MessageId([3; 16])), { relay_failed: true, ..Default::default() });
    compare("tables-outbox.txt", &lines);
}

#[test]
fn trusted_devices() {
    let mut lines = String::new();
    let hash = TokenHash::digest(b"token");
    let device = trusted_device::TrustedDevice {
        token_hash: vec![1],
        created_ms: 2,
        expires_ms: 3,
        ip: text("i"),
        user_agent: text("u"),
    };
    record!(lines, trusted_device::TrustedDevices, (vo(), USER), { devices: vec![device] });
    record!(lines, session::Sessions, (vo(), hash), { trusted_device: vec![1], ..Default::default() });
    record!(lines, required_action::PendingSignIns, (vo(), hash), { trusted_device: vec![1], ..Default::default() });
    compare("tables-trusted-devices.txt", &lines);
}

#[test]
fn client_uses_and_deletion_requests() {
    let mut lines = String::new();
    record!(lines, client_use::ClientUses, (vo(), USER, id("wiki")), { used_ms: 1 });
    record!(lines, deletion_request::DeletionRequests, (vo(), USER), { created_ms: 1, rejected_ms: 2, reason: text("r") });
    compare("tables-self-service.txt", &lines);
}

#[test]
fn client_logos() {
    let mut lines = String::new();
    record!(lines, client::ClientLogos, (vo(), id("wiki")), { png: vec![1] });
    record!(lines, client::Clients, (vo(), id("wiki")), { logo_hash: Some(text("h")), ..Default::default() });
    compare("tables-client-logos.txt", &lines);
}

#[test]
fn tags_of_incarnations() {
    let mut lines = String::new();
    record!(lines, restore::IncarnationTags, 2, { prefix: vec![1, 2, 3, 4] });
    compare("tables-incarnation-tags.txt", &lines);
}

#[test]
fn limits_of_owners_and_paths() {
    let mut lines = String::new();
    record!(lines, client::Clients, (vo(), id("wiki")), {
        owner_scope: text("s"), locked_fields: vec![text("f")], ..Default::default()
    });
    record!(lines, client::registration::ClientOwners, (vo(), id("wiki"), USER), { since_ms: 1, by_consent: true });
    record!(lines, crate::tokens::scope_policy::ScopePolicies, (vo(), crate::tokens::scope_policy::PolicyId(1)), {
        block_parents: true, ..Default::default()
    });
    compare("tables-owners-and-paths.txt", &lines);
}

#[test]
fn bindings_and_pending_events() {
    let mut lines = String::new();
    let file = cedar_policies::FileBindings { groups: [(text("g"), vec![1])].into(), roles: vec![text("r")] };
    record!(lines, cedar_policies::PolicyVersions, (vo(), id("wiki"), 1), { bindings: [(text("f"), file)].into(), ..Default::default() });
    record!(lines, crate::lifecycle::erasure::ErasureNotices, (vo(), USER), { subject: vec![1], expires_ms: 2 });
    let group = crate::GroupId([2; 16]);
    let role = RoleName::from_stored("wiki", "editor");
    for transition in [
        Transition::AccountEnd,
        Transition::MembershipStart(group),
        Transition::MembershipEnd(group),
        Transition::RoleEnd(Role::Reader),
        Transition::AppRoleStart(role.clone()),
        Transition::AppRoleEnd(role),
    ] {
        record!(lines, ScheduledEvents, (vo(), RoleHolder::User(USER), transition), { due_ms: 1, created_revision: 2 });
    }
    compare("tables-bindings-and-events.txt", &lines);
}

#[test]
fn bindings_of_directory_groups() {
    let mut lines = String::new();
    for selector in [None, Some("admins")] {
        record!(lines, GroupBindings, GroupBindings::key(&vo(), &"corp".parse().unwrap(), GROUP, selector), {
            external_id: text("e"), id_attribute: text("a"), source_created_ms: 3
        });
    }
    record!(lines, crate::users::group::Groups, (vo(), GROUP), { name_at_source: text("a/b"), ..Default::default() });
    compare("tables-group-bindings.txt", &lines);
}

#[test]
fn recent_sign_in_records() {
    use crate::authentication::signin::{RecentSignIn, RecentSignIns};

    let mut lines = String::new();
    let entry = RecentSignIn { at_ms: 1, failure: text("f"), count: 3, amr: vec![text("a")], client_id: text("c") };
    record!(lines, RecentSignIns, (vo(), USER), { entries: vec![entry] });
    compare("tables-recent-sign-ins.txt", &lines);
}

#[test]
fn delivery_and_upstream_records() {
    use crate::authentication::session::{AuthenticationEvidence, Sessions, UpstreamEvidence};
    use crate::events::delivery_log::{RecentDeliveries, RejectedEvents};
    use subscription::{ProvisionedMembership, RejectionStreak, ScimOptions};

    let mut lines = String::new();
    let scim =
        ScimOptions { send_groups: true, patch: true, adopt: true, keep_deleted: true, email_as_user_name: true };
    record!(lines, subscription::Subscriptions, (vo(), text("hr")), { scim: Some(scim), ..Default::default() });
    let streak = RejectionStreak { after: 1, length: 2, since_ms: 3, retry_ms: 4 };
    record!(lines, subscription::DeliveryCursors, (vo(), text("hr")), {
        reconcile_revision: 10, last_log_number: 11, rejection_streak: Some(streak), reordered_position: 13,
        ..Default::default()
    });
    let membership = ProvisionedMembership { is_settled: true, rejection: text("r") };
    record!(lines, subscription::ProvisionedUsers, (vo(), text("hr"), USER), {
        groups: [(text("g"), membership)].into(), has_roles: true, ..Default::default()
    });
    record!(lines, subscription::ProvisionedGroups, (vo(), text("hr"), GROUP), {
        remote_id: text("i"), name: text("n"), is_current: true, rejection: text("r"), lost_in_restore: true
    });
    record!(lines, RecentDeliveries, (vo(), text("crm"), 1), {
        sent_ms: 1, position: 2, event: text("e"), result: text("o"), response: text("r"), duration_ms: 6
    });
    record!(lines, RejectedEvents, (vo(), text("crm"), 2), { sent_ms: 1, ..Default::default() });
    let upstream = UpstreamEvidence {
        source: text("s"),
        received_ms: 2,
        acr: text("a"),
        is_presumed_recent: true,
        mfa_requested: true,
        sealed_id_token: vec![6],
        session_expires_ms: None,
    };
    let evidence = AuthenticationEvidence { upstream: Some(Box::new(upstream)), ..Default::default() };
    record!(lines, Sessions, (vo(), crate::opaque_token::TokenHash::digest(b"s")), {
        separate_evidence: vec![evidence], ..Default::default()
    });
    compare("tables-deliveries-and-upstream.txt", &lines);
}

#[test]
fn invitation_links() {
    let mut lines = String::new();
    record!(lines, invitation::link::InvitationLinks, (vo(), InvitationId([3; 16])), {
        name: text("n"), groups: vec![vec![2]], inviter: vec![3], token_hash: vec![4], created_revision: 5, created_ms: 6,
        expires_ms: 7, max_uses: 8, uses: 9
    });
    record!(lines, invitation::Invitations, (vo(), InvitationId([3; 16])), {
        parent_link: vec![14], ..invitation::Invitation::default()
    });
    compare("tables-invitation-links.txt", &lines);
}

#[test]
fn custom_claims_and_workload_issuers() {
    let mut lines = String::new();
    let claim = custom_claim::CustomClaim { expression: text("e"), value_type: 2, destinations: 3 };
    record!(lines, custom_claim::ClaimSets, (vo(), 1, text("wiki")), { claims: [(text("n"), claim)].into() });
    record!(lines, workload::WorkloadIssuers, (vo(), text("ci")), {
        issuer: text("i"), jwks: text("k"), max_lifetime_seconds: 3, created_revision: 4
    });
    compare("tables-claims-and-workloads.txt", &lines);
}

#[test]
fn sign_in_rules_and_hooks() {
    let mut lines = String::new();
    let rule = sign_in_rule::StoredRule { name: text("n"), condition: text("c"), action: 3, message: text("m") };
    record!(lines, sign_in_rule::RuleLists, (vo(), text("wiki")), { rules: vec![rule] });
    record!(lines, hook::Hooks, (vo(), text("hr")), {
        point: 1, is_authzen: true, url: text("u"), clients: vec![text("c")], attributes: vec![text("a")],
        redirect_url: text("r"), continues_on_failure: true, disabled: true, token_url: text("t"), client_id: text("i"),
        secret: vec![11], previous_secret: vec![12], previous_secret_until_ms: 13, secret_set_ms: 14
    });
    record!(lines, required_action::PendingSignIns, (vo(), TokenHash::digest(b"p")), {
        passed_hooks: vec![text("h")], step_hook: text("s"), step_state: vec![12], ..Default::default()
    });
    compare("tables-rules-and-hooks.txt", &lines);
}

#[test]
fn proxies_certificate_requests_and_user_views() {
    use crate::lifecycle::certificate_request::CertificateRequests;
    use crate::users::user::stored_proxy::{StoredProxies, StoredProxy};

    let mut lines = String::new();
    let proxy =
        StoredProxy { subject: text("s"), issuer: text("i"), sealed: vec![3], expires_ms: 4, created_revision: 5 };
    record!(lines, StoredProxies, (vo(), USER), { proxies: vec![proxy] });
    record!(lines, CertificateRequests, (vo(), crate::RequestId([3; 16])), {
        user: vec![1], subject: text("s"), issuer: text("i"), pem: text("p"), label: text("l"), notes: text("n"), created_ms: 7
    });
    let view = session::UserView { user: vec![1], expires_ms: 2, realm_revision: 3 };
    record!(lines, session::Sessions, (vo(), TokenHash::digest(b"s")), { user_view: Some(view), ..Default::default() });
    let end = (vo(), RoleHolder::User(USER), Transition::UserViewEnd(text("s")));
    record!(lines, ScheduledEvents, end, { due_ms: 1, created_revision: 0 });
    compare("tables-proxies.txt", &lines);
}

#[test]
fn federations() {
    let mut lines = String::new();
    let verification = client::ChainVerification {
        chain_expires_ms: 1,
        anchor_keys: vec![vec![2]],
        trust_marks: vec![text("m")],
        configuration: text("c"),
    };
    let trust = client::FederationTrust {
        anchor: text("a"),
        expires_at_ms: 2,
        resolved_ms: 3,
        explicit: true,
        verification: Some(verification),
    };
    let service_provider = woad_saml::SamlSp { name_id_format: text("f"), ..Default::default() };
    let saml = client::SamlSettings { service_provider, minimum_context: true, ..Default::default() };
    record!(lines, client::Clients, (vo(), crate::ClientId::parse("c").unwrap()), {
        trust: Some(Box::new(trust)), saml: Some(Box::new(saml)), ..Default::default()
    });
    let upstream = session::UpstreamEvidence { session_expires_ms: Some(7), ..Default::default() };
    let evidence = session::AuthenticationEvidence { upstream: Some(Box::new(upstream)), ..Default::default() };
    record!(lines, session::Sessions, (vo(), TokenHash::digest(b"s")), {
        separate_evidence: vec![evidence], ..Default::default()
    });
    record!(lines, SyncStates, (vo(), crate::SourceId::parse("s").unwrap()), {
        feeds: vec![MetadataFeed { first_loaded_ms: 5, ..Default::default() }], ..Default::default()
    });
    compare("tables-federations.txt", &lines);
}

#[test]
fn encoding_of_key_rollovers_and_saml_maintenance_is_stable() {
    use crate::protocols::federation_key::SamlSpKeys;
    use crate::users::identity_source::{SamlIdps, SamlRejection, SamlRejections, SyncStates};

    let mut lines = String::new();
    let source = || crate::SourceId::parse("s").unwrap();
    let client_key = || (vo(), crate::ClientId::parse("c").unwrap());
    record!(lines, SamlSpKeys, (vo(), source()), {
        sealed_active: vec![1], sealed_standby: vec![2], is_promoted: true, changed_ms: 4
    });
    let rejection = SamlRejection { source: "s".into(), idp: "i".into(), reason: "r".into(), count: 4, last_ms: 5 };
    record!(lines, SamlRejections, vo(), { rejections: vec![rejection] });
    record!(lines, client::saml_maintenance::SamlClientProblems, client_key(), {
        refresh_error: "e".into(), certificate_expires_ms: Some(2)
    });
    let saml = client::SamlSettings { metadata_url: "u".into(), is_manual: true, ..Default::default() };
    record!(lines, client::Clients, client_key(), { saml: Some(Box::new(saml)), ..Default::default() });
    record!(lines, SamlIdps, (vo(), source(), [1; 32], [2; 32]), {
        post_sign_in_url: "p".into(), registrar: "r".into(), error_url: "e".into(), fetched_ms: 15,
        contacts: vec![woad_saml::Contact { kind: "k".into(), email: "m".into() }], ..Default::default()
    });
    record!(lines, SyncStates, (vo(), source()), { duplicate_identifier_ms: 15, ..Default::default() });
    compare("tables-key-rollover.txt", &lines);
}

#[test]
fn encoding_of_the_audit_archive_is_stable() {
    use crate::events::audit::archive;

    let mut lines = String::new();
    record!(lines, archive::Archives, text("vo"), { after_seconds: 1, last_event: 2, parts: 3, bytes: 4 });
    record!(lines, archive::ArchivedParts, (text("vo"), 2), {
        first_event: 1, last_event: 2, first_ms: 3, last_ms: 4, base_digest: vec![5], base_checkpoint: vec![6],
        head_digest: vec![7], target: text("t"), credentials_file: text("f"), cluster: text("c"), object: text("o"),
        bytes: 12, sealed_key: vec![13], last_index: 14
    });
    record!(lines, archive::PartFilters, (text("vo"), 2), { bits: vec![1] });
    record!(lines, archive::ArchiveFailures, (text("vo"), text("j")), { message: text("m") });
    record!(lines, archive::UnusedObjects, text("o"), { found_ms: 1 });
    let pending: <archive::PendingErasures as Table>::Key = (text("vo"), 2);
    writeln!(lines, "{}: {}", archive::PendingErasures::ID, hex(&pending.to_bytes())).unwrap();
    compare("tables-audit-archive.txt", &lines);
}
