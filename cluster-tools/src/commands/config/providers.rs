//! Translates upstream OpenID providers. Each becomes an identity source that keeps INDIGO IAM's redirect URI.

use std::collections::BTreeMap;

use super::Step;
use super::given::AllGiven;
use super::notes::Notes;
use super::realm::{command, id, is_yes, words};

/// The maximum length of an identity source's ID.
const MAX_ID: usize = 32;

/// Returns the settings of each provider, by their names under `oidc.providers[N]`.
fn providers(given: &AllGiven) -> Vec<BTreeMap<String, String>> {
    let mut all: BTreeMap<String, BTreeMap<String, String>> = BTreeMap::new();
    for (name, value) in given.below("oidc") {
        if let Some((place, rest)) = name.strip_prefix("providers[").and_then(|rest| rest.split_once("].")) {
            all.entry(place.to_owned()).or_default().insert(rest.to_owned(), value);
        }
    }
    // INDIGO IAM's built-in list contains only Google, and a site's own list replaces it.
    let google = given.get("IAM_GOOGLE_CLIENT_ID").filter(|_| all.is_empty()).map(|(_, id)| {
        let settings = [
            ("name", "google"),
            ("issuer", "https://accounts.google.com"),
            ("loginbutton.text", "Google"),
            ("client.clientid", &id),
        ];
        settings.into_iter().map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    });
    all.into_values().chain(google).collect()
}

/// Returns the commands that create the identity sources.
pub(super) fn steps(given: &AllGiven, realm: &str, notes: &mut Notes) -> Vec<Step> {
    let value = |name| given.get(name).map(|(_, value)| value).unwrap_or_default();
    let (all, mut steps) = (providers(given), Vec::new());
    for (place, provider) in all.iter().enumerate() {
        let of = |name: &str| provider.get(name).map_or("", String::as_str);
        let own: String = id(of("name")).chars().take(MAX_ID).collect();
        if [own.as_str(), of("issuer"), of("client.clientid")].contains(&"") {
            notes.see_to(format!(
                "provider {} of oidc.providers has no name, issuer or client ID, and is skipped",
                place + 1
            ));
            continue;
        }
        let trusted = value("IAM_OIDC_JIT_ACCOUNT_PROVISIONING_TRUSTED_IDPS");
        let is_trusted =
            ["", "all"].contains(&trusted.as_str()) || trusted.split(',').any(|one| one.trim() == of("issuer"));
        let creates = is_yes(&value("IAM_OIDC_JIT_ACCOUNT_PROVISIONING_ENABLED")) && is_trusted;
        // Only one provider may use that redirect URI without sending `iss`.
        let callback = if steps.is_empty() { "indigo-without-iss" } else { "indigo" };
        let (file, scopes) = (format!("{own}.secret"), of("client.scope").replace(',', " "));
        let mut line =
            words(&["idm", "create", realm, &own, "--preset", "oidc", "--untested", "--client-secret-file", &file]);
        let options = [
            ("--issuer", of("issuer")),
            ("--client-id", of("client.clientid")),
            ("--scopes", &scopes),
            ("--name", of("loginbutton.text")),
            ("--callback", callback),
            ("--newcomers", if creates { "create" } else { "" }),
            ("--button", if of("loginbutton.visible") == "false" { "false" } else { "" }),
            ("--introspection", if is_yes(of("allowproxiedintrospection")) { "true" } else { "" }),
            // INDIGO IAM never checks a user with the provider again.
            ("--vouches-for", "0"),
        ];
        line.extend(
            options
                .into_iter()
                .filter(|(_, value)| !value.is_empty())
                .flat_map(|(option, value)| words(&[option, value])),
        );
        steps
            .extend([Step::Comment(format!("First write this provider's client secret to {file}:")), command(&line)]);
    }
    if all.len() > 1 {
        notes.see_to(
            "providers after the first must send `iss` in their response; use --callback own for those that do not"
                .to_owned(),
        );
    }
    if given.iter().any(|one| one.name.to_lowercase().contains("validator")) {
        notes.see_to("validators are not translated: restrict who may sign in with woadctl idm update … --require".to_owned());
    }
    steps
}
