//! Generates the commands that create the realm, which holds the settings that all nodes share.

use super::given::AllGiven;
use super::issuer::Issuer;
use super::notes::Notes;
use super::setting::{self, Outcome};
use super::{Step, registration};

/// The maximum length of a realm ID.
const MAX_ID: usize = 63;
/// INDIGO IAM's default signing algorithm.
const ALGORITHM: &str = "RS256";
const KEY_ID: &str = "rsa1";
/// The internal port of a VOMS server behind a proxy, and the conventional VOMS port.
const HIDDEN_PORT: &str = "8080";
const VOMS_PORT: &str = "15000";
/// The largest numbers of days that the realm settings accept.
const MAX_GRACE_DAYS: u32 = 366;
const MAX_REMOVAL_DAYS: u32 = 36_525;

/// Returns a `woadctl` command line, quoted for the shell.
pub(super) fn command(words: &[String]) -> Step {
    let words = ["woadctl"].into_iter().chain(words.iter().map(String::as_str));
    // Quoting cannot fail, because control characters have already been removed.
    Step::Command(shlex::try_join(words).unwrap_or_default())
}

pub(super) fn words(line: &[&str]) -> Vec<String> {
    let plain = |word: &&str| word.chars().filter(|letter| !letter.is_control()).collect();
    line.iter().map(plain).collect()
}

/// Derives an ID from a name: `PanDA DOMA` becomes `panda-doma`.
pub(super) fn id(name: &str) -> String {
    let lower = name.to_ascii_lowercase();
    let parts = lower.split(|letter: char| !letter.is_ascii_alphanumeric()).filter(|part| !part.is_empty());
    let id: String = parts.collect::<Vec<_>>().join("-").chars().take(MAX_ID).collect();
    id.trim_end_matches('-').to_owned()
}

/// Parses a realm ID from the command line.
///
/// # Errors
/// When it is not a valid ID. The message states the rule.
pub(super) fn id_of(text: &str) -> Result<String, String> {
    let must = || "a realm ID may contain only lower-case letters, digits and inner hyphens".to_owned();
    Some(text.to_owned()).filter(|text| !text.is_empty() && id(text) == *text).ok_or_else(must)
}

pub(super) fn is_yes(value: &str) -> bool {
    ["true", "yes", "on", "1"].iter().any(|yes| value.eq_ignore_ascii_case(yes))
}

/// Translates a setting's value into the arguments of an option.
///
/// # Errors
/// When the value is not allowed. The message states the allowed values.
pub(super) fn option(name: &str, reading: &str, value: &str) -> Result<Vec<String>, String> {
    let option = format!("--{name}");
    let mut rules = reading.split(' ');
    match rules.next().unwrap_or_default() {
        "flag" => Ok(if is_yes(value) { vec![option] } else { Vec::new() }),
        "choice" => {
            let choices: Vec<(&str, &str)> = rules.filter_map(|choice| choice.split_once('=')).collect();
            let chosen = choices.iter().find(|(written, _)| written.eq_ignore_ascii_case(value));
            let all = || choices.iter().map(|(written, _)| *written).collect::<Vec<_>>().join(", ");
            chosen.map(|(_, meant)| vec![option, (*meant).to_owned()]).ok_or_else(|| format!("must be one of {} in Woad", all()))
        }
        "number" => {
            let mut number = || rules.next().and_then(|rule| rule.parse::<u64>().ok()).unwrap_or_default();
            let (least, most) = (number(), number());
            let value = value.parse().ok().filter(|value| (least..=most).contains(value));
            let value = value.ok_or_else(|| format!("must be a number from {least} to {most} in Woad"))?;
            let mut words = vec![option, value.to_string()];
            if let (Some(other), Some(limit)) = (rules.next(), rules.next().and_then(|rule| rule.parse().ok()))
                && value > limit
            {
                words.extend([format!("--{other}"), value.to_string()]);
            }
            Ok(words)
        }
        _ => Ok(vec![option, value.to_owned()]),
    }
}

/// Returns the options for accounts that are past their end time, with INDIGO IAM's defaults.
fn ends(given: &AllGiven, notes: &mut Notes) -> Vec<String> {
    let task = given.get("IAM_LIFECYCLE_EXPIRED_ACCOUNT_TASK_ENABLED").filter(|(_, value)| !is_yes(value));
    if let Some((at, _)) = task {
        notes.see_to(format!(
            "{} ({}) is off, so accounts stayed active after their end time; Woad always enforces the end time",
            at.name, at.place
        ));
        return Vec::new();
    }
    let mut days = |name: &'static str, usual: u32, most: u32| {
        let Some((at, value)) = given.get(name) else { return usual };
        value.parse().ok().filter(|days| *days <= most).unwrap_or_else(|| {
            let wrong =
                format!("{} ({}) must be a number up to {most} in Woad; {usual} is used instead", at.name, at.place);
            notes.leave_out(name, wrong);
            usual
        })
    };
    let grace = days("IAM_LIFECYCLE_ACCOUNT_SUSPENSION_GRACE_PERIOD_DAYS", 7, MAX_GRACE_DAYS);
    // INDIGO IAM counts this period from the end time.
    let removal = days("IAM_LIFECYCLE_ACCOUNT_REMOVAL_GRACE_PERIOD_DAYS", 30, MAX_REMOVAL_DAYS);
    let removes = given.get("IAM_LIFECYCLE_REMOVE_EXPIRED_ACCOUNTS").is_none_or(|(_, value)| is_yes(&value));
    let removal = if removes { removal.saturating_sub(grace).max(1) } else { 0 };
    let chosen = [("--end-grace-days", grace), ("--removal-days", removal)].into_iter().filter(|(_, days)| *days != 0);
    chosen.flat_map(|(option, days)| [option.to_owned(), days.to_string()]).collect()
}

/// Returns the options that control who may sign in with a password, and who needs MFA.
fn sign_in(given: &AllGiven, notes: &mut Notes) -> Vec<String> {
    let value = |name| given.get(name).map(|(_, value)| value.to_lowercase().replace('_', "-")).unwrap_or_default();
    let who = value("IAM_LOCAL_AUTHN_ENABLED_FOR");
    if who == "none" {
        notes.see_to("password sign-in is disabled for all users in INDIGO IAM; in Woad, administrators can still use it".to_owned());
    }
    let chosen = [
        ("--passwords-for-administrators-only", "true", ["vo-admins", "none"].contains(&who.as_str())),
        ("--hide-password-form", "true", value("IAM_LOCAL_AUTHN_LOGIN_PAGE_VISIBILITY").starts_with("hidden")),
        ("--second-factor-for", "everybody", is_yes(&value("IAM_MULTI_FACTOR_MANDATORY"))),
    ];
    chosen.into_iter().filter(|(.., is_set)| *is_set).flat_map(|(option, value, _)| words(&[option, value])).collect()
}

/// Returns the options for the realm's settings.
fn options(given: &AllGiven, notes: &mut Notes) -> Vec<String> {
    let mut words = Vec::new();
    for setting in setting::all() {
        let Outcome::Option { name, reading } = setting.outcome else { continue };
        let Some((at, value)) = given.get(setting.name) else { continue };
        match option(name, reading, &value) {
            Ok(option) => words.extend(option),
            Err(must) => {
                notes.leave_out(setting.name, format!("{} ({}) {must}; --{name} is omitted", at.name, at.place));
            }
        }
    }
    if given.get("IAM_CLIENT_REGISTRATION_ENABLE").is_some_and(|(_, value)| !is_yes(&value)) {
        if let Some(place) = words.iter().position(|word| word == "--client-registration") {
            words.drain(place..place + 2);
        }
        words.extend(self::words(&["--client-registration", "nobody"]));
    }
    if !words.iter().any(|word| word == "--access-token-alg") {
        words.extend(self::words(&["--access-token-alg", ALGORITHM]));
    }
    if let Some((_, delegated)) = given.get("IAM_AARC_PROFILE_URN_DELEGATED_NAMESPACE") {
        let nid = given.get("IAM_AARC_PROFILE_URN_NID").map_or_else(|| "geant".to_owned(), |(_, nid)| nid);
        let below = given.get("IAM_AARC_PROFILE_URN_SUBNAMESPACES").map(|(_, below)| below).unwrap_or_default();
        let parts = ["urn", &nid, &delegated].into_iter().chain(below.split_whitespace());
        words.extend(["--entitlement-namespace".to_owned(), parts.collect::<Vec<_>>().join(":")]);
    }
    let included = [("AUTHORITIES", "authorities"), ("MANAGED_GROUPS", "managed-groups")]
        .into_iter()
        .filter(|(name, _)| given.get(&format!("IAM_SCIM_INCLUDE_{name}")).is_some_and(|(_, value)| is_yes(&value)));
    let included: Vec<&str> = included.map(|(_, word)| word).collect();
    if !included.is_empty() {
        words.extend(["--scim-include".to_owned(), included.join(" ")]);
    }
    let mails = given.get("IAM_MAIL_HOST").is_some();
    if mails && !given.get("IAM_NOTIFICATION_DISABLE").is_some_and(|(_, value)| is_yes(&value)) {
        words.extend(self::words(&["--mail-language", "en"]));
    }
    words.extend(registration::options(given, notes));
    words.extend(sign_in(given, notes));
    words.extend(ends(given, notes));
    words
}

/// Returns the lines that import the signing keys that services already trust.
fn keys(given: &AllGiven, realm: &str, notes: &mut Notes) -> Vec<Step> {
    let id = given.get("IAM_JWK_DEFAULT_KEY_ID").map_or_else(|| KEY_ID.to_owned(), |(_, id)| id);
    let explained = |text: &str| Step::Comment(text.to_owned());
    let Some((at, place)) = given.get("IAM_KEY_STORE_LOCATION") else {
        return vec![
            explained(
                "These files specify no keystore. Import it, so that services keep accepting tokens while they \
                 fetch the new keys:",
            ),
            Step::Comment(format!("  woadctl key import {realm} --file KEYSTORE --signs {id}")),
        ];
    };
    if place.starts_with("classpath:") {
        notes.see_to(format!(
            "{} ({}) is the keystore that ships with INDIGO IAM: its private key is public, so it is not imported",
            at.name, at.place
        ));
        return Vec::new();
    }
    let path = place.strip_prefix("file:").unwrap_or(&place);
    let path = if path.starts_with("//") { format!("/{}", path.trim_start_matches('/')) } else { path.to_owned() };
    vec![
        explained("The signing keys that services already trust. First copy INDIGO IAM's keystore to this machine:"),
        command(&words(&["key", "import", realm, "--file", &path, "--signs", &id])),
    ]
}

/// Returns the certificate and key paths of the VOMS server. If only one is set, the other is INDIGO IAM's default.
pub(super) fn voms_files(given: &AllGiven) -> Option<[String; 2]> {
    let value = |name: &str| given.get(name).map(|(_, value)| value);
    let named = [value("VOMS_AA_TLS_CERTIFICATE_PATH"), value("VOMS_AA_TLS_PRIVATE_KEY_PATH")];
    let is_named = named.iter().any(Option::is_some);
    let [certificate, key] = named;
    let or = |path: Option<String>, usual: &str| path.unwrap_or_else(|| usual.to_owned());
    is_named.then(|| [or(certificate, "/certs/hostcert.pem"), or(key, "/certs/hostkey.pem")])
}

/// Returns the lines that create the VO.
fn vo(given: &AllGiven, realm: &str, issuer: &Issuer, notes: &mut Notes) -> Vec<Step> {
    let value = |name: &str| given.get(name).map(|(_, value)| value);
    let Some(name) = value("VOMS_AA_VONAME").or_else(|| value("VOMS_AA_VO")) else { return Vec::new() };
    let host = value("VOMS_AA_HOST").unwrap_or_else(|| issuer.name().to_owned());
    let mut port = VOMS_PORT.to_owned();
    if let Some((at, named)) = given.get("VOMS_AA_PORT").filter(|(_, port)| port != HIDDEN_PORT) {
        if named.parse::<u16>().is_ok() {
            port = named;
        } else {
            notes.leave_out(
                "VOMS_AA_PORT",
                format!("{} ({}) is not a port; {VOMS_PORT} is used instead", at.name, at.place),
            );
        }
    }
    let mut line = words(&["voms", "create", realm, &name, "--host", &host, "--port", &port]);
    if let Some([certificate, key]) = voms_files(given) {
        line.extend(words(&["--certificate", &certificate, "--key", &key]));
    }
    for (option, variable) in
        [("--role-label", "VOMS_AA_VOMS_ROLE_LABEL"), ("--optional-label", "VOMS_AA_OPTIONAL_GROUP_LABEL")]
    {
        line.extend(value(variable).into_iter().flat_map(|value| words(&[option, &value])));
    }
    if !value("VOMS_AA_USE_LEGACY_FQAN_ENCODING").is_some_and(|value| is_yes(&value)) {
        line.push("--short-fqans".to_owned());
    }
    let told = "The VO. Host and port are those in the users' vomses files; its members are in the group of the same name:";
    vec![Step::Comment(told.to_owned()), command(&line)]
}

/// Returns the whole script.
pub(super) fn steps(given: &AllGiven, issuer: &Issuer, realm: Option<String>, notes: &mut Notes) -> Vec<Step> {
    let name = given.get("IAM_ORGANISATION_NAME").map(|(_, name)| name).unwrap_or_default();
    let derived = [id(&name), id(issuer.name())].into_iter().find(|id| !id.is_empty());
    let realm = realm.or(derived).unwrap_or_else(|| "iam".to_owned());
    let mut line = words(&["realm", "create", &realm, "--issuer", &issuer.published]);
    if let Some(other) = &issuer.other_host {
        line.extend(words(&["--host", &issuer.host, "--host", other]));
    }
    if !name.is_empty() {
        line.extend(words(&["--display-name", &name]));
    }
    line.extend(options(given, notes).iter().flat_map(|word| words(&[word])));
    if !line.iter().any(|word| word == "--client-registration") {
        notes.see_to(
            "by default anyone can register clients in INDIGO IAM, but only signed-in users in Woad: if \
             clients register themselves, add --client-registration anyone"
                .to_owned(),
        );
    }
    let mut steps = vec![
        Step::Comment("Settings that all nodes share: run this once, on any node, after `woadctl cluster init`.".to_owned()),
        Step::Comment(format!("The realm ID, {realm}, cannot be changed later; use --realm-id to choose another.")),
        Step::Command("set -e".to_owned()),
        command(&line),
    ];
    steps.extend(keys(given, &realm, notes));
    steps.extend(vo(given, &realm, issuer, notes));
    steps.extend(super::providers::steps(given, &realm, notes));
    steps.extend(super::saml::steps(given, &realm, notes));
    let exchanges = "INDIGO IAM lets every client with the grant type exchange tokens, unless its database says \
        otherwise. Woad denies exchanges until a policy permits them. woadctl import indigo imports the policies; \
        otherwise, this one permits the same:";
    steps.extend([exchanges.to_owned(), format!("  woadctl exchange permit {realm}")].map(Step::Comment));
    steps
}
