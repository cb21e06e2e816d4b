//! Short names of the attributes in distinguished names, as OpenSSL 3 writes them.

const KEYWORDS: [(&str, &str); 36] = [
    ("CN", "2.5.4.3"),
    ("SN", "2.5.4.4"),
    ("serialNumber", "2.5.4.5"),
    ("C", "2.5.4.6"),
    ("L", "2.5.4.7"),
    ("ST", "2.5.4.8"),
    ("street", "2.5.4.9"),
    ("O", "2.5.4.10"),
    ("OU", "2.5.4.11"),
    ("title", "2.5.4.12"),
    ("description", "2.5.4.13"),
    ("businessCategory", "2.5.4.15"),
    ("postalAddress", "2.5.4.16"),
    ("postalCode", "2.5.4.17"),
    ("postOfficeBox", "2.5.4.18"),
    ("telephoneNumber", "2.5.4.20"),
    ("name", "2.5.4.41"),
    ("GN", "2.5.4.42"),
    ("initials", "2.5.4.43"),
    ("generationQualifier", "2.5.4.44"),
    ("x500UniqueIdentifier", "2.5.4.45"),
    ("dnQualifier", "2.5.4.46"),
    ("pseudonym", "2.5.4.65"),
    ("role", "2.5.4.72"),
    ("organizationIdentifier", "2.5.4.97"),
    // Listed before `uid`, which differs only in case and is never what users mean.
    ("UID", "0.9.2342.19200300.100.1.1"),
    ("mail", "0.9.2342.19200300.100.1.3"),
    ("host", "0.9.2342.19200300.100.1.9"),
    ("DC", "0.9.2342.19200300.100.1.25"),
    ("uid", "0.9.2342.19200300.100.1.44"),
    ("emailAddress", "1.2.840.113549.1.9.1"),
    ("unstructuredName", "1.2.840.113549.1.9.2"),
    ("unstructuredAddress", "1.2.840.113549.1.9.8"),
    ("jurisdictionL", "1.3.6.1.4.1.311.60.2.1.1"),
    ("jurisdictionST", "1.3.6.1.4.1.311.60.2.1.2"),
    ("jurisdictionC", "1.3.6.1.4.1.311.60.2.1.3"),
];

/// Alternative keywords that other software uses for the same attributes.
const ALIASES: [(&str, &str); 8] = [
    ("E", "1.2.840.113549.1.9.1"),
    ("Email", "1.2.840.113549.1.9.1"),
    ("USERID", "0.9.2342.19200300.100.1.1"),
    ("SP", "2.5.4.8"),
    ("S", "2.5.4.8"),
    ("surname", "2.5.4.4"),
    ("givenName", "2.5.4.42"),
    ("streetAddress", "2.5.4.9"),
];

/// Returns the keyword for an OID.
pub(super) fn find_by_oid(id: &str) -> Option<&'static str> {
    KEYWORDS.iter().find(|(_, candidate)| *candidate == id).map(|(keyword, _)| *keyword)
}

/// Returns the OID for a keyword, ignoring case. A keyword that is itself an OID is returned in canonical form.
pub(super) fn resolve_oid(keyword: &str) -> Option<String> {
    let all_keywords = || KEYWORDS.iter().chain(&ALIASES);
    let exact = all_keywords().find(|(candidate, _)| *candidate == keyword);
    if let Some((_, id)) =
        exact.or_else(|| all_keywords().find(|(candidate, _)| candidate.eq_ignore_ascii_case(keyword)))
    {
        return Some((*id).to_owned());
    }
    let id = keyword.strip_prefix("OID.").or_else(|| keyword.strip_prefix("oid.")).unwrap_or(keyword);
    crate::der::encode_oid(id).and_then(|content| crate::der::decode_oid(&content))
}
