//! Validation of each field of a user's record. A field is validated once, when it is written.

use precis_core::{FreeformClass, StringClass};
use time::{Date, Month};
use unicode_normalization::UnicodeNormalization;

use super::parts::{
    Attribute, Email, EnterpriseAttributes, ExternalRole, Label, NameParts, Phone, Photo, PostalAddress,
};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::text::{self, InvalidTextError, fold};

/// The limits on a user's record.
pub mod limits {
    /// The maximum number of characters in a user name: the size of INDIGO IAM's database column.
    pub const USER_NAME: usize = 128;
    /// The maximum number of characters in names, titles and similar text.
    pub const TEXT: usize = 256;
    /// The maximum number of bytes in such text: four for each character.
    pub const TEXT_BYTES: usize = 1024;
    /// The maximum number of characters in short values such as languages, time zones and address types.
    pub const SHORT: usize = 64;
    /// The maximum number of bytes in an email address (RFC 5321).
    pub const EMAIL: usize = 254;
    /// The maximum number of bytes in a URL, as browsers accept it.
    pub const URL: usize = 2048;
    /// The maximum number of characters in a whole postal address.
    pub const ADDRESS: usize = 1024;
    /// The maximum number of characters in the name of an attribute or label: the size of INDIGO IAM's database column.
    pub const ATTRIBUTE_NAME: usize = 64;
    /// The maximum number of characters in an attribute's value: the size of INDIGO IAM's database column.
    pub const ATTRIBUTE_VALUE: usize = 256;
    /// The maximum number of characters in a label's prefix: the size of INDIGO IAM's database column.
    pub const LABEL_PREFIX: usize = 256;
    /// The maximum number of characters in a label's value: the size of INDIGO IAM's database column.
    pub const LABEL_VALUE: usize = 64;
    /// The maximum number of email addresses of one user. Each is an index entry.
    pub const EMAILS: usize = 10;
    /// The maximum number of telephone numbers, postal addresses or photos of one user.
    pub const CONTACTS: usize = 10;
    /// The maximum number of roles or entitlements of one user. A directory may have one for each application.
    pub const ROLES: usize = 100;
    /// The maximum number of characters in the value of a role or entitlement. Some directories store an object in it.
    pub const ROLE: usize = 1024;
    /// The maximum number of attributes of one user. They are included in tokens and attribute certificates.
    pub const ATTRIBUTES: usize = 100;
    /// The maximum number of labels of one user or group.
    pub const LABELS: usize = 100;
    /// The maximum number of certificates, SSH keys and external identities of one user, for each kind. Each is an
    /// index entry.
    pub const IDENTITIES: usize = 20;
    /// The maximum number of bytes in a PEM certificate.
    pub const PEM: usize = 16 * 1024;
    /// The maximum number of characters in the label of an SSH key or certificate: the size of INDIGO IAM's database
    /// column.
    pub const IDENTITY_LABEL: usize = 36;
    /// The maximum number of characters in an external issuer, entity ID or subject.
    pub const IDENTITY: usize = 1024;
}

/// A field has an invalid value. The error names the field, as SCIM does, and never the value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid {field}: {reason}")]
pub struct InvalidUserError {
    /// The SCIM name of the attribute.
    pub field: &'static str,
    /// The reason why the value is invalid.
    pub reason: &'static str,
}

impl ClassifiedError for InvalidUserError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::Invalid, "invalid-user")
    }

    fn field(&self) -> Option<&'static str> {
        Some(self.field)
    }
}

pub(super) const fn invalid<T>(field: &'static str, reason: &'static str) -> Result<T, InvalidUserError> {
    Err(InvalidUserError { field, reason })
}

/// Converts text to Unicode normalization form C, in which it is stored.
pub(super) fn to_nfc(text: &str) -> String {
    text.nfc().collect()
}

/// Validates text that is shown to users and may have at most `max` characters.
pub(super) fn check_text(field: &'static str, value: &str, max: usize) -> Result<(), InvalidUserError> {
    match text::validate(value, 0, max) {
        Ok(()) if value.trim() != value => invalid(field, "begins or ends with a space"),
        Ok(()) => Ok(()),
        Err(InvalidTextError::InvalidLength) => invalid(field, "is too long"),
        Err(InvalidTextError::InvalidCharacter) => invalid(field, "contains a character that is not allowed"),
    }
}

/// Returns whether a value is an absolute `https` or `http` URL that a record can hold.
#[must_use]
pub fn is_web_url(value: &str) -> bool {
    let is_http_url =
        || url::Url::parse(value).is_ok_and(|url| matches!(url.scheme(), "https" | "http") && url.has_host());
    value.len() <= limits::URL && value.bytes().all(|byte| byte.is_ascii_graphic()) && is_http_url()
}

/// Checks that a value is empty or a valid `https` or `http` URL.
pub(crate) fn check_url(field: &'static str, value: &str) -> Result<(), InvalidUserError> {
    if value.is_empty() || is_web_url(value) { Ok(()) } else { invalid(field, "is not an http or https URL") }
}

/// Checks that a value is empty or a date of birth in OpenID Connect's format. The year 0000 means that the year is
/// omitted.
pub(super) fn check_birthdate(value: &str) -> Result<(), InvalidUserError> {
    let parse_digits = |text: &str, digits: usize| {
        let is_valid_number = text.len() == digits && text.bytes().all(|byte| byte.is_ascii_digit());
        if is_valid_number { text.parse::<u16>().ok() } else { None }
    };
    let is_date = match value.split('-').collect::<Vec<_>>().as_slice() {
        [""] => true,
        [year] => parse_digits(year, 4).is_some_and(|year| year > 0),
        [year, month, day] => {
            parse_digits(year, 4).zip(parse_digits(month, 2)).zip(parse_digits(day, 2)).is_some_and(is_valid_date)
        }
        _ => false,
    };
    if is_date { Ok(()) } else { invalid("birthdate", "is not a date such as 2000-12-31, 0000-12-31 or 2000") }
}

fn is_valid_date(((year, month), day): ((u16, u16), u16)) -> bool {
    let month = u8::try_from(month).ok().and_then(|month| Month::try_from(month).ok());
    let day = u8::try_from(day).ok();
    month.zip(day).is_some_and(|(month, day)| Date::from_calendar_date(i32::from(year), month, day).is_ok())
}

pub(super) fn check_name(name: &NameParts) -> Result<Option<NameParts>, InvalidUserError> {
    let normalise_field = |field, value: &String| check_text(field, value, limits::TEXT).map(|()| to_nfc(value));
    let name = NameParts {
        given: normalise_field("name.givenName", &name.given)?,
        family: normalise_field("name.familyName", &name.family)?,
        middle: normalise_field("name.middleName", &name.middle)?,
        prefix: normalise_field("name.honorificPrefix", &name.prefix)?,
        suffix: normalise_field("name.honorificSuffix", &name.suffix)?,
        formatted: normalise_field("name.formatted", &name.formatted)?,
    };
    Ok((name != NameParts::default()).then_some(name))
}

/// Returns whether `value` is an email address that can be put into a message header unchanged.
#[must_use]
pub fn is_email(value: &str) -> bool {
    let Some((local, domain)) = value.split_once('@') else { return false };
    let is_email_char = |c: char| !c.is_whitespace() && !r#"<>()[],;:\""#.contains(c);
    let is_valid_label = |label: &str| !label.is_empty() && !label.starts_with('-') && !label.ends_with('-');
    value.len() <= limits::EMAIL
        && !local.is_empty()
        && !domain.contains('@')
        && value.chars().all(is_email_char)
        && domain.split('.').all(is_valid_label)
        && text::validate(value, 3, limits::EMAIL).is_ok()
        && is_assigned(value)
}

/// Returns whether PRECIS knows every character, so that the folded form of the text will never change.
pub(crate) fn is_assigned(value: &str) -> bool {
    FreeformClass::default().allows(value).is_ok()
}

pub(super) fn check_count<T>(field: &'static str, list: &[T], max: usize) -> Result<(), InvalidUserError> {
    if list.len() > max { invalid(field, "has too many values") } else { Ok(()) }
}

fn check_single_primary(field: &'static str, primary: impl Iterator<Item = bool>) -> Result<(), InvalidUserError> {
    if primary.filter(|primary| *primary).count() > 1 {
        return invalid(field, "has more than one primary value");
    }
    Ok(())
}

pub(super) fn check_unique<K: Ord>(field: &'static str, keys: impl Iterator<Item = K>) -> Result<(), InvalidUserError> {
    let mut keys: Vec<K> = keys.collect();
    let total = keys.len();
    keys.sort();
    keys.dedup();
    if keys.len() == total { Ok(()) } else { invalid(field, "has a duplicate value") }
}

pub(super) fn check_emails(emails: &[Email]) -> Result<Vec<Email>, InvalidUserError> {
    check_count("emails", emails, limits::EMAILS)?;
    check_single_primary("emails", emails.iter().map(|email| email.primary))?;
    for email in emails {
        if !is_email(&email.value) {
            return invalid("emails.value", "is not an email address");
        }
        check_text("emails.type", &email.kind, limits::SHORT)?;
        check_text("emails.display", &email.display, limits::TEXT)?;
    }
    check_unique("emails", emails.iter().map(|email| fold::email(&email.value)))?;
    let normalise = |email: &Email| Email { value: to_nfc(&email.value), ..email.clone() };
    Ok(emails.iter().map(normalise).collect())
}

pub(super) fn check_phones(phones: &[Phone]) -> Result<Vec<Phone>, InvalidUserError> {
    check_count("phoneNumbers", phones, limits::CONTACTS)?;
    check_single_primary("phoneNumbers", phones.iter().map(|phone| phone.primary))?;
    for phone in phones {
        if phone.value.is_empty() {
            return invalid("phoneNumbers.value", "must not be empty");
        }
        check_text("phoneNumbers.value", &phone.value, limits::SHORT)?;
        check_text("phoneNumbers.type", &phone.kind, limits::SHORT)?;
        check_text("phoneNumbers.display", &phone.display, limits::TEXT)?;
    }
    check_unique("phoneNumbers", phones.iter().map(|phone| (phone.value.as_str(), phone.kind.as_str())))?;
    Ok(phones.to_vec())
}

pub(super) fn check_photos(photos: &[Photo]) -> Result<Vec<Photo>, InvalidUserError> {
    check_count("photos", photos, limits::CONTACTS)?;
    check_single_primary("photos", photos.iter().map(|photo| photo.primary))?;
    for photo in photos {
        if photo.value.is_empty() {
            return invalid("photos.value", "must not be empty");
        }
        check_url("photos.value", &photo.value)?;
        check_text("photos.type", &photo.kind, limits::SHORT)?;
        check_text("photos.display", &photo.display, limits::TEXT)?;
    }
    check_unique("photos", photos.iter().map(|photo| (photo.value.as_str(), photo.kind.as_str())))?;
    Ok(photos.to_vec())
}

pub(super) fn check_addresses(addresses: &[PostalAddress]) -> Result<Vec<PostalAddress>, InvalidUserError> {
    check_count("addresses", addresses, limits::CONTACTS)?;
    check_single_primary("addresses", addresses.iter().map(|address| address.primary))?;
    for address in addresses {
        check_multiline("addresses.formatted", &address.formatted)?;
        check_multiline("addresses.streetAddress", &address.street)?;
        check_text("addresses.locality", &address.locality, limits::TEXT)?;
        check_text("addresses.region", &address.region, limits::TEXT)?;
        check_text("addresses.postalCode", &address.postal_code, limits::SHORT)?;
        check_text("addresses.country", &address.country, limits::SHORT)?;
        check_text("addresses.type", &address.kind, limits::SHORT)?;
    }
    Ok(addresses.to_vec())
}

/// The SCIM attribute names of roles or entitlements, and of their sub-attributes.
pub(super) struct RoleFieldNames {
    list: &'static str,
    value: &'static str,
    kind: &'static str,
    display: &'static str,
}

pub(super) const ROLES: RoleFieldNames =
    RoleFieldNames { list: "roles", value: "roles.value", kind: "roles.type", display: "roles.display" };
pub(super) const ENTITLEMENTS: RoleFieldNames = RoleFieldNames {
    list: "entitlements",
    value: "entitlements.value",
    kind: "entitlements.type",
    display: "entitlements.display",
};

pub(super) fn check_roles(
    names: &RoleFieldNames,
    roles: &[ExternalRole],
) -> Result<Vec<ExternalRole>, InvalidUserError> {
    check_count(names.list, roles, limits::ROLES)?;
    check_single_primary(names.list, roles.iter().map(|role| role.primary))?;
    for role in roles {
        if role.value.is_empty() {
            return invalid(names.value, "must not be empty");
        }
        check_text(names.value, &role.value, limits::ROLE)?;
        check_text(names.kind, &role.kind, limits::TEXT)?;
        check_text(names.display, &role.display, limits::TEXT)?;
    }
    check_unique(names.list, roles.iter().map(|role| (role.value.as_str(), role.kind.as_str())))?;
    Ok(roles.to_vec())
}

/// Validates a user's enterprise attributes. Returns `None` if all of them are empty.
pub(super) fn check_enterprise(
    enterprise: &EnterpriseAttributes,
) -> Result<Option<EnterpriseAttributes>, InvalidUserError> {
    let normalise_field = |field, value: &String| check_text(field, value, limits::TEXT).map(|()| to_nfc(value));
    let enterprise = EnterpriseAttributes {
        employee_number: normalise_field("employeeNumber", &enterprise.employee_number)?,
        cost_center: normalise_field("costCenter", &enterprise.cost_center)?,
        organization: normalise_field("organization", &enterprise.organization)?,
        division: normalise_field("division", &enterprise.division)?,
        department: normalise_field("department", &enterprise.department)?,
        manager: normalise_field("manager.value", &enterprise.manager)?,
        manager_name: normalise_field("manager.displayName", &enterprise.manager_name)?,
    };
    Ok((enterprise != EnterpriseAttributes::default()).then_some(enterprise))
}

/// Validates multi-line text, which RFC 7643 allows in postal addresses.
fn check_multiline(field: &'static str, value: &str) -> Result<(), InvalidUserError> {
    if value.chars().count() > limits::ADDRESS {
        return invalid(field, "is too long");
    }
    value.lines().try_for_each(|line| check_text(field, line.trim(), limits::TEXT))
}

/// Returns whether this is a valid attribute or label name, by INDIGO IAM's rules.
fn is_attribute_name(name: &str) -> bool {
    let is_name_byte = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'.');
    name.len() <= limits::ATTRIBUTE_NAME
        && name.starts_with(|c: char| c.is_ascii_alphabetic())
        && name.bytes().all(is_name_byte)
}

/// Validates the attributes of a user or a group.
pub(crate) fn validate_attributes(attributes: &[Attribute]) -> Result<Vec<Attribute>, InvalidUserError> {
    check_count("attributes", attributes, limits::ATTRIBUTES)?;
    for attribute in attributes {
        if !is_attribute_name(&attribute.name) {
            return invalid(
                "attributes.name",
                "must start with a letter and contain only letters, digits, '-', '_' and '.'",
            );
        }
        check_text("attributes.value", &attribute.value, limits::ATTRIBUTE_VALUE)?;
    }
    check_unique("attributes", attributes.iter().map(|attribute| attribute.name.as_str()))?;
    Ok(attributes.to_vec())
}

/// Validates the labels of a user or a group.
pub(crate) fn validate_labels(labels: &[Label]) -> Result<Vec<Label>, InvalidUserError> {
    check_count("labels", labels, limits::LABELS)?;
    for label in labels {
        if !label.prefix.is_empty() && !is_label_prefix(&label.prefix) {
            return invalid("labels.prefix", "must have the form of a domain name");
        }
        if !is_attribute_name(&label.name) {
            return invalid(
                "labels.name",
                "must start with a letter and contain only letters, digits, '-', '_' and '.'",
            );
        }
        check_text("labels.value", &label.value, limits::LABEL_VALUE)?;
    }
    check_unique("labels", labels.iter().map(|label| (label.prefix.as_str(), label.name.as_str())))?;
    Ok(labels.to_vec())
}

fn is_label_prefix(prefix: &str) -> bool {
    let is_label_byte = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-';
    let is_valid_label = |label: &str| {
        !label.is_empty() && label.bytes().all(is_label_byte) && !label.starts_with('-') && !label.ends_with('-')
    };
    prefix.len() <= limits::LABEL_PREFIX && prefix.split('.').all(is_valid_label)
}
