//! Converts user fields between API requests and responses and the stored record.

use raft_store_core::{AbortError, Read, StoredRecord};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::JsonObject;
use woad_admin_api::user::{Certificate, LinkedAccount, ProviderProtocol, UserFields};
use woad_identity::RecordKey as _;
use woad_identity::access::ReadAccess;
use woad_identity::users::user::{self, User, UserPatch, UserStatus, Users};

use super::parts::{RecordPart, to_api_part, to_record_parts, to_user_attribute};

/// Builds a domain patch that changes only the fields present in the body.
pub(crate) fn build_patch(fields: &UserFields) -> UserPatch {
    let fields = fields.clone();
    UserPatch {
        user_name: fields.user_name,
        active: fields.active,
        name: fields.name.map(|JsonObject(name)| name.to_record()),
        display_name: fields.display_name,
        nick_name: fields.nick_name,
        profile_url: fields.profile_url,
        title: fields.title,
        user_type: fields.user_type,
        preferred_language: fields.preferred_language,
        locale: fields.locale,
        timezone: fields.timezone,
        emails: fields.emails.as_deref().map(to_record_parts),
        phones: fields.phones.as_deref().map(to_record_parts),
        addresses: fields.addresses.as_deref().map(to_record_parts),
        photos: fields.photos.as_deref().map(to_record_parts),
        external_id: fields.external_id,
        attributes: fields.attributes.map(|attributes| attributes.iter().map(to_user_attribute).collect()),
        labels: fields.labels.as_deref().map(to_record_parts),
        service_account: fields.service_account,
        affiliation: fields.affiliation,
        enterprise: fields.enterprise.map(|JsonObject(enterprise)| enterprise.to_record()),
        roles: fields.roles.as_deref().map(to_record_parts),
        entitlements: fields.entitlements.as_deref().map(to_record_parts),
        assurance: fields.assurance,
        home_organization: fields.home_organization,
        website: fields.website,
        gender: fields.gender,
        birthdate: fields.birthdate,
    }
}

/// Returns the first field in the body that can be set only when a user is created.
pub(super) fn find_create_only_field(fields: &UserFields) -> Option<&'static str> {
    let create_only = [
        ("id", fields.id.is_some()),
        ("password", fields.password.is_some()),
        ("provenance", fields.provenance.is_some()),
        ("end_time_ms", fields.end_time_ms.is_some()),
        ("administrator", fields.administrator.is_some()),
        ("reader", fields.reader.is_some()),
        ("certificates", fields.certificates.is_some()),
        ("ssh_keys", fields.ssh_keys.is_some()),
        ("linked", fields.linked.is_some()),
    ];
    create_only.into_iter().find(|(_, is_set)| *is_set).map(|(name, _)| name)
}

fn to_api_parts<P: RecordPart>(records: &[P::Record]) -> Vec<JsonObject<P>> {
    records.iter().map(|record| JsonObject(to_api_part(record))).collect()
}

/// Returns all fields of a record except the password, the provenance and the SSH keys. `UserView` shows the SSH keys
/// with their fingerprints.
fn to_user_fields(user: &StoredRecord<Users>) -> Result<UserFields, AbortError> {
    let row = user.row.clone();
    Ok(UserFields {
        user_name: Some(row.user_name),
        active: Some(user.row.status()? == UserStatus::Active),
        name: Some(JsonObject(row.name.as_ref().map_or_default(to_api_part))),
        display_name: Some(row.display_name),
        nick_name: Some(row.nick_name),
        profile_url: Some(row.profile_url),
        title: Some(row.title),
        user_type: Some(row.user_type),
        preferred_language: Some(row.preferred_language),
        locale: Some(row.locale),
        timezone: Some(row.timezone),
        emails: Some(to_api_parts(&row.emails)),
        phones: Some(to_api_parts(&row.phones)),
        addresses: Some(to_api_parts(&row.addresses)),
        photos: Some(to_api_parts(&row.photos)),
        external_id: Some(row.external_id),
        attributes: Some(to_api_parts(&row.attributes)),
        labels: Some(to_api_parts(&row.labels)),
        service_account: Some(row.service_account),
        affiliation: Some(row.affiliation),
        enterprise: Some(JsonObject(row.enterprise.as_ref().map_or_default(to_api_part))),
        roles: Some(to_api_parts(&row.roles)),
        entitlements: Some(to_api_parts(&row.entitlements)),
        assurance: Some(row.assurance),
        home_organization: Some(row.home_organization),
        website: Some(row.website),
        gender: Some(row.gender),
        birthdate: Some(row.birthdate),
        id: Some(user.id().to_string()),
        password: None,
        provenance: None,
        end_time_ms: Some(row.end_time_ms).filter(|end| *end != 0),
        administrator: Some(row.administrator),
        reader: Some(row.reader),
        certificates: Some(to_certificates(&user.row)),
        ssh_keys: None,
        linked: Some(to_linked_accounts(&user.row)),
    })
}

fn to_certificates(row: &User) -> Vec<JsonObject<Certificate>> {
    let certificates = row.certificates.iter().map(|certificate| Certificate {
        subject: certificate.subject.clone(),
        issuer: certificate.issuer.clone(),
        label: certificate.label.clone(),
        pem: certificate.pem.clone(),
        primary: certificate.primary,
    });
    certificates.map(JsonObject).collect()
}

fn to_linked_accounts(row: &User) -> Vec<JsonObject<LinkedAccount>> {
    let linked = row.linked.iter().map(|identity| LinkedAccount {
        kind: if identity.kind == user::LinkedIdentity::OIDC { ProviderProtocol::Oidc } else { ProviderProtocol::Saml },
        issuer: identity.issuer.clone(),
        subject: identity.subject.clone(),
    });
    linked.map(JsonObject).collect()
}

/// A public SSH key.
#[derive(Serialize, JsonSchema)]
struct SshKeyView {
    value: String,
    /// The key's digest in base64.
    fingerprint: String,
    label: String,
    primary: bool,
}

/// The stored proxy of one of the user's certificates.
#[derive(Serialize, JsonSchema)]
struct StoredProxyView {
    /// The certificate's subject.
    subject: String,
    /// The certificate's issuer.
    issuer: String,
    /// The proxy's expiry.
    expires_ms: u64,
}

/// A group of which the user is a member.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "GroupOfView")]
struct UserGroupView {
    id: String,
    full_name: String,
    optional: bool,
}

/// A user. Never contains a password.
#[derive(Serialize, JsonSchema)]
pub(crate) struct UserView {
    status: &'static str,
    #[serde(flatten)]
    fields: UserFields,
    ssh_keys: Vec<SshKeyView>,
    /// The user's identity source; absent for local users.
    #[serde(rename = "identity_manager", skip_serializing_if = "Option::is_none")]
    identity_source: Option<String>,
    /// The fields that the identity source manages, by their SCIM names.
    #[serde(skip_serializing_if = "Option::is_none")]
    managed_fields: Option<Vec<String>>,
    /// True while the user is blocked because their identity source no longer lists them; otherwise absent.
    #[serde(skip_serializing_if = "Option::is_none")]
    missing_at_source: Option<bool>,
    /// The earliest expiry among the user's certificates whose PEM text is known. Included only when a single user is
    /// shown.
    #[serde(rename = "certificate_ends_ms", skip_serializing_if = "Option::is_none")]
    certificate_expires_ms: Option<u64>,
    /// The stored proxies that may still be used, if any. Included only when a single user is shown.
    #[serde(skip_serializing_if = "Option::is_none")]
    stored_proxies: Option<Vec<StoredProxyView>>,
    created_ms: u64,
    modified_ms: u64,
    /// The record's revision, for `If-Match`.
    revision: u64,
    /// The groups of which the user is currently a member. Included only when a single user is shown.
    #[serde(skip_serializing_if = "Option::is_none")]
    groups: Option<Vec<UserGroupView>>,
}

impl UserView {
    /// Builds the view without groups and stored proxies.
    pub(crate) fn from_stored(user: &StoredRecord<Users>) -> Result<Self, AbortError> {
        let row = &user.row;
        let ssh_keys = row.ssh_keys.iter().map(|key| SshKeyView {
            value: key.value.clone(),
            fingerprint: key.fingerprint.clone(),
            label: key.label.clone(),
            primary: key.primary,
        });
        Ok(Self {
            status: match row.status()? {
                UserStatus::Active => "active",
                UserStatus::Suspended => "suspended",
                UserStatus::Deleting => "deleting",
            },
            fields: to_user_fields(user)?,
            ssh_keys: ssh_keys.collect(),
            identity_source: row.managed.as_ref().map(|managed| managed.source_id.clone()),
            managed_fields: row.managed.as_ref().map(|managed| managed.fields.clone()),
            missing_at_source: row.managed.as_ref().and_then(|managed| managed.missing.then_some(true)),
            certificate_expires_ms: None,
            stored_proxies: None,
            created_ms: row.created_ms,
            modified_ms: row.modified_ms,
            revision: user.revision.0,
            groups: None,
        })
    }

    /// Builds the view with the groups of which the user is currently a member, and their stored proxies.
    pub(crate) fn with_groups(
        access: ReadAccess<'_, impl Read>,
        user: &StoredRecord<Users>,
    ) -> Result<Self, AbortError> {
        let groups = access.user_groups(user.id())?.into_iter().map(|group| UserGroupView {
            id: group.id.to_string(),
            full_name: group.full_name,
            optional: group.optional,
        });
        let ends = user.row.certificates.iter().filter_map(user::Certificate::not_after).min();
        let certificate_expires_ms = ends.map(|seconds| seconds.saturating_mul(1000));
        let mut proxies = Vec::new();
        for linked in &user.row.certificates {
            proxies.extend(access.proxy_expiry(user, linked)?.map(|expiry| StoredProxyView {
                subject: linked.subject.clone(),
                issuer: linked.issuer.clone(),
                expires_ms: expiry.0,
            }));
        }
        let stored_proxies = Some(proxies).filter(|proxies| !proxies.is_empty());
        Ok(Self { groups: Some(groups.collect()), certificate_expires_ms, stored_proxies, ..Self::from_stored(user)? })
    }
}
