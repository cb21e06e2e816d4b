//! Detects personal data in the names of groups and attributes. These names appear in tokens and are visible to policy
//! authors.

use std::sync::LazyLock;

use raft_store_core::{AbortError, View};
use regex::Regex;
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::access::{self, Permission};
use woad_identity::users::user::NameParts;
use woad_identity::{Caller, GroupId, RealmId, RecordKey, unchecked};

/// The number of groups that one call checks.
const PAGE_SIZE: usize = 500;
/// A group with this label is exempt from the check.
const IGNORE_LABEL: &str = "lint.ignore";

static PATTERNS: LazyLock<Vec<(Regex, &str)>> = LazyLock::new(|| {
    let patterns = [
        (r"[^\s@:#]+@[^\s@]+\.[[:alpha:]]{2,}", "an email address"),
        // The formats of the United States, Italy and the United Kingdom.
        (
            r"(?i)(^|[^[:alnum:]])(\d{3}-\d{2}-\d{4}|[a-z]{6}\d{2}[a-z]\d{2}[a-z]\d{3}[a-z]|[a-z]{2}\d{6}[a-d])($|[^[:alnum:]])",
            "a national id",
        ),
        (r"(^|[^[:alnum:]])(\+|0)([ .()-]*\d){8,14}($|[^[:alnum:]-])", "a telephone number"),
        (r"(^|[^[:alnum:]-])\d{11,15}($|[^[:alnum:]])", "a personal number"),
    ];
    patterns.into_iter().filter_map(|(pattern, description)| Some((Regex::new(pattern).ok()?, description))).collect()
});

/// Returns the kind of personal data that a name resembles, if any.
#[must_use]
pub fn detect_personal_data(name: &str) -> Option<&'static str> {
    // Entra ID names groups by their IDs, which contain runs of digits.
    if GroupId::parse(name).is_ok() {
        return None;
    }
    PATTERNS.iter().find(|(pattern, _)| pattern.is_match(name)).map(|(_, description)| *description)
}

/// A group or attribute name that appears to contain personal data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Finding")]
pub struct LintFinding {
    /// The group's full name.
    pub group: String,
    /// The name of the group's attribute; empty if the finding is about the group's own name.
    pub attribute: String,
    /// The kind of personal data that the name resembles.
    pub looks_like: &'static str,
}

/// Checks one page of a realm's groups, starting after `after`. Returns the findings and the cursor for the next page.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn check_groups(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<GroupId>,
    caller: &Caller,
) -> Result<(Vec<LintFinding>, Option<GroupId>), AbortError> {
    let read_access = access::authorize_read(view, realm, caller, Permission::ReadRealm)?;
    let page = read_access.groups(after, PAGE_SIZE)?;
    let mut findings = Vec::new();
    for group in page.iter().filter(|group| group.row.labels.iter().all(|label| label.name != IGNORE_LABEL)) {
        let name_finding = detect_personal_data(&group.row.name)
            .or(detect_user_name(view, realm, &group.row.name)?)
            .map(|description| ("", description));
        let attributes = group
            .row
            .attributes
            .iter()
            .filter_map(|attribute| Some((attribute.name.as_str(), detect_personal_data(&attribute.name)?)));
        for (attribute, looks_like) in name_finding.into_iter().chain(attributes) {
            let group = read_access.full_name(group.id())?.unwrap_or_default();
            findings.push(LintFinding { group, attribute: attribute.to_owned(), looks_like });
        }
    }
    Ok((findings, page.last().filter(|_| page.len() == PAGE_SIZE).map(RecordKey::id)))
}

fn detect_user_name(view: &View<'_>, realm: &RealmId, name: &str) -> Result<Option<&'static str>, AbortError> {
    if unchecked::user::find_by_name(view, realm, name)?.is_some_and(|user| !user.row.service_account) {
        return Ok(Some("an existing user name"));
    }
    let words: Vec<&str> = name.split([' ', '.', '_', '-', ',']).filter(|word| !word.is_empty()).collect();
    for pair in words.windows(2) {
        let [given, family] = pair else { continue };
        let name = NameParts { given: (*given).to_owned(), family: (*family).to_owned(), ..NameParts::default() };
        if !unchecked::user::find_by_similar_name(view, realm, &name, 1)?.is_empty() {
            return Ok(Some("a user's personal name"));
        }
    }
    Ok(None)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_personal_data_in_names() {
        for (name, description) in [
            ("team mira@lab.org", Some("an email address")),
            ("on-call +41 22 767 6111", Some("a telephone number")),
            ("0227676111", Some("a telephone number")),
            ("case 078-05-1120", Some("a national id")),
            ("RSSMRA85T10A562S", Some("a national id")),
            ("185057800608436", Some("a personal number")),
            ("atlas-2024", None),
            ("run 2026-12-25", None),
            ("01234567-0123-4012-8012-012345678901", None),
            ("urn:mace:egi.eu:group:vo:role=member#aai.egi.eu", None),
        ] {
            assert_eq!(detect_personal_data(name), description, "{name}");
        }
    }
}
