//! Summarises the current settings in a sentence or two per group.

use raft_store_core::{Abort, Stored, View};
use woad_identity::realm::{Admission, Realm, Realms, Registrants, SecondFactorFor};
use woad_identity::rules::Rules;
use woad_identity::voms;
use woad_ui::moment::{day, span};
use woad_ui::shell::organisation;
use woad_ui::text::Lang;

use super::profile::{asked_words, own_words};

/// Summarises the settings of one section.
pub(super) fn of_sheet(lang: Lang, sheet: &str, realm: &Stored<Realms>) -> Result<String, Abort> {
    let row = &realm.row;
    Ok(match sheet {
        "name" => lang.with("settings-name-now", "name", organisation(realm)),
        "help" => match [&row.support_mail, &row.support_url].into_iter().find(|to| !to.is_empty()) {
            Some(to) => lang.with("settings-help-now", "to", to.as_str()),
            None => lang.text("settings-help-none"),
        },
        "joining" => lang.text(match row.registration()? {
            Admission::Off => "settings-registration-off-hint",
            Admission::Approval => "settings-registration-approval-hint",
            Admission::Open => "settings-registration-open-hint",
        }),
        "second-factor" => second_factor(lang, row)?,
        "passwords" if row.passwords_for_administrators_only => lang.text("settings-passwords-administrators-now"),
        "passwords" => lang.text("settings-passwords-everybody-now"),
        "fields" => match asked_words(lang, row).as_slice() {
            [] => lang.text("settings-fields-none"),
            asked => lang.with("settings-fields-now", "fields", lang.list(asked)),
        },
        "own-profile" => match own_words(lang, row).as_slice() {
            [] => lang.text("settings-own-none"),
            own => lang.with("settings-own-now", "fields", lang.list(own)),
        },
        "leaving" => leaving(lang, row),
        _ => language(lang, row),
    })
}

fn second_factor(lang: Lang, row: &Realm) -> Result<String, Abort> {
    let groups = (!row.second_factor_groups.is_empty()).then_some("settings-factor-groups-now");
    let others = match row.second_factor_for()? {
        SecondFactorFor::Nobody => groups.is_none().then_some("settings-factor-nobody-hint"),
        SecondFactorFor::Administrators => Some("settings-factor-administrators-hint"),
        SecondFactorFor::Roles => Some("settings-factor-roles-hint"),
        SecondFactorFor::Everybody => Some("settings-factor-everybody-hint"),
    };
    Ok(others.into_iter().chain(groups).map(|key| lang.text(key)).collect::<Vec<_>>().join(" "))
}

fn leaving(lang: Lang, row: &Realm) -> String {
    let all = [
        (row.membership_days, "settings-membership-now"),
        (row.unused_account_days, "settings-unused-now"),
        (row.removal_days, "settings-removal-now"),
    ];
    let set = all.into_iter().filter(|(days, _)| *days != 0).map(|(days, key)| lang.with(key, "days", days));
    let said: Vec<String> = set.collect();
    if said.is_empty() { lang.text("settings-leaving-none") } else { said.join(" ") }
}

/// Describes the language of emails.
pub(super) fn language(lang: Lang, row: &Realm) -> String {
    let tag = row.mail_language.as_str();
    let known = Lang::ALL.into_iter().find(|known| known.tag() == tag);
    match known.map_or(tag, |known| known.name()) {
        "" => lang.text("settings-language-none"),
        name => lang.with("settings-language-now", "language", name),
    }
}

/// Describes the current state of the AUP.
pub(super) fn rules(lang: Lang, rules: Option<&Rules>) -> String {
    rules.map_or_else(
        || lang.text("settings-rules-none"),
        |rules| lang.with("rules-since", "day", day(lang, rules.terms.since_ms).words),
    )
}

/// Summarises the settings that the operator controls, as titles with their sentences.
pub(super) fn of_operator(
    lang: Lang,
    view: &View<'_>,
    realm: &Stored<Realms>,
) -> Result<Vec<(String, Vec<String>)>, Abort> {
    let row = &realm.row;
    let registrants = match row.registrants()? {
        Registrants::Nobody => "settings-clients-nobody",
        Registrants::People => "settings-clients-people",
        Registrants::Anyone => "settings-clients-anyone",
    };
    let away = span(lang, row.session_idle_seconds.into());
    let mut all = vec![
        (
            "settings-signing-in",
            vec![
                lang.with("settings-password-now", "length", row.password_min_length),
                lang.with("settings-session-now", "span", away),
            ],
        ),
        ("settings-clients", vec![lang.text(registrants)]),
        ("settings-address", vec![row.issuer.clone()]),
    ];
    let vos = voms::list(view)?.into_iter().filter(|vo| vo.key.0 == realm.key);
    let vos: Vec<String> = vos.map(|vo| format!("{}: {}:{}", vo.key.1, vo.row.host, vo.row.port)).collect();
    if !vos.is_empty() {
        all.push(("settings-voms", vos));
    }
    Ok(all.into_iter().map(|(key, words)| (lang.text(key), words)).collect())
}
