//! Claims, read out: what each says, and what it is.

use serde_json::{Map, Value};
use woad_ui::moment;
use woad_ui::text::Lang;

/// Claims whose value is a time, in seconds.
const TIMES: [&str; 5] = ["exp", "iat", "nbf", "auth_time", "updated_at"];

/// A claim in a table.
pub(super) struct Claim {
    pub(super) name: String,
    pub(super) value: String,
    /// In words; empty: its name says it.
    pub(super) words: String,
}

/// One thing that an application is told.
pub(super) struct Told {
    pub(super) title: String,
    pub(super) words: String,
    pub(super) claims: Vec<Claim>,
    /// The id of the whole text in the page.
    pub(super) id: &'static str,
    /// As programs read it.
    pub(super) raw: String,
}

/// The message that says what a claim is.
fn meaning(name: &str) -> Option<&'static str> {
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

fn read_out(lang: Lang, name: &str, value: &Value) -> String {
    match value {
        Value::Number(seconds) if TIMES.contains(&name) => {
            moment::minute(lang, seconds.as_u64().unwrap_or_default().saturating_mul(1000)).words
        }
        Value::String(text) => text.clone(),
        Value::Array(all) => all.iter().map(|one| read_out(lang, "", one)).collect::<Vec<_>>().join(", "),
        other => other.to_string(),
    }
}

impl Told {
    /// `None`: the application is told no such thing.
    pub(super) fn of(
        lang: Lang,
        id: &'static str,
        (title, words): (&str, &str),
        claims: &Map<String, Value>,
    ) -> Option<Self> {
        let claim = |(name, said): (&String, &Value)| Claim {
            name: name.clone(),
            value: read_out(lang, name, said),
            words: meaning(name).map(|key| lang.text(key)).unwrap_or_default(),
        };
        (!claims.is_empty()).then(|| Self {
            title: lang.text(title),
            words: lang.text(words),
            claims: claims.iter().map(claim).collect(),
            id,
            raw: serde_json::to_string_pretty(claims).unwrap_or_default(),
        })
    }
}
