//! Changes to a user's record.

use super::name::UserName;
use super::parts::{
    Attribute, Email, EnterpriseAttributes, ExternalRole, Label, NameParts, Phone, Photo, PostalAddress, Provenance,
};
use super::record::User;
use super::validation::{self, InvalidUserError, limits};
use crate::access::Permission;
use crate::ids::UserId;
use crate::mutant::Mutant;
use crate::realms::realm::Realm;
use crate::text::mailbox;

/// The fields to set. Fields that are `None` are unchanged, and an empty string or list unsets a field. Lists are
/// replaced as a whole: to add or remove an entry, compute the new list in the same transaction.
///
/// The provenance in list entries is ignored: new entries get the writer's provenance, and existing ones keep their
/// own. Attributes are an exception: one that is marked as self-entered stays so, and one with any other provenance
/// confirms a value that the user has entered.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields of `User`, which documents them")]
pub struct UserPatch {
    pub user_name: Option<String>,
    /// Suspends or resumes the user. A new user is active if this is `None`.
    pub active: Option<bool>,
    pub name: Option<NameParts>,
    pub display_name: Option<String>,
    pub nick_name: Option<String>,
    pub profile_url: Option<String>,
    pub title: Option<String>,
    pub user_type: Option<String>,
    pub preferred_language: Option<String>,
    pub locale: Option<String>,
    pub timezone: Option<String>,
    /// An existing address that was verified stays verified.
    pub emails: Option<Vec<Email>>,
    pub phones: Option<Vec<Phone>>,
    pub addresses: Option<Vec<PostalAddress>>,
    pub photos: Option<Vec<Photo>>,
    pub external_id: Option<String>,
    pub attributes: Option<Vec<Attribute>>,
    pub labels: Option<Vec<Label>>,
    pub service_account: Option<bool>,
    pub affiliation: Option<String>,
    /// Replaced as a whole; the default value unsets it.
    pub enterprise: Option<EnterpriseAttributes>,
    pub roles: Option<Vec<ExternalRole>>,
    pub entitlements: Option<Vec<ExternalRole>>,
    pub assurance: Option<Vec<String>>,
    pub home_organization: Option<String>,
    pub website: Option<String>,
    pub gender: Option<String>,
    pub birthdate: Option<String>,
}

fn set_text(
    target: &mut String,
    new_value: Option<&String>,
    field: &'static str,
    max: usize,
) -> Result<(), InvalidUserError> {
    if let Some(value) = new_value {
        validation::check_text(field, value, max)?;
        *target = validation::to_nfc(value);
    }
    Ok(())
}

fn check_text_list(field: &'static str, values: &[String]) -> Result<Vec<String>, InvalidUserError> {
    validation::check_count(field, values, limits::ROLES)?;
    validation::check_unique(field, values.iter())?;
    values.iter().try_for_each(|value| validation::check_text(field, value, limits::TEXT))?;
    Ok(values.iter().filter(|value| !value.is_empty()).map(|value| validation::to_nfc(value)).collect())
}

impl UserPatch {
    /// Returns whether the patch sets fields that tokens and attribute certificates carry, and that may grant the user
    /// permissions elsewhere.
    pub(super) const fn grants_permissions(&self) -> bool {
        self.attributes.is_some()
            || self.labels.is_some()
            || self.assurance.is_some()
            || self.home_organization.is_some()
    }

    /// Returns the permission needed to apply this patch to a user whose current record is `before`. The realm decides
    /// which fields users may change themselves.
    pub(super) fn required_permission(&self, id: UserId, realm: &Realm, before: Option<&User>) -> Permission {
        let empty = User::default();
        let restricted = realm.editable_fields().restricted_part(self, before.unwrap_or(&empty));
        if restricted.grants_permissions() {
            Permission::Administer
        } else if restricted == Self::default() {
            Permission::UpdateProfile(id)
        } else {
            Permission::UpdateUser(id)
        }
    }

    /// Validates the fields, as if for a user who has none yet.
    ///
    /// # Errors
    /// Returns the error of the first invalid field.
    pub fn validate(&self) -> Result<(), InvalidUserError> {
        self.apply(&mut User::default(), Provenance::SelfService)
    }

    /// Validates and sets the fields, except `active`. After an error, `row` must not be used.
    pub(crate) fn apply(&self, row: &mut User, provenance: Provenance) -> Result<(), InvalidUserError> {
        if let Some(name) = &self.user_name {
            let name = UserName::parse(name)?;
            // Where either a name or an ID is accepted, such a name would select the user who has this ID or pairwise
            // subject.
            if provenance == Provenance::SelfService
                && name.as_str() != row.user_name
                && UserId::parse(name.as_str()).is_ok()
                && !Mutant::UserNameMayBeId.is_active()
            {
                return Err(InvalidUserError { field: "userName", reason: "must not have the form of an ID" });
            }
            name.as_str().clone_into(&mut row.user_name);
        }
        if let Some(name) = &self.name {
            row.name = validation::check_name(name)?;
        }
        set_text(&mut row.display_name, self.display_name.as_ref(), "displayName", limits::TEXT)?;
        set_text(&mut row.nick_name, self.nick_name.as_ref(), "nickName", limits::TEXT)?;
        set_text(&mut row.title, self.title.as_ref(), "title", limits::TEXT)?;
        set_text(&mut row.user_type, self.user_type.as_ref(), "userType", limits::TEXT)?;
        set_text(&mut row.affiliation, self.affiliation.as_ref(), "affiliation", limits::TEXT)?;
        set_text(&mut row.preferred_language, self.preferred_language.as_ref(), "preferredLanguage", limits::SHORT)?;
        set_text(&mut row.locale, self.locale.as_ref(), "locale", limits::SHORT)?;
        set_text(&mut row.timezone, self.timezone.as_ref(), "timezone", limits::SHORT)?;
        set_text(&mut row.external_id, self.external_id.as_ref(), "externalId", limits::TEXT)?;
        if let Some(url) = &self.profile_url {
            validation::check_url("profileUrl", url)?;
            row.profile_url.clone_from(url);
        }
        if let Some(url) = &self.website {
            validation::check_url("website", url)?;
            row.website.clone_from(url);
        }
        set_text(&mut row.gender, self.gender.as_ref(), "gender", limits::SHORT)?;
        if let Some(date) = &self.birthdate {
            validation::check_birthdate(date)?;
            row.birthdate.clone_from(date);
        }
        if let Some(phones) = &self.phones {
            row.phones = validation::check_phones(phones)?;
        }
        if let Some(addresses) = &self.addresses {
            row.addresses = validation::check_addresses(addresses)?;
        }
        if let Some(photos) = &self.photos {
            row.photos = validation::check_photos(photos)?;
        }
        if let Some(labels) = &self.labels {
            row.labels = validation::validate_labels(labels)?;
        }
        if let Some(enterprise) = &self.enterprise {
            row.enterprise = validation::check_enterprise(enterprise)?;
        }
        if let Some(roles) = &self.roles {
            row.roles = validation::check_roles(&validation::ROLES, roles)?;
        }
        if let Some(entitlements) = &self.entitlements {
            row.entitlements = validation::check_roles(&validation::ENTITLEMENTS, entitlements)?;
        }
        if let Some(assurance) = &self.assurance {
            row.assurance = check_text_list("assurance", assurance)?;
        }
        if let Some(domain) = &self.home_organization {
            validation::check_text("homeOrganization", domain, 253)?;
            if !domain.chars().all(|c| c.is_alphanumeric() || matches!(c, '.' | '-')) {
                return validation::invalid("homeOrganization", "must be a domain name");
            }
            row.home_organization.clone_from(domain);
        }
        if let Some(emails) = &self.emails {
            row.emails = merge_emails(&row.emails, validation::check_emails(emails)?, provenance);
        }
        if let Some(attributes) = &self.attributes {
            row.attributes =
                merge_attributes(&row.attributes, validation::validate_attributes(attributes)?, provenance);
        }
        if let Some(service_account) = self.service_account {
            row.service_account = service_account;
        }
        Ok(())
    }
}

/// Returns the names of the fields that differ, never their values. Audit events hold no personal data, so that
/// deleting the record removes all of it.
#[must_use]
pub fn changed_fields(old: &User, new: &User) -> Vec<&'static str> {
    let fields = [
        ("userName", old.user_name != new.user_name),
        ("name", old.name != new.name),
        ("displayName", old.display_name != new.display_name),
        ("nickName", old.nick_name != new.nick_name),
        ("profileUrl", old.profile_url != new.profile_url),
        ("title", old.title != new.title),
        ("userType", old.user_type != new.user_type),
        ("preferredLanguage", old.preferred_language != new.preferred_language),
        ("locale", old.locale != new.locale),
        ("timezone", old.timezone != new.timezone),
        ("emails", old.emails != new.emails),
        ("phoneNumbers", old.phones != new.phones),
        ("addresses", old.addresses != new.addresses),
        ("photos", old.photos != new.photos),
        ("externalId", old.external_id != new.external_id),
        ("attributes", old.attributes != new.attributes),
        ("labels", old.labels != new.labels),
        ("serviceAccount", old.service_account != new.service_account),
        ("affiliation", old.affiliation != new.affiliation),
        ("enterprise", old.enterprise != new.enterprise),
        ("roles", old.roles != new.roles),
        ("entitlements", old.entitlements != new.entitlements),
        ("assurance", old.assurance != new.assurance),
        ("homeOrganization", old.home_organization != new.home_organization),
        ("website", old.website != new.website),
        ("gender", old.gender != new.gender),
        ("birthdate", old.birthdate != new.birthdate),
    ];
    fields.into_iter().filter(|(_, differs)| *differs).map(|(name, _)| name).collect()
}

fn merge_emails(old: &[Email], mut new: Vec<Email>, provenance: Provenance) -> Vec<Email> {
    for email in &mut new {
        let before = old.iter().find(|before| mailbox::is_same(&before.value, &email.value));
        email.verified |= before.is_some_and(|before| before.verified);
        email.provenance = before.map_or(provenance.to_stored(), |before| before.provenance);
    }
    new
}

fn merge_attributes(old: &[Attribute], mut new: Vec<Attribute>, provenance: Provenance) -> Vec<Attribute> {
    for attribute in &mut new {
        let before = old.iter().find(|before| before.name == attribute.name && before.value == attribute.value);
        let confirms = attribute.provenance != 0 && !attribute.is_self_entered();
        attribute.provenance = match before {
            Some(before) if !(confirms && before.is_self_entered()) => before.provenance,
            None if attribute.is_self_entered() => attribute.provenance,
            _ => provenance.to_stored(),
        };
    }
    new
}
