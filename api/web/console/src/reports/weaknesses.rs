//! The findings of the security report, each linked to the page on which it can be fixed.

use serde_json::Value;
use woad_authorization::report::ReportTable;
use woad_identity::ClientId;
use woad_ui::i18n::Lang;
use woad_ui::urls;

use crate::clients;
use crate::panel::cell_text;

/// Each weakness, with the message keys for its finding and its remedy.
const WEAKNESSES: &[(&str, [&str; 2])] = &[
    ("no-second-factor", ["weak-no-second-factor", "weak-no-second-factor-remedy"]),
    ("one-administrator", ["weak-one-administrator", "weak-one-administrator-remedy"]),
    ("password-grant", ["weak-password-grant", "weak-password-grant-remedy"]),
    ("no-pkce", ["weak-no-pkce", "weak-no-pkce-remedy"]),
    ("plain-http", ["weak-plain-http", "weak-plain-http-remedy"]),
    ("long-tokens", ["weak-long-tokens", "weak-long-tokens-remedy"]),
    ("old-secret", ["weak-old-secret", "weak-old-secret-remedy"]),
    ("power-by-secret", ["weak-power-by-secret", "weak-power-by-secret-remedy"]),
    ("owner-exempt", ["weak-owner-exempt", "weak-owner-exempt-remedy"]),
    ("wlcg-algorithm", ["weak-wlcg-algorithm", "weak-wlcg-algorithm-remedy"]),
    ("all-roles", ["weak-all-roles", "weak-all-roles-remedy"]),
    ("unverified-sector", ["weak-unverified-sector", "weak-unverified-sector-remedy"]),
    ("stale-answers", ["weak-stale-answers", "weak-stale-answers-remedy"]),
    ("unresolved-reference", ["weak-unresolved-reference", "weak-unresolved-reference-remedy"]),
    ("ineffective-policy", ["weak-ineffective-policy", "weak-ineffective-policy-remedy"]),
    ("parents-open", ["weak-parents-open", "weak-parents-open-remedy"]),
    ("local-password", ["weak-local-password", "weak-local-password-remedy"]),
];

pub(super) struct Weakness {
    pub(super) icon: &'static str,
    /// The name of the realm, client, policy or user.
    pub(super) subject: String,
    pub(super) client_id: String,
    /// Whether another client in the report has the same name.
    pub(super) has_namesake: bool,
    pub(super) finding: String,
    pub(super) remedy: String,
    /// `None` if the user may not fix it, or the console has no page for it.
    pub(super) remedy_url: Option<String>,
}

impl Weakness {
    pub(super) fn from_row(lang: Lang, table: &ReportTable, row: &[Value], can_fix: bool) -> Self {
        let [client_id, name, code] = ["client_id", "name", "code"].map(|column| cell_text(table, row, column));
        let [finding, remedy] = WEAKNESSES.iter().find(|(known, _)| *known == code).map_or_else(
            || ["finding", "cure"].map(|column| cell_text(table, row, column)),
            |(_, keys)| keys.map(|key| lang.text(key)),
        );
        let is_namesake = |other: &Vec<Value>| {
            cell_text(table, other, "name") == name && cell_text(table, other, "client_id") != client_id
        };
        let has_namesake = !client_id.is_empty() && !name.is_empty() && table.rows.iter().any(is_namesake);
        Self {
            has_namesake,
            icon: if client_id.is_empty() { "shield" } else { "apps" },
            remedy_url: remedy_url(&code, &client_id, &name).filter(|_| can_fix),
            subject: if name.is_empty() { client_id.clone() } else { name },
            client_id,
            finding,
            remedy,
        }
    }
}

fn remedy_url(code: &str, client_id: &str, name: &str) -> Option<String> {
    let client_page = |suffix| ClientId::parse(client_id).ok().map(|id| clients::href(&id, suffix));
    match code {
        "no-second-factor" => Some("/settings/second-factor".to_owned()),
        "one-administrator" => Some("/people".to_owned()),
        "local-password" => Some(urls::build("/people", &[("search", name)])),
        "parents-open" => name.strip_prefix("scope policy ").map(|id| urls::with_segment("/access/rules", id)),
        "ineffective-policy" => Some(urls::build("/access/policies", &[("application", client_id)])),
        "old-secret" => client_page("/credentials"),
        "no-pkce" | "power-by-secret" => client_page("/settings?part=proof"),
        "long-tokens" => client_page("/settings?part=tokens"),
        "unresolved-reference" if name.contains("(access_roles)") => client_page(""),
        "password-grant" | "all-roles" | "stale-answers" | "unresolved-reference" => {
            client_page("/settings?part=access")
        }
        "owner-exempt" | "wlcg-algorithm" => None,
        _ => client_page("/settings"),
    }
}
