//! A person.

use raft_store_core::{Abort, Read, Stored};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::UserId;
use woad_identity::rules;
use woad_identity::user::{Address, Certificate, LinkedIdentity, SshKey, Status, User, Users};

use super::moment::text_of;
use super::reference::{AttributeObject, LabelObject, Meta, Reference, authorities};
use super::{PERSON, Shown};

const CORE: &str = "urn:ietf:params:scim:schemas:core:2.0:User";
/// Where no mail is ever delivered (RFC 2606).
const NO_ADDRESS: &str = "@no-address.invalid";

/// Whether an e-mail address is one that stands for none: programs that read INDIGO IAM's API count on everybody having one.
#[must_use]
pub(crate) fn is_stand_in(address: &str) -> bool {
    address.ends_with(NO_ADDRESS)
}

/// A person. What is empty is left out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct PersonObject {
    /// Their id, the `sub` of their tokens.
    pub(crate) id: String,
    /// When the record was made and changed, and where it is.
    pub(crate) meta: Meta,
    /// Left out where people are searched for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) schemas: Option<[&'static str; 2]>,
    /// Unique in the realm.
    pub(crate) user_name: String,
    /// Their name.
    pub(crate) name: NameObject,
    /// The same as `userName`.
    pub(crate) display_name: String,
    /// What they are usually called.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) nick_name: String,
    /// A page about them.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) profile_url: String,
    /// Their language and region.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) locale: String,
    /// Their time zone.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) timezone: String,
    /// Whether they may sign in.
    pub(crate) active: bool,
    /// One address. `…@no-address.invalid` stands for none.
    pub(crate) emails: [EmailObject; 1],
    /// One postal address at most.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) addresses: Vec<AddressObject>,
    /// One picture at most.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) photos: Vec<PhotoObject>,
    /// The groups that they are in.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) groups: Vec<Reference>,
    /// INDIGO IAM's extension; left out where people are searched for.
    #[serde(rename = "urn:indigo-dc:scim:schemas:IndigoUser", skip_serializing_if = "Option::is_none")]
    pub(crate) indigo: Option<PersonExtension>,
}

/// A name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct NameObject {
    /// Last name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) family_name: String,
    /// All of it.
    pub(crate) formatted: String,
    /// First name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) given_name: String,
}

/// An e-mail address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct EmailObject {
    /// `work`.
    #[serde(rename = "type")]
    pub(crate) kind: &'static str,
    /// The address.
    pub(crate) value: String,
    /// True.
    pub(crate) primary: bool,
}

/// A postal address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct AddressObject {
    /// `work`.
    #[serde(rename = "type")]
    pub(crate) kind: &'static str,
    /// All of it.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) formatted: String,
    /// Street and house.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) street_address: String,
    /// Town.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) locality: String,
    /// State or province.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) region: String,
    /// Postal code.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) postal_code: String,
    /// Country.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) country: String,
    /// True.
    pub(crate) primary: bool,
}

/// A picture.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct PhotoObject {
    /// Where it is.
    pub(crate) value: String,
    /// `photo`.
    #[serde(rename = "type")]
    pub(crate) kind: &'static str,
}

/// What INDIGO IAM adds to a person. What is empty is left out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct PersonExtension {
    /// Accounts at OpenID Connect providers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) oidc_ids: Vec<OidcId>,
    /// SSH keys.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) ssh_keys: Vec<SshKeyObject>,
    /// Accounts at SAML identity providers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) saml_ids: Vec<SamlId>,
    /// When they signed the usage policy.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) aup_signature_time: Option<String>,
    /// When the account ends.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) end_time: Option<String>,
    /// Whether it is a program and no person.
    pub(crate) service_account: bool,
    /// Institute.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) affiliation: String,
    /// Those labels that the realm shows.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) labels: Vec<LabelObject>,
    /// Certificates.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) certificates: Vec<CertificateObject>,
    /// `ROLE_ADMIN` and others, if the realm shows them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) authorities: Vec<String>,
    /// Those attributes that the realm shows.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) attributes: Vec<AttributeObject>,
    /// The groups that they manage, if the realm shows them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) managed_groups: Vec<Reference>,
}

/// An account at an OpenID Connect provider.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct OidcId {
    /// The provider.
    pub(crate) issuer: String,
    /// The person there.
    pub(crate) subject: String,
}

/// An account at a SAML identity provider.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[expect(clippy::struct_field_names, reason = "INDIGO IAM names them so")]
pub(crate) struct SamlId {
    /// The provider.
    pub(crate) idp_id: String,
    /// The person there.
    pub(crate) user_id: String,
    /// The attribute that names the person.
    pub(crate) attribute_id: String,
}

/// An SSH key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct SshKeyObject {
    /// Its label.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) display: String,
    /// Whether it is the one that counts.
    pub(crate) primary: bool,
    /// Type and key.
    pub(crate) value: String,
    /// Base64 of its SHA-256.
    pub(crate) fingerprint: String,
    /// When it was added.
    pub(crate) created: String,
    /// When it was changed.
    pub(crate) last_modified: String,
}

/// A certificate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct CertificateObject {
    /// Whether it is the one that counts.
    pub(crate) primary: bool,
    /// Subject, as in RFC 2253.
    pub(crate) subject_dn: String,
    /// Issuer, as in RFC 2253.
    pub(crate) issuer_dn: String,
    /// The certificate, if it is known; never in lists.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) pem_encoded_certificate: String,
    /// Its label.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) display: String,
    /// When it was added.
    pub(crate) created: String,
    /// When it was changed.
    pub(crate) last_modified: String,
    /// False: proxies are not kept here.
    pub(crate) has_proxy_certificate: bool,
}

/// First and last name, or whatever else is known of somebody.
pub(super) fn whole_name(row: &User) -> String {
    let name = row.name.clone().unwrap_or_default();
    let parts = [name.given, name.family].into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ");
    let known = [parts, name.formatted, row.display_name.clone()].into_iter().find(|text| !text.is_empty());
    known.unwrap_or_else(|| row.user_name.clone())
}

fn address(address: &Address) -> AddressObject {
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

fn ssh_key(key: &SshKey) -> SshKeyObject {
    SshKeyObject {
        display: key.label.clone(),
        primary: key.primary,
        value: key.value.clone(),
        // The hash has 32 bytes, whose last group of three lacks one.
        fingerprint: format!("{}=", key.fingerprint),
        created: text_of(key.created_ms),
        last_modified: text_of(key.modified_ms),
    }
}

fn certificate(certificate: &Certificate) -> CertificateObject {
    CertificateObject {
        primary: certificate.primary,
        subject_dn: certificate.subject.clone(),
        issuer_dn: certificate.issuer.clone(),
        pem_encoded_certificate: certificate.pem.clone(),
        display: certificate.label.clone(),
        created: text_of(certificate.created_ms),
        last_modified: text_of(certificate.modified_ms),
        has_proxy_certificate: false,
    }
}

fn saml(linked: &LinkedIdentity) -> SamlId {
    let (attribute, user) = linked.attribute_and_value();
    SamlId { idp_id: linked.issuer.clone(), user_id: user.to_owned(), attribute_id: attribute.to_owned() }
}

impl<R: Read> Shown<'_, R> {
    /// A person in full.
    ///
    /// # Errors
    /// When storage fails.
    pub(crate) fn person(&self, person: &Stored<Users>) -> Result<PersonObject, Abort> {
        let row = &person.row;
        let (oidc, other): (Vec<&LinkedIdentity>, Vec<_>) =
            row.linked.iter().partition(|one| one.kind == LinkedIdentity::OIDC);
        let extension = PersonExtension {
            oidc_ids: oidc
                .iter()
                .map(|one| OidcId { issuer: one.issuer.clone(), subject: one.subject.clone() })
                .collect(),
            ssh_keys: row.ssh_keys.iter().map(ssh_key).collect(),
            saml_ids: other.iter().map(|one| saml(one)).collect(),
            aup_signature_time: rules::signed_ms(row).map(text_of),
            end_time: Some(row.end_time_ms).filter(|ms| *ms != 0).map(text_of),
            service_account: row.service_account,
            affiliation: row.affiliation.clone(),
            labels: row.labels.iter().filter(|label| self.include.shows_label(label)).map(Into::into).collect(),
            certificates: row.certificates.iter().map(certificate).collect(),
            authorities: if self.include.authorities { self.authorities(person)? } else { Vec::new() },
            attributes: row.attributes.iter().filter(|one| self.include.shows_attribute(one)).map(Into::into).collect(),
            managed_groups: if self.include.managed_groups { self.managed(person.key.1)? } else { Vec::new() },
        };
        let brief = self.found_person(person)?;
        Ok(PersonObject {
            schemas: Some([CORE, PERSON]),
            nick_name: row.nick_name.clone(),
            profile_url: row.profile_url.clone(),
            locale: row.locale.clone(),
            timezone: row.timezone.clone(),
            addresses: row.addresses.first().map(address).into_iter().collect(),
            indigo: Some(extension),
            ..brief
        })
    }

    /// A person in short, as searches show them.
    ///
    /// # Errors
    /// When storage fails.
    pub(crate) fn found_person(&self, person: &Stored<Users>) -> Result<PersonObject, Abort> {
        let (row, id) = (&person.row, person.key.1.to_string());
        let name = row.name.clone().unwrap_or_default();
        let email = row.primary_email().map_or_else(|| format!("{id}{NO_ADDRESS}"), |email| email.value.clone());
        let groups = self.seen.groups_of(person.key.1)?;
        let location = format!("{}/Users/{id}", self.base);
        Ok(PersonObject {
            meta: Meta::new("User", location, row.created_ms, row.modified_ms),
            id,
            schemas: None,
            user_name: row.user_name.clone(),
            name: NameObject { formatted: whole_name(row), family_name: name.family, given_name: name.given },
            display_name: row.user_name.clone(),
            nick_name: String::new(),
            profile_url: String::new(),
            locale: String::new(),
            timezone: String::new(),
            active: row.status()? == Status::Active,
            emails: [EmailObject { kind: "work", value: email, primary: true }],
            addresses: Vec::new(),
            photos: row
                .photos
                .first()
                .map(|one| PhotoObject { value: one.value.clone(), kind: "photo" })
                .into_iter()
                .collect(),
            groups: groups.into_iter().map(|one| self.group_reference(&one.id.to_string(), one.full_name)).collect(),
            indigo: None,
        })
    }

    /// No more than who a person is, for callers who may not see people.
    ///
    /// # Errors
    /// When storage fails.
    pub(crate) fn named_person(&self, person: &Stored<Users>) -> Result<PersonObject, Abort> {
        let brief = self.found_person(person)?;
        let none = EmailObject { kind: "work", value: format!("{}{NO_ADDRESS}", brief.id), primary: true };
        Ok(PersonObject { emails: [none], photos: Vec::new(), groups: Vec::new(), ..brief })
    }

    /// The authorities of a person.
    ///
    /// # Errors
    /// When storage fails.
    pub(crate) fn authorities(&self, person: &Stored<Users>) -> Result<Vec<String>, Abort> {
        Ok(authorities(&self.seen.roles_of(person)?))
    }

    /// The groups that a person manages.
    ///
    /// # Errors
    /// When storage fails.
    pub(crate) fn managed(&self, id: UserId) -> Result<Vec<Reference>, Abort> {
        let managed = self.seen.managed_by(id)?.into_iter().map(|group| self.subgroup(group));
        let managed: Vec<Option<Reference>> = managed.collect::<Result<_, _>>()?;
        Ok(managed.into_iter().flatten().collect())
    }
}
