//! What of a person's record an application sees that has nothing but that person's leave.

use woad_identity::access::Part;

/// The part of the record that an attribute belongs to; `None`: any token shows it.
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
