//! Imports Keycloak's identity providers and LDAP directories as identity sources.

use std::collections::BTreeMap;

use serde_json::Value;
use woad_admin_api::idm::Settings;
use woad_admin_api::import::Thing;
use woad_settings::idm::{ISSUER, PRESETS};

use super::super::plan::{Named, secret};
use super::super::{Plan, Verdict};
use super::{components, flag, is, list, part, text, unmasked};

/// Maximum length of an identity source ID, in characters.
const MAX_ID: usize = 32;

/// The imported identity sources, which user records refer to.
#[derive(Default)]
pub(super) struct Managers {
    /// The issuers of identity providers, by Keycloak alias.
    pub(super) issuers: BTreeMap<String, String>,
    /// The identity source IDs of directories, by Keycloak's component ID.
    pub(super) directories: BTreeMap<String, String>,
}

fn id_of(name: &str) -> String {
    let lower = name.to_ascii_lowercase();
    let id =
        lower.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect::<Vec<_>>().join("-");
    id.chars().take(MAX_ID).collect::<String>().trim_end_matches('-').to_owned()
}

/// Adds an identity source with those of the settings that are not empty. Returns its ID.
fn manager(plan: &mut Plan, named: Named<'_>, preset: &str, values: &[(&str, &str)]) -> String {
    let settings: Settings =
        values.iter().filter_map(|(name, value)| Some(((*name).to_owned(), Some(secret(value)?)))).collect();
    let id = id_of(named.1);
    plan.add(
        named,
        format!("identity-manager:{}", named.1),
        Thing::IdentityManager { id: id.clone(), preset: preset.to_owned(), settings },
    );
    id
}

fn switch(is_on: bool) -> &'static str {
    if is_on { "true" } else { "false" }
}

/// Adds an identity provider. Returns its issuer.
fn provider(plan: &mut Plan, provider: &Value) -> Option<String> {
    let (named, config) = (("identity providers", text(provider, "alias")), part(provider, "config"));
    let preset = match text(provider, "providerId") {
        "oidc" | "keycloak-oidc" => "oidc",
        known @ ("google" | "github" | "gitlab") => known,
        other => {
            plan.refuse(
                named,
                format!(
                    "providers of type {other} are not imported: create one of a supported type with woadctl \
                     idm create"
                ),
            );
            return None;
        }
    };
    let usual = PRESETS
        .iter()
        .find(|one| one.id == preset)
        .and_then(|one| one.values.iter().find(|(setting, _)| *setting == ISSUER));
    let issuer = usual.map_or_else(|| text(config, "issuer"), |(_, issuer)| issuer);
    let hidden = unmasked(text(config, "clientSecret")).unwrap_or_default();
    let domains: Vec<String> = text(config, "hostedDomain")
        .split(',')
        .filter(|one| !["", "*"].contains(&one.trim()))
        .map(|one| regex::escape(one.trim()))
        .collect();
    let require = if domains.is_empty() { String::new() } else { format!("matches(hd, \"{}\")", domains.join("|")) };
    // Any other Keycloak configuration that decides who gets an account cannot be reproduced.
    let is_plain =
        !is(provider, "linkOnly") && ["", "first broker login"].contains(&text(provider, "firstBrokerLoginFlowAlias"));
    let values = [
        ("name", text(provider, "displayName")),
        ("enabled", switch(flag(provider, "enabled") != Some(false))),
        ("issuer", issuer),
        ("client_id", text(config, "clientId")),
        ("client_secret", hidden.0.as_str()),
        ("client_auth", if text(config, "clientAuthMethod") == "client_secret_post" { "post" } else { "" }),
        ("scopes", text(config, "defaultScope")),
        ("trust_addresses", switch(is(provider, "trustEmail"))),
        ("require", &require),
        ("newcomers", if is_plain && !is(config, "filteredByClaim") { "create" } else { "refuse" }),
    ];
    let id = manager(plan, named, preset, &values);
    plan.say(Verdict::Altered, named, format!("its redirect URI in Woad is /login/with/{id}/back: register it with the provider"));
    Some(issuer.to_owned())
}

fn directory(plan: &mut Plan, component: &Value) -> String {
    let (named, config) = (("user federation", text(component, "name")), part(component, "config"));
    let classes = text(config, "userObjectClasses").split(',').map(str::trim).filter(|class| !class.is_empty());
    let classes: Vec<String> = classes.map(|class| format!("(objectClass={class})")).collect();
    let filter = format!("(&{}{})", classes.concat(), text(config, "customUserSearchFilter"));
    let (password, name) =
        (unmasked(text(config, "bindCredential")).unwrap_or_default(), text(config, "usernameLDAPAttribute"));
    let values = [
        ("enabled", switch(flag(config, "enabled") != Some(false))),
        ("servers", text(config, "connectionUrl")),
        ("bind_dn", text(config, "bindDn")),
        ("bind_password", password.0.as_str()),
        ("base", text(config, "usersDn")),
        ("filter", &filter),
        ("login_attributes", name),
        ("user_name_from", name),
        ("id_from", text(config, "uuidLDAPAttribute")),
        // Do not synchronise until the directory's users have been imported with their old IDs.
        ("sync_every", "0"),
        ("changes_every", "0"),
    ];
    let id =
        manager(plan, named, if text(config, "vendor") == "ad" { "active-directory" } else { "openldap" }, &values);
    plan.say(
        Verdict::Altered,
        named,
        format!("without its mappers, and not synchronised: run woadctl idm test {id}, then set --sync-every"),
    );
    id
}

pub(super) fn add(plan: &mut Plan, realm: &Value) -> Managers {
    let mut all = Managers::default();
    for one in list(realm, "identityProviders") {
        all.issuers.extend(provider(plan, one).map(|issuer| (text(one, "alias").to_owned(), issuer)));
    }
    for one in components(realm, "org.keycloak.storage.UserStorageProvider") {
        if text(one, "providerId") == "ldap" {
            all.directories.insert(text(one, "id").to_owned(), directory(plan, one));
        } else {
            plan.refuse(("user federation", text(one, "name")), "only LDAP directories are imported");
        }
    }
    all
}
