//! Translates upstream OpenID providers. Each becomes an identity source that keeps INDIGO IAM's redirect URI.

use std::collections::BTreeMap;

use super::ScriptLine;
use super::indigo_config::IndigoConfig;
use super::notes::MigrationNotes;
use super::realm_script::{is_truthy, slugify, to_args, woadctl_line};

/// The maximum length of an identity source's ID.
const MAX_SOURCE_ID_LENGTH: usize = 32;

/// Returns the settings of each provider, by their names under `oidc.providers[N]`.
fn read_providers(config: &IndigoConfig) -> Vec<BTreeMap<String, String>> {
    let mut providers: BTreeMap<String, BTreeMap<String, String>> = BTreeMap::new();
    for (name, value) in config.entries_under("oidc") {
        if let Some((index, rest)) = name.strip_prefix("providers[").and_then(|rest| rest.split_once("].")) {
            providers.entry(index.to_owned()).or_default().insert(rest.to_owned(), value);
        }
    }
    // INDIGO IAM's built-in list contains only Google, and a site's own list replaces it.
    let google = config.get("IAM_GOOGLE_CLIENT_ID").filter(|_| providers.is_empty()).map(|(_, id)| {
        let settings = [
            ("name", "google"),
            ("issuer", "https://accounts.google.com"),
            ("loginbutton.text", "Google"),
            ("client.clientid", &id),
        ];
        settings.into_iter().map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    });
    providers.into_values().chain(google).collect()
}

/// Returns the commands that create the identity sources.
pub(super) fn build_script(config: &IndigoConfig, realm: &str, notes: &mut MigrationNotes) -> Vec<ScriptLine> {
    let config_value = |name| config.get(name).map_or_default(|(_, value)| value);
    let providers = read_providers(config);
    let mut steps = Vec::new();
    for (index, provider) in providers.iter().enumerate() {
        let property = |name: &str| provider.get(name).map_or("", String::as_str);
        let source_id: String = slugify(property("name")).chars().take(MAX_SOURCE_ID_LENGTH).collect();
        if [source_id.as_str(), property("issuer"), property("client.clientid")].contains(&"") {
            notes.add_action(format!(
                "provider {} of oidc.providers has no name, issuer or client ID, and is skipped",
                index + 1
            ));
            continue;
        }
        let trusted = config_value("IAM_OIDC_JIT_ACCOUNT_PROVISIONING_TRUSTED_IDPS");
        let is_trusted = ["", "all"].contains(&trusted.as_str())
            || trusted.split(',').any(|entry| entry.trim() == property("issuer"));
        let provisions_users = is_truthy(&config_value("IAM_OIDC_JIT_ACCOUNT_PROVISIONING_ENABLED")) && is_trusted;
        // Only one provider may use that redirect URI without sending `iss`.
        let callback = if steps.is_empty() { "indigo-without-iss" } else { "indigo" };
        let file = format!("{source_id}.secret");
        let scopes = property("client.scope").replace(',', " ");
        let mut line = to_args(&[
            "source",
            "create",
            realm,
            &source_id,
            "--preset",
            "oidc",
            "--untested",
            "--client-secret-file",
            &file,
        ]);
        let options = [
            ("--issuer", property("issuer")),
            ("--client-id", property("client.clientid")),
            ("--scopes", &scopes),
            ("--name", property("loginbutton.text")),
            ("--callback", callback),
            ("--jit", if provisions_users { "create" } else { "" }),
            ("--button", if property("loginbutton.visible") == "false" { "false" } else { "" }),
            ("--introspection", if is_truthy(property("allowproxiedintrospection")) { "true" } else { "" }),
            // INDIGO IAM never checks a user with the provider again.
            ("--reauth-interval", "0"),
        ];
        line.extend(
            options
                .into_iter()
                .filter(|(_, value)| !value.is_empty())
                .flat_map(|(option, value)| to_args(&[option, value])),
        );
        steps.extend([
            ScriptLine::Comment(format!("First write this provider's client secret to {file}:")),
            woadctl_line(&line),
        ]);
    }
    if providers.len() > 1 {
        notes.add_action(
            "providers after the first must send `iss` in their response; use --callback own for those that do not"
                .to_owned(),
        );
    }
    if config.iter().any(|entry| entry.name.to_lowercase().contains("validator")) {
        notes.add_action(
            "validators are not translated: restrict who may sign in with woadctl source update … --require".to_owned(),
        );
    }
    steps
}
