//! Formats claims for display, each with its value and meaning.

use serde_json::{Map, Value};
use woad_ui::i18n::Lang;
use woad_ui::time_format;

/// The claims whose value is a timestamp in seconds.
const TIME_CLAIMS: [&str; 5] = ["exp", "iat", "nbf", "auth_time", "updated_at"];

/// A row of the claims table.
pub(super) struct ClaimRow {
    pub(super) name: String,
    pub(super) value: String,
    /// The claim's meaning; empty if its name is self-explanatory.
    pub(super) text: String,
}

/// One set of claims that a client receives: the ID token, the access token or the userinfo response.
pub(super) struct ClaimSetView {
    pub(super) title: String,
    pub(super) text: String,
    pub(super) claims: Vec<ClaimRow>,
    /// The HTML ID of the element with the raw JSON.
    pub(super) id: &'static str,
    /// The claims as JSON.
    pub(super) raw: String,
}

/// Returns the message key that describes a claim.
fn description_key(name: &str) -> Option<&'static str> {
    Some(match name {
        "iss" => "try-it-iss",
        "sub" => "try-it-sub",
        "aud" => "try-it-aud",
        "exp" => "try-it-exp",
        "iat" => "try-it-iat",
        "nbf" => "try-it-nbf",
        "auth_time" => "try-it-auth-time",
        "amr" => "try-it-amr",
        "acr" => "try-it-acr",
        "updated_at" => "try-it-updated",
        "scope" => "try-it-scope",
        "client_id" => "try-it-client",
        "name" => "try-it-name",
        "preferred_username" => "try-it-user-name",
        "email" => "try-it-email",
        "email_verified" => "try-it-verified",
        "groups" | "wlcg.groups" | "roles" | "entitlements" | "eduperson_entitlement" => "try-it-groups",
        "organisation_name" => "try-it-organisation",
        "wlcg.ver" => "try-it-version",
        _ => return None,
    })
}

fn format_value(lang: Lang, name: &str, value: &Value) -> String {
    match value {
        Value::Number(seconds) if TIME_CLAIMS.contains(&name) => {
            time_format::format_date_time(lang, seconds.as_u64().unwrap_or_default().saturating_mul(1000)).text
        }
        Value::String(text) => text.clone(),
        Value::Array(all) => all.iter().map(|item| format_value(lang, "", item)).collect::<Vec<_>>().join(", "),
        other => other.to_string(),
    }
}

impl ClaimSetView {
    /// Builds the view of a set of claims. Returns `None` if the client receives no such claims.
    pub(super) fn from_claims(
        lang: Lang,
        id: &'static str,
        (title, description): (&str, &str),
        claims: &Map<String, Value>,
    ) -> Option<Self> {
        let claim = |(name, claim_value): (&String, &Value)| ClaimRow {
            name: name.clone(),
            value: format_value(lang, name, claim_value),
            text: description_key(name).map(|key| lang.text(key)).unwrap_or_default(),
        };
        (!claims.is_empty()).then(|| Self {
            title: lang.text(title),
            text: lang.text(description),
            claims: claims.iter().map(claim).collect(),
            id,
            raw: serde_json::to_string_pretty(claims).unwrap_or_default(),
        })
    }
}
