//! Entity categories and certifications, by which the members of a federation decide whom to trust and which
//! attributes to release.

use url::Url;

/// Compliance with the REFEDS framework for responding to security incidents.
pub const SIRTFI: &str = "https://refeds.org/sirtfi";
/// The REFEDS category of services for research and scholarship.
pub const RESEARCH_AND_SCHOLARSHIP: &str = "http://refeds.org/category/research-and-scholarship";
/// The REFEDS Data Protection Code of Conduct.
pub const CODE_OF_CONDUCT: &str = "https://refeds.org/category/code-of-conduct/v2";
/// The category of identity providers that a search does not offer.
pub const HIDE_FROM_DISCOVERY: &str = "http://refeds.org/category/hide-from-discovery";
/// The values that a list of categories can contain, for error messages.
pub const EXPECTED_VALUES: &str =
    "sirtfi, sirtfi2, research-and-scholarship, code-of-conduct, or the URI of a category";

pub(crate) const MEMBERSHIP_ATTRIBUTE: &str = "http://macedir.org/entity-category";
pub(crate) const SUPPORT_ATTRIBUTE: &str = "http://macedir.org/entity-category-support";
pub(crate) const CERTIFICATION_ATTRIBUTE: &str = "urn:oasis:names:tc:SAML:attribute:assurance-certification";

const SHORT_NAMES: [(&str, &str); 4] = [
    ("sirtfi", SIRTFI),
    ("sirtfi2", "https://refeds.org/sirtfi2"),
    ("research-and-scholarship", RESEARCH_AND_SCHOLARSHIP),
    ("code-of-conduct", CODE_OF_CONDUCT),
];

/// Returns the URI of a category that is given by its short name or its URI.
#[must_use]
pub fn to_uri(word: &str) -> &str {
    SHORT_NAMES.into_iter().find(|(name, _)| name.eq_ignore_ascii_case(word)).map_or(word, |(_, uri)| uri)
}

/// Returns whether a word is a short name or a URI.
#[must_use]
pub fn is_valid(word: &str) -> bool {
    Url::parse(to_uri(word)).is_ok()
}

/// Returns the URIs to publish for a list that is separated by spaces or commas. An entity that complies with version 2
/// of Sirtfi must also declare version 1.
#[must_use]
pub fn list_declared(list: &str) -> Vec<String> {
    let mut uris: Vec<&str> = split(list).map(to_uri).collect();
    uris.extend(uris.iter().any(|uri| is_certification(uri)).then_some(SIRTFI));
    uris.sort_unstable();
    uris.dedup();
    uris.into_iter().map(str::to_owned).collect()
}

/// Splits a list that is separated by spaces or commas.
pub fn split(list: &str) -> impl Iterator<Item = &str> {
    list.split(|c: char| c == ',' || c.is_whitespace()).filter(|word| !word.is_empty())
}

pub(crate) fn is_certification(uri: &str) -> bool {
    uri.starts_with(SIRTFI)
}
