//! Maps attributes to the parts of a user's record that a client can read with only that user's consent.

use woad_identity::access::Part;

/// Returns the part of the record that an attribute belongs to, or `None` if any token may read it.
#[must_use]
pub fn part(name: &str) -> Option<Part> {
    Some(match name {
        "schemas" | "id" | "meta" | "active" => return None,
        "userName" | "name" | "displayName" | "nickName" | "profileUrl" | "photos" | "preferredLanguage" | "locale"
        | "timezone" | "groups" => Part::Profile,
        "emails" => Part::Email,
        "phoneNumbers" => Part::Phone,
        "addresses" => Part::Address,
        _ => Part::Rest,
    })
}
