//! Maps attributes to the parts of a user's record that a client can read with only that user's consent.

use woad_identity::access::AccountPart;

/// Returns the part of the record that an attribute belongs to, or `None` if any token may read it.
#[must_use]
pub fn record_part(name: &str) -> Option<AccountPart> {
    Some(match name {
        "schemas" | "id" | "meta" | "active" => return None,
        "userName" | "name" | "displayName" | "nickName" | "profileUrl" | "photos" | "preferredLanguage" | "locale"
        | "timezone" | "groups" => AccountPart::Profile,
        "emails" => AccountPart::Email,
        "phoneNumbers" => AccountPart::Phone,
        "addresses" => AccountPart::Address,
        _ => AccountPart::Other,
    })
}
