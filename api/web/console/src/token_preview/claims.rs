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
        "iss" => "token-preview-iss",
        "sub" => "token-preview-sub",
        "aud" => "token-preview-aud",
        "exp" => "token-preview-exp",
        "iat" => "token-preview-iat",
        "nbf" => "token-preview-nbf",
        "auth_time" => "token-preview-auth-time",
        "amr" => "token-preview-amr",
        "acr" => "token-preview-acr",
        "updated_at" => "token-preview-updated",
        "scope" => "token-preview-scope",
        "client_id" => "token-preview-client",
        "name" => "token-preview-name",
        "given_name" => "token-preview-given-name",
        "family_name" => "token-preview-family-name",
        "preferred_username" => "token-preview-user-name",
        "email" => "token-preview-email",
        "email_verified" => "token-preview-verified",
        "groups" | "wlcg.groups" | "roles" | "entitlements" | "eduperson_entitlement" => "token-preview-groups",
        "organisation_name" => "token-preview-organisation",
        "wlcg.ver" => "token-preview-version",
        _ => return None,
    })
}

fn format_value(lang: Lang, name: &str, value: &Value) -> String {
    match value {
        Value::Number(seconds) if TIME_CLAIMS.contains(&name) => {
            time_format::format_date_time(lang, seconds.as_u64().unwrap_or_default().saturating_mul(1000)).text
        }
        Value::String(text) => text.clone(),
        Value::Array(items) => {
            items.iter().map(|element| format_value(lang, "", element)).collect::<Vec<_>>().join(", ")
        }
        other => other.to_string(),
    }
}

impl ClaimSetView {
    /// Builds the view of a set of claims. Returns `None` if the client receives no such claims.
    pub(super) fn from_claims(
        lang: Lang,
        id: &'static str,
        title_key: &str,
        description: &str,
        claims: &Map<String, Value>,
    ) -> Option<Self> {
        let claim_row = |(name, claim_value): (&String, &Value)| ClaimRow {
            name: name.clone(),
            value: format_value(lang, name, claim_value),
            text: description_key(name).map_or_default(|key| lang.text(key)),
        };
        (!claims.is_empty()).then(|| Self {
            title: lang.text(title_key),
            text: lang.text(description),
            claims: claims.iter().map(claim_row).collect(),
            id,
            raw: serde_json::to_string_pretty(claims).unwrap_or_default(),
        })
    }
}
