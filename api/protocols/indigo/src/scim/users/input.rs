//! Users as clients send them. Members that INDIGO IAM ignores are ignored here too: IDs, timestamps, groups and
//! `displayName`.

use schemars::JsonSchema;
use serde::Deserialize;
use woad_http::IamError;
use woad_identity::users::user::{Email, NameParts, Photo, PostalAddress, User, UserPatch};
use zeroize::Zeroizing;

use crate::objects::is_placeholder_email;

/// A complete or partial user.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(rename = "SentPerson")]
pub(super) struct UserInput {
    pub(super) user_name: Option<String>,
    pub(super) password: Option<PasswordInput>,
    pub(super) name: Option<NameInput>,
    pub(super) active: Option<bool>,
    /// The email addresses. Only the first is used.
    pub(super) emails: Option<Vec<EmailInput>>,
    pub(super) addresses: Option<Vec<AddressInput>>,
    /// The pictures. Only the first is used.
    pub(super) photos: Option<Vec<PhotoInput>>,
    /// INDIGO IAM's user extension.
    #[serde(rename = "urn:indigo-dc:scim:schemas:IndigoUser")]
    indigo: Option<UserExtensionInput>,
    /// The extension's members at the top level, where some clients send them.
    #[serde(flatten)]
    top_level_extension: UserExtensionInput,
}

/// A password, which is never logged.
#[derive(Clone, Default, Deserialize, JsonSchema)]
#[serde(from = "String")]
#[schemars(rename = "SentPassword")]
pub(super) struct PasswordInput(#[schemars(with = "String")] pub(super) Zeroizing<String>);

impl From<String> for PasswordInput {
    fn from(plaintext: String) -> Self {
        Self(Zeroizing::new(plaintext))
    }
}

impl std::fmt::Debug for PasswordInput {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("SentPassword")
    }
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(rename = "SentName")]
pub(super) struct NameInput {
    pub(super) given_name: Option<String>,
    pub(super) family_name: Option<String>,
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(rename = "SentEmail")]
pub(super) struct EmailInput {
    value: String,
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(rename = "SentPhoto")]
pub(super) struct PhotoInput {
    value: String,
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(rename = "SentAddress")]
pub(super) struct AddressInput {
    formatted: String,
    street_address: String,
    locality: String,
    region: String,
    postal_code: String,
    country: String,
}

/// INDIGO IAM's user extension.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(rename = "SentExtension")]
pub(super) struct UserExtensionInput {
    pub(super) oidc_ids: Option<Vec<OidcIdInput>>,
    pub(super) saml_ids: Option<Vec<SamlIdInput>>,
    pub(super) ssh_keys: Option<Vec<SshKeyInput>>,
    #[serde(alias = "x509Certificates")]
    pub(super) certificates: Option<Vec<CertificateInput>>,
    service_account: Option<bool>,
    affiliation: Option<String>,
}

impl UserExtensionInput {
    pub(super) const fn service_account(&self) -> Option<bool> {
        self.service_account
    }

    pub(super) const fn affiliation(&self) -> Option<&String> {
        self.affiliation.as_ref()
    }
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(rename = "SentOidcId")]
pub(super) struct OidcIdInput {
    pub(super) issuer: String,
    pub(super) subject: String,
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[expect(clippy::struct_field_names, reason = "the field names are INDIGO IAM's")]
#[schemars(rename = "SentSamlId")]
pub(super) struct SamlIdInput {
    pub(super) idp_id: String,
    pub(super) user_id: String,
    pub(super) attribute_id: String,
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(rename = "SentSshKey")]
pub(super) struct SshKeyInput {
    pub(super) display: Option<String>,
    pub(super) primary: Option<bool>,
    pub(super) value: Option<String>,
    pub(super) fingerprint: Option<String>,
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(rename = "SentCertificate")]
pub(super) struct CertificateInput {
    #[serde(alias = "label")]
    pub(super) display: Option<String>,
    pub(super) primary: Option<bool>,
    pub(super) subject_dn: Option<String>,
    pub(super) issuer_dn: Option<String>,
    pub(super) pem_encoded_certificate: Option<String>,
}

/// Maximum length of a name part in characters.
const MAX_NAME_CHARS: usize = 64;

fn validate_name(field: &str, text: &str) -> Result<String, IamError> {
    let text = text.trim();
    let message = if text.is_empty() {
        "must not be blank"
    } else if text.chars().count() > MAX_NAME_CHARS {
        "length must be between 1 and 64"
    } else if text.contains(['<', '>', '%', '$']) {
        "String contains invalid characters"
    } else {
        return Ok(text.to_owned());
    };
    Err(IamError::bad_request(format!("Invalid Scim User: [scimUser.name.{field} : {message}]")))
}

impl UserInput {
    /// Returns INDIGO IAM's extension, whether it was sent nested or at the top level.
    pub(super) fn extension(&self) -> &UserExtensionInput {
        self.indigo.as_ref().unwrap_or(&self.top_level_extension)
    }

    /// Checks that the fields required for a complete user are present.
    pub(super) fn validate_required(&self) -> Result<(), IamError> {
        let is_blank = |text: Option<&String>| text.is_none_or(|text| text.trim().is_empty());
        let name = self.name.as_ref();
        let messages = [
            (is_blank(self.user_name.as_ref()), "scimUser.userName : must not be blank"),
            (is_blank(name.and_then(|name| name.given_name.as_ref())), "scimUser.name.givenName : must not be blank"),
            (is_blank(name.and_then(|name| name.family_name.as_ref())), "scimUser.name.familyName : must not be blank"),
            (self.emails.as_ref().is_none_or(Vec::is_empty), "scimUser.emails : must not be empty"),
        ];
        let messages: Vec<String> = messages
            .into_iter()
            .filter(|(is_missing, _)| *is_missing)
            .map(|(_, message)| format!("[{message}]"))
            .collect();
        if messages.is_empty() {
            Ok(())
        } else {
            Err(IamError::bad_request(format!("Invalid Scim User: {}", messages.join(","))))
        }
    }

    /// Returns the fields that can be set in one update. `current` is the current record, whose parts that INDIGO IAM
    /// does not show are preserved.
    pub(super) fn to_patch(&self, current: &User) -> Result<UserPatch, IamError> {
        let mut name = current.name.clone().unwrap_or_default();
        if let Some(input) = &self.name {
            let validate_part = |field, text: Option<&String>| text.map(|text| validate_name(field, text)).transpose();
            let given_name = validate_part("givenName", input.given_name.as_ref())?;
            let family_name = validate_part("familyName", input.family_name.as_ref())?;
            if given_name.is_some() || family_name.is_some() {
                name = NameParts {
                    given: given_name.unwrap_or(name.given),
                    family: family_name.unwrap_or(name.family),
                    formatted: String::new(),
                    ..name
                };
            }
        }
        let extension = self.extension();
        Ok(UserPatch {
            user_name: self.user_name.as_ref().map(|name| name.trim().to_owned()),
            active: self.active,
            name: self.name.is_some().then_some(name),
            emails: self.emails.as_ref().and_then(|input| merge_emails(input, &current.emails)),
            photos: self.photos.as_ref().map(|input| merge_photos(input, &current.photos)),
            addresses: self.addresses.as_ref().map(|input| merge_addresses(input, &current.addresses)),
            service_account: extension.service_account,
            affiliation: extension.affiliation.clone(),
            ..UserPatch::default()
        })
    }
}

/// Returns the postal addresses, with the first replaced by the submitted one.
fn merge_addresses(input: &[AddressInput], current: &[PostalAddress]) -> Vec<PostalAddress> {
    let new = input.first().map(|input| PostalAddress {
        formatted: input.formatted.clone(),
        street: input.street_address.clone(),
        locality: input.locality.clone(),
        region: input.region.clone(),
        postal_code: input.postal_code.clone(),
        country: input.country.clone(),
        kind: "work".to_owned(),
        primary: true,
    });
    new.into_iter().chain(current.iter().skip(1).cloned()).collect()
}

/// Returns the email addresses, with the primary one replaced by the submitted one.
fn merge_emails(input: &[EmailInput], current: &[Email]) -> Option<Vec<Email>> {
    let value = input.first().map(|email| email.value.trim())?;
    if is_placeholder_email(value) {
        return None;
    }
    let replaced = current.iter().position(|email| email.primary).unwrap_or_default();
    let new = Email {
        value: value.to_owned(),
        kind: "work".to_owned(),
        primary: true,
        // As in INDIGO IAM, a caller who provisions users is trusted to know their addresses.
        verified: true,
        ..Email::default()
    };
    let other_emails = current
        .iter()
        .enumerate()
        .filter(|(index, email)| *index != replaced && !email.value.eq_ignore_ascii_case(value));
    Some(std::iter::once(new).chain(other_emails.map(|(_, email)| email.clone())).collect())
}

/// Returns the pictures, with the first replaced by the submitted one.
fn merge_photos(input: &[PhotoInput], current: &[Photo]) -> Vec<Photo> {
    let new = input.first().filter(|photo| !photo.value.trim().is_empty()).map(|photo| Photo {
        value: photo.value.trim().to_owned(),
        kind: "photo".to_owned(),
        ..Photo::default()
    });
    new.into_iter().chain(current.iter().skip(1).cloned()).collect()
}
