//! Describes a scope policy as a sentence: "Members of atlas may use storage.write below /atlas."

use raft_store_core::{Abort, Read};
use woad_enrolment::group_request::called;
use woad_identity::access::Seen;
use woad_identity::policy::{PolicyFields, Rule, Selector};
use woad_identity::user::User;
use woad_ui::html::{fill, isolated};
use woad_ui::text::Lang;

use super::words::scopes;

/// Formats a user so that they cannot be confused with a namesake: "Mira Vogt (mira)".
pub(super) fn person(row: &User) -> String {
    let name = called(row);
    if name == row.user_name { name } else { format!("{name} ({})", row.user_name) }
}

/// Returns the name of the user or group to which a policy applies; empty if it applies to all users.
pub(super) fn whom(lang: Lang, seen: Seen<'_, impl Read>, selector: Selector) -> Result<String, Abort> {
    Ok(match selector {
        Selector::Everybody => String::new(),
        Selector::Account(id) => seen.user(id)?.map_or_else(|| id.to_string(), |user| person(&user.row)),
        Selector::Group(id) => seen.full_name(id)?.unwrap_or_else(|| lang.text("rules-of-access-gone-group")),
    })
}

/// Describes a policy as an HTML sentence.
pub(super) fn of(lang: Lang, seen: Seen<'_, impl Read>, fields: &PolicyFields) -> Result<String, Abort> {
    Ok(about(lang, &whom(lang, seen, fields.selector)?, fields))
}

/// Describes a policy as an HTML sentence, given the name that [`whom`] returned.
pub(super) fn about(lang: Lang, name: &str, fields: &PolicyFields) -> String {
    let key = match (fields.selector, fields.rule, &fields.scopes) {
        (Selector::Everybody, Rule::Permit, Some(_)) => "rules-of-access-all-may",
        (Selector::Everybody, Rule::Permit, None) => "rules-of-access-all-may-any",
        (Selector::Everybody, Rule::Deny, Some(_)) => "rules-of-access-all-not",
        (Selector::Everybody, Rule::Deny, None) => "rules-of-access-all-not-any",
        (Selector::Group(_), Rule::Permit, Some(_)) => "rules-of-access-group-may",
        (Selector::Group(_), Rule::Permit, None) => "rules-of-access-group-may-any",
        (Selector::Group(_), Rule::Deny, Some(_)) => "rules-of-access-group-not",
        (Selector::Group(_), Rule::Deny, None) => "rules-of-access-group-not-any",
        (Selector::Account(_), Rule::Permit, Some(_)) => "rules-of-access-person-may",
        (Selector::Account(_), Rule::Permit, None) => "rules-of-access-person-may-any",
        (Selector::Account(_), Rule::Deny, Some(_)) => "rules-of-access-person-not",
        (Selector::Account(_), Rule::Deny, None) => "rules-of-access-person-not-any",
    };
    let named = fields.scopes.as_deref().unwrap_or_default().iter();
    let what = scopes(lang, fields.rule, named.map(|scope| (fields.matching, scope.as_str())));
    let mut says = fill(lang, key, &[("what", what), ("name", isolated(name))]).0;
    if fields.block_parents {
        says = format!("{says} {}", fill(lang, "rules-of-access-parents-blocked", &[]).0);
    } else if fields.leaves_parents_open() {
        says = format!("{says} {}", fill(lang, "weak-parents-open", &[]).0);
    }
    let Some((attribute, value)) = &fields.attribute else { return says };
    format!(
        "{says} {}",
        fill(lang, "rules-of-access-only-with", &[("attribute", isolated(&format!("{attribute}={value}")))]).0
    )
}
