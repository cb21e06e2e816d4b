//! A user in INDIGO IAM's representation.

use raft_store_core::{AbortError, Read, StoredRecord, Timestamp};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::RecordKey as _;
use woad_identity::UserId;
use woad_identity::lifecycle::aup;
use woad_identity::users::user::{Certificate, LinkedIdentity, PostalAddress, SshKey, User, UserStatus, Users};

use super::reference::{AttributeObject, LabelObject, ResourceMeta, ResourceReference, to_authorities};
use super::timestamp::format_timestamp;
use super::{ObjectRenderer, USER_EXTENSION_SCHEMA};

const CORE_SCHEMA: &str = "urn:ietf:params:scim:schemas:core:2.0:User";
/// A domain to which email is never delivered (RFC 2606).
const PLACEHOLDER_EMAIL_SUFFIX: &str = "@no-address.invalid";

/// Returns whether an email address is the placeholder for a user without one. Programs that use INDIGO IAM's API
/// expect every user to have an address.
#[must_use]
pub(crate) fn is_placeholder_email(address: &str) -> bool {
    address.ends_with(PLACEHOLDER_EMAIL_SUFFIX)
}

/// A user. Empty fields are omitted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "PersonObject")]
pub(crate) struct UserObject {
    /// The user's ID, which is the `sub` of their tokens.
    pub(crate) id: String,
    /// The record's creation time, modification time and URL.
    pub(crate) meta: ResourceMeta,
    /// The schema URIs. Omitted in search results.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) schemas: Option<[&'static str; 2]>,
    /// The user name, which is unique in the realm.
    pub(crate) user_name: String,
    /// The user's name.
    pub(crate) name: NameObject,
    /// The same as `userName`.
    pub(crate) display_name: String,
    /// The user's nickname.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) nick_name: String,
    /// The URL of the user's profile page.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) profile_url: String,
    /// The user's language and region.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) locale: String,
    /// The user's time zone.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) timezone: String,
    /// Whether the user may sign in.
    pub(crate) active: bool,
    /// Exactly one email address. `…@no-address.invalid` means that the user has none.
    pub(crate) emails: [EmailObject; 1],
    /// At most one postal address.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) addresses: Vec<AddressObject>,
    /// At most one picture.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) photos: Vec<PhotoObject>,
    /// The groups that the user is a member of.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) groups: Vec<ResourceReference>,
    /// INDIGO IAM's extension. Omitted in search results.
    #[serde(rename = "urn:indigo-dc:scim:schemas:IndigoUser", skip_serializing_if = "Option::is_none")]
    pub(crate) indigo: Option<UserExtension>,
}

/// A user's name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct NameObject {
    /// Last name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) family_name: String,
    /// The full name.
    pub(crate) formatted: String,
    /// First name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) given_name: String,
}

/// An email address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct EmailObject {
    /// Always `work`.
    #[serde(rename = "type")]
    pub(crate) kind: &'static str,
    /// The email address.
    pub(crate) value: String,
    /// Always true.
    pub(crate) primary: bool,
}

/// A postal address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct AddressObject {
    /// Always `work`.
    #[serde(rename = "type")]
    pub(crate) kind: &'static str,
    /// The full address.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) formatted: String,
    /// Street and house number.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) street_address: String,
    /// City or town.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) locality: String,
    /// State or province.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) region: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) postal_code: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) country: String,
    /// Always true.
    pub(crate) primary: bool,
}

/// A picture.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct PhotoObject {
    /// The picture's URL.
    pub(crate) value: String,
    /// Always `photo`.
    #[serde(rename = "type")]
    pub(crate) kind: &'static str,
}

/// INDIGO IAM's user extension. Empty fields are omitted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "PersonExtension")]
pub(crate) struct UserExtension {
    /// Linked accounts at OpenID Connect providers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) oidc_ids: Vec<OidcId>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) ssh_keys: Vec<SshKeyObject>,
    /// Linked accounts at SAML identity providers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) saml_ids: Vec<SamlId>,
    /// The time at which the user signed the AUP.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) aup_signature_time: Option<String>,
    /// The time at which the account expires.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) end_time: Option<String>,
    /// Whether this is a service account rather than a human user.
    pub(crate) service_account: bool,
    /// The user's institution.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) affiliation: String,
    /// The labels that the realm is configured to include.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) labels: Vec<LabelObject>,
    /// X.509 certificates.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) certificates: Vec<CertificateObject>,
    /// The user's authorities, such as `ROLE_ADMIN`, if the realm is configured to include them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) authorities: Vec<String>,
    /// The attributes that the realm is configured to include.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) attributes: Vec<AttributeObject>,
    /// The groups that the user manages, if the realm is configured to include them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) managed_groups: Vec<ResourceReference>,
}

/// An account at an OpenID Connect provider.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct OidcId {
    /// The provider's issuer.
    pub(crate) issuer: String,
    /// The user's identifier at the provider.
    pub(crate) subject: String,
}

/// An account at a SAML identity provider.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[expect(clippy::struct_field_names, reason = "the field names are INDIGO IAM's")]
pub(crate) struct SamlId {
    /// The identity provider's ID.
    pub(crate) idp_id: String,
    /// The user's identifier at the identity provider.
    pub(crate) user_id: String,
    /// The attribute that identifies the user.
    pub(crate) attribute_id: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct SshKeyObject {
    /// The key's label.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) display: String,
    /// Whether this is the user's primary key.
    pub(crate) primary: bool,
    /// The key type and the public key.
    pub(crate) value: String,
    /// The key's SHA-256 hash in base64.
    pub(crate) fingerprint: String,
    /// The time at which the key was added.
    pub(crate) created: String,
    /// The time at which the key was last modified.
    pub(crate) last_modified: String,
}

/// An X.509 certificate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct CertificateObject {
    /// Whether this is the user's primary certificate.
    pub(crate) primary: bool,
    /// The subject, in RFC 2253 format.
    pub(crate) subject_dn: String,
    /// The issuer, in RFC 2253 format.
    pub(crate) issuer_dn: String,
    /// The certificate in PEM, if it is stored. Never included in lists.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) pem_encoded_certificate: String,
    /// The certificate's label.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) display: String,
    /// The time at which the certificate was added.
    pub(crate) created: String,
    /// The time at which the certificate was last modified.
    pub(crate) last_modified: String,
    /// Whether the certificate has a stored proxy that may still be used.
    pub(crate) has_proxy_certificate: bool,
    /// The time at which that proxy expires.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) proxy_expiration_time: Option<String>,
}

/// Returns the user's first and last name, falling back to the formatted name, the display name and the user name.
pub(super) fn format_full_name(row: &User) -> String {
    let name = row.name.clone().unwrap_or_default();
    let parts = [name.given, name.family].into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ");
    let candidate = [parts, name.formatted, row.display_name.clone()].into_iter().find(|text| !text.is_empty());
    candidate.unwrap_or_else(|| row.user_name.clone())
}

fn render_address(address: &PostalAddress) -> AddressObject {
    AddressObject {
        kind: "work",
        formatted: address.formatted.clone(),
        street_address: address.street.clone(),
        locality: address.locality.clone(),
        region: address.region.clone(),
        postal_code: address.postal_code.clone(),
        country: address.country.clone(),
        primary: true,
    }
}

fn render_ssh_key(key: &SshKey) -> SshKeyObject {
    SshKeyObject {
        display: key.label.clone(),
        primary: key.primary,
        value: key.value.clone(),
        // The hash has 32 bytes, so its base64 encoding needs one padding character.
        fingerprint: format!("{}=", key.fingerprint),
        created: format_timestamp(key.created_ms),
        last_modified: format_timestamp(key.modified_ms),
    }
}

fn render_certificate(certificate: &Certificate, proxy_expiry: Option<Timestamp>) -> CertificateObject {
    CertificateObject {
        primary: certificate.primary,
        subject_dn: certificate.subject.clone(),
        issuer_dn: certificate.issuer.clone(),
        pem_encoded_certificate: certificate.pem.clone(),
        display: certificate.label.clone(),
        created: format_timestamp(certificate.created_ms),
        last_modified: format_timestamp(certificate.modified_ms),
        has_proxy_certificate: proxy_expiry.is_some(),
        proxy_expiration_time: proxy_expiry.map(|expiry| format_timestamp(expiry.0)),
    }
}

fn render_saml_id(linked: &LinkedIdentity) -> SamlId {
    let (attribute, user) = linked.attribute_and_value();
    SamlId { idp_id: linked.issuer.clone(), user_id: user.to_owned(), attribute_id: attribute.to_owned() }
}

impl<R: Read + ?Sized> ObjectRenderer<'_, R> {
    /// Renders a user in full.
    ///
    /// # Errors
    /// When storage fails.
    pub(crate) fn render_user(&self, user: &StoredRecord<Users>) -> Result<UserObject, AbortError> {
        let row = &user.row;
        let (oidc, other): (Vec<&LinkedIdentity>, Vec<_>) =
            row.linked.iter().partition(|entry| entry.kind == LinkedIdentity::OIDC);
        let extension = UserExtension {
            oidc_ids: oidc
                .iter()
                .map(|entry| OidcId { issuer: entry.issuer.clone(), subject: entry.subject.clone() })
                .collect(),
            ssh_keys: row.ssh_keys.iter().map(render_ssh_key).collect(),
            saml_ids: other.iter().map(|entry| render_saml_id(entry)).collect(),
            aup_signature_time: aup::signed_ms(row).map(format_timestamp),
            end_time: Some(row.end_time_ms).filter(|ms| *ms != 0).map(format_timestamp),
            service_account: row.service_account,
            affiliation: row.affiliation.clone(),
            labels: row.labels.iter().filter(|label| self.include.includes_label(label)).map(Into::into).collect(),
            certificates: row
                .certificates
                .iter()
                .map(|linked| Ok(render_certificate(linked, self.access.proxy_expiry(user, linked)?)))
                .collect::<Result<_, AbortError>>()?,
            authorities: if self.include.authorities { self.list_authorities(user)? } else { Vec::new() },
            attributes: row
                .attributes
                .iter()
                .filter(|entry| self.include.includes_attribute(entry))
                .map(Into::into)
                .collect(),
            managed_groups: if self.include.managed_groups { self.list_managed_groups(user.id())? } else { Vec::new() },
        };
        let summary = self.render_user_summary(user)?;
        Ok(UserObject {
            schemas: Some([CORE_SCHEMA, USER_EXTENSION_SCHEMA]),
            nick_name: row.nick_name.clone(),
            profile_url: row.profile_url.clone(),
            locale: row.locale.clone(),
            timezone: row.timezone.clone(),
            addresses: row.addresses.first().map(render_address).into_iter().collect(),
            indigo: Some(extension),
            ..summary
        })
    }

    /// Renders the summary of a user that search results contain.
    ///
    /// # Errors
    /// When storage fails.
    pub(crate) fn render_user_summary(&self, user: &StoredRecord<Users>) -> Result<UserObject, AbortError> {
        let row = &user.row;
        let id = user.id().to_string();
        let name = row.name.clone().unwrap_or_default();
        let email =
            row.primary_email().map_or_else(|| format!("{id}{PLACEHOLDER_EMAIL_SUFFIX}"), |email| email.value.clone());
        let groups = self.access.user_groups(user.id())?;
        let location = format!("{}/Users/{id}", self.base_url);
        Ok(UserObject {
            meta: ResourceMeta::new("User", location, row.created_ms, row.modified_ms),
            id,
            schemas: None,
            user_name: row.user_name.clone(),
            name: NameObject { formatted: format_full_name(row), family_name: name.family, given_name: name.given },
            display_name: row.user_name.clone(),
            nick_name: String::new(),
            profile_url: String::new(),
            locale: String::new(),
            timezone: String::new(),
            active: row.status()? == UserStatus::Active,
            emails: [EmailObject { kind: "work", value: email, primary: true }],
            addresses: Vec::new(),
            photos: row
                .photos
                .first()
                .map(|entry| PhotoObject { value: entry.value.clone(), kind: "photo" })
                .into_iter()
                .collect(),
            groups: groups
                .into_iter()
                .map(|entry| self.group_reference(&entry.id.to_string(), entry.full_name))
                .collect(),
            indigo: None,
        })
    }

    /// Renders only a user's identity, for callers who may not read users.
    ///
    /// # Errors
    /// When storage fails.
    pub(crate) fn render_user_identity(&self, user: &StoredRecord<Users>) -> Result<UserObject, AbortError> {
        let summary = self.render_user_summary(user)?;
        let placeholder =
            EmailObject { kind: "work", value: format!("{}{PLACEHOLDER_EMAIL_SUFFIX}", summary.id), primary: true };
        Ok(UserObject { emails: [placeholder], photos: Vec::new(), groups: Vec::new(), ..summary })
    }

    /// Returns a user's authorities.
    ///
    /// # Errors
    /// When storage fails.
    pub(crate) fn list_authorities(&self, user: &StoredRecord<Users>) -> Result<Vec<String>, AbortError> {
        Ok(to_authorities(&self.access.user_roles(user)?))
    }

    /// Returns the groups that a user manages.
    ///
    /// # Errors
    /// When storage fails.
    pub(crate) fn list_managed_groups(&self, id: UserId) -> Result<Vec<ResourceReference>, AbortError> {
        let managed = self.access.managed_groups(id)?.into_iter().map(|group| self.find_group_reference(group));
        let managed: Vec<Option<ResourceReference>> = managed.collect::<Result<_, _>>()?;
        Ok(managed.into_iter().flatten().collect())
    }
}
