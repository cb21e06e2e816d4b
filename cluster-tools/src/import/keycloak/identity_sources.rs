//! Imports Keycloak's identity providers and LDAP directories as identity sources.

use std::collections::BTreeMap;

use serde_json::Value;
use woad_admin_api::identity_source::SourceSettingValues;
use woad_admin_api::import::ImportRecordKind;
use woad_settings::source_setting::{ISSUER, PRESETS};

use super::super::plan::{RowRef, non_empty_secret};
use super::super::{ImportPlan, RowVerdict};
use super::inventory::Omissions;
use super::{array_field, get_field, get_str, is_enabled, is_set, list_components, unmasked_secret};

/// Maximum length of an identity source ID, in characters.
const MAX_ID_CHARS: usize = 32;

/// The imported identity sources, which user records refer to.
#[derive(Default)]
pub(super) struct ImportedSources {
    /// The issuers of identity providers, by Keycloak alias.
    pub(super) issuers: BTreeMap<String, String>,
    /// The identity source IDs of directories, by Keycloak's component ID.
    pub(super) directories: BTreeMap<String, String>,
}

fn derive_source_id(name: &str) -> String {
    let lower = name.to_ascii_lowercase();
    let id =
        lower.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect::<Vec<_>>().join("-");
    id.chars().take(MAX_ID_CHARS).collect::<String>().trim_end_matches('-').to_owned()
}

/// Adds an identity source with those of the settings that are not empty. Returns its ID.
fn add_source(plan: &mut ImportPlan, row_ref: RowRef<'_>, preset: &str, values: &[(&str, &str)]) -> String {
    let settings: SourceSettingValues =
        values.iter().filter_map(|(name, value)| Some(((*name).to_owned(), Some(non_empty_secret(value)?)))).collect();
    let id = derive_source_id(row_ref.1);
    plan.add_record(
        row_ref,
        format!("identity-manager:{}", row_ref.1),
        ImportRecordKind::IdentitySource { id: id.clone(), preset: preset.to_owned(), settings },
    );
    id
}

fn format_bool(is_on: bool) -> &'static str {
    if is_on { "true" } else { "false" }
}

/// Adds an identity provider. Returns its issuer.
fn add_provider(plan: &mut ImportPlan, provider: &Value) -> Option<String> {
    let row_ref = ("identity providers", get_str(provider, "alias"));
    let config = get_field(provider, "config");
    let preset = match get_str(provider, "providerId") {
        "oidc" | "keycloak-oidc" => "oidc",
        supported @ ("google" | "github" | "gitlab") => supported,
        other => {
            plan.reject(
                row_ref,
                format!(
                    "providers of type {other} are not imported: create one of a supported type with woadctl \
                     source create"
                ),
            );
            return None;
        }
    };
    let preset_issuer = PRESETS
        .iter()
        .find(|known| known.id == preset)
        .and_then(|known| known.values.iter().find(|(setting, _)| *setting == ISSUER));
    let issuer = preset_issuer.map_or_else(|| get_str(config, "issuer"), |(_, issuer)| issuer);
    let client_secret = unmasked_secret(get_str(config, "clientSecret")).unwrap_or_default();
    let domains: Vec<String> = get_str(config, "hostedDomain")
        .split(',')
        .filter(|domain| !["", "*"].contains(&domain.trim()))
        .map(|domain| regex::escape(domain.trim()))
        .collect();
    let require = if domains.is_empty() { String::new() } else { format!("matches(hd, \"{}\")", domains.join("|")) };
    // Any other Keycloak configuration that decides who gets an account cannot be reproduced.
    let has_default_flow = !is_set(provider, "linkOnly")
        && ["", "first broker login"].contains(&get_str(provider, "firstBrokerLoginFlowAlias"));
    let values = [
        ("name", get_str(provider, "displayName")),
        ("enabled", format_bool(is_enabled(provider))),
        ("issuer", issuer),
        ("client_id", get_str(config, "clientId")),
        ("client_secret", client_secret.0.as_str()),
        ("client_auth", if get_str(config, "clientAuthMethod") == "client_secret_post" { "post" } else { "" }),
        ("scopes", get_str(config, "defaultScope")),
        ("trust_addresses", format_bool(is_set(provider, "trustEmail"))),
        ("require", &require),
        ("newcomers", if has_default_flow && !is_set(config, "filteredByClaim") { "create" } else { "refuse" }),
    ];
    let id = add_source(plan, row_ref, preset, &values);
    plan.report_row(
        RowVerdict::Altered,
        row_ref,
        format!("its redirect URI in Woad is /login/with/{id}/back: register it with the provider"),
    );
    Some(issuer.to_owned())
}

fn add_directory(plan: &mut ImportPlan, component: &Value, realm_id: &str) -> String {
    let row_ref = ("user federation", get_str(component, "name"));
    let config = get_field(component, "config");
    let classes = get_str(config, "userObjectClasses").split(',').map(str::trim).filter(|class| !class.is_empty());
    let classes: Vec<String> = classes.map(|class| format!("(objectClass={class})")).collect();
    let filter = format!("(&{}{})", classes.concat(), get_str(config, "customUserSearchFilter"));
    let password = unmasked_secret(get_str(config, "bindCredential")).unwrap_or_default();
    let name = get_str(config, "usernameLDAPAttribute");
    let values = [
        ("enabled", format_bool(is_enabled(config))),
        ("servers", get_str(config, "connectionUrl")),
        ("bind_dn", get_str(config, "bindDn")),
        ("bind_password", password.0.as_str()),
        ("base", get_str(config, "usersDn")),
        ("filter", &filter),
        ("login_attributes", name),
        ("user_name_from", name),
        ("id_from", get_str(config, "uuidLDAPAttribute")),
        // Do not synchronise until the directory's users have been imported with their old IDs.
        ("sync_every", "0"),
        ("changes_every", "0"),
    ];
    let id = add_source(
        plan,
        row_ref,
        if get_str(config, "vendor") == "ad" { "active-directory" } else { "openldap" },
        &values,
    );
    plan.report_row(
        RowVerdict::Altered,
        row_ref,
        format!(
            "without its mappers, and not synchronised: run woadctl source test {realm_id} {id}, then set --sync-every"
        ),
    );
    // Keycloak searches one level unless this is 2.
    if get_str(config, "searchScope") != "2" {
        let reason = format!(
            "Keycloak admitted only the users directly below usersDn, but Woad searches the whole subtree; if that has \
             other users, exclude them with woadctl source update {realm_id} {id} --filter"
        );
        plan.report_row(RowVerdict::Urgent, row_ref, reason);
    }
    id
}

pub(super) fn add_to_plan(
    plan: &mut ImportPlan,
    omissions: &mut Omissions,
    realm: &Value,
    realm_id: &str,
) -> ImportedSources {
    let mut sources = ImportedSources::default();
    for provider in array_field(realm, "identityProviders") {
        let alias = get_str(provider, "alias");
        let Some(issuer) = add_provider(plan, provider) else { continue };
        sources.issuers.insert(alias.to_owned(), issuer);
        omissions.check_members("identity providers", alias, provider);
        omissions.check_members("identity provider settings", alias, get_field(provider, "config"));
    }
    for component in list_components(realm, "org.keycloak.storage.UserStorageProvider") {
        if get_str(component, "providerId") == "ldap" {
            sources.directories.insert(get_str(component, "id").to_owned(), add_directory(plan, component, realm_id));
            let name = get_str(component, "name");
            omissions.check_members("directories", name, component);
            omissions.check_members("directory settings", name, get_field(component, "config"));
        } else {
            plan.reject(("user federation", get_str(component, "name")), "only LDAP directories are imported");
        }
    }
    sources
}
