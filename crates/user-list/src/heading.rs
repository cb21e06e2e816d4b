//! Compares headings regardless of how they are written.

/// The prefixes that Okta puts before the names of profile attributes.
const OKTA_PREFIXES: [&str; 2] = ["user.", "profile."];
/// Headings that only another product's export has.
const EXPORT_HEADINGS: [&str; 4] = ["userprincipalname", "samaccountname", "orgunitpath", "secondemail"];

/// Reduces a heading to its lowercase letters and digits, without a hint such as `[Required]`.
pub(crate) fn normalise_heading(heading: &str) -> String {
    let mut name = heading.split('[').next().unwrap_or_default().to_lowercase();
    for hint in ["(yes/no)", "(required)", "(optional)"] {
        name = name.replace(hint, "");
    }
    let name = OKTA_PREFIXES.iter().find_map(|prefix| name.strip_prefix(prefix)).unwrap_or(&name);
    name.chars().filter(|character| character.is_alphanumeric()).collect()
}

/// Returns whether a heading shows that the list was exported by another product.
pub(crate) fn is_export_heading(heading: &str) -> bool {
    EXPORT_HEADINGS.contains(&normalise_heading(heading).as_str())
        || OKTA_PREFIXES.iter().any(|prefix| heading.to_lowercase().starts_with(prefix))
}
