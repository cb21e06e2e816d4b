//! Summarises the current settings in a sentence or two per group.

use raft_store_core::{AbortError, StoredRecord};
use woad_identity::lifecycle::aup::AcceptableUsePolicy;
use woad_identity::realms::realm::{ClientRegistrationPolicy, MfaRequirement, Realm, Realms, RegistrationMode};
use woad_ui::i18n::Lang;
use woad_ui::layout::organisation_name;
use woad_ui::time_format::{format_date, format_duration};

use super::profile_fields::{editable_field_labels, requested_field_labels};

/// Summarises the settings of one section.
pub(super) fn describe_section(lang: Lang, section: &str, realm: &StoredRecord<Realms>) -> Result<String, AbortError> {
    let row = &realm.row;
    Ok(match section {
        "name" => lang.with("settings-name-now", "name", organisation_name(realm)),
        "help" => {
            let contacts: Vec<_> =
                [row.support_url.as_str(), row.support_mail.as_str()].into_iter().filter(|to| !to.is_empty()).collect();
            if contacts.is_empty() {
                lang.text("settings-help-none")
            } else {
                lang.with("settings-help-now", "to", contacts.join(", "))
            }
        }
        "federation" if row.technical_contact.is_empty() => lang.text("settings-federation-none"),
        "federation" => lang.with("settings-federation-now", "email", row.technical_contact.as_str()),
        "joining" => lang.text(match row.registration()? {
            RegistrationMode::Off => "settings-registration-off-hint",
            RegistrationMode::Approval => "settings-registration-approval-hint",
            RegistrationMode::Open => "settings-registration-open-hint",
        }),
        "second-factor" => describe_second_factor(lang, row)?,
        "passwords" if row.passwords_for_administrators_only => lang.text("settings-passwords-administrators-now"),
        "passwords" => lang.with("settings-password-now", "length", row.password_min_length),
        "sessions" => [
            ("settings-session-now", row.session_idle_seconds),
            ("settings-session-lifetime-now", row.session_absolute_seconds),
        ]
        .map(|(key, seconds)| lang.with(key, "duration", format_duration(lang, seconds.into())))
        .join(" "),
        "fields" => match requested_field_labels(lang, row).as_slice() {
            [] => lang.text("settings-fields-none"),
            requested => lang.with("settings-fields-now", "fields", lang.format_list(requested)),
        },
        "own-profile" => match editable_field_labels(lang, row).as_slice() {
            [] => lang.text("settings-own-none"),
            editable => lang.with("settings-own-now", "fields", lang.format_list(editable)),
        },
        "leaving" => describe_lifecycle(lang, row),
        _ => describe_language(lang, row),
    })
}

fn describe_second_factor(lang: Lang, row: &Realm) -> Result<String, AbortError> {
    let groups = (!row.second_factor_groups.is_empty()).then_some("settings-factor-groups-now");
    let others = match row.second_factor_for()? {
        MfaRequirement::Optional => groups.is_none().then_some("settings-factor-no-users-hint"),
        MfaRequirement::Administrators => Some("settings-factor-administrators-hint"),
        MfaRequirement::RoleHolders => Some("settings-factor-roles-hint"),
        MfaRequirement::AllUsers => Some("settings-factor-all-users-hint"),
    };
    Ok(others.into_iter().chain(groups).map(|key| lang.text(key)).collect::<Vec<_>>().join(" "))
}

fn describe_lifecycle(lang: Lang, row: &Realm) -> String {
    let periods = [
        (row.membership_days, "settings-membership-now"),
        (row.unused_account_days, "settings-unused-now"),
        (row.removal_days, "settings-removal-now"),
    ];
    let set = periods.into_iter().filter(|(days, _)| *days != 0).map(|(days, key)| lang.with(key, "days", days));
    let sentences: Vec<String> = set.collect();
    if sentences.is_empty() { lang.text("settings-leaving-none") } else { sentences.join(" ") }
}

/// Describes the language of emails, and whether they are on hold.
pub(super) fn describe_language(lang: Lang, row: &Realm) -> String {
    let tag = row.mail_language.as_str();
    let known_lang = Lang::ALL.into_iter().find(|candidate| candidate.tag() == tag);
    let language = match known_lang.map_or(tag, |candidate| candidate.native_name()) {
        "" => lang.text("settings-language-none"),
        name => lang.with("settings-language-now", "language", name),
    };
    if row.hold_emails { format!("{} {language}", lang.text("settings-emails-held")) } else { language }
}

/// Describes the current state of the AUP.
pub(super) fn describe_aup(lang: Lang, aup: Option<&AcceptableUsePolicy>) -> String {
    aup.map_or_else(
        || lang.text("settings-aup-none"),
        |aup| lang.with("aup-since", "day", format_date(lang, aup.terms.effective_at_ms).text),
    )
}

/// Describes who may register clients.
pub(super) fn describe_client_registration(lang: Lang, row: &Realm) -> Result<String, AbortError> {
    Ok(lang.text(match row.client_registration_policy()? {
        ClientRegistrationPolicy::Disabled => "settings-clients-no-users",
        ClientRegistrationPolicy::Users => "settings-clients-users",
        ClientRegistrationPolicy::Anyone => "settings-clients-anyone",
    }))
}
