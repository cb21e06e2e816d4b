//! Users as clients send them. Members that INDIGO IAM ignores are ignored here too: IDs, timestamps, groups and
//! `displayName`.

use schemars::JsonSchema;
use serde::Deserialize;
use woad_http::IamError;
use woad_identity::user::{Address, Email, Name, Photo, User, UserPatch};
use zeroize::Zeroizing;

use crate::objects::is_stand_in;

/// A complete or partial user.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct SentPerson {
    pub(super) user_name: Option<String>,
    pub(super) password: Option<SentPassword>,
    pub(super) name: Option<SentName>,
    pub(super) active: Option<bool>,
    /// The email addresses. Only the first is used.
    pub(super) emails: Option<Vec<SentEmail>>,
    pub(super) addresses: Option<Vec<SentAddress>>,
    /// The pictures. Only the first is used.
    pub(super) photos: Option<Vec<SentPhoto>>,
    /// INDIGO IAM's user extension.
    #[serde(rename = "urn:indigo-dc:scim:schemas:IndigoUser")]
    indigo: Option<SentExtension>,
    /// The extension's members at the top level, where some clients send them.
    #[serde(flatten)]
    beside: SentExtension,
}

/// A password, which is never logged.
#[derive(Clone, Default, Deserialize, JsonSchema)]
#[serde(from = "String")]
pub(super) struct SentPassword(#[schemars(with = "String")] pub(super) Zeroizing<String>);

impl From<String> for SentPassword {
    fn from(plain: String) -> Self {
        Self(Zeroizing::new(plain))
    }
}

impl std::fmt::Debug for SentPassword {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("SentPassword")
    }
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct SentName {
    pub(super) given_name: Option<String>,
    pub(super) family_name: Option<String>,
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(super) struct SentEmail {
    value: String,
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(super) struct SentPhoto {
    value: String,
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct SentAddress {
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
pub(super) struct SentExtension {
    pub(super) oidc_ids: Option<Vec<SentOidcId>>,
    pub(super) saml_ids: Option<Vec<SentSamlId>>,
    pub(super) ssh_keys: Option<Vec<SentSshKey>>,
    #[serde(alias = "x509Certificates")]
    pub(super) certificates: Option<Vec<SentCertificate>>,
    service_account: Option<bool>,
    affiliation: Option<String>,
}

impl SentExtension {
    pub(super) const fn service_account(&self) -> Option<bool> {
        self.service_account
    }

    pub(super) const fn affiliation(&self) -> Option<&String> {
        self.affiliation.as_ref()
    }
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(super) struct SentOidcId {
    pub(super) issuer: String,
    pub(super) subject: String,
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[expect(clippy::struct_field_names, reason = "the field names are INDIGO IAM's")]
pub(super) struct SentSamlId {
    pub(super) idp_id: String,
    pub(super) user_id: String,
    pub(super) attribute_id: String,
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(super) struct SentSshKey {
    pub(super) display: Option<String>,
    pub(super) primary: Option<bool>,
    pub(super) value: Option<String>,
    pub(super) fingerprint: Option<String>,
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct SentCertificate {
    #[serde(alias = "label")]
    pub(super) display: Option<String>,
    pub(super) primary: Option<bool>,
    pub(super) subject_dn: Option<String>,
    pub(super) issuer_dn: Option<String>,
    pub(super) pem_encoded_certificate: Option<String>,
}

/// Maximum length of a name part in characters.
const MAX_NAME: usize = 64;

fn checked_name(field: &str, text: &str) -> Result<String, IamError> {
    let text = text.trim();
    let fault = if text.is_empty() {
        "must not be blank"
    } else if text.chars().count() > MAX_NAME {
        "length must be between 1 and 64"
    } else if text.contains(['<', '>', '%', '$']) {
        "String contains invalid characters"
    } else {
        return Ok(text.to_owned());
    };
    Err(IamError::bad(format!("Invalid Scim User: [scimUser.name.{field} : {fault}]")))
}

impl SentPerson {
    /// Returns INDIGO IAM's extension, whether it was sent nested or at the top level.
    pub(super) fn extension(&self) -> &SentExtension {
        self.indigo.as_ref().unwrap_or(&self.beside)
    }

    /// Checks that the fields required for a complete user are present.
    pub(super) fn check_whole(&self) -> Result<(), IamError> {
        let blank = |text: Option<&String>| text.is_none_or(|text| text.trim().is_empty());
        let name = self.name.as_ref();
        let faults = [
            (blank(self.user_name.as_ref()), "scimUser.userName : must not be blank"),
            (blank(name.and_then(|name| name.given_name.as_ref())), "scimUser.name.givenName : must not be blank"),
            (blank(name.and_then(|name| name.family_name.as_ref())), "scimUser.name.familyName : must not be blank"),
            (self.emails.as_ref().is_none_or(Vec::is_empty), "scimUser.emails : must not be empty"),
        ];
        let faults: Vec<String> =
            faults.into_iter().filter(|(is, _)| *is).map(|(_, fault)| format!("[{fault}]")).collect();
        if faults.is_empty() { Ok(()) } else { Err(IamError::bad(format!("Invalid Scim User: {}", faults.join(",")))) }
    }

    /// Returns the fields that can be set in one update. `before` is the current record, whose parts that INDIGO IAM
    /// does not show are preserved.
    pub(super) fn fields(&self, before: &User) -> Result<UserPatch, IamError> {
        let mut name = before.name.clone().unwrap_or_default();
        if let Some(sent) = &self.name {
            let part = |field, text: Option<&String>| text.map(|text| checked_name(field, text)).transpose();
            let given = part("givenName", sent.given_name.as_ref())?;
            let family = part("familyName", sent.family_name.as_ref())?;
            if given.is_some() || family.is_some() {
                name = Name {
                    given: given.unwrap_or(name.given),
                    family: family.unwrap_or(name.family),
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
            emails: self.emails.as_ref().and_then(|sent| emails(sent, &before.emails)),
            photos: self.photos.as_ref().map(|sent| photos(sent, &before.photos)),
            addresses: self.addresses.as_ref().map(|sent| addresses(sent, &before.addresses)),
            service_account: extension.service_account,
            affiliation: extension.affiliation.clone(),
            ..UserPatch::default()
        })
    }
}

/// Returns the postal addresses, with the first replaced by the submitted one.
fn addresses(sent: &[SentAddress], before: &[Address]) -> Vec<Address> {
    let new = sent.first().map(|sent| Address {
        formatted: sent.formatted.clone(),
        street: sent.street_address.clone(),
        locality: sent.locality.clone(),
        region: sent.region.clone(),
        postal_code: sent.postal_code.clone(),
        country: sent.country.clone(),
        kind: "work".to_owned(),
        primary: true,
    });
    new.into_iter().chain(before.iter().skip(1).cloned()).collect()
}

/// Returns the email addresses, with the primary one replaced by the submitted one.
fn emails(sent: &[SentEmail], before: &[Email]) -> Option<Vec<Email>> {
    let value = sent.first().map(|email| email.value.trim())?;
    if is_stand_in(value) {
        return None;
    }
    let replaced = before.iter().position(|email| email.primary).unwrap_or_default();
    let new = Email {
        value: value.to_owned(),
        kind: "work".to_owned(),
        primary: true,
        // As in INDIGO IAM, a caller who provisions users is trusted to know their addresses.
        verified: true,
        ..Email::default()
    };
    let kept = before
        .iter()
        .enumerate()
        .filter(|(place, email)| *place != replaced && !email.value.eq_ignore_ascii_case(value));
    Some(std::iter::once(new).chain(kept.map(|(_, email)| email.clone())).collect())
}

/// Returns the pictures, with the first replaced by the submitted one.
fn photos(sent: &[SentPhoto], before: &[Photo]) -> Vec<Photo> {
    let new = sent.first().filter(|photo| !photo.value.trim().is_empty()).map(|photo| Photo {
        value: photo.value.trim().to_owned(),
        kind: "photo".to_owned(),
        ..Photo::default()
    });
    new.into_iter().chain(before.iter().skip(1).cloned()).collect()
}
