//! Generates the commands that create the realm, which holds the settings that all nodes share.

use super::indigo_config::IndigoConfig;
use super::indigo_setting::{self, Translation};
use super::issuer::Issuer;
use super::notes::MigrationNotes;
use super::{ScriptLine, registration};

/// The maximum length of a realm ID.
const MAX_REALM_ID_LENGTH: usize = 63;
/// INDIGO IAM's default signing algorithm.
const DEFAULT_ALGORITHM: &str = "RS256";
const DEFAULT_KEY_ID: &str = "rsa1";
/// The internal port of a VOMS server behind a proxy.
const PROXIED_VOMS_PORT: &str = "8080";
/// The conventional VOMS port.
const DEFAULT_VOMS_PORT: &str = "15000";
/// The largest numbers of days that the realm settings accept.
const MAX_GRACE_DAYS: u32 = 366;
const MAX_REMOVAL_DAYS: u32 = 36_525;

/// Returns a `woadctl` command line, quoted for the shell.
pub(super) fn woadctl_line(argv: &[String]) -> ScriptLine {
    let argv = ["woadctl"].into_iter().chain(argv.iter().map(String::as_str));
    // Quoting cannot fail, because control characters have already been removed.
    ScriptLine::Command(shlex::try_join(argv).unwrap_or_default())
}

pub(super) fn to_args(line: &[&str]) -> Vec<String> {
    let strip_controls = |word: &&str| word.chars().filter(|ch| !ch.is_control()).collect();
    line.iter().map(strip_controls).collect()
}

/// Derives an ID from a name: `PanDA DOMA` becomes `panda-doma`.
pub(super) fn slugify(name: &str) -> String {
    let lower = name.to_ascii_lowercase();
    let parts = lower.split(|ch: char| !ch.is_ascii_alphanumeric()).filter(|part| !part.is_empty());
    let id: String = parts.collect::<Vec<_>>().join("-").chars().take(MAX_REALM_ID_LENGTH).collect();
    id.trim_end_matches('-').to_owned()
}

/// Parses a realm ID from the command line.
///
/// # Errors
/// When it is not a valid ID. The message states the rule.
pub(super) fn parse_realm_id(text: &str) -> Result<String, String> {
    let requirement = || "a realm ID may contain only lower-case letters, digits and inner hyphens".to_owned();
    Some(text.to_owned()).filter(|text| !text.is_empty() && slugify(text) == *text).ok_or_else(requirement)
}

pub(super) fn is_truthy(value: &str) -> bool {
    ["true", "yes", "on", "1"].iter().any(|yes| value.eq_ignore_ascii_case(yes))
}

/// Translates a setting's value into the arguments of an option.
///
/// # Errors
/// When the value is not allowed. The message states the allowed values.
pub(super) fn translate_option(name: &str, syntax: &str, value: &str) -> Result<Vec<String>, String> {
    let option = format!("--{name}");
    let mut parts = syntax.split(' ');
    match parts.next().unwrap_or_default() {
        "flag" => Ok(if is_truthy(value) { vec![option] } else { Vec::new() }),
        "choice" => {
            let choices: Vec<(&str, &str)> = parts.filter_map(|choice| choice.split_once('=')).collect();
            let chosen = choices.iter().find(|(indigo_value, _)| indigo_value.eq_ignore_ascii_case(value));
            let allowed_values =
                || choices.iter().map(|(indigo_value, _)| *indigo_value).collect::<Vec<_>>().join(", ");
            chosen
                .map(|(_, woad_value)| vec![option, (*woad_value).to_owned()])
                .ok_or_else(|| format!("must be one of {} in Woad", allowed_values()))
        }
        "number" => {
            let mut next_number = || parts.next().and_then(|rule| rule.parse::<u64>().ok()).unwrap_or_default();
            let min = next_number();
            let max = next_number();
            let value = value.parse().ok().filter(|value| (min..=max).contains(value));
            let value = value.ok_or_else(|| format!("must be a number from {min} to {max} in Woad"))?;
            let mut argv = vec![option, value.to_string()];
            if let (Some(other), Some(limit)) = (parts.next(), parts.next().and_then(|rule| rule.parse().ok()))
                && value > limit
            {
                argv.extend([format!("--{other}"), value.to_string()]);
            }
            Ok(argv)
        }
        _ => Ok(vec![option, value.to_owned()]),
    }
}

/// Returns the options for accounts that are past their end time, with INDIGO IAM's defaults.
fn expiry_options(config: &IndigoConfig, notes: &mut MigrationNotes) -> Vec<String> {
    let task = config.get("IAM_LIFECYCLE_EXPIRED_ACCOUNT_TASK_ENABLED").filter(|(_, value)| !is_truthy(value));
    if let Some((entry, _)) = task {
        notes.add_action(format!(
            "{} ({}) is off, so accounts stayed active after their end time; Woad always enforces the end time",
            entry.name, entry.location
        ));
        return Vec::new();
    }
    let mut config_days = |name: &'static str, fallback: u32, max: u32| {
        let Some((entry, value)) = config.get(name) else { return fallback };
        value.parse().ok().filter(|days| *days <= max).unwrap_or_else(|| {
            let message = format!(
                "{} ({}) must be a number up to {max} in Woad; {fallback} is used instead",
                entry.name, entry.location
            );
            notes.skip_setting(name, message);
            fallback
        })
    };
    let grace = config_days("IAM_LIFECYCLE_ACCOUNT_SUSPENSION_GRACE_PERIOD_DAYS", 7, MAX_GRACE_DAYS);
    // INDIGO IAM counts this period from the end time.
    let removal = config_days("IAM_LIFECYCLE_ACCOUNT_REMOVAL_GRACE_PERIOD_DAYS", 30, MAX_REMOVAL_DAYS);
    let removes = config.get("IAM_LIFECYCLE_REMOVE_EXPIRED_ACCOUNTS").is_none_or(|(_, value)| is_truthy(&value));
    let removal = if removes { removal.saturating_sub(grace).max(1) } else { 0 };
    let chosen =
        [("--expiry-grace-days", grace), ("--removal-days", removal)].into_iter().filter(|(_, days)| *days != 0);
    chosen.flat_map(|(option, days)| [option.to_owned(), days.to_string()]).collect()
}

/// Returns the options that control who may sign in with a password, and who needs MFA.
fn login_options(config: &IndigoConfig, notes: &mut MigrationNotes) -> Vec<String> {
    let config_value = |name| config.get(name).map_or_default(|(_, value)| value.to_lowercase().replace('_', "-"));
    let enabled_for = config_value("IAM_LOCAL_AUTHN_ENABLED_FOR");
    if enabled_for == "none" {
        notes.add_action(
            "password sign-in is disabled for all users in INDIGO IAM; in Woad, administrators can still use it"
                .to_owned(),
        );
    }
    let chosen = [
        ("--passwords-for-administrators-only", "true", ["vo-admins", "none"].contains(&enabled_for.as_str())),
        ("--hide-password-form", "true", config_value("IAM_LOCAL_AUTHN_LOGIN_PAGE_VISIBILITY").starts_with("hidden")),
        ("--mfa-required-for", "all-users", is_truthy(&config_value("IAM_MULTI_FACTOR_MANDATORY"))),
    ];
    chosen.into_iter().filter(|(.., is_set)| *is_set).flat_map(|(option, value, _)| to_args(&[option, value])).collect()
}

/// Returns the options for the realm's settings.
fn realm_options(config: &IndigoConfig, notes: &mut MigrationNotes) -> Vec<String> {
    let mut argv = Vec::new();
    for setting in indigo_setting::all() {
        let Translation::RealmOption { name, syntax } = setting.translation else { continue };
        let Some((entry, value)) = config.get(setting.name) else { continue };
        match translate_option(name, syntax, &value) {
            Ok(option) => argv.extend(option),
            Err(requirement) => {
                notes.skip_setting(
                    setting.name,
                    format!("{} ({}) {requirement}; --{name} is omitted", entry.name, entry.location),
                );
            }
        }
    }
    if config.get("IAM_CLIENT_REGISTRATION_ENABLE").is_some_and(|(_, value)| !is_truthy(&value)) {
        if let Some(location) = argv.iter().position(|word| word == "--client-registration") {
            argv.drain(location..location + 2);
        }
        argv.extend(self::to_args(&["--client-registration", "nobody"]));
    }
    if !argv.iter().any(|word| word == "--access-token-alg") {
        argv.extend(self::to_args(&["--access-token-alg", DEFAULT_ALGORITHM]));
    }
    if let Some((_, delegated)) = config.get("IAM_AARC_PROFILE_URN_DELEGATED_NAMESPACE") {
        let nid = config.get("IAM_AARC_PROFILE_URN_NID").map_or_else(|| "geant".to_owned(), |(_, nid)| nid);
        let subnamespaces =
            config.get("IAM_AARC_PROFILE_URN_SUBNAMESPACES").map_or_default(|(_, subnamespaces)| subnamespaces);
        let parts = ["urn", &nid, &delegated].into_iter().chain(subnamespaces.split_whitespace());
        argv.extend(["--entitlement-namespace".to_owned(), parts.collect::<Vec<_>>().join(":")]);
    }
    let included =
        [("AUTHORITIES", "authorities"), ("MANAGED_GROUPS", "managed-groups")].into_iter().filter(|(name, _)| {
            config.get(&format!("IAM_SCIM_INCLUDE_{name}")).is_some_and(|(_, value)| is_truthy(&value))
        });
    let included: Vec<&str> = included.map(|(_, word)| word).collect();
    if !included.is_empty() {
        argv.extend(["--scim-include".to_owned(), included.join(" ")]);
    }
    let has_mail_server = config.get("IAM_MAIL_HOST").is_some();
    if has_mail_server && !config.get("IAM_NOTIFICATION_DISABLE").is_some_and(|(_, value)| is_truthy(&value)) {
        argv.extend(self::to_args(&["--email-language", "en"]));
    } else if has_mail_server {
        argv.extend(self::to_args(&["--password-reset-by-email", "off"]));
    }
    argv.extend(registration::realm_options(config, notes));
    argv.extend(login_options(config, notes));
    argv.extend(expiry_options(config, notes));
    argv
}

/// Returns the lines that import the signing keys that services already trust.
fn key_import_lines(config: &IndigoConfig, realm: &str, notes: &mut MigrationNotes) -> Vec<ScriptLine> {
    let id = config.get("IAM_JWK_DEFAULT_KEY_ID").map_or_else(|| DEFAULT_KEY_ID.to_owned(), |(_, id)| id);
    let to_comment = |text: &str| ScriptLine::Comment(text.to_owned());
    let Some((entry, location)) = config.get("IAM_KEY_STORE_LOCATION") else {
        return vec![
            to_comment(
                "These files specify no keystore. Import it, so that services keep accepting tokens while they \
                 fetch the new keys:",
            ),
            ScriptLine::Comment(format!("  woadctl key import {realm} --file KEYSTORE --signs {id}")),
        ];
    };
    if location.starts_with("classpath:") {
        notes.add_action(format!(
            "{} ({}) is the keystore that ships with INDIGO IAM: its private key is public, so it is not imported",
            entry.name, entry.location
        ));
        return Vec::new();
    }
    let path = location.strip_prefix("file:").unwrap_or(&location);
    let path = if path.starts_with("//") { format!("/{}", path.trim_start_matches('/')) } else { path.to_owned() };
    vec![
        to_comment("The signing keys that services already trust. First copy INDIGO IAM's keystore to this machine:"),
        woadctl_line(&to_args(&["key", "import", realm, "--file", &path, "--signs", &id])),
    ]
}

/// Returns the certificate and key paths of the VOMS server. If only one is set, the other is INDIGO IAM's default.
pub(super) fn voms_credential_paths(config: &IndigoConfig) -> Option<[String; 2]> {
    let config_value = |name: &str| config.get(name).map(|(_, value)| value);
    let paths = [config_value("VOMS_AA_TLS_CERTIFICATE_PATH"), config_value("VOMS_AA_TLS_PRIVATE_KEY_PATH")];
    let is_named = paths.iter().any(Option::is_some);
    let [certificate, key] = paths;
    let path_or_default = |path: Option<String>, fallback: &str| path.unwrap_or_else(|| fallback.to_owned());
    is_named.then(|| [path_or_default(certificate, "/certs/hostcert.pem"), path_or_default(key, "/certs/hostkey.pem")])
}

/// Returns the lines that create the VO.
fn vo_lines(config: &IndigoConfig, realm: &str, issuer: &Issuer, notes: &mut MigrationNotes) -> Vec<ScriptLine> {
    let config_value = |name: &str| config.get(name).map(|(_, value)| value);
    let Some(name) = config_value("VOMS_AA_VONAME").or_else(|| config_value("VOMS_AA_VO")) else { return Vec::new() };
    let host = config_value("VOMS_AA_HOST").unwrap_or_else(|| issuer.host_name().to_owned());
    let mut port = DEFAULT_VOMS_PORT.to_owned();
    if let Some((entry, configured_port)) = config.get("VOMS_AA_PORT").filter(|(_, port)| port != PROXIED_VOMS_PORT) {
        if configured_port.parse::<u16>().is_ok() {
            port = configured_port;
        } else {
            notes.skip_setting(
                "VOMS_AA_PORT",
                format!("{} ({}) is not a port; {DEFAULT_VOMS_PORT} is used instead", entry.name, entry.location),
            );
        }
    }
    let mut line = to_args(&["voms", "create", realm, &name, "--host", &host, "--port", &port]);
    if let Some([certificate, key]) = voms_credential_paths(config) {
        line.extend(to_args(&["--certificate", &certificate, "--key", &key]));
    }
    for (option, variable) in
        [("--role-label", "VOMS_AA_VOMS_ROLE_LABEL"), ("--optional-label", "VOMS_AA_OPTIONAL_GROUP_LABEL")]
    {
        line.extend(config_value(variable).into_iter().flat_map(|value| to_args(&[option, &value])));
    }
    if !config_value("VOMS_AA_USE_LEGACY_FQAN_ENCODING").is_some_and(|value| is_truthy(&value)) {
        line.push("--short-fqans".to_owned());
    }
    let comment =
        "The VO. Host and port are those in the users' vomses files; its members are in the group of the same name:";
    vec![ScriptLine::Comment(comment.to_owned()), woadctl_line(&line)]
}

/// Returns the whole script.
pub(super) fn build_script(
    config: &IndigoConfig,
    issuer: &Issuer,
    realm: Option<String>,
    notes: &mut MigrationNotes,
) -> Vec<ScriptLine> {
    let name = config.get("IAM_ORGANISATION_NAME").map_or_default(|(_, name)| name);
    let derived = [slugify(&name), slugify(issuer.host_name())].into_iter().find(|id| !id.is_empty());
    let realm = realm.or(derived).unwrap_or_else(|| "iam".to_owned());
    let mut line = to_args(&["realm", "create", &realm, "--issuer", &issuer.url]);
    if let Some(other) = &issuer.base_url_host {
        line.extend(to_args(&["--host", &issuer.host, "--host", other]));
    }
    if !name.is_empty() {
        line.extend(to_args(&["--display-name", &name]));
    }
    line.extend(realm_options(config, notes).iter().flat_map(|word| to_args(&[word])));
    if !line.iter().any(|word| word == "--client-registration") {
        notes.add_action(
            "by default anyone can register clients in INDIGO IAM, but only signed-in users in Woad: if \
             clients register themselves, add --client-registration anyone"
                .to_owned(),
        );
    }
    let mut steps = vec![
        ScriptLine::Comment(
            "Settings that all nodes share: run this once, on any node, after `woadctl cluster init`.".to_owned(),
        ),
        ScriptLine::Comment(format!(
            "The realm ID, {realm}, cannot be changed later; use --realm-id to choose another."
        )),
        ScriptLine::Command("set -e".to_owned()),
        woadctl_line(&line),
    ];
    steps.extend(super::scope_matchers::build_script(config, &realm, notes));
    steps.extend(vo_lines(config, &realm, issuer, notes));
    steps.extend(super::oidc_providers::build_script(config, &realm, notes));
    steps.extend(super::saml::build_script(config, &realm, notes));
    // Last, so that a key that is too weak stops nothing else.
    steps.extend(key_import_lines(config, &realm, notes));
    let exchanges = "INDIGO IAM lets every client with the grant type exchange tokens, unless its database says \
        otherwise. Woad denies exchanges until a policy permits them. woadctl import indigo imports the policies; \
        otherwise, this one permits the same:";
    steps.extend(
        [exchanges.to_owned(), format!("  woadctl exchange create {realm} --rule permit")].map(ScriptLine::Comment),
    );
    steps
}
