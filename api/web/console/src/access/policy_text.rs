//! Describes a scope policy as a sentence: "Members of atlas may use storage.write below /atlas."

use raft_store_core::{AbortError, Read};
use woad_enrolment::group_request::display_name;
use woad_identity::access::ReadAccess;
use woad_identity::tokens::scope_policy::{PolicyFields, PolicyRule, UserSelector};
use woad_identity::users::user::User;
use woad_ui::html::{isolate, message_with_html};
use woad_ui::i18n::Lang;

use super::html::{ListedScopes, format_scopes};

/// Formats a user so that they cannot be confused with a namesake: "Mira Vogt (mira)".
pub(super) fn user_label(row: &User) -> String {
    let name = display_name(row);
    if name == row.user_name { name } else { format!("{name} ({})", row.user_name) }
}

/// Returns the name of the user or group to which a policy applies; empty if it applies to all users.
pub(super) fn subject_name(
    lang: Lang,
    reader: ReadAccess<'_, impl Read>,
    selector: UserSelector,
) -> Result<String, AbortError> {
    Ok(match selector {
        UserSelector::AllUsers => String::new(),
        UserSelector::Account(id) => reader.user(id)?.map_or_else(|| id.to_string(), |user| user_label(&user.row)),
        UserSelector::Group(id) => reader.full_name(id)?.unwrap_or_else(|| lang.text("policy-gone-group")),
    })
}

/// Describes a policy as an HTML sentence.
pub(super) fn describe_policy(
    lang: Lang,
    reader: ReadAccess<'_, impl Read>,
    fields: &PolicyFields,
) -> Result<String, AbortError> {
    Ok(describe_with_name(lang, &subject_name(lang, reader, fields.selector)?, fields))
}

/// Describes a policy as an HTML sentence, given the name that [`subject_name`] returned.
pub(super) fn describe_with_name(lang: Lang, name: &str, fields: &PolicyFields) -> String {
    let key = match (fields.selector, fields.rule, &fields.scopes) {
        (UserSelector::AllUsers, PolicyRule::Permit, Some(_)) => "policy-all-may",
        (UserSelector::AllUsers, PolicyRule::Permit, None) => "policy-all-may-any",
        (UserSelector::AllUsers, PolicyRule::Deny, Some(_)) => "policy-all-not",
        (UserSelector::AllUsers, PolicyRule::Deny, None) => "policy-all-not-any",
        (UserSelector::Group(_), PolicyRule::Permit, Some(_)) => "policy-group-may",
        (UserSelector::Group(_), PolicyRule::Permit, None) => "policy-group-may-any",
        (UserSelector::Group(_), PolicyRule::Deny, Some(_)) => "policy-group-not",
        (UserSelector::Group(_), PolicyRule::Deny, None) => "policy-group-not-any",
        (UserSelector::Account(_), PolicyRule::Permit, Some(_)) => "policy-user-may",
        (UserSelector::Account(_), PolicyRule::Permit, None) => "policy-user-may-any",
        (UserSelector::Account(_), PolicyRule::Deny, Some(_)) => "policy-user-not",
        (UserSelector::Account(_), PolicyRule::Deny, None) => "policy-user-not-any",
    };
    let scope_names = fields.scopes.as_deref().unwrap_or_default().iter();
    let scope_list = format_scopes(
        lang,
        fields.rule,
        scope_names.map(|scope| (fields.matching, scope.as_str())),
        ListedScopes::First,
    );
    let mut sentence = message_with_html(lang, key, &[("what", scope_list), ("name", isolate(name))]).0;
    if fields.block_parents {
        sentence = format!("{sentence} {}", message_with_html(lang, "policy-parents-blocked", &[]).0);
    } else if fields.leaves_parents_open() {
        sentence = format!("{sentence} {}", message_with_html(lang, "weak-parents-open", &[]).0);
    }
    let Some((attribute, value)) = &fields.attribute else { return sentence };
    format!(
        "{sentence} {}",
        message_with_html(lang, "policy-only-with", &[("attribute", isolate(&format!("{attribute}={value}")))]).0
    )
}
