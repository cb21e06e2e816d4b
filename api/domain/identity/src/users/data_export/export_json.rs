//! Converts records to human-readable JSON. Each conversion names all fields of its record, so a field added later does
//! not compile until it is listed here.

use raft_store_core::Timestamp;
use serde_json::{Map, Value, json};
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use crate::authentication::factor::{AuthenticatorApp, Passkey, UserFactors};
use crate::authentication::password::PasswordRecord;
use crate::authentication::session::{Amr, AuthenticationEvidence, Session};
use crate::authentication::trusted_device::TrustedDevice;
use crate::clients::client::registration::ClientOwner;
use crate::events::outbox::OutboxMessage;
use crate::events::schedule::ScheduledEvent;
use crate::lifecycle::certificate_request::CertificateRequest;
use crate::lifecycle::client_use::ClientUse;
use crate::lifecycle::deletion_request::DeletionRequest;
use crate::lifecycle::group_request::GroupRequest;
use crate::lifecycle::registration::{ProfileFieldValue, RegistrationRequest};
use crate::protocols::oauth::refresh::RefreshFamily;
use crate::restore::HeldEndTime;
use crate::tokens::consent::{Consent, ConsentEntry, ExchangeRecord};
use crate::tokens::grant::Grant;
use crate::tokens::scope_policy::ScopePolicy;
use crate::users::admin_role::RoleGrant;
use crate::users::app_role::RoleAssignment;
use crate::users::group::{GroupManager, Membership};
use crate::users::user::{
    Attribute, Certificate, Email, EnterpriseAttributes, ExternalRole, Label, LinkedIdentity, NameParts, Phone, Photo,
    PostalAddress, Provenance, SourceLink, SshKey, User, UserStatus,
};

/// Conversion of a value to the JSON that the user reads in an export.
pub(super) trait ToExportJson {
    fn to_export_json(&self) -> Value;
}

/// Returns whether a value is unset, and so is omitted.
pub(super) fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null | Value::Bool(false) => true,
        Value::Bool(true) => false,
        Value::Number(number) => number.as_u64() == Some(0),
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(fields) => fields.is_empty(),
    }
}

/// Builds an object from named fields, omitting unset ones. Fields that end in `_ms` are formatted as timestamps.
pub(super) fn object<'a>(fields: impl IntoIterator<Item = (&'a str, Value)>) -> Value {
    let mut object = Map::new();
    for (name, value) in fields.into_iter().filter(|(_, value)| !is_empty(value)) {
        match (name.strip_suffix("_ms"), value.as_u64()) {
            (Some(name), Some(timestamp_ms)) => {
                object.insert(name.to_owned(), format_timestamp(Timestamp(timestamp_ms)))
            }
            _ => object.insert(name.to_owned(), value),
        };
    }
    Value::Object(object)
}

/// Formats a timestamp according to RFC 3339.
pub(super) fn format_timestamp(timestamp: Timestamp) -> Value {
    let seconds = i64::try_from(timestamp.seconds()).unwrap_or(i64::MAX);
    let text = OffsetDateTime::from_unix_timestamp(seconds).ok().and_then(|date_time| date_time.format(&Rfc3339).ok());
    // A time beyond the last representable year is treated as never.
    text.map_or_else(|| json!("never"), Value::String)
}

impl ToExportJson for String {
    fn to_export_json(&self) -> Value {
        json!(self)
    }
}

impl ToExportJson for bool {
    fn to_export_json(&self) -> Value {
        json!(self)
    }
}

impl ToExportJson for u32 {
    fn to_export_json(&self) -> Value {
        json!(self)
    }
}

impl ToExportJson for u64 {
    fn to_export_json(&self) -> Value {
        json!(self)
    }
}

/// Formats the bytes as a UUID.
impl ToExportJson for Vec<u8> {
    fn to_export_json(&self) -> Value {
        let id = <[u8; 16]>::try_from(self.as_slice()).map(|id| uuid::Uuid::from_bytes(id).hyphenated().to_string());
        id.map_or(Value::Null, Value::String)
    }
}

impl<T: ToExportJson> ToExportJson for Vec<T> {
    fn to_export_json(&self) -> Value {
        self.iter().map(ToExportJson::to_export_json).collect()
    }
}

impl<T: ToExportJson> ToExportJson for Option<T> {
    fn to_export_json(&self) -> Value {
        self.as_ref().map_or(Value::Null, ToExportJson::to_export_json)
    }
}

fn provenance_name(stored: i32) -> Value {
    let name = Provenance::from_stored(stored).map(|provenance| match provenance {
        Provenance::Administrator => "administrator",
        Provenance::SelfService => "yourself",
        Provenance::Provisioning => "provisioning",
        Provenance::Import => "import",
        Provenance::IdentitySource => "identity provider",
    });
    name.map_or(Value::Null, Value::from)
}

fn amr_names(stored: &[i32]) -> Value {
    stored.iter().filter_map(|method| Amr::from_stored(*method).ok()).map(Amr::name).collect()
}

fn status_name(stored: i32) -> Value {
    let name = UserStatus::from_stored(stored).map(|status| match status {
        UserStatus::Active => "active",
        UserStatus::Suspended => "suspended",
        UserStatus::Deleting => "deleted",
    });
    name.map_or(Value::Null, Value::from)
}

/// Implements the export of records. A field's name is its JSON key, unless `as` gives the released key. A field can be
/// followed by an expression that converts it, where its type is not enough. The fields after `-` are omitted, because
/// they are secrets or say nothing about the user.
macro_rules! to_export_json {
    ($($record:ident { $($field:ident $(as $key:literal)? $(= $value:expr)?,)* $(- $($hidden:ident)*)? })*) => {$(
        impl ToExportJson for $record {
            fn to_export_json(&self) -> Value {
                let Self { $($field,)* $($($hidden: _,)*)? } = self;
                object([$((to_export_json!(@key $field $($key)?), to_export_json!(@value $field $($value)?))),*])
            }
        }
    )*};
    (@key $field:ident) => { stringify!($field) };
    (@key $field:ident $key:literal) => { $key };
    (@value $field:ident) => { $field.to_export_json() };
    (@value $field:ident $value:expr) => { $value };
}

to_export_json! {
    User {
        user_name, status = status_name(*status), end_time_ms, name, display_name, nick_name, profile_url, title, user_type,
        preferred_language, locale, timezone, emails, phones, addresses, photos, external_id, attributes, labels,
        administrator, reader, certificates, ssh_keys, linked, service_account, affiliation, aup_signed_ms, created_ms,
        modified_ms, status_changed_ms, enterprise, roles, entitlements, assurance, home_organization,
        website, gender, birthdate,
        managed = managed.as_deref().map_or(Value::Null, ToExportJson::to_export_json),
    }
    SourceLink {
        source_id as "manager", external_id, login, fields, groups, suspended, missing,
        authenticated_ms as "vouched_ms",
        - provisioned suspended_locally read_ms
    }
    NameParts { given, family, middle, prefix, suffix, formatted, }
    Email { value, kind, display, primary, verified, provenance = provenance_name(*provenance), }
    Phone { value, kind, display, primary, }
    Photo { value, kind, display, primary, }
    ExternalRole { value, kind, display, primary, }
    EnterpriseAttributes { employee_number, cost_center, organization, division, department, manager, manager_name, }
    PostalAddress { formatted, street, locality, region, postal_code, country, kind, primary, }
    Attribute { name, value, provenance = provenance_name(*provenance), }
    Label { prefix, name, value, }
    Certificate {
        subject, issuer, label, pem, primary, created_ms, modified_ms, proxy_expires_ms,
        provenance = provenance_name(*provenance),
    }
    SshKey { value, fingerprint, label, primary, created_ms, modified_ms, provenance = provenance_name(*provenance), }
    LinkedIdentity {
        kind = json!(if *kind == LinkedIdentity::OIDC { "oidc" } else { "saml" }), issuer, subject, created_ms,
        provenance = provenance_name(*provenance),
    }
    PasswordRecord { changed_ms, temporary, - hash }
    UserFactors { app, passkeys, recovery_codes = json!(recovery_codes.len()), }
    AuthenticatorApp { created_ms, used_ms, failures, - sealed_secret last_step }
    Passkey { label, rp_id, created_ms, used_ms, counter, backup_eligible, signs_in_alone, - id key }
    TrustedDevice { created_ms, expires_ms, ip as "address", user_agent, - token_hash }
    Membership { created_ms, starts_ms, expires_ms as "ends_ms", provenance = provenance_name(*provenance), }
    GroupManager { created_ms, }
    Session {
        created_ms, auth_time_ms, last_seen_ms, idle_expires_ms as "idle_end_ms",
        absolute_expires_ms as "absolute_end_ms", amr = amr_names(amr), ip as "address", user_agent,
        separate_evidence as "separate",
        idp_session as "institute" = json!(idp_session.as_deref().map(|idp| [&idp.idp_entity_id, &idp.name_id])),
        - inherited_sid user created_revision trusted_device user_view
    }
    AuthenticationEvidence {
        method = amr_names(&[*method]), authenticated_at_ms as "at_ms",
        upstream = json!(upstream.as_deref().map(|upstream| [&upstream.source, &upstream.acr])),
    }
    RefreshFamily { grant, rotated_ms, created_ms, expires_ms, - current_hash previous_hash seed bound_thumbprint }
    Grant {
        client_id, scope, audience, auth_time_ms, amr = amr_names(amr), actors, upstream_acr,
        - user created_revision audience_open subject_client sid claims
    }
    Consent { approvals, exchange, }
    ConsentEntry { redirect_uri, scope, expires_ms, given_ms, for_all_users as "for_everybody", audiences, }
    ExchangeRecord { scope, since_ms, until_ms, - created_revision }
    ScopePolicy {
        description, attribute_name, attribute_value, scopes, all_scopes, block_parents, created_ms, modified_ms,
        - rule matching account group
    }
    HeldEndTime { end_ms, held_ms, - extended_ms inherited_ms }
    RoleGrant { since_ms, expires_ms as "ends_ms", }
    ScheduledEvent { due_ms, - created_revision }
    RoleAssignment { since_ms, starts_ms, expires_ms as "ends_ms", - created_revision }
    ClientOwner { since_ms, - by_consent }
    ProfileFieldValue { field, value, }
    RegistrationRequest {
        user_name, given_name, family_name, email, notes, values, certificate, account_elsewhere, labels, language, groups, created_ms,
        changed_ms, expires_ms as "ends_ms", email_verified as "proved", reason,
        hook_attributes = serde_json::json!(hook_attributes),
        - invitation account status link_hash message_id matching_user decided_by
    }
    GroupRequest { group, notes, reason, created_ms, changed_ms, reminded_ms, kept_until_ms, - user state }
    CertificateRequest { subject, issuer, pem, label, notes, created_ms, - user }
    DeletionRequest { created_ms, rejected_ms, reason, }
    ClientUse { used_ms, }
    OutboxMessage {
        to, purpose as "about", created_ms, next_ms, deadline_ms as "ends_ms", valid_until_ms, attempts,
        last_response as "answer", since_ms, retain_until_ms as "kept_until_ms", topic,
        - relay_failed kind state node process deferrals priority
    }
}
